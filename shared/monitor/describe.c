/* monitor/describe.c -- blocks, transactions, reservations and nodes as
 * JSON.
 */
#include "monitor/describe.h"

#include <stdio.h>
#include <string.h>

#include "client/convert.h"
#include "config/engine_names.h"
#include "contract/contract.h"
#include "monitor/engine.h"

void describe_text(struct json *json, const char *name, const char *text)
{
	if (text == NULL || text[0] == '\0')
		json_null(json, name);
	else
		json_text(json, name, text);
}

void describe_hash(
	struct json *json, const char *name, const struct perch_hash *hash)
{
	json_hex(json, name, view_of(hash, sizeof(*hash)));
}

static void put_id(
	struct json *json, const char *name, const struct perch_id *id)
{
	json_hex(json, name, view_of(id, sizeof(*id)));
}

/* Add a party or node as two fields: its key, and its name or null. */
static void put_party(struct json *json, const struct monitor *monitor,
	const char *key_field, const char *name_field,
	const struct perch_key *key)
{
	char room[PERCH_NAME_MAX + 1];
	json_hex(json, key_field, view_of(key, sizeof(*key)));
	describe_text(json, name_field, monitor_name(monitor, key, room));
}

void describe_block(struct json *json, const struct monitor *monitor,
	const struct perch_block *block, size_t granted, size_t refused)
{
	json_text(
		json, "chain", model_chain_name(&monitor->model, block->chain));
	json_number(json, "height", (int64_t)block->height);
	describe_hash(json, "hash", &block->hash);
	describe_hash(json, "parent", &block->parent);
	json_number(json, "time", block->time);
	put_party(json, monitor, "proposer", "proposer_name", &block->proposer);
	describe_hash(json, "state_root", &block->state_root);
	json_number(json, "txs", (int64_t)block->tx_count);
	json_number(json, "granted", (int64_t)granted);
	json_number(json, "refused", (int64_t)refused);
}

static const char *kind_word(unsigned kind)
{
	const struct op_kind *found = op_find(perch_op_newest(kind));
	if (kind == 0)
		return "time";
	return found == NULL ? "unknown" : found->name;
}

/* ---- transactions ---- */

static void put_slot(struct json *json, const char *port, const char *pad,
	int64_t start, int64_t end)
{
	if (port != NULL)
		json_text(json, "port", port);
	json_text(json, "pad", pad);
	json_number(json, "start", start);
	json_number(json, "end", end);
}

/* Add the reservations that are in the way, and the next free slots. */
static void put_conflicts(
	struct json *json, const struct perch_outcome *outcome)
{
	json_array(json, "conflicts");
	for (size_t i = 0; i < outcome->conflicts_count; i++) {
		const struct perch_conflict *conflict = &outcome->conflicts[i];
		json_object(json, NULL);
		put_id(json, "reservation", &conflict->reservation);
		put_slot(json, NULL, conflict->pad, conflict->start,
			conflict->end);
		json_text(json, "state", perch_state_name(conflict->state));
		describe_text(json, "operator", conflict->operator_name);
		json_end(json);
	}
	json_end(json);

	json_array(json, "free");
	for (size_t i = 0; i < outcome->free_count; i++) {
		const struct perch_slot *slot = &outcome->free[i];
		json_object(json, NULL);
		put_slot(json, NULL, slot->pad, slot->start, slot->end);
		json_end(json);
	}
	json_end(json);
}

bool describe_contradicts(const struct perch_outcome *outcome)
{
	return outcome->has_fact && outcome->has_reservation &&
	       outcome->state == PERCH_NONE;
}

void describe_outcome(struct json *json, const struct perch_outcome *outcome)
{
	json_text(json, "code", perch_refusal_name(outcome->code));
	if (outcome->has_slot)
		put_slot(json, outcome->port, outcome->pad, outcome->start,
			outcome->end);
	if (outcome->has_slot && outcome->state != 0)
		json_text(json, "state", perch_state_name(outcome->state));

	if (outcome->has_fact) {
		json_text(json, "port", outcome->port);
		json_text(json, "pad", outcome->pad);
		json_bool(json, "incursion", outcome->incursion);
	}
	if (describe_contradicts(outcome))
		put_id(json, "contradicts", &outcome->reservation);

	if (outcome->until != 0)
		json_number(json, "until", outcome->until);
	if (outcome->displaced != 0)
		json_number(json, "displaced", outcome->displaced);
	if (outcome->has_quota) {
		json_number(json, "quota", outcome->quota);
		json_number(json, "used", outcome->used);
	}

	describe_policy_outcome(json, outcome);
	if (outcome->conflicts_count > 0 || outcome->free_count > 0)
		put_conflicts(json, outcome);
}

/* Add which part of a port's policy an operation sets, if it sets one. */
static void put_policy_op(struct json *json, const struct perch_op *op)
{
	bool is_rule = op->kind == PERCH_OP_SET_PORT_RULE;
	bool is_hours = op->kind == PERCH_OP_SET_HOURS;
	bool is_clause = is_rule || is_hours || op->kind == PERCH_OP_SET_PRICE;

	if (is_clause || op->kind == PERCH_OP_SET_LOCAL_TIME ||
		op->kind == PERCH_OP_SET_HOLIDAYS ||
		op->kind == PERCH_OP_SET_LOCATION ||
		op->kind == PERCH_OP_REPORT_WEATHER ||
		op->kind == PERCH_OP_REPORT_WEATHER_BY_HAND)
		json_text(json, "port", op->port);
	if (is_clause) {
		json_text(json, "name", op->name);
		json_text(json, "expression",
			is_rule    ? op->when
			: is_hours ? op->hours
				   : op->formula);
	}
}

unsigned describe_restriction_number(
	const struct perch_op *op, const struct perch_outcome *outcome)
{
	if (outcome->has_stop)
		return outcome->stop.number;
	return outcome->has_closure ? outcome->closure.number : op->number;
}

void describe_restriction(struct json *json, const struct perch_op *op,
	const struct perch_outcome *outcome)
{
	unsigned number = describe_restriction_number(op, outcome);

	if (number == 0)
		return;
	json_number(json, "number", number);
	if (op->reason[0] != '\0')
		json_text(json, "reason", op->reason);
	if (op->kind == PERCH_OP_RELEASE_STOP)
		json_bool(json, "override", op->override);
}

const char *describe_aircraft(
	const struct perch_op *op, const struct perch_outcome *outcome)
{
	return op->aircraft[0] == '\0' && outcome->has_fact ? outcome->aircraft
							    : op->aircraft;
}

static void put_report(struct json *json, const struct perch_op *op)
{
	if (op->kind == PERCH_OP_DEPARTED || op->kind == PERCH_OP_LANDED ||
		op->kind == PERCH_OP_UNUSED)
		json_number(json, "lock", op->lock);
	if (op->kind == PERCH_OP_LANDED)
		json_bool(json, "identified", op->identified);
}

static void put_op(struct json *json, const struct perch_op *op,
	const struct perch_outcome *outcome)
{
	json_object(json, NULL);
	json_text(json, "kind", kind_word(op->kind));

	if (outcome->has_reservation && !describe_contradicts(outcome))
		put_id(json, "reservation", &outcome->reservation);
	else if (op->has_reservation)
		put_id(json, "reservation", &op->reservation);
	else
		json_null(json, "reservation");

	describe_outcome(json, outcome);
	if (!outcome->has_slot && op->end > 0) {
		put_slot(json, op->port, op->pad, op->start, op->end);
	} else if (describe_restriction_number(op, outcome) != 0 ||
		   op->kind == PERCH_OP_SET_PAD_POSITION) {
		json_text(json, "port", op->port);
		json_text(json, "pad", op->pad);
	}
	describe_restriction(json, op, outcome);
	put_policy_op(json, op);
	if (op->kind == PERCH_OP_DESCRIBE_PORT)
		json_text(json, "port", op->port);
	put_report(json, op);
	if (describe_aircraft(op, outcome)[0] != '\0')
		json_text(json, "aircraft", describe_aircraft(op, outcome));
	json_end(json);
}

bool describe_tx(struct json *json, const struct monitor *monitor,
	const struct perch_block *block, size_t index)
{
	struct perch_block_tx tx;
	struct perch_op op;
	struct perch_outcome outcome;
	char label[MONITOR_LABEL_SIZE];

	if (!perch_block_tx_at(block, index, &tx))
		return false;

	put_id(json, "id", &tx.id);
	describe_hash(json, "hash", &tx.hash);
	put_party(json, monitor, "wallet", "operator", &tx.wallet);
	describe_text(
		json, "device", monitor_device(monitor, &tx.wallet, label));
	json_text(json, "mode", tx.mode == PERCH_ALL ? "all" : "each");
	json_text(json, "code", perch_refusal_name(tx.code));

	json_array(json, "ops");
	for (size_t i = 0; perch_block_op_at(block, index, i, &op, &outcome);
		i++)
		put_op(json, &op, &outcome);
	json_end(json);
	return true;
}

/* ---- reservations ---- */

bool describe_is_parked(const struct perch_reservation *reservation)
{
	return reservation->state == PERCH_OCCUPIED && reservation->until != 0;
}

bool describe_is_ended(const struct perch_reservation *reservation)
{
	return reservation->movement == PERCH_ARRIVAL &&
	       (reservation->flags & PERCH_PRESUMED) != 0;
}

void describe_reservation(struct json *json, const struct monitor *monitor,
	const struct perch_reservation *reservation)
{
	static const char *const movements[] = {"any", "departure", "arrival"};

	put_id(json, "reservation", &reservation->id);
	put_slot(json, reservation->port, reservation->pad, reservation->start,
		reservation->end);
	json_text(json, "state", perch_state_name(reservation->state));
	put_party(json, monitor, "wallet", "operator",
		&reservation->operator_key);
	describe_text(json, "aircraft", reservation->aircraft);

	json_number(json, "version", reservation->version);
	json_text(json, "movement",
		movements[reservation->movement < 3 ? reservation->movement
						    : 0]);
	if (reservation->has_pair)
		put_id(json, "pair", &reservation->pair);
	else
		json_null(json, "pair");

	json_number(json, "tier", reservation->tier);
	json_number(json, "until", reservation->until);
	json_number(json, "asked", reservation->asked);
	json_number(json, "nonce", (int64_t)reservation->nonce);
	json_bool(json, "airborne", reservation->flags & PERCH_AIRBORNE);
	json_bool(json, "on_pad", reservation->flags & PERCH_ON_PAD);
	json_bool(json, "parked", describe_is_parked(reservation));
	json_bool(json, "disputed", reservation->flags & PERCH_DISPUTED);
	json_bool(json, "presumed", reservation->flags & PERCH_PRESUMED);
	json_bool(json, "delayed", reservation->flags & PERCH_DELAYED);
	json_bool(json, "stranded", reservation->flags & PERCH_STRANDED);
	json_bool(json, "unreported", reservation->flags & PERCH_UNREPORTED);
	json_bool(json, "seen", reservation->flags & PERCH_SEEN);
	json_bool(json, "emergency", reservation->flags & PERCH_EMERGENCY);
	json_bool(json, "insists", reservation->flags & PERCH_INSISTS);
	json_bool(
		json, "unidentified", reservation->flags & PERCH_UNIDENTIFIED);
	json_bool(json, "went_around", reservation->flags & PERCH_WENT_AROUND);
	describe_terms(json, reservation);
}

void change_of(
	struct reservation_change *out, const struct transition *transition)
{
	out->from = transition->from;
	out->to = transition->to;
	out->cause = transition->cause;
	record_reservation_export(&out->reservation, &transition->record);
}

void describe_change(struct json *json, const struct monitor *monitor,
	const struct reservation_change *change)
{
	json_text(json, "from", perch_state_name((unsigned)change->from));
	json_text(json, "to", perch_state_name((unsigned)change->to));
	json_text(json, "cause", kind_word(change->cause));
	describe_reservation(json, monitor, &change->reservation);
}

void describe_transition(struct json *json, const struct monitor *monitor,
	const struct transition *transition)
{
	struct reservation_change change;

	change_of(&change, transition);
	describe_change(json, monitor, &change);
}

/* ---- nodes ---- */

const char *happening_name(enum happening_kind kind)
{
	static const char *const names[] = {
		"fork", "reorganisation", "node", "role", "engine"};
	return names[kind];
}

const char *happening_text(char room[HAPPENING_TEXT_SIZE],
	const struct model *model, const struct happening *happening)
{
	const struct happening *h = happening;
	char hash[7], other[7];

	perch_hex(hash, &h->hash, 3);
	perch_hex(other, &h->other, 3);

	switch (h->kind) {
	case HAPPENED_FORK:
		snprintf(room, HAPPENING_TEXT_SIZE,
			"%s: fork at %llu, %s has %.5s beside %.5s",
			model_chain_name(model, h->chain),
			(unsigned long long)h->height, h->node, hash, other);
		break;
	case HAPPENED_REORGANISATION:
		snprintf(room, HAPPENING_TEXT_SIZE,
			"%s: %s reverted %llu block%s above %llu, %.5s is now "
			"%.5s",
			model_chain_name(model, h->chain), h->node,
			(unsigned long long)h->depth, h->depth == 1 ? "" : "s",
			(unsigned long long)h->height, other, hash);
		break;
	case HAPPENED_NODE:
		snprintf(room, HAPPENING_TEXT_SIZE, "%s is %s", h->node,
			h->up ? "up" : "down");
		break;
	case HAPPENED_ROLE:
		snprintf(room, HAPPENING_TEXT_SIZE, "%s is %s of term %llu",
			h->node, model_role(h->role),
			(unsigned long long)h->term);
		break;
	case HAPPENED_ENGINE:
		snprintf(room, HAPPENING_TEXT_SIZE,
			"%s makes the blocks from %llu on",
			engine_name(h->engine), (unsigned long long)h->height);
		break;
	}
	return room;
}

void describe_happening(struct json *json, const struct model *model,
	const struct happening *happening)
{
	if (happening->kind != HAPPENED_ENGINE)
		json_text(json, "node", happening->node);

	switch (happening->kind) {
	case HAPPENED_FORK:
		json_text(json, "chain",
			model_chain_name(model, happening->chain));
		json_number(json, "height", (int64_t)happening->height);
		describe_hash(json, "hash", &happening->hash);
		describe_hash(json, "beside", &happening->other);
		break;
	case HAPPENED_REORGANISATION:
		json_text(json, "chain",
			model_chain_name(model, happening->chain));
		json_number(json, "above", (int64_t)happening->height);
		json_number(json, "depth", (int64_t)happening->depth);
		describe_hash(json, "left", &happening->other);
		describe_hash(json, "joined", &happening->hash);
		break;
	case HAPPENED_NODE:
		json_bool(json, "up", happening->up);
		json_text(json, "why", happening->why);
		break;
	case HAPPENED_ROLE:
		json_text(json, "role", model_role(happening->role));
		json_number(json, "term", (int64_t)happening->term);
		break;
	case HAPPENED_ENGINE:
		json_text(json, "chain",
			model_chain_name(model, happening->chain));
		json_text(json, "engine", engine_name(happening->engine));
		json_number(json, "from", (int64_t)happening->height);
		break;
	}

	json_number(json, "time", happening->time);
}

void describe_chain(struct json *json, const struct model *model,
	unsigned chain, const struct observed_chain *observed_chain)
{
	json_text(json, "chain", model_chain_name(model, chain));
	json_text(json, "engine",
		engine_name(observed_chain_engine(observed_chain, chain).now));
	json_number(json, "height", (int64_t)observed_chain->height);
	describe_hash(json, "hash", &observed_chain->hash);
	json_number(
		json, "final_height", (int64_t)observed_chain->final_height);
	describe_hash(json, "final_hash", &observed_chain->final_hash);
	describe_hash(json, "state_root", &observed_chain->state_root);

	json_object(json, "numbers");
	for (size_t i = 0; i < observed_chain->number_count; i++)
		json_number(json, observed_chain->numbers[i].name,
			(int64_t)observed_chain->numbers[i].value);
	json_end(json);

	json_number(json, "reorganisations",
		(int64_t)observed_chain->reorganisations);
	json_number(json, "deepest", (int64_t)observed_chain->deepest);
}
