# note: REPOSITORY/tests/data/llama has no chat_template, so its prompts use the dialogue template 'paper'; in a recipe: model.dialogue_template names another: world, paper, paper-ultrafeedback, plain, llama-2-chat, llama-3, chatml, zephyr, or the path of a template file
# data: 80 examples, 16 of them held out for the check, and 128 other rows
# writes: label
# from: name, plant, colour, season, height, light, fragrant, good for
# left out: item (an id)
# the model sees: name: Duchess; plant: dahlia; colour: orange; season: spring; fragrant: yes
# answers: texts, which are judged by their faithfulness to the row
# it takes about 8 min on this machine:
#   SFT: 48 steps, 96 s
#   Self-Judge: 48 steps, 6 min
#   the check and the blank cells: 48 s
name: examples
revision: 6
data:
  pairs: REPOSITORY/samples/plants/plants.csv
task:
  fill: label
  from:
  - name
  - plant
  - colour
  - season
  - height
  - light
  - fragrant
  - good for
  ignored:
  - item
model:
  path: REPOSITORY/tests/data/llama
  dialogue_template: paper
  thinking: false
judge:
  templates:
  - hh-helpful-pointwise
  form: faithfulness
sampling:
  temperature: 0.7
  top_p: 1
  top_k: 40
  max_new_tokens: 136
  greedy_first: true
rollout:
  shards: 0
stages:
- name: SFT
  method: sft
  steps: 48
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
  steps: 48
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
  prior:
    weight: 0.3
  loss:
    nll_weight: 8
  checkpoint_every: 4
control: SFT
