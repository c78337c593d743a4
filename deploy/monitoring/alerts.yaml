# Prometheus rules. They expect the silos' /metrics under the job name 'selfjudge'.
groups:
  - name: selfjudge
    rules:
      - alert: SiloDown
        expr: up{job="selfjudge"} == 0
        for: 1m
        annotations:
          summary: "The silo {{ $labels.instance }} does not answer."
      # A discovered pod that is gone has no series at all. Scaling down also raises this for a while.
      - alert: SilosMissing
        expr: count by (job) (up{job="selfjudge"}) < count by (job) (up offset 30m) or absent(up{job="selfjudge"})
        for: 5m
        annotations:
          summary: "There are fewer silos than half an hour ago, or none."
      - alert: StoreAway
        expr: silo_store_away == 1
        for: 1m
        annotations:
          summary: "The store of {{ $labels.instance }} does not answer."
      # A store at its limit takes a write now and then.
      - alert: StoreRefuses
        expr: max_over_time(silo_store_refusing[2m]) == 1
        for: 3m
        annotations:
          summary: "The store of {{ $labels.instance }} refuses writes; /health says why."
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
