# Functions that compare two run folders, for the scripts beside this file to source.

# without_times FILE: its figures, but for those of the clock, of work (tokens that passed through a model: what a kill undid
# passes twice), of processes and of places (an adapter names its base by its path, which its seal covers).
without_times() {
    sed -E 's/"(step_time|[a-z_]*seconds|tokens|tokens_per_second|rollout\/tokens_per_second|idle_ratio\/[a-z]+|host\/[a-z_]+|run_id|output|seal)": ?("[^"]*"|[-0-9.eE+]+|null),?//g; s/run [^ ·]* · seed/seed/; s/· [0-9]+ s ·/·/' "$1"
}

without_timelines() { sed -E 's/"timeline":\[[^]]*\]//' "$1"; }

# without_state CHECKPOINT: names, shapes and places of its tensors, and their bytes. Its state has times and the writer's epoch,
# and its last eight bytes are a checksum over that too.
without_state() {
    local header
    header=$(od -An -N8 -t u8 "$1" | tr -d ' ')
    tail -c +9 "$1" | head -c "$header" | grep -ao '"[^"]*":{"dtype":"[A-Z0-9]*","shape":\[[0-9,]*\],"data_offsets":\[[0-9,]*\]}'
    tail -c +$((9 + header)) "$1" | head -c -8
}

# compare EXPECTED ACTUAL: prints what differs.
compare() {
    diff <(files "$1") <(files "$2") | sed -n 's/^< /missing: /p; s/^> /unexpected: /p'
    files "$1" | while read -r file; do
        [ -f "$2/$file" ] || continue
        case $file in
            metrics.jsonl | result.json | stages.json) cmp -s <(without_times "$1/$file") <(without_times "$2/$file") || echo "different: $file" ;;
            tournaments.jsonl) cmp -s <(without_timelines "$1/$file") <(without_timelines "$2/$file") || echo "different: $file" ;;
            hosts.jsonl) cmp -s <(sort -u "$1/$file") <(sort -u "$2/$file") || echo "different: $file" ;;
            checkpoints/*.safetensors) cmp -s <(without_state "$1/$file") <(without_state "$2/$file") || echo "different: $file" ;;
            recipe.yaml | *.jsonl | *.parquet | *.safetensors | */config.json | */tokenizer*.json) cmp -s "$1/$file" "$2/$file" || echo "different: $file" ;;
        esac
    done
}
files() { (cd "$1" && find . -type f ! -path './tensorboard/*' ! -name silo.json ! -name 'grains.db*' | sed 's|^\./||' | sort); }
