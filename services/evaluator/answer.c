/* evaluator/answer.c -- answers queries about the ledger at its final height.
 *
 * Each answer names the block whose state it was read from.
 */
#include "evaluator.h"

#include <string.h>

#include "base/integers.h"
#include "client/convert.h"
#include "client/stream.h"
#include "clock/clock.h"
#include "contract/keys.h"
#include "contract/policy/policy.h"
#include "contract/proof.h"
#include "contract/window_proof.h"
#include "ledger/dry_run.h"
#include "monitor/viewer.h"
#include "service/known_names.h"
#include "operators.h"
#include "wire/aircraft_id.h"

enum {
	LIST_MAX = 64,
	REQUESTS_ROUND = 64,
	DISK_FULL_PERCENT = 90, /* the default of a node's disk-limit */
	RETRY_MS = 1000,        /* suggested while blocks are missing */
};

/* Wallets ask for the history of the key 0, which nobody has, to get the
 * evaluator's height. */
static bool is_height_probe(const struct history_query *asked)
{
	static const struct key nobody;

	return view_equal(asked->wallet, view_of(&nobody, sizeof(nobody)));
}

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

	uint64_t cursor = state_timetable_seek(
		evaluator->newest->state, index, (time_ms)asked->start);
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

/* Find the history of an operator. An entry is listed under the key that its
 * operator had then, so merge the lists of all these keys. */
static size_t find_of_operator(const struct evaluator *evaluator,
	const struct history_query *asked, struct history_entry out[LIST_MAX],
	bool *more)
{
	struct key key, keys[OWN_KEYS_MAX];
	uint8_t prefixes[OWN_KEYS_MAX][ARCHIVE_PREFIX_MAX];
	struct view lists[OWN_KEYS_MAX];

	memcpy(&key, asked->wallet.data, KEY_SIZE);
	size_t count = operators_own_keys(evaluator->newest->state, &key, keys);
	for (size_t i = 0; i < count; i++)
		lists[i] = archive_prefix(
			prefixes[i], 'w', view_of(&keys[i], KEY_SIZE));
	return archive_find_merged(evaluator->archive, lists, count,
		asked->after, out, LIST_MAX, more);
}

/* Find the history of a port, with the diversions to other ports. */
static size_t find_of_port(const struct evaluator *evaluator,
	const struct history_query *asked, struct history_entry out[LIST_MAX],
	bool *more)
{
	uint8_t own[ARCHIVE_PREFIX_MAX], left[ARCHIVE_PREFIX_MAX];
	const struct view lists[] = {archive_prefix(own, 'p', asked->port),
		archive_prefix(left, 'l', asked->port)};

	return archive_find_merged(evaluator->archive, lists, 2, asked->after,
		out, LIST_MAX, more);
}

static enum err on_history(struct evaluator *evaluator,
	const struct query *query, struct wire_writer *out)
{
	const struct history_query *asked = &query->history;
	struct history found = {.as_of = as_of_newest(evaluator)};
	uint8_t prefix[ARCHIVE_PREFIX_MAX];
	bool more, is_of_operator = false, is_of_port = false;
	struct view name = {0};
	size_t index;

	if (asked->reservation.size == ID_SIZE)
		name = archive_prefix(prefix, 'r', asked->reservation);
	else if (asked->wallet.size == KEY_SIZE)
		is_of_operator = true;
	else if (asked->reservation.size + asked->wallet.size > 0)
		return ERR_LENGTH;
	else if (asked->port.size == 0)
		name = ARCHIVE_ALL;
	else if (!state_port_find(
			 evaluator->newest->state, asked->port, &index))
		return ERR_NOT_FOUND;
	else
		is_of_port = true;

	if (!archive_is_ready(evaluator) && !is_height_probe(asked))
		return ERR_BEHIND;

	if (is_of_operator)
		found.transitions_count = find_of_operator(
			evaluator, asked, found.transitions, &more);
	else if (is_of_port)
		found.transitions_count = find_of_port(
			evaluator, asked, found.transitions, &more);
	else
		found.transitions_count = archive_find(evaluator->archive, name,
			asked->after, found.transitions, LIST_MAX, &more);
	found.more = more;
	found.since = archive_since(evaluator->archive);
	found.gaps_count =
		asked->reservation.size > 0
			? gaps_list_with_restores(evaluator, found.gaps)
			: gaps_list(evaluator->archive, found.gaps);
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
	uint8_t bytes[RECEIPT_SCRATCH];
	struct hash network = dry_run_network(&evaluator->genesis->network);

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

	/* A ledger at rest has an old time. */
	time_ms now = replay_next_time(evaluator->newest, clock_wall());
	size_t size = replay_try(evaluator->newest, &tx, now, bytes);
	if (size == 0)
		return ERR_EXISTS;
	found.receipt = view_of(bytes, size);
	simulate_write(out, &found);
	return ERR_OK;
}

static void certify(const struct evaluator *evaluator, struct proof *proof)
{
	const struct perch *client = evaluator->newest == &evaluator->replay
					     ? evaluator->client
					     : evaluator->present.client;

	if (client != NULL)
		stream_certify(client, &evaluator->newest->head, proof);
}

/* Prove the port of this name, and set `index` to its position. */
static enum err prove(struct evaluator *evaluator, const struct query *query,
	struct proof *out, uint8_t port[RECORD_PORT_BYTES_MAX], size_t *index,
	struct view name)
{
	const struct replay *newest = evaluator->newest;

	if (!state_port_find(newest->state, name, index) ||
		chain_tip(newest->chain).height == 0)
		return ERR_NOT_FOUND;

	out->header = newest->head.header_bytes;
	out->signature = newest->head.signature;
	state_proof(newest->state, *index, out, port);
	if (query->origin.takes_certificates)
		certify(evaluator, out);
	if (query->origin.lacks_voter_set && out->voter_set_count > 0)
		out->signatures_count = out->voter_set_count = out->round = 0;
	return ERR_OK;
}

static enum err on_proof(struct evaluator *evaluator, const struct query *query,
	struct wire_writer *out)
{
	struct proof proof;
	uint8_t port[RECORD_PORT_BYTES_MAX];
	size_t index;
	enum err err = prove(
		evaluator, query, &proof, port, &index, query->proof.port);

	if (err != ERR_OK)
		return err;
	proof_write(out, &proof);
	/* The client reads the reservations next, which must match. */
	timetable_copy(evaluator, query, index, 0, SIZE_MAX);
	return ERR_OK;
}

static enum err on_first(struct evaluator *evaluator, const struct query *query,
	struct wire_writer *out)
{
	const struct first_query *asked = &query->first;
	struct first_proof first;
	uint8_t port[RECORD_PORT_BYTES_MAX];
	size_t index;
	enum err err = prove(
		evaluator, query, &first.proof, port, &index, asked->port);

	if (err != ERR_OK)
		return err;
	proof_cut_first(evaluator->newest->state,
		asked->count > 0 ? (uint32_t)asked->count : 1, &first);
	first_proof_write(out, &first);
	if (!hash_equal(&asked->known, &first.proof.live))
		timetable_copy(evaluator, query, index, 0,
			first.cuts_count > 0 ? first.covered : SIZE_MAX);
	return ERR_OK;
}

static enum err on_window(struct evaluator *evaluator,
	const struct query *query, struct wire_writer *out)
{
	const struct window_query *asked = &query->window;
	struct window_proof found;
	uint8_t port[RECORD_PORT_BYTES_MAX];
	size_t index;

	if (asked->end <= asked->start)
		return ERR_TIME;
	enum err err = prove(
		evaluator, query, &found.proof, port, &index, asked->port);
	if (err != ERR_OK)
		return err;

	window_proof_make(evaluator->newest->state, (time_ms)asked->start,
		(time_ms)asked->end, &found);
	window_proof_write(out, &found);

	size_t sent = found.reservations_count;
	size_t shown = window_proof_shown(&found);
	if (sent < shown)
		timetable_copy_rest(evaluator, query, index,
			(time_ms)found.reservations[sent - 1].start,
			shown - sent);
	return ERR_OK;
}

/* Compare the beginning of a name with a prefix, like memcmp. */
static int compare_prefix(struct view name, struct view prefix)
{
	size_t size = name.size < prefix.size ? name.size : prefix.size;
	int order = size == 0 ? 0 : memcmp(name.data, prefix.data, size);

	return order != 0 ? order : -(size < prefix.size);
}

/* Return the position of the first port whose name is not below `prefix`. */
static size_t first_port(const struct state *state, struct view prefix)
{
	size_t low = 0, high = state_port_count(state);
	struct record_port port;

	while (low < high) {
		size_t middle = (low + high) / 2;

		state_port_at(state, middle, &port);
		if (compare_prefix(port.name, prefix) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* Find the ports that a query asks for, `count_max` at most. */
static void find_ports(struct ports *found, const struct state *state,
	const struct ports_query *asked, size_t count_max)
{
	struct record_port port;

	found->ports_count = found->locations_count = found->more = 0;
	for (size_t at = first_port(state, asked->prefix) + asked->skip;
		at < state_port_count(state); at++) {
		state_port_at(state, at, &port);
		if (compare_prefix(port.name, asked->prefix) != 0)
			return;
		if (found->ports_count == count_max) {
			found->more = 1;
			return;
		}

		found->ports[found->ports_count++] = port;
		found->locations_count += state_location_at(
			state, at, &found->locations[found->locations_count]);
	}
}

static enum err on_ports(struct evaluator *evaluator, const struct query *query,
	struct wire_writer *out)
{
	struct ports found = {.as_of = as_of_newest(evaluator)};
	const struct wire_writer empty = *out;

	/* Halve the number of ports until they fit into one message. */
	for (size_t count = PORTS_PORTS_MAX;; count /= 2) {
		find_ports(
			&found, evaluator->newest->state, &query->ports, count);
		ports_write(out, &found);
		if (!out->failed)
			return ERR_OK;
		*out = empty;
	}
}

static enum err on_profiles(struct evaluator *evaluator,
	const struct query *query, struct wire_writer *out)
{
	const struct state *state = evaluator->newest->state;
	const struct profiles_query *asked = &query->profiles;
	struct profiles found = {.as_of = as_of_newest(evaluator)};
	struct record_port port;

	for (size_t at = first_port(state, asked->prefix) + asked->skip;
		at < state_port_count(state) && !found.more; at++) {
		state_port_at(state, at, &port);
		if (compare_prefix(port.name, asked->prefix) != 0)
			break;

		found.more = found.ports_count == PROFILES_PORTS_MAX;
		if (!found.more)
			found.ports[found.ports_count++] =
				(struct port_profile){port.name,
					state_port_profile(state, at)};
	}

	profiles_write(out, &found);
	return ERR_OK;
}

static enum err on_names(struct evaluator *evaluator, const struct query *query,
	struct wire_writer *out)
{
	struct name_hints found = {.as_of = as_of_newest(evaluator)};
	char typed[NEAREST_NAME_MAX + 1];
	struct nearest nearest = {.typed = typed};

	convert_text(typed, sizeof(typed), query->names.typed);
	known_names_offer(&nearest, evaluator->newest->state, &query->names);

	if (nearest.is_known)
		found.names[found.names_count++].text = view_text(typed);
	for (size_t i = 0; !nearest.is_known && i < nearest.count; i++)
		found.names[found.names_count++].text =
			view_text(nearest.names[i].text);
	name_hints_write(out, &found);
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

static enum err on_party(struct evaluator *evaluator, const struct query *query,
	struct wire_writer *out)
{
	const struct state *state = evaluator->newest->state;
	struct party_info found = {.as_of = as_of_newest(evaluator)};
	struct record_account account;
	struct record_party party;
	uint32_t number;

	if (state_key(state, &query->party.key, &number, NULL)) {
		struct key key = state_party_key(state, number);

		CHECK(state_party(state, &key, &party));
		state_account(state, number, &account);
		found.party = view_of(&party.key, KEY_SIZE);
		found.name = party.name;
		found.role = party.role;
		found.quota = party.quota;
		found.live = party.live;
		found.profile = account.profile;
		found.keys_count = account.keys_count;
		memcpy(found.keys, account.keys,
			account.keys_count * sizeof(account.keys[0]));
	}

	party_info_write(out, &found);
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
	enum err err = state_try_rule(
		evaluator->newest->state, &query->rule_trial, &found);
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
	uint32_t party;

	if (query->quote.wallet.size == KEY_SIZE)
		memcpy(&wallet, query->quote.wallet.data, KEY_SIZE);
	if (state_key(state, &wallet, &party, NULL))
		wallet = state_party_key(state, party);
	found.code = state_quote(state, &wallet, &query->quote.op,
		now > state_time(state) ? now : state_time(state), found.quote);
	found.quote_count = found.code == REFUSAL_GRANTED;

	quote_answer_write(out, &found);
	return ERR_OK;
}

/* The archive never deletes anything, so monitors watch its disk. */
static enum err on_status(struct evaluator *evaluator,
	const struct query *query, struct wire_writer *out)
{
	const struct disk *disk = archive_snapshots(evaluator->archive);
	struct disk_space space;
	(void)query;

	if (disk->ops->space(disk->context, &space) != 0)
		return ERR_IO;

	struct status found = {
		.name = view_text("evaluator"),
		.key = evaluator->self->key,
		.release = view_text(PERCH_RELEASE),
		.chains = {{
			.chain = evaluator->chain_number,
			.numbers = {{view_text("disk_free"), space.free},
				{view_text("disk_full"),
					space.used_percent >=
						DISK_FULL_PERCENT}},
			.numbers_count = 2,
		}},
		.chains_count = 1,
	};
	status_write(out, &found);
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
	{MESSAGE_FIRST_QUERY, MESSAGE_FIRST_PROOF, on_first},
	{MESSAGE_WINDOW_QUERY, MESSAGE_WINDOW_PROOF, on_window},
	{MESSAGE_PORTS_QUERY, MESSAGE_PORTS, on_ports},
	{MESSAGE_PROFILES_QUERY, MESSAGE_PROFILES, on_profiles},
	{MESSAGE_NAMES_QUERY, MESSAGE_NAME_HINTS, on_names},
	{MESSAGE_AIRCRAFT_QUERY, MESSAGE_AIRCRAFT_OWNER, on_aircraft},
	{MESSAGE_PARTY_QUERY, MESSAGE_PARTY_INFO, on_party},
	{MESSAGE_POLICY_QUERY, MESSAGE_POLICY_ANSWER, on_policy},
	{MESSAGE_WEEK_QUERY, MESSAGE_WEEK, on_week},
	{MESSAGE_RULE_TRIAL_QUERY, MESSAGE_RULE_TRIAL, on_rule_trial},
	{MESSAGE_QUOTE_QUERY, MESSAGE_QUOTE_ANSWER, on_quote},
	{MESSAGE_STATEMENT_QUERY, MESSAGE_STATEMENT, charges_answer},
	{MESSAGE_PROPOSALS_QUERY, MESSAGE_PROPOSALS, proposals_answer},
	{MESSAGE_STATUS_QUERY, MESSAGE_STATUS, on_status},
};

/* Return what is wrong with a query that decodes, or NULL: the text of the
 * error says it. */
static const char *wrong_query(const struct query *query, enum err err)
{
	if ((query->type == MESSAGE_INQUIRE_QUERY ||
		    query->type == MESSAGE_WINDOW_QUERY) &&
		err == ERR_TIME)
		return "the end is not after the start; correct the window";
	if (err == ERR_ROLE)
		return VIEWER_REFUSAL;
	if (query->type == MESSAGE_HISTORY_QUERY && err == ERR_LENGTH)
		return "expected a reservation id of 16 bytes, or a wallet key "
		       "of 32 bytes";
	if (query->type == MESSAGE_FLIGHT_LOG_QUERY && err == ERR_LENGTH)
		return "the query must specify a wallet, an aircraft or a port";
	if (query->type == MESSAGE_STATEMENT_QUERY && err == ERR_LENGTH)
		return "the query must specify a wallet or a port";
	if (query->type == MESSAGE_RULE_TRIAL_QUERY && err == ERR_ENCODING)
		return "`when` is not a valid rule expression; see "
		       "run/docs/reference/policy.md";
	return NULL;
}

/* True if the sender may read the list that a query asks for. The handler
 * filters the log of an aircraft, and refuses an unknown port. The history of a
 * port or a reservation has the changes of timetables, which each member may
 * follow and verify. */
static bool may_read(
	const struct evaluator *evaluator, const struct query *query)
{
	struct viewer viewer = viewer_of(evaluator->newest->state,
		&query->sender, !evaluator->genesis->observers_anyone);
	struct view wallet = {}, port = {};
	struct operator_number number;
	size_t index;

	if (query->type == MESSAGE_STATEMENT_QUERY) {
		wallet = query->statement.wallet;
		port = query->statement.port;
	} else if (query->type == MESSAGE_FLIGHT_LOG_QUERY) {
		wallet = query->flight_log.wallet;
		if (query->flight_log.aircraft.size == 0)
			port = query->flight_log.port;
	} else if (query->type == MESSAGE_HISTORY_QUERY &&
		   query->history.reservation.size != ID_SIZE &&
		   !is_height_probe(&query->history)) {
		wallet = query->history.wallet;
	}

	if (wallet.size == KEY_SIZE) {
		operators_find(
			&number, evaluator->archive, viewer.state, wallet);
		return viewer_reads_party(&viewer, big_get32(number.bytes));
	}
	return port.size == 0 || !state_port_find(viewer.state, port, &index) ||
	       viewer_reads_port(&viewer, port);
}

static struct list_position *position_of(
	struct evaluator *evaluator, const struct origin *origin)
{
	return &evaluator->positions[origin->client % LIST_POSITIONS];
}

/* Replace a next_page_query by the query that it stands for. */
static enum err continue_list(struct evaluator *evaluator, struct query *query)
{
	const struct list_position *position =
		position_of(evaluator, &query->origin);
	struct next_page_query asked;
	enum err err = next_page_query_decode(&asked, query->body);

	if (err != ERR_OK)
		return err;
	if (position->next.size == 0 ||
		position->client != query->origin.client ||
		!view_equal(asked.previous,
			view_of(position->request, REQUEST_ID_SIZE)))
		return ERR_NOT_FOUND;

	query->type = position->next.type;
	query->body = view_of(position->next.body, position->next.size);
	return ERR_OK;
}

/* Send the answer in server.body. If a page follows it, store the position. */
static void send_answer(struct evaluator *evaluator, const struct query *query,
	enum message_type type, size_t size)
{
	struct list_position *position = position_of(evaluator, &query->origin);
	union decoded_message room;

	if (page_query_next(&position->next, &room, (uint8_t)query->type,
		    query->body, view_of(evaluator->server.body, size))) {
		position->client = query->origin.client;
		memcpy(position->request, query->origin.request,
			REQUEST_ID_SIZE);
	}
	server_answer(&evaluator->server, &query->origin, type, size);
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

	struct key_refusal refusal = parties_refusal(&evaluator->parties,
		evaluator->newest->state, &query->sender, clock_wall());
	if (refusal.text != NULL && !evaluator->genesis->observers_anyone) {
		server_dismiss(server, &query->origin, ERR_ROLE, refusal.text);
		return ERR_OK;
	}

	if (query->type == MESSAGE_NEXT_PAGE_QUERY) {
		enum err err = continue_list(evaluator, query);
		if (err != ERR_OK)
			return err;
	}

	for (size_t i = 0; i < sizeof(handlers) / sizeof(handlers[0]); i++) {
		if (handlers[i].type != query->type)
			continue;

		enum err err = query_decode(query);
		if (err != ERR_OK)
			return err;

		err = may_read(evaluator, query)
			      ? handlers[i].handle(evaluator, query, &out)
			      : ERR_ROLE;
		archive_release(evaluator->archive);
		const char *why = wrong_query(query, err);
		if (why != NULL) {
			server_refuse_because(server, &query->origin, err, why);
			return ERR_OK;
		}

		if (err == ERR_OK)
			send_answer(evaluator, query, handlers[i].answer_type,
				wire_write_end(&out));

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
