#!/bin/sh
# Build Perch in build/<name>. The programs are written to build/<name>/bin, and
# the test programs to build/<name>/tests.
#
# usage:
#   run/build.sh            release: the optimised programs and their tests
#   run/build.sh package    the optimised programs, without the tests
#   run/build.sh bench      the optimised programs and the benchmark programs
#   run/build.sh programs   the programs, as a quick build
#   run/build.sh short      the programs and the tests of the short test run
#                           (run/test.sh), as a quick build
#   run/build.sh dev        without optimisation, for a debugger
#   run/build.sh asan       with the address and undefined behaviour sanitizers
#   run/build.sh tsan       with the thread sanitizer
#   run/build.sh arm64      the programs for arm64, with the cross compiler
#   run/build.sh NAME TARGET...
#                           only the given targets of the build NAME, as in
#                           `run/build.sh release unit_block`
#
# The builds `release`, `package`, `bench`, `programs` and `short` all use the
# directory build/release. A full build compiles each file separately with -O2.
# A quick build compiles several files as one unit with -O1, and takes about half
# the time. `release`, `package` and `bench` replace a quick build with a full
# build. `programs` and `short` never replace a full build with a quick build.
#
# If the library of an optional part is missing, `programs` and `package` skip
# that part and print a message. All other builds fail.
#
# Set the environment variable PERCH_WERROR=ON to treat compiler warnings as
# errors. The build directory keeps this setting for later builds. It is the
# default for `dev`, `asan` and `tsan`.
set -eu
cd "$(dirname "$0")/.."

usage() {
	sed '1d;/^[^#]/,$d;s/^# \{0,1\}//' "run/build.sh"
	exit "$1"
}
name=${1:-release} target=all toolchain="" all=ON quick=OFF
case $name in
release) type=Release ;;
package) name=release type=Release target=programs all=OFF ;;
bench) name=release type=Release target=bench ;;
programs) name=release type=Release target=programs all=OFF quick=ON ;;
short) name=release type=Release target=for_short quick=ON ;;
dev) type=Dev ;;
asan) type=Asan ;;
tsan) type=Tsan ;;
arm64)
	type=Release target=programs toolchain=--toolchain=run/cmake/arm64.cmake
	run/setup.sh arm64 >&2
	;;
--help | -h) usage 0 ;;
*) usage 2 >&2 ;;
esac
[ $# = 0 ] || shift
for word; do
	case $word in -*) usage 2 >&2 ;; esac
done
[ $# != 0 ] || set -- $target

# Two builds in one folder would damage each other's files.
mkdir -p "build/$name"
exec 9<"build/$name"
flock -n 9 || { echo "build: waiting for another build in build/$name" >&2 && flock 9; }

# A new folder is configured much sooner if CMake need not search for
# Python, and if the demo leaves the tests to the next build.
python="" later=""
if [ ! -f "build/$name/CMakeCache.txt" ]; then
	python=$(run/python.sh 2>/dev/null) || :
	[ "$1" != demo ] || later=ON
elif [ ! -e "build/$name/QUICK" ]; then
	quick=OFF
elif [ $quick = OFF ]; then
	# These targets may not include every program, and none may stay at -O1.
	echo "build: replacing the quick build in build/$name with a full one" >&2
	rm -rf "build/$name"/bin/* "build/$name"/tests/* "build/$name"/libperch*
fi
log=$(cmake -S . -B "build/$name" -G Ninja -DCMAKE_BUILD_TYPE=$type $toolchain \
	-DPERCH_ALL=$all -DPERCH_QUICK=$quick \
	${PERCH_WERROR:+"-DPERCH_WERROR=$PERCH_WERROR"} \
	${python:+"-DPython3_EXECUTABLE=$python"} ${later:+-DPERCH_TESTS_LATER=ON} \
	-Wno-unused-cli)
[ $all = ON ] || log=$(echo "$log" | sed '/^-- Without the tests/d')
echo "$log" | sed -n 's/^-- Without /build: without /p' >&2

set -- ninja -C "build/$name" "$@"
if [ -t 2 ] && [ "${TERM:-dumb}" != dumb ]; then
	NINJA_STATUS="build: %p " exec "$@" >&2
fi

# Without a terminal, print a line for each tenth of a longer build.
set +e
{
	NINJA_STATUS="@step %f %t " "$@" 2>&1
	echo "@exit $?"
} | {
	shown=0 code=1
	while IFS= read -r line; do
		case $line in
		"@step "*)
			line=${line#* } && finished=${line%% *}
			line=${line#* } && total=${line%% *}
			[ "$total" -gt 100 ] && [ $((10 * finished / total)) -gt $shown ] &&
				shown=$((10 * finished / total)) && echo "build: ${shown}0%"
			;;
		"@exit "*) code=${line#* } ;;
		"ninja: Entering"* | "ninja: no work"*) ;;
		*) printf '%s\n' "$line" ;;
		esac
	done
	exit "$code"
} >&2
