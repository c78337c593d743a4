# note: REPOSITORY/tests/data/llama has no chat_template, so its prompts use the dialogue template 'paper'; in a recipe: model.dialogue_template names another: world, paper, paper-ultrafeedback, plain, llama-2-chat, llama-3, chatml, zephyr, or the path of a template file
# data: 200 rows read, 200 kept
# lengths: all sampled data fits into 512 tokens
# measuring this machine's speed
# plan for 60 min at most; it takes about 60 min:
#   probe: 180 pairs, 18 s
#   DPO: 45 steps on 360 pairs, 90 s
#   Self-Judge: 490 steps on 3,920 prompts, 57 min
#   checks of the judge and evaluation: 52 s
# warning: that makes 21 passes over 180 prompts, so the model may learn only these: give more prompts, or less --time
name: align
revision: 5
data:
  pairs: FOLDER/pairs.csv
model:
  path: REPOSITORY/tests/data/llama
  dialogue_template: paper
  max_length: 1024
judge:
  templates:
  - hh-helpful-pointwise
  form: probe
  held_out_pairs: 269
  gate_pairs: 500
sampling:
  temperature: 0.8
  max_new_tokens: 256
answer_tokens: 512
rollout:
  shards: 0
stages:
- name: DPO
  method: dpo
  steps: 45
  learning_rate: 0.0003
  schedule: cosine
  warmup: 0.1
  optimizer:
    beta2: 0.98
    max_tokens_per_batch: 1024
    share_prefixes: true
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
  select: held-out
  checkpoint_every: 10
  measure_every: 23
- name: Self-Judge
  method: self-judge
  steps: 490
  learning_rate: 0.0004
  schedule: cosine
  warmup: 0.05
  optimizer:
    beta1: 0.7
    beta2: 0.98
    max_tokens_per_batch: 1024
    share_prefixes: true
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
  checkpoint_every: 2
evaluation:
  baseline: DPO
  prompts: 191
control: DPO
