# What a teacher adds: the oracle labels a tenth of the prompts, against the frozen judge and against those labels alone.
name: teacher
seed: 1
revision: 3
deterministic: true

data: {world_pairs: 48000}

judge: {templates: [world], form: pointwise}

sampling: {temperature: 1.0, top_p: 0.9, max_new_tokens: 40}

model:
  dialogue_template: world
  init: {hidden_size: 64, intermediate_size: 176, layers: 4, heads: 8, key_value_heads: 8, max_positions: 256, initializer_range: 0.07}

stages:
  - name: JSFT
    method: jsft
    steps: 1400
    policy_examples: 32
    judge_pairs: 20
    rationale: true
    learning_rate: 3e-3
    schedule: cosine
    warmup: 0.05
    optimizer: {beta2: 0.99, weight_decay: 0.01, max_tokens_per_batch: 8192, share_passes: false}   # faster for a tiny model
    loss_weights: {response: 4, judge_token: 4, rationale: 1, judge_prompt: 1}
    checkpoint_every: 200

  # No labels: the JSFT model judges.
  - {name: Frozen, method: self-judge, from: JSFT, steps: 60, prompts: 32, samples: 8, triplets: best-against-worst,
     loss: {nll_weight: 0.3}, learning_rate: 1e-4, warmup: 0.1, checkpoint_every: 20, stop_on_drift: false, optimizer: {share_passes: false}}

  # The labels without a judge.
  - {name: Alone, method: self-judge, from: JSFT, steps: 60, prompts: 32, samples: 8, triplets: best-against-worst,
     loss: {nll_weight: 0.3}, learning_rate: 1e-4, warmup: 0.1, checkpoint_every: 20, stop_on_drift: false, optimizer: {share_passes: false},
     teacher: {grader: oracle, labels: 192, alone: true}}

  # The same number of labels, and the judge that they teach.
  - {name: Taught, method: self-judge, from: JSFT, steps: 60, prompts: 32, samples: 8, triplets: best-against-worst,
     loss: {nll_weight: 0.3}, learning_rate: 1e-4, warmup: 0.1, checkpoint_every: 20, stop_on_drift: false, optimizer: {share_passes: false},
     teacher: {grader: oracle, labels: 192}}

  # Half of the labels go where the judge is unsure.
  - {name: Unsure, method: self-judge, from: JSFT, steps: 60, prompts: 32, samples: 8, triplets: best-against-worst,
     loss: {nll_weight: 0.3}, learning_rate: 1e-4, warmup: 0.1, checkpoint_every: 20, stop_on_drift: false, optimizer: {share_passes: false},
     teacher: {grader: oracle, labels: 192, ask: unsure}}

  # The oracle on every prompt.
  - {name: Perfect, method: self-judge, from: JSFT, steps: 60, prompts: 32, samples: 8, triplets: best-against-worst,
     loss: {nll_weight: 0.3}, learning_rate: 1e-4, warmup: 0.1, checkpoint_every: 20, stop_on_drift: false, optimizer: {share_passes: false},
     judge: oracle}

  # Three times as long, so that the policy moves away from what the frozen judge knows.
  - {name: Frozen-long, method: self-judge, from: JSFT, steps: 180, prompts: 32, samples: 8, triplets: best-against-worst,
     loss: {nll_weight: 0.3}, learning_rate: 1e-4, warmup: 0.1, checkpoint_every: 20, stop_on_drift: false, optimizer: {share_passes: false}}

  # The same with the teacher.
  - {name: Taught-long, method: self-judge, from: JSFT, steps: 180, prompts: 32, samples: 8, triplets: best-against-worst,
     loss: {nll_weight: 0.3}, learning_rate: 1e-4, warmup: 0.1, checkpoint_every: 20, stop_on_drift: false, optimizer: {share_passes: false},
     teacher: {grader: oracle, labels: 576}}

evaluation: {baseline: JSFT}
