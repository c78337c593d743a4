# note: REPOSITORY/tests/data/llama has no chat_template, so its prompts use the dialogue template 'paper'; in a recipe: model.dialogue_template names another: world, paper, paper-ultrafeedback, plain, llama-2-chat, llama-3, chatml, zephyr, or the path of a template file
# data: 200 rows read, 200 kept
# measuring this machine's speed
# plan for 60 min at most; it takes about 60 min:
#   Graded: 509 steps on 4,072 prompts, 59 min
#   checks of the judge and evaluation: 25 s
# warning: that makes 22 passes over 180 prompts, so the model may learn only these: give more prompts, or less --time
name: graded
revision: 5
data:
  pairs: FOLDER/it's, new.csv
model:
  path: REPOSITORY/tests/data/llama
  dialogue_template: paper
  max_length: 1024
judge:
  templates:
  - hh-helpful
  held_out_pairs: 269
  graders:
  - name: regex
    weight: 0.5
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
  steps: 509
  learning_rate: 0.0003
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
  samples: 4
  triplets: best-against-worst
  kl: 2.5
  judge: graders
  checkpoint_every: 2
evaluation:
  baseline: start
  judge: graders
  prompts: 200
