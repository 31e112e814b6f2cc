#!/bin/sh
# Reserve a pad with the client of each language in this folder, on real nodes at
# 127.0.0.1, at localhost and at [::1]. Each client must also report an invalid
# endpoint and an invalid key.
#
# usage:
#   schemas/examples/run.sh                all languages
#   schemas/examples/run.sh LANGUAGE...    cpp cs go java lua mjs php pl py rb rs
#
# It installs the packages that they need, from Debian 12 and npm. The first lines
# of each client name them. Exit codes: 0 all clients pass, 1 a client fails,
# 2 wrong usage.
set -eu
cd "$(dirname "$0")/../.."
root=$PWD
export PERCH_BIN="${PERCH_BIN:-$root/build/release/bin}"

fail() {
	echo "schemas/examples/run.sh: $1" >&2
	exit "${2:-1}"
}

# line WORD LANGUAGE: print what follows "WORD:" in the first lines of a client.
line() {
	sed -n "1,/^\$/s/^[^a-z]*$1: *//p" "$root/schemas/examples/client.$2"
}

# Install those of these Debian packages that are missing.
install() {
	missing=""
	for package; do # npm can also come with the package nodejs
		[ -x "/usr/bin/$package" ] || dpkg-query -W -f '${db:Status-Status}\n' "$package" 2>&1 |
			grep -qx installed || missing="$missing $package"
	done
	[ -n "$missing" ] || return 0
	[ "$(id -u)" = 0 ] || fail "packages are missing; sudo apt-get install$missing"
	echo "install$missing"
	export DEBIAN_FRONTEND=noninteractive
	# shellcheck disable=SC2086
	{ apt-get update && apt-get install -y --no-install-recommends $missing; } \
		>apt.log 2>&1 || fail "apt-get failed: $(tail -n 5 apt.log)"
}

build() {
	sh -ec "$(line build "$1")" >build.log 2>&1 || {
		cat build.log >&2
		return 1
	}
}

# describe INDEX: print the endpoint and the key of a node, and the network's id.
describe() {
	/usr/bin/python3 -c '
import json, sys
cluster = json.load(open("cluster/cluster.json"))
node = cluster["nodes"][int(sys.argv[1])]
print(node["request"], node["key"], cluster["network"])' "$1"
}

# reserve LANGUAGE NODE: run a client, and look its reservation up in the ledger.
reserve() {
	start=$((start + 600))
	# shellcheck disable=SC2046,SC2086
	$(line run "$1") $2 cluster/keys/alice.key "${start}000" >result || return 1
	cat result
	tries=0
	until "$PERCH_BIN/perch-wallet" history "$(sed 's/.* //' result)" \
		--config cluster/wallets/alice.conf >history 2>&1; do
		tries=$((tries + 1)) # the evaluator may still lack the last block
		[ $tries -lt 50 ] || {
			cat history >&2
			return 1
		}
		sleep 0.1
	done
}

# rejects LANGUAGE NODE MESSAGE: run a client, which must fail with this message.
rejects() {
	# shellcheck disable=SC2046,SC2086
	if timeout 60 $(line run "$1") $2 cluster/keys/alice.key 0 >result 2>&1 ||
		! grep -q "$3" result; then
		cat result >&2
		return 1
	fi
}

case ${1:-} in
-*)
	sed '1d;/^[^#]/,$d;s/^# \{0,1\}//' schemas/examples/run.sh
	case $1 in --help | -h) exit 0 ;; *) exit 2 ;; esac
	;;
"") set -- cpp cs go java lua mjs php pl py rb rs ;;
esac
for language; do
	[ -f "schemas/examples/client.$language" ] ||
		fail "there is no client.$language; see --help" 2
done
if [ ! -x "$PERCH_BIN/perch-node" ]; then
	run/setup.sh programs >&2
	run/build.sh programs >&2
fi

dir=$(mktemp -d "${TMPDIR:-/tmp}/perch-languages-XXXXXX")
finish() {
	[ ! -d "$dir/cluster" ] || "$root/run/cluster.sh" down --dir "$dir/cluster" >&2
	rm -rf "$dir"
}
trap finish EXIT
trap 'exit 130' INT TERM HUP
cp schemas/examples/* "$dir"
cd "$dir"
# Use Debian's compilers, and the crates in its packages.
export PATH="/usr/bin:/bin:$PATH" GOCACHE="$dir/go-cache"
mkdir .cargo
cat >.cargo/config.toml <<'END'
source.crates-io.replace-with = "debian"
source.debian.directory = "/usr/share/cargo/registry"
END
# shellcheck disable=SC2046
install $(for language; do line needs "$language"; done)

"$root/run/cluster.sh" up --nodes 2 --engine bft --dir "$dir/cluster" >cluster.log ||
	fail "the nodes do not start: $(cat cluster.log)"
ipv4=$(describe 0) ipv6=""
if grep -qs '^0*1 ' /proc/net/if_inet6; then # move the second node to [::1]
	ipv6=$(describe 1 | sed 's/127.0.0.1/[::1]/')
	echo "request = \"${ipv6%% *}\"" >>cluster/conf/the_blue_sky.conf
	"$root/run/cluster.sh" restart the_blue_sky --dir "$dir/cluster" >cluster.log ||
		fail "the node at [::1] does not start: $(cat cluster.log)"
else
	echo "IPv6 is not tried: this machine lacks the address ::1" >&2
fi

start=$(date +%s) failed=""
for language; do
	if ! build "$language" || ! reserve "$language" "$ipv4"; then
		failed="$failed $language"
	elif [ -n "$ipv6" ] && ! reserve "$language" "$ipv6"; then
		failed="$failed $language (IPv6)"
	elif ! reserve "$language" "tcp://localhost:${ipv4##*:}"; then
		failed="$failed $language (host name)"
	elif ! rejects "$language" "${ipv4#tcp://}" "invalid endpoint 127.0.0.1:"; then
		failed="$failed $language (invalid endpoint)"
	elif ! rejects "$language" "${ipv4%?}x" "invalid key or network id"; then
		failed="$failed $language (invalid key)"
	fi
done
[ -z "$failed" ] || fail "these clients failed:$failed"
