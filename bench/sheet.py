#!/usr/bin/env python3
"""Times a model that `align --fill` has taught: a sheet by doubt against all tournaments, and single served rows.

The answers stay in OUT, so that you can check them. Each server gets every row once, so none can repeat an answer.
"""
import argparse
import contextlib
import json
import pathlib
import shutil
import socket
import statistics
import subprocess
import time
import urllib.request

Command = list[str | pathlib.Path]
ROWS_IN_ROUND = 8
LOOKUPS = {
    "none": [],
    "ngram-cache": [],
    "ngram-mod": ["--spec-ngram-mod-n-match", "3", "--spec-ngram-mod-n-min", "1", "--spec-ngram-mod-n-max", "7"],
}


def seconds(command: Command) -> float:
    began = time.perf_counter()
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
    return time.perf_counter() - began


def quantized(dtype: str, quantizer: pathlib.Path, options: argparse.Namespace) -> pathlib.Path:
    whole = options.out / "whole.gguf"
    if not whole.exists():
        convert = [options.selfjudge, "convert", "--model", options.run, "--format", "gguf"]
        seconds([*convert, "--dtype", "f32", "--out", whole])
    gguf = options.out / f"{dtype}.gguf"
    subprocess.run([quantizer, whole, gguf, dtype], check=True, capture_output=True)
    return gguf


def fill(options: argparse.Namespace) -> None:
    submit = [options.selfjudge, "submit", options.sheet, "--model", options.run, "--out"]
    by_doubt = seconds([*submit, options.out / "by-doubt.jsonl"])
    every_row = seconds([*submit, options.out / "every-row.jsonl", "--samples", "5"])
    print(f"by doubt {by_doubt:.0f} s, every row {every_row:.0f} s, ratio {every_row / by_doubt:.2f}", flush=True)


def contenders(options: argparse.Namespace) -> dict[str, Command]:
    plain = shutil.copytree(options.run / "adapter", options.out / "plain")
    card = json.loads((plain / "task.json").read_text())
    (plain / "task.json").write_text(json.dumps(card | {"examples": []}))
    serve = [options.selfjudge, "serve", "--samples", "1", "--workers", options.threads, "--model"]
    commands = {"ours": [*serve, options.run / "adapter"], "ours without drafts": [*serve, plain]}
    for dtype in options.dtypes if options.llama_server else ():
        gguf = quantized(dtype, pathlib.Path(options.llama_server).with_name("llama-quantize"), options)
        for lookup, settings in LOOKUPS.items():
            commands[f"llama.cpp {dtype} {lookup}"] = [
                options.llama_server, "--model", gguf, "--threads", options.threads, "--parallel", "1", "--jinja",
                "--ctx-size", "1024", "--log-disable", "--spec-type", lookup, *settings]
    return commands


class Server:
    def __init__(self, command: Command, stack: contextlib.ExitStack) -> None:
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        self.address = f"http://127.0.0.1:{port}/v1"
        self.answers: list[str] = []
        self.rounds: list[float] = []
        process = stack.enter_context(subprocess.Popen([*command, "--port", str(port)], stdout=subprocess.DEVNULL))
        stack.callback(process.terminate)
        while process.poll() is None:
            with contextlib.suppress(OSError), urllib.request.urlopen(f"{self.address}/models") as reply:
                self.model = json.load(reply)["data"][0]["id"]
                return
            time.sleep(0.5)
        raise SystemExit(f"{command[0]} ended before it answered")

    def answer(self, prompts: list[list[dict]]) -> None:
        began = time.perf_counter()
        for messages in prompts:
            body = json.dumps({"model": self.model, "messages": messages, "temperature": 0, "max_tokens": 128})
            headers = {"Content-Type": "application/json"}
            request = urllib.request.Request(f"{self.address}/chat/completions", body.encode(), headers)
            with urllib.request.urlopen(request) as reply:
                self.answers.append(json.load(reply)["choices"][0]["message"]["content"])
        self.rounds.append((time.perf_counter() - began) / len(prompts))


def serve(options: argparse.Namespace) -> None:
    results = map(json.loads, (options.out / "by-doubt.jsonl").read_text().splitlines())
    prompts = [result["prompt"] for result in results if result["completions"]][:(1 + options.rounds) * ROWS_IN_ROUND]
    with contextlib.ExitStack() as stack:
        servers = {name: Server(command, stack) for name, command in contenders(options).items()}
        order = list(servers.values())
        for first in range(0, len(prompts), ROWS_IN_ROUND):
            for server in order:
                server.answer(prompts[first:first + ROWS_IN_ROUND])
            order.reverse()
    ours = servers["ours"]
    for name, server in servers.items():
        ratios = [theirs / own for theirs, own in zip(server.rounds[1:], ours.rounds[1:])]
        equal = sum(theirs == own for theirs, own in zip(server.answers, ours.answers))
        print(f"{name:27} {statistics.median(server.rounds[1:]):.2f} s  ratio {statistics.median(ratios):.2f} "
              f"({min(ratios):.2f} to {max(ratios):.2f})  {equal}/{len(prompts)} equal")
    if servers["ours without drafts"].answers != ours.answers:
        raise SystemExit("drafts have changed an answer")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("selfjudge")
    for name in ("run", "sheet", "out"):
        parser.add_argument(name, type=pathlib.Path)
    parser.add_argument("--llama-server")
    parser.add_argument("--dtypes", nargs="+", default=["Q8_0", "Q4_0"], help="of llama.cpp; our arithmetic is in f32")
    parser.add_argument("--threads", default="2", help="of each server")
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    options.out.mkdir()
    fill(options)
    serve(options)


if __name__ == "__main__":
    main()
