# continuing monday, which stays as it is: 6 new examples beside its 40, replacing 2
# warning: these labels are new, so check their spelling: kind 4
# it takes about 95 s on this machine:
#   SFT: 45 steps, 90 s
#   the check: 5 s
name: examples
seed: 2
revision: 6
data:
  pairs: FOLDER/more.csv
task:
  from:
  - question
  answers: label
model:
  path: REPOSITORY/tests/data/llama
  dialogue_template: paper
  thinking: false
continues:
  run: FOLDER/monday
  policy: monday
  stages:
  - name: monday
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
  learning_rate: 0.001
judge:
  templates:
  - hh-helpful
  reads_thoughts: false
sampling:
  temperature: 0.7
  top_p: 1
  top_k: 40
  max_new_tokens: 25
  greedy_first: true
rollout:
  shards: 0
stages:
- name: SFT
  method: sft
  from: monday
  steps: 45
  learning_rate: 0.001
  schedule: cosine
  warmup: 0.05
  optimizer:
    beta2: 0.98
    max_tokens_per_batch: 1024
    share_prefixes: true
  policy_examples: 4
  checkpoint_every: 16
