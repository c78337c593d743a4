name: stored
seed: 1
deterministic: true
data:
  world_pairs: 40
  world: meadow
  pairs: 
  columns: 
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
  held_out_pairs: 4
  require_agreement: false
  gate_pairs: 0
  gate_swap_consistency: 0.6
  gate: false
  endpoints: []
sampling:
  temperature: 0.7
  top_p: 0.9
  top_k: 0
  max_new_tokens: 40
rollout:
  shards: 1
stages:
- name: JSFT
  method: jsft
  from: 
  steps: 8
  epochs: 0
  learning_rate: 0.01
  schedule: cosine
  warmup: 0
  optimizer:
    beta1: 0.9
    beta2: 0.999
    weight_decay: 0
    clip_norm: 1
    max_tokens_per_batch: 4096
    gradient_checkpointing: false
  adapter: 
  policy_examples: 16
  judge_pairs: 8
  rationale: false
  loss_weights:
    response: 1
    judge_token: 1
    rationale: 1
    judge_prompt: 0
    per_token: true
  judge_templates: 
  checkpoint_every: 1
  measure_every: 0
  evaluate: true
- name: Byes
  method: self-judge
  from: JSFT
  steps: 2
  epochs: 0
  learning_rate: 0.01
  schedule: constant
  warmup: 0
  optimizer:
    beta1: 0.9
    beta2: 0.999
    weight_decay: 0
    clip_norm: 1
    max_tokens_per_batch: 4096
    shards: 1
    gradient_checkpointing: false
  adapter: 
  prompts: 4
  samples: 5
  triplets: final
  prior:
    weight: 0
    of: policy
    per: sequence
  labels:
    soft: false
    weighted: false
    threshold: 0
  loss:
    kind: sigmoid
    beta: 0.1
    per_token: false
    label_smoothing: 
    gamma: 
    nll_weight: 
    desirable_weight: 
    undesirable_weight: 
  judge: 
  judge_templates: 
  max_staleness: 0
  stop_on_alarm: false
  select: last
  checkpoint_every: 1
  evaluate: true
- name: RSO
  method: rso
  from: JSFT
  steps: 2
  epochs: 0
  learning_rate: 0.01
  schedule: constant
  warmup: 0
  optimizer:
    beta1: 0.9
    beta2: 0.999
    weight_decay: 0
    clip_norm: 1
    max_tokens_per_batch: 4096
    shards: 1
    gradient_checkpointing: false
  adapter: 
  prompts: 4
  samples: 4
  prior:
    weight: 0
    of: policy
    per: sequence
  loss:
    kind: sigmoid
    beta: 0.1
    per_token: false
    label_smoothing: 
    gamma: 
    nll_weight: 
    desirable_weight: 
    undesirable_weight: 
  judge: 
  judge_templates: 
  acceptance_beta: 0.1
  checkpoint_every: 1
  evaluate: true
- name: GRPO
  method: grpo
  from: JSFT
  steps: 2
  epochs: 0
  learning_rate: 0.01
  schedule: constant
  warmup: 0
  optimizer:
    beta1: 0.9
    beta2: 0.999
    weight_decay: 0
    clip_norm: 1
    max_tokens_per_batch: 4096
    gradient_checkpointing: false
  adapter: 
  prompts: 4
  samples: 3
  prior:
    weight: 0
    of: policy
    per: sequence
  judge: 
  judge_templates: 
  grpo:
    comparison_strategy: all-pairs
    scale_rewards: group
    leave_one_out: false
    beta: 0.04
    epsilon: 0.2
    epsilon_high: 
    loss_type: dapo
    steps_per_generation: 2
    num_iterations: 1
  max_staleness: 0
  checkpoint_every: 1
  evaluate: true
- name: PPO
  method: ppo
  from: JSFT
  steps: 2
  epochs: 0
  learning_rate: 0.01
  schedule: constant
  warmup: 0
  optimizer:
    beta1: 0.9
    beta2: 0.999
    weight_decay: 0
    clip_norm: 1
    max_tokens_per_batch: 4096
    gradient_checkpointing: false
  adapter: 
  prompts: 4
  samples: 2
  judge_templates: 
  reward: JSFT
  ppo:
    initial_kl: 0.2
    target_kl: 6
    kl_horizon: 10000
    discount: 1
    lambda: 0.95
    clip_range: 0.2
    value_clip_range: 0.2
    value_coefficient: 0.1
    mini_batch: 2
    inner_epochs: 1
  max_staleness: 0
  checkpoint_every: 1
  evaluate: true
- name: ReST
  method: rest
  from: JSFT
  steps: 6
  epochs: 0
  learning_rate: 0.01
  schedule: cosine
  warmup: 0.4
  optimizer:
    beta1: 0.9
    beta2: 0.999
    weight_decay: 0
    clip_norm: 1
    max_tokens_per_batch: 4096
    gradient_checkpointing: false
  adapter: 
  policy_examples: 4
  loss_weights:
    response: 1
    per_token: true
  prompts: 4
  samples: 4
  prior:
    weight: 0
    of: policy
    per: sequence
  judge_templates: 
  reward: JSFT
  grow_steps: 2
  thresholds:
  - 0.7
  - 0.8
  - 0.9
  checkpoint_every: 1
  evaluate: true
evaluation: 
keep_checkpoints: 2
