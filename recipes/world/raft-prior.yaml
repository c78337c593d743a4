# RAFT with the prior of self-judge-prior: the likelihood of samples is added to their rewards.
# On validation prompts it gained nothing, so table 1-equal uses plain RAFT.
name: raft-prior
seed: 1

data:
  world_pairs: 48000          # the built-in world's preference pairs, generated from the seed

model:
  dialogue_template: world    # the format of the policy's prompts
  init: {hidden_size: 64, intermediate_size: 176, layers: 4, heads: 8, key_value_heads: 8, max_positions: 256, initializer_range: 0.07}

judge:
  templates: [world]          # the format of the judge's prompts; several templates vote

sampling: {temperature: 1.0, top_p: 0.9, max_new_tokens: 40}

stages:
  - name: SFT
    method: sft                # learns only the chosen responses; the loss ignores the prompt
    steps: 1400
    policy_examples: 32        # chosen responses per step: as many as the JSFT model sees
    learning_rate: 3e-3
    schedule: cosine
    warmup: 0.05               # the share of steps over which the learning rate rises
    optimizer: {beta2: 0.99, weight_decay: 0.01, max_tokens_per_batch: 8192}
    loss_weights: {response: 1, per_token: true}
    checkpoint_every: 100

  - name: RM
    method: rm                 # -log sigma(r(x, chosen) - r(x, rejected)), a scalar head at the response's last token
    from: SFT
    steps: 1400
    prompts: 20                # pairs per step: as many as the judge sees
    learning_rate: 1e-3
    schedule: cosine
    warmup: 0.05
    optimizer: {beta2: 0.99, weight_decay: 0.01, max_tokens_per_batch: 8192}
    checkpoint_every: 100
    evaluate: false            # it answers no prompts

  - name: RAFT with prior
    method: raft
    from: SFT
    reward: RM
    steps: 60
    prompts: 32
    samples: 8
    prior: {weight: 3, per: token}     # the likelihood of samples counts beside their rewards; chosen on validation prompts
    learning_rate: 3e-4        # chosen on validation prompts
    warmup: 0.1
    loss_weights: {response: 1, per_token: true}

evaluation:
  baseline: SFT
