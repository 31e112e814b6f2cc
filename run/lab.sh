#!/bin/sh
# Build the consensus laboratory: a single HTML file that runs Perch's consensus
# engines in a browser, without a server or a network connection. The script
# installs missing packages. The first build takes about a minute.
#
# usage:
#   run/lab.sh         build the laboratory and print its address; perch-web from
#                      the same build then also serves it at /lab
#   run/lab.sh FILE    also copy it to FILE, for example on a USB stick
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
	echo "run/lab.sh: $(dirname "$1.") is not a directory; create it first" >&2
	exit 2
}
copy=${1:+$(realpath "$1")}
cd "$(dirname "$0")/.."

run/setup.sh wasm >&2
build=${PERCH_BUILD:-build/release}
[ -f "$build/build.ninja" ] ||
	cmake -S . -B "$build" -G Ninja -DCMAKE_BUILD_TYPE=Release >/dev/null
flock "$build" ninja -C "$build" --quiet lab >&2
file=$(realpath "$build/share/perch/lab.html")
[ -z "$copy" ] || cp "$file" "$copy"
echo "Open in a browser: file://$file"
