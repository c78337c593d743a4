# promtool test rules deploy/monitoring/alerts.test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="selfjudge", instance="a"}', values: "1 1 0 0 0"}
      - {series: 'up{job="selfjudge", instance="b"}', values: "1 1 1 0 1"}
    alert_rule_test:
      - {eval_time: 2m, alertname: SiloDown}
      - eval_time: 4m
        alertname: SiloDown
        exp_alerts:
          - exp_labels: {job: selfjudge, instance: a}
            exp_annotations: {summary: "The silo a does not answer."}

  # The pod b goes. The store of a is away, that of c is at its limit, and that of d refuses only once.
  - interval: 1m
    input_series:
      - {series: 'up{job="selfjudge", instance="a"}', values: "1x50"}
      - {series: 'up{job="selfjudge", instance="b"}', values: "1x35 stale"}
      - {series: 'silo_store_away{instance="a"}', values: "0 1x5"}
      - {series: 'silo_store_refusing{instance="c"}', values: "1 0 1 0 1 0"}
      - {series: 'silo_store_refusing{instance="d"}', values: "0 0 1 0 0 0"}
    alert_rule_test:
      - {eval_time: 35m, alertname: SilosMissing}
      - eval_time: 45m
        alertname: SilosMissing
        exp_alerts:
          - exp_labels: {job: selfjudge}
            exp_annotations: {summary: "There are fewer silos than half an hour ago, or none."}
      - eval_time: 4m
        alertname: StoreAway
        exp_alerts:
          - exp_labels: {instance: a}
            exp_annotations: {summary: "The store of a does not answer."}
      - eval_time: 4m
        alertname: StoreRefuses
        exp_alerts:
          - exp_labels: {instance: c}
            exp_annotations: {summary: "The store of c refuses writes; /health says why."}

  # a hangs in a batch with nothing behind it; b loads a model while requests wait.
  - interval: 1m
    input_series:
      - {series: 'model_host_hung{instance="a"}', values: "1x30"}
      - {series: 'model_host_queue_length{instance="a"}', values: "0x30"}
      - {series: 'model_host_hung{instance="b"}', values: "0x30"}
      - {series: 'model_host_queue_length{instance="b"}', values: "3x30"}
      - {series: 'run_waiting{instance="a", run="first", reason="waiting for a model host"}', values: "1x30"}
      - {series: 'run_waiting{instance="b", run="first", reason="waiting for a model host"}', values: "1x30"}
    alert_rule_test:
      - eval_time: 20m
        alertname: RunWaits
        exp_alerts:
          - exp_labels: {run: first, reason: waiting for a model host}
            exp_annotations: {summary: "The run first is waiting for a model host."}
      - eval_time: 20m
        alertname: DeviceStands
        exp_alerts:
          - exp_labels: {instance: a}
            exp_annotations: {summary: "The model host of a has work, and makes no progress."}

  # The first stands in its second hour; the second has just begun, the third goes on, the fourth ended well.
  - interval: 10m
    input_series:
      - {series: 'step_time{run="first", stage="DPO"}', values: "1.5x13"}
      - {series: 'step_time{run="second", stage="DPO"}', values: "_x10 1.5x2"}
      - {series: 'step_time{run="third", stage="DPO"}', values: "1+0.1x13"}
      - {series: 'step_time{run="fourth", stage="DPO"}', values: "1+1x6 7 stale"}
    alert_rule_test:
      - eval_time: 2h
        alertname: RunStands
        exp_alerts:
          - exp_labels: {run: first, stage: DPO}
            exp_annotations: {summary: "The run first has made no step for an hour in its stage DPO."}

  - interval: 1m
    input_series:
      - {series: 'silo_memory_available_bytes{instance="a"}', values: "100x10"}
      - {series: 'silo_memory_total_bytes{instance="a"}', values: "16000x10"}
    alert_rule_test:
      - eval_time: 8m
        alertname: LittleMemory
        exp_alerts:
          - exp_labels: {instance: a}
            exp_annotations: {summary: "The silo a has less than a twentieth of its memory left."}
