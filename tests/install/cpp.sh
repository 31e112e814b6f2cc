#!/bin/sh
# Check that the installed headers of libperch compile as C++.
#
#   cpp.sh BUILD
set -eu
command -v c++ >/dev/null || {
	echo "skipped: there is no c++; install Debian's g++"
	exit 77
}
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT

cmake --install "$1" --prefix "$dir" --component perch >/dev/null
echo '#include <perch/client.h>' | c++ -fsyntax-only -I"$dir/include" -x c++ -
