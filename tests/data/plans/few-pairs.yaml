# note: REPOSITORY/tests/data/llama has no chat_template, so its prompts use the dialogue template 'paper'; in a recipe: model.dialogue_template names another: world, paper, paper-ultrafeedback, plain, llama-2-chat, llama-3, chatml, zephyr, or the path of a template file
# data: 20 rows read, 20 kept
# lengths: all sampled data fits into 512 tokens
# note: 18 training pairs can teach a probe a clear style, but not facts. They are too few to measure it well or to train a control, so the run has none. About 100 pairs allow both
# measuring this machine's speed
# plan for 60 min at most; it takes about 60 min:
#   probe: 18 pairs, 2 s
#   Self-Judge: 512 steps on 4,096 prompts, 60 min
#   checks of the judge and evaluation: 7 s
# warning: that makes 20 passes over 200 prompts, so the model may learn only these: give more prompts, or less --time
name: align
revision: 5
data:
  pairs: FOLDER/pairs.csv
  prompts: FOLDER/it's, new.csv
model:
  path: REPOSITORY/tests/data/llama
  dialogue_template: paper
  thinking: false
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
  steps: 512
  learning_rate: 0.0007111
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
    layers:
    - 1
  prompts: 8
  samples: 4
  triplets: best-against-worst
  checkpoint_every: 2
evaluation:
  baseline: start
  prompts: 287
