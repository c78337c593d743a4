# The second stage of 'demo --model', and its control: DPO on two versions of one answer. The few tokens that an
# instruction decides are all that differs between them.
name: instructions
data: {pairs: pairs.jsonl}
model: {path: model, dialogue_template: auto, max_length: 2048}
judge: {templates: [hh-helpful], held_out_pairs: 8}    # the demo puts a template of a few tokens in its place
sampling: {temperature: 0.8, top_p: 0.9, max_new_tokens: 512}

stages:
  - name: DPO
    method: dpo
    adapter: {r: 16, alpha: 32, targets: all-linear}
    steps: 40
    prompts: 12
    loss: {kind: sigmoid, beta: 0.1, nll_weight: 1}
    learning_rate: 2e-4
    schedule: cosine
    warmup: 0.1
    optimizer: {max_tokens_per_batch: 2048, beta2: 0.98, share_prefixes: true}
    checkpoint_every: 20
    evaluate: false
