/* service/server.c -- receives, verifies and answers requests. */
#include "service/server.h"

#include <string.h>

#include "base/check.h"
#include "service/log.h"
#include "wire/explain.h"

enum { BUSY_MS = 50 }; /* retry delay that a busy server suggests */

void server_answer(struct server *server, const struct origin *origin,
	enum message_type type, size_t body_size)
{
	uint8_t bytes[BUS_FRAME_MAX];
	struct bus_message to = {.route_size = origin->route_size};

	CHECK(body_size > 0);
	memcpy(to.route, origin->route, origin->route_size);
	size_t size = envelope_build(bytes, sizeof(bytes), type,
		view_of(server->body, body_size), server->self,
		server->network);
	CHECK(size > 0);

	struct view frames[2] = {
		view_of(origin->request, sizeof(origin->request)),
		view_of(bytes, size),
	};
	/* If the client is gone or stalled, the answer is lost. The client can
	 * send its request again. */
	enum err err = bus_answer(server->socket, &to, frames, 2);
	if (err != ERR_OK)
		log_debug("request", "an answer was not taken: %s",
			err_name(err));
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
	hello = (struct hello){
		.wire_version = WIRE_VERSION,
		.release = view_text(PERCH_RELEASE),
		.network = *server->network,
		.key = server->self->key,
	};
	server_answer(server, &query->origin, MESSAGE_HELLO,
		hello_encode(server->body, sizeof(server->body), &hello));
	return ERR_OK;
}

enum err query_decode(struct query *query)
{
	struct view body = query->body;
	switch (query->type) {
	case MESSAGE_SUBMIT:
		return submit_decode(&query->submit, body);
	case MESSAGE_TX_QUERY:
		return tx_query_decode(&query->tx, body);
	case MESSAGE_HEAD_QUERY:
		return head_query_decode(&query->head, body);
	case MESSAGE_BLOCKS_QUERY:
		return blocks_query_decode(&query->blocks, body);
	case MESSAGE_NEXT_QUERY:
		return next_query_decode(&query->next, body);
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
	case MESSAGE_PEERS_QUERY:
		return peers_query_decode(&query->peers, body);
	case MESSAGE_STATUS_QUERY:
		return status_query_decode(&query->status, body);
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
	case MESSAGE_PORTS_QUERY:
		return ports_query_decode(&query->ports, body);
	case MESSAGE_NAMES_QUERY:
		return names_query_decode(&query->names, body);
	case MESSAGE_AIRCRAFT_QUERY:
		return aircraft_query_decode(&query->aircraft, body);
	case MESSAGE_POLICY_QUERY:
		return policy_query_decode(&query->policy, body);
	case MESSAGE_WEEK_QUERY:
		return week_query_decode(&query->week, body);
	case MESSAGE_RULE_TRIAL_QUERY:
		return rule_trial_query_decode(&query->trial, body);
	case MESSAGE_QUOTE_QUERY:
		return quote_query_decode(&query->quote, body);
	case MESSAGE_STATEMENT_QUERY:
		return statement_query_decode(&query->statement, body);
	case MESSAGE_PROPOSALS_QUERY:
		return proposals_query_decode(&query->proposals, body);
	}
	return ERR_TYPE;
}

bool server_work(struct server *server, size_t requests_max,
	enum err (*serve)(void *context, struct query *query), void *context)
{
	struct bus_message message;
	for (size_t i = 0; i < requests_max; i++) {
		struct query query;
		struct origin *origin = &query.origin;
		struct envelope envelope;

		enum err err = bus_receive(server->socket, &message);
		if (err == ERR_TIMEOUT)
			return false;
		if (err != ERR_OK || message.frame_count != 2 ||
			message.frames[0].size != sizeof(origin->request))
			continue; /* malformed message: no answer is possible */

		query.cost_us = 0;
		memcpy(origin->route, message.route, message.route_size);
		origin->route_size = message.route_size;
		origin->client = message.client;
		query.sender =
			message.has_sender ? message.sender : (struct key){{0}};
		memcpy(origin->request, message.frames[0].data,
			sizeof(origin->request));

		err = envelope_open(
			&envelope, message.frames[1], server->network);
		if (err == ERR_OK) {
			query.type = envelope.type;
			query.body = envelope.body;
			err = query.type == MESSAGE_HELLO
				      ? serve_hello(server, &query)
				      : serve(context, &query);
		}

		if (err != ERR_OK)
			refuse_frame(server, origin, err, message.frames[1]);
		bus_charge(server->socket, query.cost_us);
	}
	return true;
}

void server_log_refused(struct bus *bus)
{
	char text[BUS_TEXT_SIZE];
	while (bus_next_notice(bus, text))
		log_warn("connect", "%s", text);
}
