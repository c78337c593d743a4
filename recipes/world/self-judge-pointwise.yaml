# self-judge-prior with a pointwise judge, which reads one answer at a time. All other settings are the same.
name: self-judge-pointwise
seed: 1

data: {world_pairs: 48000}

model:
  dialogue_template: world
  init: {hidden_size: 64, intermediate_size: 176, layers: 4, heads: 8, key_value_heads: 8, max_positions: 256, initializer_range: 0.07}

judge: {templates: [world], form: pointwise}

sampling: {temperature: 1.0, top_p: 0.9, max_new_tokens: 40}

stages:
  - name: Pointwise JSFT
    method: jsft
    steps: 1400
    policy_examples: 32
    judge_pairs: 20
    rationale: true
    learning_rate: 3e-3
    schedule: cosine
    warmup: 0.05
    optimizer: {beta2: 0.99, weight_decay: 0.01, max_tokens_per_batch: 8192}
    loss_weights: {response: 4, judge_token: 4, rationale: 1, judge_prompt: 1}
    measure_every: 200
    checkpoint_every: 100

  - name: Pointwise Self-Judge
    method: self-judge
    from: Pointwise JSFT
    steps: 60
    prompts: 32
    samples: 8
    triplets: first-loser
    prior: {weight: 30, per: token}
    max_staleness: 0
    loss: {kind: sigmoid, beta: 0.1, nll_weight: 0.3}
    learning_rate: 1e-4
    warmup: 0.1

evaluation:
  baseline: Pointwise JSFT
  rejection: [Pointwise Self-Judge]
  rejection_samples: [4, 16]
  prior: {weight: 1}
