# continuing monday, which stays as it is:
#   weights: its adapter
#   judge: its probe
#   reference: the original model, at a distance of 7.5 nats
#   sampling: 4 samples, temperature 0.8, 256 tokens, template paper
# data: 200 rows read, 200 kept
name: align
seed: 2
revision: 6
data:
  pairs: FOLDER/it's, new.csv
model:
  path: REPOSITORY/tests/data/llama
  dialogue_template: paper
  max_length: 1024
continues:
  run: FOLDER/monday
  policy: monday
  stages:
  - name: monday
    method: self-judge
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
  learning_rate: 0.0004
judge:
  templates:
  - hh-helpful-pointwise
  form: probe
  held_out_pairs: 269
  reads_thoughts: false
  gate_pairs: 500
  graders:
  - name: regex
    check: regex
    against: e
sampling:
  temperature: 0.8
  max_new_tokens: 256
answer_tokens: 512
rollout:
  shards: 0
stages:
- name: Self-Judge
  method: self-judge
  steps: 23
  learning_rate: 0.0004
  optimizer:
    beta1: 0.7
    beta2: 0.98
    max_tokens_per_batch: 1024
    share_prefixes: true
    share_passes: true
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
  prompts: 8
  samples: 4
  triplets: best-against-worst
  kl: 7.5
  teacher:
    grader: graders
    labels: 9
  stop_on_drift: true
  checkpoint_every: 2
evaluation:
  baseline: monday
  prompts: 191
