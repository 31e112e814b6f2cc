#!/bin/sh
# Run the two commands of the top README on a fresh Debian, as an ordinary user
# who may use sudo. This takes about ten minutes, and needs root, debootstrap
# and micromamba.
#
# usage:
#   tests/install/debian/run.sh RELEASE            both commands on Debian 12, 13 or
#                                          testing
#   tests/install/debian/run.sh RELEASE COMMAND    only this one, for example
#                                          run/test.sh all
set -eu
cd "$(dirname "$0")/../../.."

usage() {
	sed '1d;/^[^#]/,$d;s/^# \{0,1\}//' "tests/install/debian/run.sh"
	exit "$1"
}

fail() {
	echo "tests/install/debian/run.sh: $1" >&2
	exit 1
}

# Remove the new system. If its first process still runs, end it: that ends all
# others, and removes the mounts.
clean() {
	[ -z "$child" ] || {
		ps -o pid= --ppid "$child" | xargs -r kill -KILL
		wait "$child" || :
	}
	rm -rf --one-file-system "$PERCH_FRESH"
}

# run COMMAND: run it as the ordinary user, in the checkout.
run() {
	echo "== $1"
	chroot "$root" su - ann -c "cd perch && export CC=clang-22 && $1" </dev/null
}

case ${1:-} in
12) suite=bookworm ;;
13) suite=trixie ;;
testing) suite=testing ;;
--help | -h) usage 0 ;;
*) usage 2 >&2 ;;
esac

# Run this script again, in namespaces of its own for mounts and processes.
if [ -z "${PERCH_FRESH:-}" ]; then
	[ "$(id -u)" = 0 ] || fail "needs root; run it with sudo"
	command -v debootstrap >/dev/null ||
		fail "there is no debootstrap; apt-get install debootstrap"
	command -v micromamba >/dev/null ||
		fail "there is no micromamba, which fetches CMake from conda-forge"
	PERCH_FRESH=$(mktemp -d "${TMPDIR:-/var/tmp}/perch-debian-XXXXXX")
	export PERCH_FRESH
	child=""
	trap clean EXIT
	trap 'exit 130' INT TERM HUP
	unshare --mount --pid --fork tests/install/debian/run.sh "$@" &
	child=$!
	code=0
	wait "$child" || code=$?
	child=""
	exit "$code"
fi
root=$PERCH_FRESH

echo "== install $suite"
# Use the mirror and the settings of this machine's apt.
mirror=$(apt-get indextargets --format '$(REPO_URI)' \
	'Created-By: Packages' 'Label: Debian' | head -n 1)
log=$(debootstrap --include=sudo "$suite" "$root" ${mirror:+"$mirror"} 2>&1) ||
	fail "debootstrap failed: $log"
chmod 755 "$root"
apt-config dump Acquire >"$root/etc/apt/apt.conf"
cat >"$root/etc/hosts" <<END
127.0.0.1 localhost
127.0.1.1 $(cat "$root/etc/hostname")
::1 localhost ip6-localhost ip6-loopback
END
mount --rbind /dev "$root/dev"
mount --rbind /sys "$root/sys"
mount -t proc proc "$root/proc"

# Debian's installer also enables the security archive. Only that archive has
# Clang 22 for Debian 12.
security=$(apt-get indextargets --format '$(REPO_URI)' \
	'Created-By: Packages' 'Label: Debian-Security' | head -n 1)
echo "deb ${security:-http://security.debian.org/debian-security} $suite-security main" \
	>>"$root/etc/apt/sources.list"
chroot "$root" apt-get -qq update

# Debian's own GCC and CMake are too old.
chroot "$root" apt-get -qq install --no-install-recommends clang-22 gcc >/dev/null
micromamba create --quiet --yes --prefix "$root/opt/cmake" \
	--relocate-prefix /opt/cmake --override-channels -c conda-forge cmake=4.4
ln -s /opt/cmake/bin/cmake /opt/cmake/bin/ctest "$root/usr/local/bin"

chroot "$root" useradd --create-home --shell /bin/bash ann
echo "ann ALL=(ALL) NOPASSWD: ALL" >"$root/etc/sudoers.d/ann"
mkdir "$root/home/ann/perch"
tar -c --exclude=./build . | tar -x -C "$root/home/ann/perch"
chroot "$root" chown -R ann: /home/ann/perch

shift
if [ $# -gt 0 ]; then
	run "$*"
else
	run "run/cluster.sh --seconds 20"
	run run/test.sh
fi
