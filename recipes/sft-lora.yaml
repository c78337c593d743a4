# Supervised fine-tuning of your own model on the chosen responses, with a LoRA adapter. It learns only the responses.
#   selfjudge train --recipe sft-lora --model MODEL --data PAIRS --out run
# The learning rate and batch size are a starting point and have not been tuned. 'selfjudge plan' estimates memory and time.
name: sft-lora
seed: 1
revision: 3

data:
  pairs: pairs.jsonl          # HH-RLHF, UltraFeedback, or rows of prompt, chosen, rejected; --data replaces it

model:
  path: model                 # a Hugging Face folder, or a run with full weights; --model replaces it
  dialogue_template: auto     # the model's own chat template, or the paper's if it has none (Table 12)

stages:
  - name: SFT
    method: sft
    adapter: {r: 16, alpha: 32, targets: all-linear}
    epochs: 1
    policy_examples: 32       # responses per step
    loss_weights: {response: 1, per_token: true}
    learning_rate: 1e-4
    schedule: cosine
    warmup: 0.03
    checkpoint_every: 10
    evaluate: false           # this model has not learned to judge; use 'selfjudge compare' with a judge of your choice
