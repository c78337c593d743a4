# One step of each kind of training: on all weights, with a scalar head, and with an adapter.
name: methods
data: {world_pairs: 100}
model:
  dialogue_template: world
  init: {hidden_size: 32, intermediate_size: 64, layers: 2, heads: 4, key_value_heads: 2, max_positions: 256}
judge: {templates: [world]}
sampling: {max_new_tokens: 9}
stages:
  - {name: JSFT, method: jsft, steps: 1, policy_examples: 4, judge_pairs: 2, learning_rate: 1e-4, evaluate: false, optimizer: {share_prefixes: true}}
  - {name: RM, method: rm, from: JSFT, steps: 1, prompts: 4, learning_rate: 1e-4, evaluate: false}
  - {name: Mixed, method: rm, from: JSFT, steps: 1, prompts: 4, learning_rate: 1e-4, evaluate: false, optimizer: {mixed_precision: true, devices: 2}}
  - {name: PPO, method: ppo, from: JSFT, reward: RM, steps: 1, prompts: 2, samples: 2, learning_rate: 1e-4, evaluate: false}
  - {name: GRPO, method: grpo, from: JSFT, steps: 1, prompts: 2, samples: 4, learning_rate: 1e-4, evaluate: false}
  - name: Self-Judge
    method: self-judge
    from: JSFT
    adapter: {r: 4, alpha: 8, targets: [q_proj, v_proj]}
    steps: 2
    prompts: 4
    samples: 4
    learning_rate: 1e-4
    evaluate: false
    optimizer: {gradient_checkpointing: true}
