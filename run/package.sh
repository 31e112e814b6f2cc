#!/bin/sh
# Build the Debian packages perch and libperch-dev in build/release/package. To
# install Perch afterwards, run: apt install ./build/release/package/perch_*.deb
#
# usage:
#   run/package.sh                build Perch and package it
#   run/package.sh BUILD          package the existing build in directory BUILD,
#                                 including the laboratory if it was built there
#   run/package.sh --arch arm64   build with the cross compiler, and write the
#                                 packages to build/arm64/package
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
	[ $# = 2 ] || fail "--arch takes one architecture, like arm64, and excludes BUILD"
	arch=$2
	[ "$arch" = arm64 ] || [ "$arch" = "$native" ] ||
		fail "cannot build for '$arch'; use --arch arm64, or omit --arch for $native"
	shift 2
fi
[ $# -le 1 ] || usage 2 >&2
case ${1:-} in
--help | -h) usage 0 ;;
-*) usage 2 >&2 ;;
esac
[ $# = 0 ] || [ ! -e "$1/QUICK" ] ||
	fail "$1 is a quick build (-O1); omit BUILD to make a full build (-O2)"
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
	fail "$PERCH_BUILD has no programs that run on this machine; omit BUILD to build them"
left_out=$(sed -n 's/^PERCH_LEFT_OUT:INTERNAL=//p' "$PERCH_BUILD/CMakeCache.txt" |
	sed 's/;\{0,1\}PERCH_TESTS//;s/;/, /g')
[ -z "$left_out" ] ||
	fail "a package needs all parts, but $PERCH_BUILD lacks $left_out; see cmake $PERCH_BUILD"
[ -f "$PERCH_BUILD/share/perch/check.html" ] ||
	fail "the desk's verifier is missing; run: PERCH_BUILD=$PERCH_BUILD run/verifier.sh"
place=$PERCH_BUILD/package
debian=$place/perch/debian

# manual "PROGRAM [COMMAND]" SENTENCE [SECTION]: make a manual page from the --help
# text.
manual() {
	page=$(echo "$1" | tr ' ' -) section=${3:-1}
	help2man --no-info --name="$2" --section="$section" --source="Perch $version" \
		--version-string="$version" "$1" >"$place/page"
	sed "s/^[.]TH [^\"]*/.TH $page /; /^[.]SH NAME/{n;s/^$1/$page/}" "$place/page" \
		>"$debian/$page.$section"
	echo "debian/$page.$section" >>"$debian/perch.manpages"
}

# program NAME SENTENCE [SECTION]: make a program's manual page and completion.
program() {
	manual "$@"
	"$(run/python.sh)" run/package/completion.py "$debian/completion" "$1"
}

# The scripts' help depends on how they are installed, so a first installation
# provides the programs.
describe_programs() (
	DESTDIR=$place/first cmake --install "$PERCH_BUILD" --component programs \
		--prefix /usr >/dev/null
	[ -z "$emulator" ] ||
		find "$place/first/usr/bin" -type f -exec cp run/package/emulate {} ';'
	install run/package/perch-setup "$place/first/usr/bin"
	PATH=$place/first/usr/bin:$PATH

	program perch-setup "give a service of Perch its files" 8
	program perch-cluster "run a Perch network on this machine"
	program perch-node "node of a Perch network"
	program perch-evaluator "evaluator of a Perch network"
	program perch-controller "controller of a drone port"
	program perch-observer "show the state of a Perch network"
	program perch-web "web page and API of a Perch network"
	program perch-airway "port service of the drone airways"
	program perch-ports "simulate docks and ports behind an MQTT broker"
	program perch-fly "the program behind perch-wallet fly"
	program perch-notify "the program behind perch-wallet notify"
	program perch-wallet "reserve and manage landing pads"
	perch-wallet --help |
		sed -n 's/^  \([a-z][a-z-]*\)   *\(.*\)/\1 \2/p' | sort -u -k1,1 |
		while read -r command summary; do
			manual "perch-wallet $command" "$summary"
		done
	rm -r "$place/first" "$place/page"
)

rm -rf "$place"
mkdir -p "$debian"
cp -r run/package/* run/conf services/controller/drivers/program/pads.py "$debian"
cp services/extras/airway/openapi.yaml "$debian/airway.yaml"
sed -s '$G' "$PERCH_BUILD/share/perch/check.licences" \
	services/extras/web/page/coast/LICENSE.txt >"$debian/copyright"
tar -czf "$place/perch_${version}_lgpl-sources.tar.gz" -C "$PERCH_BUILD/wasm" \
	qrencode/source zbar/source
cp run/CHANGELOG.md "$place/perch" # dh_installchangelogs finds it there
describe_programs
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
