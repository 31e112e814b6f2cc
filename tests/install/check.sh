#!/bin/sh
# Install Perch into a temporary directory, build the example against libperch
# with pkg-config alone, and check that libperch exports only names that begin
# with perch_.
#
#   check.sh BUILD CC CFLAGS
set -eu
build=$1 cc=$2 flags=$3
source=$(cd "$(dirname "$0")/../.." && pwd)
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT

fail() {
	echo "install: $1" >&2
	exit 1
}

cmake --install "$build" --prefix "$dir" --component perch >/dev/null
cmake --install "$build" --prefix "$dir" --component programs >/dev/null
for name in node wallet evaluator observer controller; do
	"$dir/bin/perch-$name" --version >/dev/null ||
		fail "perch-$name does not run where it was installed"
done
PKG_CONFIG_PATH=$dir/lib/pkgconfig
export PKG_CONFIG_PATH

# CFLAGS and pkg-config's output are lists of words, so they are not quoted.
# shellcheck disable=SC2046,SC2086
$cc $flags -std=c11 -Wall -Wextra -Wpedantic \
	"$source/schemas/examples/libperch.c" \
	$(pkg-config --cflags --libs perch) -o "$dir/example"

# Every public header compiles alone in C.
for header in "$dir"/include/perch/*.h; do
	echo "#include <perch/${header##*/}>" >"$dir/alone.c"
	# shellcheck disable=SC2046
	$cc -std=c11 -fsyntax-only $(pkg-config --cflags perch) "$dir/alone.c" ||
		fail "${header##*/} does not stand alone"
done

others=$(nm -D --defined-only "$dir/lib/libperch.so" |
	awk '$3 !~ /^perch_/ { print $3 }')
[ -z "$others" ] || fail "it shows other names than perch_*: $others"

LD_LIBRARY_PATH=$dir/lib
export LD_LIBRARY_PATH
rc=0
"$dir/example" "$dir/none.zpl" "$dir/none.key" haneda a 2>"$dir/errors" || rc=$?
[ $rc = 2 ] || fail "a missing genesis ends with $rc, not 2"
grep -q none.zpl "$dir/errors" || fail "it does not say which file is missing"
