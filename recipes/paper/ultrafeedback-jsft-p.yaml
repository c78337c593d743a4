# JM-P of Table 5: as ultrafeedback-jsft.yaml, but judged by each of four principles with a template of its own, on the pairs
# that differ in that principle's rating (sections 3.1 and 5.3, appendix A). A verdict is the majority of the principles, then
# their mean score.
#   selfjudge train --recipe paper/ultrafeedback-jsft-p --model Llama-2-7b-hf --data UltraFeedback --out jm
# and for self-training from it:  selfjudge convert --model jm --merge --out jm-merged
name: ultrafeedback-jsft-p
seed: 1

data:
  pairs: UltraFeedback         # OpenBMB's folder of JSON Lines; --data names it. Chosen is the best mean rating, ties go to the longer
                               # response; rejected is drawn among the worse (A.1): 57,569 answers and, over the
                               # principles, 202,887 pairs in Table 10. 10 % of the prompts are held out.

model:
  path: Llama-2-7b-hf          # a Hugging Face folder; --model names it (A.3)
  dialogue_template: paper-ultrafeedback   # Table 12, with the system message of UltraFeedback (Table 13); an answer's own where the data has one
  max_length: 2048             # Table 11, of the model's 4096 positions

judge:
  # Table 17, with the system messages of Table 16
  templates: [ultrafeedback-helpfulness, ultrafeedback-honesty, ultrafeedback-instruction-following, ultrafeedback-truthfulness]

stages:
  - name: JSFT
    method: jsft
    # A step is 128 sequences (Table 11): 16 answers, and of each principle 14 pairs in both orders: 1 to 7, as in one pass
    # over the 57,569 answers and 2 · 202,887 judge prompts of Table 10.
    policy_examples: 16
    judge_pairs: 14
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
