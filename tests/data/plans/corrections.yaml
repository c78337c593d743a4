# found: 4 corrected, 0 confirmed, 5 unchecked
# continuing monday, which stays as it is: 4 new examples beside its 80
# it takes about 115 s on this machine:
#   Self-Judge: 15 steps, 105 s
#   the check: 10 s
name: examples
seed: 2
revision: 6
data:
  pairs: FOLDER/corrected.csv
task:
  fill: label
  from:
  - name
  - plant
  - colour
  - season
  - height
  - light
  - fragrant
  - good for
  ignored:
  - item
model:
  path: REPOSITORY/tests/data/llama
  dialogue_template: paper
  thinking: false
continues:
  run: FOLDER/monday
  policy: monday
  stages:
  - name: SFT
    method: sft
    adapter:
      r: 16
      alpha: 32
      targets:
      - q_proj
      - k_proj
      - v_proj
      - o_proj
      - gate_proj
      - up_proj
      - down_proj
  - name: monday
    method: self-judge
    from: SFT
  learning_rate: 0.00035
judge:
  templates:
  - hh-helpful-pointwise
  form: faithfulness
  reads_thoughts: false
sampling:
  temperature: 0.7
  top_p: 1
  top_k: 40
  max_new_tokens: 136
  greedy_first: true
rollout:
  shards: 0
stages:
- name: Self-Judge
  method: self-judge
  from: SFT
  steps: 15
  learning_rate: 0.00035
  schedule: cosine
  warmup: 0.15
  optimizer:
    beta2: 0.98
    max_tokens_per_batch: 1024
    share_prefixes: true
    share_passes: true
  prompts: 4
  samples: 7
  branch: 1
  replay: 2
  triplets: best-against-first
  prior:
    weight: 0.3
  loss:
    nll_weight: 8
  stop_on_drift: true
  checkpoint_every: 4
