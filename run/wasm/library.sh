#!/bin/sh
# Compile a library for WebAssembly, from the source package of this Debian. So a
# browser hashes and verifies with the same code as the nodes. apt verifies the
# download, and needs no root for it.
#
# usage:
#   run/wasm/library.sh NAME DIR COMPILER...
#       make library.o, include/ and copyright in DIR; NAME is libsodium,
#       qrencode or zbar
set -eu
name=$1
mkdir -p "$2"
cd "$2"
shift 2

apt() {
	apt-get -qq -o Dir::Etc::SourceList="$PWD/sources.list" \
		-o Dir::Etc::SourceParts=- -o Dir::State::Lists="$PWD/lists" \
		-o Dir::Cache="$PWD" "$@" >>apt.log 2>&1
}

# fetch PATTERN: leave out the repositories that match.
fetch() {
	rm -rf lists "$name"[-_]* apt.log
	mkdir -p lists/partial
	# The variables are apt's own.
	# shellcheck disable=SC2016
	apt-get indextargets --no-release-info 'Created-By: Packages' --format \
		'deb-src $(REPO_URI) $(RELEASE) $(COMPONENT)' |
		grep -E ' (main|universe)$' | grep -v "$1" | sort -u >sources.list
	apt update || true # a source of another maker may lack source packages
	case $name in
	# Some mirrors lack Debian's part of this package, which changes no code.
	qrencode) apt source --tar-only "$name" && tar xf "$name"_*.orig.tar.bz2 ;;
	*) apt source "$name" ;;
	esac && mv "$name"-*/ source && rm -rf lists ./*.bin
}

# The linker drops all functions that Perch does not call.
libsodium() {
	from=source/src/libsodium
	cp source/debian/copyright .
	cp -r $from/include/* include
	cp source/builds/msvc/version.h include/sodium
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
}

qrencode() {
	sed '/\*\//q' source/qrencode.h >copyright
	cp source/qrencode.h include
	"$@" -c -Os -w -DSTATIC_IN_RELEASE=static -DMAJOR_VERSION=0 \
		-DMINOR_VERSION=0 -DMICRO_VERSION=0 -DVERSION='""' \
		source/bitstream.c source/mask.c source/mmask.c source/mqrspec.c \
		source/qrencode.c source/qrinput.c source/qrspec.c source/rsecc.c
}

# Not every mirror has the sources of security updates.
[ -d source ] || fetch '^$' || fetch security || {
	cat apt.log >&2 || :
	echo "run/wasm/library.sh: cannot download the source package $name. Check" \
		"that apt reaches Debian, or unpack $name as $PWD/source" >&2
	exit 1
}
rm -rf include ./*.o
mkdir include
"$name" "$@"
"$@" -nostdlib -Wl,--relocatable -o library.o ./*.o
