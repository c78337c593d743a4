"""The other side of `bench --gpu`: one piece of work in transformers and PEFT.

Usage: peers.py WORK eager|compiled, where WORK is a GpuWork as JSON. It prints the median seconds of three rounds and the bytes
that the device has more in use than before.
"""
import json
import statistics
import subprocess
import sys
import time

try:
    import peft
    import torch
    import transformers
except ImportError as missing:
    sys.exit(f"transformers is not measured: {missing}")

BATCH_TOKENS = 8192
work, mode = json.loads(sys.argv[1]), sys.argv[2]
device, count, prompt, tokens = work["device"], work["sequences"], work["prompt"], work["tokens"]


def used_bytes() -> int:
    if device == "cpu":
        return 0
    lines = subprocess.check_output(["nvidia-smi", "--query-gpu=memory.used", "--format=csv,noheader,nounits"], text=True)
    return sum(int(mebibytes) << 20 for mebibytes in lines.split())


def ids(*shape: int) -> torch.Tensor:
    return torch.randint(work["shape"]["vocab_size"], shape, device=device)


def batches(items: torch.Tensor) -> tuple[torch.Tensor, ...]:
    return items.split(max(1, BATCH_TOKENS // items[0].numel()))


def sampling() -> None:
    prompts = ids(count, prompt)
    cache = {"cache_implementation": "static"} if mode == "compiled" else {}  # with which generate compiles its step
    model.generate(input_ids=prompts, attention_mask=torch.ones_like(prompts), do_sample=True, top_p=0.9, top_k=0,
                   max_new_tokens=tokens, **cache).cpu()


def judging() -> None:
    with torch.no_grad():
        for batch in batches(ids(count, prompt)):
            model(input_ids=batch, use_cache=False, logits_to_keep=1).logits[:, -1].float().softmax(-1)[:, 1:3].cpu()


def log_probs(sequences: torch.Tensor) -> torch.Tensor:
    logits = model(input_ids=sequences, use_cache=False, logits_to_keep=tokens + 1).logits[:, :-1].float()
    return logits.log_softmax(-1).gather(2, sequences[:, prompt:, None]).sum((1, 2))


def update() -> None:
    norm = torch.nn.utils.clip_grad_norm_(trained, 1.0)
    optimizer.step()
    optimizer.zero_grad()
    norm.item()


def dpo() -> None:
    for pairs in batches(torch.cat([ids(count, 1, prompt).expand(-1, 2, -1), ids(count, 2, tokens)], 2)):
        with torch.no_grad(), model.disable_adapter():
            reference = log_probs(pairs.flatten(0, 1))
        chosen, rejected = (log_probs(pairs.flatten(0, 1)) - reference).view(-1, 2).unbind(1)
        (-torch.nn.functional.logsigmoid(0.1 * (chosen - rejected)).sum() / count).backward()
    update()


def jsft() -> None:
    for batch in batches(ids(count, tokens)):
        (model(input_ids=batch, labels=batch, use_cache=False).loss * len(batch) / count).backward()
    update()


def seconds() -> float:
    started = time.perf_counter()
    {"sampling": sampling, "judging": judging, "dpo": dpo, "jsft": jsft}[work["kind"]]()
    return time.perf_counter() - started


before = used_bytes()
config = transformers.LlamaConfig(**work["shape"], max_position_embeddings=512, bos_token_id=None, eos_token_id=None, pad_token_id=0)
with torch.device(device):
    model = transformers.AutoModelForCausalLM.from_config(config, dtype=torch.bfloat16, attn_implementation="sdpa").eval()
if work["kind"] in ("dpo", "jsft"):
    model.gradient_checkpointing_enable(gradient_checkpointing_kwargs={"use_reentrant": False})
    model = peft.get_peft_model(model, peft.LoraConfig(r=8, lora_alpha=16, target_modules=["q_proj", "v_proj"], task_type="CAUSAL_LM"))
    trained = [parameter for parameter in model.train().parameters() if parameter.requires_grad]
    optimizer = torch.optim.AdamW(trained, lr=1e-5)
seconds()
print(statistics.median(seconds() for _ in range(3)), used_bytes() - before)
