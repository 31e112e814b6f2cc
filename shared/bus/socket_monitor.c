/* bus/socket_monitor.c -- receive the connection events that libzmq reports
 * about a socket.
 */
#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "bus/internal.h"

void *socket_monitor_open(struct bus *bus, void *watched, int events)
{
	const int no_limit = 0; /* a full queue would block libzmq's thread */
	char name[48];
	void *monitor = zmq_socket(bus->contexts[CONTEXT_MAIN].zmq, ZMQ_PAIR);

	if (monitor == NULL)
		return NULL;
	CHECK(zmq_setsockopt(
		      monitor, ZMQ_RCVHWM, &no_limit, sizeof(no_limit)) == 0);
	snprintf(name, sizeof(name), "inproc://monitor-%p-%u", (void *)bus,
		bus->name_next++);
	if (RETRY(zmq_socket_monitor(watched, name, events)) != 0) {
		zmq_close(monitor);
		return NULL;
	}
	CHECK(RETRY(zmq_connect(monitor, name)) == 0);
	/* libzmq never signals on the descriptor without this first query. */
	(void)settings_can_read(monitor);
	return monitor;
}

bool socket_monitor_next(void *monitor, uint16_t *event, int32_t *value)
{
	zmq_msg_t frame;
	bool found;

	zmq_msg_init(&frame);
	found = RETRY(zmq_msg_recv(&frame, monitor, ZMQ_DONTWAIT)) >= 0;
	if (found) {
		const uint8_t *bytes = zmq_msg_data(&frame);

		CHECK(zmq_msg_size(&frame) == sizeof(*event) + sizeof(*value));
		memcpy(event, bytes, sizeof(*event));
		memcpy(value, bytes + sizeof(*event), sizeof(*value));
		/* The second frame has the address of our own socket. */
		CHECK(RETRY(zmq_msg_recv(&frame, monitor, 0)) >= 0);
	}
	zmq_msg_close(&frame);
	return found;
}

void socket_monitor_close(void *monitor, void *watched)
{
	zmq_socket_monitor(watched, NULL, 0);
	if (monitor != NULL)
		zmq_close(monitor);
}
