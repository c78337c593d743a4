# A ten-step trial of self-training, which checks that your model and data work together. It is too short to improve a model.
#   selfjudge train --recipe self-judge-trial --model JSFT-RUN --data PAIRS --out trial
# Its answers end after 64 tokens, also when generate, chat, submit or compare use its run. For real training, use self-judge-lora.
name: self-judge-trial
seed: 1

data:
  prompts: prompts.jsonl      # read from the current folder

model:
  path: model                 # a Hugging Face folder, or a run with full weights; --model replaces it
  dialogue_template: auto     # the model's own chat template, or the paper's if it has none (Table 12)

judge:
  templates: [hh-helpful]     # Table 14
  # With preference pairs (--data), the judge is checked on held-out pairs before training. A judge at chance level, or below this
  # swap consistency, causes a warning. With gate: true it stops the run.
  gate: false
  gate_pairs: 200
  gate_swap_consistency: 0.6
  require_agreement: false    # true skips a pair when the judge's two orders disagree; the paper uses their mean

sampling: {temperature: 1.0, top_p: 0.9, max_new_tokens: 64}

stages:
  - name: Self-Judge
    method: self-judge
    adapter: {r: 8, alpha: 16, targets: [q_proj, v_proj]}
    steps: 10
    prompts: 16
    samples: 2
    loss: {kind: sigmoid, beta: 0.1}
    learning_rate: 5e-6
    warmup: 0.1
    checkpoint_every: 5
