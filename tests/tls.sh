#!/usr/bin/env bash
# 600 deliveries by 20 robots over TLS on loopback: through bridges, and through a router with a session per process.
# Prints outcome, steps and the size of the result of each; fails unless both succeed.
#
#   tests/tls.sh [LAMMA]        LAMMA is the binary, target/release/lamma by default
set -euo pipefail

lamma=$(realpath "${1:-target/release/lamma}")
teams=$(realpath "$(dirname "$0")/benchmarks/teams")
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT
cd "$work"

PYTHONPATH=$teams python3 -B -c 'import depot, pathlib; depot.write(pathlib.Path("world"), 20, 600, 24)'
"$lamma" new --secure identity --agents 20 >/dev/null
endpoint() { python3 -c 'import socket; s = socket.create_server(("127.0.0.1", 0)); print("tls/%s:%d" % s.getsockname())'; }
report() {
    python3 - "$1" <<'END'
import json, sys
text = open(f"{sys.argv[1]}/result.json").read()
result = json.loads(text)
print(f"{sys.argv[1]}: {result['outcome']}, {result['plan']['length']} steps, a result of {len(text) / 2**20:.1f} MiB")
END
}

at=$(endpoint)
"$lamma" prepare --world world --run-dir bridges --away "west=$(seq -s+ -f r%g 0 9)" --away "east=$(seq -s+ -f r%g 10 19)" >/dev/null
for host in west east; do "$lamma" host $host --connect "$at" --identity identity --run-dir bridges & done
"$lamma" host hub --listen "$at" --identity identity --run-dir bridges --format json >/dev/null
report bridges

at=$(endpoint)
"$lamma" prepare --world world --run-dir router >/dev/null
"$lamma" router --listen "$at" --identity identity >/dev/null &
join=(--bus zenoh --connect "$at" --identity identity --run-dir router)
"$lamma" simulator "${join[@]}" &
for agent in $(seq 0 19); do "$lamma" robot "${join[@]}" --agent "$agent" & done
"$lamma" coordinator "${join[@]}" --format json >/dev/null
report router
