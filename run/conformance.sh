#!/bin/sh
# Test how your own client, in any language, handles the faults of a network:
# lost messages, and nodes that are down, lagging, restarted or Byzantine.
#
# usage:
#   run/conformance.sh [--books] COMMAND...
#   run/conformance.sh venv/bin/python schemas/observers/observer.py
#   run/conformance.sh node my_client.mjs
#
# COMMAND starts your client. The script appends one argument, the path of a
# genesis file. The client must print a line "HEIGHT HASH" to standard output for
# each final block, starting at height 1. It must print the lines without
# buffering, in order and without gaps, and keep running until it is stopped.
#
# With --books, the script also calls the client with the following arguments,
# and expects one line of output. START and END are times in milliseconds. For an
# example client, see tests/support/booker.py.
#   GENESIS reserve KEY_FILE PORT PAD START END
#       print "reserved ID", or "refused CODE" with the refusal code
#   GENESIS inquire KEY@ENDPOINT PORT START END
#       query the evaluator at KEY@ENDPOINT, and print "reservations ID...";
#       print nothing if the evaluator's response is false
#
# Each test case restarts the client and takes a few seconds. The cases run on all
# consensus engines in parallel, which takes two to three minutes in total. The
# engine `etcd` needs an etcd server, which `run/setup.sh etcd` installs.
#
# Exit codes: 0 the client passed all cases; 1 it failed a case; 2 wrong usage.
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
	echo "run/conformance.sh: program $1 not found; give the command that" \
		"starts your client" >&2
	exit 2
}
if [ ! -x "${PERCH_BIN:-$root/build/release/bin}/perch-relay" ]; then
	"$root/run/setup.sh" >&2
	"$root/run/build.sh" programs >&2
fi
python=$("$root/run/python.sh")
exec "$python" "$root/tests/support/conformance.py" ${books:+"$books"} "$@"
