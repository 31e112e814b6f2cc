#!/usr/bin/perl
# examples/client.pl -- reserves a pad, with ZMQ::FFI, Data::MessagePack, CryptX, and
# libsodium over FFI::Platypus for the CURVE keys.
# needs: libzmq-ffi-perl libdata-messagepack-perl libcryptx-perl libsodium23
# run: perl client.pl

use v5.36;
use Crypt::Digest::BLAKE2b_256 'blake2b_256';
use Crypt::PK::Ed25519;
use Crypt::PRNG qw(random_bytes random_bytes_hex);
use Data::MessagePack;
use FFI::CheckLib 'find_lib_or_die';
use FFI::Platypus;
use FFI::Platypus::Buffer qw(grow scalar_to_pointer);
use Time::HiRes 'time';
use ZMQ::FFI;
use ZMQ::FFI::Constants ':all';

use constant { HELLO => 10, REFUSED => 11, SUBMIT => 12,
	STATUS_QUERY => 23, TX => 1, RESERVE => 1, FINAL => 3,
	GRANTED => 0, CONFIRMED => 2 };

sub must($condition, $text) { $condition or die "client.pl: $text\n" }

# One Data::MessagePack writes either all strings as text or all as bytes. So
# encode each field by itself. 0 + $_: a string of digits is not a number.
my ($as_text, $as_bytes) = (Data::MessagePack->new->utf8, Data::MessagePack->new);
sub text(@texts) { map { $as_text->pack($_) } @texts }
sub bytes(@data) { map { $as_bytes->pack($_) } @data }
sub uint(@numbers) { map { $as_bytes->pack(0 + $_) } @numbers }
sub fields(@encoded) {
	my $count = @encoded;
	return join '', $count < 16 ? chr(0x90 | $count) : pack('Cn', 0xdc, $count), @encoded;
}

my $sodium = FFI::Platypus->new(api => 1, lib => find_lib_or_die(lib => 'sodium'));
sub curve($kind, $key) {
	grow(my $converted = '', 32);
	$sodium->function("crypto_sign_ed25519_${kind}_to_curve25519",
		['opaque', 'string'] => 'int')->call(scalar_to_pointer($converted), $key);
	return $converted;
}

must(@ARGV == 5, 'usage: client.pl REQUEST NODE NETWORK KEY_FILE START');
my ($endpoint, $node, $network, $key_file, $start) = @ARGV;
must(scalar(/^[0-9a-f]{64}\z/i), "invalid key or network id $_: expected 64 hexadecimal digits")
	for $node, $network;
($node, $network) = map { pack 'H*', $_ } $node, $network;
open my $file, '<', $key_file or die "$key_file: $!\n";
my ($seed) = map { /^seed (.{64})$/ ? pack 'H*', $1 : () } <$file>;
my $pair = Crypt::PK::Ed25519->new->import_key_raw($seed, 'private');
my $key = $pair->export_key_raw('public');

my $context = ZMQ::FFI->new; # without this variable, the socket would be closed
my $socket = $context->socket(ZMQ_DEALER);
# With IPV6, libzmq would ignore the IPv4 address of a name that has both kinds.
$socket->set(ZMQ_IPV6, int => $endpoint =~ /\[/ ? 1 : 0);
$socket->set(ZMQ_LINGER, int => 0);
$socket->set(ZMQ_RCVHWM, int => 0);
$socket->set(ZMQ_MAXMSGSIZE, int64_t => 65569);
$socket->set(ZMQ_HEARTBEAT_IVL, int => 2000);
$socket->set(ZMQ_HEARTBEAT_TIMEOUT, int => 6000);
$socket->set(ZMQ_HANDSHAKE_IVL, int => 10000);
$socket->set(ZMQ_SNDTIMEO, int => 15000); # longer than the handshake
$socket->set(ZMQ_RCVTIMEO, int => 15000);
$socket->set(ZMQ_CURVE_SERVERKEY, binary => curve(pk => $node));
$socket->set(ZMQ_CURVE_PUBLICKEY, binary => curve(pk => $key));
$socket->set(ZMQ_CURVE_SECRETKEY, binary => curve(sk => $seed . $key));
eval { $socket->connect($endpoint); 1 }
	or must(0, "invalid endpoint $endpoint: expected tcp://HOST:PORT");

sub envelope($type, $body, $signature = '') {
	fields(uint(1, $type), bytes($key, $body, $signature));
}

# Send a request, and return the fields of its answer.
sub ask($type, @fields) {
	my $request = random_bytes(8);
	my ($answered, $answer) = eval {
		$socket->send_multipart([$request, envelope($type, fields(@fields))]);
		$socket->recv_multipart;
	};
	must($answer, "no response: check the endpoint, the keys and the node's log");
	(undef, my $kind, undef, my $data) = @{$as_bytes->unpack($answer)};
	my @body = @{$as_bytes->unpack($data)};
	must($kind != REFUSED, "refused: $body[0]: $body[1]");
	must($answered eq $request, 'this is another answer');
	return @body;
}

my @hello = ask(HELLO, uint(6), text('client.pl'), fields(),
	bytes($network, $key));
must($hello[3] eq $network && $hello[4] eq $node, 'this is another network or node');
my ($name, $release, $chains) = (ask(STATUS_QUERY, uint(0)))[0, 2, 6];
my $chain = $chains->[0][0];

my $aircraft = uc random_bytes_hex(16); # a pseudonym
my $reserve = fields(text('haneda', 'A'), uint($start, $start + 300000),
	text($aircraft), uint(0, 0, 0, 0), text('', ''), bytes('', ''),
	uint(0, 0), text(''), uint(0, 0), text(''), uint(0)); # no price is agreed to
my $tx = fields(bytes(random_bytes(16), $key), uint(int(time * 1000) + 60000, 0),
	fields(fields(uint(RESERVE), bytes($reserve))));
my $signature = $pair->sign_message("perch/1/tx\0$network$tx");
my @reply = ask(SUBMIT, uint($chain), bytes(envelope(TX, $tx, $signature)), uint(2));

must($reply[2] == FINAL, 'the outcome is not known yet');
my ($hash, $refusal, $operations) = @{$as_bytes->unpack($reply[7])};
must($hash eq blake2b_256($tx), 'this is the receipt of another transaction');
must($refusal == GRANTED, "the transaction was refused with code $refusal");
my ($code, $reservation, $details) = @{$operations->[0]};
must($code == GRANTED, "the reservation was refused with code $code");
must($as_bytes->unpack($details)->[5] == CONFIRMED, 'the reservation is not firm');
printf "Perl: %s (%s) has reserved a pad in block %d: %s\n", $name, $release,
	$reply[4], unpack 'H*', $reservation;
