# Judge-augmented supervised fine-tuning on HH-Helpful, the judge model JM of Table 1 and 2 (sections 3.1 and 4,
# appendix A). Llama-2-7B, in the paper on up to 8 A100 of 80 GB; to see what it needs, run plan --recipe FILE --model DIR --device cuda:0.
#   selfjudge train --recipe paper/hh-jsft --model Llama-2-7b-hf --data hh-rlhf/helpful-base/train.jsonl.gz --out jm
# and for self-training from it:  selfjudge convert --model jm --merge --out jm-merged
name: hh-jsft
seed: 1

data:
  pairs: hh-rlhf/helpful-base  # Anthropic's folder (43,835 pairs, Table 10); --data names it. Turns are split by role header,
                               # trailing turns after the last answer dropped (A.1). One prompt in ten is held out.
                               # The paper's best policy also learns the chosen answers of the online split, without judging them
                               # (Table 2, "+ base / online"); this is its "+ base".

model:
  path: Llama-2-7b-hf          # a Hugging Face folder; --model names it (A.3)
  dialogue_template: paper     # Table 12, with the system message of HH-Helpful (Table 13)
  max_length: 2048             # Table 11, of the model's 4096 positions

judge:
  templates: [hh-helpful]      # Table 14

stages:
  - name: JSFT
    method: jsft
    # A step is 128 sequences (Table 11): 42 answers, and 43 pairs in both orders, which is the ratio of one pass over
    # both sets shuffled together: every pair gives one answer to learn and two judge prompts.
    policy_examples: 42
    judge_pairs: 43
    epochs: 1                  # Table 11
    learning_rate: 2e-5        # Table 11
    schedule: cosine
    warmup: 0.03
    loss_weights: {per_token: true}   # cross-entropy over the union: every answer and judge token weighs the same
    # The paper trains all weights (A.3), the authors' scripts an adapter, with a dropout of 0.1 on its input, which is not
    # implemented here. All weights (--set stages.JSFT.adapter=null) fit one GPU of 80 GB with mixed_precision and offload.
    adapter: {r: 8, alpha: 16, targets: [q_proj, v_proj]}
    # This only saves memory: a step of 128 sequences accumulates gradients over batches of this many tokens.
    optimizer: {beta1: 0.9, beta2: 0.999, weight_decay: 0, clip_norm: 1.0, max_tokens_per_batch: 4096, gradient_checkpointing: true}
    checkpoint_every: 50

evaluation:                    # the paper asks GPT-4 (AlpacaEval, Vicuna); here the model itself compares before and after
  baseline: start              # on held-out prompts; name an independent judge with evaluation.judge
  prompts: 100
