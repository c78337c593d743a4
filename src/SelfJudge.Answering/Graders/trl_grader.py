"""Serves a reward function in TRL's style as a grader program. The arguments are its file and its name."""
import asyncio
import contextlib
import dis
import functools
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


def only(names, arguments):
    return {name: value for name, value in arguments.items() if names is None or name in names}


def cells_of(function):
    """The variables that it has from the functions around it, with their values."""
    for cell in getattr(function, "__closure__", None) or ():
        with contextlib.suppress(ValueError):
            yield cell, cell.cell_contents


def texts_in(value, depth=4):
    if isinstance(value, str):
        return {value}
    inside = value.co_consts if inspect.iscode(value) else value
    if depth == 0 or not isinstance(inside, (tuple, list, set, frozenset, dict)):
        return set()
    return set().union(*(texts_in(part, depth - 1) for part in inside))


def mentioned(decorator):
    """The keys that a decorator may look up in its **kwargs: the texts in its code and its variables."""
    function = decorator if inspect.isroutine(decorator) else decorator.__call__
    code = getattr(function, "__code__", None)
    constants = [function.__globals__.get(name) for name in code.co_names] if code else []
    return texts_in([code, *constants, *vars(decorator).values(), *(value for _, value in cells_of(function))])


def ignores_rest(decorator):
    """Whether it takes **kwargs and never uses them, so that they reach nothing below it."""
    if not inspect.isfunction(decorator):
        return False
    rest = inspect.getargs(decorator.__code__).varkw
    return rest is not None and not any(rest in texts_in(step.argval) for step in dis.get_instructions(decorator))


def shield(decorator, function, names):
    """Lets a decorator hand on all that it gets, although the function takes only some of it."""
    @functools.wraps(function)
    def lenient(*given, **arguments):
        return function(*given, **only(names, arguments))

    @functools.wraps(function)
    async def awaited(*given, **arguments):
        return await lenient(*given, **arguments)

    shielded = awaited if inspect.iscoroutinefunction(function) else lenient
    for cell, value in cells_of(decorator):
        if value is function:
            cell.cell_contents = shielded
    for name, value in list(vars(decorator).items()):
        if value is function and name != "__wrapped__":
            setattr(decorator, name, shielded)


def accepted(function, offered):
    """The names that the function takes; None for all. Unlike in TRL, it need not have **kwargs."""
    layers = [function]
    while hasattr(layers[-1], "__wrapped__"):
        layers.append(layers[-1].__wrapped__)
    names = set()
    for depth, layer in enumerate(layers):
        is_object = layer is not layers[-1] and not inspect.isroutine(layer)
        parameters = inspect.signature(layer.__call__ if is_object else layer, follow_wrapped=False).parameters
        names.update(parameters)
        if all(parameter.kind is not parameter.VAR_KEYWORD for parameter in parameters.values()):
            if depth and inspect.isfunction(layer) and names.intersection(offered).difference(parameters):
                shield(layers[depth - 1], layer, parameters)
            return names
        if layer is layers[-1] or ignores_rest(layer):
            return None
        names.update(mentioned(layer))


def main():
    # The function keeps its prints, and those of its libraries, but they go to the error stream.
    requests = os.fdopen(os.dup(0), encoding="utf-8")
    answers = os.fdopen(os.dup(1), "w", encoding="utf-8")
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(2, 1)
    sys.dont_write_bytecode = True  # cached code can outlive an edit within the same second
    function = load(*sys.argv[1:3])
    names_for = functools.lru_cache()(functools.partial(accepted, function))
    loop = asyncio.new_event_loop()
    for line in requests:
        request = json.loads(line)
        arguments = arguments_of(request)
        scores = function(**only(names_for(frozenset(arguments)), arguments))
        if inspect.isawaitable(scores):
            scores = loop.run_until_complete(scores)
        scores = [None if score is None or math.isnan(float(score)) else float(score) for score in scores]
        print(json.dumps({"id": request["id"], "scores": scores}), file=answers, flush=True)


main()
