#!/bin/sh
# Check that a build's bin folder, which users put on their PATH, has only
# programs that they run: no test, and no program that lies on purpose.
#
#   bin.sh BUILD
#
# test: short
set -eu
bin=$1/bin
source=$(cd "$(dirname "$0")/../.." && pwd)

# Beside the services: the programs that run/cluster.sh starts around a demo,
# and the simulator of run/sim.sh.
others="fleet ports relay traffic sim"

[ -x "$bin/perch-node" ] || {
	echo "install: $bin has no perch-node" >&2
	exit 1
}
code=0
for file in "$bin"/*; do
	# shellcheck disable=SC2086
	for name in $(ls "$source/services" "$source/services/extras" 2>/dev/null) $others; do
		[ "$file" != "$bin/perch-$name" ] || continue 2
	done
	echo "install: $file is no program for users; define a test's" \
		"program in tests/support/support.cmake, which builds it in $1/tests" >&2
	code=1
done
exit $code
