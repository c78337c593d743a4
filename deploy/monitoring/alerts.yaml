# Prometheus rules. They expect the silos' /metrics under the job name 'selfjudge'.
groups:
  - name: selfjudge
    rules:
      - alert: SiloDown
        expr: up{job="selfjudge"} == 0
        for: 1m
        annotations:
          summary: "The silo {{ $labels.instance }} does not answer."
      - alert: DeviceStands
        expr: model_host_hung == 1
        for: 1m
        annotations:
          summary: "The model host of {{ $labels.instance }} has work, and makes no progress."
      - alert: RunStands
        expr: changes(step_time[1h]) == 0 and step_time offset 1h and step_time
        annotations:
          summary: "The run {{ $labels.run }} has made no step for an hour in its stage {{ $labels.stage }}."
      - alert: RunWaits
        expr: max by (run, reason) (run_waiting) == 1
        for: 10m
        annotations:
          summary: "The run {{ $labels.run }} is {{ $labels.reason }}."
      - alert: LittleMemory
        expr: silo_memory_available_bytes < 0.05 * silo_memory_total_bytes
        for: 5m
        annotations:
          summary: "The silo {{ $labels.instance }} has less than a twentieth of its memory left."
