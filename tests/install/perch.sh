#!/bin/sh
# Install Perch into a temporary directory, build the example against libperch
# with pkg-config alone, and check that libperch exports only names that begin
# with perch_.
#
#   perch.sh BUILD CC CFLAGS
#
# test: short
set -eu
build=$1 cc=$2 flags=$3
source=$(cd "$(dirname "$0")/../.." && pwd)
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT

fail() {
	echo "install: $1" >&2
	exit 1
}

# A packager chooses the folders, and may name them with absolute paths.
for component in perch programs; do
	DESTDIR=$dir cmake --install "$build" --component $component >/dev/null
done
folder_of() {
	dirname "$(find "$dir" -name "$1")"
}
bin=$(folder_of perch-node) lib=$(folder_of libperch.so)
headers=$(folder_of client.h)

for name in node wallet evaluator observer controller; do
	"$bin/perch-$name" --version >/dev/null ||
		fail "perch-$name does not run where it was installed"
done

# The manual's line also works in the source tree, without an installation.
eval "set -- $(PKG_CONFIG_PATH=$build pkg-config --cflags --libs perch)"
# shellcheck disable=SC2086
$cc $flags "$source/schemas/examples/libperch.c" "$@" -o "$dir/uninstalled"
"$dir/uninstalled" "$dir/none.zpl" "$dir/none.key" haneda a 2>&1 | grep -q none.zpl ||
	fail "the example does not run with the libperch of the build folder"

PKG_CONFIG_PATH=$lib/pkgconfig
export PKG_CONFIG_PATH

# pkg-config escapes the spaces of a path, and CFLAGS is a list of words.
eval "set -- $(pkg-config --cflags --libs perch)"
# shellcheck disable=SC2086
$cc $flags -std=c11 -Wall -Wextra -Wpedantic \
	"$source/schemas/examples/libperch.c" "$@" -o "$dir/example"

# Every public header compiles alone in C.
for header in "$headers"/*.h; do
	echo "#include <perch/${header##*/}>" >"$dir/alone.c"
	$cc -std=c11 -fsyntax-only -I"${headers%/perch}" "$dir/alone.c" ||
		fail "${header##*/} does not stand alone"
done

others=$(nm -D --defined-only "$lib/libperch.so" |
	awk '$3 !~ /^perch_/ { print $3 }')
[ -z "$others" ] || fail "it shows other names than perch_*: $others"

LD_LIBRARY_PATH=$lib
export LD_LIBRARY_PATH
rc=0
"$dir/example" "$dir/none.zpl" "$dir/none.key" haneda a 2>"$dir/errors" || rc=$?
[ $rc = 2 ] || fail "a missing genesis ends with $rc, not 2"
grep -q none.zpl "$dir/errors" || fail "it does not say which file is missing"
