#!/bin/sh
# Run static checks on the source code: formatting, linters, dependencies between
# layers, purity, sizes of files and functions, forbidden calls, links and
# generated files. Most checks take seconds. The check `planted` tests the other
# checks. Each finding has the form "file:line: what is wrong; the fix".
#
# usage:
#   run/check.sh            run all checks in tests/source
#   run/check.sh layers     run one check, in this example `layers`
#   run/check.sh --write    update the generated files after you change a schema,
#                           an operation, a help text or a translated text
set -u
cd "$(dirname "$0")/.." || exit 1
python=$(run/python.sh) || exit 1

libraries="po base wire crypto ledger contract consensus replica plan pilot node controller"
build() {
	cmake -S . -B "$build" -G Ninja -DCMAKE_BUILD_TYPE=Release >/dev/null &&
		for layer in $libraries; do echo "perch_$layer"; done |
		xargs flock "$build" ninja -C "$build" --quiet perch
}

usage() {
	sed '1d;/^[^#]/,$d;s/^# \{0,1\}//' "run/check.sh"
	(cd tests/source && echo "Checks:" *.py | sed 's/\.py//g')
	exit "$1"
}
[ $# -le 1 ] || usage 2 >&2
case ${1:-} in --help | -h) usage 0 ;; esac

bad=0
if [ "${1:-}" = --write ]; then
	# The vectors come first: a page that schemas.py writes quotes them.
	for name in vectors schemas translations; do
		"$python" "tests/source/$name.py" --write
		case $? in
		0 | 77) ;;
		*) bad=1 ;;
		esac
	done
	# The reference has the programs' help, so it comes last.
	run/build.sh programs && "$python" tests/source/reference.py --write ||
		[ $? = 77 ] || bad=1
	exit $bad
fi

for file in tests/source/${1:-*}.py; do
	[ -f "$file" ] || {
		echo "run/check.sh: no such check: $1" >&2
		usage 2 >&2
	}
	build=build/release
	case $file in
	*/purity.py | */guest.py | */calls.py | */tidy.py)
		# These checks need an object for each file, which a quick build lacks.
		[ ! -e $build/QUICK ] || build=build/check
		build || bad=1
		;;
	esac
	PERCH_BUILD=$build "$python" "$file"
	case $? in
	0 | 77) ;;
	*) bad=1 ;;
	esac
done
exit $bad
