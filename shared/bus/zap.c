/* bus/zap.c -- answer libzmq's question whether a client may connect.
 *
 * Only CURVE connections to our own sockets are admitted. The answer contains
 * the client's CURVE key as User-Id. libzmq attaches it to every message, so
 * that each message has an authenticated sender.
 */
#include "bus/zap.h"

#include <string.h>
#include <zmq.h>

#include "base/hex.h"
#include "os/retry.h"

/* Answer at most this many handshakes in one call, then serve other sockets. */
enum { ZAP_BATCH_MAX = 64 };

const char *zap_domain(enum bus_kind kind)
{
	static const char *const domains[BUS_KINDS] = {
		[BUS_REQUEST_SERVER] = "request",
		[BUS_PEER_SERVER] = "peer",
		[BUS_PUBLISH] = "publish",
	};

	return domains[kind];
}

static bool kind_of(enum bus_kind *out, struct view domain)
{
	for (enum bus_kind kind = BUS_REQUEST_SERVER; kind < BUS_KINDS;
		kind++) {
		const char *name = zap_domain(kind);
		if (name != NULL && view_equal(domain, view_text(name))) {
			*out = kind;
			return true;
		}
	}
	return false;
}

/* Return why a request must be refused, or NULL if it is a CURVE handshake with
 * one of our servers. */
static const char *refusal_reason(
	enum bus_kind *kind, const struct view *frames, size_t count)
{
	if (!kind_of(kind, frames[2]))
		return "domain";
	if (!view_equal(frames[5], view_text("CURVE")))
		return "mechanism";
	if (count != 7 || frames[6].size != KEY_SIZE)
		return "credentials";
	return NULL;
}

/* Read the client's address. libzmq appends the zone to a link-local one. */
static bool read_address(struct ip *out, struct view text)
{
	size_t size = 0;

	while (size < text.size && text.data[size] != '%')
		size++;
	return ip_parse(out, view_of(text.data, size));
}

/* Register an admitted client with the proxy in proxy.h, or, if it is a node,
 * its address. Errors: see proxy_admit. */
static enum err register_client(const struct zap_policy *policy,
	enum bus_kind kind, struct view address, const struct share *share)
{
	char text[INET_ADDRSTRLEN] = "";
	struct ip ip;

	if (address.size < sizeof(text))
		memcpy(text, address.data, address.size);
	if (kind != BUS_PEER_SERVER && policy->proxy != NULL)
		return proxy_admit(policy->proxy, proxy_client_id(text), share);
	if (kind == BUS_PEER_SERVER && policy->limiter != NULL &&
		share != NULL && read_address(&ip, address))
		handshake_limiter_let_in(
			policy->limiter, ip, &share->party, clock_monotonic());
	return ERR_OK;
}

/*~ libzmq sends a request to this handler for every new connection, before any
 * message of the client reaches our queues. The request contains a version, a
 * request id, a domain, an address, a routing id, a mechanism, and for CURVE
 * the client's public key of 32 bytes. The client has just proved that it has
 * the secret key.
 *
 * Any other form of request is refused, and so is a key that the policy does
 * not admit. After this refusal (400), libzmq never connects again: the client
 * has to open a new socket. If only a free place is missing, the status is 300,
 * and the client's libzmq tries again by itself. An admitted client gets a
 * User-Id, by which all code above the bus identifies it. */
void zap_decide(struct zap_answer *out, const struct view *frames, size_t count,
	const struct zap_policy *policy)
{
	enum bus_kind kind;

	*out = (struct zap_answer){0};
	if (count < 2)
		return;
	out->id = frames[1];
	if (count < 6 || !view_equal(frames[0], view_text("1.0"))) {
		out->status = "500";
		out->text = "malformed";
		return;
	}
	out->status = "400";
	out->text = refusal_reason(&kind, frames, count);
	if (out->text != NULL)
		return;

	const struct bus_key *key =
		key_table_find(policy->keys, frames[6].data);
	const struct share *share =
		key != NULL && key->is_valid ? &key->share : NULL;
	bool admitted = share != NULL;
	if (key != NULL && !key->is_valid && kind == BUS_REQUEST_SERVER)
		admitted = true; /* the service says why it refuses the key */
	else if (policy->admits != NULL)
		admitted = policy->admits(policy->context, kind,
			share == NULL ? NULL : &share->key);
	if (!admitted) {
		out->text = "key";
		return;
	}
	enum err err = register_client(policy, kind, frames[3], share);
	if (err != ERR_OK) {
		out->status = err == ERR_NOT_FOUND ? "400" : "300";
		out->text = err == ERR_NOT_FOUND ? "proxy"
			    : err == ERR_BUSY    ? "full"
			    : share == NULL      ? "places"
						 : "connections";
		return;
	}
	out->status = "200";
	out->text = "OK";
	hex_encode(out->user, frames[6]);
}

const struct bus_key *zap_sender(const char *user, const struct key_table *keys)
{
	uint8_t curve[KEY_SIZE];

	return hex_decode(curve, KEY_SIZE, user) == ERR_OK
		       ? key_table_find(keys, curve)
		       : NULL;
}

/* Read one request into frames, and drop surplus frames. Return how many it
 * had; 0: no request waits. */
static size_t request_read(void *socket, zmq_msg_t *frames, size_t frames_max)
{
	size_t count = 0;
	bool more = true;

	while (more) {
		zmq_msg_t *frame =
			&frames[count < frames_max ? count : frames_max - 1];
		if (RETRY(zmq_msg_recv(frame, socket, ZMQ_DONTWAIT)) < 0)
			break;
		more = zmq_msg_more(frame) != 0;
		count++;
	}
	return count;
}

static void answer_write(
	void *socket, zmq_msg_t *route, const struct zap_answer *answer)
{
	const char *texts[] = {
		"1.0", NULL, answer->status, answer->text, answer->user, ""};
	const int more = ZMQ_DONTWAIT | ZMQ_SNDMORE;
	bool sent = RETRY(zmq_msg_send(route, socket, more)) >= 0 &&
		    RETRY(zmq_send(socket, "", 0, more)) >= 0;

	for (size_t i = 0; sent && i < 6; i++) {
		struct view frame =
			texts[i] == NULL ? answer->id : view_text(texts[i]);
		sent = RETRY(zmq_send(socket, frame.data, frame.size,
			       i < 5 ? more : ZMQ_DONTWAIT)) >= 0;
	}
}

/* Report a refusal for the log, unless the client sent nonsense. */
static void report_refusal(
	const struct zap_policy *policy, const char *text, struct view address)
{
	static const struct {
		const char *text;
		enum failure_reason why;
	} reported[] = {{"key", FAILURE_CLIENT_KEY}, {"places", FAILURE_PLACES},
		{"connections", FAILURE_CONNECTIONS}, {"full", FAILURE_FULL}};
	struct ip ip;

	for (size_t i = 0; i < sizeof(reported) / sizeof(reported[0]); i++) {
		if (strcmp(text, reported[i].text) == 0 &&
			read_address(&ip, address))
			failures_add(policy->failures,
				proxy_client_address(policy->proxy, ip),
				reported[i].why);
	}
}

bool zap_serve(void *socket, const struct zap_policy *policy)
{
	/* Route, delimiter, frames. The last part receives all frames that are
	 * too many. */
	zmq_msg_t parts[2 + ZAP_FRAMES_MAX + 1];
	struct view frames[ZAP_FRAMES_MAX];
	struct zap_answer answer;
	size_t answered = 0;
	const size_t parts_max = 2 + ZAP_FRAMES_MAX + 1;

	for (size_t i = 0; i < parts_max; i++)
		zmq_msg_init(&parts[i]);
	while (answered < ZAP_BATCH_MAX) {
		size_t count = request_read(socket, parts, parts_max);
		if (count == 0)
			break;
		answered++;
		if (count < 2 || count >= parts_max)
			continue;
		for (size_t i = 2; i < count; i++)
			frames[i - 2] = view_of(zmq_msg_data(&parts[i]),
				zmq_msg_size(&parts[i]));
		zap_decide(&answer, frames, count - 2, policy);
		if (answer.status == NULL)
			continue;
		report_refusal(policy, answer.text, frames[3]);
		answer_write(socket, &parts[0], &answer);
	}
	for (size_t i = 0; i < parts_max; i++)
		zmq_msg_close(&parts[i]);
	return answered == ZAP_BATCH_MAX;
}
