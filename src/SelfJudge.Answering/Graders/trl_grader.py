"""Serves a reward function in TRL's style as a grader program. The arguments are its file and its name."""
import asyncio
import importlib.util
import inspect
import json
import math
import os
import re
import sys


def load(path, name):
    """Imports the file under its own name, within its package, so that relative imports and process pools find it."""
    folder, file = os.path.split(path)
    sys.path.insert(0, folder)
    with open(path, encoding="utf-8", errors="replace") as source:
        dots = max(map(len, re.findall(r"^\s*from (\.+)", source.read(), re.MULTILINE)), default=0)
    parts = [file[:-len(".py")]]
    while dots and (len(parts) <= dots or os.path.exists(os.path.join(folder, "__init__.py"))) and os.path.basename(folder):
        folder, package = os.path.split(folder)
        parts.insert(0, package)
    sys.path.append(folder if dots else os.path.dirname(folder))
    sys.argv = [path]
    if dots:
        module = importlib.import_module(".".join(parts))
    else:
        is_free = parts[0] not in sys.modules and "." not in parts[0]
        spec = importlib.util.spec_from_file_location(parts[0] if is_free else "selfjudge_rewards", path)
        module = sys.modules[spec.name] = importlib.util.module_from_spec(spec)
        spec.loader.exec_module(module)
    if not callable(getattr(module, name, None)):
        sys.exit(f"{path} has no function {name}")
    return getattr(module, name)


def arguments_of(request):
    texts = request["completions"]
    if request["conversational"]:
        prompt = request["prompt"]
        completions = [[{"role": "assistant", "content": text}] for text in texts]
    else:
        prompt = request["prompt"][-1]["content"]
        completions = texts
    arguments = {column: [value] * len(texts) for column, value in request["row"].items()}
    arguments.update(prompts=[prompt] * len(texts), completions=completions)
    arguments.update(log_metric=lambda *_, **__: None, log_extra=lambda *_, **__: None)
    arguments.update(completion_thoughts=request["thoughts"], completion_answers=request["answers"])
    if request["completion_ids"] is not None:
        arguments["completion_ids"] = request["completion_ids"]
    return arguments


def accepted(function, arguments):
    """What the function takes. A decorator gets what it names itself, and may hand the rest on."""
    layers = [function]
    while hasattr(layers[-1], "__wrapped__"):
        layers.append(layers[-1].__wrapped__)
    names = set()
    for layer in layers:
        parameters = inspect.signature(layer, follow_wrapped=not inspect.isfunction(layer)).parameters
        names.update(parameters)
        if all(parameter.kind is not parameter.VAR_KEYWORD for parameter in parameters.values()):
            return {name: value for name, value in arguments.items() if name in names}
    return arguments


def main():
    # The function keeps its prints, and those of its libraries, but they go to the error stream.
    requests = os.fdopen(os.dup(0))
    answers = os.fdopen(os.dup(1), "w")
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(2, 1)
    sys.dont_write_bytecode = True  # cached code can outlive an edit within the same second
    function = load(*sys.argv[1:3])
    loop = asyncio.new_event_loop()
    for line in requests:
        scores = function(**accepted(function, arguments_of(json.loads(line))))
        if inspect.isawaitable(scores):
            scores = loop.run_until_complete(scores)
        scores = [None if score is None or math.isnan(float(score)) else float(score) for score in scores]
        print(json.dumps({"scores": scores}), file=answers, flush=True)


main()
