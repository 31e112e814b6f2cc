#!/bin/sh
# Measure the speed of Perch, the limits of this machine and, if wanted,
# PostgreSQL and etcd, in one run. Print a table that compares them. --help
# explains the options.
cd "$(dirname "$0")/.." || exit 1
run/python.sh >/dev/null 2>&1 || run/setup.sh || exit 1
export PYTHONPATH="$PWD/tests/support" # the benchmarks use the tests' clients
exec "$(run/python.sh)" tests/bench/bench.py "$@"
