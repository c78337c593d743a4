#!/usr/bin/env python3
"""Times the review page of a small batch and a large one: opening its pages, and saving edits.

RUN must have learned from a sheet whose only input column is COLUMN. The script starts a cluster of its own.
"""
import argparse
import html
import os
import pathlib
import re
import statistics
import subprocess
import tempfile
import time
import urllib.parse
import urllib.request

SIZES = (1_000, 100_000)
ROUNDS = 30


def ask(address: str, body: bytes | None = None) -> tuple[str, float]:
    began = time.perf_counter()
    with urllib.request.urlopen(urllib.request.Request(address, body, {"X-Requested-With": "bench"})) as reply:
        return reply.read().decode(), time.perf_counter() - began


def visit(address: str) -> tuple[float, float]:
    page, opening = ask(address)
    row = html.unescape(re.findall('data-address="([^"]+)"', page)[0])
    return opening, ask(urllib.parse.urljoin(address, f"{row}&version=0"), b"mine")[1]


def measure(options: argparse.Namespace, folder: pathlib.Path) -> None:
    def selfjudge(*words: str | pathlib.Path) -> str:
        own = os.environ | {"XDG_STATE_HOME": str(folder)}
        return subprocess.check_output([options.selfjudge, *words], env=own, text=True).strip()

    def review_of(size: int) -> str:
        sheet = folder / f"{size}.csv"
        sheet.write_text("\n".join([options.column, *(f"Why {n}?" for n in range(size))]))
        batch = selfjudge("submit", sheet, "--model", options.run, "--detach")
        selfjudge("watch", batch)
        return urllib.parse.urljoin(pages, f"/batches/{batch}/review")

    pages = re.findall(r"browser: +(\S+)", selfjudge("cluster", "up", "--silos", "1", "--detach", "--port", "0"))[0]
    try:
        reviews = [review_of(size) for size in SIZES]
        rounds = [[visit(f"{review}?page={1 + n * size // 25 // ROUNDS}") for review, size in zip(reviews, SIZES)]
                  for n in range(ROUNDS)]
    finally:
        selfjudge("cluster", "down")
    for part, name in enumerate(("opening", "saving")):
        ratio = statistics.median(large[part] / small[part] for small, large in rounds)
        times = [1000 * large[part] for _, large in rounds]
        print(f"{name}: {statistics.median(times):.0f} ms, the first {times[0]:.0f} ms, ratio {ratio:.2f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("selfjudge", "run", "column"):
        parser.add_argument(name)
    with tempfile.TemporaryDirectory() as folder:
        measure(parser.parse_args(), pathlib.Path(folder))


if __name__ == "__main__":
    main()
