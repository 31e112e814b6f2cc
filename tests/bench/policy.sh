#!/bin/sh
# Measure what the policy of a port costs. Count a follower's instructions for
# one reservation with callgrind (package valgrind): it verifies the signature,
# and executes the block with its roots. Network and disk are left out. Then
# measure the memory of 4,096 ports.
set -eu
cd "$(dirname "$0")/../.."
program=${PERCH_BIN:-build/release/bin}/../tests/perch-bench-policy
out=$(mktemp)
trap 'rm -f "$out"' EXIT

# Print the instructions of FUNCTION for one reservation: FUNCTION POLICY LIVE
count() {
	made=$(valgrind --quiet --tool=callgrind --callgrind-out-file="$out" \
		--toggle-collect="$1" "$program" "$2" "$3") || return
	echo $(($(sed -n 's/^totals: //p' "$out") / made))
}

# Print the cost of a policy, and set `missed` beyond 5 %: POLICY LIVE
compare() {
	with=$(count measured_block "$1" "$2")
	awk -v policy="$1" -v live="$2" -v a="$without" -v b="$with" \
		-v s="$signature" 'BEGIN {
		printf "%d live: block %d, with %s %d (+%.1f %%);", live, a, policy,
			b, 100 * (b - a) / a
		printf " with the signature +%.2f %%\n", 100 * (b - a) / (a + s)
		exit (a == 0 || 100 * (b - a) > 5 * (a + s)) }' || missed=1
}

command -v valgrind >/dev/null || {
	echo "run/bench.sh: policy needs valgrind; install it" >&2
	exit 1
}

missed=0
signature=$(count measured_signatures none 0)
echo "signature: $signature instructions"
for live in 500 2000 7500; do
	without=$(count measured_block none "$live")
	for policy in rules all; do
		compare "$policy" "$live"
	done
done
"$program" memory
[ $missed = 0 ] || echo "MISSED: a policy should add at most 5 % with the signature"
exit $missed
