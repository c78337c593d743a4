# Self-training by on-policy judgment on HH-Helpful: Self-Judge of Table 1 (sections 3.2 and 4, appendix A).
# It starts from the judge model of hh-jsft.yaml, its adapter merged:
#   selfjudge train --recipe paper/hh-self-judge --model jm-merged --data hh-rlhf/helpful-base/train.jsonl.gz --out self-judge
# Table 4's comparison: --set stages.Self-Judge.method=off-policy, or dpo, on the same data.
name: hh-self-judge
seed: 1

data:
  pairs: hh-rlhf/helpful-base  # the policy answers the prompts that the judge learned from (A.3); --data names it

model:
  path: jm-merged              # policy, reference and judge at once; --model names it
  dialogue_template: paper     # Table 12, with the system message of HH-Helpful (Table 13)
  max_length: 2048             # Table 11; a prompt keeps its last 2048 − 768 tokens
  max_active_sequences: 16     # saves memory: generates this many of a step's 128 answers at once, at about 1 GB of cache each

judge:
  templates: [hh-helpful]      # Table 14, in both orders
  gate_swap_consistency: 0.6   # measured on 200 held-out pairs before the first step; below it, or at chance, a warning (gate: true stops)
  require_agreement: false     # section 3.1: the mean over both orders decides, even when they disagree

sampling: {temperature: 1.0, top_p: 0.9, max_new_tokens: 768}   # Table 11

stages:
  - name: Self-Judge
    method: self-judge
    prompts: 64                # batch size of Table 11
    samples: 2                 # the pair (y1, y2) of section 3.2
    triplets: final
    max_staleness: 0           # on-policy: samples of an older policy are refused
    epochs: 3                  # Table 11
    learning_rate: 5e-6        # Table 11
    schedule: constant
    warmup: 0.1
    loss: {kind: sigmoid, beta: 0.1}  # DPO's, against the frozen judge model as reference
    adapter: {r: 8, alpha: 16, targets: [q_proj, v_proj]}       # Table 11; without dropout in self-training
    optimizer: {beta1: 0.9, beta2: 0.999, weight_decay: 0, clip_norm: 1.0, max_tokens_per_batch: 4096, gradient_checkpointing: true}
    checkpoint_every: 20

evaluation:                    # the paper asks GPT-4 (AlpacaEval, Vicuna); here the judge model compares before and after
  baseline: start              # on held-out prompts; name an independent judge with evaluation.judge
  prompts: 100
