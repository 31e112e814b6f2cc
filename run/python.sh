#!/bin/sh
# Print the path of the Python that runs Perch's scripts and tests. Exit with 1
# if there is no Python 3.10 or newer.
#
# The system's Python comes first, because only it has the modules of the
# system's packages. The variable PYTHON names another one, such as conda's.
#
# usage:
#   run/python.sh
usage() {
	sed '1d;/^[^#]/,$d;s/^# \{0,1\}//' "$0"
	exit "$1"
}
case $* in
"") ;;
--help | -h) usage 0 ;;
*) usage 2 >&2 ;;
esac

for name in "${PYTHON:-/usr/bin/python3}" python3 python3.14 python3.13 \
	python3.12 python3.11 python3.10; do
	"$name" -IS -c 'import sys; sys.exit(sys.version_info < (3, 10))' \
		2>/dev/null && command -v "$name" && exit
done
echo "run/python.sh: there is no Python 3.10 or newer; run/setup.sh installs" \
	"it, or set PYTHON to its path" >&2
exit 1
