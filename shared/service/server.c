/* service/server.c -- receives, verifies and answers requests. */
#include "service/server.h"

#include <string.h>

#include "base/check.h"
#include "service/log.h"
#include "wire/explain.h"

enum { BUSY_MS = 50 }; /* retry delay that a busy server suggests */

static void send_frames(struct server *server, const struct origin *origin,
	const struct view *frames, size_t count)
{
	struct bus_message to = {.route_size = origin->route_size};

	memcpy(to.route, origin->route, origin->route_size);
	/* If the client is gone or stalled, the answer is lost. The client can
	 * send its request again. */
	enum err err = bus_answer(server->socket, &to, frames, count);
	if (err != ERR_OK)
		log_debug("request", "cannot deliver an answer to a client: %s",
			err_name(err));
}

static void send_envelope(struct server *server, const struct origin *origin,
	struct view envelope)
{
	const struct view frames[2] = {
		view_of(origin->request, sizeof(origin->request)),
		envelope,
	};

	send_frames(server, origin, frames, 2);
}

static void send_compact(struct server *server, const struct origin *origin,
	enum message_type type, struct view body)
{
	uint8_t bytes[COMPACT_HEAD_SIZE + REFUSED_BYTES_MAX];
	struct view frame =
		view_of(bytes, compact_build(bytes, sizeof(bytes),
				       origin->request, type, body));

	CHECK(frame.size > 0);
	send_frames(server, origin, &frame, 1);
}

bool origin_same_client(const struct origin *a, const struct origin *b)
{
	return a->client == b->client &&
	       view_equal(view_of(a->route, a->route_size),
		       view_of(b->route, b->route_size));
}

/* Send the held answer number `first`, with later ones for the same client. */
static void send_bundle(struct server *server, size_t first)
{
	struct held_answers *held = &server->held;
	const struct origin *origin = &held->answers[first].origin;
	uint8_t body[ENVELOPE_BODY_BYTES_MAX], bytes[BUS_FRAME_MAX];
	struct bundle bundle = {.items_count = 0};

	for (size_t i = first;
		i < held->count && bundle.items_count < BUNDLE_ITEMS_MAX; i++) {
		struct held_answer *answer = &held->answers[i];
		if (answer->envelope.size == 0 ||
			!origin_same_client(&answer->origin, origin))
			continue;
		bundle.items[bundle.items_count++] = (struct bundled){
			.request = view_of(answer->origin.request,
				sizeof(answer->origin.request)),
			.envelope = answer->envelope,
		};
		answer->envelope.size = 0;
	}

	size_t size = bundle_encode(body, sizeof(body), &bundle);
	CHECK(size > 0);
	size = envelope_build(bytes, sizeof(bytes), MESSAGE_BUNDLE,
		view_of(body, size), server->self, server->network);
	CHECK(size > 0);
	send_envelope(server, origin, view_of(bytes, size));
}

void server_flush(struct server *server)
{
	struct held_answers *held = &server->held;

	for (size_t i = 0; i < held->count; i++) {
		if (held->answers[i].envelope.size > 0)
			send_bundle(server, i);
	}
	held->count = held->used = 0;
}

static void hold(struct server *server, const struct origin *origin,
	struct view envelope)
{
	struct held_answers *held = &server->held;

	if (held->count == BLOCK_TXS_MAX ||
		envelope.size > sizeof(held->bytes) - held->used)
		server_flush(server);

	uint8_t *at = held->bytes + held->used;
	memcpy(at, envelope.data, envelope.size);
	held->used += envelope.size;
	held->answers[held->count++] =
		(struct held_answer){*origin, view_of(at, envelope.size)};
}

void server_answer(struct server *server, const struct origin *origin,
	enum message_type type, size_t body_size)
{
	uint8_t bytes[BUS_FRAME_MAX];

	CHECK(body_size > 0);
	if (origin->is_compact) {
		send_compact(
			server, origin, type, view_of(server->body, body_size));
		return;
	}

	size_t size = envelope_build(bytes, sizeof(bytes), type,
		view_of(server->body, body_size), server->self,
		server->network);
	CHECK(size > 0);

	if (origin->is_bundled && size <= sizeof(server->held.bytes))
		hold(server, origin, view_of(bytes, size));
	else
		send_envelope(server, origin, view_of(bytes, size));
}

static void refuse(struct server *server, const struct origin *origin,
	enum err err, const char *text, time_ms retry_ms)
{
	uint8_t details[16];
	struct wire_writer writer = wire_writer_of(details, sizeof(details));
	struct refused refusal = {
		.code = view_text(err_name(err)),
		.text = view_text(text),
	};
	if (retry_ms > 0) {
		wire_write_uint(&writer, (uint64_t)retry_ms, UINT32_MAX);
		refusal.details = view_of(details, wire_write_end(&writer));
	}
	server_answer(server, origin, MESSAGE_REFUSED,
		refused_encode(server->body, sizeof(server->body), &refusal));
}

void server_refuse_until(struct server *server, const struct origin *origin,
	enum err err, time_ms retry_ms)
{
	refuse(server, origin, err, err_text(err), retry_ms);
}

void server_refuse_because(struct server *server, const struct origin *origin,
	enum err err, const char *text)
{
	refuse(server, origin, err, text, err == ERR_BUSY ? BUSY_MS : 0);
}

void server_refuse(
	struct server *server, const struct origin *origin, enum err err)
{
	server_refuse_because(server, origin, err, err_text(err));
}

void server_dismiss(struct server *server, const struct origin *origin,
	enum err err, const char *text)
{
	server_refuse_because(server, origin, err, text);
	bus_dismiss(server->socket, origin->client);
}

/* Refuse a request that a client has encoded wrongly, and say which byte is
 * wrong. */
static void refuse_frame(struct server *server, const struct origin *origin,
	enum err err, struct view frame)
{
	char text[EXPLAIN_TEXT_SIZE];

	if (explain_frame(text, frame, err))
		server_refuse_because(server, origin, err, text);
	else
		server_refuse(server, origin, err);
}

static void note_features(
	struct server *server, uint32_t client, const struct hello *hello)
{
	server->features[client % BUS_CLIENTS_MAX] = (struct client_features){
		.client = client,
		.proofs = hello_has_feature(hello, "proofs"),
		.certificates = hello_has_feature(hello, "certificates"),
		.voter_set = hello_has_feature(hello, "voter_set"),
	};
}

static void recall_features(const struct server *server, struct origin *origin)
{
	const struct client_features *noted =
		&server->features[origin->client % BUS_CLIENTS_MAX];
	bool is_noted = noted->client == origin->client;

	origin->takes_proofs = is_noted && noted->proofs;
	origin->takes_certificates = is_noted && noted->certificates;
	origin->lacks_voter_set = is_noted && !noted->voter_set;
}

static enum err serve_hello(struct server *server, const struct query *query)
{
	struct hello hello;

	enum err err = hello_decode(&hello, query->body);
	if (err != ERR_OK)
		return err;
	if (hello.wire_version != WIRE_VERSION)
		return ERR_VERSION;
	if (!hash_equal(&hello.network, server->network))
		return ERR_NETWORK;
	note_features(server, query->origin.client, &hello);

	hello = (struct hello){
		.wire_version = WIRE_VERSION,
		.release = view_text(PERCH_RELEASE),
		.features = {view_text("voter_set")},
		.features_count = 1,
		.network = *server->network,
		.key = server->self->key,
	};
	server_answer(server, &query->origin, MESSAGE_HELLO,
		hello_encode(server->body, sizeof(server->body), &hello));
	return ERR_OK;
}

static enum err decode_for_evaluator(struct query *query)
{
	struct view body = query->body;
	switch (query->type) {
	case MESSAGE_INQUIRE_QUERY:
		return inquire_query_decode(&query->inquire, body);
	case MESSAGE_TIMETABLE_QUERY:
		return timetable_query_decode(&query->timetable, body);
	case MESSAGE_HISTORY_QUERY:
		return history_query_decode(&query->history, body);
	case MESSAGE_FLIGHT_LOG_QUERY:
		return flight_log_query_decode(&query->flight_log, body);
	case MESSAGE_SIMULATE_QUERY:
		return simulate_query_decode(&query->simulate, body);
	case MESSAGE_PROOF_QUERY:
		return proof_query_decode(&query->proof, body);
	case MESSAGE_FIRST_QUERY:
		return first_query_decode(&query->first, body);
	case MESSAGE_WINDOW_QUERY:
		return window_query_decode(&query->window, body);
	case MESSAGE_PORTS_QUERY:
		return ports_query_decode(&query->ports, body);
	case MESSAGE_PROFILES_QUERY:
		return profiles_query_decode(&query->profiles, body);
	case MESSAGE_NAMES_QUERY:
		return names_query_decode(&query->names, body);
	case MESSAGE_PARTY_QUERY:
		return party_query_decode(&query->party, body);
	case MESSAGE_AIRCRAFT_QUERY:
		return aircraft_query_decode(&query->aircraft, body);
	case MESSAGE_POLICY_QUERY:
		return policy_query_decode(&query->policy, body);
	case MESSAGE_WEEK_QUERY:
		return week_query_decode(&query->week, body);
	case MESSAGE_RULE_TRIAL_QUERY:
		return rule_trial_query_decode(&query->rule_trial, body);
	case MESSAGE_QUOTE_QUERY:
		return quote_query_decode(&query->quote, body);
	case MESSAGE_STATEMENT_QUERY:
		return statement_query_decode(&query->statement, body);
	case MESSAGE_PROPOSALS_QUERY:
		return proposals_query_decode(&query->proposals, body);
	}
	return ERR_TYPE;
}

/* Nodes keep thousands of queries, so this long one stays out of the union. */
static enum err decode_readiness(struct query *query)
{
	struct readiness_query asked;
	enum err err = readiness_query_decode(&asked, query->body);

	if (err == ERR_OK)
		query->chain = asked.chain;
	return err;
}

enum err query_decode(struct query *query)
{
	struct view body = query->body;
	switch (query->type) {
	case MESSAGE_SUBMIT:
		return submit_decode(&query->submit, body);
	case MESSAGE_TX_QUERY:
		return tx_query_decode(&query->tx, body);
	case MESSAGE_LOCATE_QUERY:
		return locate_query_decode(&query->locate, body);
	case MESSAGE_HEAD_QUERY:
		return head_query_decode(&query->head, body);
	case MESSAGE_BLOCKS_QUERY:
		return blocks_query_decode(&query->blocks, body);
	case MESSAGE_NEXT_QUERY:
		return next_query_decode(&query->next, body);
	case MESSAGE_FEED_QUERY:
		return feed_query_decode(&query->feed, body);
	case MESSAGE_HEADERS_QUERY:
		return headers_query_decode(&query->headers, body);
	case MESSAGE_STATE_QUERY:
		return state_query_decode(&query->state, body);
	case MESSAGE_CERTIFICATE_QUERY:
		return certificate_query_decode(&query->certificate, body);
	case MESSAGE_CERTIFIED_QUERY:
		return certified_query_decode(&query->certified, body);
	case MESSAGE_CHANGE_QUERY:
		return change_query_decode(&query->change, body);
	case MESSAGE_EVIDENCE_QUERY:
		return evidence_query_decode(&query->evidence, body);
	case MESSAGE_HEARTBEAT:
		return heartbeat_decode(&query->beat, body);
	case MESSAGE_READINESS_QUERY:
		return decode_readiness(query);
	case MESSAGE_EVALUATORS_QUERY:
		return evaluators_query_decode(&query->evaluators, body);
	case MESSAGE_PEERS_QUERY:
		return peers_query_decode(&query->peers, body);
	case MESSAGE_STATUS_QUERY:
		return status_query_decode(&query->status, body);
	}
	return decode_for_evaluator(query);
}

struct service {
	enum err (*serve)(void *context, struct query *query);
	void *context;
};

/* Serve one request of a bundle. Return what it costs elsewhere, in us. */
static uint64_t serve_bundled(struct server *server,
	const struct service *service, struct query *query, struct view frame)
{
	struct envelope envelope;
	enum err err = envelope_open_unverified(&envelope, frame);

	query->cost_us = 0;
	if (err == ERR_OK && envelope.type != MESSAGE_SUBMIT)
		err = ERR_TYPE;
	if (err == ERR_OK) {
		query->type = envelope.type;
		query->body = envelope.body;
		err = service->serve(service->context, query);
	}
	if (err != ERR_OK)
		refuse_frame(server, &query->origin, err, frame);
	return query->cost_us;
}

/* Clients without an enrolled key take turns in one small share. So such a
 * client gets one request served for each message. */
static enum err serve_bundle(struct server *server,
	const struct service *service, struct query *query, bool is_enrolled)
{
	struct bundle bundle;
	uint64_t cost_us = 0;
	enum err err = bundle_decode(&bundle, query->body);

	if (err != ERR_OK)
		return err;
	query->origin.is_bundled = true;
	for (size_t i = 0; i < bundle.items_count; i++) {
		memcpy(query->origin.request, bundle.items[i].request.data,
			sizeof(query->origin.request));
		if (i == 0 || is_enrolled)
			cost_us += serve_bundled(server, service, query,
				bundle.items[i].envelope);
		else
			server_refuse(server, &query->origin, ERR_BUSY);
	}
	query->cost_us = cost_us;
	return ERR_OK;
}

/* The service decides about a key that the bus has, but not as a valid one. */
static enum err greet(struct server *server, const struct service *service,
	struct query *query)
{
	enum err err = key_equal(&query->sender, &query->share.key)
			       ? ERR_TYPE
			       : service->serve(service->context, query);

	return err == ERR_TYPE ? serve_hello(server, query) : err;
}

static void serve_message(struct server *server, const struct service *service,
	const struct bus_message *message)
{
	struct query query;
	struct origin *origin = &query.origin;
	struct envelope envelope;

	query.cost_us = 0;
	memcpy(origin->route, message->route, message->route_size);
	origin->route_size = message->route_size;
	origin->client = message->client;
	origin->is_bundled = false;
	origin->is_compact = message->frame_count == 1;
	recall_features(server, origin);
	query.sender = message->sender;
	query.share = message->share;
	memcpy(origin->request, message->frames[0].data,
		sizeof(origin->request));

	enum err err = origin->is_compact
			       ? compact_open(&envelope, message->frames[0],
					 &message->sender)
			       : envelope_open(&envelope, message->frames[1],
					 server->network);
	if (err == ERR_OK) {
		query.type = envelope.type;
		query.body = envelope.body;
		if (query.type == MESSAGE_HELLO)
			err = greet(server, service, &query);
		else if (query.type == MESSAGE_BUNDLE)
			err = serve_bundle(
				server, service, &query, message->has_sender);
		else
			err = service->serve(service->context, &query);
	}

	if (err != ERR_OK && origin->is_compact)
		server_refuse(server, origin, err);
	else if (err != ERR_OK)
		refuse_frame(server, origin, err, message->frames[1]);
	server_flush(server);
	bus_charge(server->socket, query.cost_us);
}

/* A malformed message has no id that an answer could name. */
static bool has_id(const struct bus_message *message)
{
	if (message->frame_count == 1)
		return message->frames[0].size > COMPACT_HEAD_SIZE &&
		       message->frames[0].data[REQUEST_ID_SIZE] ==
			       MESSAGE_HEARTBEAT;
	return message->frame_count == 2 &&
	       message->frames[0].size == REQUEST_ID_SIZE;
}

bool server_work(struct server *server, size_t requests_max,
	enum err (*serve)(void *context, struct query *query), void *context)
{
	const struct service service = {serve, context};
	struct bus_message message;

	for (size_t i = 0; i < requests_max; i++) {
		enum err err = bus_receive(server->socket, &message);
		if (err == ERR_TIMEOUT)
			return false;
		if (err == ERR_OK && has_id(&message))
			serve_message(server, &service, &message);
	}
	return true;
}

void server_log_refused(struct bus *bus)
{
	char text[BUS_TEXT_SIZE];
	while (bus_next_notice(bus, text))
		log_warn("connect", "%s", text);
}
