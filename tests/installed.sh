#!/usr/bin/env bash
# installed.sh WHEEL | GIT_URL [CARGO_OPTION...]: installs lamma into an empty folder and uses it there:
# a run over each bus, every export, and a new world.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
if [[ $1 == *.whl ]]; then
    python3 -m venv "$folder"
    "$folder/bin/pip" install -q --no-index "$1"
    "$folder/bin/python" -I -c 'import lamma'
    (cd "$folder" && bin/lamma new --world solar >/dev/null &&
        bin/python -I -c 'import lamma; assert "<iframe" in lamma.run("solar/site.toml").check()._repr_html_()')
else
    cargo install -q --locked --root "$folder" lamma --git "$@"
fi
cd "$folder"

lamma() {
    timeout 120 bin/lamma "$@" >log 2>&1 || { cat log; echo "failed: lamma $*"; exit 1; }
    echo "ok: lamma $*"
}
for bus in iceoryx2 zenoh; do
    lamma run "Put the tomato and the lettuce in the fridge, then switch off the light" \
        --scene FloorPlan6 --team robot1,robot17,robot24 --bus "$bus"
done
for format in perfetto mcap dot ai2thor bt mapddl; do
    lamma export --to "$format" --out "$format"
    test -s "$format"
done
lamma new --world warehouse
lamma run --world warehouse
