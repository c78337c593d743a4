"""Writes yarn.json: what transformers computes for llama/ with several settings of YaRN. Needs PyTorch and transformers."""
import json
import pathlib
import shutil
import tempfile

import torch
import transformers

DATA = pathlib.Path(__file__).resolve().parent.parent
IDS = [1] + [260 + i * i % 200 for i in range(99)]
SCALINGS = [
    {"type": "yarn", "factor": 4.0, "original_max_position_embeddings": 64},
    {"rope_type": "yarn", "factor": 2.0},
    {"rope_type": "yarn", "factor": 8.0, "original_max_position_embeddings": 64, "attention_factor": 1.3, "beta_fast": 4.0, "beta_slow": 0.5},
]


def log_probs(scaling):
    with tempfile.TemporaryDirectory() as folder:
        shutil.copy(DATA / "llama" / "model.safetensors", folder)
        config = json.loads((DATA / "llama" / "config.json").read_text()) | {"rope_scaling": scaling}
        pathlib.Path(folder, "config.json").write_text(json.dumps(config))
        model = transformers.AutoModelForCausalLM.from_pretrained(folder, dtype=torch.float32)
        logits = model(torch.tensor([IDS])).logits[0, :-1]
    return [round(p, 6) for p in logits.log_softmax(-1)[range(len(IDS) - 1), IDS[1:]].tolist()]


cases = [{"rope_scaling": scaling, "log_probs": log_probs(scaling)} for scaling in SCALINGS]
(DATA / "yarn.json").write_text(json.dumps({"transformers": transformers.__version__, "ids": IDS, "cases": cases}) + "\n")
