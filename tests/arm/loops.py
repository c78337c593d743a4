"""Checks the innermost loops in a listing of .NET's compiler for arm64: loops.py LISTING"""
import re
import sys

ROWS = list(enumerate(["One", "Two", "Three", "Four", "Five", "Six"], start=1))

# A method, the instruction that does its work, how many of those its loop has, and the most instructions in all.
# A step of depth may take 50. Weights of 16 bits come two to a word, so their loops make two steps.
LIMITS = [
    *((f"RegisterTile:MultiplyQuads[{name}]", "fmla", 4 * rows, 50) for rows, name in ROWS),
    *((f"RegisterTile:MultiplyNarrowQuads[{name}]", "fmla", 8 * rows, 2 * 50) for rows, name in ROWS),
    ("RegisterTile:MultiplyRowQuads", "fmla", 12, 50),
    ("RegisterTile:MultiplyNarrowRowQuads", "fmla", 24, 2 * 50),
    ("Blocks:Multiply", "fmla", 16, 50),
    ("Blocks:AddOuter", "fmla", 16, 50),
    ("PagedAttention:AddRows", "fmla", 16, 50),
    ("Attention:Softmax", "fmla", 44, 240),
    ("Attention:ScoreGradient", "fmla", 44, 240),
    ("Blocks:Transpose", "zip", 32, 100),
    ("QuantizedMatrix:Dequantize", "tbl", 4, 50),
]


def methods(listing):
    for text in listing.split("; Assembly listing for method ")[1:]:
        if "(FullOpts)" in text.partition("\n")[0]:
            yield text.partition("(")[0].replace("SelfJudge.Modeling.Kernels.Cpu.", ""), text


def innermost_loops(text):
    """Yields the instructions between each label and a jump back to it, unless they contain another loop."""
    code = []
    labels = {}
    for line in text.splitlines():
        if label := re.match(r"(G_M\w+):", line):
            labels[label[1]] = len(code)
        elif re.match(r"\s+(?!align)[a-z]", line):
            code.append(line.strip())
            if code[-1].startswith("ret"):
                labels.clear()  # What follows are rare branches, which jump back without making a loop.
            elif (target := line.split()[-1]) in labels:
                yield code[labels[target]:]
                labels.clear()


def count(pattern, loop):
    return sum(1 for instruction in loop if re.search(pattern, instruction))


def check(text, method, work, times, most):
    loops = [loop for loop in innermost_loops(text) if count(f"^{work}", loop) == times]
    if not loops:
        print(f"FAILED {method}: it has no loop with {times} {work}")
        return False
    loop = max(loops, key=len)
    spills = count(r"\b(fp|sp)\b|^blr? ", loop)
    passes = len(loop) <= most and spills == 0
    print(f"{'ok' if passes else 'FAILED'} {method}: {len(loop)} instructions (at most {most}) for {times} {work}, "
          f"{spills} calls or uses of the stack")
    return passes


with open(sys.argv[1], encoding="utf-8") as file:
    compiled = dict(methods(file.read()))
results = [check(compiled.get(limit[0], ""), *limit) for limit in LIMITS]
sys.exit(0 if all(results) else 1)
