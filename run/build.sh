#!/bin/sh
# Build Perch in build/<name>. The programs are in build/<name>/bin, and those
# of the tests in build/<name>/tests.
#
# usage:
#   run/build.sh            release: optimised, as it is installed
#   run/build.sh programs   release, without the tests
#   run/build.sh dev        without optimisation, for a debugger
#   run/build.sh asan       with the address and undefined behaviour sanitizers
#   run/build.sh tsan       with the thread sanitizer
#   run/build.sh arm64      the programs for arm64, with the cross compiler
#
# `programs` leaves out a part whose library is missing, and says so. For the
# other builds, a missing library is an error.
#
# With PERCH_WERROR=ON in the environment, a warning is an error from then on.
# That is the default of dev, asan and tsan.
set -eu
cd "$(dirname "$0")/.."

usage() {
	sed '1d;/^[^#]/,$d;s/^# \{0,1\}//' "run/build.sh"
	exit "$1"
}
[ $# -le 1 ] || usage 2 >&2
name=${1:-release} target=all toolchain="" all=ON
case $name in
release) type=Release ;;
programs) name=release type=Release target=programs all=OFF ;;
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
log=$(cmake -S . -B "build/$name" -G Ninja -DCMAKE_BUILD_TYPE=$type $toolchain \
	-DPERCH_ALL=$all ${PERCH_WERROR:+"-DPERCH_WERROR=$PERCH_WERROR"} \
	--no-warn-unused-cli)
[ $target = all ] || log=$(echo "$log" | sed '/^-- Without the tests/d')
echo "$log" | sed -n 's/^-- Without /build: without /p' >&2
exec ninja -C "build/$name" --quiet $target >&2
