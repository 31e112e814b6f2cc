#!/bin/sh
# Make the Debian packages and install them into a temporary directory, as an
# ordinary user. Check the manual, the completion and the first commands of the
# README, and that the programs accept the installed settings.
#
#   package.sh BUILD
#
# test: all no_sanitizer seconds=120 needs=web,mqtt,airway,qr,etcd,openssl
# test: guards=run/package,run/package.sh,run/conf,run/cmake,CMakeLists.txt,run/cluster,run/site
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
trap 'as_user "$root/usr/bin/perch-cluster" down 2>/dev/null || true; rm -rf "$root"' EXIT
PATH=$PATH:/usr/sbin # dpkg needs ldconfig

fail() {
	echo "package: $1" >&2
	exit 1
}

# Run a command with only the installed Perch. The home folder needs quotes.
as_user() {
	env -i -C "$root" HOME="$root/Ann's home" PATH="$root/usr/bin:$root/usr/sbin:/usr/bin:/bin" "$@"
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

"$("$source/run/python.sh")" -B - "$source/tests/source" "$root" <<'END' || fail "dead links"
import os, sys
sys.path.append(sys.argv[1])
from documents import Path, links
pages = [page.resolve() for page in Path(sys.argv[2], "usr/share/doc").rglob("*.md")]
found = [(page, link[1]) for page in pages for link in links(str(page), page.read_text("utf-8"))]
assert len(found) > 1000
sys.exit("\n".join(f"{page}: {to}" for page, to in found if not os.path.exists(to)) or None)
END

for page in "$root"/usr/share/man/man*/*; do
	name=$(zcat "$page" | sed -n '/^.SH NAME/{n;s/\\//g;s/ - .*//p}')
	[ "$name" = "$(basename "${page%.*.gz}")" ] || fail "$page has the name '$name'"
done
for program in "$root"/usr/bin/* "$root"/usr/sbin/*; do
	name=${program##*/}
	for file in "man/man[18]/$name.?.gz" "bash-completion/completions/$name" \
		"zsh/vendor-completions/_$name"; do
		find "$root/usr/share" -path "*/$file" | grep -q . || fail "it lacks $file"
	done
done
for name in perch-cluster perch-setup; do
	for word in -h help version --version; do
		as_user $name $word | grep -Eq "^(Usage: $name|perch [0-9])" || fail "$name $word fails"
	done
done
as_user perch-cluster help cut | grep -q -- --neighbours || fail "help cut lacks its option"

# Each row has a command line, and what bash offers for its last word.
while IFS=: read -r line wanted; do
	# shellcheck disable=SC2016,SC2086
	offered=$(bash -c 'COMP_WORDS=("$@") COMP_CWORD=$(($# - 1)); compopt() { echo files; }
		. "$0/$1"; "_$1" "$1" "${@: -1}" "${@: -2:1}"; printf %s "${COMPREPLY[*]}"' \
		"$root/usr/share/bash-completion/completions" $line)
	[ "$offered" = "$wanted" ] || fail "bash completes '$line' with '$offered'"
done <<END
perch-wallet rese:reserve reservation reset-nodes
perch-wallet help imp:import-schedule import-ports
perch-wallet reserve --max-p:--max-price
perch-wallet reserve --config a:files
perch-wallet reserve --port a:
perch-wallet key new a:files
perch-node --topology = m:mesh
perch-cluster cut --n:--neighbours
perch-cluster up --topology m:mesh
END

# Three pages show the same three commands, which make a booking.
first_commands() {
	sed 's/^ *//' "$source/$1" | grep -xA2 'perch-cluster up'
}
for page in README.ja.md operating/install.md tutorials/start.md; do
	[ "$(first_commands run/docs/$page)" = "$(first_commands README.md)" ] ||
		fail "$page has other first commands than the README"
done
as_user bash -ec "$(first_commands README.md)" >"$root/log" && grep -qx reserved "$root/log" ||
	fail "the first commands make no booking: $(cat "$root/log")"
as_user sh -ec "$(grep '^  export ' "$root/log"); perch-wallet history" | grep -q confirmed ||
	fail "the printed line does not set PERCH_CONFIG"
as_user perch-cluster down
as_user perch-cluster --nodes 1 --seconds 1 >"$root/log" 2>&1 && grep -q /desk/ "$root/log" &&
	! grep -E '^perch-cluster:|run/cluster' "$root/log" || fail "the demo: $(cat "$root/log")"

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
for library in python3 iproute2 libzmq5 libsodium23 libleveldb1d libmicrohttpd12 \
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
