/* node/peers/call.c -- see call.h. */
#include "call.h"

#include "base/check.h"

enum { CONNECT_POLL_MS = 10, BUSY_MS = 100 };

enum err call_connect(struct peer_call *call, const struct links *links,
	const struct peer *peer)
{
	call_close(call, links);
	call->peer = peer->key;
	return bus_connect(links->bus, &call->socket, BUS_REQUEST_CLIENT,
		peer->request, &peer->key);
}

void call_close(struct peer_call *call, const struct links *links)
{
	if (call->socket != NULL)
		bus_drop(links->bus, &call->socket);
	call->is_open = false;
}

void call_begin(struct peer_call *call, const struct links *links,
	enum message_type type, struct view body, time_ms now)
{
	CHECK(call->socket != NULL && body.size > 0);
	call->size = envelope_build(call->request, sizeof(call->request), type,
		body, links->self, &links->network);
	CHECK(call->size > 0);

	call->number++;
	call->is_open = true;
	call->send_at = now;
	call->give_up_at = now + CALL_TIMEOUT_MS;
}

static bool is_rate_limited(const struct envelope *answer)
{
	struct refused refusal;

	return answer->type == MESSAGE_REFUSED &&
	       refused_decode(&refusal, answer->body) == ERR_OK &&
	       view_equal(refusal.code, view_text(err_name(ERR_BUSY)));
}

enum err call_work(struct peer_call *call, struct envelope *answer,
	const struct links *links, time_ms now)
{
	struct bus_message message;
	struct view frames[2] = {
		view_of(&call->number, sizeof(call->number)),
		view_of(call->request, call->size),
	};

	CHECK(call->is_open);
	if (now >= call->give_up_at)
		return ERR_TIMEOUT;
	if (now >= call->send_at) {
		bool is_sent = bus_link_state(call->socket) == BUS_LINK_UP &&
			       bus_send(call->socket, frames, 2) == ERR_OK;
		call->send_at = is_sent ? INT64_MAX : now + CONNECT_POLL_MS;
	}

	if (bus_receive(call->socket, &message) != ERR_OK ||
		message.frame_count != 2 ||
		!view_equal(message.frames[0], frames[0]))
		return ERR_BUSY;
	enum err err =
		envelope_open(answer, message.frames[1], &links->network);
	if (err != ERR_OK)
		return err;
	if (is_rate_limited(answer)) {
		call->send_at = now + BUSY_MS;
		return ERR_BUSY;
	}

	call->is_open = false;
	return answer->type == MESSAGE_REFUSED ? ERR_NOT_FOUND : ERR_OK;
}

time_ms call_due(const struct peer_call *call)
{
	if (!call->is_open)
		return INT64_MAX;
	return call->send_at < call->give_up_at ? call->send_at
						: call->give_up_at;
}
