#!/bin/sh
# Run a client of any language against the faults of a network: nodes that are
# down, behind, restarted or false, and messages that get lost.
#
# usage:
#   run/conformance.sh COMMAND...
#   run/conformance.sh schemas/observers/observer.py
#   run/conformance.sh node my_client.mjs
#
# The command gets one more argument: the path of a cluster.json. For each final
# block, from height 1 on, it prints a line "HEIGHT HASH" to standard output at
# once, in order, without a gap, and for ever.
#
# Each case starts the command again, and takes some seconds. All cases run with
# each consensus engine, at the same time, which takes two to three minutes. The
# engine etcd needs etcd: run/setup.sh etcd. Exit codes: 0 the client passed
# all cases, 1 it did not, 2 wrong usage.
set -eu
root=$(cd "$(dirname "$0")/.." && pwd)
usage() {
	sed '1d;/^[^#]/,$d;s/^# \{0,1\}//' "$root/run/conformance.sh"
	exit "$1"
}
case ${1:-} in
--help | -h) usage 0 ;;
"" | -*) usage 2 >&2 ;;
esac
command -v "$1" >/dev/null || {
	echo "run/conformance.sh: there is no program $1; give the command that" \
		"starts your client" >&2
	exit 2
}
if [ ! -x "${PERCH_BIN:-$root/build/release/bin}/perch-relay" ]; then
	"$root/run/setup.sh" >&2
	"$root/run/build.sh" programs >&2
fi
python=$("$root/run/python.sh")
exec "$python" "$root/tests/system/conformance.py" --client "$@"
