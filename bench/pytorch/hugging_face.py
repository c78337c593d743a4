"""The other side of the benchmarks of steps and families: transformers and PEFT on a CPU, in float32.

Each line of the input names a piece of work in JSON, and gets one line as its answer.
"""
import json
import pathlib
import sys
import time

try:
    import peft
    import torch
    import transformers
except ImportError as missing:
    sys.exit(f"this benchmark needs PyTorch, transformers and PEFT: {missing}")

Ids = list[int]
Pair = tuple[Ids, Ids, Ids]  # prompt, chosen, rejected
BATCH_TOKENS = 1024


def make(shapes: str, family: str, folder: str) -> dict:
    keys = json.loads(pathlib.Path(shapes).read_text())[family]["config"]
    path = pathlib.Path(folder)
    path.mkdir()
    (path / "config.json").write_text(json.dumps(keys.get("text_config", keys)))
    transformers.AutoModelForCausalLM.from_config(transformers.AutoConfig.from_pretrained(path), dtype=torch.bfloat16).save_pretrained(path)
    return {}


def load(folder: str, targets: list[str], rank: int = 8, layers: list[int] | None = None) -> dict:
    global model, optimizer
    base = transformers.AutoModelForCausalLM.from_pretrained(folder, dtype=torch.float32, attn_implementation="sdpa")
    lora = peft.LoraConfig(r=rank, lora_alpha=2 * rank, target_modules=targets, layers_to_transform=layers,
                           task_type="CAUSAL_LM")
    model = peft.get_peft_model(base, lora).eval()
    optimizer = torch.optim.AdamW([p for p in model.parameters() if p.requires_grad], lr=0)
    return {}


def generate(prompts: list[Ids], samples: int, tokens: int, end: int | None) -> list[Ids]:
    width = max(map(len, prompts))
    ids = torch.tensor([[0] * (width - len(p)) + p for p in prompts])
    mask = torch.tensor([[0] * (width - len(p)) + [1] * len(p) for p in prompts])
    with torch.inference_mode():
        rows = model.generate(input_ids=ids, attention_mask=mask, do_sample=True, temperature=1.0, top_p=0.9, top_k=0, pad_token_id=0,
                              num_return_sequences=samples, max_new_tokens=tokens, eos_token_id=end,
                              min_new_tokens=tokens if end is None else 0)[:, width:].tolist()
    return [row[:row.index(end) + 1] if end in row else row for row in rows]


def hidden_states(sequences: list[Ids]) -> torch.Tensor:
    """Padding is at the end, where a causal model needs no mask."""
    width = max(map(len, sequences))
    ids = torch.tensor([s + [0] * (width - len(s)) for s in sequences])
    return model.get_base_model().model(input_ids=ids, use_cache=False).last_hidden_state


def log_probs(hidden: torch.Tensor, answered: list[tuple[Ids, Ids]]) -> torch.Tensor:
    """Of each answer after its prompt. Only the answers' positions get logits."""
    rows = torch.cat([h[len(prompt) - 1:len(prompt) + len(answer) - 1] for h, (prompt, answer) in zip(hidden, answered)])
    targets = torch.tensor([token for _, answer in answered for token in answer])
    losses = torch.nn.functional.cross_entropy(model.get_output_embeddings()(rows), targets, reduction="none")
    return -torch.stack([part.sum() for part in losses.split([len(answer) for _, answer in answered])])


def batches(lengths: list[int]) -> list[list[int]]:
    """Indices of items of like length, so that there is little padding."""
    order = sorted(range(len(lengths)), key=lengths.__getitem__)
    size = max(1, BATCH_TOKENS // max(lengths))
    return [order[i:i + size] for i in range(0, len(order), size)]


def update(pairs: list[Pair], margins: list[float] | None = None) -> None:
    """One step of DPO. Without the reference's margins, it computes them."""
    for batch in batches([2 * (len(p) + max(len(c), len(r))) for p, c, r in pairs]):
        answered = [(pairs[i][0], answer) for i in batch for answer in pairs[i][1:]]

        def margin() -> torch.Tensor:
            both = log_probs(hidden_states([prompt + answer for prompt, answer in answered]), answered)
            return both[0::2] - both[1::2]

        with torch.no_grad(), model.disable_adapter():
            reference = margin() if margins is None else torch.tensor([margins[i] for i in batch])
        (-torch.nn.functional.logsigmoid(0.1 * (margin() - reference)).sum() / len(pairs)).backward()
    apply_gradient()


def sft(examples: list[tuple[Ids, Ids]]) -> dict:
    sums = log_probs(hidden_states([prompt + answer for prompt, answer in examples]), examples)
    (-sums.sum() / sum(len(answer) for _, answer in examples)).backward()
    apply_gradient()
    return {}


def apply_gradient() -> None:

    torch.nn.utils.clip_grad_norm_(optimizer.param_groups[0]["params"], 1.0)
    optimizer.step()
    optimizer.zero_grad()


def grade(answered: list[tuple[Ids, Ids]], question: Ids, yes: int, no: int, end: int) -> tuple[torch.Tensor, torch.Tensor]:
    """The grades and the reference's log-probabilities, from one pass over each sample."""
    asked = [prompt + answer + [end] * (answer[-1] != end) + question for prompt, answer in answered]
    grades, references = torch.empty(len(asked)), torch.empty(len(asked))
    with torch.no_grad(), model.disable_adapter():
        words = model.get_output_embeddings().weight
        for batch in batches([len(ids) for ids in asked]):
            hidden = hidden_states([asked[i] for i in batch])
            grades[batch] = hidden[range(len(batch)), [len(asked[i]) - 1 for i in batch]] @ (words[yes] - words[no])
            references[batch] = log_probs(hidden, [answered[i] for i in batch])
    return grades, references


def probe(answered: list[tuple[Ids, Ids]], question: Ids, terms: list[dict],
          end: int) -> tuple[torch.Tensor, torch.Tensor]:
    """The same for a probe, each of whose terms has a layer, a pooling and weights."""
    asked = [prompt + answer + [end] * (answer[-1] != end) + question for prompt, answer in answered]
    grades = torch.zeros(len(asked))
    references = torch.empty(len(asked))
    with torch.no_grad(), model.disable_adapter():
        for batch in batches([len(ids) for ids in asked]):
            ids = torch.nn.utils.rnn.pad_sequence([torch.tensor(asked[i]) for i in batch], batch_first=True)
            read = model.get_base_model().model(input_ids=ids, use_cache=False, output_hidden_states=True)
            references[batch] = log_probs(read.last_hidden_state, [answered[i] for i in batch])
            for term in terms:
                directions = torch.nn.functional.normalize(read.hidden_states[term["layer"]], dim=-1)
                for i, scores in zip(batch, directions @ torch.tensor(term["weights"]).float()):
                    answer = scores[len(answered[i][0]):len(asked[i]) - len(question)]
                    pooled = {"Mean": answer.mean(), "Last": answer[-1], "Question": scores[len(asked[i]) - 1]}
                    grades[i] += pooled[term["pooling"]]
    return grades, references


def step(prompts: list[Ids], samples: int, tokens: int, end: int, **judge) -> dict:
    started = time.perf_counter()
    answers = generate(prompts, samples, tokens, end)
    sampled = time.perf_counter()
    answered = [(prompts[i // samples], answer) for i, answer in enumerate(answers)]
    grades, references = (probe if "terms" in judge else grade)(answered, end=end, **judge)
    judged = time.perf_counter()
    ends = [(i * samples + int(own.argmax()), i * samples + int(own.argmin())) for i, own in enumerate(grades.view(-1, samples))]
    update([(prompt, answers[best], answers[worst]) for prompt, (best, worst) in zip(prompts, ends)],
           [float(references[best] - references[worst]) for best, worst in ends])
    return {"sampling": sampled - started, "judging": judged - sampled, "update": time.perf_counter() - judged,
            "sampled": sum(map(len, answers))}


def sample(prompts: list[Ids], tokens: int) -> dict:
    generate(prompts, 1, tokens, None)
    return {}


def dpo(pairs: list[Pair]) -> dict:
    update(pairs)
    return {}


def main() -> None:
    torch.manual_seed(1)
    torch.set_num_threads(json.loads(sys.stdin.readline())["threads"])
    print(json.dumps({"version": transformers.__version__, "threads": torch.get_num_threads()}), flush=True)
    works = {work.__name__: work for work in (make, load, sample, sft, dpo, step)}
    for line in sys.stdin:
        arguments = json.loads(line)
        started = time.perf_counter()
        result = works[arguments.pop("work")](**arguments)
        print(json.dumps(result | {"seconds": time.perf_counter() - started}), flush=True)


if __name__ == "__main__":
    main()
