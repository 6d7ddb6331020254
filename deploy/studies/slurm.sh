#!/bin/sh
# Submits a study as a Slurm job array, and a last job that completes and summarises it.
#
#   slurm.sh STUDY.toml DIR SHARDS [OPTIONS OF SBATCH...]
#
# DIR must be on a file system that all nodes share, and each needs this `lamma` at the same path.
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
# This lamma's folder comes first only where another lamma would win, since it may hide the user's other programs.
folder=$(CDPATH='' cd -- "$(dirname "$(command -v lamma)")" && pwd)
choose="[ \"\$(command -v lamma)\" = $(quoted "$folder/lamma") ] || export PATH=$(quoted "$folder"):\"\$PATH\""
command="$choose; exec lamma study $(quoted "$study") --out $(quoted "$out")"

array=$(sbatch --parsable --job-name=lamma-study --array="1-$shards" "$@" <<JOB
#!/bin/sh
$command --shard "\$SLURM_ARRAY_TASK_ID"/$(quoted "$shards")
JOB
)

# The summary is one job, also if the options throttle the array, as --array=1-20%5 does.
unset SBATCH_ARRAY_INX
is_value=false
for word; do
    shift
    if $is_value; then
        is_value=false
        continue
    fi
    case $word in
        -a | --array) is_value=true ;;
        -a* | --array=*) ;;
        *) set -- "$@" "$word" ;;
    esac
done

# `afterany`, since this job also makes the runs of a shard that has failed.
sbatch --job-name=lamma-summary "$@" --dependency="afterany:${array%%;*}" <<JOB
#!/bin/sh
$command
JOB
