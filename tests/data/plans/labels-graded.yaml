# note: REPOSITORY/tests/data/llama has no chat_template, so its prompts use the dialogue template 'paper'; in a recipe: model.dialogue_template names another: world, paper, paper-ultrafeedback, plain, llama-2-chat, llama-3, chatml, zephyr, or the path of a template file
# data: 40 examples, 8 of them held out for the check, and 200 other rows
# the model sees: Is 0 due?
# answers: one of 3 labels, which your grader judges
# it takes about 9 min on this machine:
#   SFT: 80 steps, 3 min
#   Self-Judge: 50 steps, 6 min
#   the check: 5 s
name: examples
revision: 6
data:
  pairs: FOLDER/labels.csv
  prompts: FOLDER/it's, new.csv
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
  graders:
  - name: regex
    check: regex
    against: '[a-m]$'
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
- name: Self-Judge
  method: self-judge
  from: SFT
  steps: 50
  learning_rate: 0.0007
  schedule: cosine
  warmup: 0.15
  optimizer:
    beta2: 0.98
    max_tokens_per_batch: 1024
    share_prefixes: true
  prompts: 4
  samples: 7
  branch: 1
  replay: 1
  triplets: best-against-first
  loss:
    nll_weight: 8
  judge: graders
  checkpoint_every: 4
control: SFT
