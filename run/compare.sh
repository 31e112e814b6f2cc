#!/bin/sh
# Compare the engines: run the same recorded workload on each of them, with real
# processes and in both topologies. Write a report, and the events from which
# its numbers are derived. --help explains the options.
cd "$(dirname "$0")/.." || exit 1
PERCH_BIN=$(realpath -m "${PERCH_BIN:-build/release/bin}")
export PERCH_BIN
python=/usr/bin/python3
[ -x $python ] || python=python3
exec $python run/compare/compare.py "$@"
