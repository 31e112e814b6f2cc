#!/bin/sh
# Measure the speed of Perch, the limits of this machine and, if wanted,
# PostgreSQL and etcd, in one run. Print a table that compares them. --help
# explains the options.
cd "$(dirname "$0")/.." || exit 1
python=/usr/bin/python3
[ -x $python ] || run/setup.sh || exit 1
exec $python run/bench/bench.py "$@"
