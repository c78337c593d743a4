# Silos with a model host each: they sample, judge and train. 'selfjudge plan' says how much memory a recipe needs.
apiVersion: v1
kind: Service
metadata:
  name: host
spec:
  clusterIP: None
  selector: {app.kubernetes.io/name: host}
  ports: [{name: https, port: 8080}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: host
spec:
  serviceName: host
  replicas: 2
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: host}
  template:
    metadata:
      labels: {app.kubernetes.io/name: host, selfjudge/silo: "true"}
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: host}
      containers:
        - name: silo
          env:
            - {name: SELFJUDGE__MODEL_HOST, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            # Else their number would follow the node's size, and change the last bits of a run.
            - {name: SELFJUDGE__WORKERS, valueFrom: {resourceFieldRef: {resource: requests.cpu}}}
          resources:
            requests: {cpu: "2", memory: 4Gi}
            limits: {memory: 16Gi}
---
# Whoever drains nodes leaves one at work.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: host
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: host}
