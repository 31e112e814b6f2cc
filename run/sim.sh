#!/bin/sh
# Simulate clusters with faults. The seed decides everything in a run.
#
# usage:
#   run/sim.sh [options]
#
#   --engine NAME    raft (default), pow, bft or etcd
#   --seed S         first seed (1)
#   --seeds N        number of seeds to run (100)
#   --fresh          new runs: the first seed is the current time
#   --nodes N        number of voters; 0: the seed decides (0). With pow and 15 to
#                    10000 nodes, measure forks and retargeting, without ledgers
#   --seconds T      simulated seconds with faults in each run; 0: no cluster (30)
#   --hours H        simulated hours of flights before the cluster (1)
#   --no-sky         simulate no flights, also not beside the cluster
#   --mode NAME      live: the faults end, and all transactions must be final soon
#                    after; harsh: the faults never end; mixed: the seed decides
#                    (mixed)
#   --faults A,B     use only these kinds of faults (all)
#   --byzantine N    voters that send false messages, 0 to 2 (0)
#   --jobs N         number of parallel processes (2)
#   --flights N      simulate N flights with the real controllers, without a cluster;
#                    only --seed, --fresh, --rough, --plant, --plant-all, --jobs,
#                    --go-on and --trace count
#   --missions N     like --flights, with the real pilots, models of autopilots, and
#                    radios that fail
#   --rough          with --flights: three times as many troubles
#   --plant NAME     plant this bug; a run must find it
#   --plant-all      plant each bug in turn; the runs must find it
#   --shrink         after a failure, search for a shorter run with it
#   --go-on          go on after a seed that fails
#   --trace          print every event
#   --verbose        print a line for each seed
#   --replay LINK    run a link of the laboratory (run/lab.sh), in single quotes;
#                    of the other options, only --trace and --view count
#   --view           with --replay: print what the page shows, as JSON
#
# The last line is a summary. Exit codes: 0 passed, 1 void (too little happened),
# 2 wrong usage, 127 crash, 128 no progress, 129 wrong result.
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
		echo "run/sim.sh: seeds from $seed on" >&2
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
