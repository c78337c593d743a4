# The first stage of 'demo --model': JSFT on versions of the model's answers that a program edited.
name: instructions
data: {pairs: pairs.jsonl}
model: {path: model, dialogue_template: auto, max_length: 2048}
judge: {templates: [hh-helpful], held_out_pairs: 20}    # the demo puts a template of a few tokens in its place
sampling: {temperature: 0.8, top_p: 0.9, max_new_tokens: 512}

stages:
  - name: JSFT
    method: jsft
    adapter: {r: 16, alpha: 32, targets: all-linear}
    steps: 150
    policy_examples: 28
    judge_pairs: 1
    loss_weights: {per_token: false, response: 1, judge_token: 0.05, rationale: 0}
    learning_rate: 1.5e-3
    schedule: cosine
    warmup: 0.05
    optimizer: {max_tokens_per_batch: 2048, beta2: 0.98, share_prefixes: true}
    checkpoint_every: 20
    evaluate: false
