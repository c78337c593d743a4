# Opens the third stage of 'demo --model': JSFT on short pairs whose worse answer is scrambled or off the topic.
# The model learns here to compare two answers at all. Without this, a 135M judge stayed at chance through 600 pairs.
name: instructions
data: {pairs: pairs.jsonl}
model: {path: model, dialogue_template: auto, max_length: 2048}
judge: {templates: [hh-helpful], held_out_pairs: 20}    # the demo puts a template of a few tokens in its place
sampling: {temperature: 0.8, top_p: 0.9, max_new_tokens: 512}

stages:
  - name: Primer
    method: jsft
    adapter: {r: 16, alpha: 32, targets: all-linear}
    steps: 40
    policy_examples: 1
    judge_pairs: 8
    loss_weights: {per_token: false, response: 0.2, judge_token: 1, rationale: 0}
    learning_rate: 8e-4
    schedule: constant
    warmup: 0.1
    optimizer: {max_tokens_per_batch: 2048, beta2: 0.98, share_prefixes: true}
    checkpoint_every: 20
    evaluate: false
