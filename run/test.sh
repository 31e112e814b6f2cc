#!/bin/sh
# Build Perch and test it. Install missing packages.
#
# No test gets a second try: one that fails now and then has a race, in the test
# or in Perch. The last lines name each test that lacks a tool:
# "skipped: NAME: REASON", and repeat the cause of each failure.
#
# usage:
#   run/test.sh            the short run: five minutes at most on two cores. It
#                          books once in Chromium, if that is installed
#   run/test.sh all        also run/lab.sh, run/verifier.sh, all other tests,
#                          and those that can show memory errors again with the
#                          address and undefined behaviour sanitizers: 30 to 60
#                          minutes in all
#   run/test.sh asan       these two sanitizers only, also the longest tests
#   run/test.sh tsan       tests of multi-threaded code, with the thread sanitizer
#   run/test.sh long       more than an hour: each attack for a minute, every
#                          possible run of the largest clusters in
#                          unit_*_exhaustive, 20 million random operations, and
#                          2,000 new simulated clusters with a lying node for
#                          each engine
#   run/test.sh arm64      the unit tests of the controller and of libperch,
#                          built for arm64 and run by QEMU
#   run/test.sh coverage [OPTION...]
#                          report the lines that no test executes, in
#                          build/coverage/report. Options of ctest choose the
#                          tests, like -R unit_block
#   run/test.sh browsers   the desk's main path in Firefox and WebKit
#   run/test.sh container  build the image with Podman, and run the demo and the
#                          Compose network in it: up to 12 minutes
#   run/test.sh upgrade OLD_BIN
#                          upgrade a network of release 1.0.0, whose programs
#                          are in OLD_BIN, while aircraft fly: about 15 minutes
set -u
[ "$#:${1:-}" != 2:upgrade ] || old=$(cd "$2" && pwd) || exit 2
cd "$(dirname "$0")/.." || exit 1

usage() {
	sed '1d;/^[^#]/,$d;s/^# \{0,1\}//' "run/test.sh"
	exit "$1"
}
[ $# -le 1 ] || [ "$1" = coverage ] || [ "$1" = upgrade ] || usage 2 >&2
case ${1:-short} in
short | all | asan | tsan | long | arm64) ;;
coverage) run/setup.sh coverage || exit 1 ;;
browsers)
	run/setup.sh && run/setup.sh browsers && run/build.sh programs &&
		run/verifier.sh >/dev/null && PATH=$PATH:$PWD/build/geckodriver/bin \
		exec "$(run/python.sh)" -m pytest tests/browsers
	exit 1
	;;
container)
	run/setup.sh container && PYTHONPATH=tests/support \
		exec "$(run/python.sh)" -B tests/install/test_container.py
	exit 1
	;;
upgrade)
	[ $# = 2 ] || usage 2 >&2
	[ -n "${PERCH_BIN:-}" ] || { run/setup.sh && run/build.sh programs; } || exit 1
	PERCH_OLD_BIN=$old exec "$(run/python.sh)" -m pytest --capture=no tests/upgrade
	;;
--help | -h) usage 0 ;;
*) usage 2 >&2 ;;
esac
run/setup.sh || exit 1

# Random tests take their seed from the commit, so that a run can be repeated.
# The long run, and a copy without git, take a new one.
if [ -z "${PERCH_SEED:-}" ]; then
	PERCH_SEED=$(date +%s)
	[ "${1:-}" = long ] || ! commit=$(git rev-parse HEAD 2>/dev/null) ||
		PERCH_SEED=$((0x$(echo "$commit" | cut -c1-7)))
fi
export PERCH_SEED
echo "== PERCH_SEED=$PERCH_SEED"

bad="" skipped="" failures=""

# Print why the tests of the last ctest have failed: the lines in which pytest,
# cmocka and the sanitizers name a place and a cause.
causes() {
	awk '/^[0-9]+\/[0-9]+ Test: / { test = $3; text = ""; count = 0 }
	/^E  |: in [a-z_0-9]+$|ERROR|error:|^\[ +(LINE|FAILED)/ && count++ < 12 {
		text = text "\n    " substr($0, 1, 300)
	}
	/^Test Failed/ { print "failed: " test text }' \
		"build/$name/Testing/Temporary/LastTest.log"
}

# Tests with real processes mostly wait, so ten run at a time, or six of the
# larger ones. The limit of time only ends a test that hangs: on a busy machine,
# miners are very slow.
tests() {
	ctest --test-dir "build/$name" -j10 --output-on-failure \
		--timeout 1800 --no-tests=error "$@"
	code=$?

	[ $code = 0 ] || failures="$failures
$(causes)"
	skipped="$skipped
$(awk '/^[0-9]+\/[0-9]+ Test: / { test = $3 }
	sub(/^(skipped|SKIPPED [^:]*:[0-9]+): /, "") { print "skipped: " test ": " $0 }' \
		"build/$name/Testing/Temporary/LastTest.log")"
	return $code
}

try() {
	name=$1
	shift
	echo "== $name $*"
	run/build.sh "$name" && tests "$@" || bad="$bad $name"
}

# A run that fails prints the command that replays it.
simulate() {
	for engine in raft pow bft etcd; do
		run/sim.sh --fresh --engine "$engine" --byzantine 1 --go-on \
			--seeds 2000 || bad="$bad sim_$engine"
	done
}

# Build for the sanitizers while the release's tests wait. The build has the
# lowest priority, but a higher one than the tests' miners, which never rest.
build_ahead() {
	run/build.sh release || return
	nice -n 19 run/build.sh asan &
	ahead=$!
	trap stop_ahead EXIT
	trap 'exit 130' INT TERM HUP
}

# Stop this build if it still runs. Another process may have its id by now, so
# check that it is a child of this script.
stop_ahead() {
	! grep -qs "^PPid:.$$\$" "/proc/$ahead/status" || kill "$ahead"
}

# Print the targets that the tests need which these options of ctest choose.
# A part of a unit test, like unit_fees_version_1, has its program's name first.
targets_for() {
	known=$(ninja -C "build/$name" -t targets all | cut -d: -f1 | grep '^unit_')
	for test in $(ctest --test-dir "build/$name" -N "$@" |
		sed -n 's/^ *Test *#[0-9]*: //p'); do
		while [ "${test%_*}" != "$test" ] &&
			! echo "$known" | grep -qx "$test"; do
			test=${test%_*}
		done
		case $test in unit_*) echo "$test" ;; *) echo test_programs ;; esac
	done | sort -u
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

	tests "$@" || bad="$bad tests"
	gcovr -j "$(nproc)" --filter shared/ --filter services/ --print-summary \
		--txt $report/lines.txt --html-details $report/index.html \
		build/coverage || return
	echo "== coverage: $report/index.html and $report/lines.txt"
}

# The sanitizer builds skip the checks of the source code, which do not run
# Perch.
case ${1:-short} in
short)
	# The desk needs its verifier. Without it, the test in a browser is skipped.
	! command -v chromedriver >/dev/null ||
		PERCH_BUILD=build/release run/verifier.sh >/dev/null
	try release -LE rest
	;;
all)
	build_ahead
	for part in verifier lab; do
		PERCH_BUILD=build/release run/$part.sh >/dev/null || bad="$bad $part"
	done
	try release -LE rest
	try release -L rest -LE sanitized -j6
	wait
	try asan -LE "source|long"
	;;
asan) try asan -LE source ;;
tsan) try tsan -L threads ;;
coverage)
	shift
	coverage "$@" || bad="$bad coverage"
	;;
arm64)
	# Under QEMU, these tests calculate most of the time. With more than one
	# for each core, their requests time out.
	name=arm64
	run/build.sh arm64 && ninja -C build/arm64 --quiet tests_on_arm64 &&
		tests -L arm64 -j"$(nproc)" || bad=" arm64"
	;;
long)
	export PERCH_LONG=1
	try release -R attack_
	for engine in raft bft; do
		"build/release/tests/unit_${engine}_exhaustive" large ||
			bad="$bad ${engine}_exhaustive"
	done
	PERCH_OPS=20000000 build/release/tests/unit_domain flights || bad="$bad flights"
	simulate
	;;
esac
printf '%s\n' "$skipped" | sed '/^$/d' | sort -u
[ -z "$bad" ] || {
	printf '%s\n' "$failures" | sed '/^$/d'
	echo "run/test.sh: not good:$bad" >&2
	exit 1
}
