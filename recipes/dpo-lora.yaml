# DPO (Rafailov et al. 2023) of your own model on preference pairs, with a LoRA adapter. It needs no judge.
#   selfjudge train --recipe dpo-lora --model MODEL --data PAIRS --out run
# The learning rate and batch size are a starting point and have not been tuned. 'selfjudge plan' estimates memory and time.
name: dpo-lora
seed: 1
revision: 3

data:
  pairs: pairs.jsonl          # HH-RLHF, UltraFeedback, or rows of prompt, chosen, rejected; --data replaces it

model:
  path: model                 # a Hugging Face folder, or a run with full weights; --model replaces it
  dialogue_template: auto     # the model's own chat template, or the paper's if it has none (Table 12)

judge:
  templates: [hh-helpful]     # used only to measure the result as a judge on held-out pairs

stages:
  - name: DPO
    method: dpo
    adapter: {r: 16, alpha: 32, targets: all-linear}    # policy and reference share the base weights
    epochs: 1
    prompts: 32               # pairs per step
    loss: {kind: sigmoid, beta: 0.1}    # 'selfjudge recipes explain loss.kind' lists the others, such as ipo, kto and simpo
    learning_rate: 2e-5
    schedule: cosine
    warmup: 0.1
    checkpoint_every: 10
    evaluate: false           # this model has not learned to judge; use 'selfjudge compare' with a judge of your choice
