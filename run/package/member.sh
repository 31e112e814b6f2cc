#!/bin/sh
# Run one member of the network of compose.yaml, in its container.
#
# usage:
#   perch-member run     join the network at the first start; run the program
#   perch-member check   exit with 0 if the member does its work
#
# PERCH_MEMBER has the member's kind and name, like "node blue". The authority
# also gets PERCH_NETWORK, the list for perch-wallet new-network.
#
# A member makes its key in its own volume, and offers the public key in /offer,
# which the authority reads as /offers/NAME. When all offers are there, the
# authority writes the genesis and the settings to /network. Two rules make each
# start safe, also after a crash:
#
# - A key has the name unused.key, and is on offer, until the member is ready to
#   use it. Only such a key gets `perch-node init`. The two marks are in two
#   volumes, so a volume that was rolled back does not get it again.
# - A member withdraws its offer before it runs. So no second genesis can be
#   written while one member has its volume.
set -eu
case ${1:-} in
--help | -h | help) exec sed '1d;/^[^#]/,$d;s/^# \{0,1\}//' "$0" ;;
--version | -V | version) exec perch-wallet --version ;;
esac
cd /var/lib/perch
kind=${PERCH_MEMBER%% *} name=${PERCH_MEMBER##* }
case $kind in
node | evaluator) file=$kind ;;
port) file=controller ;;
page) file=web ;;
*) file=$name ;;
esac
made=/network/files
health=/dev/shm/controller.health
guide=run/docs/operating/containers.md#a-volume-is-lost

# await PATH TEXT: wait until a file exists, or the genesis.
await() {
	[ -e "$1" ] || [ -e $made ] ||
		echo "$name waits for $2. If that lasts, see $guide"
	until [ -e "$1" ] || [ -e $made ]; do sleep 0.2; done
}

public_key() {
	sed -n 's/^public //p' "$1"
}

# has_key FILE KEY: succeed if the file has the public key of this key file.
has_key() {
	grep -qs "$(public_key "$2")" "$1"
}

offer_key() {
	perch-wallet key show --key unused.key >/offer/draft
	sync -f /offer
	mv /offer/draft /offer/key
	sync -f /offer
}

write_network() {
	echo "$PERCH_NETWORK" | sed 's/#.*//' | awk 'NF && $1 != "network" {
		$0 = $0 " key=/offers/" $2 "/key" } { print }' >network.list
	sed -n 's|.* key=/offers/||p' network.list | while read -r offer; do
		await "/offers/$offer" "the key of ${offer%/key}"
	done
	[ ! -e $made ] || return 0 # from a backup

	perch-wallet new-network network.list --out $made >network.txt
	sed -n '/^This network has/,/^$/p' network.txt
	echo "$name has written the genesis"
}

# take_settings KEY: copy the genesis and the settings into the member's volume.
# The settings come last, because they mark the copy as complete.
take_settings() {
	await $made "the genesis"
	if [ ! -e "$made/$name" ]; then # an exit would restart it for ever
		echo "this network began without $name, so $name does" \
			"nothing; remove this service from compose.yaml"
		exec sleep infinity
	fi

	sync -f $made
	cp "$made/$name/genesis.zpl" .
	cp "$made/$name/$file.conf" draft.conf

	if ! has_key genesis.zpl "$1"; then
		echo "the genesis has another key for $name. The authority" \
			"must enrol $(public_key "$1"), if it has not: see $guide"
		[ "$kind" != node ] || printf '%s = "tcp://*:%d"\n' \
			request 7001 publish 7002 listen 7003 >>draft.conf
	fi
	sync -f .
	mv draft.conf "$file.conf"
}

join() {
	[ -e unused.key ] || perch-wallet key new --out unused.key
	[ -e $made ] || offer_key
	[ "$kind" != authority ] || write_network
	take_settings unused.key
	if [ "$kind" = node ] && has_key /offer/key unused.key &&
		has_key genesis.zpl unused.key; then
		perch-node init --config node.conf --key unused.key
	fi

	rm -f /offer/key
	sync -f /offer
	mv unused.key "$file.key"
	sync -f .
}

run() {
	[ -e "$file.key" ] || join
	if [ ! -e "$file.conf" ]; then # the key is from a backup
		rm -f /offer/key
		take_settings "$file.key"
	fi

	case $kind in
	node | evaluator | page) exec "perch-$file" --config "$file.conf" ;;
	port) exec perch-controller --config "$file.conf" --health-file $health ;;
	*) exec sleep infinity ;; # people run a wallet here, with `exec`
	esac
}

check() {
	case $kind in
	node) # For a node without progress, the table has the cause as its role.
		report=$(perch-observer --status --config node.conf) || true
		echo "$report" | grep -E "^$name +(leader|follower|voter|miner) " &&
			! echo "$report" | grep "nothing becomes final"
		;;
	evaluator)
		perch-wallet inquire --config evaluator.conf --timeout 5s \
			--evaluator "$(public_key evaluator.key)@tcp://127.0.0.1:7100"
		;;
	port) find $health -newermt '10 seconds ago' | grep . ;;
	page)
		timeout 5 bash -c 'exec 3<>/dev/tcp/127.0.0.1/8080
			printf "GET /healthz HTTP/1.0\r\n\r\n" >&3; cat <&3' |
			grep '"status":"ok"'
		;;
	*) perch-wallet inquire --config "$file.conf" --timeout 5s ;;
	esac
}

case ${1:-} in
run) run ;;
check) check ;;
*)
	echo "usage: perch-member run|check" >&2
	exit 2
	;;
esac
