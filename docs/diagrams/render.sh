#!/bin/sh
# Draws each Graphviz file of this folder as SVG. The SVG files are committed, so that a git host shows them too.
# step.svg and epoch.svg have no other source. The white background keeps all of them readable in a dark theme.
set -eu
cd "$(dirname "$0")"
font=Helvetica
for source in *.dot; do
    dot -Tsvg -Gbgcolor=white -Gpad=0.2 -Gfontname=$font -Gfontsize=11 \
        -Nfontname=$font -Nfontsize=12 -Nshape=box -Nstyle=rounded,filled -Nfillcolor='#e3f0f9' -Ncolor='#0072b2' \
        -Efontname=$font -Efontsize=11 -Ecolor='#444444' -Earrowsize=0.8 \
        "$source" -o "${source%.dot}.svg"
done
