namespace SelfJudge.Client.Reference;

/// <summary>An example for the help of each command.</summary>
internal static class Examples
{
    private static readonly string[] All =
    [
        "demo --open",
        "align --model model --data pairs.jsonl --time 30m --out run",
        "doctor",
        "data inspect --data pairs.jsonl --model model",
        "data export run --out pairs.jsonl",
        "recipes list",
        "recipes show graded",
        "recipes copy graded",
        "recipes validate graded.yaml",
        "recipes schema",
        "recipes explain sampling.temperature",
        "plan dpo-lora --model model --data pairs.jsonl",
        "jsft --model model --data pairs.jsonl --out judge",
        "train dpo-lora --model model --data pairs.jsonl --out run",
        "runs --cluster local",
        "runs delete run",
        "runs prune run --dry-run",
        "show run --json",
        "watch batch_814e",
        "cancel run",
        "resume run --cluster local --detach",
        "jobs --json",
        "jobs delete batch_814e",
        "ui runs --open",
        "generate \"What is a tide?\" --model run",
        "chat --model run",
        "serve --model run",
        "submit prompts.txt --model run --samples 8 --out answers.csv",
        "results batch_814e --wait --out answers.csv",
        "convert --model run --merge --dtype bf16 --out merged",
        "compare a.jsonl b.jsonl --grader rewards.py:brief --out ab.jsonl",
        "evaluate ifeval --model run --out scores",
        "evaluate alpaca --model run --judge judge --out scores",
        "evaluate vicuna --model run --judge judge --out scores",
        "evaluate mt-bench --model run --judge judge --out scores",
        "judge --model run --prompt \"2 + 2?\" --a Four. --b Five.",
        "score --model run --data pairs.jsonl --out scores.jsonl",
        "reproduce --seeds 5",
        "cluster up --silos 3 --detach --open",
        "cluster add --device cuda:1",
        "cluster remove host-1",
        "cluster status --json",
        "cluster top --once",
        "cluster logs --follow",
        "cluster down",
        "silo --model-host host-0 --gateway-port 30000",
        "certificates --out tls --host 10.0.0.1",
        "tokenize --model model --in texts.jsonl",
        "detokenize --model model --in ids.jsonl",
        "completion bash",
        "reference --out docs/reference",
    ];

    /// <param name="command">Its words, such as "cluster up".</param>
    public static string Of(string command) => All.First(example => $"{example} ".StartsWith($"{command} ", StringComparison.Ordinal));
}
