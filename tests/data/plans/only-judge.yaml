# note: REPOSITORY/tests/data/llama has no chat_template, so its prompts use the dialogue template 'paper'; in a recipe: model.dialogue_template names another: world, paper, paper-ultrafeedback, plain, llama-2-chat, llama-3, chatml, zephyr, or the path of a template file
# data: 200 rows read, 200 kept
# lengths: all sampled data fits into 512 tokens
# measuring this machine's speed
# plan for 60 min at most; it takes about 47 s:
#   probe: 180 pairs, 18 s
#   checks of the judge and evaluation: 15 s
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
  probe:
    pairs: 16155
  held_out_pairs: 269
  gate_pairs: 500
sampling:
  temperature: 0.8
  max_new_tokens: 256
answer_tokens: 512
rollout:
  shards: 0
stages:
- name: Self-Judge
  method: self-judge
  steps: 2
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
  prompts: 1
  samples: 4
  triplets: best-against-worst
  kl: 0
  checkpoint_every: 2
  evaluate: false
evaluation:
  baseline: start
  prompts: 500
