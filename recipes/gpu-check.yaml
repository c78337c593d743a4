# Checks that a GPU works and measures its speed. It trains adapters on a Llama of 970 million random weights, and learns nothing useful.
# selfjudge train --recipe gpu-check --device cuda:0
name: gpu-check
seed: 1
data: {world_pairs: 12000}
model:
  dialogue_template: world
  init: {hidden_size: 2048, intermediate_size: 5632, layers: 22, heads: 32, key_value_heads: 4, max_positions: 512}
judge: {templates: [world]}
sampling: {temperature: 1.0, top_p: 0.9, max_new_tokens: 200}
stages:
  - name: JSFT
    method: jsft
    adapter: {r: 8, alpha: 16, targets: [q_proj, v_proj]}
    steps: 10
    policy_examples: 64
    judge_pairs: 32
    rationale: true
    learning_rate: 3e-4
    loss_weights: {response: 4, judge_token: 4, rationale: 1, judge_prompt: 1}
    optimizer: {max_tokens_per_batch: 8192, gradient_checkpointing: true}
    checkpoint_every: 10
  - name: Self-Judge
    method: self-judge
    adapter: {r: 8, alpha: 16, targets: [q_proj, v_proj]}
    steps: 6
    prompts: 64
    samples: 2
    learning_rate: 1e-5
    optimizer: {max_tokens_per_batch: 8192, gradient_checkpointing: true}
    checkpoint_every: 6
