#!/bin/sh
# Install missing packages, build Perch, and run its tests.
#
# A failed test is never retried, because an intermittent failure indicates a race
# condition in the test or in Perch. The summary at the end lists the ten most
# expensive tests, the cause of each failure, and each test that was skipped
# because a tool is missing ("skipped: NAME: REASON").
#
# usage:
#   run/test.sh            the short run, which checks that this build works
#   run/test.sh ci         run this for every change: the short run, the static
#                          checks, tests of each engine, driver, client and web
#                          page with real processes, and tests with hostile input
#                          under the sanitizers
#   run/test.sh all        run this before a release: `ci`, plus exhaustive
#                          searches, further combinations and packaging tests
#   run/test.sh due [COMMIT]
#                          list the tests that only `all` runs in full, and that
#                          cover code that has changed since COMMIT (default: the
#                          upstream branch)
#   run/test.sh only TEST...
#                          run the given tests, such as system_cut, without
#                          sanitizers
#   run/test.sh asan       run all tests except the static checks with the address
#                          and undefined behaviour sanitizers
#   run/test.sh tsan       run the tests of multi-threaded code with the thread
#                          sanitizer
#   run/test.sh long       run the long tests, which take more than an hour:
#                          longer attacks, every possible run of the largest
#                          clusters in unit_*_exhaustive, 20 million random
#                          operations, 300,000 simulated flights with the real
#                          controller, and for each engine 2,000 simulated
#                          clusters with a Byzantine node, all with new seeds
#   run/test.sh arm64      build the unit tests of the controller and of libperch
#                          for arm64, and run them in QEMU
#   run/test.sh coverage [OPTION...]
#                          write a report of the lines that no test executes to
#                          build/coverage/report. To select tests, add options of
#                          ctest, such as -R unit_block
#   run/test.sh proof      verify the controller's interlock with the model
#                          checker CBMC, and check that the proof detects
#                          deliberate bugs
#   run/test.sh mutants [lines | named | missions | random] [OPTION...]
#                          mutation testing: insert bugs into copies of the
#                          controller, and count how many the simulator and the
#                          unit tests detect. This takes several minutes
#   run/test.sh mutants units [PATH]
#                          insert each one-line bug of tests/mutants/unit_faults.py
#                          (with PATH: only in the files below PATH), and check
#                          that a unit test detects it. `mutants` without an
#                          argument includes this check
#   run/test.sh mutants contract [--seed N] [--count N]
#                          insert random one-line bugs into the contract, and
#                          count how many the contract's tests detect
#   run/test.sh browsers   test the booking desk's main workflow in Firefox and
#                          WebKit
#   run/test.sh container  build the container image with Podman, and run the demo
#                          and the Compose network in it (up to 12 minutes)
#   run/test.sh systemd [DEB]
#                          install the Debian package in containers, and run the
#                          procedures of the operating guides while simulated
#                          aircraft fly. This needs root
set -u
[ "$#:${1:-}" != 2:systemd ] || deb=$(realpath -e "$2") || exit 2
cd "$(dirname "$0")/.." || exit 1

usage() {
	sed '1d;/^[^#]/,$d;s/^# \{0,1\}//' "run/test.sh"
	exit "$1"
}

# Print the tests beyond CI that guard a path which differs from a commit.
due() {
	upstream='@{upstream}'
	base=$(git merge-base HEAD "${1:-$upstream}") || {
		echo "run/test.sh: give the commit to compare with: run/test.sh due COMMIT" >&2
		return 2
	}
	run/setup.sh >&2 && run/build.sh short build.ninja || return

	# shellcheck disable=SC2086
	names=$(while read -r test paths; do
		git diff --quiet "$base" -- $paths &&
			[ -z "$(git status --porcelain -- $paths)" ] || echo "$test"
	done <build/release/guards.txt | xargs)
	[ -z "$names" ] || echo "run/test.sh only $names"
	[ -n "$names" ] || echo "This change needs no tests other than run/test.sh ci." >&2
}

case $#:${1:-} in
1:only) usage 2 >&2 ;;
[01]:* | 2:due | 2:systemd | *:coverage | *:mutants | *:only) ;;
*) usage 2 >&2 ;;
esac
case ${1:-short} in
short | ci | all | only | asan | tsan | long | arm64) ;;
due)
	due "${2:-}"
	exit
	;;
coverage) run/setup.sh coverage || exit 1 ;;
mutants)
	shift
	run/setup.sh && run/build.sh release perch-sim &&
		exec "$(run/python.sh)" -B tests/mutants/main.py "$@"
	exit 1
	;;
browsers)
	run/setup.sh && run/setup.sh browsers && run/build.sh programs &&
		run/verifier.sh >/dev/null && PATH=$PATH:$PWD/build/geckodriver/bin \
		exec "$(run/python.sh)" -m pytest tests/browsers
	exit 1
	;;
proof)
	run/setup.sh proof && run/build.sh short perch_wire &&
		exec "$(run/python.sh)" -B tests/proof/prove.py
	exit 1
	;;
container)
	run/setup.sh container && PYTHONPATH=tests/support \
		exec "$(run/python.sh)" -B tests/install/test_container.py
	exit 1
	;;
systemd)
	[ "$(id -u)" = 0 ] || {
		echo "run/test.sh: the containers need root: sudo run/test.sh systemd" >&2
		exit 2
	}
	run/setup.sh && run/setup.sh systemd || exit 1
	[ $# = 2 ] || { run/package.sh && deb=$(realpath build/release/package/perch_*.deb); } || exit 1
	# All processes, mounts and links of the test end with its namespaces.
	PERCH_DEB=$deb exec unshare --mount --pid --mount-proc --kill-child \
		"$(run/python.sh)" -B -m pytest --capture=no tests/systemd
	;;
--help | -h) usage 0 ;;
*) usage 2 >&2 ;;
esac
begun=$(date +%s)
case ${1:-short} in
short) run/setup.sh short ;;
*) run/setup.sh ;;
esac || exit 1

# Random tests take their seed from the commit, so that a run can be repeated.
# The long run, and a copy without git, take a new one.
if [ -z "${PERCH_SEED:-}" ]; then
	PERCH_SEED=$(date +%s)
	[ "${1:-}" = long ] || ! commit=$(git rev-parse HEAD 2>/dev/null) ||
		PERCH_SEED=$((0x$(echo "$commit" | cut -c1-7)))
fi
export PERCH_SEED
echo "== PERCH_SEED=$PERCH_SEED"

bad="" ahead=""
# The tests install each package of npm and pip once, into this folder.
PERCH_SHARED=$(mktemp -d) || exit 1
export PERCH_SHARED PERCH_LEVEL="${1:-short}"
logs=$PERCH_SHARED/logs
: >"$logs"
trap 'stop_ahead; rm -rf "$PERCH_SHARED"' EXIT
trap 'exit 130' INT TERM HUP

# tests BUILD OPTION...: run the tests that these options of ctest choose. Tests
# with real processes wait much, so many run at a time. The limit of time only
# ends a test that hangs: on a busy machine, miners are very slow.
tests() {
	name=$1 log=build/$1/Testing/Temporary/LastTest.log
	shift
	echo "== $name $*"
	rm -f "$log"
	ctest --test-dir "build/$name" -j10 --output-on-failure --no-label-summary \
		--timeout 1800 --no-tests=error "$@" || bad="$bad $name"
	{ echo "== build $name" && cat "$log"; } >>"$logs"
}

build() {
	run/build.sh "$@" || { bad="$bad build_$1" && false; }
}

# Build all that the tests of the release need, also the pages in WebAssembly.
build_release() {
	run/setup.sh wasm && run/build.sh release all verifier lab && return
	bad="$bad pages"
	build release
}

# A run that fails prints the command that replays it.
simulate() {
	run/sim.sh --fresh --flights 300000 --go-on || bad="$bad sim_flights"
	run/sim.sh --fresh --missions 100000 --go-on || bad="$bad sim_missions"
	for engine in raft pow bft etcd; do
		run/sim.sh --fresh --engine "$engine" --byzantine 1 --go-on \
			--seeds 2000 || bad="$bad sim_$engine"
	done
}

# Build for the sanitizers while the release's tests wait. The build has the
# lowest priority, but a higher one than the tests' miners, which never rest.
build_ahead() {
	# timeout gives the build a process group, and passes a signal on to it.
	timeout 0 nice -n 19 run/build.sh asan "$@" >/dev/null 2>&1 &
	ahead=$!
}

# Stop this build if it still runs. Another process may have its id by now, so
# check that it is a child of this script.
stop_ahead() {
	! grep -qs "^PPid:.$$\$" "/proc/$ahead/status" || kill "$ahead"
}

# Print the targets that the tests need which these options of ctest choose.
# A part of a unit test, like unit_fees_version_1, has its program's name first.
targets_for() {
	known=$(ninja -C "build/$name" -t targets all | cut -d: -f1 | grep -E '^(unit|fuzz|compilers)_')
	for test in $(ctest --test-dir "build/$name" -N "$@" |
		sed -n 's/^ *Test *#[0-9]*: //p'); do
		while [ "${test%_*}" != "$test" ] &&
			! echo "$known" | grep -qx "$test"; do
			test=${test%_*}
		done
		case $test in *_*) echo "$test" ;; *) echo test_programs ;; esac
	done | sort -u
	echo meter
}

# Each process adds its counters to the *.gcda files when it exits. So the
# report includes the programs that a test starts and stops.
coverage() {
	name=coverage report=build/coverage/report
	set -- -E '^(source|install)_' "$@"
	cmake -S . -B build/coverage -G Ninja -DCMAKE_BUILD_TYPE=Coverage \
		-DPERCH_ALL=ON >/dev/null || return
	targets_for "$@" | xargs -r ninja -C build/coverage --quiet || return
	find build/coverage -name '*.gcda' -delete
	rm -rf $report && mkdir $report || return

	tests coverage "$@"
	gcovr -j "$(nproc)" --filter shared/ --filter services/ --print-summary \
		--txt $report/lines.txt --html-details $report/index.html \
		build/coverage || return
	echo "== coverage: $report/index.html and $report/lines.txt"
}

case ${1:-short} in
short) build short && tests release -L '^short$' ;;
ci)
	if build_release; then
		build_ahead for_sanitized
		tests release -L '^short$'
		tests release -j8 -L '^ci$' -LE '^once$'
		wait
		build asan for_sanitized && tests asan -j8 -L sanitized -LE '^all$'
	fi
	;;
all)
	run/setup.sh site
	run/setup.sh tidy
	if build_release; then
		build_ahead all
		tests release -L '^short$'
		tests release -j8 -LE '^short$'
		wait
		build asan && tests asan -j8 -L '^(sanitized|short|unit|compilers)$'
	fi
	;;
only)
	shift
	PERCH_LEVEL=all
	case $* in *system_site*) run/setup.sh site ;; esac
	case $* in *source_tidy*) run/setup.sh tidy ;; esac
	if build_release; then
		known=$(ctest --test-dir build/release -N | sed -n 's/^ *Test *#[0-9]*: //p')
		for test; do
			echo "$known" | grep -qxFe "$test" && continue
			echo "run/test.sh: there is no test $test;" \
				"ctest --test-dir build/release -N lists all tests" >&2
			exit 2
		done
		tests release -j8 -R "^($(echo "$*" | tr ' ' '|'))\$"
	fi
	;;
asan) build asan && tests asan -LE source ;;
tsan) build tsan for_threads && tests tsan -L threads ;;
coverage)
	shift
	coverage "$@" || bad="$bad coverage"
	;;
arm64)
	# Under QEMU, these tests calculate most of the time. With more than one
	# for each core, their requests time out.
	build arm64 programs for_arm64 && tests arm64 -L arm64 -j"$(nproc)"
	;;
long)
	export PERCH_LONG=1
	build release && tests release -R attack_
	for engine in raft bft; do
		"build/release/tests/unit_${engine}_exhaustive" large ||
			bad="$bad ${engine}_exhaustive"
	done
	build/release/tests/unit_lock_exhaustive || bad="$bad lock_exhaustive"
	PERCH_OPS=20000000 build/release/tests/unit_domain flights || bad="$bad flights"
	simulate
	;;
esac
"$(run/python.sh)" tests/support/meter/summary.py "$logs" $(($(date +%s) - begun))
[ -z "$bad" ] || {
	echo "run/test.sh: these builds or test runs failed:$bad" >&2
	exit 1
}
