#!/usr/bin/env bash
# Checks a folder of specifications as a Slurm array, and merges the results when all tasks have ended.
#
#   Examples/cluster/slurm-array.sh Specs 64
set -euo pipefail
export SPECIFICATIONS=${1:?the folder of specifications} SHARDS=${2:?the number of shards}
RESULTS=$(mktemp -d shards-XXXXXX)
export RESULTS

# shellcheck disable=SC2016 # The tasks expand these variables.
array=$(sbatch --parsable --array "1-$SHARDS" --cpus-per-task 4 --output "$RESULTS/%a.log" --wrap \
  'distcheck "$SPECIFICATIONS" --shard "$SLURM_ARRAY_TASK_ID/$SHARDS" --json > "$RESULTS/$SLURM_ARRAY_TASK_ID.json"')

# A shard that finds a violation fails, so the merge must run after any ending. Its exit code is the verdict.
# shellcheck disable=SC2016
sbatch --wait --dependency "afterany:${array%%;*}" --output "$RESULTS/verdict.txt" --wrap \
  'distcheck merge "$RESULTS"/*.json --html "$RESULTS/report.html" --junit "$RESULTS/report.xml"'
