<?php
// examples/client.php -- reserves a pad, with the extensions zmq, msgpack and sodium.
// needs: php-cli php-zmq php-msgpack
// run: php client.php

const HELLO = 10, REFUSED = 11, SUBMIT = 12, STATUS_QUERY = 23;
const TX = 1, RESERVE = 1, FINAL_STATUS = 3, GRANTED = 0, CONFIRMED = 2;

function must($condition, string $text): void
{
	if ($condition) return;
	fwrite(STDERR, "client.php: $text\n");
	exit(1);
}

// msgpack_pack writes each string as text. So write bytes and arrays here.
function bytes(string $data): string
{
	$size = strlen($data);
	return ($size < 256 ? pack('CC', 0xc4, $size) : pack('Cn', 0xc5, $size)) . $data;
}

// An array whose fields are encoded already.
function fields(string ...$encoded): string
{
	$count = count($encoded);
	return ($count < 16 ? chr(0x90 | $count) : pack('Cn', 0xdc, $count)) . implode($encoded);
}

function envelope(int $type, string $body, string $signature = ''): string
{
	global $key;
	return fields(msgpack_pack(1), msgpack_pack($type), bytes($key), bytes($body),
		bytes($signature));
}

// Send a request, and return the fields of its answer.
function ask(int $type, string $body): array
{
	global $socket;
	$request = random_bytes(8);
	$socket->sendMulti([$request, envelope($type, $body)]);
	$frames = $socket->recvMulti(); // false after SOCKOPT_RCVTIMEO
	must($frames, "no response: check the endpoint, the keys and the node's log");
	[, $type, , $body] = msgpack_unpack($frames[1]);
	$body = msgpack_unpack($body);
	must($type !== REFUSED, "refused: $body[0]: $body[1]");
	must($frames[0] === $request, 'this is another answer');
	return $body;
}

must($argc === 6, 'usage: client.php REQUEST NODE NETWORK KEY_FILE START');
[, $endpoint, $node, $network, $key_file, $start] = $argv;
foreach ([$node, $network] as $text)
	must(preg_match('/^[0-9a-f]{64}$/iD', $text),
		"invalid key or network id $text: expected 64 hexadecimal digits");
[$node, $network, $start] = [hex2bin($node), hex2bin($network), (int)$start];
preg_match('/^seed (.{64})$/m', file_get_contents($key_file), $match);
$pair = sodium_crypto_sign_seed_keypair(hex2bin($match[1]));
$key = sodium_crypto_sign_publickey($pair);
$secret = sodium_crypto_sign_secretkey($pair);

$socket = new ZMQSocket(new ZMQContext(), ZMQ::SOCKET_DEALER);
foreach ([
	// With IPV6, libzmq would ignore the IPv4 address of a name that has both kinds.
	ZMQ::SOCKOPT_IPV6 => (int)str_contains($endpoint, '['),
	ZMQ::SOCKOPT_LINGER => 0,
	ZMQ::SOCKOPT_RCVHWM => 0,
	ZMQ::SOCKOPT_MAXMSGSIZE => 65569,
	ZMQ::SOCKOPT_HEARTBEAT_IVL => 2000,
	ZMQ::SOCKOPT_HEARTBEAT_TIMEOUT => 6000,
	ZMQ::SOCKOPT_HANDSHAKE_IVL => 10000,
	ZMQ::SOCKOPT_SNDTIMEO => 15000, // longer than the handshake
	ZMQ::SOCKOPT_RCVTIMEO => 15000,
	ZMQ::SOCKOPT_CURVE_SERVERKEY => sodium_crypto_sign_ed25519_pk_to_curve25519($node),
	ZMQ::SOCKOPT_CURVE_PUBLICKEY => sodium_crypto_sign_ed25519_pk_to_curve25519($key),
	ZMQ::SOCKOPT_CURVE_SECRETKEY => sodium_crypto_sign_ed25519_sk_to_curve25519($secret),
] as $option => $value)
	$socket->setSockOpt($option, $value);
try {
	$socket->connect($endpoint);
} catch (ZMQSocketException) {
	must(false, "invalid endpoint $endpoint: expected tcp://HOST:PORT");
}

$hello = ask(HELLO, fields(msgpack_pack(6), msgpack_pack('client.php'),
	msgpack_pack([]), bytes($network), bytes($key)));
must([$hello[3], $hello[4]] === [$network, $node], 'this is another network or node');
[$name, , $release, , , , [[$chain]]] = ask(STATUS_QUERY, msgpack_pack([0]));

$aircraft = strtoupper(bin2hex(random_bytes(16))); // a pseudonym
$reserve = fields(...array_map('msgpack_pack', ['haneda', 'A', $start,
	$start + 300000, $aircraft, 0, 0, 0, 0, '', '']), ...[bytes(''), bytes('')],
	...array_map('msgpack_pack', [0, 0, '', 0, 0, '', 0])); // no price is agreed to
$valid_until = (int)(microtime(true) * 1000) + 60000;
$tx = fields(bytes(random_bytes(16)), bytes($key), msgpack_pack($valid_until),
	msgpack_pack(0), fields(fields(msgpack_pack(RESERVE), bytes($reserve))));
$signature = sodium_crypto_sign_detached("perch/1/tx\0$network$tx", $secret);
$reply = ask(SUBMIT, fields(msgpack_pack($chain),
	bytes(envelope(TX, $tx, $signature)), msgpack_pack(2)));

must($reply[2] === FINAL_STATUS, 'the outcome is not known yet');
[$hash, $code, $operations] = msgpack_unpack($reply[7]);
must($hash === sodium_crypto_generichash($tx), 'this is the receipt of another transaction');
must($code === GRANTED, "the transaction was refused with code $code");
[$code, $reservation, $details] = $operations[0];
must($code === GRANTED, "the reservation was refused with code $code");
must(msgpack_unpack($details)[5] === CONFIRMED, 'the reservation is not firm');
printf("PHP: %s (%s) has reserved a pad in block %d: %s\n", $name, $release,
	$reply[4], bin2hex($reservation));
