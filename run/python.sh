#!/bin/sh
# Print the path of the Python interpreter that runs Perch's scripts and tests.
# The exit code is 1 if Python 3.10 or newer is not installed.
#
# The script prefers the system's Python, because only that interpreter can import
# the modules that the system's packages provide. To use another interpreter, such
# as conda's, set the environment variable PYTHON to its path.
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
echo "run/python.sh: Python 3.10 or newer was not found; install it with" \
	"run/setup.sh, or set PYTHON to its path" >&2
exit 1
