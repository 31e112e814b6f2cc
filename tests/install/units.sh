#!/bin/sh
# Check that systemd accepts the units of the Debian package, and that they are
# isolated. package.sh has made the package.
#
#   units.sh BUILD
#
# test: all no_sanitizer after=install_package needs=web,mqtt,airway,qr,etcd,openssl guards=run/package
set -eu
command -v systemd-analyze >/dev/null || {
	echo "skipped: there is no systemd-analyze; install Debian's systemd"
	exit 77
}
[ -d "$1/package" ] || {
	echo "skipped: install_package has made no package"
	exit 77
}
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT

fail() {
	echo "units: $1" >&2
	exit 1
}

mkdir -p "$root/usr/lib"
ln -s usr/lib "$root/lib"
dpkg-deb --fsys-tarfile "$1"/package/perch_*.deb |
	tar -x --keep-directory-symlink -C "$root"
cp /lib/systemd/system/*.target "$root/lib/systemd/system"
mkdir -p "$root/bin"
cp /bin/sh "$root/bin/sh" # the units use it
systemd-analyze --root="$root" --man=no verify perch-node.service \
	perch-evaluator.service perch-controller.service perch-web.service \
	perch-airway.service perch-notify@mail.service perch-backup.timer \
	perch-backup.service \
	>"$root/errors" 2>&1 &&
	[ ! -s "$root/errors" ] || {
	cat "$root/errors" >&2
	fail "systemd does not accept the units"
}
for name in node evaluator controller web airway notify@mail backup; do
	systemd-analyze --root="$root" --offline=true --threshold=25 \
		security "perch-$name.service" >"$root/errors" || {
		cat "$root/errors" >&2
		fail "perch-$name.service is less isolated than before"
	}
done
