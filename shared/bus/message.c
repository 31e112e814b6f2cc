/* bus/message.c -- send and receive whole messages, without waiting. */
#include "bus/internal.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"

enum {
	CURVE_OVERHEAD = 33,      /* bytes that CURVE adds to a frame */
	QUEUED_PER_RECEIVE = 256, /* requests that bus_receive queues at most */
};

static bool has_route(enum bus_kind kind)
{
	return kind == BUS_REQUEST_SERVER || kind == BUS_PEER_SERVER;
}

void message_free(struct bus_socket *socket)
{
	for (size_t i = 0; i < socket->part_count; i++)
		zmq_msg_close(&socket->parts[i]);
	socket->part_count = 0;
}

/* Return the size of a frame on the wire, with the headers of CURVE and
 * ZMTP. */
static size_t wire_size(size_t size)
{
	size += CURVE_OVERHEAD;
	return size + (size > UINT8_MAX ? 9 : 2);
}

bool part_receive(struct bus_socket *socket, zmq_msg_t *part)
{
	socket->idle = true;
	if (!watchdog_lock(socket))
		return false;
	int rc = RETRY(zmq_msg_recv(part, socket->socket, ZMQ_DONTWAIT));
	CHECK(rc >= 0 || errno == EAGAIN);

	socket->idle = rc < 0;
	if (rc < 0)
		watchdog_note_empty(socket);
	else
		watchdog_note_frame(socket, wire_size(zmq_msg_size(part)));
	watchdog_unlock(socket);
	return rc >= 0;
}

/* Note which connection has sent a whole message. count: its frames, with the
 * route. */
static void note_end(struct bus_socket *socket, zmq_msg_t *last, size_t count)
{
	if (socket->kind == BUS_PEER_SERVER)
		accepted_received(
			socket, zmq_msg_get(last, ZMQ_SRCFD), count > 2);
}

/* Read the next message into socket->parts. Return its number of frames;
 * surplus frames are dropped.
 *
 * Messages between nodes have one frame. If another node sends more, replace
 * the connection, and do not read the other frames (settings.c). */
static size_t parts_receive(struct bus_socket *socket)
{
	size_t count = 0, parts_max = BUS_FRAMES_MAX;
	bool more = true;

	if (has_route(socket->kind))
		parts_max++;
	socket->wire_bytes = 0;
	while (more) {
		zmq_msg_t part;
		zmq_msg_init(&part);
		if (!part_receive(socket, &part)) {
			/* Messages arrive whole, but the watchdog may close a
			 * client's socket between two frames. */
			CHECK(count == 0 || socket_is_client(socket));
			message_free(socket);
			return 0;
		}
		more = zmq_msg_more(&part) != 0;
		if (more && socket->kind == BUS_PEER_CLIENT &&
			link_reconnect(socket)) {
			zmq_msg_close(&part);
			return BUS_FRAMES_MAX + 1;
		}
		if (count > 0 || !has_route(socket->kind))
			socket->wire_bytes += wire_size(zmq_msg_size(&part));
		if (!more)
			note_end(socket, &part, count + 1);
		if (count < parts_max) {
			socket->parts[count] = part;
			socket->part_count = count + 1;
		} else {
			zmq_msg_close(&part);
		}
		count++;
	}
	return count;
}

/* Get the authenticated sender from the message's User-Id, which only the ZAP
 * handler can set. Return false if there is none. Read the User-Id of a payload
 * frame: when libzmq reads ahead, the frame with the routing id loses it. */
static bool sender_of(struct bus_socket *socket, struct bus_message *out)
{
	if (!has_route(socket->kind)) {
		/* The server that a client socket has connected to. */
		out->has_sender = true;
		out->sender = socket->server;
		return true;
	}
	const char *user = zmq_msg_gets(&socket->parts[1], "User-Id");
	if (user == NULL || user[0] == '\0')
		return false;

	const struct bus_key *key = zap_sender(user, &socket->bus->keys);
	if (key != NULL)
		out->sender = key->share.key;
	out->has_sender = key != NULL && key->is_valid;
	if (out->has_sender)
		out->share = key->share;
	return true;
}

/* Fill `out` from the message in socket->parts. count: frames of the message,
 * including dropped ones. */
static enum err fill_message(
	struct bus_socket *socket, size_t count, struct bus_message *out)
{
	struct bus_message message = {0};
	zmq_msg_t *frames = socket->parts;

	if (has_route(socket->kind)) {
		frames++;
		count--;
		message.route_size = zmq_msg_size(&socket->parts[0]);
	}
	if (message.route_size > sizeof(message.route) ||
		count > BUS_FRAMES_MAX)
		return ERR_LENGTH;
	if (!sender_of(socket, &message))
		return ERR_KEY;
	memcpy(message.route, zmq_msg_data(&socket->parts[0]),
		message.route_size);
	message.frame_count = count;
	message.wire_bytes = socket->wire_bytes;
	for (size_t i = 0; i < count; i++)
		message.frames[i] = view_of(
			zmq_msg_data(&frames[i]), zmq_msg_size(&frames[i]));
	*out = message;
	return ERR_OK;
}

/* Account for a request that is served now. Its bytes no longer count for the
 * client's limit of waiting bytes (proxy.h). The time that its transport took
 * counts for the client's share of server time (throttle.h). */
static void account_for(struct bus_socket *socket, uint32_t id,
	size_t wire_bytes, size_t part_count)
{
	proxy_add_received(socket->bus->proxy, id, wire_bytes);
	throttle_charge(socket->throttle, socket->account,
		THROTTLE_MESSAGE_COST + part_count, socket->received_at);
}

/* Receive a request that has waited, and free it. id: its connection. */
static void receive_queued(struct bus_socket *socket, struct bus_message *out,
	struct queued_request *request, uint32_t id)
{
	memcpy(socket->parts, request->parts,
		request->count * sizeof(request->parts[0]));
	socket->part_count = request->count;
	socket->account = request->account;
	account_for(socket, id, request->wire_bytes, request->count);
	free(request);
	enum err err = fill_message(socket, socket->part_count, out);
	CHECK(err == ERR_OK); /* only valid requests are queued */
	out->client = id;
}

/* Receive a waiting request in idle time. ERR_TIMEOUT: there is none. */
static enum err receive_spare(
	struct bus_socket *socket, struct bus_message *out)
{
	uint32_t id;

	socket->received_at = clock_monotonic_us();
	struct queued_request *request =
		throttle_next_spare(socket->throttle, &id, socket->received_at);
	if (request == NULL)
		return ERR_TIMEOUT;

	receive_queued(socket, out, request, id);
	return ERR_OK;
}

/* Receive a request: first those that had to wait, then new ones from libzmq. A
 * new request must wait if its sender has used up its share of time. It gets
 * idle time only when libzmq has no more, so that it delays no other request.
 */
static enum err receive_in_turn(
	struct bus_socket *socket, struct bus_message *out)
{
	struct proxy *proxy = socket->bus->proxy;
	struct throttle *throttle = socket->throttle;
	uint32_t id;

	socket->received_at = clock_monotonic_us();
	struct queued_request *request =
		throttle_next(throttle, &id, proxy, socket->received_at);
	if (request != NULL) {
		receive_queued(socket, out, request, id);
		return ERR_OK;
	}

	for (size_t i = 0; i < QUEUED_PER_RECEIVE; i++) {
		size_t count = parts_receive(socket);
		if (count == 0)
			return receive_spare(socket, out);
		id = proxy_client_id(
			zmq_msg_gets(&socket->parts[1], "Peer-Address"));
		enum err err = fill_message(socket, count, out);
		out->client = id;
		socket->account = throttle_account(throttle,
			err == ERR_OK && out->has_sender ? &out->share : NULL);
		if (err != ERR_OK ||
			throttle_is_due(throttle, id, socket->account,
				socket->received_at)) {
			throttle_expect(
				throttle, socket->account, socket->received_at);
			account_for(socket, id, socket->wire_bytes, count);
			return err;
		}
		if (proxy_is_connected(proxy, id))
			throttle_put(throttle, id, socket->account,
				socket->wire_bytes, socket->parts,
				socket->part_count);
		else
			message_free(socket); /* the client is gone */
		socket->part_count = 0;
	}
	return ERR_TIMEOUT;
}

enum err bus_receive(struct bus_socket *socket, struct bus_message *out)
{
	struct bus_message message;
	enum err err = ERR_TIMEOUT;

	message_free(socket);
	if (socket->throttle != NULL) {
		err = receive_in_turn(socket, &message);
	} else {
		size_t count = parts_receive(socket);
		if (count > 0)
			err = fill_message(socket, count, &message);
	}
	if (err == ERR_TIMEOUT) {
		socket->is_empty = true;
		return err;
	}
	if (err != ERR_OK) {
		message_free(socket);
		return err;
	}
	*out = message;
	return ERR_OK;
}

void bus_charge(struct bus_socket *socket, uint64_t extra)
{
	uint64_t now = clock_monotonic_us();

	CHECK(socket->throttle != NULL);
	throttle_charge(socket->throttle, socket->account,
		now - socket->received_at, now);
	if (extra > 0)
		throttle_charge_elsewhere(
			socket->throttle, socket->account, extra, now);
}

void bus_set_idle(struct bus_socket *socket, bool is_idle)
{
	CHECK(socket->throttle != NULL);
	throttle_set_idle(socket->throttle, is_idle);
}

void bus_dismiss(struct bus_socket *socket, uint32_t client)
{
	CHECK(socket->kind == BUS_REQUEST_SERVER);
	proxy_dismiss(socket->bus->proxy, client);
}

/* Send one frame. Return 0 or errno. libzmq notices a new connection or room in
 * a queue only now and then, but always when it is asked for ZMQ_EVENTS. So if
 * the first frame fails, ask for ZMQ_EVENTS and try again. */
static int part_send(
	struct bus_socket *socket, struct view part, bool first, bool last)
{
	int flags = ZMQ_DONTWAIT | (last ? 0 : ZMQ_SNDMORE);
	int tries = first ? 2 : 1;

	while (RETRY(zmq_send(socket->socket, part.data, part.size, flags)) <
		0) {
		CHECK(errno == EAGAIN || errno == EHOSTUNREACH);
		if (--tries == 0)
			return errno;
		(void)settings_can_read(socket->socket);
	}
	return 0;
}

static enum err not_sent(struct bus_socket *socket, int error)
{
	bool up = true;

	if (socket_is_client(socket)) {
		link_update(socket);
		up = socket->link == BUS_LINK_UP;
	}
	return error == EHOSTUNREACH || !up ? ERR_UNREACHABLE : ERR_BUSY;
}

static enum err send_parts(struct bus_socket *socket, struct view route,
	const struct view *frames, size_t count)
{
	bool routed = route.size > 0;
	int error = 0;

	CHECK(count >= 1 && count <= BUS_FRAMES_MAX);
	for (size_t i = 0; i < count; i++)
		CHECK(frames[i].size <= BUS_FRAME_MAX);
	if (!watchdog_lock(socket))
		return not_sent(socket, EHOSTUNREACH);
	socket->idle = false; /* zmq_send may clear the fd's event */
	if (routed)
		error = part_send(socket, route, true, false);
	for (size_t i = 0; error == 0 && i < count; i++)
		error = part_send(
			socket, frames[i], !routed && i == 0, i + 1 == count);
	watchdog_unlock(socket);
	return error == 0 ? ERR_OK : not_sent(socket, error);
}

enum err bus_send(
	struct bus_socket *socket, const struct view *frames, size_t count)
{
	CHECK(!has_route(socket->kind) && socket->kind != BUS_SUBSCRIBE);
	/* Refuse to send without a connection: libzmq would keep the message
	 * and send it later. */
	if (socket->kind == BUS_REQUEST_CLIENT && socket->link != BUS_LINK_UP)
		return ERR_UNREACHABLE;
	return send_parts(socket, (struct view){0}, frames, count);
}

enum err bus_answer(struct bus_socket *socket, const struct bus_message *to,
	const struct view *frames, size_t count)
{
	CHECK(has_route(socket->kind) && to->route_size > 0);
	return send_parts(
		socket, view_of(to->route, to->route_size), frames, count);
}
