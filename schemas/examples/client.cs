// examples/client.cs -- reserves a pad, with libzmq and libsodium over DllImport.
// Debian has no package of msgpack for C#, so this has the few types that Perch uses.
// needs: mono-mcs mono-runtime libzmq5 libsodium23
// build: mcs client.cs
// run: mono client.exe

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using System.Text;

static class Client {
	const string ZMQ = "libzmq.so.5", SODIUM = "libsodium.so.23";
	[DllImport(ZMQ)] static extern IntPtr zmq_ctx_new();
	[DllImport(ZMQ)] static extern IntPtr zmq_socket(IntPtr context, int type);
	[DllImport(ZMQ)] static extern int zmq_setsockopt(IntPtr socket, int option, byte[] value, UIntPtr size);
	[DllImport(ZMQ)] static extern int zmq_connect(IntPtr socket, string endpoint);
	[DllImport(ZMQ)] static extern int zmq_send(IntPtr socket, byte[] data, UIntPtr size, int flags);
	[DllImport(ZMQ)] static extern int zmq_recv(IntPtr socket, byte[] data, UIntPtr size, int flags);
	[DllImport(SODIUM)] static extern void randombytes_buf(byte[] data, UIntPtr size);
	[DllImport(SODIUM)] static extern int crypto_sign_seed_keypair(byte[] key, byte[] secret, byte[] seed);
	[DllImport(SODIUM)] static extern int crypto_sign_ed25519_pk_to_curve25519(byte[] curve, byte[] key);
	[DllImport(SODIUM)] static extern int crypto_sign_ed25519_sk_to_curve25519(byte[] curve, byte[] secret);
	[DllImport(SODIUM)] static extern int crypto_sign_detached(byte[] signature, IntPtr signatureSize,
		byte[] data, ulong size, byte[] secret);
	[DllImport(SODIUM)] static extern int crypto_generichash(byte[] hash, UIntPtr hashSize,
		byte[] data, ulong size, byte[] key, UIntPtr keySize);

	const int HELLO = 10, REFUSED = 11, SUBMIT = 12, STATUS_QUERY = 23;
	const int TX = 1, RESERVE = 1, FINAL = 3, GRANTED = 0, CONFIRMED = 2;
	const int DEALER = 5, SNDMORE = 2, LINGER = 17, MAXMSGSIZE = 22, RCVHWM = 24, RCVTIMEO = 27;
	const int SNDTIMEO = 28, HANDSHAKE_IVL = 66, HEARTBEAT_IVL = 75, HEARTBEAT_TIMEOUT = 77;
	const int IPV6 = 42, CURVE_PUBLICKEY = 48, CURVE_SECRETKEY = 49, CURVE_SERVERKEY = 50;
	static readonly byte[] NONE = {};
	static readonly byte[] key = new byte[32], secret = new byte[64];
	static IntPtr socket;

	static void Must(bool condition, string text) {
		if (condition) return;
		Console.Error.WriteLine("client.cs: " + text);
		Environment.Exit(1);
	}

	// The first byte, and a number of 1, 2, 4 or 8 bytes: the shortest that holds it.
	static IEnumerable<byte> Head(int first, ulong number) {
		int power = number < 1 << 8 ? 0 : number < 1 << 16 ? 1 : number < 1UL << 32 ? 2 : 3;
		yield return (byte)(first + power);
		for (int shift = (8 << power) - 8; shift >= 0; shift -= 8) yield return (byte)(number >> shift);
	}

	// Encode a number, a text, bytes, or an array of at most 15 fields.
	static IEnumerable<byte> Encode(object value) {
		if (value is byte[] data) return Head(0xc4, (ulong)data.Length).Concat(data);
		if (value is string text) {
			data = Encoding.UTF8.GetBytes(text);
			return (data.Length < 32 ? new[] { (byte)(0xa0 + data.Length) } :
				Head(0xd9, (ulong)data.Length)).Concat(data);
		}
		if (value is object[] fields)
			return (fields.Length < 16 ? new[] { (byte)(0x90 + fields.Length) } :
				new byte[] { 0xdc, 0, (byte)fields.Length }).Concat(fields.SelectMany(Encode));
		ulong number = Convert.ToUInt64(value);
		return number < 128 ? new[] { (byte)number } : Head(0xcc, number);
	}

	static byte[] Pack(params object[] fields) { return Encode(fields).ToArray(); }

	static object Decode(BinaryReader data) {
		Func<int, ulong> read = size => data.ReadBytes(size).Aggregate(0UL, (sum, next) => sum << 8 | next);
		Func<ulong, object[]> list = count =>
			Enumerable.Range(0, (int)count).Select(_ => Decode(data)).ToArray();
		Func<ulong, string> text = size => Encoding.UTF8.GetString(data.ReadBytes((int)size));
		int first = data.ReadByte();
		if (first < 0x80) return (ulong)first;
		if (first >= 0x90 && first < 0xa0) return list((ulong)first - 0x90);
		if (first >= 0xa0 && first < 0xc0) return text((ulong)first - 0xa0);
		if (first >= 0xc4 && first < 0xc7) return data.ReadBytes((int)read(1 << first - 0xc4));
		if (first >= 0xcc && first < 0xd0) return read(1 << first - 0xcc);
		if (first >= 0xd9 && first < 0xdc) return text(read(1 << first - 0xd9));
		Must(first == 0xdc || first == 0xdd, "Perch does not send this type");
		return list(read(2 << first - 0xdc));
	}

	static object[] Unpack(object data) {
		return (object[])Decode(new BinaryReader(new MemoryStream((byte[])data)));
	}

	static byte[] Random(int size) { return Fill(size, data => randombytes_buf(data, (UIntPtr)size)); }
	static byte[] Fill(int size, Action<byte[]> fill) {
		var data = new byte[size];
		fill(data);
		return data;
	}

	static byte[] Unhex(string text) {
		Must(text.Length == 64, "a key has 64 digits");
		return Enumerable.Range(0, 32).Select(
			i => Convert.ToByte(text.Substring(2 * i, 2), 16)).ToArray();
	}

	static string Hex(object data) { return BitConverter.ToString((byte[])data).Replace("-", "").ToLower(); }
	static bool Same(object a, object b) { return ((byte[])a).SequenceEqual((byte[])b); }

	static void Set(int option, byte[] value) {
		zmq_setsockopt(socket, option, value, (UIntPtr)value.Length);
	}

	static byte[] Receive() {
		var frame = new byte[65536];
		int size = zmq_recv(socket, frame, (UIntPtr)frame.Length, 0);
		Must(size >= 0, "no response: check the endpoint, the keys and the node's log");
		return frame.Take(size).ToArray();
	}

	static byte[] Envelope(int type, byte[] body, byte[] signature) {
		return Pack(1, type, key, body, signature);
	}

	// Send a request, and return the fields of its answer.
	static object[] Ask(int type, params object[] fields) {
		byte[] request = Random(8), data = Envelope(type, Pack(fields), NONE);
		zmq_send(socket, request, (UIntPtr)request.Length, SNDMORE);
		zmq_send(socket, data, (UIntPtr)data.Length, 0);
		var answered = Receive();
		object[] answer = Unpack(Receive()), body = Unpack(answer[3]);
		Must(Convert.ToInt32(answer[1]) != REFUSED, "refused: " + body[0] + ": " + body[1]);
		Must(Same(answered, request), "this is another answer");
		return body;
	}

	static void Main(string[] arguments) {
		Must(arguments.Length == 5, "usage: client REQUEST NODE NETWORK KEY_FILE START");
		foreach (var text in new[] { arguments[1], arguments[2] })
			Must(text.Length == 64 && text.All(Uri.IsHexDigit),
				"invalid key or network id " + text + ": expected 64 hexadecimal digits");
		byte[] node = Unhex(arguments[1]), network = Unhex(arguments[2]);
		var start = ulong.Parse(arguments[4]);
		var seed = File.ReadLines(arguments[3]).First(line => line.StartsWith("seed ")).Substring(5);
		crypto_sign_seed_keypair(key, secret, Unhex(seed));

		socket = zmq_socket(zmq_ctx_new(), DEALER);
		// With IPV6, libzmq would ignore the IPv4 address of a name that has both kinds.
		Set(IPV6, BitConverter.GetBytes(arguments[0].Contains("[") ? 1 : 0));
		Set(LINGER, BitConverter.GetBytes(0));
		Set(RCVHWM, BitConverter.GetBytes(0));
		Set(MAXMSGSIZE, BitConverter.GetBytes(65569L)); // this option has 64 bits
		Set(HEARTBEAT_IVL, BitConverter.GetBytes(2000));
		Set(HEARTBEAT_TIMEOUT, BitConverter.GetBytes(6000));
		Set(HANDSHAKE_IVL, BitConverter.GetBytes(10000));
		Set(SNDTIMEO, BitConverter.GetBytes(15000)); // longer than the handshake
		Set(RCVTIMEO, BitConverter.GetBytes(15000));
		Set(CURVE_SERVERKEY, Fill(32, curve => crypto_sign_ed25519_pk_to_curve25519(curve, node)));
		Set(CURVE_PUBLICKEY, Fill(32, curve => crypto_sign_ed25519_pk_to_curve25519(curve, key)));
		Set(CURVE_SECRETKEY, Fill(32, curve => crypto_sign_ed25519_sk_to_curve25519(curve, secret)));
		Must(zmq_connect(socket, arguments[0]) == 0,
			"invalid endpoint " + arguments[0] + ": expected tcp://HOST:PORT");

		var hello = Ask(HELLO, 6, "client.cs", new object[] { }, network, key);
		Must(Same(hello[3], network) && Same(hello[4], node), "this is another network or node");
		var status = Ask(STATUS_QUERY, 0);
		var chain = Convert.ToInt32(((object[])((object[])status[6])[0])[0]);

		var aircraft = Hex(Random(16)).ToUpperInvariant(); // a pseudonym
		var reserve = Pack("haneda", "A", start, start + 300000, aircraft, 0, 0, 0, 0, "", "", NONE, NONE,
			0, 0, "", 0, 0, "", 0); // no price is agreed to
		var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
		var tx = Pack(Random(16), key, now + 60000, 0, new object[] { new object[] { RESERVE, reserve } });
		var signed = Encoding.ASCII.GetBytes("perch/1/tx\0").Concat(network).Concat(tx).ToArray();
		var signature = Fill(64, data => crypto_sign_detached(
			data, IntPtr.Zero, signed, (ulong)signed.Length, secret));
		var reply = Ask(SUBMIT, chain, Envelope(TX, tx, signature), 2);

		Must(Convert.ToInt32(reply[2]) == FINAL, "the outcome is not known yet");
		var receipt = Unpack(reply[7]);
		Must(Same(receipt[0], Fill(32, data => crypto_generichash(
			data, (UIntPtr)32, tx, (ulong)tx.Length, null, UIntPtr.Zero))),
			"this is the receipt of another transaction");
		Must(Convert.ToInt32(receipt[1]) == GRANTED, "the transaction was refused with code " + receipt[1]);
		var operation = (object[])((object[])receipt[2])[0];
		Must(Convert.ToInt32(operation[0]) == GRANTED,
			"the reservation was refused with code " + operation[0]);
		Must(Convert.ToInt32(Unpack(operation[2])[5]) == CONFIRMED, "the reservation is not firm");
		Console.WriteLine("C#: {0} ({1}) has reserved a pad in block {2}: {3}",
			status[0], status[2], reply[4], Hex(operation[1]));
	}
}
