# Three ways to learn people's preferences, as in Table 2 of the paper: a reward model, a judge alone, and JSFT.
# Each learns from 448 pairs and is measured on the same held-out pairs. The rates have not been tuned.
#   selfjudge train hh-judges --model MODEL --data hh-rlhf/helpful-base/test.jsonl.gz
name: hh-judges
seed: 1

data: {pairs: pairs.jsonl}
model: {path: model, dialogue_template: chatml, max_length: 384}
judge: {templates: [hh-helpful]}

stages:
  - name: RM
    method: rm
    adapter: {r: 16, alpha: 32, targets: all-linear}
    steps: 28
    prompts: 16
    learning_rate: 3e-4
    schedule: cosine
    warmup: 0.05
    optimizer: {max_tokens_per_batch: 2048}
    checkpoint_every: 7
    evaluate: false

  - name: Judge only
    method: jsft
    adapter: {r: 16, alpha: 32, targets: all-linear}
    steps: 28
    judge_pairs: 16
    loss_weights: {judge_token: 1, rationale: 0}
    learning_rate: 3e-4
    schedule: cosine
    warmup: 0.05
    optimizer: {max_tokens_per_batch: 2048, share_prefixes: true}
    checkpoint_every: 7
    evaluate: false

  - name: JSFT
    method: jsft
    adapter: {r: 16, alpha: 32, targets: all-linear}
    steps: 28
    policy_examples: 16
    judge_pairs: 16
    loss_weights: {response: 1, judge_token: 1, rationale: 0}
    learning_rate: 3e-4
    schedule: cosine
    warmup: 0.05
    optimizer: {max_tokens_per_batch: 2048, share_prefixes: true}
    checkpoint_every: 7
    evaluate: false
