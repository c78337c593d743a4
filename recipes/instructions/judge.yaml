# The third and fifth stage of 'demo --model': JSFT on pairs of the model's own samples, which a program sorted.
# Edited pairs alone do not teach a judge to tell real samples apart.
name: instructions
data: {pairs: pairs.jsonl}
model: {path: model, dialogue_template: auto, max_length: 2048}
judge: {templates: [hh-helpful], held_out_pairs: 60}    # the demo puts a template of a few tokens in its place
sampling: {temperature: 0.8, top_p: 0.9, max_new_tokens: 512}

stages:
  - name: Judge
    method: jsft
    adapter: {r: 16, alpha: 32, targets: all-linear}
    epochs: 0.72    # an epoch counts the answers too; this shows each pair about once
    policy_examples: 2
    judge_pairs: 12
    loss_weights: {per_token: false, response: 0.3, judge_token: 1, rationale: 0}
    learning_rate: 6e-4
    schedule: cosine
    warmup: 0.05
    optimizer: {max_tokens_per_batch: 2048, beta2: 0.98, share_prefixes: true}
    checkpoint_every: 20
    evaluate: false
