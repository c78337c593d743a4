"""Answers a large batch on a cluster of its own, and prints the rate, cost and memory of each tenth. It needs Linux.

usage: python3 bench/large-batch.py SELFJUDGE MODEL [PROMPTS]
"""
import json
import os
import re
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from urllib.request import urlopen

PROGRAM, MODEL = sys.argv[1:3]
PROMPTS = int(sys.argv[3]) if len(sys.argv) > 3 else 1_000_000


def selfjudge(*words: str, given: str = "") -> str:
    return subprocess.run([PROGRAM, *words], input=given, stdout=subprocess.PIPE, text=True, check=True).stdout


def usage(state: str) -> tuple[float, float]:
    """The processor seconds and resident megabytes of all silos."""
    silos = json.loads(Path(state, "selfjudge/cluster/cluster.json").read_text())["silos"]
    stats = [Path(f"/proc/{silo['process_id']}/stat").read_text().rpartition(")")[2].split() for silo in silos]
    return (sum(int(s[11]) + int(s[12]) for s in stats) / os.sysconf("SC_CLK_TCK"),
            sum(int(s[21]) for s in stats) * os.sysconf("SC_PAGE_SIZE") / 1e6)


def measure(state: str) -> None:
    address = re.findall(r"http://[\d.:]+", selfjudge("cluster", "up", "--silos", "1", "--detach", "--port", "0"))[0]
    batch = selfjudge("submit", "-", "--model", MODEL, "--samples", "1", "--max-new-tokens", "1", "--detach",
                      given='{"prompt": "the dog"}\n' * PROMPTS).strip()
    done = 0
    for tenth in range(1, 11):
        began, spent, before = time.monotonic(), usage(state)[0], done
        while (done := json.load(urlopen(f"{address}/api/batches/{batch}"))["done"]) < PROMPTS * tenth // 10:
            time.sleep(0.5)
        ended, (total, memory) = time.monotonic(), usage(state)
        urlopen(f"{address}/batches/{batch}").read()
        print(f"{done:>9,}: {(done - before) / (ended - began):.0f} prompts/s, {1e6 * (total - spent) / max(1, done - before):.0f} µs "
              f"each, {memory:.0f} MB; its page opens in {time.monotonic() - ended:.2f} s", flush=True)


with tempfile.TemporaryDirectory() as folder:
    os.environ["XDG_STATE_HOME"] = folder
    try:
        measure(folder)
    finally:
        selfjudge("cluster", "down")
