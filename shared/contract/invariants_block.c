/* contract/invariants_block.c -- checks a block for what must never happen.
 *
 * The checks cover the block's operations and receipts, and its transitions:
 * the changes of reservations' states.
 */
#include <string.h>

#include "contract/booking/transitions.h"
#include "contract/booking/unpaired_leg.h"
#include "contract/invariants.h"
#include "contract/keys.h"
#include "contract/state/aircraft.h"
#include "contract/state/pad.h"
#include "contract/state/port.h"
#include "contract/state/timetable.h"
#include "gen/table.h"
#include "wire/aircraft_id.h"

struct block_check {
	struct recent_events *recent;
	const struct state *state;
	const struct transitions *transitions;
	struct violation *found;
	time_ms time;
	size_t tx_index;
	/* The block has close_pad, grant_tier, set_party, or an operation that
	 * replaces or removes keys. This rules out some checks that use the
	 * state after the block. A go_around or an emergency may exceed the
	 * quota, too. */
	bool closes_pads, grants_tiers, exceeds_quotas, drops_keys;
	/* The same for the aircraft that it registers or lends, by their hash.
	 */
	bool changes_hands[RECENT_EVENTS_MAX];
};

/* ---- recent movements and requests ---- */

static size_t slot_of(const void *bytes)
{
	uint64_t number;

	memcpy(&number, bytes, sizeof(number));
	return (size_t)(number % RECENT_EVENTS_MAX);
}

static size_t slot_of_aircraft(struct view serial)
{
	struct hash hash = hash_bytes(serial);

	return slot_of(&hash);
}

/* Return when this port has last reported a movement of the aircraft. */
static uint64_t *last_movement(
	const struct block_check *check, struct view port, struct view aircraft)
{
	struct recent_events *recent = check->recent;
	char text[2 * (NAME_BYTES_MAX + 1)] = "";
	uint64_t key;

	memcpy(text, aircraft.data, aircraft.size);
	memcpy(text + NAME_BYTES_MAX + 1, port.data, port.size);
	struct hash hash = hash_bytes(view_of(text, sizeof(text)));
	size_t slot = slot_of(&hash);
	memcpy(&key, &hash, sizeof(key));
	if (recent->movements[slot].aircraft != key) {
		recent->movements[slot].aircraft = key;
		recent->movements[slot].moved = 0;
	}
	return &recent->movements[slot].moved;
}

/* ---- checks of operations ---- */

/* The ledger numbers a request itself, so its nonce is stored as 0: unknown.
 * Before protocol version 3, the operation has the nonce. */
static void store_request(struct block_check *check, const struct op *op)
{
	struct op_request_clearance_v2 old;
	struct id id;

	if (!op_read_reservation(op, &id))
		return;
	bool has_nonce =
		op->kind == OP_REQUEST_CLEARANCE_V2 &&
		op_request_clearance_v2_decode(&old, op->body) == ERR_OK;

	size_t slot = slot_of(&id);
	check->recent->requests[slot].reservation = id;
	check->recent->requests[slot].nonce = has_nonce ? old.nonce : 0;
	check->recent->requests[slot].asked = check->recent->op_count;
	check->recent->requests[slot].used = false;
}

/* The clearance of a take-off voids the request to land that was made before
 * it. */
static void void_landing_request(struct block_check *check)
{
	for (size_t i = 0; i < check->transitions->count; i++) {
		const struct transition *transition =
			&check->transitions->items[i];
		struct view pair = transition->record.pair;

		if (transition->tx_index != check->tx_index ||
			transition->to != RESERVATION_CLEARED ||
			transition->record.movement != MOVEMENT_DEPARTURE ||
			pair.size != ID_SIZE)
			continue;
		size_t slot = slot_of(pair.data);
		struct view id = view_of(
			&check->recent->requests[slot].reservation, ID_SIZE);
		if (view_equal(id, pair))
			check->recent->requests[slot].used = true;
	}
}

/* The request of an emergency stays open, so it can have several clearances. */
static bool answers_emergency(
	const struct block_check *check, const struct id *id)
{
	for (size_t i = 0; i < check->transitions->count; i++) {
		const struct transition *transition =
			&check->transitions->items[i];

		if (transition->tx_index == check->tx_index &&
			transition->cause == OP_CLEAR &&
			id_equal(&transition->record.id, id) &&
			(transition->record.flags & RECORD_EMERGENCY) != 0)
			return true;
	}
	return check->transitions->lost > 0;
}

static bool violation_in_clear(
	struct block_check *check, struct view body, struct view details)
{
	struct detail_clearance detail;
	struct aircraft_id on_pad;
	struct op_clear op;

	if (op_clear_decode(&op, body) != ERR_OK ||
		detail_clearance_decode(&detail, details) != ERR_OK)
		return violation_report(check->found, 12, NULL);
	time_ms age = check->time - (time_ms)op.measured;
	bool empty = op.pad_state == 1, occupied = op.pad_state == 2;
	if (age > 5000 || age < -5000 ||
		(op.movement == MOVEMENT_ARRIVAL ? !empty : !occupied) ||
		(op.movement == MOVEMENT_DEPARTURE &&
			!view_equal(aircraft_id_or_text(&on_pad, op.on_pad),
				detail.aircraft)))
		return violation_report(check->found, 3, &op.reservation);
	if (op.movement == MOVEMENT_DEPARTURE)
		void_landing_request(check);

	if (answers_emergency(check, &op.reservation))
		return false;

	size_t slot = slot_of(&op.reservation);
	if (!id_equal(&check->recent->requests[slot].reservation,
		    &op.reservation))
		return false; /* unchecked: the request is no longer stored */
	uint64_t nonce = check->recent->requests[slot].nonce;
	if ((nonce != 0 && nonce != op.nonce) ||
		check->recent->requests[slot].used ||
		check->recent->requests[slot].asked <
			*last_movement(check, detail.port, detail.aircraft))
		return violation_report(check->found, 5, &op.reservation);
	check->recent->requests[slot].used = true;
	return false;
}

/* True if this change of state used a clearance that was valid at `time`. It
 * may have lapsed before the movement was reported. */
static bool uses_clearance(const struct transition *transition, uint64_t time)
{
	return transition->from == RESERVATION_CLEARED ||
	       ((transition->from == RESERVATION_CONFIRMED ||
			transition->from == RESERVATION_CONTINGENT) &&
		       time < transition->record.until);
}

/* Return the change of state by which this transaction used a clearance for a
 * movement at `time`, or NULL. */
static const struct transition *find_used_clearance(
	const struct block_check *check, struct view reservation, uint8_t cause,
	uint64_t time)
{
	for (size_t i = 0; i < check->transitions->count; i++) {
		const struct transition *transition =
			&check->transitions->items[i];

		if (transition->tx_index == check->tx_index &&
			transition->cause == cause &&
			uses_clearance(transition, time) &&
			view_equal(view_of(&transition->record.id, ID_SIZE),
				reservation))
			return transition;
	}
	return NULL;
}

static bool violation_in_fact_v2(
	struct block_check *check, const struct op *op, struct view details)
{
	struct op_departed_v2 fact; /* op_landed_v2 has the same fields */
	struct detail_fact detail;
	struct aircraft_id id;

	if (op_departed_v2_decode(&fact, op->body) != ERR_OK ||
		detail_fact_decode(&detail, details) != ERR_OK)
		return violation_report(check->found, 12, NULL);
	fact.aircraft = aircraft_id_or_text(&id, fact.aircraft);
	if (detail.incursion != 0) {
		if (detail.blocked == 0)
			return violation_report(check->found, 4, NULL);
	} else if (check->transitions->lost == 0) {
		const struct transition *transition = find_used_clearance(
			check, fact.reservation, (uint8_t)op->kind, fact.time);
		if (transition == NULL ||
			!view_equal(
				transition->record.aircraft, fact.aircraft) ||
			!view_equal(transition->record.pad, fact.pad) ||
			!view_equal(transition->record.port, fact.port))
			return violation_report(check->found, 4, NULL);
	}
	if (fact.aircraft.size > 0)
		*last_movement(check, fact.port, fact.aircraft) =
			check->recent->op_count;
	return false;
}

/* A take-off, or a landing that is identified, voids the aircraft's requests.
 * invariants_pads.c checks the report against its lock. */
static void store_movement(
	struct block_check *check, const struct op *op, struct view details)
{
	struct detail_fact detail;
	struct op_landed landed;

	if (op->kind == OP_LANDED &&
		op_landed_decode(&landed, op->body) == ERR_OK &&
		landed.identified == 0)
		return;
	if (detail_fact_decode(&detail, details) == ERR_OK &&
		detail.aircraft.size > 0)
		*last_movement(check, detail.port, detail.aircraft) =
			check->recent->op_count;
}

/* Return the own key of the party for which a key has signed. The block may
 * have removed that device since. */
static struct key party_key_of(
	const struct state *state, const struct key *wallet)
{
	uint32_t party;

	return state_key(state, wallet, &party, NULL)
		       ? state_party_key(state, party)
		       : *wallet;
}

/* Return a mask of the signer's possible roles; 0: the key is unknown. If this
 * block replaced or removed keys, the state after it may not have the signer's
 * key any more, or have it for another party. Then any role is allowed. */
static uint64_t roles_of(
	const struct block_check *check, const struct key *wallet)
{
	struct record_party party;
	struct record_node node;

	if (check->drops_keys)
		return UINT64_MAX;
	if (state_party(check->state, wallet, &party))
		return UINT64_C(1) << party.role;
	if (state_node(check->state, wallet, &node))
		return UINT64_C(1) << ROLE_NODE;
	return 0;
}

static bool violation_in_op(struct block_check *check, const struct op *op,
	uint64_t roles, const struct op_receipt *receipt)
{
	const struct op_kind *kind = op_find(op->kind);

	check->recent->op_count++;
	if (receipt->code != REFUSAL_GRANTED)
		return false;
	if (kind == NULL || (kind->roles & roles) == 0)
		return violation_report(check->found, 12, NULL);
	switch (op->kind) {
	case OP_REQUEST_CLEARANCE:
	case OP_REQUEST_CLEARANCE_V2:
		store_request(check, op);
		return false;
	case OP_CLEAR:
		return violation_in_clear(check, op->body, receipt->details);
	case OP_DEPARTED:
	case OP_LANDED:
		store_movement(check, op, receipt->details);
		return false;
	case OP_DEPARTED_V2:
	case OP_LANDED_V2:
		return violation_in_fact_v2(check, op, receipt->details);
	default:
		return false;
	}
}

/* A port that reports a landing or an empty pad may change reservations there.
 * At another port, it may only mark a landing place as disputed. */
static bool violation_in_reports(
	struct block_check *check, const struct key *wallet)
{
	for (size_t i = 0; i < check->transitions->count; i++) {
		const struct transition *transition =
			&check->transitions->items[i];
		uint32_t port;

		if (transition->tx_index == check->tx_index &&
			(transition->cause == OP_LANDED ||
				transition->cause == OP_LANDED_V2 ||
				transition->cause == OP_VACATED ||
				transition->cause == OP_VACATED_V2) &&
			!check->drops_keys &&
			(transition->from != transition->to ||
				(transition->record.flags & RECORD_DISPUTED) ==
					0) &&
			port_find(
				check->state, transition->record.port, &port) &&
			!key_equal(
				&check->state->ports[port].controller, wallet))
			return violation_report(
				check->found, 8, &transition->record.id);
	}
	return false;
}

static bool violation_in_tx(struct block_check *check,
	const struct block_ref *block, struct view bytes,
	struct view receipt_bytes)
{
	struct receipt receipt;
	struct record_executed_tx executed;
	struct tx_view tx;

	if (tx_open(&tx, bytes) != ERR_OK ||
		receipt_decode(&receipt, receipt_bytes) != ERR_OK)
		return violation_report(check->found, 12, NULL);
	if (!state_executed_tx(
		    check->state, &tx.body.wallet, &tx.body.id, &executed) ||
		executed.height != block->header.height ||
		executed.index != check->tx_index ||
		!hash_equal(&executed.tx, &tx.hash))
		return violation_report(check->found, 15, &tx.body.id);
	if (receipt.code != REFUSAL_GRANTED)
		return false;
	struct key signer = party_key_of(check->state, &tx.body.wallet);
	if (violation_in_reports(check, &signer))
		return true;
	uint64_t roles = roles_of(check, &signer);
	if (roles == 0)
		return violation_report(check->found, 12, &tx.body.id);
	for (size_t i = 0; i < receipt.ops_count; i++) {
		if (violation_in_op(
			    check, &tx.body.ops[i], roles, &receipt.ops[i]))
			return true;
	}
	return false;
}

/* ---- checks of reservations that changed ---- */

/* True if the reservation changes its state again in this block, in a
 * transition at position `from` or later. */
static bool changes_again(
	const struct block_check *check, size_t from, struct view id)
{
	for (size_t i = from; i < check->transitions->count; i++) {
		if (view_equal(view_of(&check->transitions->items[i].record.id,
				       ID_SIZE),
			    id))
			return true;
	}
	return false;
}

/* True if a reservation was displaced rightly: by a new one of a higher tier,
 * in the same transaction, and while its own aircraft was not in the air. */
static bool is_valid_displacement(
	const struct block_check *check, const struct transition *transition)
{
	for (size_t i = 0; i < check->transitions->count; i++) {
		const struct transition *other = &check->transitions->items[i];

		if (other->tx_index == transition->tx_index &&
			other->cause == OP_RESERVE &&
			other->from == RESERVATION_NONE &&
			other->record.tier > transition->record.tier)
			return transition->cause == OP_RESERVE &&
			       (transition->record.flags & RECORD_AIRBORNE) ==
				       0;
	}
	return false;
}

/* True if the landing of a cleared departure is confirmed and its pad is open,
 * or if other changes in this block prevent the check. */
static bool has_destination(const struct block_check *check, size_t index,
	const struct transition *transition)
{
	const struct state *state = check->state;
	struct id id;

	if (transition->record.pair.size != ID_SIZE ||
		transition->record.movement != MOVEMENT_DEPARTURE ||
		check->closes_pads || check->transitions->lost > 0 ||
		changes_again(check, index + 1, transition->record.pair))
		return true;
	memcpy(&id, transition->record.pair.data, ID_SIZE);
	uint32_t half = reservation_find(state, &id);
	if (half == TABLE_NONE)
		return false;
	const struct reservation *landing = reservation_at(state, half);
	const struct pad *pad = &state->ports[landing->port].pads[landing->pad];
	/* The landing must be CONFIRMED, even if the aircraft took off in this
	 * block: a take-off does not change its state. */
	return (landing->state == RESERVATION_CONFIRMED) &&
	       pad_is_open(pad, landing->start, landing->end);
}

static bool violation_in_new(
	const struct block_check *check, const struct transition *transition)
{
	const struct record_reservation *record = &transition->record;
	const struct key *owner = &record->operator_key;
	struct record_party party;
	struct window where;

	if (window_find_pad(check->state, record->port, record->pad, &where) !=
		REFUSAL_GRANTED)
		return violation_report(check->found, 12, &record->id);
	const struct pad *pad =
		&check->state->ports[where.port].pads[where.pad];
	if (!check->closes_pads && transition->to != RESERVATION_WAITLISTED &&
		!pad_is_open(pad, (time_ms)record->start, (time_ms)record->end))
		return violation_report(check->found, 9, &record->id);
	if (check->drops_keys)
		return false;
	if (!state_party(check->state, owner, &party))
		return violation_report(check->found, 12, &record->id);
	if (!check->exceeds_quotas && party.live > party.quota)
		return violation_report(check->found, 17, &record->id);
	return !check->grants_tiers && record->tier > party.tier &&
	       violation_report(check->found, 10, &record->id);
}

/* True if the state has an aircraft in the air for this record's operator. */
static bool has_flight(
	const struct state *state, const struct record_reservation *record)
{
	uint32_t party = table_find(&state->parties, &record->operator_key);
	uint32_t at = aircraft_first(state, record->aircraft);

	for (; at != TABLE_NONE;
		at = reservation_at(state, at)->aircraft_next) {
		const struct reservation *one = reservation_at(state, at);

		if (one->party == party &&
			(one->flags & (FLAG_AIRBORNE | FLAG_UNREPORTED)) != 0)
			return true;
	}

	return party != TABLE_NONE &&
	       unpaired_leg_exists_for(state, UNPAIRED_DEPARTURE, party,
		       record->aircraft, 0, INT64_MAX);
}

/* True if a transition can be the landing of an aircraft that had left with
 * this operator. Later in the block, the ledger can forget that flight: by a
 * change of the aircraft's reservations, or to make room for another take-off.
 */
static bool may_be_way_down(const struct block_check *check, size_t index)
{
	const struct transitions *transitions = check->transitions;
	const struct record_reservation *record =
		&transitions->items[index].record;

	if (record->movement != MOVEMENT_ARRIVAL || record->pair.size > 0 ||
		(time_ms)record->start > check->time + 3 * 3600000)
		return false;

	for (size_t i = index + 1; i < transitions->count; i++) {
		const struct transition *later = &transitions->items[i];

		if (later->from != RESERVATION_NONE &&
			key_equal(&later->record.operator_key,
				&record->operator_key) &&
			(later->cause == OP_DEPARTED ||
				later->cause == OP_DEPARTED_V2 ||
				view_equal(later->record.aircraft,
					record->aircraft)))
			return true;
	}
	return transitions->lost > 0 || has_flight(check->state, record);
}

/* True if a reservation got its pad or its aircraft in this transition, and
 * another operator has registered the aircraft and has not lent it to this one.
 */
static bool takes_aircraft(const struct block_check *check, size_t index)
{
	const struct transition *transition = &check->transitions->items[index];
	const struct state *state = check->state;
	struct view serial = transition->record.aircraft;

	return (transition->from == RESERVATION_NONE ||
		       transition->from == RESERVATION_WAITLISTED ||
		       transition->cause == OP_REASSIGN) &&
	       transition->to < RESERVATION_WAITLISTED && !check->drops_keys &&
	       aircraft_registrant(state, serial) != TABLE_NONE &&
	       !state_aircraft_is_usable(
		       state, serial, &transition->record.operator_key) &&
	       !check->changes_hands[slot_of_aircraft(serial)] &&
	       !may_be_way_down(check, index);
}

/* True if people may end the landing place of an aircraft in the air: another
 * port reports that it has landed there, or its window ended an hour ago. */
static bool may_end_in_flight(
	const struct block_check *check, const struct transition *transition)
{
	if ((time_ms)transition->record.end + 3600000 <= check->time)
		return transition->cause == OP_CANCEL ||
		       transition->cause == OP_REVOKE;
	return transition->cause == OP_CANCEL &&
	       (transition->record.flags & RECORD_DISPUTED) != 0;
}

static bool violation_in_transition(
	const struct block_check *check, size_t index)
{
	const struct transition *transition = &check->transitions->items[index];
	const struct record_reservation *record = &transition->record;
	const struct id *id = &record->id;

	if (!transition_allowed(transition->from, transition->to) ||
		record->state != transition->to)
		return violation_report(check->found, 12, id);
	if (transition->to >= RESERVATION_RELEASED &&
		(record->flags & RECORD_AIRBORNE) != 0 &&
		transition->cause != OP_TERMINATE &&
		transition->cause != OP_END_FLIGHT &&
		transition->cause != OP_END_FLIGHT_V2 &&
		!may_end_in_flight(check, transition))
		return violation_report(check->found, 8, id);
	if (transition->to == RESERVATION_PREEMPTED &&
		check->transitions->lost == 0 &&
		!is_valid_displacement(check, transition))
		return violation_report(check->found, 10, id);
	if (transition->from == RESERVATION_OVERSTAY &&
		transition->to == RESERVATION_RELEASED &&
		transition->cause != OP_VACATED &&
		transition->cause != OP_VACATED_V2 &&
		transition->cause != OP_DEPARTED_V2 &&
		transition->cause != OP_TERMINATE)
		return violation_report(check->found, 11, id);
	if (transition->to == RESERVATION_CLEARED &&
		transition->from != RESERVATION_CLEARED &&
		(transition->cause != OP_CLEAR ||
			!has_destination(check, index, transition)))
		return violation_report(check->found, 6, id);
	if (takes_aircraft(check, index))
		return violation_report(check->found, 19, id);
	return transition->from == RESERVATION_NONE &&
	       violation_in_new(check, transition);
}

/* Check all reservations that changed, their aircraft and their ports. If some
 * changes were not stored, check the whole state. */
static bool violation_in_changed(const struct block_check *check)
{
	uint64_t checked_ports[1 + UINT16_MAX / 64] = {0};

	for (size_t i = 0; i < transitions_stored(check->transitions); i++) {
		const struct record_reservation *record =
			&transitions_at(check->transitions, i)->record;
		uint32_t port;

		if (!port_find(check->state, record->port, &port))
			return violation_report(check->found, 12, NULL);
		if ((checked_ports[port / 64] >> port % 64 & 1) == 0 &&
			violation_in_port(
				check->state, port, false, check->found))
			return true;
		checked_ports[port / 64] |= UINT64_C(1) << port % 64;
		if (violation_in_booking(check->state, record, check->found))
			return true;
	}
	return check->transitions->lost > check->transitions->more_max &&
	       violation_in_state(check->state, check->found);
}

/* ---- the check of a whole block ---- */

static void find_new_hands(struct block_check *check, const struct op *op)
{
	struct op_lend_aircraft loan; /* op_register_aircraft has its fields */

	if ((op->kind == OP_REGISTER_AIRCRAFT ||
		    op->kind == OP_LEND_AIRCRAFT) &&
		op_lend_aircraft_decode(&loan, op->body) == ERR_OK)
		check->changes_hands[slot_of_aircraft(loan.aircraft)] = true;
}

static void find_changes(struct block_check *check, const struct block *body)
{
	for (size_t i = 0; i < body->txs_count; i++) {
		struct tx_view tx;

		if (tx_open(&tx, body->txs[i]) != ERR_OK)
			continue;
		for (size_t k = 0; k < tx.body.ops_count; k++) {
			uint64_t kind = tx.body.ops[k].kind;

			check->closes_pads |=
				kind == OP_CLOSE_PAD || kind == OP_CLOSE_PAD_V2;
			check->grants_tiers |= kind == OP_GRANT_TIER;
			check->exceeds_quotas |=
				kind == OP_SET_PARTY || kind == OP_GO_AROUND ||
				kind == OP_DECLARE_EMERGENCY ||
				kind == OP_GO_AROUND_V2 ||
				kind == OP_DECLARE_EMERGENCY_V2;
			find_new_hands(check, &tx.body.ops[k]);
			check->drops_keys |= kind == OP_REPLACE_KEY ||
					     kind == OP_SET_NODE ||
					     kind == OP_RESET_NODES;
		}
	}
}

bool violation_in_block(struct recent_events *recent, const struct state *state,
	const struct block_ref *block, const struct transitions *transitions,
	struct violation *found)
{
	struct block_check check = {
		.recent = recent,
		.state = state,
		.transitions = transitions,
		.found = found,
		.time = (time_ms)block->header.time,
	};
	struct block body;

	if (block_decode(&body, block->bytes) != ERR_OK)
		return violation_report(found, 12, NULL);
	if (check.time <= recent->time || check.time != state_time(state))
		return violation_report(found, 13, NULL);
	recent->time = state_time_floor(state);
	find_changes(&check, &body);

	/* This comes first, because its memory must miss no block. */
	if (violation_at_pads(recent, state, &body, transitions,
		    !check.drops_keys, found))
		return true;
	for (size_t i = 0; i < body.txs_count; i++) {
		check.tx_index = i;
		if (violation_in_tx(
			    &check, block, body.txs[i], body.receipts[i]))
			return true;
	}
	for (size_t i = 0; i < transitions->count; i++) {
		if (violation_in_transition(&check, i))
			return true;
	}
	for (size_t i = 0; i < transitions->due_count; i++) {
		const struct due *line = &transitions->dues[i];

		if (line->limit > PRICE_ANY ||
			line->amount >
				(due_is_free(line->reason) ? 0 : line->limit))
			return violation_report(found, 21, &line->reservation);
	}
	return violation_in_changed(&check);
}
