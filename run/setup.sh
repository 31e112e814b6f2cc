#!/bin/sh
# Install the packages that Perch needs on Debian 12 and 13, without questions.
# Do nothing if they are all installed. No service is started, stopped or left
# enabled at boot: Perch's scripts run their own servers, and end them.
#
# usage:
#   run/setup.sh            all packages, also those of the tests
#   run/setup.sh programs   only those that build and run Perch
#   run/setup.sh etcd       etcd, for `run/cluster.sh --engine etcd`
#   run/setup.sh docks      the broker Mosquitto, for simulated docks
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
libczmq-dev libsodium-dev libmsgpack-dev libleveldb-dev libssl-dev
libcurl4-openssl-dev libcjson-dev libqrencode-dev libpng-dev libmicrohttpd-dev
libmosquitto-dev iproute2"
# Debian has lib25519 since 13. Without it, signatures take longer to verify.
! grep -qsx ID=debian /etc/os-release || grep -qs bookworm /etc/os-release ||
	programs="$programs lib25519-dev"

# server PACKAGE PROGRAM: print the package, unless this machine has the server
# from another source. Debian's package would take over the name of its service.
server() {
	PATH=$PATH:/usr/sbin command -v "$2" >/dev/null ||
		[ -f "/etc/systemd/system/$2.service" ] || echo "$1"
}

etcd=$(server etcd-server etcd)
broker=$(server mosquitto mosquitto)
tests="$etcd $broker libcmocka-dev clang-format python3-zmq python3-msgpack
python3-nacl python3-jwt python3-cryptography python3-paho-mqtt
python3-yaml python3-jsonschema debhelper gettext help2man openssl tzdata"
case ${1:-} in
"") packages="$programs $tests" ;;
programs) packages=$programs ;;
etcd) packages=$etcd ;;
docks) packages=$broker ;;
peers) packages="$etcd postgresql" ;;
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
		echo "run/setup.sh: needs root to install$missing; run as root:" \
			"run/setup.sh ${1:-}" >&2
		exit 1
	}
fi

# Print the names of the packages whose files are on this machine.
unpacked() {
	dpkg-query -W -f '${db:Status-Status} ${binary:Package}\n' |
		sed '/^not-installed /d;/^config-files /d;s/.* //'
}

# Disable the services of the packages that are new. The packages must enable
# them first: only then does Debian keep them disabled in later upgrades. If
# systemd itself is new, the machine needs its units to boot.
disable_new() {
	for package in $(unpacked | grep -vxFf "$place/before"); do
		case $package in systemd*) continue ;; esac
		for file in $(dpkg-query -L "$package"); do
			case $file in
			/etc/init.d/*) $sudo env PATH="$PATH:/usr/sbin" \
				update-rc.d "${file##*/}" disable ;;
			*/systemd/system/*/* | *@.*) ;;
			*/lib/systemd/system/*) ! command -v systemctl ||
				$sudo systemctl disable "${file##*/}" ;;
			esac >"$place/log" 2>&1 || {
				cat "$place/log" >&2
				echo "run/setup.sh: ${file##*/} may start at boot;" \
					"disable it: systemctl disable ${file##*/}" >&2
				code=1
			}
		done
	done
}

# Also a failed or interrupted installation may have enabled a service.
finish() {
	code=$?
	disable_new
	rm -rf "$place"
	exit $code
}

# A package starts its service, and creates a database, with these commands. In
# this one run of apt they do nothing. /usr/sbin/policy-rc.d would hold for the
# whole machine, and stay after a power failure.
place=$(mktemp -d)
mkdir "$place/bin"
for name in invoke-rc.d deb-systemd-invoke pg_createcluster; do
	ln -s /bin/true "$place/bin/$name"
done
unpacked >"$place/before"
trap finish EXIT
trap 'exit 130' INT TERM HUP

# Run apt-get. Print its output only if it fails.
apt() {
	# sudo drops the variables of this script.
	$sudo env DEBIAN_FRONTEND=noninteractive apt-get -qq "$@" \
		>>"$place/log" 2>&1 </dev/null || {
		cat "$place/log" >&2
		exit 1
	}
}

echo "setup: installing$missing"
apt update
# shellcheck disable=SC2086
apt install -y --no-install-recommends \
	-o "DPkg::Path=$place/bin:/usr/sbin:/usr/bin:/sbin:/bin" $missing
