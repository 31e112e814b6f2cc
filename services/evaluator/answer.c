/* evaluator/answer.c -- answers queries about the ledger at its final height.
 *
 * Each answer names the block whose state it was read from.
 */
#include "evaluator.h"

#include <string.h>

#include "clock/clock.h"
#include "contract/policy/policy.h"
#include "ledger/trial.h"
#include "wire/aircraft_id.h"

enum {
	LIST_MAX = 64,
	REQUESTS_ROUND = 64,
	RETRY_MS = 1000, /* suggested while blocks are missing */
};

/* True if the pad is free from `start` to `end`: then the first free slot of
 * that length begins at `start`. */
static bool is_free(const struct evaluator *evaluator, size_t port,
	struct view pad, time_ms start, time_ms end)
{
	struct free_slot slot;
	return contract_free_slots(evaluator->newest->state, port, pad, start,
		       end - start, &slot, 1) == 1 &&
	       slot.start == start;
}

static bool has_pad(const struct record_port *port, struct view name)
{
	for (size_t i = 0; i < port->pads_count; i++) {
		if (view_equal(port->pads[i].name, name))
			return true;
	}
	return false;
}

static enum err on_inquire(struct evaluator *evaluator,
	const struct query *query, struct wire_writer *out)
{
	const struct inquire_query *asked = &query->inquire;
	struct inquire found = {.as_of = as_of_newest(evaluator)};
	struct record_port port;
	struct record_reservation record;
	size_t index;
	uint64_t cursor = 0;

	if (asked->end <= asked->start)
		return ERR_TIME;
	if (!state_port_find(evaluator->newest->state, asked->port, &index))
		return ERR_NOT_FOUND;
	state_port_at(evaluator->newest->state, index, &port);
	if (asked->pad.size > 0 && !has_pad(&port, asked->pad))
		return ERR_NOT_FOUND;

	for (size_t i = 0; i < port.pads_count; i++) {
		struct view pad = port.pads[i].name;
		if ((asked->pad.size == 0 || view_equal(asked->pad, pad)) &&
			is_free(evaluator, index, pad, (time_ms)asked->start,
				(time_ms)asked->end))
			found.free[found.free_count++] = pad;
	}

	while (state_timetable_next(evaluator->newest->state, index,
		       (time_ms)asked->start, &cursor, &record) &&
		record.start < asked->end) {
		if (record.end <= asked->start ||
			(asked->pad.size > 0 &&
				!view_equal(asked->pad, record.pad)))
			continue;
		if (found.reservations_count == LIST_MAX) {
			found.more = 1;
			break;
		}
		found.reservations[found.reservations_count++] = record;
	}

	inquire_write(out, &found);
	return ERR_OK;
}

static enum err on_history(struct evaluator *evaluator,
	const struct query *query, struct wire_writer *out)
{
	static const struct key nobody;
	const struct history_query *asked = &query->history;
	struct history found = {.as_of = as_of_newest(evaluator)};
	uint8_t prefix[ARCHIVE_PREFIX_MAX];
	bool more;
	struct view name;
	size_t index;

	if (asked->reservation.size == ID_SIZE)
		name = archive_prefix(prefix, 'r', asked->reservation);
	else if (asked->wallet.size == KEY_SIZE)
		name = archive_prefix(prefix, 'w', asked->wallet);
	else if (asked->port.size == 0)
		return ERR_LENGTH;
	else if (!state_port_find(
			 evaluator->newest->state, asked->port, &index))
		return ERR_NOT_FOUND;
	else
		name = archive_prefix(prefix, 'p', asked->port);

	/* The archive lacks blocks. But wallets ask for the history of the key
	 * 0, which nobody has, to learn the evaluator's height. */
	if (evaluator->newest != &evaluator->replay &&
		!view_equal(asked->wallet, view_of(&nobody, sizeof(nobody))))
		return ERR_BEHIND;

	found.transitions_count = archive_find(evaluator->archive, name,
		asked->after, found.transitions, LIST_MAX, &more);
	found.more = more;
	found.since = archive_since(evaluator->archive);
	found.gaps_count = gaps_list(evaluator->archive, found.gaps);
	history_write(out, &found);
	return ERR_OK;
}

/* Execute a transaction, then roll the state back. The answer has the receipt
 * that the transaction would get now. */
static enum err on_simulate(struct evaluator *evaluator,
	const struct query *query, struct wire_writer *out)
{
	struct simulate found = {.as_of = as_of_newest(evaluator)};
	struct tx_view tx;
	struct receipt receipt;
	uint8_t scratch[RECEIPT_SCRATCH], bytes[RECEIPT_SCRATCH];
	struct hash network = trial_network(&evaluator->genesis->network);
	bool member_free = false;

	enum err err = tx_open(&tx, query->simulate.tx);
	/* A node refuses these, too. */
	if (err == ERR_OK && !tx_is_plain(&tx))
		err = ERR_TEXT;
	if (err == ERR_OK && !tx_ops_are_canonical(&tx))
		err = ERR_ENCODING;
	if (err == ERR_OK)
		err = tx_verify(&tx, &network);
	if (err != ERR_OK)
		return err;

	struct arena *arena = state_arena(evaluator->newest->state);
	arena_mark mark = arena_now(arena);
	struct chain_tip tip = chain_tip(evaluator->newest->chain);
	time_ms now = clock_wall(); /* a ledger at rest has an old time */
	contract_begin(evaluator->newest->state, tip.height + 1,
		now > tip.time ? now : tip.time + 1, NULL);

	bool done = contract_execute(evaluator->newest->state, &tx, 0,
		&member_free, &receipt, scratch, NULL);
	size_t size = done ? receipt_encode(bytes, sizeof(bytes), &receipt) : 0;
	arena_rollback(arena, mark);

	if (size == 0)
		return ERR_EXISTS;
	found.receipt = view_of(bytes, size);
	simulate_write(out, &found);
	return ERR_OK;
}

static enum err on_proof(struct evaluator *evaluator, const struct query *query,
	struct wire_writer *out)
{
	struct proof proof = {
		.header = evaluator->newest->head.header_bytes,
		.signature = evaluator->newest->head.signature,
	};
	uint8_t port[RECORD_PORT_BYTES_MAX];
	size_t index;

	if (!state_port_find(
		    evaluator->newest->state, query->proof.port, &index) ||
		chain_tip(evaluator->newest->chain).height == 0)
		return ERR_NOT_FOUND;

	state_proof(evaluator->newest->state, index, &proof, port);
	proof_write(out, &proof);
	/* The client reads the reservations next, which must match. */
	timetable_copy(evaluator, query, index, 0);
	return ERR_OK;
}

static enum err on_ports(struct evaluator *evaluator, const struct query *query,
	struct wire_writer *out)
{
	struct ports found = {.as_of = as_of_newest(evaluator)};
	const struct wire_writer empty = *out;
	const struct state *state = evaluator->newest->state;
	size_t count = state_port_count(state), skip = query->ports.skip;
	size_t left = skip < count ? count - skip : 0;

	found.ports_count = left < PORTS_PORTS_MAX ? left : PORTS_PORTS_MAX;
	for (size_t i = 0; i < found.ports_count; i++)
		state_port_at(state, skip + i, &found.ports[i]);

	for (;;) {
		found.more = found.ports_count < left;
		ports_write(out, &found);
		if (!out->failed)
			return ERR_OK;
		/* Halve the number of ports until they fit into one message. */
		found.ports_count /= 2;
		*out = empty;
	}
}

static enum err on_locations(struct evaluator *evaluator,
	const struct query *query, struct wire_writer *out)
{
	(void)query;
	struct locations found = {.as_of = as_of_newest(evaluator)};
	const struct state *state = evaluator->newest->state;
	for (size_t i = 0; i < state_port_count(state); i++)
		found.ports_count += state_location_at(
			state, i, &found.ports[found.ports_count]);
	locations_write(out, &found);
	return ERR_OK;
}

static enum err on_aircraft(struct evaluator *evaluator,
	const struct query *query, struct wire_writer *out)
{
	struct aircraft_owner found = {.as_of = as_of_newest(evaluator)};
	struct record_party party;
	struct record_description kind;
	struct aircraft_id id;
	bool registered;

	/* A text that is no id must not be called a free aircraft. */
	enum err err = aircraft_id_read(&id, query->aircraft.aircraft);
	if (err != ERR_OK)
		return err;

	if (state_aircraft_party(evaluator->newest->state, view_text(id.text),
		    &party, &registered)) {
		found.party = view_of(&party.key, KEY_SIZE);
		found.name = party.name;
		found.registered = registered;
	}
	if (state_aircraft_description(
		    evaluator->newest->state, view_text(id.text), &kind)) {
		found.aircraft_class = kind.aircraft_class;
		found.mass = kind.mass;
	}

	aircraft_owner_write(out, &found);
	return ERR_OK;
}

static enum err on_policy(struct evaluator *evaluator,
	const struct query *query, struct wire_writer *out)
{
	struct policy_answer found = {.as_of = as_of_newest(evaluator)};
	size_t port;
	if (!state_port_find(
		    evaluator->newest->state, query->policy.port, &port))
		return ERR_NOT_FOUND;
	state_policy_at(evaluator->newest->state, port, &found.policy);
	policy_answer_write(out, &found);
	return ERR_OK;
}

/* An idle ledger makes no block, so its time may be of another day. */
static enum err on_week(struct evaluator *evaluator, const struct query *query,
	struct wire_writer *out)
{
	const struct state *state = evaluator->newest->state;
	struct week found = {.as_of = as_of_newest(evaluator)};
	size_t port;

	if (!state_port_find(state, query->week.port, &port))
		return ERR_NOT_FOUND;
	state_week(state, port, clock_wall(), &found);
	week_write(out, &found);
	return ERR_OK;
}

static enum err on_rule_trial(struct evaluator *evaluator,
	const struct query *query, struct wire_writer *out)
{
	struct rule_trial found = {.as_of = as_of_newest(evaluator)};
	enum err err =
		state_try_rule(evaluator->newest->state, &query->trial, &found);
	if (err == ERR_OK)
		rule_trial_write(out, &found);
	return err;
}

/* A price can read `lead`, and a ledger at rest has an old time. */
static enum err on_quote(struct evaluator *evaluator, const struct query *query,
	struct wire_writer *out)
{
	const struct state *state = evaluator->newest->state;
	struct quote_answer found = {.as_of = as_of_newest(evaluator)};
	time_ms now = clock_wall();
	struct key wallet = {{0}};

	if (query->quote.wallet.size == KEY_SIZE)
		memcpy(&wallet, query->quote.wallet.data, KEY_SIZE);
	found.code = state_quote(state, &wallet, &query->quote.op,
		now > state_time(state) ? now : state_time(state), found.quote);
	found.quote_count = found.code == REFUSAL_GRANTED;

	quote_answer_write(out, &found);
	return ERR_OK;
}

static const struct {
	enum message_type type, answer_type;
	enum err (*handle)(struct evaluator *evaluator,
		const struct query *query, struct wire_writer *out);
} handlers[] = {
	{MESSAGE_INQUIRE_QUERY, MESSAGE_INQUIRE, on_inquire},
	{MESSAGE_TIMETABLE_QUERY, MESSAGE_TIMETABLE, timetable_answer},
	{MESSAGE_HISTORY_QUERY, MESSAGE_HISTORY, on_history},
	{MESSAGE_FLIGHT_LOG_QUERY, MESSAGE_FLIGHT_LOG, flights_answer},
	{MESSAGE_SIMULATE_QUERY, MESSAGE_SIMULATE, on_simulate},
	{MESSAGE_PROOF_QUERY, MESSAGE_PROOF, on_proof},
	{MESSAGE_PORTS_QUERY, MESSAGE_PORTS, on_ports},
	{MESSAGE_LOCATIONS_QUERY, MESSAGE_LOCATIONS, on_locations},
	{MESSAGE_AIRCRAFT_QUERY, MESSAGE_AIRCRAFT_OWNER, on_aircraft},
	{MESSAGE_POLICY_QUERY, MESSAGE_POLICY_ANSWER, on_policy},
	{MESSAGE_WEEK_QUERY, MESSAGE_WEEK, on_week},
	{MESSAGE_RULE_TRIAL_QUERY, MESSAGE_RULE_TRIAL, on_rule_trial},
	{MESSAGE_QUOTE_QUERY, MESSAGE_QUOTE_ANSWER, on_quote},
	{MESSAGE_STATEMENT_QUERY, MESSAGE_STATEMENT, charges_answer},
	{MESSAGE_PROPOSALS_QUERY, MESSAGE_PROPOSALS, proposals_answer},
};

/* Return what is wrong with a query that decodes, or NULL: the text of the
 * error says it. */
static const char *wrong_query(const struct query *query, enum err err)
{
	if (query->type == MESSAGE_INQUIRE_QUERY && err == ERR_TIME)
		return "the end is not after the start; correct the window";
	if (query->type == MESSAGE_HISTORY_QUERY && err == ERR_LENGTH)
		return "name a reservation, a wallet or a port";
	if (query->type == MESSAGE_FLIGHT_LOG_QUERY && err == ERR_LENGTH)
		return "name a wallet, an aircraft or a port";
	if (query->type == MESSAGE_STATEMENT_QUERY && err == ERR_LENGTH)
		return "name a wallet or a port";
	if (query->type == MESSAGE_RULE_TRIAL_QUERY && err == ERR_ENCODING)
		return "`when` is no rule; see run/docs/integrating/policy.md";
	return NULL;
}

static enum err serve(void *context, struct query *query)
{
	struct evaluator *evaluator = context;
	struct server *server = &evaluator->server;
	struct wire_writer out =
		wire_writer_of(server->body, sizeof(server->body));

	/* The signatures of executed blocks are verified later. Wait for the
	 * results: an answer from a forged block would be wrong. For the blocks
	 * of the present state, a quorum's signatures must do meanwhile. */
	if (evaluator->newest == &evaluator->replay)
		signatures_wait(evaluator);

	if (evaluator->alarm != ERR_OK)
		return evaluator->alarm;
	if (evaluator->is_ahead)
		return ERR_BEHIND;

	for (size_t i = 0; i < sizeof(handlers) / sizeof(handlers[0]); i++) {
		if (handlers[i].type != query->type)
			continue;

		enum err err = query_decode(query);
		if (err != ERR_OK)
			return err;

		err = handlers[i].handle(evaluator, query, &out);
		archive_release(evaluator->archive);
		const char *why = wrong_query(query, err);
		if (why != NULL) {
			server_refuse_because(server, &query->origin, err, why);
			return ERR_OK;
		}

		if (err == ERR_OK)
			server_answer(server, &query->origin,
				handlers[i].answer_type, wire_write_end(&out));

		/* An evaluator that has just started does not have the newest
		 * blocks yet, which may have what it does not find. */
		if (err == ERR_NOT_FOUND && evaluator->present.is_needed &&
			evaluator->newest == &evaluator->replay)
			err = ERR_BEHIND;
		if (err != ERR_BEHIND)
			return err;
		server_refuse_until(server, &query->origin, err, RETRY_MS);
		return ERR_OK;
	}
	return ERR_TYPE;
}

void answer_requests(struct evaluator *evaluator)
{
	server_work(&evaluator->server, REQUESTS_ROUND, serve, evaluator);
}
