"""Fills workbooks of 10,000 and 100,000 rows, and prints the time and memory of each. It needs Linux and openpyxl.

usage: python3 bench/large-workbook.py SELFJUDGE TINY-MODEL
"""
import csv
import itertools
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import openpyxl

PROGRAM, MODEL = sys.argv[1:3]
PLANTS = Path(__file__).parent.parent / "samples/plants/plants.csv"


def selfjudge(*words: str) -> tuple[float, float, float]:
    """Runs a command, and returns its seconds, its processor seconds and its peak megabytes."""
    began = time.monotonic()
    _, status, usage = os.wait4(subprocess.Popen([PROGRAM, *words], stdout=subprocess.DEVNULL).pid, 0)
    if status != 0:
        sys.exit(f"{words[0]} failed")
    return time.monotonic() - began, usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024


def write(path: str, count: int) -> None:
    header, *rows = csv.reader(PLANTS.read_text(encoding="utf-8").splitlines())
    book = openpyxl.Workbook(write_only=True)
    sheet = book.create_sheet()
    sheet.append(header)
    for number, row in zip(range(count), itertools.cycle(rows)):
        sheet.append([number, f"{row[1]} {number}", *row[2:-1]])
    book.save(path)


with tempfile.TemporaryDirectory() as folder:
    run = f"{folder}/run"
    selfjudge("align", "--model", MODEL, "--data", str(PLANTS), "--fill", "label", "--from", "name,plant", "--out", run,
              "--set", "judge.form=faithfulness", "--set", "stages.0.steps=1", "--set", "stages.1.steps=1",
              "--set", "sampling.max_new_tokens=4")
    costs = []
    for size in 10_000, 100_000:
        given, filled = f"{folder}/{size}.xlsx", f"{folder}/{size}-filled.xlsx"
        write(given, size)
        costs.append(selfjudge("submit", given, "--model", run, "--samples", "1", "--out", filled))
        print("{:,} rows: {:.0f} s, {:.0f} s of processor time, {:.0f} MB".format(size, *costs[-1]), flush=True)
    print(f"ratio: {costs[1][0] / costs[0][0]:.1f} in time, {costs[1][1] / costs[0][1]:.1f} in processor time")
