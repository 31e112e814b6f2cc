/* tests/unit/bus/hostile.h -- a plain ZeroMQ socket, which can break the rules
 * that the bus follows. */
#ifndef PERCH_TESTS_UNIT_BUS_HOSTILE_H
#define PERCH_TESTS_UNIT_BUS_HOSTILE_H

#include "unit/fixtures/bus_fixture.h"

#include <stdio.h>

struct hostile {
	void *socket;
	void *monitor;
	unsigned seen; /* ZMQ_EVENT_ bits of all events so far */
};

enum { IS_UP = ZMQ_EVENT_HANDSHAKE_SUCCEEDED, IS_CUT = ZMQ_EVENT_DISCONNECTED };

/* Open a socket with the CURVE keys of client `who`, or without keys if `who`
 * is BUSES. */
static inline struct hostile hostile_open(int type, size_t who)
{
	struct hostile out = {.socket = zmq_socket(fixture.context, type)};
	static unsigned names;
	char name[48];
	int zero = 0;

	fixture.hostile_count++;
	zmq_setsockopt(out.socket, ZMQ_LINGER, &zero, sizeof(zero));
	snprintf(name, sizeof(name), "inproc://watch-%u", names++);
	zmq_socket_monitor(out.socket, name, ZMQ_EVENT_ALL);
	out.monitor = zmq_socket(fixture.context, ZMQ_PAIR);
	zmq_connect(out.monitor, name);
	if (who == BUSES)
		return out;

	struct curve_pair own;
	uint8_t server[32];
	curve_from_keypair(&own, &fixture.pairs[who]);
	enum err err = curve_from_key(server, &fixture.pairs[SERVER].key);
	assert_int_equal(err, ERR_OK);
	zmq_setsockopt(out.socket, ZMQ_CURVE_PUBLICKEY, own.public_key, 32);
	zmq_setsockopt(out.socket, ZMQ_CURVE_SECRETKEY, own.secret_key, 32);
	zmq_setsockopt(out.socket, ZMQ_CURVE_SERVERKEY, server, 32);
	return out;
}

/* Open a ZeroMQ socket as a server, with the key that clients expect. Its
 * address is then in fixture.bound. */
static inline struct hostile hostile_serve(int type)
{
	struct hostile hostile = hostile_open(type, SERVER);
	size_t size = sizeof(fixture.bound);
	int yes = 1;

	zmq_setsockopt(hostile.socket, ZMQ_CURVE_SERVER, &yes, sizeof(yes));
	zmq_bind(hostile.socket, "tcp://127.0.0.1:*");
	zmq_getsockopt(hostile.socket, ZMQ_LAST_ENDPOINT, fixture.bound, &size);
	return hostile;
}

static inline void hostile_close(struct hostile *hostile)
{
	zmq_socket_monitor(hostile->socket, NULL, 0);
	zmq_close(hostile->monitor);
	zmq_close(hostile->socket);
	fixture.hostile_count--;
}

static inline bool hostile_saw(struct hostile *hostile, unsigned events)
{
	uint8_t frame[256];

	while (zmq_recv(hostile->monitor, frame, sizeof(frame), ZMQ_DONTWAIT) >=
		0) {
		uint16_t event;
		memcpy(&event, frame, sizeof(event));
		zmq_recv(hostile->monitor, frame, sizeof(frame), 0);
		hostile->seen |= event;
	}
	return (hostile->seen & events) != 0;
}

static inline void hostile_send(
	struct hostile *hostile, size_t frames, size_t frame_size)
{
	uint8_t *bytes = calloc(1, frame_size);

	for (size_t i = 0; i < frames; i++) {
		int rc = zmq_send(hostile->socket, bytes, frame_size,
			i + 1 < frames ? ZMQ_SNDMORE : 0);
		assert_int_equal(rc, (int)frame_size);
	}
	free(bytes);
}

#endif
