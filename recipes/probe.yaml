# Self-Judge on your own model with a probe as its judge, without a control. The probe learns from pairs, from --teacher, or from nothing.
#   selfjudge train --recipe probe --model MODEL --data PAIRS_OR_PROMPTS --kl 5 --out run
name: graded
seed: 1
revision: 4

data:
  pairs: prompts.jsonl        # --data replaces it; a tenth of the prompts is held out

model:
  path: model                 # --model replaces it
  dialogue_template: auto
  max_length: 1024

judge: {form: probe, templates: [hh-helpful]}

sampling: {temperature: 0.8, top_p: 0.9, max_new_tokens: 64}

stages:
  - name: Graded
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

evaluation:
  prompts: 50                 # at most
