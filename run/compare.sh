#!/bin/sh
# Compare the engines: run the same recorded workload on each of them, with real
# processes and in both topologies. Write a report, and the events from which
# its numbers are derived. --help explains the options.
cd "$(dirname "$0")/.." || exit 1
PERCH_BIN=$(realpath -m "${PERCH_BIN:-build/release/bin}")
export PERCH_BIN
run/python.sh >/dev/null 2>&1 || run/setup.sh || exit 1
exec "$(run/python.sh)" run/compare/compare.py "$@"
