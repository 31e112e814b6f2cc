#!/bin/sh
# Measure what the policy of a port costs. Count a follower's instructions for
# one reservation with callgrind (package valgrind): it verifies the signature,
# and executes the block with its roots. Network and disk are left out. Then
# measure the memory of 4,096 ports.
#
# With --check PROGRAM, fail if hours, daylight and 8 rules add more than 5 %.
set -eu
cd "$(dirname "$0")/../.."
program=${2:-${PERCH_BIN:-build/release/bin}/../tests/perch-bench-policy}
out=$(mktemp)
trap 'rm -f "$out"' EXIT

# Print the instructions of FUNCTION for one reservation: FUNCTION POLICY LIVE
count() {
	made=$(valgrind --quiet --tool=callgrind --callgrind-out-file="$out" \
		--toggle-collect="$1" "$program" "$2" "$3") || return
	echo $(($(sed -n 's/^totals: //p' "$out") / made))
}

# Print the cost of a policy, and fail beyond 5 %: POLICY LIVE
compare() {
	with=$(count measured_block "$1" "$2")
	awk -v policy="$1" -v live="$2" -v a="$without" -v b="$with" \
		-v s="$signature" 'BEGIN {
		printf "%d live: block %d, with %s %d (+%.1f %%);", live, a, policy,
			b, 100 * (b - a) / a
		printf " with the signature +%.2f %%\n", 100 * (b - a) / (a + s)
		exit (a == 0 || 100 * (b - a) > 5 * (a + s)) }'
}

if [ "${1:-}" = --check ]; then
	command -v valgrind >/dev/null || {
		echo "skipped: there is no valgrind; install Debian's valgrind"
		exit 77
	}
	policies=all lives=200
else
	command -v valgrind >/dev/null || {
		echo "run/bench.sh: policy needs valgrind; install it" >&2
		exit 1
	}
	policies="rules all" lives="500 2000 7500"
fi

signature=$(count measured_signatures none 0)
echo "signature: $signature instructions"
for live in $lives; do
	without=$(count measured_block none "$live")
	for policy in $policies; do
		compare "$policy" "$live"
	done
done
[ "${1:-}" = --check ] || "$program" memory
