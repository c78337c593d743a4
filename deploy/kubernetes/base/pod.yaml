# What the pods of all silos have in common: a patch of coordinator and host.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: silo
spec:
  template:
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch # or every start would walk all files of the runs
        seccompProfile: {type: RuntimeDefault}
      # Many storage classes ignore fsGroup on shared volumes, and this namespace allows no root that could change their owner.
      initContainers:
        - name: runs-are-writable
          image: selfjudge-silo
          command:
            - sh
            - -c
            - test -w /srv/runs || { echo "user 1654 cannot write the volume 'runs'; give it to that user on its storage"; exit 1; }
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: runs, mountPath: /srv/runs}]
      containers:
        - name: silo
          image: selfjudge-silo
          env:
            - {name: SELFJUDGE__CONFIG, value: /config/silo.yaml}
            - {name: SELFJUDGE__ADVERTISE, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
          ports:
            - {name: silo, containerPort: 11111}
            - {name: gateway, containerPort: 30000}
            - {name: http, containerPort: 8080}
          # A host whose cores are all busy may need more than the default second.
          startupProbe:
            httpGet: &health {path: /health, port: http, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 60
          readinessProbe: {httpGet: *health, periodSeconds: 5, timeoutSeconds: 5}
          # A silo whose device hangs is unhealthy, and only a restart helps.
          livenessProbe: {httpGet: *health, periodSeconds: 10, timeoutSeconds: 10, failureThreshold: 3}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: config, mountPath: /config, readOnly: true}
            - {name: certificates, mountPath: /certificates, readOnly: true}
            - {name: tokens, mountPath: /tokens, readOnly: true}
            - {name: models, mountPath: /srv/models, readOnly: true}
            - {name: runs, mountPath: /srv/runs}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: config
          configMap: {name: silo}
        - name: certificates
          secret: {secretName: certificates, defaultMode: 0440}
        - name: tokens
          secret: {secretName: tokens, defaultMode: 0440}
        - name: models
          persistentVolumeClaim: {claimName: models, readOnly: true}
        - name: runs
          persistentVolumeClaim: {claimName: runs}
        - name: tmp
          emptyDir: {}
