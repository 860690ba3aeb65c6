#!/bin/sh
# Runs one fuzz target for a short while: smoke.sh TARGET TIMES [SEEDS KIND]
# From an empty corpus; or from that which the script SEEDS writes for a KIND, with its words.
set -eu
corpus=$(mktemp -d)
trap 'rm -rf "$corpus" "$corpus.dict"' EXIT
exec_seconds=$((${CONCORDAT_FUZZ_SECONDS:-5} * $2))
# A target frees all at the end of each input, so little need be kept to find a use after free; with
# the usual 256 MB every page is new, and half of the time goes there.
export ASAN_OPTIONS="quarantine_size_mb=16${ASAN_OPTIONS:+:$ASAN_OPTIONS}"
set -- "$1" ${3:+"$3" "$4"}
target=$1
if [ $# -gt 1 ]; then
    python3 "$2" "$3" "$corpus"
    set -- -dict="$corpus.dict"
else
    set --
fi
# libFuzzer reports a crash with exit code 77, which meson takes for a skip. The input that caused it
# is kept beside the target.
"$target" "$@" -max_total_time="$exec_seconds" -timeout=25 -rss_limit_mb=2048 -verbosity=0 \
    -print_final_stats=1 -error_exitcode=1 -artifact_prefix="$target-" "$corpus"
