#!/bin/sh
# Data::MessagePack 1.02 (Perl, Debian 12) sends a number as bytes, if the program
# has printed that number before.
#
# A drone sends its battery charge. With perl 5.36:
#
#   - {charge: 42} is sent with the integer 42 (2a);
#   - after `print "charge: $charge %\n"`, the same line of code sends the two bytes
#     "42" (c4 02 3432). So a new line in a log changes the protocol, and a receiver
#     that expects a number refuses the message;
#   - the same happens if the number was the key of a hash. A fraction, such as 41.5,
#     stays a number.
#
# Perl keeps the text in the variable, beside the number, and the library takes that.
# Fix: write 0 + $charge wherever a number is encoded. The option prefer_integer also
# turns real texts into numbers, such as the name "42" of a pad.
#
# Exit code 0: this is still so. It needs perl and apt-get.
set -eu
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get -qq -o APT::Sandbox::User=root download libdata-messagepack-perl
dpkg-deb -x ./*.deb .
PERL5LIB=$(find "$PWD/usr" -type d -name perl5 -o -type d -path '*/perl5/5.*' |
	paste -s -d :)
export PERL5LIB

cat >number.pl <<'END'
use strict;
use warnings;
use Data::MessagePack;

sub show {
	print "$_[0]: ", unpack("H*", Data::MessagePack->pack($_[1])), "\n";
}

print "version: $Data::MessagePack::VERSION\n";
my ($charge, $pad, $fraction, %seen) = (42, 7, 41.5);
show("new", $charge);
print "charge: $charge %\n";
show("printed", $charge);
show("printed, with the fix", 0 + $charge);
$seen{$pad} = 1;
show("key of a hash", $pad);
print "charge: $fraction %\n";
show("a printed fraction", $fraction);
END
perl number.pl | tee seen
cat >expected <<'END'
version: 1.02
new: 2a
charge: 42 %
printed: c4023432
printed, with the fix: 2a
key of a hash: c40137
charge: 41.5 %
a printed fraction: cb4044c00000000000
END
cmp seen expected
