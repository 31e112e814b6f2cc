#!/bin/bash
# Write the files of a cluster: keys, genesis, settings, and cluster.json, which
# describes the cluster to scripts. run/cluster.sh includes this file; it is
# not a command.
# shellcheck disable=SC2154 # variables of cluster.sh

# make_key NAME: create a key unless it exists.
make_key() {
	[ -f "$dir/keys/$1.key" ] ||
		"$bin/perch-wallet" key new --out "$dir/keys/$1.key" \
			>/dev/null || fail "no key for $1"
}

# key_of NAME: print the public key, 64 hex digits.
key_of() {
	local word value
	while read -r word value; do
		[ "$word" != public ] || echo "$value"
	done <"$dir/keys/$1.key"
}

# curve_of NAME: print the CURVE key that is derived from the public key.
curve_of() {
	"$bin/perch-wallet" key show --key "$dir/keys/$1.key" --json |
		sed 's/.*"curve": *"\([0-9a-f]*\)".*/\1/'
}

# write_port NAME LATITUDE LONGITUDE PAD...
write_port() {
	local name=$1 latitude=$2 longitude=$3 pad
	shift 3
	echo "    $name"
	echo "        controller = $(key_of "$name")"
	echo "        latitude = $latitude"
	echo "        longitude = $longitude"
	echo "        pads"
	for pad; do echo "            $pad"; done
}

write_rules() {
	echo "pow"
	echo "    interval = ${interval:-2s}"
	echo "    bits = ${bits:-1e010000}"
}

write_genesis() {
	local name port=$port_base
	echo "#   The network of this cluster; its hash is the network id."
	echo "perch"
	echo "    name = demo"
	echo "    time = $(date -u +%Y-%m-%dT%H:%M:%SZ)"
	echo "    observers = anyone"
	echo "    max-faulty = ${max_faulty:-0}"
	echo "chains"
	case $engine in
	compare) printf '    %s\n' "main = raft" "side = pow" ;;
	*) echo "    main = $engine" ;;
	esac
	case $engine in pow | compare) write_rules ;; esac
	echo "authority"
	echo "    authority"
	echo "        key = $(key_of authority)"
	echo "nodes"
	for name in $(node_names); do
		echo "    $name"
		echo "        key = $(key_of "$name")"
		echo "        request = \"tcp://127.0.0.1:$port\""
		echo "        publish = \"tcp://127.0.0.1:$((port + 1))\""
		echo "        peer = \"tcp://127.0.0.1:$((port + 2))\""
		port=$((port + 3))
	done
	echo "ports"
	write_port haneda 35.5494 139.7798 A B
	write_port kansai 34.4347 135.2440 A B C
	write_port naha 26.1958 127.6460 A
	echo "operators"
	for name in alice bob; do
		echo "    $name"
		echo "        key = $(key_of $name)"
		echo "        quota = 100000"
	done
	echo "        tier = 3"
	echo "observers"
	echo "    evaluator"
	echo "        key = $(key_of evaluator)"
}

write_json() {
	local name port=$port_base comma="" chain=$engine
	[ "$engine" != compare ] || chain=raft
	echo "{\"network\": \"$(sha_of_network)\", \"engine\": \"$chain\","
	echo " \"nodes\": ["
	for name in $(node_names); do
		printf '%s  {"name": "%s", "key": "%s",\n' "$comma" "$name" \
			"$(key_of "$name")"
		printf '   "request": "tcp://127.0.0.1:%d",\n' "$port"
		printf '   "publish": "tcp://127.0.0.1:%d",\n' $((port + 1))
		printf '   "curve": "%s"}' "$(curve_of "$name")"
		comma=$',\n'
		port=$((port + 3))
	done
	echo "],"
	echo " \"evaluator\": {\"key\": \"$(key_of evaluator)\","
	echo "   \"request\": \"tcp://127.0.0.1:$port\"},"
	printf ' "ports": [{"name": "haneda", "pads": ["A", "B"],\n'
	printf '   "controller": "%s"},\n' "$(key_of haneda)"
	printf '  {"name": "kansai", "pads": ["A", "B", "C"],\n'
	printf '   "controller": "%s"},\n' "$(key_of kansai)"
	printf '  {"name": "naha", "pads": ["A"],\n'
	printf '   "controller": "%s"}],\n' "$(key_of naha)"
	echo " \"wallets\": [\"alice\", \"bob\"],"
	echo " \"genesis\": \"$dir/genesis.zpl\"}"
}

# The network id is the BLAKE2b-256 of the genesis file.
sha_of_network() {
	b2sum -l 256 <"$dir/genesis.zpl" | cut -d' ' -f1
}

# print_wallet NAME [SETTING...]: print the settings of perch-wallet for the key
# of NAME.
print_wallet() {
	local timeout=10s
	[ "$engine" != pow ] || timeout=2m # final needs more blocks
	cat <<END
genesis = "$dir/genesis.zpl"
key = "$dir/keys/$1.key"
evaluator = "$(key_of evaluator)@tcp://127.0.0.1:$((port_base + 3 * nodes))"
timeout = $timeout
END
	shift
	[ $# = 0 ] || printf '%s\n' "$@"
}

# With the driver sim, the controllers share one simulation of pads and aircraft,
# in DIR/world.
print_controller() {
	cat <<END
port = $1
genesis = "$dir/genesis.zpl"
key = "$dir/keys/$1.key"
evaluator = "$(key_of evaluator)@tcp://127.0.0.1:$((port_base + 3 * nodes))"
END
	[ "$controllers" = sim ] || {
		print_mqtt "$1"
		return
	}
	cat <<END
driver = sim
sim-world = "$dir/world"
sim-speed = ${speed:-20}
${faults:+sim-faults = "$faults"}
END
}

# write_clients CHAIN: write the settings of the wallets, and of the controllers,
# the pilots and the traffic, if this cluster shall have them.
#
# The pilots alice and bob fly between the ports again and again. Bob's tier lets
# him displace reservations of lower tiers. Alice declares an emergency in every
# fifth flight.
write_clients() {
	local name conf="$dir/conf" way=()
	for name in alice bob authority "${ports[@]}"; do
		print_wallet "$name" >"$dir/wallets/$name.conf" || return
	done
	for name in traffic pilot_alice pilot_bob "${ports[@]}" docks broker; do
		rm -f "$conf/$name.conf"
	done
	[ "${traffic:-0}" = 0 ] ||
		print_wallet alice "rate = $traffic" \
			"other = \"$dir/keys/bob.key\"" \
			>"$conf/traffic.conf" || return
	[ -n "$controllers" ] || return 0
	[ "$controllers" = sim ] || write_docks || return
	for name in "${ports[@]}"; do
		print_controller "$name" >"$conf/$name.conf" || return
	done
	[ "$command" = demo ] || return 0
	# A DJI dock receives only an aircraft that has started in one.
	[ "$controllers" != dji,iso5491 ] || way=("from = haneda" "to = kansai")
	print_wallet alice "again = yes" "for = 90s" "emergency = 20" "${way[@]}" \
		>"$conf/pilot_alice.conf" &&
		print_wallet bob "again = yes" "for = 90s" "tier = 3" "${way[@]}" \
			>"$conf/pilot_bob.conf"
}

# Write DIR/control, which runs a command of cluster.sh for this cluster. The
# web page uses it.
write_control() {
	printf '#!/bin/bash\nPERCH_BIN=%q exec %q "$@" --dir %q\n' \
		"$bin" "$root/run/cluster.sh" "$dir" >"$dir/control" &&
		chmod +x "$dir/control"
}

# Only the page's address has the token, so no other page can stop nodes.
print_web() {
	cat <<END
genesis = "$dir/genesis.zpl"
listen = "127.0.0.1:$((port_base + 3 * nodes + 2))"
control = "$dir/control"
token = $(od -An -N8 -tx8 /dev/urandom | tr -d ' ')
END
}

print_observer() {
	cat <<END
genesis = "$dir/genesis.zpl"
END
	[ -z "$web" ] || echo "page = \"$(web_address)\""
}

# Print the address of the page.
web_address() {
	sed -n 's|^listen = "\(.*\)"|http://\1/|p; s|^token = |#|p' \
		"$dir/conf/web.conf" | paste -sd ''
}

# listen_port NAME: print the TCP port of web or airway.
listen_port() {
	sed -n 's|^listen = ".*:\(.*\)"|\1|p' "$dir/conf/$1.conf"
}

# Write the settings of perch-airway, and the secret that signs its tokens. The
# relay has the same port, but at other addresses.
write_airway() {
	local name controller_keys=()
	for name in "${ports[@]}"; do controller_keys+=("$dir/keys/$name.key"); done
	rm -f "$dir/conf/airway.conf"
	[ -n "$airway" ] || return 0
	[ -s "$dir/keys/airway.jwk" ] ||
		printf '{"kty": "oct", "k": "%s"}\n' \
			"$(head -c 48 /dev/urandom | basenc --base64url)" \
			>"$dir/keys/airway.jwk" || return
	cat >"$dir/conf/airway.conf" <<END || return
genesis = "$dir/genesis.zpl"
data = "$dir/data/airway"
listen = "127.0.0.1:$((port_base + 3 * nodes + 1))"
company = "alice=$dir/keys/alice.key"
company = "bob=$dir/keys/bob.key"
owner = alice
# Alice is also the airway's operator, and Bob lets her withdraw his flights.
rescind = "bob=alice"
no-outside-ports = yes
$(printf 'controller = "%s"\n' "${controller_keys[@]}")
jwt-keys = "$dir/keys/airway.jwk"
jwt-issuer = demo
jwt-audience = airway
END
	[ -f "$dir/conf/broker.conf" ] || return 0
	# The simulated ISO 5491 ports have ids of their own, and send telemetry.
	{
		print_broker
		places_of iso5491 |
			sed -E 's|(.+)/(.+)|port-id = "\1-\2=\1/\2"|'
	} >>"$dir/conf/airway.conf"
}

# Print a first call of perch-airway, with a token of alice that is valid for a
# day. No file has the token.
print_airway_call() {
	python3 - "$dir/keys/airway.jwk" "$(listen_port airway)" <<'END'
import base64, hmac, json, sys, time
def text(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")
secret = base64.urlsafe_b64decode(json.load(open(sys.argv[1]))["k"])
signed = ".".join(text(json.dumps(part).encode()) for part in (
    {"alg": "HS256"}, {"iss": "demo", "aud": "airway", "operator_id": "alice",
                       "exp": int(time.time()) + 86400}))
print("  curl http://127.0.0.1:%s/asset/api/droneport/info/list -H "
      "'Authorization: Bearer %s.%s'" % (sys.argv[2], signed, text(
          hmac.digest(secret, signed.encode(), "sha256"))))
END
}

# Prepare an etcd for this cluster. Its port stays the same.
make_etcd() {
	local program port
	program=$(command -v etcd) ||
		fail "there is no etcd; run/setup.sh etcd installs it. Or" \
			"give the address of one with --etcd"
	[ -f "$dir/etcd/port" ] || {
		mkdir -p "$dir/etcd" && ln -s "$program" "$dir/etcd/perch-etcd" &&
			free_ports 1 >"$dir/etcd/port" || unwritable
	}
	read -r port <"$dir/etcd/port"
	etcd=http://127.0.0.1:$port
}

write_confs() {
	local name before="$dir/conf/${names[0]}.conf"
	[ -n "$etcd" ] || [ ! -f "$before" ] ||
		etcd=$(sed -n 's/^etcd = "\(.*\)"/\1/p' "$before")
	[ "$engine" != etcd ] || [ -n "$etcd" ] || etcd=new
	[ "$etcd" != new ] || make_etcd
	for name in $(node_names); do
		cat >"$dir/conf/$name.conf" <<END || unwritable
genesis = "$dir/genesis.zpl"
key = "$dir/keys/$name.key"
data = "$dir/data/$name"
topology = $topology
mine = ${mine:-always}
miners = ${miners:-1}
END
		[ -z "$etcd" ] ||
			echo "etcd = \"$etcd\"" >>"$dir/conf/$name.conf" ||
			unwritable
		[ -z "$chaos" ] || write_wires "$name" \
			>>"$dir/conf/$name.conf" || unwritable
	done
	cat >"$dir/conf/evaluator.conf" <<END || unwritable
genesis = "$dir/genesis.zpl"
key = "$dir/keys/evaluator.key"
data = "$dir/data/evaluator"
request = "tcp://127.0.0.1:$((port_base + 3 * nodes))"
END
	write_control || unwritable
	rm -f "$dir/conf/web.conf" "$dir/conf/observer.conf"
	(
		umask 077 # both files have the token
		[ -z "$web" ] || print_web >"$dir/conf/web.conf" &&
			print_observer >"$dir/conf/observer.conf"
	) || unwritable
	write_clients || unwritable
	write_airway || unwritable
}

# Write all files of a new cluster. cluster.made is the last one: a directory
# without it has no cluster.
make_cluster() {
	local name
	mkdir -p "$dir"/{keys,conf,data,wallets,logs,pids} ||
		unwritable
	chmod 700 "$dir/keys"
	for name in $(node_names) evaluator alice bob authority \
		"${ports[@]}"; do
		make_key "$name"
	done
	write_genesis >"$dir/genesis.zpl" || unwritable
	for name in $(node_names); do
		"$bin/perch-node" init --genesis "$dir/genesis.zpl" \
			--key "$dir/keys/$name.key" --data "$dir/data/$name" ||
			fail "no directory for $name"
	done
	write_json >"$dir/cluster.json" &&
		! grep -q 'key = $' "$dir/genesis.zpl" &&
		echo "$nodes $port_base $engine" >"$dir/cluster.made" || unwritable
}
