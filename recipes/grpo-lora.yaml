# GRPO (Shao et al. 2024) of your own model with a LoRA adapter, rewarded by its own judgment. Teach it to judge first ('selfjudge jsft').
#   selfjudge train --recipe grpo-lora --model JSFT-RUN --data PAIRS --out run
# The steps, learning rate and batch size are a starting point and have not been tuned. 'selfjudge plan' estimates memory and time.
name: grpo-lora
seed: 1
revision: 3

data:
  # --data names preference pairs. A tenth of their prompts is held out to check the judge.
  # Prompts alone work too (--set data.prompts=FILE, with rows of {"prompt": "…"}), but then nothing is held out.
  prompts: prompts.jsonl

model:
  path: model                 # a Hugging Face folder, or a run with full weights; --model replaces it
  dialogue_template: auto     # the model's own chat template, or the paper's if it has none (Table 12)

judge:
  templates: [hh-helpful]     # Table 14
  gate: false                 # true stops the run if the judge fails its check on held-out pairs; false only warns

sampling: {temperature: 1.0, top_p: 0.9, max_new_tokens: 768}

stages:
  - name: GRPO
    method: grpo
    adapter: {r: 16, alpha: 32, targets: all-linear}    # policy, reference and judge share the base weights
    steps: 200
    prompts: 16               # prompts per step
    samples: 4                # completions per prompt; each is worth its share of wins against the others
    grpo:
      comparison_strategy: all-pairs   # or circular, or bracket: fewer matches
      beta: 0.04              # the penalty on the divergence from the reference
    learning_rate: 1e-5
    warmup: 0.1
    checkpoint_every: 5
