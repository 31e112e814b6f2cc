#!/bin/sh
# Run the deterministic simulator, which injects faults into simulated clusters
# and flights. The same seed and options always produce the same run.
#
# usage:
#   run/sim.sh [OPTION...]
#
#   --engine NAME    consensus engine: raft (default), pow, bft or etcd
#   --seed S         first seed (default: 1)
#   --seeds N        number of seeds to run (default: 100)
#   --fresh          use the current time as the first seed, to get new runs
#   --nodes N        number of voters; with 0 (default), the seed determines it.
#                    With pow and 15 to 10000 nodes, simulate no ledgers, and
#                    measure only forks and difficulty retargeting
#   --seconds T      simulated seconds of fault injection in each run; with 0, no
#                    cluster is simulated (default: 30)
#   --hours H        hours of flights to simulate before the cluster is simulated
#                    (default: 1)
#   --no-sky         simulate no flights, neither before nor alongside the cluster
#   --mode NAME      live: the faults stop, and all transactions must become final
#                    soon afterwards; harsh: the faults never stop; mixed
#                    (default): the seed selects live or harsh
#   --faults A,B     inject only these kinds of faults, such as crash,split
#                    (default: all)
#   --byzantine N    number of Byzantine voters, 0 to 2 (default: 0)
#   --jobs N         number of parallel processes (default: 2)
#   --flights N      simulate N flights with the real controller code, without a
#                    cluster. Only the options --seed, --fresh, --rough, --plant,
#                    --plant-all, --jobs, --go-on and --trace apply
#   --missions N     like --flights, but also with the real pilot code, simulated
#                    autopilots, and unreliable radio links
#   --rough          with --flights: inject three times as many faults
#   --plant NAME     enable the deliberate bug NAME, which a run must detect
#   --plant-all      like --plant, for each deliberate bug in turn
#   --shrink         after a failure, search for a shorter run that reproduces it
#   --go-on          continue with the next seed after a failure
#   --trace          print every event
#   --verbose        print a line for each seed
#   --replay LINK    replay a link from the laboratory (run/lab.sh); put LINK in
#                    single quotes. Only the options --trace and --view apply
#   --view           with --replay: print the laboratory's display as JSON
#
# The last line of the output is a summary.
#
# Exit codes: 0 passed; 1 inconclusive, because too little happened in a run, or a
# deliberate bug was not detected; 2 wrong usage; 127 crash; 128 no progress;
# 129 wrong result.
set -eu
cd "$(dirname "$0")/.."

usage() {
	sed '1d;/^[^#]/,$d;s/^# \{0,1\}//' "run/sim.sh"
	exit "$1"
}
# Find an unknown option before the simulator is built, which takes minutes.
for word; do
	shift
	case $word in
	--help | -h) usage 0 ;;
	--fresh)
		seed=$(date +%s)
		echo "run/sim.sh: the first seed is $seed" >&2
		set -- "$@" --seed "$seed"
		continue
		;;
	--*) grep -q -e "^#   ${word%%=*} " "run/sim.sh" || usage 2 >&2 ;;
	esac
	set -- "$@" "$word"
done
build=${PERCH_BUILD:-build/release}
[ -f "$build/build.ninja" ] ||
	cmake -S . -B "$build" -G Ninja -DCMAKE_BUILD_TYPE=Release >/dev/null
flock "$build" ninja -C "$build" --quiet perch-sim >&2
exec "$build/bin/perch-sim" "$@"
