#!/usr/bin/env python3
"""Times `submit` on many long rows, against another build and against llama.cpp's single unchecked answers.

Each cell of a row is drawn from its column of SHEET, and each row has a name of its own. The answers stay in OUT.
"""
import argparse
import concurrent.futures
import contextlib
import csv
import json
import pathlib
import random
import resource
import time

from sheet import Server, quantized, seconds

SLOTS = 16
Row = dict[str, str]


def drawn_rows(options: argparse.Namespace) -> list[Row]:
    card = json.loads((options.run / "adapter" / "task.json").read_text())
    subject = card["judge"]["cells"]["sentences"]["subject"]
    with options.sheet.open() as file:
        sheet = list(csv.DictReader(file))
    values = {column: [row[column] for row in sheet if row[column]] for column in card["judge"]["cells"]["columns"]}
    words = sorted({word for name in values[subject] for word in name.split() if word.isalpha() and word.istitle()})
    draw = random.Random(1)
    names = draw.sample([f"{one} {other}" for one in words for other in words if one != other], options.rows)
    return [{column: draw.choice(values.get(column, [""])) for column in card["task"]["from"]} | {subject: name}
            for name in names]


def submit(program: str, rows: list[Row], name: str, options: argparse.Namespace) -> float:
    sheet = options.out / f"{name}-rows.jsonl"
    sheet.write_text("".join(json.dumps(row) + "\n" for row in rows))
    command = [program, "submit", sheet, "--model", options.run, "--workers", options.threads]
    return seconds([*command, "--out", options.out / f"{name}.jsonl"]) / len(rows)


def llama(dtype: str, options: argparse.Namespace) -> float:
    gguf = quantized(dtype, options.llama / "llama-quantize", options)
    lines = (options.out / "ours.jsonl").read_text().splitlines()[:options.slow_rows]
    command = [options.llama / "llama-server", "--model", gguf, "--threads", options.threads, "--jinja",
               "--parallel", str(SLOTS), "--ctx-size", str(512 * SLOTS), "--log-disable"]
    with contextlib.ExitStack() as stack, concurrent.futures.ThreadPoolExecutor(SLOTS) as clients:
        server = Server(command, stack)
        began = time.perf_counter()
        list(clients.map(lambda line: server.answer([json.loads(line)["prompt"]]), lines))
        (options.out / f"{dtype}.json").write_text(json.dumps(server.answers, indent=0))
        return (time.perf_counter() - began) / len(lines)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("selfjudge")
    for name in ("run", "sheet", "out"):
        parser.add_argument(name, type=pathlib.Path)
    parser.add_argument("--other", help="another build of the console")
    parser.add_argument("--llama", type=pathlib.Path, help="the folder of llama-server and llama-quantize")
    parser.add_argument("--dtypes", nargs="+", default=["Q8_0", "Q4_0"])
    parser.add_argument("--rows", type=int, default=1000)
    parser.add_argument("--slow-rows", type=int, default=200, help="for the other sides")
    parser.add_argument("--threads", default="2")
    options = parser.parse_args()
    options.out.mkdir()
    rows = drawn_rows(options)
    ours = submit(options.selfjudge, rows, "ours", options)

    def report(name: str, of_row: float) -> None:
        print(f"{name:16} {of_row:.2f} s a row  ratio {of_row / ours:.2f}", flush=True)

    report("ours", ours)
    print(f"our peak memory  {resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss * 1024 / 1e9:.1f} GB")
    for dtype in options.dtypes if options.llama else ():
        report(f"llama.cpp {dtype}", llama(dtype, options))
    if options.other:
        report("other build", submit(options.other, rows[:options.slow_rows], "other", options))


if __name__ == "__main__":
    main()
