#!/bin/sh
# Submits a study as a Slurm job array, and a last job that completes and summarises it.
#
#   slurm.sh STUDY.toml DIR SHARDS [OPTIONS OF SBATCH...]
#
# DIR must be on a file system that all nodes share, and each needs the same `lamma` on its PATH.
# Add --exclusive for a study that measures time, so that no other job shares a node's cores.
# To go on after a time limit or a lost node, submit it again.
set -eu

if [ $# -lt 3 ]; then
    echo "usage: $0 STUDY.toml DIR SHARDS [OPTIONS OF SBATCH...]" >&2
    exit 20
fi
study=$1 out=$2 shards=$3
shift 3

# A mistake shows here rather than after the wait in the queue.
lamma study "$study" --dry-run

quoted() {
    printf "'%s'" "$(printf %s "$1" | sed "s/'/'\\\\''/g")"
}

# The jobs' scripts hold all that they need, since --export=NONE passes no variable on, not even PATH.
path="\"\$PATH\":$(quoted "$(dirname "$(command -v lamma)")")"
command="PATH=$path; exec lamma study $(quoted "$study") --out $(quoted "$out")"

array=$(sbatch --parsable --job-name=lamma-study --array="1-$shards" "$@" <<JOB
#!/bin/sh
$command --shard "\$SLURM_ARRAY_TASK_ID"/$(quoted "$shards")
JOB
)

# `afterany`, since this job also makes the runs of a shard that has failed.
sbatch --job-name=lamma-summary --dependency="afterany:${array%%;*}" "$@" <<JOB
#!/bin/sh
$command
JOB
