#!/bin/sh
# Compile a library for WebAssembly, from the source package of this Debian. So a
# browser hashes and verifies with the same code as the nodes. apt verifies the
# download, and needs no root for it.
#
# usage:
#   run/cmake/wasm/library.sh NAME DIR COMPILER...
#       make library.o, include/ and copyright in DIR; NAME is libsodium,
#       qrencode or zbar
set -eu
name=$1
mkdir -p "$2"
cd "$2"
shift 2

# The libraries share apt's lists, which take longer than all else.
shared=${PWD%/*}/apt
apt() {
	apt-get -qq -o Dir::Etc::SourceList="$PWD/sources.list" \
		-o Dir::Etc::SourceParts=- -o Dir::State::Lists="$shared/lists" \
		-o Dir::State::status=/dev/null -o Acquire::GzipIndexes=false \
		-o Dir::Cache="$PWD" "$@" >>apt.log 2>&1
}

download() {
	rm -rf "$name"[-_]*
	case $name in
	# Some mirrors lack Debian's part of this package, which changes no code.
	qrencode) apt source --tar-only "$name" && tar xf "$name"_*.orig.tar.bz2 ;;
	*) apt source "$name" ;;
	esac && mv "$name"-*/ source && rm -f ./*.bin
}

fetch() {
	rm -f apt.log
	mkdir -p "$shared/lists/partial"
	# The variables are apt's own. Reading the lists would take a second.
	# shellcheck disable=SC2016
	apt-get -o Dir::State::Lists=/nonexistent -o Dir::State::status=/dev/null \
		indextargets --no-release-info 'Created-By: Packages' --format \
		'deb-src $(REPO_URI) $(RELEASE) $(COMPONENT)' |
		grep -E ' (main|universe)$' | sort -u >sources.list
	# A repository of another maker may lack source packages.
	(flock 8 && apt update) 8<"$shared" || true
	# Not every mirror has the sources of security updates.
	download || { sed -i /security/d sources.list && download; }
}

# The linker drops all functions that Perch does not call.
libsodium() {
	from=source/src/libsodium
	cat source/debian/copyright >>copyright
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
	sed '/\*\//q' source/qrencode.h >>copyright
	cp source/qrencode.h include
	"$@" -c -Os -w -DSTATIC_IN_RELEASE=static -DMAJOR_VERSION=0 \
		-DMINOR_VERSION=0 -DMICRO_VERSION=0 -DVERSION='""' \
		source/bitstream.c source/mask.c source/mmask.c source/mqrspec.c \
		source/qrencode.c source/qrinput.c source/qrspec.c source/rsecc.c
}

# Only the reader of QR codes, without the other kinds of barcodes.
#
# ZBar guesses the version of a code from the size of each corner, and gives up
# if the guesses differ. Those of a clearance differ as soon as the camera is 15
# degrees to the side. With more slack, ZBar reads a clearance at 30 degrees, and
# the error correction still rejects a wrong reading.
zbar() {
	from=source/zbar
	changed='/* changed for Perch, December 2026 */'
	sed -i -e "s|^\(#define QR_SMALL_VERSION_SLACK\) *(1)|\1 (10) $changed|" \
		-e "s|^\(#define QR_LARGE_VERSION_SLACK\) *(3)|\1 (20) $changed|" \
		$from/qrcode/qrdec.c
	cat source/debian/copyright source/LICENSE.md >>copyright
	cp source/include/zbar.h include
	: >config.h
	"$@" -c -O2 -w -I. -Iinclude -I$from -DENABLE_QRCODE=1 -DNO_STATS -DNDEBUG \
		-DHAVE_ERRNO_H -DHAVE_INTTYPES_H -DHAVE_SYS_TIME_H \
		-DZBAR_VERSION_MAJOR=0 -DZBAR_VERSION_MINOR=0 -DZBAR_VERSION_PATCH=0 \
		$from/decoder.c $from/decoder/qr_finder.c $from/error.c $from/image.c \
		$from/img_scanner.c $from/qrcode/*.c $from/refcnt.c $from/scanner.c \
		$from/symbol.c
}

[ -d source ] || fetch || {
	cat apt.log >&2 || :
	echo "run/cmake/wasm/library.sh: cannot download the source package $name. Check" \
		"that apt reaches Debian, or unpack that package as $PWD/source" >&2
	exit 1
}
rm -rf include ./*.o
mkdir include
find . -maxdepth 1 -name "${name}_*" -printf 'Built from %f\n' | sort >copyright
echo >>copyright
"$name" "$@"
"$@" -nostdlib -Wl,--relocatable -o library.o ./*.o
