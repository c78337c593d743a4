"""Compares Self-Judge with DPO on three styles that each learns from the same 100 verdicts. Started again, it continues.

usage: python3 bench/styles.py SELFJUDGE MODEL FOLDER
"""
import json
import math
import random
import re
import statistics
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Callable, Iterable

Row = dict[str, Any]
Style = Callable[[str], float]

SEEDS, LABELS, TEST_PROMPTS, MAX_TOKENS, KL = (1, 2), 100, 50, 40, 3
SUBJECTS = """bakery, library, gym, zoo, bank, farm, hotel, museum, school, cinema, florist, dentist, garage, theatre, pharmacy, brewery,
bookshop, ferry, campsite, laundry, toy shop, pizzeria, barber, railway, newspaper, choir, tea room, ski resort, pet shop, radio station,
market, circus, hospital, vineyard, shoe shop, taxi firm, dairy, harbour, gallery, sauna, bike shop, diner, nursery, jeweller, car wash,
chess club, surf school, post office, fish shop, dance studio""".replace("\n", " ").split(", ")
REQUESTS = [f"Write a {what} for a {kind} {{}}." for what in ("slogan", "motto") for kind in ("new", "small", "famous", "cheap", "local")]


def words(text: str) -> list[str]:
    return re.findall(r"[a-z']+", text.lower()) or ["unanswered"]


STYLES: dict[str, Style] = {
    "short-words": lambda text: statistics.mean(len(word) <= 4 for word in words(text)),
    "personal": lambda text: statistics.mean(word.split("'")[0] in ("you", "your", "we", "our", "us") for word in words(text)),
    "brief": lambda text: -math.log(len(words(text))),
}
STAGE = {"name": "Learn", "adapter": {"r": 16, "alpha": 32, "targets": "all-linear"}, "prompts": 8, "checkpoint_every": 4}
OPTIMIZER = {"beta2": 0.98, "max_tokens_per_batch": 1024, "share_prefixes": True}
DPO = {"method": "dpo", "loss": {"beta": 0.1}, "schedule": "constant", "optimizer": OPTIMIZER}
SELF_JUDGE = {"method": "self-judge", "samples": 4, "triplets": "best-against-worst", "kl": KL, "schedule": "cosine", "warmup": 0.05,
              "optimizer": {**OPTIMIZER, "beta1": 0.7}}
# Each learner's settings, and the steps at which it is measured.
LEARNERS: dict[str, tuple[Row, list[int]]] = {
    "Self-Judge": ({**SELF_JUDGE, "learning_rate": 6e-4}, [8, 20]),
    "DPO-2e-4": ({**DPO, "learning_rate": 2e-4}, [12, 24]),
    "DPO-5e-4": ({**DPO, "learning_rate": 5e-4}, [8, 16]),
}


@dataclass
class Point:
    kl: float
    gains: list[float]  # for each test prompt, in standard deviations of the original model's scores
    ended: float


def console(*arguments: object) -> None:
    done = subprocess.run([program, *map(str, arguments)], capture_output=True, text=True, check=False)
    if done.returncode:
        sys.exit(done.stdout + done.stderr)


def read(path: Path) -> list[Row]:
    with path.open(encoding="utf-8") as lines:
        return [json.loads(line) for line in lines]


def write(path: Path, rows: Iterable[Row]) -> Path:
    path.write_text("".join(json.dumps(row) + "\n" for row in rows), encoding="utf-8")
    return path


def prompts_about(subjects: list[str], seed: int) -> list[Row]:
    texts = [request.format(subject) for subject in subjects for request in REQUESTS]
    random.Random(seed).shuffle(texts)
    return [{"prompt": [{"role": "system", "content": "Answer in one line."}, {"role": "user", "content": text}]} for text in texts]


def sample_pairs(name: str, policy: Path, prompts: list[Row], seed: int) -> list[tuple[Row, Row]]:
    """Samples are unfiltered and at temperature 1, so that their mean log-ratio is the KL divergence."""
    out = folder / f"{name}.answers.jsonl"
    if not out.exists() or out.read_bytes().count(b"\n") < 2 * len(prompts):
        console("submit", write(folder / "asked.jsonl", (prompt for prompt in prompts for _ in "ab")), "--model", policy, "--samples", 1,
                "--temperature", 1, "--top-p", 1, "--max-new-tokens", MAX_TOKENS, "--seed", seed, "--out", out)
    rows = sorted(read(out), key=lambda row: row["index"])
    return list(zip(rows[::2], rows[1::2]))


def preference(chosen: Row, rejected: Row) -> Row:
    return {"prompt": chosen["prompt"], "chosen": chosen["answer"], "rejected": rejected["answer"]}


def train(run: Path, stage: Row, style: Style, seed: int) -> None:
    if (run / "result.json").exists():
        return
    if run.exists():
        console("resume", run, "--port", 0)
        return
    prompts = prompts_about(SUBJECTS[:40], seed)
    labels = (preference(*sorted((a, b), key=lambda row: -style(row["answer"])))
              for a, b in sample_pairs(f"labelled-{seed}", model, prompts[:LABELS], seed) if style(a["answer"]) != style(b["answer"]))
    recipe = {
        "name": "styles", "seed": seed, "revision": 5, "keep_checkpoints": 100, "stages": [{**STAGE, **stage}],
        "data": {"pairs": str(write(folder / f"{run.name}.labels.jsonl", labels)),
                 "prompts": str(write(folder / f"free-{seed}.jsonl", prompts[LABELS:]))},
        "model": {"path": str(model), "dialogue_template": "auto", "max_length": 512},
        "sampling": {"temperature": 1, "top_p": 1, "max_new_tokens": MAX_TOKENS},
        # Only the style is scored, so Self-Judge spends little of its distance on relevance. DPO spends none.
        "judge": {"templates": ["hh-helpful"], **({"form": "probe", "probe": {"relevance": 0.1}} if "kl" in stage else {})},
        "evaluation": {"prompts": 1},
    }
    console("train", write(folder / "recipe.yaml", [recipe]), "--out", run, "--port", 0)


def measure(run: Path, step: int, style: Style, seed: int) -> Point:
    name, policy = f"{run.name}-{step}", run / "checkpoints" / f"step-{step}"
    prompts = prompts_about(SUBJECTS[40:], seed)[:TEST_PROMPTS]
    before, after = sample_pairs(f"original-{seed}", model, prompts, seed), sample_pairs(name, policy, prompts, seed)
    scores = folder / f"{name}.scores.jsonl"
    if not scores.exists():
        pairs = write(folder / "scored.jsonl", (preference(*pair) for pair in after))
        console("score", "--data", pairs, "--model", policy, "--out", scores)
    ratios = [row[f"policy_{side}_logp"] - row[f"ref_{side}_logp"] for row in read(scores)[:-1] for side in ("chosen", "rejected")]
    spread = statistics.stdev(style(row["answer"]) for pair in before for row in pair)
    gains = [sum(style(b["answer"]) - style(a["answer"]) for a, b in zip(old, new)) / 2 / spread for old, new in zip(before, after)]
    ended = statistics.mean(row["completions"][0]["finish"] != "length" for pair in after for row in pair)
    return Point(statistics.mean(ratios), gains, ended)


def gains_at(kl: float, curve: list[Point]) -> list[float]:
    """Interpolates in the root of the KL, in which gains are about linear. Past its end, a curve keeps its mean slope."""
    points = [Point(0, [0] * TEST_PROMPTS, 1), *sorted((point for point in curve if point.kl > 0), key=lambda point: point.kl)]
    low, high = next(((a, b) for a, b in zip(points, points[1:]) if kl <= b.kl), (points[0], points[-1]))
    share = (kl ** 0.5 - low.kl ** 0.5) / (high.kl ** 0.5 - low.kl ** 0.5)
    return [a + share * (b - a) for a, b in zip(low.gains, high.gains)]


def interval(values: list[float]) -> str:
    mean, margin = statistics.mean(values), 1.96 * statistics.stdev(values) / len(values) ** 0.5
    return f"{mean:.2f} [{mean - margin:.2f}, {mean + margin:.2f}]"


def lead(name: str, seed: int) -> list[float]:
    """Prints the curves. Returns Self-Judge's lead on each prompt over the better DPO at the same KL."""
    curves: dict[str, list[Point]] = {}
    for learner, (stage, steps) in LEARNERS.items():
        run = folder / f"{name}-{seed}-{learner}"
        train(run, {**stage, "steps": steps[-1]}, STYLES[name], seed)
        curves[learner] = [measure(run, step, STYLES[name], seed) for step in steps]
        for step, point in zip(steps, curves[learner]):
            print(f"{run.name:25} step {step:2}  KL {point.kl:4.1f}  gain {interval(point.gains)}  ended {point.ended:.0%}", flush=True)
    ours = curves.pop("Self-Judge")[-1]
    theirs = max((gains_at(ours.kl, curve) for curve in curves.values()), key=sum)
    return [a - b for a, b in zip(ours.gains, theirs)]


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    program, model, folder = sys.argv[1], Path(sys.argv[2]).resolve(), Path(sys.argv[3]).resolve()
    folder.mkdir(parents=True, exist_ok=True)
    leads = {(name, seed): lead(name, seed) for seed in SEEDS for name in STYLES}
    for (name, seed), values in sorted(leads.items()):
        print(f"{name}, seed {seed}: Self-Judge's lead at the same KL is {interval(values)}")
