# The first stage of 'demo --model': JSFT on versions of the model's answers that a program edited.
name: instructions
data: {pairs: pairs.jsonl}
model: {path: model, dialogue_template: auto, max_length: 2048}
judge: {templates: [hh-helpful], held_out_pairs: 60}    # the demo puts a template of a few tokens in its place
sampling: {temperature: 0.8, top_p: 0.9, max_new_tokens: 512}

stages:
  - name: JSFT
    method: jsft
    steps: 80
    policy_examples: 20
    judge_pairs: 4
    loss_weights: {response: 1, judge_token: 1, rationale: 0}
    learning_rate: 2e-4
    schedule: cosine
    warmup: 0.1
    optimizer: {max_tokens_per_batch: 2048, beta2: 0.98, share_prefixes: true}
    checkpoint_every: 20
    evaluate: false
