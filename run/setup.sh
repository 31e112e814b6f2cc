#!/bin/sh
# Install the packages that Perch needs on Debian 12 and 13, without questions.
# Do nothing if they are all installed.
#
# usage:
#   run/setup.sh            all packages, also those of the tests
#   run/setup.sh programs   only those that build and run Perch
#   run/setup.sh peers      etcd and PostgreSQL, for `run/bench.sh --peers`
#   run/setup.sh browser    Chromium, which tests the page
#   run/setup.sh lab        clang and the other tools that run/lab.sh needs
#   run/setup.sh arm64      all packages, a cross compiler and QEMU; unpack the
#                           libraries for arm64 into build/arm64/root
set -eu
cd "$(dirname "$0")/.."

usage() {
	sed '1d;/^[^#]/,$d;s/^# \{0,1\}//' "run/setup.sh"
	exit "$1"
}
[ $# -le 1 ] || usage 2 >&2
programs="gcc libc6-dev cmake ninja-build pkg-config python3 libzmq3-dev
libcjose-dev libjansson-dev libsqlite3-dev
libczmq-dev libsodium-dev libmsgpack-dev libleveldb-dev liblmdb-dev libssl-dev
libcurl4-openssl-dev libcjson-dev libqrencode-dev libpng-dev libmicrohttpd-dev
libmosquitto-dev node-d3 iproute2 etcd-server mosquitto"
# Debian has lib25519 since 13. Without it, signatures take longer to verify.
! grep -qsx ID=debian /etc/os-release || grep -qs bookworm /etc/os-release ||
	programs="$programs lib25519-dev"
tests="libcmocka-dev clang-format python3-zmq python3-msgpack python3-nacl
python3-jwt python3-cryptography python3-paho-mqtt
python3-yaml python3-jsonschema debhelper help2man openssl tzdata"
case ${1:-} in
"") packages="$programs $tests" ;;
programs) packages=$programs ;;
peers) packages="etcd-server postgresql" ;;
browser) packages="chromium chromium-driver python3-selenium" ;;
lab)
	packages="$programs $tests clang lld wasi-libc libclang-rt-dev-wasm32
esbuild"
	;;
arm64)
	packages="$programs $tests gcc-aarch64-linux-gnu qemu-user"
	# shellcheck disable=SC2086
	run/sysroot.sh $packages
	;;
--help | -h) usage 0 ;;
*) usage 2 >&2 ;;
esac
# On Debian testing, another package provides libmsgpack-dev.
installed=$(dpkg-query -W -f '${db:Status-Status} ${Package} ${Provides}\n' |
	sed -n 's/^installed//p' | tr ',\n' '  ')
missing=""
for package in $packages; do
	case "$installed" in
	*" $package "*) ;;
	*) missing="$missing $package" ;;
	esac
done
[ -n "$missing" ] || exit 0
sudo=""
if [ "$(id -u)" != 0 ]; then
	sudo=sudo
	command -v sudo >/dev/null || {
		echo "run/setup.sh: needs root for apt-get; run as root:" \
			"apt-get install$missing" >&2
		exit 1
	}
fi
log=$(mktemp)
trap 'rm -f "$log"' EXIT

# Run apt-get. Print its output only if it fails.
apt() {
	# sudo drops the variables of this script.
	$sudo env DEBIAN_FRONTEND=noninteractive apt-get -qq "$@" \
		>>"$log" 2>&1 </dev/null || {
		cat "$log" >&2
		exit 1
	}
}

echo "setup: installing$missing"
apt update
# shellcheck disable=SC2086
apt install -y --no-install-recommends $missing
