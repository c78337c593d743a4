# The fourth stage of 'demo --model': on-policy DPO by the model's own judgment. No program checks its samples.
name: instructions
data: {prompts: prompts.jsonl}
model: {path: model, dialogue_template: auto, max_length: 2048}
judge: {templates: [hh-helpful], require_agreement: true}    # the demo puts a template of a few tokens in its place
sampling: {temperature: 0.7, top_p: 0.9, max_new_tokens: 160}

stages:
  - name: Self-Judge
    method: self-judge
    adapter: {r: 16, alpha: 32, targets: all-linear}
    steps: 20
    prompts: 12
    samples: 4
    triplets: first-loser
    loss: {kind: sigmoid, beta: 0.1, nll_weight: 1}
    learning_rate: 1.5e-4
    warmup: 0.1
    optimizer: {max_tokens_per_batch: 2048, beta2: 0.98, share_prefixes: true}
    checkpoint_every: 20
    evaluate: false
