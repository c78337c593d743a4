# note: REPOSITORY/tests/data/llama has no chat_template, so its prompts use the dialogue template 'paper'; in a recipe: model.dialogue_template names another: world, paper, paper-ultrafeedback, plain, llama-2-chat, llama-3, chatml, zephyr, or the path of a template file
# data: 2400 rows read, 2400 kept
# lengths: all sampled data fits into 512 tokens
# measuring this machine's speed
# plan for 3.0 h at most; it takes about 3.0 h:
#   probe: 2,160 pairs, 4 min
#   JSFT: 135 steps on 2,160 pairs, 9 min
#   DPO: 540 steps on 4,320 pairs, 18 min
#   Self-Judge: 1,192 steps on 9,536 prompts, 2.3 h
#   checks of the judge and evaluation: 10 min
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
  held_out_pairs: 500
  gate_pairs: 500
sampling:
  temperature: 0.8
  max_new_tokens: 256
answer_tokens: 512
rollout:
  shards: 0
stages:
- name: JSFT
  method: jsft
  steps: 135
  learning_rate: 0.0008
  schedule: cosine
  warmup: 0.05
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
  policy_examples: 16
  judge_pairs: 16
  negatives: 0.25
  loss_weights: {}
  checkpoint_every: 10
  evaluate: false
- name: DPO
  method: dpo
  from: JSFT
  steps: 540
  learning_rate: 0.0003
  schedule: cosine
  warmup: 0.1
  optimizer:
    beta2: 0.98
    max_tokens_per_batch: 1024
    share_prefixes: true
  prompts: 8
  select: held-out
  checkpoint_every: 10
  measure_every: 270
- name: Self-Judge
  method: self-judge
  from: JSFT
  steps: 1192
  learning_rate: 0.0004
  schedule: cosine
  warmup: 0.05
  optimizer:
    beta1: 0.7
    beta2: 0.98
    max_tokens_per_batch: 1024
    share_prefixes: true
  prompts: 8
  samples: 4
  triplets: best-against-worst
  checkpoint_every: 2
evaluation:
  baseline: DPO
  prompts: 500
control: DPO
