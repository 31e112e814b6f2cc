#!/bin/sh
# Make the Debian packages perch and libperch-dev in build/release/package. To
# install Perch: apt install ./build/release/package/perch_*.deb
#
# usage:
#   run/package.sh                build Perch and package it
#   run/package.sh BUILD          package the existing build in directory BUILD,
#                                 with the laboratory if it has that
#   run/package.sh --arch arm64   build with the cross compiler; the packages
#                                 are in build/arm64/package
set -eu
cd "$(dirname "$0")/.."

usage() {
	sed '1d;/^[^#]/,$d;s/^# \{0,1\}//' "run/package.sh"
	exit "$1"
}

fail() {
	echo "run/package.sh: $1" >&2
	exit 2
}

# pages BUILD: build all that runs in a browser.
pages() {
	PERCH_BUILD=$1 run/lab.sh >/dev/null
	PERCH_BUILD=$1 run/verifier.sh >/dev/null
}

native=$(dpkg --print-architecture)
arch=$native
if [ "${1:-}" = --arch ]; then
	[ $# = 2 ] || fail "--arch takes one name and no BUILD: --arch arm64"
	arch=$2
	[ "$arch" = arm64 ] || [ "$arch" = "$native" ] ||
		fail "cannot build for '$arch'; use --arch arm64, or no --arch for $native"
	shift 2
fi
[ $# -le 1 ] || usage 2 >&2
case ${1:-} in
--help | -h) usage 0 ;;
-*) usage 2 >&2 ;;
esac
[ $# = 0 ] || [ ! -e "$1/QUICK" ] ||
	fail "$1 is a quick build, with -O1; leave out BUILD to build with -O2"
if [ "$arch" = "$native" ]; then
	run/setup.sh package
	[ $# = 1 ] || run/build.sh package
	[ $# = 1 ] || pages build/release
	PERCH_BUILD=$(realpath "${1:-build/release}")
	PERCH_SYSROOT="" emulator=""
else
	run/build.sh arm64
	pages build/arm64
	PERCH_BUILD=$PWD/build/arm64
	PERCH_SYSROOT=$PERCH_BUILD/root emulator=qemu-aarch64
	export QEMU_LD_PREFIX="$PERCH_SYSROOT"
fi
export PERCH_BUILD PERCH_SYSROOT
# dpkg sorts 1.2.0~rc.1 before 1.2.0.
version=$($emulator "$PERCH_BUILD/bin/perch-node" --version | cut -d' ' -f2 | tr - '~')
[ -n "$version" ] ||
	fail "$PERCH_BUILD has no programs that run here; leave out BUILD to build them"
left_out=$(sed -n 's/^PERCH_LEFT_OUT:INTERNAL=//p' "$PERCH_BUILD/CMakeCache.txt" |
	sed 's/;\{0,1\}PERCH_TESTS//;s/;/, /g')
[ -z "$left_out" ] ||
	fail "a package has all parts, but $PERCH_BUILD lacks $left_out; cmake $PERCH_BUILD says why"
[ -f "$PERCH_BUILD/share/perch/check.html" ] ||
	fail "the booking desk needs its verifier: PERCH_BUILD=$PERCH_BUILD run/verifier.sh"
place=$PERCH_BUILD/package
debian=$place/perch/debian

# manual "PROGRAM [COMMAND]" SENTENCE: make a manual page from the --help text.
manual() {
	page=$(echo "$1" | tr ' ' -)
	help2man --no-info --name="$2" "$emulator $PERCH_BUILD/bin/$1" |
		sed "s/^\.TH [^ ]*/.TH $page/" >"$debian/$page.1"
	echo "debian/$page.1" >>"$debian/perch.manpages"
}

manuals() {
	help2man --no-info --section=8 --version-string="$version" \
		--name="give a service of Perch its files" \
		run/package/perch-setup >"$debian/perch-setup.8"
	echo debian/perch-setup.8 >>"$debian/perch.manpages"
	manual perch-node "node of a Perch network"
	manual perch-evaluator "evaluator of a Perch network"
	manual perch-controller "controller of a drone port"
	manual perch-observer "show the state of a Perch network"
	manual perch-web "web page and API of a Perch network"
	manual perch-airway "port service of the drone airways"
	manual perch-wallet "reserve and manage landing pads"
	$emulator "$PERCH_BUILD/bin/perch-wallet" --help |
		sed -n 's/^  \([a-z][a-z-]*\)   *\(.*\)/\1 \2/p' | sort -u -k1,1 |
		while read -r command summary; do
			manual "perch-wallet $command" "$summary"
		done
	for command in fly notify; do
		echo "usr/share/man/man1/perch-wallet-$command.1" \
			"usr/share/man/man1/perch-$command.1"
	done >"$debian/perch.links"
}

rm -rf "$place"
mkdir -p "$debian"
cp -r run/package/* run/conf schemas \
	services/controller/drivers/program/pads.py "$debian"
rm -rf "$debian"/schemas/*/node_modules "$debian"/schemas/*/__pycache__ \
	"$debian"/schemas/python/*/__pycache__ "$debian"/schemas/python/build \
	"$debian"/schemas/python/*.egg-info "$debian"/schemas/python/LICENSE
# Documents keep their paths, by which error messages name them.
mkdir "$debian/docs"
find run/docs schemas/*.md \( -name '*.md' -o -name '*.png' -o -name '*.svg' \) \
	-exec cp --parents -t "$debian/docs" {} +
cp services/extras/airway/openapi.yaml "$debian/airway.yaml"
sed -s '$G' "$PERCH_BUILD/share/perch/check.licences" \
	services/extras/web/page/coast/LICENSE.txt >"$debian/copyright"
tar -czf "$place/perch_${version}_lgpl-sources.tar.gz" -C "$PERCH_BUILD/wasm" \
	qrencode/source zbar/source
cp run/CHANGELOG.md "$place/perch" # dh_installchangelogs finds it there
manuals
cat >"$debian/changelog" <<END
perch ($version-1) stable; urgency=medium

  * New release: see /usr/share/doc/perch/changelog.gz.

 -- $(sed -n 's/^Maintainer: //p' run/package/control)  $(date -R)
END
cd "$place/perch"
DEB_BUILD_OPTIONS=noautodbgsym dpkg-buildpackage --build=binary --no-sign \
	--host-arch="$arch" --no-check-builddeps >"$place/log" 2>&1 || {
	cat "$place/log" >&2
	exit 1
}
rm -r "$place/perch"
ls "$place"/*.deb "$place"/*.tar.gz
