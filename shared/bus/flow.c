/* bus/flow.c -- see flow.h.
 *
 * Bytes are sent at once if possible. Memory is allocated only for a slow
 * receiver, and freed when it has caught up.
 */
#include "bus/flow.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "base/check.h"

enum { ROOM_FIRST = 16384 };

void flow_free(struct flow *flow)
{
	free(flow->bytes);
	flow->bytes = NULL;
	flow->first = flow->used = flow->room = 0;
}

/* Send as many bytes as fd accepts now. Return their number; -1: the connection
 * is broken. */
static ssize_t send_now(int fd, const uint8_t *bytes, size_t size)
{
	size_t total = 0;

	while (total < size) {
		ssize_t sent = send(fd, bytes + total, size - total,
			MSG_NOSIGNAL | MSG_DONTWAIT);
		if (sent < 0 && errno == EINTR)
			continue;
		if (sent < 0 && errno != EAGAIN)
			return -1;
		if (sent < 0)
			break;
		total += (size_t)sent;
	}
	return (ssize_t)total;
}

static void buffer_bytes(struct flow *flow, const uint8_t *bytes, size_t size)
{
	size_t room = flow->room == 0 ? ROOM_FIRST : flow->room;

	if (flow->first > 0 && flow->first + flow->used + size > flow->room) {
		memmove(flow->bytes, flow->bytes + flow->first, flow->used);
		flow->first = 0;
	}
	while (flow->used + size > room)
		room *= 2;
	if (room != flow->room) {
		flow->bytes = realloc(flow->bytes, room);
		CHECK(flow->bytes != NULL);
		flow->room = room;
	}
	memcpy(flow->bytes + flow->first + flow->used, bytes, size);
	flow->used += size;
}

bool flow_flush(struct flow *flow, int fd)
{
	ssize_t sent = send_now(fd, flow->bytes + flow->first, flow->used);

	if (sent < 0) {
		flow_free(flow);
		return false;
	}
	flow->first += (size_t)sent;
	flow->used -= (size_t)sent;
	if (flow->used > 0)
		return true;
	flow_free(flow);
	if (flow->ended && !flow->end_sent) {
		shutdown(fd, SHUT_WR);
		flow->end_sent = true;
	}
	return true;
}

bool flow_send(struct flow *flow, int fd, const uint8_t *bytes, size_t size)
{
	ssize_t sent = flow->used > 0 ? 0 : send_now(fd, bytes, size);

	if (sent < 0)
		return false;
	if ((size_t)sent < size)
		buffer_bytes(flow, bytes + sent, size - (size_t)sent);
	return true;
}
