#!/bin/sh
# Check that run/setup.sh installs servers only on request, starts none, and
# disables the services of new packages and no others. A model of apt stands in
# for the real one, so this installs nothing and needs no root.
set -eu
source=$(cd "$(dirname "$0")/../.." && pwd)
top=$(mktemp -d)
trap 'rm -rf "$top"' EXIT
export top

fail() {
	echo "setup: $1" >&2
	cat "$top/calls" "$top/out" >&2
	exit 1
}

# The copy looks for servers in this directory only.
mkdir "$top/run" "$top/bin"
sed "s|\$PATH:/usr/sbin|$top/bin|;s|-f \"/etc/|-f \"$top/etc/|" \
	"$source/run/setup.sh" >"$top/run/setup.sh"
cat >"$top/bin/model" <<'END'
#!/bin/sh
case ${0##*/}:$* in
id:*) echo 0 ;;
dpkg-query:-W*) sed 's/.*/installed &/' "$top/installed" ;;
dpkg-query:-L*) echo "/etc/init.d/$2 /lib/systemd/system/$2.service" ;;
apt-get:*install*)
	for word; do
		case $word in
		DPkg::Path=*) PATH=${word#*=} && PATH=${PATH%%:*}:$top/bin ;;
		-* | install) ;;
		*)
			echo "$word" >>"$top/installed"
			invoke-rc.d "$word" start
			deb-systemd-invoke start "$word"
			pg_createcluster --start
			;;
		esac
	done
	[ ! -e "$top/fails" ]
	;;
*) echo "${0##*/} $*" >>"$top/calls" ;;
esac
END
chmod +x "$top/bin/model" "$top/run/setup.sh"
for name in id dpkg-query apt-get invoke-rc.d deb-systemd-invoke \
	pg_createcluster update-rc.d systemctl; do
	ln -s model "$top/bin/$name"
done

# setup WORD PACKAGE: run setup.sh on a machine that has only this package.
setup() {
	echo "$2" >"$top/installed"
	: >"$top/calls"
	code=0
	PATH=$top/bin:$PATH "$top/run/setup.sh" "$1" >"$top/out" 2>&1 ||
		code=$?
	! grep -q start "$top/calls" || fail "'$1' starts a service"
	! grep -qw "$2" "$top/calls" || fail "'$1' touches the user's $2"
	for new in $(sed 1d "$top/installed"); do
		grep -qx "update-rc.d $new disable" "$top/calls" &&
			grep -qx "systemctl disable $new.service" "$top/calls" ||
			fail "'$1' leaves $new enabled"
	done
}

servers() {
	sed 1d "$top/installed" |
		grep -xE 'etcd-server|mosquitto|postgresql' | xargs
}

# expect WORD PACKAGE SERVERS: setup installs these servers, and no others.
expect() {
	setup "$1" "$2"
	[ $code = 0 ] || fail "'$1' fails"
	[ "$(servers)" = "$3" ] || fail "'$1' installs '$(servers)', not '$3'"
}

expect programs nginx ""
expect "" nginx "etcd-server mosquitto"
expect "" mosquitto etcd-server
expect etcd nginx etcd-server
expect docks nginx mosquitto
expect peers nginx "etcd-server postgresql"
expect peers postgresql etcd-server

# The user's own etcd keeps the name of its service.
mkdir -p "$top/etc/systemd/system"
touch "$top/etc/systemd/system/etcd.service"
expect peers nginx postgresql

touch "$top/fails"
setup docks nginx
[ $code = 1 ] || fail "it hides a failure of apt"
