#!/usr/bin/env bash
# The paper's two tables for a chat model, on a part of our suite that a small host gets through.
#
#   tests/chat/tables.sh record CASSETTES OUT --lm-url http://127.0.0.1:18080/v1 --lm-model SmolLM2-1.7B-Instruct
#   tests/chat/tables.sh replay tests/chat/smollm2 OUT
#
# The tables are OUT/methods/table.{md,tex} and OUT/ablation/table.{md,tex}. LAMMA names the program, if it is not on the PATH.
set -euo pipefail
if [ $# -lt 3 ]; then
    echo "usage: $0 record|replay CASSETTES OUT [options of lamma bench]" >&2
    exit 20
fi
way=$1 cassettes=$2 out=$3 options=("${@:4}") lamma=${LAMMA:-lamma}
mkdir -p "$cassettes"

bench() {
    "$lamma" bench --tasks "$(dirname "$0")/../../domains/tasks/mat-thor.jsonl" --lm "$way:$cassettes/$1.jsonl.gz" \
        --out "$out/$1" --lm-max-tokens 700 --time-limit 3600 "${@:2}" "${options[@]}"
}

bench lamma-p --scene FloorPlan15,FloorPlan414
bench ablation --scene FloorPlan414 --without P
bench smart-llm --scene FloorPlan414 --method smart-llm
bench cot --scene FloorPlan414 --method cot
"$lamma" compare "$out/lamma-p" "$out/smart-llm" "$out/cot" --out "$out/methods"
