# continuing monday, which stays as it is:
#   weights: its adapter
#   judge: grader:regex
#   reference: the original model, with β 0.1
#   sampling: 4 samples, temperature 0.8, 128 tokens, template paper
# data: 200 rows read, 200 kept
# measuring this machine's speed
# plan for 20 min at most; it takes about 20 min:
#   Graded: 166 steps on 1,328 prompts, 19 min
#   checks of the judge and evaluation: 25 s
name: graded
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
  learning_rate: 0.0003
judge:
  templates:
  - hh-helpful
  held_out_pairs: 89
  reads_thoughts: false
  gate_pairs: 178
  graders:
  - name: regex
    check: regex
    against: '[a-m]$'
sampling:
  temperature: 0.8
  max_new_tokens: 128
answer_tokens: 512
rollout:
  shards: 0
stages:
- name: Graded
  method: self-judge
  steps: 166
  learning_rate: 0.0003
  warmup: 0.1
  optimizer:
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
  judge: graders
  stop_on_drift: true
  checkpoint_every: 2
evaluation:
  baseline: monday
  judge: graders
  prompts: 95
