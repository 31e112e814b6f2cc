/* lab/naive/naive.c -- the naive contract (naive.h): expiry and
 * transactions.
 */
#include "naive.h"

#include <string.h>

#include "account.h"
#include "aircraft.h"
#include "base/check.h"
#include "change.h"
#include "check.h"
#include "day.h"
#include "decide.h"
#include "differs.h"
#include "flight.h"
#include "gen/table.h"
#include "governance.h"
#include "list.h"
#include "lock.h"
#include "outage.h"
#include "pads.h"
#include "serve.h"
#include "waiting.h"

void naive_start(struct naive *naive, const struct genesis *genesis,
	const struct state_limits *limits)
{
	memset(naive, 0, offsetof(struct naive, list));
	naive->genesis = genesis;
	naive->limits = limits;
	naive->allowed = genesis->limits;
	if (genesis->limits.reservations == 0)
		naive->allowed =
			(struct record_limits){limits->reservations_max,
				limits->ports_max, limits->operators_max};
	naive->now = genesis->time;
	naive->protocol.version =
		genesis->protocol_version > 0 ? genesis->protocol_version : 1;
	CHECK(genesis->party_count <= NAIVE_PARTIES);
	CHECK(genesis->port_count <= NAIVE_PORTS);
	memcpy(naive->parties, genesis->parties,
		genesis->party_count * sizeof(genesis->parties[0]));
	for (size_t i = 0; i < genesis->port_count; i++)
		memcpy(naive->pads[i], genesis->ports[i].pads,
			sizeof(genesis->ports[i].pads));
	memcpy(naive->locations, genesis->locations, sizeof(naive->locations));
	for (size_t i = 0; i < NAIVE_NODES; i++)
		naive->weights[i] = 1;
	naive_begin_numbers(naive, 0);
}

/* ---- changes of reservations at their deadlines ---- */

static struct naive_entry *next_due(struct naive *naive)
{
	struct naive_entry *first = NULL;

	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (naive_deadline(naive, at) <= naive->now &&
			(first == NULL || naive_is_sooner(naive, at, first)))
			first = at;
	}
	return first;
}

/* The other half of a flight ends alike, if it is in the same state. */
static void end_in_time(struct naive *naive, struct naive_entry *entry)
{
	struct naive_entry *half = naive_pair(naive, entry);
	naive_count_end(naive, entry, naive_last_state(naive, entry));
	if (entry->state == RESERVATION_HELD)
		naive_strand(naive, entry);
	if (entry->state == RESERVATION_CONFIRMED && entry->unreported)
		naive_note_left(naive, entry, naive->now);
	if (half == NULL || half->airborne ||
		half->state == RESERVATION_CLEARED) {
		naive_end(naive, entry);
		return;
	}

	naive_count_end(naive, half,
		naive_last_state(
			naive, half->state == entry->state ? entry : half));
	naive_end_flight(naive, entry);
}

static void expire(struct naive *naive, struct naive_entry *entry)
{
	time_ms until = entry->until;

	if (entry->state == RESERVATION_CONFIRMED && !entry->spared &&
		naive->now < entry->end && naive_was_hindered(naive, entry)) {
		entry->spared = true;
		if (naive_pair(naive, entry) != NULL)
			naive_pair(naive, entry)->spared = true;
		return;
	}
	if (entry->state == RESERVATION_OCCUPIED) {
		naive_outlast(naive, entry);
		return;
	}
	if (entry->emergency && entry->state == RESERVATION_CONTINGENT) {
		naive_end_emergency(naive, entry);
		return;
	}
	if (entry->state == RESERVATION_CLEARED && !entry->emergency)
		naive_set(entry, RESERVATION_CONFIRMED);
	else if (entry->airborne)
		naive_set(entry, RESERVATION_CONTINGENT);
	else {
		end_in_time(naive, entry);
		return;
	}
	entry->until = until; /* a report of the movement may be late */
}

void naive_begin(struct naive *naive, time_ms now)
{
	struct naive_entry *due;

	naive->epoch = naive_next_epoch(naive);
	if (naive->height == naive->plan.height)
		naive->plan = (struct engine_plan){0, 0};
	naive->height++;
	naive_switch_protocol(naive, now);
	naive_begin_numbers(naive, now);
	naive_outage(naive, now);
	naive->now = now;
	naive->weight_changed = false;
	naive->kind = naive->billed = naive->contested = 0;
	naive->waivable = naive->waivers = naive->disputes = 0;
	naive->actor = (struct key){{0}};
	naive->freed_count = 0;
	while ((due = next_due(naive)) != NULL)
		expire(naive, due);
	naive_update_locks(naive);
	naive_serve(naive);
}

/* ---- transactions ---- */

/* The naive contract leaves out these operations of the authority. */
const struct naive_op naive_op_register_party = {NULL},
		      naive_op_register_port = {NULL},
		      naive_op_replace_key = {NULL},
		      naive_op_reset_nodes = {NULL},
		      naive_op_set_approvals = {NULL},
		      naive_op_set_node = {NULL}, naive_op_set_port = {NULL},
		      naive_op_withdraw = {NULL};

static const struct naive_op *const kinds[OP_LAST + 1] = {
#define X(number, name) [number] = &naive_op_##name,
#include "gen/operations.def"
#undef X
};

bool naive_has(uint64_t kind)
{
	return kind <= OP_LAST && kinds[kind] != NULL &&
	       kinds[kind]->apply != NULL;
}

static bool is_in_force(const struct naive *naive, uint64_t kind)
{
	uint8_t version = naive->protocol.version;

	return naive_has(kind) && kinds[kind]->since <= version &&
	       (kinds[kind]->until == 0 || version <= kinds[kind]->until);
}

/* Return the refusal code of the whole transaction, not of its operations. */
static enum refusal check_signer(
	const struct naive *naive, const struct naive_context *context)
{
	const struct tx *tx = context->tx;

	if (context->signer == NULL)
		return REFUSAL_ROLE;
	for (size_t i = 0; i < tx->ops_count; i++) {
		uint64_t kind = tx->ops[i].kind;
		bool is_by_port = context->signer->role == ROLE_CONTROLLER;
		bool is_for_landing =
			naive->protocol.version >= 3 &&
			(kind == OP_DECLARE_EMERGENCY ||
				(is_by_port &&
					(kind == OP_CLEAR ||
						kind == OP_REVOKE ||
						kind == OP_CLOSE_PAD ||
						kind == OP_OPEN_PAD ||
						kind == OP_REPORT_WEATHER ||
						kind == OP_REPORT_UNUSABLE)));

		if (!context->signer->up && !is_for_landing &&
			!(is_in_force(naive, kind) &&
				kinds[kind]->when_suspended))
			return REFUSAL_SUSPENDED;
	}
	return REFUSAL_GRANTED;
}

static enum refusal run_op(
	struct naive *naive, const struct naive_context *context)
{
	uint64_t kind = context->tx->ops[context->index].kind;

	if (!is_in_force(naive, kind))
		return REFUSAL_MALFORMED;
	if ((kinds[kind]->roles >> context->signer->role & 1) == 0)
		return REFUSAL_ROLE;
	const struct naive_device *device =
		naive_device(naive, &context->tx->wallet);
	if (device != NULL && (kinds[kind]->devices >> device->role & 1) == 0)
		return REFUSAL_DEVICE_ROLE;
	if (naive_misspells_aircraft(kind, context->body))
		return REFUSAL_AIRCRAFT_ID;

	naive->kind = kind;
	naive->actor = context->signer->key;
	naive->is_bidding = false;

	enum refusal code = kinds[kind]->apply(naive, context);
	naive->other_half.end = 0;
	if (code == REFUSAL_GRANTED)
		naive_update_locks(naive);
	return code;
}

bool naive_run(struct naive *naive, const struct tx_view *tx, uint16_t tx_index,
	const struct receipt *receipt)
{
	static struct naive before;
	enum refusal codes[TX_OPS_MAX];
	struct naive_context context = {
		.tx = &tx->body,
		.tx_index = tx_index,
		.signer = naive_signer(naive, &tx->body.wallet),
	};
	enum refusal code = check_signer(naive, &context);
	size_t count = code == REFUSAL_GRANTED ? tx->body.ops_count : 0;

	if (naive_differs(naive, "transaction", 1,
		    hash_equal(&tx->hash, &receipt->tx)) ||
		naive_differs(naive, "code", code, receipt->code) ||
		naive_differs(naive, "operations", count, receipt->ops_count))
		return false;

	/* The waiting list is served only from this operation on. */
	size_t served_from = 0;
	for (size_t i = 0; i < count && tx->body.mode == TX_MODE_ALL; i++) {
		if (naive->protocol.version >= 2 ||
			tx->body.ops[i].kind == OP_JOIN)
			served_from = i;
	}

	if (count > 0)
		naive_serve_before(naive, &tx->body);
	naive_copy(&before, naive);

	for (size_t i = 0; i < count; i++) {
		context.index = i;
		context.body = tx->body.ops[i].body;
		if (i == 0 || i > served_from)
			naive->freed_count = 0;
		naive->verdict = (struct naive_verdict){.unknown = ""};
		naive->is_later_op = i > 0;
		code = run_op(naive, &context);
		codes[i] = code;
		if (code == receipt->ops[i].code &&
			!naive_details_equal(
				naive, context.signer, &receipt->ops[i]))
			return false;
		if (naive->undo != NULL)
			naive_copy(naive, naive->undo);
		if (code == REFUSAL_GRANTED) {
			naive_op_done(
				naive, &tx->body.ops[i], &context.signer->key);
			if (i >= served_from)
				naive_serve(naive);
		} else if (tx->body.mode == TX_MODE_ALL) {
			naive_copy(naive, &before);
			for (size_t k = 0; k < count; k++)
				codes[k] = k == i ? code : REFUSAL_ROLLED_BACK;
			break;
		}
	}
	return naive_codes_equal(naive, codes, receipt);
}
