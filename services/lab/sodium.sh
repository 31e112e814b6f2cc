#!/bin/sh
# Compile libsodium for WebAssembly, from the source package of this Debian. So
# the laboratory hashes and signs with the same code as the nodes. apt verifies
# the download, and needs no root for it.
#
# usage:
#   services/lab/sodium.sh DIR COMPILER...   make DIR/libsodium.o and DIR/include
set -eu
mkdir -p "$1"
cd "$1"
shift

apt() {
	apt-get -qq -o Dir::Etc::SourceList="$PWD/sources.list" \
		-o Dir::Etc::SourceParts=- -o Dir::State::Lists="$PWD/lists" \
		-o Dir::Cache="$PWD" "$@" >>apt.log 2>&1
}

fetch() {
	rm -rf lists libsodium[-_]* apt.log
	mkdir -p lists/partial
	# Not every mirror has the sources of security updates, and the laboratory
	# has no secret. The variables are apt's own.
	# shellcheck disable=SC2016
	apt-get indextargets --no-release-info 'Component: main' --format \
		'deb-src $(REPO_URI) $(RELEASE) main' |
		grep -v security | sort -u >sources.list
	apt update || true # a source of another maker may lack source packages
	apt source libsodium && mv libsodium-*/ source && rm -r lists
}

[ -d source ] || fetch || {
	cat apt.log >&2
	echo "lab: cannot download libsodium's source package. Check that" \
		"apt reaches Debian, or unpack libsodium as $PWD/source" >&2
	exit 1
}
from=source/src/libsodium
rm -rf include ./*.o
cp -r $from/include .
cp source/builds/msvc/version.h include/sodium
# The linker drops all functions that Perch does not call.
"$@" -c -O2 -w -Iinclude/sodium -DCONFIGURED=1 -DNATIVE_LITTLE_ENDIAN \
	-DHAVE_WEAK_SYMBOLS -D_WASI_EMULATED_SIGNAL \
	$from/crypto_core/ed25519/core_ed25519.c \
	$from/crypto_core/ed25519/ref10/ed25519_ref10.c \
	$from/crypto_generichash/crypto_generichash.c \
	$from/crypto_generichash/blake2b/ref/blake2b-compress-ref.c \
	$from/crypto_generichash/blake2b/ref/blake2b-ref.c \
	$from/crypto_generichash/blake2b/ref/generichash_blake2b.c \
	$from/crypto_hash/sha256/cp/hash_sha256_cp.c \
	$from/crypto_hash/sha512/cp/hash_sha512_cp.c \
	$from/crypto_scalarmult/ed25519/ref10/scalarmult_ed25519_ref10.c \
	$from/crypto_sign/crypto_sign.c \
	$from/crypto_sign/ed25519/ref10/keypair.c \
	$from/crypto_sign/ed25519/ref10/open.c \
	$from/crypto_sign/ed25519/ref10/sign.c \
	"$(find $from/crypto_verify -name verify.c)" \
	$from/sodium/core.c $from/sodium/utils.c
"$@" -nostdlib -Wl,--relocatable -o libsodium.o ./*.o
