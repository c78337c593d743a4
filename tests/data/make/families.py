"""Writes families/: tiny models with random weights, and what transformers and PEFT compute for them.

Each model is a configuration of families.json with the sizes of its "shrunken" part. Needs PyTorch, transformers and PEFT.
"""
import copy
import json
import pathlib
import shutil
import tempfile

import peft
import safetensors.torch
import tokenizers
import torch
import transformers

HERE = pathlib.Path(__file__).resolve().parent
OUT = HERE.parent / "families"
SPECIAL = ["<pad>", "<s>", "</s>", "<think>", "</think>"]
# The longest is beyond every window, every original context, and two chunks of the delta rule.
SEQUENCES = [[1] + [5 + (i * i + 7 * n) % 251 for i in range(n)] for n in (139, 23)]
PROMPT = SEQUENCES[1][:7]


def merged(base, changes):
    result = copy.deepcopy(base)
    for key, value in changes.items():
        result[key] = merged(result[key], value) if isinstance(value, dict) and isinstance(result.get(key), dict) else value
    return result


def config_of(keys):
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "config.json").write_text(json.dumps({k: v for k, v in keys.items() if k != "quantization_config"}))
        return transformers.AutoConfig.from_pretrained(folder)


def class_of(keys):
    return transformers.AutoModelForImageTextToText if "text_config" in keys else transformers.AutoModelForCausalLM


def text_parameters(model):
    """By the names of a model without towers."""
    is_text = lambda name: not hasattr(model.config, "text_config") or "language_model" in name or "lm_head" in name
    return {name.replace("language_model.", ""): p for name, p in model.named_parameters() if is_text(name)}


def randomize(model):
    """So that leaving out any parameter shows."""
    scalars = [(name, b) for name, b in model.named_buffers() if name.endswith("layer_scalar")]
    for name, p in [*model.named_parameters(), *scalars]:
        if name.endswith("A_log"):
            p.data.uniform_(-4, 1)
        elif p.dim() == 1:
            p.data.add_(0.2 * torch.randn_like(p))
            # Gemma 4 does not scale its scores. Without small keys, attention is so sharp that rounding changes everything.
            if name.endswith("k_norm.weight") and model.config.model_type.startswith("gemma4"):
                p.data.mul_(len(p) ** -0.5)
        elif p.dim() > 1:
            p.data.normal_(0, 0.2 if "embed_tokens" in name else p.shape[-1] ** -0.5)


def log_probs(model, ids):
    return model(input_ids=torch.tensor([ids])).logits[0, :-1].log_softmax(-1)[range(len(ids) - 1), ids[1:]]


def rounded(values):
    return [round(value, 6) for value in values]


def gradients(model):
    """Of the first sequence's log-probability: the length of each parameter's gradient, and its product with cos(0), cos(1), ..."""
    log_probs(model, SEQUENCES[0]).sum().backward()
    flat = {name: p.grad.flatten() for name, p in text_parameters(model).items()}
    return {name: rounded([g.norm().item(), (g @ torch.arange(len(g), dtype=g.dtype).cos()).item()]) for name, g in flat.items()}


def greedy(model):
    ids = list(PROMPT)
    for _ in range(20):
        ids.append(model(input_ids=torch.tensor([ids])).logits[0, -1].argmax().item())
    return ids[len(PROMPT):]


def adapt(model, folder):
    """PEFT's adapter on every projection of the text part's layers."""
    linears = [name for name, module in model.named_modules() if isinstance(module, torch.nn.Linear) and ".layers." in name]
    text = [name for name in linears if not hasattr(model.config, "text_config") or "language_model" in name]
    ends = "|".join(sorted({name.rsplit(".", 1)[1] for name in text}))
    targets = rf".*language_model\.layers.*\.({ends})" if "language_model" in text[0] else "all-linear"
    adapted = peft.get_peft_model(model, peft.LoraConfig(r=1, lora_alpha=2, target_modules=targets, task_type="CAUSAL_LM"))
    for name, p in adapted.named_parameters():
        if "lora_" in name:
            p.data = (0.1 * torch.randn_like(p)).bfloat16().to(p.dtype)
    result = rounded(log_probs(adapted, SEQUENCES[1]).tolist())
    adapted.peft_config["default"].base_model_name_or_path = None
    adapted.bfloat16().save_pretrained(folder)
    (folder / "README.md").unlink()
    keys = json.loads((folder / "adapter_config.json").read_text()) | {"base_model_name_or_path": None, "target_modules": targets}
    (folder / "adapter_config.json").write_text(json.dumps(keys) + "\n")
    return result


def store_as_fp8(file, block):
    """Stores the text part's matrices in FP8, and returns the tensors with the values that these stand for."""
    tensors = safetensors.torch.load_file(file)
    widened = dict(tensors)
    for name in [name for name in tensors if "language_model" in name and name.endswith("_proj.weight")]:
        rows, columns = tensors[name].shape
        height, width = block if "mlp" in name else (rows, columns)
        scales = torch.rand(-(-rows // height), -(-columns // width)).add(1).div(200).bfloat16()
        spread = scales.float().repeat_interleave(height, 0).repeat_interleave(width, 1)[:rows, :columns]
        tensors[name] = (tensors[name] / spread).to(torch.float8_e4m3fn)
        tensors[name + "_scale_inv"] = scales.squeeze() if scales.numel() == 1 else scales
        tensors[name.replace(".weight", ".activation_scale")] = torch.tensor(0.5)
        widened[name] = tensors[name].float() * spread
    safetensors.torch.save_file(tensors, file, {"format": "pt"})
    return widened


def write(name, family):
    torch.manual_seed(1)
    folder, keys = OUT / name, merged(family["config"], family["shrunken"])
    with torch.device("meta"):
        published = class_of(keys).from_config(config_of(family["config"]))
    model = class_of(keys).from_config(config_of(keys), dtype=torch.float32)
    randomize(model)
    model.bfloat16().save_pretrained(folder)
    (folder / "generation_config.json").unlink()
    with tempfile.TemporaryDirectory() as plain:
        shutil.copytree(folder, plain, dirs_exist_ok=True)
        if "quantization_config" in keys:
            widened = store_as_fp8(folder / "model.safetensors", keys["quantization_config"]["weight_block_size"])
            safetensors.torch.save_file(widened, f"{plain}/model.safetensors", {"format": "pt"})
        model = class_of(keys).from_pretrained(plain, dtype=torch.float64, attn_implementation="eager").eval()
    if not family.get("as_transformers_writes_it"):
        (folder / "config.json").write_text(json.dumps(keys) + "\n")
    golden = {
        "transformers": transformers.__version__,
        "published_parameters": sum(p.numel() for p in text_parameters(published).values()),
        "sequences": SEQUENCES,
        "token_logprobs": [rounded(log_probs(model, ids).tolist()) for ids in SEQUENCES],
        "greedy_from": PROMPT,
        "greedy": greedy(model),
        "gradients": gradients(model),
        "adapter_logprobs": adapt(model, folder / "adapter"),
    }
    (folder / "golden.json").write_text(json.dumps(golden) + "\n")
    write_tokenizer(folder)


def write_tokenizer(folder):
    """One token for each byte."""
    alphabet = sorted(tokenizers.pre_tokenizers.ByteLevel.alphabet())
    tokenizer = tokenizers.Tokenizer(tokenizers.models.BPE({piece: i for i, piece in enumerate(SPECIAL + alphabet)}, []))
    tokenizer.pre_tokenizer = tokenizers.pre_tokenizers.ByteLevel(add_prefix_space=False)
    tokenizer.decoder = tokenizers.decoders.ByteLevel()
    tokenizer.add_special_tokens(SPECIAL[:3])
    tokenizer.add_tokens(SPECIAL[3:])
    tokenizer.save(str(folder / "tokenizer.json"), pretty=False)
    (folder / "tokenizer_config.json").write_text(json.dumps({"tokenizer_class": "PreTrainedTokenizerFast", "eos_token": "</s>"}) + "\n")


shutil.rmtree(OUT, ignore_errors=True)
for item in json.loads((HERE / "families.json").read_text()).items():
    write(*item)
