"""compare-figures.py OLD NEW FILE...: prints every figure that a file has in the folder OLD, and lacks or has otherwise in NEW."""
import json
import re
import sys
from pathlib import Path

# Times and places differ from run to run.
IGNORED = re.compile(r"step_time|[a-z_]*seconds|tokens|(rollout/)?tokens_per_second|idle_ratio/.*|host/.*|run_id|output|seal|recipe|version")


def read(path):
    text = path.read_text(encoding="utf-8")
    if path.suffix == ".jsonl":
        return [json.loads(line) for line in text.splitlines()]
    figures = json.loads(text)
    # A new measure of health is a new row.
    if "health" in figures:
        figures["health"] = {f"{row['stage']}: {row['measure']}": row for row in figures["health"]}
    return figures


def differences(old, new, place):
    if isinstance(old, dict) and isinstance(new, dict):
        for key in old:
            if key not in new:
                yield f"missing: {place}/{key}"
            elif not IGNORED.fullmatch(key):
                yield from differences(old[key], new[key], f"{place}/{key}")
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for index, pair in enumerate(zip(old, new)):
            yield from differences(*pair, f"{place}/{index}")
    elif old != new:
        yield f"different: {place}"


for name in sys.argv[3:]:
    for difference in differences(*(read(Path(run, name)) for run in sys.argv[1:3]), name):
        print(difference)
