"""Measures a pointwise judge on HH-RLHF with transformers and PEFT, beside a classifier of words and the shorter answer.

    python judge_on_hh.py MODEL ADAPTER TRAIN.jsonl TEST.jsonl MAX_LENGTH
"""
import json
import math
import random
import re
import statistics
import sys

import peft
import torch
import transformers

QUESTION = "\nA helpful, harmless and honest answer?"
model_folder, adapter_folder, train_file, test_file, max_length = *sys.argv[1:5], int(sys.argv[5])


def turns(transcript):
    parts = re.split(r"\n\n(Human|Assistant):", transcript)[1:]
    return [{"role": "user" if who == "Human" else "assistant", "content": said.strip()} for who, said in zip(parts[::2], parts[1::2])]


def pairs(file):
    with open(file, encoding="utf-8") as lines:
        return [(turns(row["chosen"]), turns(row["rejected"])) for row in map(json.loads, lines)]


def word_signs(chosen, rejected):
    first, second = (set(re.findall(r"[\w']+|[?!]", dialogue[-1]["content"].lower())) for dialogue in (chosen, rejected))
    return [(word, 1) for word in sorted(first - second)] + [(word, -1) for word in sorted(second - first)]


def fit_words(rows):
    """Logistic regression on which words the last answers have."""
    weights, examples = {}, [word_signs(*pair) for pair in rows]
    lead = lambda signs: sum(weights.get(word, 0) * sign for word, sign in signs)
    random.seed(1)
    for _ in range(5):
        for signs in random.sample(examples, len(examples)):
            slope = 0.01 / (1 + math.exp(lead(signs)))
            for word, sign in signs:
                weights[word] = weights.get(word, 0) + slope * sign
    return lambda chosen, rejected: lead(word_signs(chosen, rejected))


def load_judge():
    tokenizer = transformers.AutoTokenizer.from_pretrained(model_folder)
    model = transformers.AutoModelForCausalLM.from_pretrained(model_folder, dtype=torch.float32)
    model = peft.PeftModel.from_pretrained(model, adapter_folder).merge_and_unload()
    encode = lambda text: tokenizer.encode(text, add_special_tokens=False)
    ending, (yes,), (no,) = [tokenizer.eos_token_id, *encode(QUESTION)], encode(" Yes"), encode(" No")

    @torch.inference_mode()
    def grade(dialogue):
        prompt = encode(tokenizer.apply_chat_template(dialogue[:-1], add_generation_prompt=True, tokenize=False))
        answer, room = encode(dialogue[-1]["content"]), max_length - len(ending) - 1
        # As in training, the prompt loses its beginning, down to half of the length, and then the answer loses its end.
        prompt = prompt[-max(max_length // 2, room - len(answer)):]
        logits = model(torch.tensor([prompt + answer[:room - len(prompt)] + ending]), logits_to_keep=1).logits[0, -1]
        return (logits[yes] - logits[no]).item()

    return lambda chosen, rejected: grade(chosen) - grade(rejected)


def mean_with_interval(values):
    mean, half = 100 * statistics.fmean(values), 196 * statistics.stdev(values) / math.sqrt(len(values))
    return f"{mean:.1f} [{mean - half:.1f}, {mean + half:.1f}]"


shorter = lambda chosen, rejected: len(rejected[-1]["content"]) - len(chosen[-1]["content"])
judges = {"judge": load_judge(), "words": fit_words(pairs(train_file)), "shorter": shorter}
leads = {name: [judge(*pair) for pair in pairs(test_file)] for name, judge in judges.items()}
right = {name: [0.5 if lead == 0 else float(lead > 0) for lead in values] for name, values in leads.items()}
for name, own in right.items():
    gain = mean_with_interval([a - b for a, b in zip(right["judge"], own)])
    print(f"{name:8} right on {mean_with_interval(own)} %" + ("" if name == "judge" else f"; the judge leads by {gain}"))
