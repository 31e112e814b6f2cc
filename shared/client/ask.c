/* client/ask.c -- the functions of perch/client.h that send a request to a node
 * or to the evaluator.
 */
#include <perch/policy.h>
#include <string.h>

#include "base/check.h"
#include "client/host.h"
#include "client/internal.h"
#include "client/prove.h"
#include "clock/clock.h"
#include "ledger/dry_run.h"
#include "wire/aircraft_id.h"

/* The target of a request is the index of a node, or one of these constants. */
enum { ANY_NODE = RAW_ANY_NODE, EVALUATOR = RAW_EVALUATOR };

static int target_node(size_t node)
{
	return node < PERCH_NODES_MAX ? (int)node : PERCH_NODES_MAX;
}

static enum err check_target(const struct perch *client, int target)
{
	if (target == EVALUATOR)
		return client->failover.count > 0 || client->directory.learns
			       ? ERR_OK
			       : ERR_CONFIG;
	if (target == ANY_NODE)
		return client->net.node_count > 0 ? ERR_OK : ERR_CONFIG;
	return (size_t)target < client->net.node_count ? ERR_OK : ERR_NOT_FOUND;
}

/* Create a user's request, but do not send it. */
static enum err ask_new(struct perch *client, int target, struct request **out,
	uint8_t query_type, uint8_t answer_type, struct view body)
{
	enum err err = check_target(client, target);

	if (err == ERR_OK)
		err = request_new(client, out, REQUEST_USER, query_type,
			answer_type, body);
	if (err != ERR_OK)
		return err;
	(*out)->query.evaluator = target == EVALUATOR;
	if (target < 0)
		return ERR_OK;
	(*out)->pinned = true;
	(*out)->pin = target;
	if (client->conns[target].state == PERCH_IDLE)
		conn_open(client, &client->conns[target]);
	return ERR_OK;
}

static enum perch_err ask_send(
	struct perch *client, struct request *request, uint64_t *number)
{
	*number = request->number;
	if (client->call_memory.holds_queries) {
		requests_check_by(client, 0);
		return PERCH_OK;
	}
	if (request->query.evaluator && !request->pinned)
		read_ahead_send(client, request, clock_monotonic());
	else
		conns_send(client, request, clock_monotonic());
	return PERCH_OK;
}

static enum perch_err ask(struct perch *client, int target, uint8_t query_type,
	uint8_t answer_type, struct view body, uint64_t *number)
{
	struct request *request;
	enum err err = ask_new(
		client, target, &request, query_type, answer_type, body);

	return err == ERR_OK ? ask_send(client, request, number)
			     : (enum perch_err)err;
}

/* Encode a query, whose fields are the last arguments, and send it. */
#define ASK(target, type, answer, rule, ...)                                   \
	ask(client, target, MESSAGE_##type, MESSAGE_##answer,                  \
		ENCODE(client, rule, __VA_ARGS__), request)

enum perch_err perch_ask_raw(struct perch *client, int node, uint8_t type,
	struct view body, uint64_t *request)
{
	enum perch_err err = ask(client, node, type, 0, body, request);

	if (err == PERCH_OK)
		request_find(client, *request)->is_raw = true;
	return err;
}

struct raw_answer perch_raw_answer(const struct perch *client)
{
	return client->answer->raw;
}

/* ---- transactions ---- */

static void tx_body(
	const struct key *wallet, struct perch_tx *from, struct tx *out)
{
	if (from->valid_until == 0)
		from->valid_until = clock_wall() + PERCH_VALID_MS;
	memset(out, 0, sizeof(*out));
	memcpy(&out->id, &from->id, sizeof(out->id));
	out->wallet = *wallet;
	out->valid_until = (uint64_t)from->valid_until;
	out->mode = from->mode == PERCH_ALL ? 0 : 1;
	out->ops_count = from->op_count;
	for (size_t i = 0; i < from->op_count; i++) {
		out->ops[i].kind = from->ops[i].kind;
		out->ops[i].body =
			view_of(from->ops[i].body, from->ops[i].size);
	}
}

static enum perch_err sign_for(struct perch *client, const struct hash *network,
	struct perch_tx *tx, uint8_t *out, size_t *size)
{
	struct tx body;
	size_t signed_size;

	if (tx->op_count < 1 || tx->op_count > PERCH_OPS_MAX)
		return PERCH_ERR_LENGTH;
	tx_body(&client->pair.key, tx, &body);
	signed_size = tx_sign(out, &body, &client->pair, network);
	if (signed_size == 0)
		return PERCH_ERR_LENGTH;
	*size = signed_size;
	return PERCH_OK;
}

enum perch_err perch_sign(
	struct perch *client, struct perch_tx *tx, uint8_t *out, size_t *size)
{
	return sign_for(client, &client->network, tx, out, size);
}

/* If a transaction removes all nodes except one (reset_nodes), store that
 * node's key. If nodes report another reset, the client rejects it. */
static void note_reset(struct perch *client, const struct tx *tx)
{
	struct op_reset_nodes reset;

	for (size_t i = 0; i < tx->ops_count; i++) {
		if (tx->ops[i].kind == OP_RESET_NODES &&
			op_reset_nodes_decode(&reset, tx->ops[i].body) ==
				ERR_OK)
			client->reset_node = reset.node;
	}
}

/* Create the request for a transaction, but do not send it. */
static enum err submit_new(struct perch *client, struct request **out,
	const struct tx *tx, const struct hash *hash, enum perch_status wait)
{
	if (client->net.node_count == 0 || wait < PERCH_RECEIVED ||
		wait > PERCH_FINAL)
		return ERR_CONFIG;
	if (wait == PERCH_ORDERED && !watch_has_room(client))
		return ERR_FULL;
	enum err err = request_new_tx(client, out);
	if (err != ERR_OK)
		return err;

	note_reset(client, tx);
	(*out)->tx = (struct request_tx){
		.wallet = tx->wallet,
		.id = tx->id,
		.has_content = true,
		.hash = *hash,
		.op_count = tx->ops_count,
		.valid_until = tx->valid_until,
		.wait = wait,
	};
	return ERR_OK;
}

enum perch_err perch_submit_signed(struct perch *client, const uint8_t *bytes,
	size_t size, enum perch_status wait, uint64_t *request)
{
	struct request *pending;
	struct tx_view tx;
	enum err err = tx_open(&tx, view_of(bytes, size));

	if (err == ERR_OK)
		err = submit_new(client, &pending, &tx.body, &tx.hash, wait);
	if (err != ERR_OK)
		return (enum perch_err)err;
	*request = pending->number;
	batcher_send_signed(client, pending, tx.bytes, clock_monotonic());
	return PERCH_OK;
}

static enum perch_err submit_alone(struct perch *client,
	const struct keypair *pair, const struct tx *body,
	enum perch_status wait, uint64_t *request)
{
	uint8_t bytes[TX_BYTES_MAX];
	size_t size = tx_sign(bytes, body, pair, &client->network);

	if (size == 0)
		return PERCH_ERR_LENGTH;
	return perch_submit_signed(client, bytes, size, wait, request);
}

enum perch_err perch_submit_as(struct perch *client, const struct keypair *pair,
	struct perch_tx *tx, enum perch_status wait, uint64_t *request)
{
	time_ms now = clock_monotonic();
	struct request *pending;
	struct tx body;

	if (tx->op_count < 1 || tx->op_count > PERCH_OPS_MAX)
		return PERCH_ERR_LENGTH;
	tx_body(&pair->key, tx, &body);
	struct view bytes = batcher_encode(client, &body, now);
	if (bytes.size == 0)
		return submit_alone(client, pair, &body, wait, request);

	struct hash hash = hash_bytes(bytes);
	enum err err = submit_new(client, &pending, &body, &hash, wait);
	if (err != ERR_OK)
		return (enum perch_err)err;
	*request = pending->number;
	batcher_add(client, pending, pair, now);
	return PERCH_OK;
}

enum perch_err perch_submit(struct perch *client, struct perch_tx *tx,
	enum perch_status wait, uint64_t *request)
{
	return perch_submit_as(client, &client->pair, tx, wait, request);
}

void perch_flush(struct perch *client)
{
	batcher_flush(client, clock_monotonic());
}

enum perch_err perch_ask_tx(struct perch *client,
	const struct perch_key *wallet, const struct perch_id *id,
	uint64_t *request)
{
	struct request_tx tx = {
		.wallet = wallet == NULL ? client->pair.key : write_key(wallet),
		.id = write_id(id),
	};
	struct request *pending;
	enum err err = ask_new(client, ANY_NODE, &pending, MESSAGE_TX_QUERY,
		MESSAGE_TX_STATUS,
		ENCODE(client, tx_query, .chain = client->chain,
			.wallet = tx.wallet, .id = tx.id));

	if (err != ERR_OK)
		return (enum perch_err)err;
	pending->tx = tx;
	perch_flush(client); /* the transaction may wait here */
	return ask_send(client, pending, request);
}

/* ---- other queries to nodes ---- */

enum perch_err perch_ask_head(
	struct perch *client, bool fresh, uint64_t *request)
{
	return ASK(ANY_NODE, HEAD_QUERY, HEAD, head_query,
		.chain = client->chain, .fresh = fresh);
}

enum perch_err perch_ask_any_head(struct perch *client, uint64_t *request)
{
	enum perch_err err = perch_ask_head(client, false, request);

	if (err == PERCH_OK)
		request_find(client, *request)->takes_any_head = true;
	return err;
}

enum perch_err perch_ask_blocks(struct perch *client, uint64_t from,
	unsigned blocks_max, uint64_t *request)
{
	return ASK(ANY_NODE, BLOCKS_QUERY, BLOCKS, blocks_query,
		.chain = client->chain, .from = from, .blocks_max = blocks_max);
}

enum perch_err perch_ask_peers(struct perch *client, uint64_t *request)
{
	return ASK(ANY_NODE, PEERS_QUERY, PEERS, peers_query, .zero = 0);
}

enum perch_err perch_ask_peers_of(
	struct perch *client, size_t node, uint64_t *request)
{
	return ASK(
		target_node(node), PEERS_QUERY, PEERS, peers_query, .zero = 0);
}

enum perch_err perch_ask_status(
	struct perch *client, size_t node, uint64_t *request)
{
	return ASK(target_node(node), STATUS_QUERY, STATUS, status_query,
		.zero = 0);
}

enum perch_err perch_poll_status(
	struct perch *client, size_t node, uint64_t *request)
{
	enum perch_err err = perch_ask_status(client, node, request);

	if (err == PERCH_OK) {
		request_find(client, *request)->fails_if_absent = true;
		requests_check_by(client, 0);
	}
	return err;
}

enum perch_err perch_ask_certificate(
	struct perch *client, uint64_t height, uint64_t *request)
{
	enum perch_err err = ASK(ANY_NODE, CERTIFICATE_QUERY, CERTIFICATE,
		certificate_query, .chain = client->chain, .height = height);

	if (err == PERCH_OK)
		request_find(client, *request)->height = height;
	return err;
}

enum perch_err perch_ask_certified(
	struct perch *client, uint64_t height, uint64_t *request)
{
	enum perch_err err = ASK(ANY_NODE, CERTIFIED_QUERY, CERTIFIED,
		certified_query, .chain = client->chain, .height = height);

	if (err == PERCH_OK)
		request_find(client, *request)->height = height;
	return err;
}

struct perch_block perch_certified_block(struct perch *client)
{
	struct perch_block block;
	struct block_ref ref;
	enum err err = block_check(
		client, &ref, client->block, client->decoded->certified.block);

	CHECK(err == ERR_OK); /* prove_block has checked it */
	block_export(client, &ref, ref.header.height, &block);
	return block;
}

enum perch_err perch_ask_evidence(
	struct perch *client, size_t node, unsigned skip, uint64_t *request)
{
	return ASK(target_node(node), EVIDENCE_QUERY, EVIDENCE, evidence_query,
		.from = skip);
}

enum perch_err perch_ask_state(struct perch *client, uint64_t height,
	uint64_t offset, uint64_t *request)
{
	return ASK(ANY_NODE, STATE_QUERY, STATE_CHUNK, state_query,
		.chain = client->chain, .height = height, .offset = offset);
}

enum perch_err perch_ask_state_of(struct perch *client, size_t node,
	uint64_t height, uint64_t offset, uint64_t *request)
{
	return ASK(target_node(node), STATE_QUERY, STATE_CHUNK, state_query,
		.chain = client->chain, .height = height, .offset = offset);
}

/* ---- queries to the evaluator ---- */

static struct view text_or_empty(const char *text)
{
	return view_text(text == NULL ? "" : text);
}

enum perch_err perch_inquire(struct perch *client, const char *port,
	const char *pad, int64_t start, int64_t end, uint64_t *request)
{
	return ASK(EVALUATOR, INQUIRE_QUERY, INQUIRE, inquire_query,
		.port = text_or_empty(port), .pad = text_or_empty(pad),
		.start = (uint64_t)start, .end = (uint64_t)end);
}

enum perch_err perch_timetable(
	struct perch *client, const char *port, int64_t from, uint64_t *request)
{
	return ASK(EVALUATOR, TIMETABLE_QUERY, TIMETABLE, timetable_query,
		.port = text_or_empty(port), .from = (uint64_t)from);
}

enum perch_err perch_history(struct perch *client,
	const struct perch_id *reservation, const struct perch_key *wallet,
	const char *port, uint64_t after, uint64_t *request)
{
	return ASK(EVALUATOR, HISTORY_QUERY, HISTORY, history_query,
		.reservation = view_of(reservation,
			reservation == NULL ? 0 : sizeof(*reservation)),
		.wallet = view_of(wallet, wallet == NULL ? 0 : sizeof(*wallet)),
		.port = text_or_empty(port), .after = after);
}

static enum perch_err ask_one_evaluator(struct perch *client,
	unsigned evaluator, uint8_t query_type, uint8_t answer_type,
	struct view body, uint64_t *request)
{
	struct request *pending;

	if (evaluator >= client->failover.count)
		return PERCH_ERR_NOT_FOUND;
	enum err err = ask_new(
		client, EVALUATOR, &pending, query_type, answer_type, body);
	if (err != ERR_OK)
		return (enum perch_err)err;

	struct conn *conn = conn_of_evaluator(client, evaluator);
	pending->pinned = true;
	pending->pin = conn->index;
	pending->round.asked = evaluator;
	if (conn->state == PERCH_IDLE)
		conn_open(client, conn);
	return ask_send(client, pending, request);
}

/* The history of no operator: the smallest answer that has a height. */
static struct view probe_of(struct perch *client)
{
	static const struct key nobody;

	return ENCODE(client, history_query,
		.wallet = view_of(&nobody, sizeof(nobody)));
}

enum perch_err perch_probe_evaluator(
	struct perch *client, unsigned evaluator, uint64_t *request)
{
	return ask_one_evaluator(client, evaluator, MESSAGE_HISTORY_QUERY,
		MESSAGE_HISTORY, probe_of(client), request);
}

enum perch_err perch_ask_evaluator_status(
	struct perch *client, unsigned evaluator, uint64_t *request)
{
	enum perch_err err =
		ask_one_evaluator(client, evaluator, MESSAGE_STATUS_QUERY, 0,
			ENCODE(client, status_query, .zero = 0), request);

	if (err == PERCH_OK)
		request_find(client, *request)->is_raw = true;
	return err;
}

enum perch_err perch_probe_evaluators(struct perch *client, uint64_t *request)
{
	return ask(client, EVALUATOR, MESSAGE_HISTORY_QUERY, MESSAGE_HISTORY,
		probe_of(client), request);
}

enum perch_err perch_ask_flight_log(struct perch *client,
	const struct perch_key *wallet, const char *aircraft, const char *port,
	int64_t from, int64_t until, struct perch_bytes next, uint64_t *request)
{
	struct aircraft_id id = {0};
	enum err err = aircraft == NULL
			       ? ERR_OK
			       : aircraft_id_read(&id, view_text(aircraft));

	if (err != ERR_OK)
		return (enum perch_err)err;
	return ASK(EVALUATOR, FLIGHT_LOG_QUERY, FLIGHT_LOG, flight_log_query,
		.wallet = view_of(wallet, wallet == NULL ? 0 : sizeof(*wallet)),
		.aircraft = view_text(id.text), .port = text_or_empty(port),
		.from = (uint64_t)from, .until = (uint64_t)until,
		.next = view_of(next.data, next.size));
}

enum perch_err perch_simulate(
	struct perch *client, struct perch_tx *tx, uint64_t *request)
{
	uint8_t bytes[PERCH_TX_BYTES_MAX];
	size_t size;
	struct hash network = dry_run_network(&client->network);
	enum perch_err err = sign_for(client, &network, tx, bytes, &size);

	return err != PERCH_OK
		       ? err
		       : ASK(EVALUATOR, SIMULATE_QUERY, SIMULATE,
				 simulate_query, .tx = view_of(bytes, size));
}

enum perch_err perch_prove_port(
	struct perch *client, const char *port, uint64_t *request)
{
	return ASK(EVALUATOR, PROOF_QUERY, PROOF, proof_query,
		.port = text_or_empty(port));
}

enum perch_err perch_prove_first(struct perch *client, const char *port,
	uint16_t count, const struct perch_hash *known, uint64_t *request)
{
	struct hash live = {{0}};

	if (known != NULL)
		memcpy(&live, known, sizeof(live));
	return ASK(EVALUATOR, FIRST_QUERY, FIRST_PROOF, first_query,
		.port = text_or_empty(port), .count = count, .known = live);
}

enum perch_err perch_prove_window(struct perch *client, const char *port,
	int64_t start, int64_t end, uint64_t *request)
{
	return ASK(EVALUATOR, WINDOW_QUERY, WINDOW_PROOF, window_query,
		.port = text_or_empty(port), .start = (uint64_t)start,
		.end = (uint64_t)end);
}

enum perch_err perch_ports(struct perch *client, uint64_t *request)
{
	return perch_ports_after(client, NULL, 0, request);
}

enum perch_err perch_ports_after(struct perch *client, const char *prefix,
	unsigned skip, uint64_t *request)
{
	return ASK(EVALUATOR, PORTS_QUERY, PORTS, ports_query, .skip = skip,
		.prefix = text_or_empty(prefix));
}

enum perch_err perch_ask_profiles(struct perch *client, const char *prefix,
	unsigned skip, uint64_t *request)
{
	return ASK(EVALUATOR, PROFILES_QUERY, PROFILES, profiles_query,
		.skip = skip, .prefix = text_or_empty(prefix));
}

enum perch_err perch_ask_names(struct perch *client,
	const struct names_query *query, uint64_t *request)
{
	return ASK(EVALUATOR, NAMES_QUERY, NAME_HINTS, names_query,
		.kind = query->kind, .typed = query->typed, .port = query->port,
		.reservation = query->reservation, .party = query->party);
}

enum perch_err perch_aircraft(
	struct perch *client, const char *aircraft, uint64_t *request)
{
	struct aircraft_id id;
	enum err err = aircraft_id_read(&id, text_or_empty(aircraft));

	if (err != ERR_OK)
		return (enum perch_err)err;
	return ASK(EVALUATOR, AIRCRAFT_QUERY, AIRCRAFT_OWNER, aircraft_query,
		.aircraft = view_text(id.text));
}

enum perch_err perch_ask_party(
	struct perch *client, const struct perch_key *key, uint64_t *request)
{
	return ASK(EVALUATOR, PARTY_QUERY, PARTY_INFO, party_query,
		.key = key == NULL ? client->pair.key : write_key(key));
}

enum perch_err perch_ask_policy(
	struct perch *client, const char *port, uint64_t *request)
{
	return ASK(EVALUATOR, POLICY_QUERY, POLICY_ANSWER, policy_query,
		.port = text_or_empty(port));
}

enum perch_err perch_ask_week(
	struct perch *client, const char *port, uint64_t *request)
{
	return ASK(EVALUATOR, WEEK_QUERY, WEEK, week_query,
		.port = text_or_empty(port));
}

enum perch_err perch_try_hours(struct perch *client,
	const struct perch_set_hours *hours, uint64_t next, uint64_t *request)
{
	return ASK(EVALUATOR, RULE_TRIAL_QUERY, RULE_TRIAL, rule_trial_query,
		.port = text_or_empty(hours->port),
		.pad = text_or_empty(hours->pad),
		.when = text_or_empty(hours->hours),
		.from = (uint64_t)hours->from, .until = (uint64_t)hours->until,
		.next = next, .is_hours = 1);
}

enum perch_err perch_try_rule(struct perch *client,
	const struct perch_set_port_rule *rule, uint64_t next,
	uint64_t *request)
{
	return ASK(EVALUATOR, RULE_TRIAL_QUERY, RULE_TRIAL, rule_trial_query,
		.port = text_or_empty(rule->port),
		.pad = text_or_empty(rule->pad),
		.when = text_or_empty(rule->when), .from = (uint64_t)rule->from,
		.until = (uint64_t)rule->until, .next = next);
}

enum perch_err perch_ask_quote(struct perch *client,
	const struct perch_key *wallet, const struct perch_tx *tx, size_t index,
	uint64_t *request)
{
	if (index >= tx->op_count)
		return PERCH_ERR_NOT_FOUND;
	return ASK(EVALUATOR, QUOTE_QUERY, QUOTE_ANSWER, quote_query,
		.wallet = view_of(wallet, wallet == NULL ? 0 : sizeof(*wallet)),
		.op.kind = tx->ops[index].kind,
		.op.body = view_of(tx->ops[index].body, tx->ops[index].size));
}

enum perch_err perch_ask_statement(struct perch *client,
	const struct perch_key *wallet, const char *port, unsigned month,
	struct perch_bytes next, uint64_t *request)
{
	return ASK(EVALUATOR, STATEMENT_QUERY, STATEMENT, statement_query,
		.wallet = view_of(wallet, wallet == NULL ? 0 : sizeof(*wallet)),
		.port = text_or_empty(port), .month = month,
		.next = view_of(next.data, next.size));
}

enum perch_err perch_ask_proposals(struct perch *client, uint64_t *request)
{
	return ASK(EVALUATOR, PROPOSALS_QUERY, PROPOSALS, proposals_query,
		.zero = 0);
}
