/* tests/unit/extras/common/mavlink/mavlink.c -- reading and writing MAVLink
 * frames, tested with frames of node-mavlink 2.3 and with random bytes. */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include <arpa/inet.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "base/hex.h"
#include "base/random.h"
#include "mavlink/mavlink.h"
#include "mavlink/signing.h"
#include "mavlink/udp.h"

/* MAVLink frames that node-mavlink wrote, and the fields of each one. */
static const struct vector {
	const char *hex;
	uint8_t version, sequence, system, component;
	uint32_t message;
	uint8_t at, byte; /* position and value of a nonzero payload byte */
} vectors[] = {
	{"fe210701014c000000000000000000000000000000000000000000000000"
	 "00000000b90b0a00005e3a",
		1, 7, 1, 1, MAVLINK_COMMAND_LONG, 30, 10},
	{"fd1f00000701014c00000000000000000000000000000000000000000000"
	 "0000000000000000b90b0af702",
		2, 7, 1, 1, MAVLINK_COMMAND_LONG, 30, 10},
	{"fe02080101f50002b62b", 1, 8, 1, 1, MAVLINK_EXTENDED_SYS_STATE, 1, 2},
	{"fd020000080101f500000002b4bc", 2, 8, 1, 1, MAVLINK_EXTENDED_SYS_STATE,
		1, 2},
	{"fd0a0000090abf4d0000b90b001e1e0000000101ed77", 2, 9, 10, 191,
		MAVLINK_COMMAND_ACK, 3, 30},
	{"fd080000010abf0000000000000012080004685e", 2, 1, 10, 191,
		MAVLINK_HEARTBEAT, 4, 18},
	{"fd0c0000030101210000000000007068301570b450539e69", 2, 3, 1, 1,
		MAVLINK_GLOBAL_POSITION_INT, 11, 0x53},
};

enum { VECTORS = sizeof(vectors) / sizeof(vectors[0]) };

static size_t unhex(uint8_t *out, const char *text)
{
	size_t size = strlen(text) / 2;

	assert_int_equal(hex_decode(out, size, text), ERR_OK);
	return size;
}

TEST(reads_others_and_writes_the_same)
{
	uint8_t bytes[MAVLINK_FRAME_MAX], again[MAVLINK_FRAME_MAX];
	struct mavlink_frame frame;

	for (size_t i = 0; i < VECTORS; i++) {
		const struct vector *v = &vectors[i];
		size_t at = 0, size = unhex(bytes, v->hex);

		assert_int_equal(
			mavlink_read(&frame, &at, view_of(bytes, size), NULL),
			ERR_OK);
		assert_int_equal(at, size);
		assert_int_equal(frame.version, v->version);
		assert_int_equal(frame.sequence, v->sequence);
		assert_int_equal(frame.system, v->system);
		assert_int_equal(frame.component, v->component);
		assert_int_equal(frame.message, v->message);
		assert_int_equal(frame.payload[v->at], v->byte);
		assert_int_equal(mavlink_write(again, &frame, NULL), size);
		assert_memory_equal(again, bytes, size);
		assert_int_equal(
			mavlink_read(&frame, &at, view_of(bytes, size), NULL),
			ERR_NOT_FOUND);
	}
}

/* A frame with any single changed bit is not accepted. */
TEST(every_change_is_seen)
{
	uint8_t bytes[MAVLINK_FRAME_MAX];
	struct mavlink_frame frame;

	for (size_t i = 0; i < VECTORS; i++) {
		size_t size = unhex(bytes, vectors[i].hex);

		for (size_t j = 0; j < 8 * size; j++) {
			size_t at = 0;

			bytes[j / 8] ^= (uint8_t)(1 << j % 8);
			assert_int_equal(mavlink_read(&frame, &at,
						 view_of(bytes, size), NULL),
				ERR_NOT_FOUND);
			bytes[j / 8] ^= (uint8_t)(1 << j % 8);
		}
	}
}

TEST(every_cut_is_seen)
{
	uint8_t bytes[MAVLINK_FRAME_MAX];
	struct mavlink_frame frame;

	for (size_t i = 0; i < VECTORS; i++) {
		size_t size = unhex(bytes, vectors[i].hex);

		for (size_t cut = 0; cut < size; cut++) {
			uint8_t *exact = malloc(cut + 1);
			size_t at = 0;

			memcpy(exact, bytes, cut);
			assert_int_equal(mavlink_read(&frame, &at,
						 view_of(exact, cut), NULL),
				ERR_NOT_FOUND);
			free(exact);
		}
	}
}

/* node-mavlink has written this EXTENDED_SYS_STATE with a third field. */
TEST(a_field_of_a_later_release)
{
	uint8_t bytes[MAVLINK_FRAME_MAX];
	struct mavlink_frame frame;
	size_t at = 0, size = unhex(bytes, "fd030000000101f50000000209e950");

	assert_int_equal(
		mavlink_read(&frame, &at, view_of(bytes, size), NULL), ERR_OK);
	assert_int_equal(frame.payload[1], 2);
	assert_int_equal(frame.payload[2], 0);
}

/* A signed frame is accepted, and its signature is skipped. A frame with any
 * other flag is rejected, because its format is unknown. */
TEST(flags)
{
	uint8_t bytes[MAVLINK_FRAME_MAX];
	struct mavlink_frame frame;
	size_t at = 0, size = unhex(bytes, vectors[3].hex);

	bytes[2] = 2;
	assert_int_equal(mavlink_read(&frame, &at, view_of(bytes, size), NULL),
		ERR_NOT_FOUND);
	/* A signed frame, with the checksum that node-mavlink computes for
	 * it. */
	size = unhex(bytes,
		"fd020100080101f50000000225e900000000000000000000000000");
	at = 0;
	assert_int_equal(
		mavlink_read(&frame, &at, view_of(bytes, size), NULL), ERR_OK);
	assert_int_equal(at, size);
	at = 0;
	assert_int_equal(
		mavlink_read(&frame, &at, view_of(bytes, size - 1), NULL),
		ERR_NOT_FOUND);
}

/* Frames that node-mavlink signed with the passphrase "correct horse". */
static const struct {
	const char *hex;
	uint8_t link;
	time_ms time;
} signed_vectors[] = {
	{"fd020100080101f50000000225e90000e03cd6921ff0298a3aa69e", 0,
		1767225600000}, /* 2026-01-01 */
	{"fd1f01000701014c00000000000000000000000000000000000000000000"
	 "0000000000000000b90b0acd0c03003bcc0f5d22abd97a183373",
		3, 1797901323456}, /* 2026-12-22T01:02:03.456 */
	{"fd080100ff070100000000000000020c0004ca51ff00501970c04758ed637ec95d",
		255, 2208988800000}, /* 2040-01-01 */
};

static struct hash key_of(const char *passphrase)
{
	struct view text = view_text(passphrase);

	return sha256_parts(&text, 1);
}

TEST(signatures)
{
	const struct hash key = key_of("correct horse"), other = key_of("");
	uint8_t bytes[MAVLINK_FRAME_MAX], again[MAVLINK_FRAME_MAX];
	struct mavlink_frame frame;

	for (size_t i = 0; i < 3; i++) {
		size_t size = unhex(bytes, signed_vectors[i].hex), at = 0;
		struct view whole = view_of(bytes, size);

		assert_int_equal(
			mavlink_read(&frame, &at, whole, &key), ERR_OK);
		assert_true(frame.is_signed);
		assert_int_equal(frame.link, signed_vectors[i].link);
		assert_int_equal(
			frame.stamp, mavlink_stamp(signed_vectors[i].time));
		assert_int_equal(mavlink_write(again, &frame, &key), size);
		assert_memory_equal(again, bytes, size);
		at = 0;
		assert_int_equal(
			mavlink_read(&frame, &at, whole, &other), ERR_OK);
		assert_false(frame.is_signed);
		/* The reader drops the frame, or says that the signature is
		 * wrong. */
		for (size_t j = 0; j < 8 * size; j++) {
			at = 0;
			bytes[j / 8] ^= (uint8_t)(1 << j % 8);
			if (mavlink_read(&frame, &at, whole, &key) == ERR_OK)
				assert_false(frame.is_signed);
			bytes[j / 8] ^= (uint8_t)(1 << j % 8);
		}
	}
	/* A frame without a signature. */
	size_t at = 0, size = unhex(bytes, vectors[3].hex);
	assert_int_equal(
		mavlink_read(&frame, &at, view_of(bytes, size), &key), ERR_OK);
	assert_false(frame.is_signed);
}

TEST(a_secret_is_a_key_in_hex_or_a_passphrase)
{
	char secret[] = "000102030405060708090a0b0c0d0e0f"
			"101112131415161718191a1b1c1d1e1f";
	struct hash key = signing_key_of(secret);

	for (size_t i = 0; i < sizeof(key.bytes); i++)
		assert_int_equal(key.bytes[i], i);

	secret[63] = 'x';
	key = signing_key_of(secret);
	struct hash hashed = key_of(secret);
	assert_memory_equal(&key, &hashed, sizeof(key));
}

/* The reader finds both frames, despite garbage with start bytes between
 * them. */
TEST(finds_its_way)
{
	uint8_t bytes[512];
	struct mavlink_frame frame;
	size_t size = unhex(bytes, vectors[2].hex), at = 0;

	size += unhex(bytes + size, "00fd00fefd");
	size += unhex(bytes + size, vectors[5].hex);
	assert_int_equal(
		mavlink_read(&frame, &at, view_of(bytes, size), NULL), ERR_OK);
	assert_int_equal(frame.message, MAVLINK_EXTENDED_SYS_STATE);
	assert_int_equal(
		mavlink_read(&frame, &at, view_of(bytes, size), NULL), ERR_OK);
	assert_int_equal(frame.message, MAVLINK_HEARTBEAT);
}

/* Read random bytes and damaged frames. Each is in a heap block of its exact
 * size, so that a sanitizer detects a read past the end. */
TEST(anything_at_all)
{
	struct random random;
	uint64_t found = 0;

	random_seed(&random, 4);
	for (int i = 0; i < 200000; i++) {
		size_t size = (size_t)random_below(&random, 64), at = 0, last;
		uint8_t *bytes = malloc(size + MAVLINK_FRAME_MAX);
		struct mavlink_frame frame;

		for (size_t j = 0; j < size; j++)
			bytes[j] = (uint8_t)random_next(&random);
		if (random_chance(&random, 700)) {
			size = unhex(bytes,
				vectors[random_below(&random, VECTORS)].hex);
			if (random_chance(&random, 900))
				bytes[random_below(&random, size)] =
					(uint8_t)random_next(&random);
			if (random_chance(&random, 300))
				size = (size_t)random_below(&random, size + 1);
		}
		bytes = realloc(bytes, size + 1);
		last = at;
		while (mavlink_read(&frame, &at, view_of(bytes, size), NULL) ==
			ERR_OK) {
			assert_true(at > last && at <= size);
			last = at;
			found++;
		}
		assert_int_equal(at, size);
		free(bytes);
	}
	assert_true(found > 1000);
}

static void await_datagram(int fd)
{
	assert_int_equal(poll(&(struct pollfd){fd, POLLIN}, 1, 20000), 1);
}

TEST(an_answer_leaves_when_the_called_address_is_gone)
{
	struct sockaddr_in at = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
	socklen_t size = sizeof(at);
	int port = socket(AF_INET, SOCK_DGRAM, 0);
	int aircraft = socket(AF_INET, SOCK_DGRAM, 0);
	struct udp_route route;
	uint8_t byte;

	assert_int_equal(bind(port, (struct sockaddr *)&at, size), 0);
	assert_int_equal(getsockname(port, (struct sockaddr *)&at, &size), 0);
	udp_prepare(port);
	assert_int_equal(connect(aircraft, (struct sockaddr *)&at, size), 0);
	assert_int_equal(write(aircraft, "?", 1), 1);
	await_datagram(port);
	assert_int_equal(udp_receive(port, &byte, 1, &route), 1);

	/* No machine has this address: RFC 5737 keeps it for documents. */
	struct in_pktinfo gone = {.ipi_spec_dst = {inet_addr("203.0.113.77")}};
	assert_true(route.local_size > 0);
	memcpy(route.local.bytes + CMSG_LEN(0), &gone, sizeof(gone));
	udp_send(&route, view_text("!"));
	await_datagram(aircraft);
	assert_int_equal(read(aircraft, &byte, 1), 1);
	assert_int_equal(byte, '!');

	close(port);
	close(aircraft);
}
