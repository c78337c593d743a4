# The whole method on your own model, with DPO as its control. This is the recipe of 'align --judge-form pointwise', which fits
# the steps to --time and lowers the learning rates for models that are wider than 576. 'align --print' shows the result.
name: align
seed: 1
revision: 3

data:
  pairs: pairs.jsonl          # --data replaces it; a tenth of the prompts is held out

model:
  path: model                 # --model replaces it
  dialogue_template: auto
  max_length: 1024

judge:
  form: pointwise             # one answer at a time, followed by a short question
  templates: [hh-helpful]
  held_out_pairs: 500         # at most
  gate_pairs: 500             # at most

sampling: {temperature: 0.8, top_p: 0.9, max_new_tokens: 256}

stages:
  # Learns the chosen answers and the grades of both answers in one pass.
  - name: JSFT
    method: jsft
    adapter: {r: 16, alpha: 32, targets: all-linear}
    epochs: 2                 # at most
    policy_examples: 16
    judge_pairs: 16
    negatives: 0.25           # the share of pairs that get a third, bad answer such as an echo of the prompt
    loss_weights: {response: 1, judge_token: 1}
    learning_rate: 8e-4
    schedule: cosine
    warmup: 0.05
    optimizer: {beta2: 0.98, max_tokens_per_batch: 1024, share_prefixes: true}
    checkpoint_every: 10
    evaluate: false

  # The control: what the same labels give without a judge.
  - name: DPO
    method: dpo
    from: JSFT
    epochs: 1                 # at most
    prompts: 16
    loss: {beta: 0.1, nll_weight: 0.5}
    learning_rate: 2e-4
    schedule: cosine
    warmup: 0.1
    optimizer: {beta2: 0.98, max_tokens_per_batch: 1024, share_prefixes: true}
    checkpoint_every: 10

  # The frozen DPO model is reference and judge, so one pass over a sample serves both.
  - name: Self-Judge
    method: self-judge
    from: DPO
    steps: 40                 # 'align' gives this stage the time that is left
    prompts: 16
    samples: 4
    triplets: best-against-worst
    labels: {margin: 0.5}     # closer grades teach only the judge's quirks
    loss: {beta: 0.1}
    learning_rate: 2e-4
    warmup: 0.1
    optimizer: {beta2: 0.98, max_tokens_per_batch: 1024, share_prefixes: true}
    checkpoint_every: 2

control: DPO                  # the result, unless nothing speaks against Self-Judge

evaluation:
  prompts: 500                # at most
  # judge: NAME               # an independent judge: a model's path, or a name from judge.endpoints
