#!/bin/sh
# Unpack Debian's arm64 libraries into build/arm64/root, for the cross compiler
# and QEMU. `run/setup.sh arm64` calls this script with a list of packages. If the
# list has not changed since the last call, the script does nothing.
#
# The libraries are not installed on this machine, because apt would then remove
# the native libczmq-dev and upgrade the C library. The script uses apt only to
# download them, with a separate state directory, and does not need root.
#
# usage:
#   run/sysroot.sh PACKAGE...   unpack each PACKAGE whose name matches lib*-dev,
#                               with its dependencies
set -eu
cd "$(dirname "$0")/.."

usage() {
	sed '1d;/^[^#]/,$d;s/^# \{0,1\}//' "run/sysroot.sh"
	exit "$1"
}
case ${1:-} in
--help | -h) usage 0 ;;
"" | -*) usage 2 >&2 ;;
esac
libraries=$(printf '%s\n' "$@" | grep '^lib.*-dev$' | xargs)
[ -n "$libraries" ] || usage 2 >&2
root=$PWD/build/arm64/root
[ "$libraries" != "$(cat "$root/libraries" 2>/dev/null)" ] || exit 0

echo "setup: unpacking for arm64: $libraries"
state=$root/apt
rm -rf "$root"
mkdir -p "$state/lists/partial" "$state/archives/partial" "$root/usr/lib" \
	"$root/DEBIAN"
ln -s usr/lib "$root/lib"
: >"$state/status"
# The hooks of this machine's apt would change this machine's files.
cat >"$state/apt.conf" <<END
#clear APT::Architectures;
#clear APT::Update;
APT::Architecture "arm64";
APT::Architectures "arm64";
Dir::Cache "$state";
Dir::State "$state";
Dir::State::status "$state/status";
Debug::NoLocking "true";
END

# Run apt-get. Print its output only if it fails.
apt() {
	log=$(apt-get -qq -c "$state/apt.conf" "$@" 2>&1 </dev/null) || {
		echo "$log" >&2
		echo "run/sysroot.sh: apt-get cannot download the arm64 packages; check" \
			"that the sources in /etc/apt provide this architecture" >&2
		exit 1
	}
}

apt update
# shellcheck disable=SC2086
apt install --download-only --no-install-recommends $libraries
for package in "$state"/archives/*.deb; do
	dpkg-deb --fsys-tarfile "$package" |
		tar -x --keep-directory-symlink -C "$root"
	# dpkg-shlibdeps finds the package of a library in these two files.
	for file in shlibs symbols; do
		dpkg-deb --info "$package" $file >>"$root/DEBIAN/$file" \
			2>/dev/null || :
	done
done
# An absolute link would lead to this machine's files.
find "$root" -lname '/*' | while read -r link; do
	ln -sfn "$root$(readlink "$link")" "$link"
done
rm -r "$state"
echo "$libraries" >"$root/libraries"
