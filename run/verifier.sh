#!/bin/sh
# Build the verifier, a WebAssembly module that the booking desk needs, and the
# offline checker, a single HTML file that verifies a clearance on any phone. The
# script installs missing packages.
#
# usage:
#   run/verifier.sh        build both, and print the checker's address; perch-web
#                          from the same build then also serves it at /check
#   run/verifier.sh FILE   also copy the checker to FILE
set -eu

usage() {
	sed '1d;/^[^#]/,$d;s/^# \{0,1\}//' "$0"
	exit "$1"
}
[ $# -le 1 ] || usage 2 >&2
case ${1:-} in
--help | -h) usage 0 ;;
-*) usage 2 >&2 ;;
esac
[ $# = 0 ] || [ -d "$(dirname "$1.")" ] || {
	echo "run/verifier.sh: $(dirname "$1.") is not a directory; create it first" >&2
	exit 2
}
copy=${1:+$(realpath "$1")}
cd "$(dirname "$0")/.."

run/setup.sh wasm >&2
build=${PERCH_BUILD:-build/release}
[ -f "$build/CMakeCache.txt" ] ||
	cmake -S . -B "$build" -G Ninja -DCMAKE_BUILD_TYPE=Release >/dev/null
if [ -f "$build/build.ninja" ]; then
	flock "$build" ninja -C "$build" --quiet verifier
else
	cmake --build "$build" -j "$(nproc)" --target verifier
fi >&2
file=$(realpath "$build/share/perch/check.html")
[ -z "$copy" ] || cp "$file" "$copy"
echo "Open in a browser: file://$file"
