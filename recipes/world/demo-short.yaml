# The demo with a quarter of its training, which 'demo --quick' runs. Its figures are lower and its intervals wider.
name: demo-short
seed: 1
deterministic: true

data:
  world_pairs: 12000          # preference pairs; 35 % of them differ in correctness alone

model:
  dialogue_template: world
  init: {hidden_size: 64, intermediate_size: 176, layers: 4, heads: 8, key_value_heads: 8, max_positions: 256, initializer_range: 0.07}

judge:
  templates: [world]

sampling: {temperature: 1.0, top_p: 0.9, max_new_tokens: 40}

stages:
  - name: SFT
    method: sft
    steps: 300
    policy_examples: 16
    learning_rate: 3e-3
    schedule: cosine
    warmup: 0.05
    optimizer: {beta2: 0.99, weight_decay: 0.01, max_tokens_per_batch: 8192}
    loss_weights: {response: 1, per_token: true}
    checkpoint_every: 100

  - name: JSFT
    method: jsft
    steps: 350
    policy_examples: 32
    judge_pairs: 20
    rationale: true
    learning_rate: 3e-3
    schedule: cosine
    warmup: 0.05
    optimizer: {beta2: 0.99, weight_decay: 0.01, max_tokens_per_batch: 8192}
    loss_weights: {response: 4, judge_token: 4, rationale: 1, judge_prompt: 1}
    measure_every: 150
    checkpoint_every: 100

  - name: DPO
    method: dpo
    from: JSFT
    steps: 25
    prompts: 16
    learning_rate: 6e-5
    warmup: 0.1

  - name: Off-policy
    method: off-policy
    from: JSFT
    steps: 25
    prompts: 16
    samples: 8
    triplets: first-loser
    prior: {weight: 30, per: token}
    loss: {nll_weight: 0.3}
    learning_rate: 1e-4
    warmup: 0.1

  - name: Self-Judge
    method: self-judge
    from: JSFT
    steps: 25
    prompts: 16
    samples: 8
    triplets: first-loser
    prior: {weight: 30, per: token}
    loss: {nll_weight: 0.3}
    learning_rate: 1e-4
    warmup: 0.1

evaluation:
  prompts: 150
  baseline: SFT
  rejection: [JSFT, Self-Judge]
  rejection_samples: [4, 16]
  prior: {weight: 1}
