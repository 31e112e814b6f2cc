#!/bin/sh
# Measure whole flights and bookings in the default network and, if wanted,
# PostgreSQL and etcd. Print the tables. --help explains the options.
cd "$(dirname "$0")/.." || exit 1
run/python.sh >/dev/null 2>&1 || run/setup.sh || exit 1
export PYTHONPATH="$PWD/tests/support:$PWD/tests/support/extras" # the tests' clients
exec "$(run/python.sh)" tests/bench/bench.py "$@"
