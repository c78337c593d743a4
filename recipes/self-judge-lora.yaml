# Self-training of your own model with a LoRA adapter: the recipe to start with. Teach the model to judge first ('selfjudge jsft').
#   selfjudge train --recipe self-judge-lora --model JSFT-RUN --data PAIRS --out run
# The method, adapter and sampling are the paper's (Table 11). It makes about a tenth of the paper's steps, at ten times its learning rate
# and half its batch size. These three values are a starting point and have not been tuned.
# 'selfjudge plan' estimates memory and time. To check a setup quickly, run self-judge-trial.
name: self-judge-lora
seed: 1

data:
  # --data names preference pairs. A tenth of their prompts is held out to check the judge and to evaluate the result.
  # Prompts alone work too (--set data.prompts=FILE, with rows of {"prompt": "…"}), but then nothing is held out.
  prompts: prompts.jsonl

model:
  path: model                 # a Hugging Face folder, or a run with full weights; --model replaces it
  dialogue_template: auto     # the model's own chat template, or the paper's if it has none (Table 12)

judge:
  templates: [hh-helpful]     # Table 14
  gate: false                 # true stops the run if the judge fails its check on held-out pairs; false only warns
  require_agreement: false    # true skips a pair when the judge's two orders disagree

# generate, chat, submit and compare use these settings too when you name this run as their model.
sampling: {temperature: 1.0, top_p: 0.9, max_new_tokens: 768}

stages:
  - name: Self-Judge
    method: self-judge
    adapter: {r: 8, alpha: 16, targets: [q_proj, v_proj]}    # policy, reference and judge share the base weights
    steps: 200
    prompts: 32               # prompts per step
    samples: 2                # answers per prompt
    loss: {kind: sigmoid, beta: 0.1}
    learning_rate: 5e-5
    warmup: 0.1
    checkpoint_every: 5
