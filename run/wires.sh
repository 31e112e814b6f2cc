#!/bin/bash
# Cut, delay and heal the links between nodes. run/cluster.sh includes this
# file; it is not a command.
#
# A node connects to each other node at an address that only this pair uses.
# perch-relay (services/demo) listens there and forwards the bytes.
# DIR/relay/rules lists the links that it cuts or delays.
# shellcheck disable=SC2154 # variables of cluster.sh

# ---- up ----

# wire A B: print the relay's address for connections from node number A to node
# number B. Each pair has its own IP address. The port is the same for all.
wire() {
	echo "127.77.$1.$2:$((port_base + 3 * nodes + 1))"
}

# write_wires NAME: print the settings with which a node connects through the
# relay only.
write_wires() {
	local i=0 self=-1 name list=""
	for name in $(node_names); do
		[ "$name" != "$1" ] || self=$i
		i=$((i + 1))
	done
	i=0
	for name in $(node_names); do
		[ $i = $self ] || list+=" $name=tcp://$(wire $self $i)"
		i=$((i + 1))
	done
	echo "discover = command"
	[ -z "$list" ] || echo "peer = \"${list# }\""
}

# Print all links, for perch-relay: the two nodes, the relay's address, and the
# address of the second node.
write_links() {
	local i=0 j a b
	for a in $(node_names); do
		j=0
		for b in $(node_names); do
			[ $i = $j ] || echo "$a $b $(wire $i $j)" \
				"127.0.0.1:$((port_base + 3 * j + 2))"
			j=$((j + 1))
		done
		i=$((i + 1))
	done
}

# ---- cut, delay, heal ----

# Print the links to cut, so that a random network remains: a ring through all
# nodes, and more links as long as each node has $neighbours at most.
random_cuts() {
	# shellcheck disable=SC2046
	awk -v most="$neighbours" -v seed="${seed:-$RANDOM}" 'BEGIN {
		srand(seed)
		n = ARGC - 1
		for (i = 1; i <= n; i++) at[i] = i
		for (i = n; i > 1; i--) {
			j = int(rand() * i) + 1
			t = at[i]; at[i] = at[j]; at[j] = t
		}
		for (i = 1; i <= n; i++) join(at[i], at[i % n + 1])
		for (tries = 0; tries < 50 * n; tries++)
			join(int(rand() * n) + 1, int(rand() * n) + 1)
		for (i = 1; i <= n; i++) for (j = i + 1; j <= n; j++)
			if (!((i, j) in net)) print "cut", ARGV[i], ARGV[j]
	}
	function join(a, b) {
		if (a == b || (a, b) in net) return
		if (links[a] >= most || links[b] >= most) return
		net[a, b] = net[b, a] = 1
		links[a]++; links[b]++
	}' $(node_names)
}

# Print the links between these nodes and all others.
group_cuts() {
	local name other
	for name; do
		for other in $(node_names); do
			[[ " $* " == *" $other "* ]] || echo "cut $name $other"
		done
	done
}

new_rules() {
	case $command:${words[*]: -1} in
	heal:*) ;;
	delay:*) echo "${words[*]}" ;;
	cut:all) group_cuts "${words[@]:1:${#words[@]}-2}" ;;
	cut:cut) random_cuts ;;
	cut:*) echo "${words[*]}" ;;
	esac
}

# Keep only the last cut and the last delay of each link.
last_rules() {
	awk '{ link = $1 ($2 < $3 ? $2 " " $3 : $3 " " $2); rule[link] = $0 }
		END { for (link in rule) print rule[link] }' | sort
}

# Write the new rules, and wait until the relay applies them.
set_link_rules() {
	local pid rules="$dir/relay/rules" number end=$((SECONDS + STOP_S))
	[ -d "$dir/relay" ] || fail "the links of this cluster cannot be cut;" \
		"run down, and then up --chaos --dir $dir"
	pid=$(pid_of relay) || fail "the relay, which cuts the links, does not" \
		"run; start it with run/cluster.sh restart relay"
	number=$(head -n 1 "$rules" 2>/dev/null)
	number=$((${number:-0} + 1))
	{
		echo $number
		{
			[ "$command" = heal ] || tail -n +2 "$rules" 2>/dev/null
			new_rules
		} | last_rules
	} >"$rules.new" && mv "$rules.new" "$rules" || unwritable
	kill -HUP "$pid"
	until [ "$(cat "$dir/relay/applied" 2>/dev/null)" = $number ]; do
		[ $SECONDS -lt $end ] || fail "the relay does not answer; see" \
			"$dir/logs/relay.log"
		sleep 0.02
	done
}

# Print the rules as part of `status`.
rules_text() {
	[ ! -f "$dir/relay/rules" ] || tail -n +2 "$dir/relay/rules" |
		sed 's/^delay \(.*\) \(.*\) \(.*\)/slow: \1 - \2, \3 ms/
			s/^cut \(.*\) \(.*\)/cut: \1 - \2/'
}

rules_json() {
	[ ! -f "$dir/relay/rules" ] || sed -n \
		's/^cut \(.*\) \(.*\)/["\1", "\2"]/p' "$dir/relay/rules" |
		paste -sd, -
}
