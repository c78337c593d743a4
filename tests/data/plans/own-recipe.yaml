# note: REPOSITORY/tests/data/llama has no chat_template, so its prompts use the dialogue template 'paper'; in a recipe: model.dialogue_template names another: world, paper, paper-ultrafeedback, plain, llama-2-chat, llama-3, chatml, zephyr, or the path of a template file
# data: 200 rows read, 200 kept
# measuring this machine's speed
# plan for 60 min at most; it takes about 60 min:
#   GRPO: 509 steps on 8,144 prompts, 59 min
#   checks of the judge and evaluation: 28 s
# warning: that makes 45 passes over 180 prompts, so the model may learn only these: give more prompts, or less --time
name: grpo-lora
revision: 3
data:
  pairs: FOLDER/pairs.csv
model:
  path: REPOSITORY/tests/data/llama
  dialogue_template: paper
judge:
  templates:
  - hh-helpful
  held_out_pairs: 269
  graders:
  - name: regex
    check: regex
    against: '[a-m]$'
stages:
- name: GRPO
  method: grpo
  steps: 509
  learning_rate: 1E-05
  warmup: 0.1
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
  prompts: 16
  samples: 4
  judge: graders
  checkpoint_every: 5
evaluation:
  baseline: start
  judge: graders
  prompts: 100
