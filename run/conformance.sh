#!/bin/sh
# Run a client of any language against the faults of a network: nodes that are
# down, behind, restarted or lying, and messages that get lost.
#
# usage:
#   run/conformance.sh [--books] COMMAND...
#   run/conformance.sh venv/bin/python schemas/observers/observer.py
#   run/conformance.sh node my_client.mjs
#
# The command gets one more argument: the path of a genesis. For each final
# block, from height 1 on, it prints a line "HEIGHT HASH" to standard output at
# once, in order, without a gap, and for ever.
#
# With --books, it may also get these arguments, and then prints one line. Times
# are milliseconds. tests/support/booker.py is such a client.
#   GENESIS reserve KEY_FILE PORT PAD START END
#       "reserved ID" or "refused WORD"
#   GENESIS inquire KEY@ENDPOINT PORT START END
#       "reservations ID..."; nothing if this evaluator's answer is false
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
books=
[ "${1:-}" != --books ] || { books=$1 && shift; }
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
exec "$python" "$root/tests/support/conformance.py" ${books:+"$books"} "$@"
