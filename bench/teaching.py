#!/usr/bin/env python3
"""Times `align --fill` of two builds, with their peak memory. It needs Linux and two cores.

Each build has one core, and they start together, because a shared machine changes its speed within such a long run.
"""
import argparse
import concurrent.futures
import os
import pathlib
import subprocess
import time


def teach(name: str, program: str, core: int, options: argparse.Namespace) -> float:
    command = ["taskset", "--cpu-list", str(core), program, "align", "--model", options.model, "--data", options.sheet,
               "--fill", options.column, "--workers", "1", "--port", "0", "--out", options.out / name]
    began = time.perf_counter()
    with (options.out / f"{name}.log").open("w") as log:
        process = subprocess.Popen(command, stdout=log, stderr=log)
        _, status, usage = os.wait4(process.pid, 0)
    if status != 0:
        raise SystemExit(f"{program} failed; see {log.name}")
    seconds = time.perf_counter() - began
    print(f"{name:6} {seconds:.0f} s  {usage.ru_maxrss * 1024 / 1e9:.1f} GB", flush=True)
    return seconds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("selfjudge", "other", "model", "sheet", "column"):
        parser.add_argument(name)
    parser.add_argument("out", type=pathlib.Path)
    options = parser.parse_args()
    options.out.mkdir()
    first, second, *_ = sorted(os.sched_getaffinity(0))
    with concurrent.futures.ThreadPoolExecutor() as threads:
        ours = threads.submit(teach, "ours", options.selfjudge, first, options)
        other = threads.submit(teach, "other", options.other, second, options)
        print(f"ratio {other.result() / ours.result():.2f}")


if __name__ == "__main__":
    main()
