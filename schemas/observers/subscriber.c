/* subscriber.c -- prints each block that a node publishes, with plain ZeroMQ.
 *
 *     cc schemas/observers/subscriber.c -lzmq -o build/subscriber
 *     build/subscriber $(run/cluster.sh publisher)
 *
 * CURVE proves which node speaks, and nothing else is verified: no certificate
 * shows that a block is final, and a lost message goes unnoticed. With
 * libperch, this line delivers each block verified, and skips none:
 *
 *     perch_follow(client, 1, NULL);
 */
#include <err.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <zmq.h>

/* A chain has the number of its first engine. */
static const char *const chains[] = {"raft", "pow", "bft", "etcd"};

/* The last frame, and the position in it, which cannot leave the array. */
static uint8_t frame[65536];
static uint16_t at;

/* Read the head of a msgpack value (schemas/protocol.md, section 2). Return the
 * number, or else the length of the bytes or of the array that follows. */
static uint64_t next(void)
{
	uint8_t tag = frame[at++];
	uint64_t value = 0;

	if (tag < 0xa0) /* a small number, or a short array */
		return tag < 0x80 ? tag : tag & 15;
	for (int size = (tag < 0xdc ? 1 : 2) << (tag & 3); size > 0; size--)
		value = value << 8 | frame[at++];
	return value;
}

/* Read a value of bytes, and return the first eight of them as a number. */
static uint64_t bytes(void)
{
	uint64_t size = next(), start = 0;

	for (int i = 0; i < 8; i++)
		start = start << 8 | frame[(uint16_t)(at + i)];
	at = (uint16_t)(at + size);
	return start;
}

static void print_block(void)
{
	at = 0;
	next(), next(), next(), bytes(); /* envelope: [version, type, sender, */
	next(), next();                  /* body: [ */
	uint64_t chain = next(), height = next(), hash = bytes();
	next(), next(), next(); /* final, block: [ */
	bytes(), bytes();       /* header, signature, and then the txs */

	printf("%-4s block %" PRIu64 "  %016" PRIx64 "  %" PRIu64 " tx\n",
		chains[chain % 4], height, hash, next());
	fflush(stdout);
}

static void set(void *socket, int option, int value)
{
	zmq_setsockopt(socket, option, &value, sizeof(value));
}

/* Open a socket with the options of schemas/protocol.md, section 3. */
static void *subscribe(
	void *context, const char *address, const uint8_t *server_key, int ipv6)
{
	void *socket = zmq_socket(context, ZMQ_SUB);
	char public_key[41], secret_key[41];

	set(socket, ZMQ_IPV6, ipv6);
	set(socket, ZMQ_LINGER, 0);
	set(socket, ZMQ_HEARTBEAT_IVL, 2000);
	set(socket, ZMQ_HEARTBEAT_TIMEOUT, 6000);
	set(socket, ZMQ_HANDSHAKE_IVL, 10000);
	set(socket, ZMQ_RCVTIMEO, 12000);
	zmq_setsockopt(socket, ZMQ_MAXMSGSIZE, &(int64_t){65569}, 8);
	zmq_curve_keypair(public_key, secret_key);
	zmq_setsockopt(socket, ZMQ_CURVE_SERVERKEY, server_key, 32);
	zmq_setsockopt(socket, ZMQ_CURVE_PUBLICKEY, public_key, 41);
	zmq_setsockopt(socket, ZMQ_CURVE_SECRETKEY, secret_key, 41);
	zmq_setsockopt(socket, ZMQ_SUBSCRIBE, "block", 5);
	/* The status is published every second, even if there are no blocks. */
	zmq_setsockopt(socket, ZMQ_SUBSCRIBE, "status", 6);
	if (zmq_connect(socket, address) != 0)
		errx(1, "invalid address %s: expected tcp://HOST:PORT",
			address);
	return socket;
}

int main(int argc, char **argv)
{
	void *context = zmq_ctx_new();
	uint8_t key[32];

	if (argc != 3)
		errx(1, "usage: subscriber ADDRESS CURVE_KEY");
	if (strspn(argv[2], "0123456789abcdefABCDEF") != 64 || argv[2][64])
		errx(1, "invalid key %s: expected 64 hexadecimal digits",
			argv[2]);
	for (int i = 0; i < 32; i++)
		sscanf(argv[2] + 2 * i, "%2hhx", &key[i]);

	/* With ZMQ_IPV6, libzmq ignores the IPv4 address of a host name that
	 * has both kinds. So the attempts alternate, unless the address is an
	 * IPv6 address in brackets. */
	for (int ipv6 = 0;; ipv6 = !ipv6) {
		void *socket = subscribe(
			context, argv[1], key, ipv6 || strchr(argv[1], '['));

		while (zmq_recv(socket, frame, sizeof(frame), 0) >= 0) {
			int is_block = memcmp(frame, "block", 5) == 0;

			for (int i = 0; i < 2; i++) /* sequence, envelope */
				zmq_recv(socket, frame, sizeof(frame), 0);
			if (is_block)
				print_block();
		}
		warnx("no message from %s for 12 s, reconnecting; check the "
		      "address, the key and the node's log",
			argv[1]);
		zmq_close(socket);
	}
}
