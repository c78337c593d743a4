# Self-Judge on your own model with a probe as its judge, and DPO as its control. This is the recipe of the 'align' command, which fits
# the steps to --time, and adds the JSFT stage of the recipe align where data and time suffice. 'align --print' shows the result.
name: align
seed: 1
revision: 4

data:
  pairs: pairs.jsonl          # --data replaces it; a tenth of the prompts is held out

model:
  path: model                 # --model replaces it
  dialogue_template: auto
  max_length: 1024

judge:
  form: probe                 # fitted on the pairs before the first stage
  templates: [hh-helpful]
  held_out_pairs: 500         # at most
  gate_pairs: 500             # at most

sampling: {temperature: 0.8, top_p: 0.9, max_new_tokens: 256}

stages:
  # The control: what the same labels give without a judge.
  - name: DPO
    method: dpo
    adapter: {r: 16, alpha: 32, targets: all-linear}
    epochs: 2                 # at most
    prompts: 8
    loss: {beta: 0.1}
    learning_rate: 3e-4
    schedule: cosine
    warmup: 0.1
    optimizer: {beta2: 0.98, max_tokens_per_batch: 1024, share_prefixes: true}
    select: held-out
    measure_every: 50         # 'align' measures after each epoch
    checkpoint_every: 10

  # It comes to rest 5 nats from the original model, unless kl says otherwise.
  - name: Self-Judge
    method: self-judge
    adapter: {r: 16, alpha: 32, targets: all-linear}
    steps: 24                 # 'align' gives this stage the time that is left
    prompts: 8
    samples: 4
    triplets: best-against-worst
    learning_rate: 4e-4       # for a model of 135M parameters
    schedule: cosine
    warmup: 0.05
    optimizer: {beta1: 0.7, beta2: 0.98, max_tokens_per_batch: 1024, share_prefixes: true}   # more momentum overshoots the distance
    checkpoint_every: 2

control: DPO                  # the result, unless nothing speaks against Self-Judge

evaluation:
  prompts: 500                # at most
  # judge: NAME               # an independent judge: a model's path, or a name from judge.endpoints
