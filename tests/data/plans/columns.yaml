# note: REPOSITORY/tests/data/llama has no chat_template, so its prompts use the dialogue template 'paper'; in a recipe: model.dialogue_template names another: world, paper, paper-ultrafeedback, plain, llama-2-chat, llama-3, chatml, zephyr, or the path of a template file
# data: 100 rows read, 100 kept
# lengths: all sampled data fits into 512 tokens
# measuring this machine's speed
# plan for 60 min at most; it takes about 3 min:
#   probe: 135 pairs, 14 s
#   DPO: 34 steps on 272 pairs, 68 s
#   Self-Judge: 9 steps on 72 prompts, 63 s
#   checks of the judge and evaluation: 33 s
name: align
revision: 5
data:
  columns:
    prompt: 'q: 1'
    chosen: "null"
    rejected: b
  sources:
  - path: FOLDER/a.csv
  - path: FOLDER/b.csv
    weight: 2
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
  steps: 34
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
  measure_every: 17
- name: Self-Judge
  method: self-judge
  steps: 9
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
