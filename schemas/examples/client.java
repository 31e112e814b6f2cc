// examples/client.java -- reserves a pad, with msgpack-core, and libzmq and libsodium
// over JNA.
// needs: default-jdk-headless libmsgpack-java libjna-java libzmq5 libsodium23
// run: java -cp /usr/share/java/msgpack-core.jar:/usr/share/java/jna.jar client.java

import com.sun.jna.*;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.security.SecureRandom;
import java.util.*;
import org.msgpack.core.*;
import org.msgpack.value.*;

class Client {
	interface Zmq extends Library {
		Pointer zmq_ctx_new();
		Pointer zmq_socket(Pointer context, int type);
		int zmq_setsockopt(Pointer socket, int option, byte[] value, long size);
		int zmq_connect(Pointer socket, String endpoint);
		int zmq_send(Pointer socket, byte[] data, long size, int flags);
		int zmq_recv(Pointer socket, byte[] data, long size, int flags);
	}
	interface Sodium extends Library {
		int crypto_sign_seed_keypair(byte[] key, byte[] secret, byte[] seed);
		int crypto_sign_ed25519_pk_to_curve25519(byte[] curve, byte[] key);
		int crypto_sign_ed25519_sk_to_curve25519(byte[] curve, byte[] secret);
		int crypto_sign_detached(byte[] signature, Pointer signatureSize, byte[] data,
			long size, byte[] secret);
		int crypto_generichash(byte[] hash, long hashSize, byte[] data, long size,
			byte[] key, long keySize);
	}
	static final Zmq ZMQ = Native.load("libzmq.so.5", Zmq.class);
	static final Sodium SODIUM = Native.load("libsodium.so.23", Sodium.class);
	static final int HELLO = 10, REFUSED = 11, SUBMIT = 12, STATUS_QUERY = 23;
	static final int TX = 1, RESERVE = 1, FINAL = 3, GRANTED = 0, CONFIRMED = 2;
	static final int DEALER = 5, SNDMORE = 2, LINGER = 17, MAXMSGSIZE = 22, RCVHWM = 24, RCVTIMEO = 27;
	static final int SNDTIMEO = 28, HANDSHAKE_IVL = 66, HEARTBEAT_IVL = 75, HEARTBEAT_TIMEOUT = 77;
	static final int IPV6 = 42, CURVE_PUBLICKEY = 48, CURVE_SECRETKEY = 49, CURVE_SERVERKEY = 50;
	static final byte[] NONE = {};

	static Pointer socket;
	static byte[] key = new byte[32], secret = new byte[64];

	static void must(boolean condition, String text) {
		if (condition) return;
		System.err.println("client.java: " + text);
		System.exit(1);
	}

	static byte[] random(int size) {
		byte[] data = new byte[size];
		new SecureRandom().nextBytes(data);
		return data;
	}

	static byte[] pack(Object... fields) throws IOException {
		MessageBufferPacker packer = MessagePack.newDefaultBufferPacker();
		packer.packArrayHeader(fields.length);
		for (Object field : fields) {
			if (field instanceof Number number) packer.packLong(number.longValue());
			else if (field instanceof String text) packer.packString(text);
			else if (field instanceof byte[] data)
				packer.packBinaryHeader(data.length).writePayload(data);
			else packer.writePayload(pack((Object[])field));
		}
		return packer.toByteArray();
	}

	static ArrayValue unpack(byte[] data) throws IOException {
		return MessagePack.newDefaultUnpacker(data).unpackValue().asArrayValue();
	}

	static int number(Value value) { return value.asIntegerValue().asInt(); }
	static byte[] bytes(Value value) { return value.asBinaryValue().asByteArray(); }

	static void set(int option, byte[] value) {
		ZMQ.zmq_setsockopt(socket, option, value, value.length);
	}

	static void set(int option, int value) {
		set(option, ByteBuffer.allocate(4).order(ByteOrder.nativeOrder()).putInt(value).array());
	}

	static byte[] receive() {
		byte[] frame = new byte[65536];
		int size = ZMQ.zmq_recv(socket, frame, frame.length, 0);
		must(size >= 0, "no response: check the endpoint, the keys and the node's log");
		return Arrays.copyOf(frame, size);
	}

	static byte[] envelope(int type, byte[] body, byte[] signature) throws IOException {
		return pack(1, type, key, body, signature);
	}

	// Send a request, and return the fields of its answer.
	static ArrayValue ask(int type, Object... fields) throws IOException {
		byte[] request = random(8), data = envelope(type, pack(fields), NONE);
		ZMQ.zmq_send(socket, request, request.length, SNDMORE);
		ZMQ.zmq_send(socket, data, data.length, 0);
		byte[] answered = receive();
		ArrayValue answer = unpack(receive()), body = unpack(bytes(answer.get(3)));
		must(number(answer.get(1)) != REFUSED, "refused: " + body.get(0) + ": " + body.get(1));
		must(Arrays.equals(answered, request), "this is another answer");
		return body;
	}

	public static void main(String[] arguments) throws IOException {
		must(arguments.length == 5, "usage: client.java REQUEST NODE NETWORK KEY_FILE START");
		for (String text : List.of(arguments[1], arguments[2]))
			must(text.matches("[0-9a-fA-F]{64}"),
				"invalid key or network id " + text + ": expected 64 hexadecimal digits");
		HexFormat hex = HexFormat.of();
		byte[] node = hex.parseHex(arguments[1]), network = hex.parseHex(arguments[2]);
		for (String line : Files.readAllLines(Path.of(arguments[3])))
			if (line.startsWith("seed "))
				SODIUM.crypto_sign_seed_keypair(key, secret, hex.parseHex(line.substring(5)));
		long start = Long.parseLong(arguments[4]);

		byte[] curveNode = new byte[32], curveKey = new byte[32], curveSecret = new byte[32];
		SODIUM.crypto_sign_ed25519_pk_to_curve25519(curveNode, node);
		SODIUM.crypto_sign_ed25519_pk_to_curve25519(curveKey, key);
		SODIUM.crypto_sign_ed25519_sk_to_curve25519(curveSecret, secret);
		socket = ZMQ.zmq_socket(ZMQ.zmq_ctx_new(), DEALER);
		// With IPV6, libzmq would ignore the IPv4 address of a name that has both kinds.
		set(IPV6, arguments[0].contains("[") ? 1 : 0);
		set(LINGER, 0);
		set(RCVHWM, 0);
		set(MAXMSGSIZE, ByteBuffer.allocate(8).order(ByteOrder.nativeOrder()).putLong(65569).array());
		set(HEARTBEAT_IVL, 2000);
		set(HEARTBEAT_TIMEOUT, 6000);
		set(HANDSHAKE_IVL, 10000);
		set(SNDTIMEO, 15000); // longer than the handshake
		set(RCVTIMEO, 15000);
		set(CURVE_SERVERKEY, curveNode);
		set(CURVE_PUBLICKEY, curveKey);
		set(CURVE_SECRETKEY, curveSecret);
		must(ZMQ.zmq_connect(socket, arguments[0]) == 0,
			"invalid endpoint " + arguments[0] + ": expected tcp://HOST:PORT");

		ArrayValue hello = ask(HELLO, 6, "client.java", new Object[] {}, network, key);
		must(Arrays.equals(bytes(hello.get(3)), network) && Arrays.equals(bytes(hello.get(4)), node),
			"this is another network or node");
		ArrayValue status = ask(STATUS_QUERY, 0);
		long chain = number(status.get(6).asArrayValue().get(0).asArrayValue().get(0));

		String aircraft = hex.withUpperCase().formatHex(random(16)); // a pseudonym
		byte[] reserve = pack("haneda", "A", start, start + 300000, aircraft,
			0, 0, 0, 0, "", "", NONE, NONE,
			0, 0, "", 0, 0, "", 0); // no price is agreed to
		byte[] tx = pack(random(16), key, System.currentTimeMillis() + 60000, 0,
			new Object[] {new Object[] {RESERVE, reserve}});
		byte[] name = "perch/1/tx\0".getBytes(StandardCharsets.US_ASCII);
		byte[] signed = ByteBuffer.allocate(name.length + 32 + tx.length)
			.put(name).put(network).put(tx).array();
		byte[] signature = new byte[64], hash = new byte[32];
		SODIUM.crypto_sign_detached(signature, null, signed, signed.length, secret);
		SODIUM.crypto_generichash(hash, 32, tx, tx.length, null, 0);
		ArrayValue reply = ask(SUBMIT, chain, envelope(TX, tx, signature), 2);

		must(number(reply.get(2)) == FINAL, "the outcome is not known yet");
		ArrayValue receipt = unpack(bytes(reply.get(7)));
		must(Arrays.equals(bytes(receipt.get(0)), hash), "this is the receipt of another transaction");
		must(number(receipt.get(1)) == GRANTED, "the transaction was refused with code " + receipt.get(1));
		ArrayValue operation = receipt.get(2).asArrayValue().get(0).asArrayValue();
		must(number(operation.get(0)) == GRANTED, "the reservation was refused with code " + operation.get(0));
		must(number(unpack(bytes(operation.get(2))).get(5)) == CONFIRMED, "the reservation is not firm");
		System.out.printf("Java: %s (%s) has reserved a pad in block %s: %s%n",
			status.get(0).asStringValue(), status.get(2).asStringValue(), reply.get(4),
			hex.formatHex(bytes(operation.get(1))));
		System.exit(0);
	}
}
