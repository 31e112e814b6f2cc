#!/bin/sh
# Check run/setup.sh on models of machines: with and without apt, root and sudo.
# It must ask for a password only after it has said why, install servers only on
# request, start none, and disable the services of new packages and no others.
# This installs nothing and needs no root.
#
# Lists of packages are split into words on purpose.
# shellcheck disable=SC2046,SC2086
#
# test: all guards=run/setup.sh,run/python.sh,CMakeLists.txt,services/extras/extras.cmake
set -eu
source=$(cd "$(dirname "$0")/../.." && pwd)
top=$(mktemp -d)
trap 'rm -rf "$top"' EXIT
m=$top/machine
export top m

fail() {
	echo "setup: $1" >&2
	cat "$m/calls" "$m/out" >&2
	exit 1
}

# The copy sees the files of the model only, and the basic tools.
mkdir "$top/run" "$top/tools"
sed "s#\\([\":]\\)\\(/usr/sbin\\|/usr/share\\|/etc/systemd\\)#\\1$m\\2#" \
	"$source/run/setup.sh" >"$top/run/setup.sh"
chmod +x "$top/run/setup.sh"
cp "$source/run/python.sh" "$top/run"
sed -n "/^table='/,/^'/s/^[a-z][^ ]*  *//p" "$source/run/setup.sh" >"$top/table"
for name in awk cat dirname grep ln mkdir mktemp rm sed sh tr xargs; do
	ln -s "$(command -v "$name")" "$top/tools"
done
ln -s /bin/echo "$top/tools" # xargs runs it

# One script plays all programs of a machine. Its state is in these files:
#   has         the questions of the table that it answers with yes
#   system      the answer of uname
#   installed   the packages that dpkg knows
#   offered     the packages of the release
# and in whether these exist:
#   user        the caller is not root
#   denies      sudo fails
#   no-lists    apt has not been updated yet
#   fails       apt fails
#   conflict    apt refuses to install clang-22
#   stuck       systemctl fails
cat >"$top/model" <<'END'
#!/bin/sh
set -u
has() { grep -qxF "$1" "$m/has"; }
case ${0##*/}:$* in
model:*) # unpack these packages
	awk -v all=" $* " 'index(all, " " $2 " ") { print $1 }' "$top/table" |
		while IFS=: read -r kind name; do
			echo "$kind:$name" >>"$m/has"
			case $kind in
			compiler | program | server) ln -sf "$top/model" "$m/bin/$name" ;;
			python) ln -sf "$top/model" "$m/bin/python3" ;;
			script) mkdir -p "$m/usr/share/javascript/$name" ;;
			zone) : >"$m/usr/share/zoneinfo/$name" ;;
			esac
		done
	;;
gcc:--version | python3:-IS*) ;;
gcc:*) has "header:$(sed -n 's/.*<\(.*\)>.*/\1/p')" ;;
python3:*) has "module:${2#import }" ;;
uname:*) cat "$m/system" ;;
id:*) if [ -e "$m/user" ]; then echo 1000; else echo 0; fi ;;
sudo:* | doas:*)
	echo "password for ${0##*/}"
	[ ! -e "$m/denies" ] && rm "$m/user" && exec "$@"
	;;
dpkg-query:-W*) sed 's/.*/installed &/' "$m/installed" ;;
dpkg-query:-L*) echo "/etc/init.d/$2 /lib/systemd/system/$2.service" ;;
apt-cache:pkgnames) cat "$m/offered" ;;
apt-get:indextargets*) [ -e "$m/no-lists" ] || echo Packages ;;
apt-get:*update) rm -f "$m/no-lists" ;;
apt-get:*install*)
	[ ! -e "$m/user" ] || exit 100
	echo "apt-get install" >>"$m/calls"
	new=""
	for word; do
		[ "$word" != clang-22 ] || [ ! -e "$m/conflict" ] || exit 100
		case $word in
		DPkg::Path=*) PATH=${word#*=} && PATH=${PATH%%:*}:$m/bin:$top/tools ;;
		-* | *=* | install) ;;
		*) grep -qxF "$word" "$m/offered" && new="$new $word" || exit 100 ;;
		esac
	done
	for word in $new; do
		echo "$word" >>"$m/installed"
		invoke-rc.d "$word" start
		deb-systemd-invoke start "$word"
		pg_createcluster --start
	done
	[ ! -e "$m/fails" ] && "$top/model" $new
	;;
*) echo "${0##*/} $*" >>"$m/calls" && [ ! -e "$m/stuck" ] ;;
esac
END
chmod +x "$top/model"
all=$(awk '!seen[$2]++ { print $2 }' "$top/table")

programs() {
	for name; do ln -s "$top/model" "$m/bin/$name"; done
}

# linux PACKAGE...: make a machine without apt that has the content of these.
linux() {
	rm -rf "$m"
	mkdir -p "$m/bin" "$m/usr/share/zoneinfo/Asia" "$m/etc/systemd/system"
	touch "$m/has" "$m/installed" "$m/calls" "$m/out"
	echo Linux >"$m/system"
	programs id uname
	"$top/model" "$@"
}

# debian PACKAGE...: make a machine with apt that has these packages.
debian() {
	linux "$@"
	programs dpkg-query apt-get apt-cache invoke-rc.d deb-systemd-invoke \
		pg_createcluster update-rc.d systemctl
	printf '%s\n' apt "$@" >"$m/installed"
	echo "$all" >"$m/offered"
}

# but PACKAGE...: print all other packages.
but() {
	echo "$all" | grep -vxF "$(printf '%s\n' "$@")"
}

# user [PROGRAM]: be an ordinary user, who has sudo or doas.
user() {
	touch "$m/user"
	programs "$@"
}

# setup WORD CODE [OPTION]: run setup.sh, which must end with this code.
setup() {
	cp "$m/installed" "$m/before"
	code=0
	env -u CC PYTHON=python3 PATH="$m/bin:$top/tools" \
		"$top/run/setup.sh" ${3:-} "$1" >"$m/out" 2>&1 </dev/null || code=$?
	[ $code = "$2" ] || fail "'$1' ends with $code, not $2"

	new=$(grep -vxFf "$m/before" "$m/installed" | xargs)
	! grep -q start "$m/calls" || fail "'$1' starts a service"
	! grep -qw nginx "$m/calls" || fail "'$1' touches the user's nginx"
	for package in $new; do
		grep -qx "update-rc.d $package disable" "$m/calls" &&
			grep -qx "systemctl disable $package.service" "$m/calls" ||
			fail "'$1' leaves $package enabled"
	done
}

says() {
	for words; do
		tr '\n' ' ' <"$m/out" | grep -q -e "$words" ||
			fail "it does not say '$words'"
	done
}

never_says() {
	! grep -q -e "$1" "$m/out" || fail "it says '$1'"
}

installs() {
	[ "$new" = "$1" ] || fail "it installs '$new', not '$1'"
}

# servers WORD PACKAGE SERVERS: on a machine with this package, setup installs
# these servers and no others.
servers() {
	debian nginx "$2" $(but etcd-server mosquitto postgresql cmake)
	setup "$1" 0
	new=$(echo "$new" | tr ' ' '\n' | grep -vx cmake | xargs)
	installs "$3"
}

servers programs nginx ""
servers "" nginx "etcd-server mosquitto"
servers "" mosquitto etcd-server
servers etcd nginx etcd-server
servers docks nginx mosquitto
servers peers nginx "etcd-server postgresql"
servers peers postgresql etcd-server

# The user's own etcd keeps the name of its service.
debian nginx
touch "$m/etc/systemd/system/etcd.service"
setup peers 0
installs postgresql

# A failure of apt, or a service that stays enabled, is no success.
for trouble in fails stuck; do
	debian nginx
	touch "$m/$trouble"
	setup docks 1
done

# The list comes before the password, which is asked for once. Without lists, apt
# cannot know yet that the release lacks a package.
for program in sudo doas; do
	debian
	user $program
	but lib25519-dev >"$m/offered"
	touch "$m/no-lists"
	setup programs 0
	says "libsodium-dev.*libmicrohttpd-dev.*password for $program"
	[ "$(grep -c password "$m/out")" = 1 ] || fail "it asks twice"

	user
	setup programs 0
	never_says .
done

# One call of apt serves the demo, its desk and the examples in Python.
debian $(but cmake python3-zmq python3-pytest clang-22 debhelper)
user sudo
setup wasm 1 --check
never_says .
setup demo 0
installs "cmake python3-zmq clang-22"
[ "$(grep -c "apt-get install" "$m/calls")" = 1 ] || fail "it calls apt twice"
setup wasm 0 --check

# The short run makes no Debian package.
setup short 0
installs python3-pytest

# The demo goes on if apt lacks the desk's tools, or cannot install them.
for trouble in lacks conflict; do
	debian $(but cmake libmicrohttpd-dev clang-22)
	touch "$m/$trouble"
	[ $trouble != lacks ] || but clang-22 >"$m/offered"
	setup demo 0
	installs "cmake libmicrohttpd-dev"
	says "without.*clang-22 (for wasm)"
	setup wasm 1 --check
done

# A release with lib25519 gets it along with other packages.
debian $(but cmake lib25519-dev)
setup programs 0
installs "cmake lib25519-dev"

# An optional package that the release lacks is no reason for a password.
debian $(but libcjose-dev)
user sudo
but libcjose-dev >"$m/offered"
setup programs 0
says "without.*cjose.h (for airway).*do not have libcjose-dev"
never_says password

# Nor is a package that is installed, but cannot be found.
debian $(but libzmq3-dev)
user sudo
echo libzmq3-dev >>"$m/installed"
setup programs 1
says "are installed (libzmq3-dev)"
never_says password

# A library from another source counts.
debian $(but cmake libzmq3-dev)
"$top/model" libzmq3-dev
setup programs 0
installs cmake

# The user has no sudo, or sudo has no terminal for its question.
for program in "" sudo; do
	debian $(but cmake)
	user $program
	touch "$m/denies"
	setup programs 1
	says "as root.*cmake: .*run/setup.sh programs" containers.md

	debian $(but libqrencode-dev)
	user $program
	touch "$m/denies"
	setup programs 0
	says "without.*qrencode.h (for qr)"
done

# Without apt, it names what is missing, and never asks for a password.
linux $(but lib25519-dev clang-format-14)
user sudo
setup "" 0
never_says .

linux $(but libsodium-dev libpng-dev)
user sudo
setup programs 1
says "lacks.*sodium.h.*optional.*png.h" "not tried" containers.md \
	"dnf install libsodium-devel libpng-devel" "pacman -S --needed libsodium libpng"
never_says password

linux $(but libmicrohttpd-dev)
setup programs 0
says "without.*microhttpd.h (for page)"
setup "" 1

debian $(but libjs-leaflet)
setup programs 0
installs libjs-leaflet
linux $(but libjs-leaflet)
setup programs 0
says "without.*leaflet (for map)"

linux $(but etcd-server debhelper)
setup "" 0
says "without.*server etcd"

linux $all
echo Darwin >"$m/system"
setup programs 1
says "needs Linux.*containers.md"

# The real compiler finds a library in a prefix of CMake.
linux mosquitto
printf '#!/bin/sh\nPATH="%s" exec cc "$@"\n' "$PATH" >"$m/bin/cc"
chmod +x "$m/bin/cc"
sed -i "/^table='/a docks header:far.h a b c" "$top/run/setup.sh"
mkdir -p "$top/far away/include"
touch "$top/far away/include/far.h"
setup docks 1
says "header far.h"
export CMAKE_PREFIX_PATH="$top/none:$top/far away"
setup docks 0

# The table has each library that the build looks for, under the same name.
sed -n 's/^\t*perch_find[a-z_]*([^ ]* \([^ ]*\) .*/\1/p' "$source/CMakeLists.txt" \
	"$source/services/extras/extras.cmake" >"$top/libraries"
[ -s "$top/libraries" ] || fail "CMakeLists.txt names no library"
while read -r package; do
	grep -q "^header:[^ ]*  *$package " "$top/table" || fail "its table lacks $package"
done <"$top/libraries"
