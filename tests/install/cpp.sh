#!/bin/sh
# Check that the installed headers of libperch compile as C++.
#
#   cpp.sh BUILD
#
# test: ci
set -eu
command -v c++ >/dev/null || {
	echo "skipped: there is no c++; install Debian's g++"
	exit 77
}
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT

DESTDIR=$dir cmake --install "$1" --component perch >/dev/null
header=$(find "$dir" -name client.h)
echo '#include <perch/client.h>' |
	c++ -fsyntax-only -I"${header%/perch/client.h}" -x c++ -
