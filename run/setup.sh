#!/bin/sh
# Check for the programs and libraries that Perch needs, and install the missing
# ones with apt (Debian, Ubuntu). Without apt, the script lists what is missing.
# It does not start or stop any service, and leaves no new service enabled at
# boot, because Perch's scripts start and stop their own servers.
#
# The build needs GCC 16 (or Clang 22) and CMake 4.4, and the linters need
# Node.js 26. This script does not replace an older version that is installed.
#
# To use libraries, a compiler or a Python interpreter in another location, set
# the environment variable CMAKE_PREFIX_PATH, CC or PYTHON.
#
# Exit codes: 0 all required packages are present, although optional ones may be
# missing; 1 a required package is missing; 2 wrong usage.
#
# usage:
#   run/setup.sh            the packages to build, run and test Perch
#   run/setup.sh programs   only the packages to build and run Perch
#   run/setup.sh demo       like `programs`, plus the tools to build the booking
#                           desk and the examples' dependencies, if available
#   run/setup.sh short      the packages for the short run of run/test.sh
#   run/setup.sh etcd       etcd, for `run/cluster.sh --engine etcd`
#   run/setup.sh docks      the MQTT broker Mosquitto, for simulated docks
#   run/setup.sh peers      etcd and PostgreSQL, for `run/bench.sh --peers`
#   run/setup.sh browser    Chromium and Leaflet, for the tests of the web pages
#   run/setup.sh browsers   Firefox and WebKit, for `run/test.sh browsers`, and
#                           geckodriver from conda-forge, using micromamba
#   run/setup.sh lint       the linters of run/check.sh, into build/lint; this
#                           needs root only if Node.js or npm is missing
#   run/setup.sh site       MkDocs, Doxygen and TypeDoc, for run/site.sh
#   run/setup.sh tidy       clang-tidy 22, for `run/check.sh tidy`
#   run/setup.sh coverage   gcovr, for `run/test.sh coverage`
#   run/setup.sh proof      CBMC 6, for `run/test.sh proof`; if it is missing,
#                           Debian 13's package is unpacked into build/cbmc
#   run/setup.sh container  Podman and its helpers, for `run/test.sh container`
#   run/setup.sh systemd    systemd-nspawn and mmdebstrap, for
#                           `run/test.sh systemd`
#   run/setup.sh package    the tools for run/package.sh
#   run/setup.sh wasm       Clang and the other WebAssembly tools, for run/lab.sh
#                           and run/verifier.sh
#   run/setup.sh arm64      the packages to build and test Perch, a cross compiler
#                           and QEMU; also unpack the libraries for arm64 into
#                           build/arm64/root
#   run/setup.sh --check SET
#                           only check one of the sets above, such as `wasm`, and
#                           set the exit code; install and print nothing
set -eu
cd "$(dirname "$0")/.."

# Each row has a group, the question that has() asks, and the package's name for
# apt, dnf and pacman (-: none is known). Only the names for apt are tested.
table='
core        compiler:gcc                gcc                    gcc                  gcc
core        header:stdio.h              libc6-dev              glibc-devel          glibc
core        program:cmake               cmake                  cmake                cmake
core        program:ninja               ninja-build            ninja-build          ninja
core        program:pkg-config          pkg-config             pkgconf-pkg-config   pkgconf
core        python:3.10                 python3                python3              python
core        program:ss                  iproute2               iproute              iproute2
core        header:zmq.h                libzmq3-dev            zeromq-devel         zeromq
core        header:sodium.h             libsodium-dev          libsodium-devel      libsodium
core        header:msgpack.h            libmsgpack-dev         msgpack-devel        msgpack-c
core        header:leveldb/c.h          libleveldb-dev         leveldb-devel        leveldb
page        header:microhttpd.h         libmicrohttpd-dev      libmicrohttpd-devel  libmicrohttpd
page        header:utf8proc.h           libutf8proc-dev        utf8proc-devel       libutf8proc
page        header:zlib.h               zlib1g-dev             zlib-devel           zlib
map         script:leaflet              libjs-leaflet          -                    -
airway      header:openssl/core_names.h libssl-dev             openssl-devel        openssl
airway      header:cjose/cjose.h        libcjose-dev           cjose-devel          -
airway      header:sqlite3.h            libsqlite3-dev         sqlite-devel         sqlite
mqtt        header:mosquitto.h          libmosquitto-dev       mosquitto-devel      mosquitto
page,mqtt,etcd header:cjson/cJSON.h     libcjson-dev           cjson-devel          cjson
etcd        header:curl/curl.h          libcurl4-openssl-dev   libcurl-devel        curl
qr          header:qrencode.h           libqrencode-dev        qrencode-devel       qrencode
qr          header:png.h                libpng-dev             libpng-devel         libpng
speed       header:lib25519.h           lib25519-dev           -                    -
tests       header:cmocka.h             libcmocka-dev          libcmocka-devel      cmocka
tests       header:czmq.h               libczmq-dev            czmq-devel           czmq
tests       module:pytest               python3-pytest         python3-pytest       python-pytest
examples    module:zmq                  python3-zmq            python3-zmq          python-pyzmq
examples    module:msgpack              python3-msgpack        python3-msgpack      python-msgpack
examples    program:patchelf            patchelf               patchelf             patchelf
tests       module:nacl                 python3-nacl           python3-pynacl       python-pynacl
tests       module:ensurepip            python3-venv           python3              python
tests       module:pip                  python3-pip            python3-pip          python-pip
tests       module:setuptools           python3-setuptools     python3-setuptools   python-setuptools
tests       module:wheel                python3-wheel          python3-wheel        python-wheel
tests       module:mypy                 python3-mypy           python3-mypy         mypy
tests       module:jwt                  python3-jwt            python3-jwt          python-pyjwt
tests       module:cryptography         python3-cryptography   python3-cryptography python-cryptography
tests       module:paho.mqtt            python3-paho-mqtt      python3-paho-mqtt    python-paho-mqtt
tests       module:yaml                 python3-yaml           python3-pyyaml       python-yaml
tests       module:icalendar            python3-icalendar      python3-icalendar    python-icalendar
tests       module:jsonschema           python3-jsonschema     python3-jsonschema   python-jsonschema
tests       module:aiosmtpd             python3-aiosmtpd       python3-aiosmtpd     python-aiosmtpd
tests       program:apprise             apprise                apprise              -
tests       program:lua5.3              lua5.3                 -                    lua53
tests       program:curl                curl                   curl                 curl
tests       program:git                 git                    git                  git
tests       program:jq                  jq                     jq                   jq
tests       program:openssl             openssl                openssl              openssl
tests       zone:Asia/Tokyo             tzdata                 tzdata               tzdata
texts       program:xgettext            gettext                gettext              gettext
format      program:clang-format-14     clang-format-14        -                    -
tidy        program:clang-tidy-22       clang-tidy-22          -                    -
coverage    program:gcovr               gcovr                  gcovr                gcovr
etcd-server server:etcd                 etcd-server            etcd                 -
docks       server:mosquitto            mosquitto              mosquitto            mosquitto
peers       debian:postgresql           postgresql             -                    -
package     program:dh                  debhelper              -                    -
package     program:help2man            help2man               help2man             help2man
browser     program:chromium            chromium               chromium             chromium
browser     program:chromedriver        chromium-driver        chromedriver         chromium
browser     module:selenium             python3-selenium       python3-selenium     -
browsers    program:firefox-esr         firefox-esr            -                    -
browsers    program:WebKitWebDriver     webkit2gtk-driver      -                    -
browsers    program:Xvfb                xvfb                   -                    -
lint        program:node                nodejs                 nodejs               nodejs
lint        program:npm                 npm                    npm                  npm
site        module:mkdocs               mkdocs                 -                    -
site        debian:mkdocs-material      mkdocs-material        -                    -
site        module:mkdocstrings         mkdocstrings           -                    -
site        debian:python-handler       mkdocstrings-python-handlers -              -
site        module:pymdownx             python3-pymdownx       -                    -
site        module:black                black                  -                    -
site        program:doxygen             doxygen                doxygen              doxygen
container   program:podman              podman                 podman               podman
container   program:podman-compose      podman-compose         podman-compose       podman-compose
container   program:runc                runc                   runc                 runc
container   debian:netavark             netavark               -                    -
container   debian:aardvark-dns         aardvark-dns           -                    -
container   program:iptables            iptables               iptables-nft         iptables-nft
container   program:newuidmap           uidmap                 shadow-utils         shadow
container   program:slirp4netns         slirp4netns            slirp4netns          slirp4netns
container   program:mmdebstrap          mmdebstrap             -                    -
systemd     program:systemd-nspawn      systemd-container      -                    -
systemd     program:mmdebstrap          mmdebstrap             -                    -
wasm        program:clang-22            clang-22               clang                clang
wasm        debian:lld                  lld-22                 -                    -
wasm        debian:wasi-libc            wasi-libc              -                    -
wasm        debian:compiler-rt          libclang-rt-22-dev-wasm32 -                 -
wasm        program:dpkg-source         dpkg-dev               -                    -
wasm        program:esbuild             esbuild                -                    esbuild
arm64       program:clang-22            clang-22               clang                clang
arm64       debian:cross-gcc            gcc-aarch64-linux-gnu  -                    -
arm64       program:qemu-aarch64        qemu-user              qemu-user            qemu-user
'

usage() {
	sed '1d;/^[^#]/,$d;s/^# \{0,1\}//' "run/setup.sh"
	exit "$1"
}

# ---- what this machine has ----

# rows GROUP...: print the rows of these groups.
rows() {
	echo "$table" | while read -r group rest; do
		case " $* " in *" $group "*) echo "$group $rest" ;; esac
	done
}

# column N: print this column of the rows on standard input, in one line.
column() {
	awk -v n="$1" 'NF && $n != "-" && !seen[$n]++ { print $n }' | xargs
}

# has KIND NAME PACKAGE: succeed if this machine has it, from any source.
has() {
	# CC is a list of words.
	# shellcheck disable=SC2086
	case $1 in
	compiler) ${cc:-false} --version ;;
	header) printf '#if !__has_include(<%s>)\n#error\n#endif\n' "$2" |
		CPATH=$includes ${cc:-false} -E - ;;
	program) command -v "$2" || [ -x "/usr/sbin/$2" ] ;;
	python) [ "$python" != false ] ;;
	module) "$python" -Bc "import $2" ;;
	script) [ -d "/usr/share/javascript/$2" ] ;;
	zone) [ -f "/usr/share/zoneinfo/$2" ] ;;
	# Debian's package would take over the name of the owner's service.
	server) has program "$2" || [ -f "/etc/systemd/system/$2.service" ] ;;
	debian) case $installed in *" $3 "*) ;; *) false ;; esac ;;
	esac </dev/null >/dev/null 2>&1
}

# missing GROUP...: print the rows of these groups that this machine lacks.
missing() {
	rows "$@" | while read -r group question package rest; do
		has "${question%%:*}" "${question#*:}" "$package" ||
			echo "$group $question $package $rest"
	done
}

# Ask this machine. A list of installed packages exists only where apt is.
survey() {
	cc=${CC:-$(command -v cc || command -v gcc || command -v clang || :)}
	includes=$(echo "${CMAKE_PREFIX_PATH:-}" | sed 's|[^:][^:]*|&/include|g')
	python=$(sh run/python.sh 2>/dev/null) || python=false
	installed=$(dpkg-query -W -f '${db:Status-Status} ${Package} ${Provides}\n' \
		2>/dev/null | sed -n 's/^installed//p' | tr ',\n' '  ')
	# shellcheck disable=SC2086
	needed=$(missing $needs) wanted=$(missing $wants)
}

# packages ROWS: print their names for apt, without the installed ones. Another
# package can provide a name, as on Debian testing for libmsgpack-dev.
packages() {
	for package in $(echo "$1" | column 3); do
		has debian "" "$package" || echo "$package"
	done | xargs
}

# offered PACKAGE...: print those that this release has. Print all if apt has no
# lists yet, and cannot know.
offered() {
	[ $# -gt 0 ] || return 0
	if [ -z "$(apt-get indextargets 'Created-By: Packages')" ]; then
		echo "$@"
	else
		apt-cache pkgnames | grep -xF "$(printf '%s\n' "$@")" | xargs
	fi
}

# ---- the part that runs as root ----

LEFT_ENABLED=3 # its exit code if a service could not be disabled

# Print the names of the packages whose files are on this machine.
unpacked() {
	dpkg-query -W -f '${db:Status-Status} ${binary:Package}\n' |
		sed '/^not-installed /d;/^config-files /d;s/.* //'
}

# Disable the services of the packages that are new. The packages must enable
# them first: only then does Debian keep them disabled in later upgrades. If
# systemd itself is new, the machine needs its units to boot.
disable_new() {
	for package in $(unpacked | grep -vxFf "$place/before"); do
		case $package in systemd*) continue ;; esac
		for file in $(dpkg-query -L "$package"); do
			case $file in
			/etc/init.d/*) PATH=$PATH:/usr/sbin \
				update-rc.d "${file##*/}" disable ;;
			*/systemd/system/*/* | *@.*) ;;
			*/lib/systemd/system/*) ! command -v systemctl ||
				systemctl disable "${file##*/}" ;;
			esac >"$place/log" 2>&1 || {
				cat "$place/log" >&2
				echo "run/setup.sh: ${file##*/} may start at boot;" \
					"disable it: systemctl disable ${file##*/}" >&2
				code=$LEFT_ENABLED
			}
		done
	done
}

# Also a failed or interrupted installation may have enabled a service.
finish() {
	code=$?
	disable_new
	rm -rf "$place"
	exit "$code"
}

# Run apt-get into the log. Ubuntu's needrestart would restart services after it.
# Automatic upgrades can hold the lock for minutes.
apt() {
	DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 apt-get -qq \
		-o DPkg::Lock::Timeout=300 "$@" >>"$place/log" 2>&1 </dev/null
}

# Install a list of packages. If that fails, print apt's log.
apt_install() {
	# shellcheck disable=SC2086
	apt install -y --no-install-recommends --no-remove \
		-o "DPkg::Path=$place/bin:/usr/sbin:/usr/bin:/sbin:/bin" $1 && return
	cat "$place/log" >&2
	: >"$place/log"
	return 1
}

# install NEEDED OPTIONAL: install two lists of packages.
install() {
	# A package starts its service, and creates a database, with these
	# commands. In this one run of apt they do nothing. /usr/sbin/policy-rc.d
	# would hold for the whole machine, and stay after a power failure.
	place=$(mktemp -d)
	mkdir "$place/bin"
	for name in invoke-rc.d deb-systemd-invoke pg_createcluster; do
		ln -s /bin/true "$place/bin/$name"
	done
	unpacked >"$place/before"
	trap finish EXIT
	trap 'exit 130' INT TERM HUP

	apt update || : # one broken source of another maker must not stop this
	# shellcheck disable=SC2086
	optional=$(offered $2)
	apt_install "$1 $optional" && return

	# A conflict among the desk's tools must not keep the demo from running.
	fewer=$(echo "$optional" | tr ' ' '\n' |
		grep -vxF "$(rows wasm | column 3 | tr ' ' '\n')" | xargs)
	[ "$fewer" != "$optional" ] && [ -n "$1$fewer" ] || exit 1
	echo "setup: trying again without the tools for the booking desk" >&2
	apt_install "$1 $fewer" || exit 1
}

# ---- what the user sees ----

# Say what apt will install, and only then become root. That happens once,
# because doas asks for the password each time.
ask_to_install() {
	# shellcheck disable=SC2046
	first=$(packages "$needed") second=$(offered $(packages "$wanted"))
	[ -n "$first$second" ] || return 0
	# shellcheck disable=SC2046,SC2086
	second=$(echo $second $(offered $(packages "$(missing $extras)")))

	sudo=""
	if [ "$(id -u)" != 0 ]; then
		sudo=$(command -v sudo || command -v doas) || return 0
	fi
	echo "setup: installing with apt-get${sudo:+, through ${sudo##*/}}:"
	[ -z "$first" ] || echo "  $first"
	[ -z "$second" ] || echo "  optional, if this release has them: $second"

	code=0
	${sudo:+"$sudo"} sh "$PWD/run/setup.sh" --as-root "$first" "$second" ||
		code=$?
	case $code in "$LEFT_ENABLED" | 130) exit 1 ;; esac
	survey
}

# name ROWS: print what they look for, each with its purpose.
name() {
	echo "$1" | awk 'NF { sub(":", " ", $2)
		print "  " $2 ($1 ~ /core|server/ ? "" : " (for " $1 ")") }'
}

# Say how to get what is still missing.
advise() {
	all="$needed
$wanted"
	if ! has debian "" apt; then
		echo "This script installs packages only with apt. On other systems, use" \
			"one of these commands, which the project has not tried:"
		dnf=$(echo "$all" | column 4) pacman=$(echo "$all" | column 5)
		[ -z "$dnf" ] || echo "  dnf install $dnf"
		[ -z "$pacman" ] || echo "  pacman -S --needed $pacman"
		return
	fi

	absent=$(packages "$all")
	# shellcheck disable=SC2086
	if [ -z "$absent" ]; then
		echo "The packages are installed ($(echo "$all" | column 3)), but" \
			"they are too old, or PATH, CC or PYTHON selects other versions."
	elif [ -z "$(offered $absent)" ]; then
		echo "The sources of apt do not have $absent. On Ubuntu, enable" \
			"the component universe."
	else
		echo "Run this as root, or with sudo in a terminal, to install" \
			"$absent: $PWD/run/setup.sh${word:+ $word}"
	fi
}

word=${1:-}
if [ "$word" = --as-root ] && [ $# = 3 ]; then
	install "$2" "$3"
	exit
fi
only_checks=""
if [ "$word" = --check ] && [ $# = 2 ]; then
	only_checks=yes word=$2
	shift
fi
[ $# -le 1 ] || usage 2 >&2

# A command fails without the groups that it needs, and goes on without those
# that it wants. Extras come along with other packages, but are no reason to ask
# for a password: few releases have them.
parts="page airway mqtt page,mqtt,etcd etcd qr"
needs="" wants="" extras=""
case $word in
"")
	needs="core $parts examples tests" wants="map texts etcd-server docks package"
	extras="speed format"
	;;
programs) needs=core wants="$parts map" extras=speed ;;
demo) needs=core wants="$parts map examples wasm" extras=speed ;;
short) needs="core $parts examples tests" wants=map extras=speed ;;
etcd) needs=etcd-server ;;
browser) needs="browser map" ;;
docks | container | systemd | lint | coverage) needs=$word ;;
browsers) needs="browser browsers map" ;;
site) needs="site lint" ;;
tidy) wants=tidy ;;
proof) needs=core ;;
peers) needs="etcd-server peers" ;;
package) needs="core $parts package" extras=speed ;;
wasm) needs="core wasm" wants=$parts extras=speed ;;
arm64) needs="core $parts examples tests arm64" extras=speed ;;
--help | -h) usage 0 ;;
*) usage 2 >&2 ;;
esac

container="run Perch in a container: run/docs/operating/containers.md"
[ "$(uname)" = Linux ] || {
	echo "run/setup.sh: Perch needs Linux; on $(uname), $container" >&2
	exit 1
}

[ -z "$only_checks" ] || wants=""
survey
if [ -n "$only_checks" ]; then
	[ -z "$needed" ] || exit 1
	exit 0
fi
if [ -n "$needed$wanted" ] && has debian "" apt; then
	ask_to_install
fi

if [ -n "$needed" ]; then
	echo "run/setup.sh: this machine lacks"
	name "$needed"
	[ -z "$wanted" ] || { echo "and these optional dependencies" && name "$wanted"; }
	has compiler || echo "Headers cannot be checked without a compiler, so all are listed."
	advise
	echo "For libraries in another prefix, set CMAKE_PREFIX_PATH. Or $container"
	exit 1
elif [ -n "$wanted" ]; then
	echo "setup: continuing without these optional dependencies:"
	name "$wanted"
	advise
fi >&2

[ "$word" != lint ] || exec tests/lint/install.sh
[ "$word" != proof ] || exec tests/proof/install.sh
[ "$word" != site ] || exec tests/lint/install.sh --without-ruff
if [ "$word" = browsers ] && ! command -v geckodriver >/dev/null &&
	[ ! -x build/geckodriver/bin/geckodriver ]; then
	command -v micromamba >/dev/null || {
		echo "run/setup.sh: install Mozilla's geckodriver, or micromamba to download it" >&2
		exit 1
	}
	micromamba create --quiet --yes --prefix "$PWD/build/geckodriver" \
		--override-channels -c conda-forge geckodriver
fi
if [ "$word" = arm64 ]; then
	has header lib25519.h || extras=""
	# shellcheck disable=SC2046,SC2086
	run/sysroot.sh $(rows $needs $extras | column 3)
fi
