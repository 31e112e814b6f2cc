#!/bin/sh
# Make the Debian packages and install them into a temporary directory, as an
# ordinary user. Check that the programs accept the installed settings.
#
#   package.sh BUILD
#
# test: all no_sanitizer seconds=70 needs=web,mqtt,airway,qr,etcd,openssl
# test: guards=run/package,run/package.sh,run/conf,run/cmake,CMakeLists.txt
set -eu
command -v dh >/dev/null && command -v help2man >/dev/null || {
	echo "skipped: there is no debhelper or help2man; run/setup.sh package"
	exit 77
}
build=$1
[ -f "$build/share/perch/check.html" ] || {
	echo "skipped: there is no verifier; run/verifier.sh builds it"
	exit 77
}
source=$(cd "$(dirname "$0")/../.." && pwd)
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
PATH=$PATH:/usr/sbin # dpkg needs ldconfig

fail() {
	echo "package: $1" >&2
	exit 1
}

"$source/run/package.sh" "$build" >/dev/null
mkdir -p "$root/var/lib/dpkg/info" "$root/var/lib/dpkg/updates" "$root/etc" \
	"$root/usr/lib"
ln -s usr/lib "$root/lib"
: >"$root/var/lib/dpkg/status"
# The directory has no other packages, so dpkg cannot check the dependencies.
# The lines below do.
dpkg --root="$root" --force-not-root --force-script-chrootless \
	--force-depends --log=/dev/null \
	-i "$build"/package/perch_*.deb "$build"/package/libperch-dev_*.deb \
	>"$root/log" 2>&1 || {
	cat "$root/log" >&2
	fail "dpkg does not install it"
}
for name in node evaluator controller web airway notify; do
	grep -q "^perch-$name:" "$root/etc/passwd" ||
		fail "there is no user perch-$name"
done

PERCH_BIN="" PYTHONPATH="$root/usr/share/doc/libperch-dev/schemas/python" \
	"$("$source/run/python.sh")" -B -c "import perch" || fail "its Python client does not work"

for page in run/docs/operating/recover.md schemas/protocol.md \
	examples/perch-arming.lua; do
	[ -f "$root/usr/share/doc/perch/$page" ] || fail "it lacks $page"
done

diff -r -x '*.licences' "$build/share/perch" "$root/usr/share/perch" ||
	fail "the pages are not where perch-web looks for them"
for notice in "Apache License" "GNU LESSER GENERAL" "Kentaro Fukuchi" \
	"Jeff Brown" "Frank Denis" "Built from zbar_" "Open Database License"; do
	grep -q "$notice" "$root/usr/share/doc/perch/copyright" ||
		fail "its copyright file lacks '$notice'"
done
tar -tf "$build"/package/perch_*_lgpl-sources.tar.gz qrencode/source/qrencode.c \
	zbar/source/zbar/scanner.c >/dev/null || fail "sources are missing"

dpkg-deb -f "$build"/package/perch_*.deb Recommends | grep -q libjs-leaflet ||
	fail "it does not recommend libjs-leaflet"
depends=$(dpkg-deb -f "$build"/package/perch_*.deb Depends)
for library in libzmq5 libsodium23 libleveldb1d libmicrohttpd12 \
	libutf8proc libcjson1 zlib1g; do
	case $depends in
	*"$library"*) ;;
	*) fail "it does not depend on $library" ;;
	esac
done

# Each program accepts all settings of the package: it reports only that its
# directory is missing. The test renames that directory, because Perch may be
# installed on this machine.
for name in node evaluator controller web airway; do
	sed 's|/var/lib/perch|/nowhere|' "$root/etc/perch/$name.conf" \
		>"$root/$name.conf"
	! "$root/usr/bin/perch-$name" --config "$root/$name.conf" \
		</dev/null 2>"$root/errors" || fail "perch-$name starts without a key"
	grep -q '^perch-[a-z]*: /nowhere-' "$root/errors" || {
		cat "$root/errors" >&2
		fail "perch-$name does not accept its settings"
	}
done
