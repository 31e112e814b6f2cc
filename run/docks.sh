#!/bin/bash
# Write the files for simulated DJI docks and ISO 5491 ports, and for their MQTT
# broker. run/cluster.sh includes this file; it is not a command.
# shellcheck disable=SC2154 # variables of cluster.sh

declare -A pads=([haneda]="A B" [kansai]="A B C" [naha]="A")

# dialect_of PORT: the ports take the words of --controllers in turn.
dialect_of() {
	local list i
	IFS=, read -ra list <<<"$controllers"
	for i in "${!ports[@]}"; do
		[ "${ports[i]}" != "$1" ] || echo "${list[i % ${#list[@]}]}"
	done
}

# places_of DIALECT: print PORT/PAD of each pad with such a device. The device
# is called PORT-PAD.
places_of() {
	local name pad
	for name in "${ports[@]}"; do
		[ "$(dialect_of "$name")" = "$1" ] || continue
		for pad in ${pads[$name]}; do echo "$name/$pad"; done
	done
}

print_broker() {
	echo "mqtt-broker = \"mqtt://127.0.0.1:$(<"$dir/mqtt/port")\""
}

# print_mqtt PORT: print the settings of a controller's driver.
print_mqtt() {
	local pad devices=""
	for pad in ${pads[$1]}; do devices+=",$pad:$1-$pad"; done
	echo "driver = mqtt"
	echo "dialect = $(dialect_of "$1")"
	print_broker
	echo "mqtt-devices = \"${devices#,}\""
	if [ "$(dialect_of "$1")" = dji ]; then
		echo "dji = \"$dir/mqtt/$1.json\""
		return
	fi
	cat <<END
iso5491-operator = demo
iso5491-utm = 00000000-0000-4000-8000-000000000001
iso5491-empty = EMPTY
iso5491-occupied = OCCUPIED
END
}

# print_routes PORT: the simulated dock fetches no file, and reads only its name.
print_routes() {
	local name comma=""
	echo '{"config": {"app_id": "1", "app_key": "demo", "app_license": "demo"},'
	printf ' "routes": {'
	for name in "${ports[@]}"; do
		printf '%s\n  "%s": {"url": "http://localhost/%s.kmz", "fingerprint": "0"}' \
			"$comma" "$name" "${name/$1/back}"
		comma=,
	done
	printf '},\n "docks": {%s}}\n' "$(places_of dji |
		sed 's|\(.*\)/\(.*\)|"&": "\1-\2"|' | paste -sd,)"
}

# The broker has the name of a link, so that pid_of finds it. Its port stays the
# same.
write_docks() {
	local program name
	program=$(PATH=$PATH:/usr/sbin command -v mosquitto) ||
		fail "there is no mosquitto; run/setup.sh docks installs it"
	[ -f "$dir/mqtt/port" ] || {
		mkdir -p "$dir/mqtt" && ln -sf "$program" "$dir/mqtt/perch-broker" &&
			free_ports 1 >"$dir/mqtt/port" || return
	}
	cat >"$dir/conf/broker.conf" <<END || return
listener $(<"$dir/mqtt/port") 127.0.0.1
allow_anonymous true
set_tcp_nodelay true
$([ "$(id -u)" != 0 ] || echo "user root")
END
	cat >"$dir/conf/docks.conf" <<END || return
$(print_broker)
docks = "$(places_of dji | tr / - | paste -sd,)"
ports = "$(places_of iso5491 | tr / - | paste -sd,)"
END
	for name in "${ports[@]}"; do
		print_routes "$name" >"$dir/mqtt/$name.json" || return
	done
}
