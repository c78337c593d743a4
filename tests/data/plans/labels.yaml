# note: REPOSITORY/tests/data/llama has no chat_template, so its prompts use the dialogue template 'paper'; in a recipe: model.dialogue_template names another: world, paper, paper-ultrafeedback, plain, llama-2-chat, llama-3, chatml, zephyr, or the path of a template file
# data: 40 examples, 8 of them held out for the check, and 0 other rows
# the model sees: Is 0 due?
# answers: one of 3 labels. These cannot be checked against their rows, so only the examples are learned; self-play needs a --grader
# it takes about 3 min on this machine:
#   SFT: 80 steps, 3 min
#   the check: 5 s
name: examples
revision: 6
data:
  pairs: FOLDER/labels.csv
task:
  from:
  - question
  answers: label
model:
  path: REPOSITORY/tests/data/llama
  dialogue_template: paper
  thinking: false
judge:
  templates:
  - hh-helpful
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
  steps: 80
  learning_rate: 0.001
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
  policy_examples: 4
  checkpoint_every: 16
