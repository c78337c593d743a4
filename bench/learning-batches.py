"""Measures learning batches with a published console.

usage: python3 bench/learning-batches.py SELFJUDGE chain DEMO-RUN    three batches against one, by the oracle
       python3 bench/learning-batches.py SELFJUDGE cost RUN PROMPTS  a batch's step against a run's, in pairs
       python3 bench/learning-batches.py SELFJUDGE large RUN [N]     each tenth of N prompts; it needs Linux
"""
import json
import os
import random
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

PROGRAM, MEASURE, RUN = os.path.abspath(sys.argv[1]), sys.argv[2], os.path.abspath(sys.argv[3])
MORE = [os.path.abspath(word) if os.path.exists(word) else word for word in sys.argv[4:]]
T_OF_FIVE = 2.776


def selfjudge(*words: object) -> str:
    ended = subprocess.run([PROGRAM, *map(str, words)], capture_output=True, text=True)
    if ended.returncode:
        sys.exit(ended.stderr)
    return ended.stdout


def rows(file: str) -> list[dict]:
    return [json.loads(line) for line in Path(file).read_text().splitlines()]


def learn(model: str, run: str, prompts: list[str]) -> str:
    Path("batch.txt").write_text("\n".join(prompts))
    selfjudge("submit", "batch.txt", "--model", model, "--learn", run)
    return run


def win_rate(run: str) -> float:
    said = selfjudge("compare", run, f"{RUN}/stages/SFT", "--prompts", "world", "--judge", "oracle",
                     "--max-new-tokens", 40, "--out", f"{run}.jsonl", "--json")
    return 100 * json.loads(said)["summary"]["result"]["win_rate"]


def chain() -> None:
    selfjudge("data", "export", RUN, "--plain", "--out", "pairs.jsonl")
    known = [row["prompt"] for row in rows("pairs.jsonl")]
    stage = {"name": "Self-Judge", "method": "self-judge", "steps": 1, "prompts": 32, "samples": 8,
             "triplets": "first-loser", "prior": {"weight": 30, "per": "token"}, "loss": {"nll_weight": 0.3},
             "learning_rate": 1e-4, "warmup": 0.1, "checkpoint_every": 15}
    Path("first.yaml").write_text(json.dumps({
        "data": {"world_pairs": 100}, "model": {"path": f"{RUN}/stages/JSFT", "dialogue_template": "world"},
        "sampling": {"max_new_tokens": 40}, "judge": {"gate_pairs": 0}, "stages": [stage]}))
    found = {"start": [], "one": [], "three": []}
    for seed in range(1, 6):
        prompts = random.Random(seed).sample(known, 3 * 480)
        model = f"start-{seed}"
        selfjudge("train", "first.yaml", "--set", f"seed={10 * seed}", "--out", model, "--port", 0)
        found["start"].append(win_rate(model))
        found["one"].append(win_rate(learn(model, f"one-{seed}", prompts)))
        for day in range(3):
            model = learn(model, f"day-{day}-{seed}", prompts[480 * day:480 * (day + 1)])
        found["three"].append(win_rate(model))
        print(f"seed {seed}:", *(f"{name} {rates[-1]:.1f}" for name, rates in found.items()), flush=True)
    found["three - one"] = [three - one for three, one in zip(found["three"], found["one"])]
    for name, rates in found.items():
        print(f"{name}: {statistics.mean(rates):.1f} ± {T_OF_FIVE * statistics.stdev(rates) / 5 ** 0.5:.1f}")


def cost() -> None:
    for pair in range(3):
        selfjudge("align", "--model", RUN, "--prompts", MORE[0], "--out", f"run-{pair}", "--port", 0)
        selfjudge("submit", MORE[0], "--model", RUN, "--learn", f"batch-{pair}")
        run, batch = (statistics.median(row["step_time"] for row in rows(f"{kind}-{pair}/metrics.jsonl"))
                      for kind in ("run", "batch"))
        print(f"run {run:.3f} s, batch {batch:.3f} s, ratio {batch / run:.2f}", flush=True)


def large() -> None:
    Path("batch.txt").write_text("where does the dog live ?\n" * int(MORE[0] if MORE else 100_000))
    words = [PROGRAM, "submit", "batch.txt", "--model", RUN, "--learn", "large"]
    seen = []  # the step on disk, processor seconds, resident megabytes
    with subprocess.Popen(words, stdout=subprocess.DEVNULL) as batch:
        while batch.poll() is None:
            stat = Path(f"/proc/{batch.pid}/stat").read_text().rpartition(")")[2].split()
            step = max((int(file.stem[5:]) for file in Path("large/checkpoints").glob("step-*")), default=0)
            seconds = (int(stat[11]) + int(stat[12])) / os.sysconf("SC_CLK_TCK")
            seen.append((step, seconds, int(stat[21]) * os.sysconf("SC_PAGE_SIZE") / 1e6))
            time.sleep(0.2)
    if batch.returncode:
        sys.exit(batch.returncode)
    marks = [next(look for look in seen if look[0] >= max(1, seen[-1][0] * tenth // 10)) for tenth in range(11)]
    for before, after in zip(marks, marks[1:]):
        each = 1000 * (after[1] - before[1]) / (after[0] - before[0])
        print(f"step {after[0]}: {each:.1f} processor ms a step, {after[2]:.0f} MB")
    print(f"peak, with the report: {max(look[2] for look in seen):.0f} MB")


with tempfile.TemporaryDirectory() as folder:
    os.chdir(folder)
    os.environ["XDG_STATE_HOME"] = folder
    {"chain": chain, "cost": cost, "large": large}[MEASURE]()
