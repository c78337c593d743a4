# All weights of a model that is large beside its activations.
name: all-weights
data: {world_pairs: 100}
model:
  dialogue_template: world
  init: {hidden_size: 768, intermediate_size: 2048, layers: 12, heads: 12, key_value_heads: 12, max_positions: 64}
stages:
  - {name: SFT, method: sft, steps: 1, policy_examples: 1, learning_rate: 1e-4, evaluate: false}
