# note: judge.form chooses the recipe align, which has no probe
# note: REPOSITORY/tests/data/llama has no chat_template, so its prompts use the dialogue template 'paper'; in a recipe: model.dialogue_template names another: world, paper, paper-ultrafeedback, plain, llama-2-chat, llama-3, chatml, zephyr, or the path of a template file
# data: 200 rows read, 200 kept
# lengths: all sampled data fits into 512 tokens
# loss: JSFT weighs response 50 %, judge_token 50 %
# measuring this machine's speed
# plan for 60 min at most; it takes about 60 min:
#   JSFT: 23 steps on 368 pairs, 46 s
#   DPO: 12 steps on 192 pairs, 24 s
#   Self-Judge: 494 steps on 7,904 prompts, 58 min
#   checks of the judge and evaluation: 65 s
# warning: that makes 43 passes over 180 prompts, so the model may learn only these: give more prompts, or less --time
name: align
revision: 3
data:
  pairs: FOLDER/pairs.csv
model:
  path: REPOSITORY/tests/data/llama
  dialogue_template: paper
  max_length: 1024
judge:
  templates:
  - hh-helpful-pointwise
  form: pointwise
  held_out_pairs: 269
  gate_pairs: 500
sampling:
  temperature: 0.8
  max_new_tokens: 256
rollout:
  shards: 0
stages:
- name: JSFT
  method: jsft
  steps: 23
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
  steps: 12
  learning_rate: 0.0002
  schedule: cosine
  warmup: 0.1
  optimizer:
    beta2: 0.98
    max_tokens_per_batch: 1024
    share_prefixes: true
  prompts: 16
  loss:
    nll_weight: 0.5
  checkpoint_every: 10
- name: Self-Judge
  method: self-judge
  from: DPO
  steps: 494
  learning_rate: 0.0002
  warmup: 0.1
  optimizer:
    beta2: 0.98
    max_tokens_per_batch: 1024
    share_prefixes: true
  prompts: 16
  samples: 4
  triplets: best-against-worst
  kl: 2.5
  checkpoint_every: 2
evaluation:
  baseline: DPO
  prompts: 191
control: DPO
