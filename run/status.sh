#!/bin/bash
# Find the running cluster and its leader, and report its problems.
# run/cluster.sh includes this file; it is not a command.
# shellcheck disable=SC2154 # variables of cluster.sh

# Print the directories of all clusters that run the programs in $bin, and that
# this user may change.
running_clusters() {
	local file arguments argument
	for file in /proc/[0-9]*/cmdline; do
		mapfile -d '' arguments <"$file"
		[[ ${arguments[0]:-} == "$bin"/perch-* ]] || continue
		for argument in "${arguments[@]:1}"; do
			argument=${argument%/conf/*.conf}
			[ ! -w "$argument/cluster.made" ] || echo "$argument"
		done
	done 2>/dev/null | sort -u
}

# Set $dir to the only running cluster, unless --dir names one.
find_cluster() {
	local found options
	[ -z "$dir" ] || return 0
	mapfile -t found < <(running_clusters)
	[ ${#found[@]} != 0 ] || fail "no cluster runs; start one with" \
		"run/cluster.sh, or name a stopped one with --dir DIR"
	options=$(printf ' or --dir %s' "${found[@]}")
	[ ${#found[@]} = 1 ] ||
		wrong "${#found[@]} clusters run; add ${options# or }"
	dir=${found[0]}
}

observe() {
	"$bin/perch-observer" --config "$dir/conf/observer.conf" --status "$@"
}

# Print the name of the leader. Wait while there is none, or while an old one
# does not know yet that it was replaced.
find_leader() {
	local roles leaders end=$((SECONDS + STOP_S))
	while [ $SECONDS -lt $end ]; do
		roles=$(observe --json 2>/dev/null |
			grep -o '"name":"[^"]*","up":true,"role":"[a-z]*"')
		[[ $roles != *'"miner"'* && $roles != *'"voter"'* ]] ||
			wrong "with this engine, no node leads; name one:" \
				"$(node_names | paste -sd ' ' -)"
		leaders=$(awk -F '"' '$10 == "leader" { print $4 }' <<<"$roles")
		[ "$(wc -w <<<"$leaders")" != 1 ] || {
			echo "$leaders"
			return
		}
		sleep 0.1
	done
	fail "no node leads; run/cluster.sh status has the reason"
}

# Replace the word leader in the command by the leader's name, and print it.
name_leader() {
	local i
	for i in "${!words[@]}"; do
		[ "${words[i]}" = leader ] || continue
		words[i]=$(find_leader) || exit
		say "the leader is ${words[i]}"
	done
}

# Print each problem with its fix. $1 is the observer's report.
problems() {
	local name all silent=() ended=() option=${given:+ --dir $given}
	mapfile -t all < <(everyone)
	for name in "${all[@]}"; do
		if ! pid_of "$name" >/dev/null; then
			ended+=("$name")
			[ ! -f "$dir/pids/$name" ] || echo "$name ended by" \
				"itself: $(tail -n 1 "$dir/logs/$name.log")"
		elif grep -qE "^$name +down |\"$name\",\"up\":false" <<<"$1"; then
			silent+=("$name")
		fi
	done
	[ ${#ended[@]} != ${#all[@]} ] || ended=(all)
	[ ${#ended[@]} = 0 ] || echo "not running: ${ended[*]}; start with:" \
		"run/cluster.sh restart ${ended[*]}$option"
	[ ${#silent[@]} = 0 ] || echo "no answer: ${silent[*]}; if it stays" \
		"so: run/cluster.sh restart ${silent[*]}$option"
	[ -z "$(rules_text)" ] || echo "links are cut or slow; repair them with:" \
		"run/cluster.sh heal$option"
}

# Report the state of the cluster on stdout, and its problems on stderr.
status() {
	local output code found
	output=$(observe $json)
	code=$?
	found=$(problems "$output")
	[ -n "$found" ] || [ $code = 0 ] ||
		found="run/docs/operating/monitor.md, Troubleshooting, has the fix"
	[ -n "$found" ] ||
		grep -qE '^[^ ]+ +(leader|miner|voter) |"role":"(leader|miner|voter)"' \
			<<<"$output" ||
		found="no node leads yet; the nodes elect one within seconds"
	if [ -n "$json" ] && [ -d "$dir/relay" ]; then
		output="{\"cuts\": [$(rules_json)], ${output#\{}"
	elif [ -z "$json" ]; then
		output=$(echo "$output" && rules_text)
	fi
	echo "$output"
	[ -z "$found" ] || echo "$found" >&2
	[ -z "$found" ] || [ $code != 0 ] || code=1
	exit $code
}
