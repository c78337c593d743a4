#!/usr/bin/env python3
"""Steps of align's sizes with two builds in turn: an old one on all layers, and a new one on the top layers.

Only the first round fits the relevance head, so it gives the time to the first step on a new machine. For Linux.
"""
import argparse
import json
import os
import pathlib
import statistics
import subprocess
import tempfile
import time


def recipe(options: argparse.Namespace, layers: list[int]) -> dict:
    adapter = {"r": 16, "alpha": 32, "targets": "all-linear"} | ({"layers": layers} if layers else {})
    stage = {
        "name": "Self-Judge", "method": "self-judge", "adapter": adapter, "steps": options.steps, "prompts": 8,
        "samples": 4, "triplets": "best-against-worst", "checkpoint_every": 2,
        "learning_rate": 1e-9,  # so that both sides draw the same samples
        "optimizer": {"max_tokens_per_batch": 1024, "share_prefixes": True},
    }
    return {
        "name": "top-layers", "revision": 4, "data": {"pairs": options.pairs}, "stages": [stage],
        "model": {"path": options.model, "max_length": 1024}, "judge": {"form": "probe", "templates": ["hh-helpful"]},
        "sampling": {"temperature": 0.8, "top_p": 0.9, "max_new_tokens": 56},
    }


def measure(console: str, settings: dict, run: pathlib.Path) -> dict[str, float]:
    home = run.parent
    home.mkdir(exist_ok=True)
    (home / "recipe.yaml").write_text(json.dumps(settings))
    own = {f"XDG_{kind}_HOME": str(home) for kind in ("DATA", "STATE", "CACHE")}
    command = [console, "train", "--recipe", home / "recipe.yaml", "--out", run, "--port", "0"]
    began = time.time()
    process = subprocess.Popen(command, env=os.environ | own, stdout=subprocess.DEVNULL)
    _, status, usage = os.wait4(process.pid, 0)
    if status:
        raise SystemExit(f"{console} failed")
    log = run / "metrics.jsonl"
    steps = [json.loads(line)["step_time"] for line in log.read_text().splitlines()]
    return {
        "seconds until the first step begins": log.stat().st_mtime - began - sum(steps),
        "seconds of a later step": statistics.mean(steps[1:]),
        "peak memory in MB": usage.ru_maxrss * 1024 / 1e6,
    }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("old", "new", "model", "pairs"):
        parser.add_argument(name, type=os.path.abspath)
    for name, default in (("--layers", 8), ("--steps", 4), ("--rounds", 2)):
        parser.add_argument(name, type=int, default=default)
    options = parser.parse_args()
    count = json.loads(pathlib.Path(options.model, "config.json").read_text())["num_hidden_layers"]
    sides = [("old", options.old, []), ("new", options.new, list(range(count - options.layers, count)))]
    with tempfile.TemporaryDirectory() as work:
        for number in range(1, options.rounds + 1):
            figures = {side: measure(console, recipe(options, layers), pathlib.Path(work, side, f"run-{number}"))
                       for side, console, layers in sides}
            for name, old in figures["old"].items():
                new = figures["new"][name]
                print(f"round {number}  {name:36} {old:7.1f} {new:7.1f}  ratio {old / new:.2f}", flush=True)
            sides.reverse()


if __name__ == "__main__":
    main()
