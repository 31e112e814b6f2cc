#!/bin/sh
# Run expressions.c and sun.c with gcc and clang, for 32 and 64 bits, with and
# without optimization.
set -eu
cd "$(dirname "$0")/../../.."
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
for compiler in gcc clang-22; do
	for flags in "-m64 -O2" "-m32 -O2" "-m32 -O0"; do
		for test in expressions sun; do
			# shellcheck disable=SC2086
			$compiler -std=gnu23 $flags -Ishared -o "$folder/$test" \
				tests/support/compilers/$test.c shared/base/check.c \
				shared/base/random.c shared/base/view.c \
				shared/contract/policy/expression*.c \
				shared/contract/policy/sun.c || {
				echo "$0: $compiler $flags cannot build; run as root:" \
					"apt-get install clang-22 gcc-multilib" >&2
				exit 1
			}
			printf '%s: ' "$compiler $flags"
			"$folder/$test"
		done
	done
done
