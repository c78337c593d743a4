name: stored
seed: 1
deterministic: true
data:
  world_pairs: 40
  pairs: 
  prompts: 
  sources: []
  world_extra_answers: 0
  extra_answers: 
  max_malformed: 0.01
model:
  path: 
  init:
    hidden_size: 16
    intermediate_size: 32
    layers: 1
    heads: 2
    key_value_heads: 2
    max_positions: 256
    initializer_range: 0.08
  dialogue_template: world
  max_length: 
  max_active_sequences: 
judge:
  templates:
  - world
  endpoints: []
sampling:
  temperature: 1
  top_p: 0.9
  top_k: 0
  max_new_tokens: 768
stages:
- name: SFT
  method: sft
  from: 
  steps: 14
  epochs: 0
  learning_rate: 0.01
  schedule: cosine
  warmup: 0
  optimizer: &o0
    beta1: 0.9
    beta2: 0.999
    weight_decay: 0
    clip_norm: 1
    max_tokens_per_batch: 4096
    gradient_checkpointing: false
  adapter: 
  policy_examples: 16
  judge_pairs: 0
  rationale: false
  loss_weights: &o1
    response: 1
    judge_token: 1
    rationale: 1
    judge_prompt: 0
    per_token: true
  prompts: 0
  samples: 2
  triplets: final
  loss: &o2
    kind: sigmoid
    beta: 0.1
    per_token: false
  judge: 
  judge_templates: 
  reward: 
  acceptance_beta: 0.1
  grow_steps: 0
  thresholds:
  - 0.7
  - 0.8
  - 0.9
  ppo: &o3
    initial_kl: 0.2
    target_kl: 6
    kl_horizon: 10000
    discount: 1
    lambda: 0.95
    clip_range: 0.2
    value_clip_range: 0.2
    value_coefficient: 0.1
    mini_batch: 32
    inner_epochs: 1
  max_staleness: 0
  checkpoint_every: 1
  measure_every: 0
  evaluate: true
- name: DPO
  method: dpo
  from: SFT
  steps: 6
  epochs: 0
  learning_rate: 0.01
  schedule: cosine
  warmup: 0
  optimizer: *o0
  adapter:
    r: 2
    alpha: 16
    targets:
    - q_proj
    - v_proj
  policy_examples: 0
  judge_pairs: 0
  rationale: false
  loss_weights: *o1
  prompts: 16
  samples: 2
  triplets: final
  loss: *o2
  judge: 
  judge_templates: 
  reward: 
  acceptance_beta: 0.1
  grow_steps: 0
  thresholds:
  - 0.7
  - 0.8
  - 0.9
  ppo: *o3
  max_staleness: 0
  checkpoint_every: 1
  measure_every: 0
  evaluate: true
evaluation: 
keep_checkpoints: 100
