# Judge-augmented supervised fine-tuning of your own model on preference data (section 3.1). This is the default recipe of the
# 'jsft' command, which takes model, data and the number of steps (an epoch) from its options. The settings are the
# paper's (Table 11), for models of billions of parameters; small ones learn from a rate of 1e-3 or so:
#   --set stages.JSFT.learning_rate=1e-3
name: jsft
seed: 1

data:
  pairs: pairs.jsonl          # HH-RLHF, UltraFeedback, or rows of prompt, chosen, rejected

model:
  path: model                 # a Hugging Face folder, or a run with full weights
  dialogue_template: auto     # the model's own chat template, or the paper's if it has none (Table 12)

judge:
  templates: [hh-helpful]     # Table 14
  held_out_pairs: 500         # the most held-out pairs on which the finished model is measured as a judge

stages:
  - name: JSFT
    method: jsft
    steps: 100                # 'jsft' counts an epoch instead
    policy_examples: 42       # chosen responses per step; with both orders of 43 pairs, the paper's batch of 128
    judge_pairs: 43
    learning_rate: 2e-5
    schedule: cosine
    warmup: 0.03
    # Answering and judging weigh the same. The paper weighs all tokens alike ({per_token: true}), which leaves the judge so
    # small a share that a few thousand pairs do not teach it. Without rationales, 'rationale' weighs the end token after the verdict.
    loss_weights: {response: 1, judge_token: 1, rationale: 0.1}
    checkpoint_every: 10

# The models before and after training answer held-out prompts, and the trained judge compares them.
# To skip this, set evaluate: false in the stage.
evaluation:
  baseline: start             # the model that the run starts from
  prompts: 100
