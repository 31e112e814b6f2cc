/* tests/unit/bus/bus_identity.c -- a sender's identity comes from the server's
 * ZAP handler, not from the client.
 *
 * A client that speaks CURVE by hand (ZeroMQ RFC 26) claims another identity in
 * its metadata. The server still identifies it by its key.
 */
/* test: short sanitized threads */
#include "unit/fixtures/bus_fixture.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sodium.h>
#include <stdio.h>
#include <sys/socket.h>

AROUND_EACH(set_up, tear_down);

enum { FRAME_LONG = 2, FRAME_COMMAND = 4, SHORT_MAX = 255 };

/* The client's side of one CURVE connection. */
struct curve_client {
	int fd;
	struct curve_pair own;
	uint8_t server[32];                      /* server's permanent key */
	uint8_t short_key[32], short_secret[32]; /* short-term key pair */
	uint8_t server_short_key[32], cookie[96];
	uint64_t counter;
};

/* A CURVE command under construction. */
struct byte_buffer {
	size_t size;
	uint8_t bytes[1024];
};

static void add(struct byte_buffer *buffer, const void *bytes, size_t size)
{
	assert_true(buffer->size + size <= sizeof(buffer->bytes));
	memcpy(buffer->bytes + buffer->size, bytes, size);
	buffer->size += size;
}

static void add_number(struct byte_buffer *buffer, uint64_t number, size_t size)
{
	while (size-- > 0) {
		uint8_t byte = (uint8_t)(number >> (8 * size));
		add(buffer, &byte, 1);
	}
}

/* Append the next short nonce, and the bytes of `plain`, encrypted with it.
 * prefix: the first 16 bytes of the full nonce. */
static void add_box(struct curve_client *client, struct byte_buffer *buffer,
	const char *prefix, const struct byte_buffer *plain, const uint8_t *to,
	const uint8_t *secret)
{
	uint8_t nonce[24], box[1024];
	struct byte_buffer number = {0};

	add_number(&number, ++client->counter, 8);
	memcpy(nonce, prefix, 16);
	memcpy(nonce + 16, number.bytes, 8);
	assert_int_equal(crypto_box_easy(box, plain->bytes, plain->size, nonce,
				 to, secret),
		0);
	add(buffer, number.bytes, 8);
	add(buffer, box, plain->size + crypto_box_MACBYTES);
}

static void send_frame(struct curve_client *client, uint8_t flags,
	const struct byte_buffer *buffer)
{
	struct byte_buffer frame = {0};
	bool is_long = buffer->size > SHORT_MAX;

	add_number(&frame, flags | (is_long ? FRAME_LONG : 0), 1);
	add_number(&frame, buffer->size, is_long ? 8 : 1);
	add(&frame, buffer->bytes, buffer->size);
	assert_int_equal(
		send(client->fd, frame.bytes, frame.size, MSG_NOSIGNAL),
		(ssize_t)frame.size);
}

static void receive(struct curve_client *client, void *out, size_t size)
{
	UNTIL(recv(client->fd, out, size, MSG_PEEK | MSG_DONTWAIT) ==
		(ssize_t)size);
	assert_int_equal(recv(client->fd, out, size, 0), (ssize_t)size);
}

static void connect_by_hand(struct curve_client *client)
{
	struct sockaddr_in address = {.sin_family = AF_INET};
	int port = (int)strtol(strrchr(fixture.bound, ':') + 1, NULL, 10);

	address.sin_port = htons((uint16_t)port);
	address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
	client->fd = socket(AF_INET, SOCK_STREAM, 0);
	assert_int_equal(connect(client->fd, (struct sockaddr *)&address,
				 sizeof(address)),
		0);
}

static void send_greeting(struct curve_client *client)
{
	uint8_t mine[64] = {0xff, 0, 0, 0, 0, 0, 0, 0, 1, 0x7f, 3, 1, 'C', 'U',
		'R', 'V', 'E'};
	uint8_t theirs[64];

	assert_int_equal(send(client->fd, mine, 64, MSG_NOSIGNAL), 64);
	receive(client, theirs, sizeof(theirs));
}

static void send_hello(struct curve_client *client)
{
	struct byte_buffer hello = {0}, zeros = {.size = 64};
	uint8_t nothing[72] = {0};

	crypto_box_keypair(client->short_key, client->short_secret);
	add(&hello, "\x05HELLO\x01\x00", 8);
	add(&hello, nothing, sizeof(nothing));
	add(&hello, client->short_key, 32);
	add_box(client, &hello, "CurveZMQHELLO---", &zeros, client->server,
		client->short_secret);
	send_frame(client, FRAME_COMMAND, &hello);
}

static void receive_welcome(struct curve_client *client)
{
	uint8_t frame[2 + 8 + 16 + 144], nonce[24], plain[128];

	receive(client, frame, sizeof(frame));
	assert_memory_equal(frame + 2, "\x07WELCOME", 8);
	memcpy(nonce, "WELCOME-", 8);
	memcpy(nonce + 8, frame + 10, 16);
	assert_int_equal(crypto_box_open_easy(plain, frame + 26, 144, nonce,
				 client->server, client->short_secret),
		0);
	memcpy(client->server_short_key, plain, 32);
	memcpy(client->cookie, plain + 32, 96);
}

static void add_property(
	struct byte_buffer *buffer, const char *name, const char *value)
{
	add_number(buffer, strlen(name), 1);
	add(buffer, name, strlen(name));
	add_number(buffer, strlen(value), 4);
	add(buffer, value, strlen(value));
}

/* Prove the client's key to the server, and claim the identity `user`. */
static void send_initiate(struct curve_client *client, const char *user)
{
	struct byte_buffer command = {0}, plain = {0};
	uint8_t nonce[24], vouched[64], vouch[80];

	memcpy(nonce, "VOUCH---", 8);
	randombytes_buf(nonce + 8, 16);
	memcpy(vouched, client->short_key, 32);
	memcpy(vouched + 32, client->server, 32);
	assert_int_equal(
		crypto_box_easy(vouch, vouched, 64, nonce,
			client->server_short_key, client->own.secret_key),
		0);
	add(&plain, client->own.public_key, 32);
	add(&plain, nonce + 8, 16);
	add(&plain, vouch, sizeof(vouch));
	add_property(&plain, "Socket-Type", "DEALER");
	add_property(&plain, "Identity", "");
	add_property(&plain, "User-Id", user);
	add(&command, "\x08INITIATE", 9);
	add(&command, client->cookie, 96);
	add_box(client, &command, "CurveZMQINITIATE", &plain,
		client->server_short_key, client->short_secret);
	send_frame(client, FRAME_COMMAND, &command);
}

static void receive_ready(struct curve_client *client)
{
	uint8_t head[2], rest[1024];

	receive(client, head, 2);
	assert_int_equal(head[0], FRAME_COMMAND);
	receive(client, rest, head[1]);
	assert_memory_equal(rest, "\x05READY", 6);
}

static void send_message(struct curve_client *client, const char *text)
{
	struct byte_buffer message = {0}, plain = {0};

	add_number(&plain, 0, 1); /* flags 0: no more frames follow */
	add(&plain, text, strlen(text));
	add(&message, "\x07MESSAGE", 8);
	add_box(client, &message, "CurveZMQMESSAGEC", &plain,
		client->server_short_key, client->short_secret);
	send_frame(client, 0, &message);
}

TEST(user_id_is_not_the_clients)
{
	struct curve_client client = {0};
	struct bus_message message;
	uint8_t curve[32];
	char alice[65];
	struct bus_socket *server = bind_server(BUS_PEER_SERVER);

	enrol(BOB);
	curve_from_keypair(&client.own, &fixture.pairs[BOB]);
	assert_int_equal(
		curve_from_key(client.server, &fixture.pairs[SERVER].key),
		ERR_OK);
	assert_int_equal(
		curve_from_key(curve, &fixture.pairs[ALICE].key), ERR_OK);
	sodium_bin2hex(alice, sizeof(alice), curve, 32);
	connect_by_hand(&client);
	send_greeting(&client);
	send_hello(&client);
	receive_welcome(&client);
	send_initiate(&client, alice);
	receive_ready(&client);
	send_message(&client, "I am Alice");
	UNTIL(bus_receive(server, &message) == ERR_OK);
	assert_true(frame_is(&message, 0, "I am Alice"));
	assert_true(message.has_sender);
	assert_true(key_equal(&message.sender, &fixture.pairs[BOB].key));
	close(client.fd);
}
