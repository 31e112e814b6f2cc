#!/bin/sh
# Make all pictures that come from real runs again. README.md says what that needs.
# Each executable script of this folder runs, also after another script has failed.
[ $# = 0 ] || {
	echo "usage: run/docs/pictures/all.sh" >&2
	exit 2
}
cd "$(dirname "$0")/../../.." || exit 1
if [ -z "${PERCH_BIN:-}" ]; then
	run/setup.sh && run/setup.sh browser && run/build.sh programs &&
		run/verifier.sh && run/lab.sh || exit 1
fi

failed=""
draw() {
	echo "== $*"
	/usr/bin/python3 -B "$@" || failed="$failed $*;"
}

for script in run/docs/pictures/*.py; do
	[ ! -x "$script" ] || draw "$script"
done
draw run/docs/pictures/picture.py page
draw run/docs/pictures/dispatcher.py ja

[ -z "$failed" ] || {
	echo "run/docs/pictures/all.sh: these failed, so run them again:$failed" >&2
	exit 1
}
