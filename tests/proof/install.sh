#!/bin/sh
# Unpack Debian 13's CBMC into build/cbmc, unless version 6 is installed.
# `run/setup.sh proof` calls this.
#
# Debian 12 has no CBMC, and Ubuntu 24.04 has version 5. So apt only downloads,
# from the system's Debian mirror and with a state of its own. The program runs
# with Debian 13's C library.
set -eu
cd "$(dirname "$0")/../.."

root=$PWD/build/cbmc
[ ! -x "$root/cbmc" ] || exit 0
case $(cbmc --version 2>/dev/null || :) in [6-9].*) exit 0 ;; esac

keyring=/usr/share/keyrings/debian-archive-keyring.gpg
# shellcheck disable=SC2016 # apt expands this
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | head -n 1)
if [ ! -f $keyring ] || [ -z "$mirror" ]; then
	echo "run/setup.sh: install CBMC 6. To fetch it from Debian 13 instead, apt needs" \
		"a Debian mirror, \`apt-get update\` and the package debian-archive-keyring" >&2
	exit 1
fi

echo "setup: unpacking CBMC of Debian 13 into build/cbmc"
state=$root/apt
rm -rf "$root"
mkdir -p "$state/lists/partial" "$state/archives/partial"
: >"$state/status"
echo "deb [signed-by=$keyring] $mirror trixie main" >"$state/sources.list"
# The hooks of this machine's apt would change this machine's files.
cat >"$state/apt.conf" <<END
#clear APT::Update;
Dir::Etc::SourceList "$state/sources.list";
Dir::Etc::SourceParts "-";
Dir::Cache "$state";
Dir::State "$state";
Dir::State::status "$state/status";
Debug::NoLocking "true";
END

cd "$state"
log=$({ apt-get -qq -c apt.conf update && apt-get -qq -c apt.conf download \
	cbmc minisat libc6 libgcc-s1 libstdc++6 zlib1g; } 2>&1 </dev/null) || {
	echo "$log" >&2
	echo "run/setup.sh: apt-get cannot download from $mirror;" \
		"install CBMC 6 in another way" >&2
	exit 1
}
for package in *.deb; do
	dpkg-deb -x "$package" "$root"
done
cd "$root"
rm -r "$state"

cat >cbmc <<'END'
#!/bin/sh
usr=$(dirname "$0")/usr
loader=$(echo "$usr"/lib/*-linux-gnu*/ld-linux*)
exec "$loader" --library-path "${loader%/*}:$usr/lib" "$usr/bin/cbmc" "$@"
END
chmod +x cbmc
