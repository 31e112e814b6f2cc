/* contract/invariants_pads.c -- checks what a block does to locks, stops and
 * aircraft in the air.
 *
 * These rules compare a block with the state before it, which is gone. So
 * `recent_events` keeps the pads that have a lock or a stop, and the flights
 * that a late operation could harm. An entry can displace another one. The
 * check then leaves that pad or flight out until it changes again.
 */
#include <string.h>

#include "contract/invariants.h"
#include "contract/keys.h"
#include "contract/rule_changes.h"
#include "contract/state/port.h"
#include "contract/state/restriction.h"
#include "contract/state/timetable.h"
#include "gen/table.h"

enum {
	/* With these flags, a request to land needs the present version. */
	FLAGS_GUARDED = RECORD_WENT_AROUND | RECORD_UNIDENTIFIED,
};

struct pads_check {
	struct recent_events *recent;
	const struct state *state;
	const struct transitions *transitions;
	struct violation *found;
	bool keeps_keys;

	/* The present transaction, and its transitions: [first, end). */
	const struct tx *tx;
	size_t first, end;
	/* The locks that its reports name. */
	struct recent_pad named[TX_OPS_MAX];
	size_t named_count;
	bool names_unknown_lock;
};

static uint64_t hash_of(struct view aircraft)
{
	struct hash hash = hash_bytes(aircraft);
	uint64_t first;

	memcpy(&first, &hash, sizeof(first));
	return first;
}

static uint32_t prefix_of(const void *bytes)
{
	uint32_t first;

	memcpy(&first, bytes, sizeof(first));
	return first;
}

/* ---- the pads as they were ---- */

static uint32_t place_of(uint32_t port, size_t pad)
{
	return 1 + PADS_MAX * port + (uint32_t)pad;
}

/* Most ports use only their first pads, so the places are spread. */
static struct recent_pad *slot_of(struct recent_events *recent, uint32_t place)
{
	return &recent->pads[(place + place / PADS_MAX * 3) % RECENT_PADS_MAX];
}

static struct recent_pad *find_pad(
	const struct pads_check *check, struct view port, struct view pad)
{
	struct window at;

	if (window_find_pad(check->state, port, pad, &at) != REFUSAL_GRANTED)
		return NULL;

	uint32_t place = place_of(at.port, at.pad);
	struct recent_pad *entry = slot_of(check->recent, place);
	return entry->place == place ? entry : NULL;
}

static struct recent_pad entry_of(const struct port *port, size_t index)
{
	const struct pad_lock *lock = &port->pads[index].lock;
	struct recent_pad entry = {
		.is_locked = lock->number != 0,
		.movement = lock->movement,
		.first = lock->first,
		.number = lock->number,
		.reservation = lock->reservation,
	};

	if (entry.is_locked)
		entry.aircraft = hash_of(name_view(&lock->aircraft));
	for (size_t i = 0; i < port->pads[index].stop_count; i++) {
		const struct pad_stop *stop =
			&port->restrictions[index].stops[i];

		entry.stops[i].number = stop->number;
		entry.stops[i].key = prefix_of(&stop->key);
	}
	return entry;
}

/* True if a stop that nobody has released is gone. A key that stops a pad again
 * gets a new number, so the keys are compared. */
static bool loses_stop(
	const struct recent_pad *before, const struct recent_pad *after)
{
	for (size_t i = 0; i < STOPS_MAX; i++) {
		bool remains = before->stops[i].number == 0;

		for (size_t k = 0; k < STOPS_MAX; k++)
			remains |= after->stops[k].number != 0 &&
				   after->stops[k].key == before->stops[i].key;
		if (!remains)
			return true;
	}
	return false;
}

/* True if a clearance may take over the pad's lock. */
static bool renews(
	const struct recent_pad *before, const struct recent_pad *after)
{
	return id_equal(&before->reservation, &after->reservation) ||
	       (before->movement == MOVEMENT_ARRIVAL &&
		       after->movement == MOVEMENT_ARRIVAL &&
		       before->aircraft == after->aircraft);
}

static bool loses_lock(
	const struct recent_pad *before, const struct recent_pad *after)
{
	return before->is_locked && !before->was_named &&
	       !(after->is_locked && renews(before, after));
}

/* Compare a port's pads with what they were, and keep them as they are now. */
static bool violation_in_changed_port(struct pads_check *check, uint32_t number)
{
	const struct port *port = &check->state->ports[number];
	bool is_bad = false;

	for (size_t i = 0; i < port->pad_count; i++) {
		struct recent_pad after = entry_of(port, i);
		struct recent_pad *entry =
			slot_of(check->recent, place_of(number, i));

		after.place = place_of(number, i);
		if (entry->place == after.place) {
			if (!is_bad && loses_stop(entry, &after))
				is_bad = violation_report(
					check->found, 23, NULL);
			if (!is_bad && loses_lock(entry, &after))
				is_bad = violation_report(
					check->found, 24, &entry->reservation);
			entry->place = 0;
		}
		if (after.is_locked || port->pads[i].stop_count > 0)
			*entry = after;
	}
	return is_bad || violation_in_locks(check->state, number, check->found);
}

static bool violation_in_changed_ports(struct pads_check *check)
{
	const struct transitions *transitions = check->transitions;
	bool is_listed = transitions->port_count <= TRANSITIONS_MAX;
	size_t count =
		is_listed ? transitions->port_count : check->state->port_count;

	for (size_t i = 0; i < count; i++) {
		uint32_t port = is_listed ? transitions->ports[i] : (uint32_t)i;

		if (port < check->state->port_count &&
			violation_in_changed_port(check, port))
			return true;
	}

	/* A report that has changed nothing excuses no later block. */
	for (size_t i = 0; i < RECENT_PADS_MAX; i++)
		check->recent->pads[i].was_named = false;
	return false;
}

/* ---- operations on stops and locks ---- */

/* A number above a known one can belong to the same stop: its key may have
 * repeated it in this block. */
static void release_on(struct recent_pad *entry,
	const struct op_release_stop *op, const struct key *signer)
{
	bool is_new = true;

	for (size_t i = 0; i < STOPS_MAX; i++)
		is_new &= op->number > entry->stops[i].number;

	for (size_t i = 0; i < STOPS_MAX; i++) {
		bool may_end = op->override ||
			       entry->stops[i].key == prefix_of(signer);

		if (may_end && (is_new || op->number == entry->stops[i].number))
			entry->stops[i].number = 0;
	}
}

static void note_release(struct pads_check *check, struct view body)
{
	struct op_release_stop op;
	uint32_t number;

	if (op_release_stop_decode(&op, body) != ERR_OK ||
		!port_find(check->state, op.port, &number))
		return;

	const struct port *port = &check->state->ports[number];
	for (size_t i = 0; i < port->pad_count; i++) {
		struct view name = name_view(&port->pads[i].name);
		struct recent_pad *entry = find_pad(check, op.port, name);

		if (entry != NULL &&
			(op.pad.size == 0 || view_equal(op.pad, name)))
			release_on(entry, &op, &check->tx->wallet);
	}
}

static bool violation_in_clear(
	struct pads_check *check, const struct op_receipt *receipt)
{
	struct detail_clearance detail;
	struct id id;

	if (detail_clearance_decode(&detail, receipt->details) != ERR_OK ||
		receipt->reservation.size != ID_SIZE)
		return violation_report(check->found, 12, NULL);
	memcpy(&id, receipt->reservation.data, ID_SIZE);

	struct recent_pad *entry = find_pad(check, detail.port, detail.pad);
	if (entry == NULL)
		return false;
	for (size_t i = 0; i < STOPS_MAX; i++) {
		if (entry->stops[i].number != 0)
			return violation_report(check->found, 23, &id);
	}

	const struct recent_pad cleared = {.reservation = id,
		.movement = (uint8_t)detail.movement,
		.aircraft = hash_of(detail.aircraft)};
	bool is_renewal = entry->is_locked && !entry->was_named;
	if (is_renewal && !renews(entry, &cleared))
		return violation_report(check->found, 24, &entry->reservation);

	if (is_renewal && entry->number != 0)
		entry->number++;
	else
		entry->first = entry->number = 0;
	entry->is_locked = true;
	entry->was_named = false;
	entry->reservation = id;
	entry->movement = cleared.movement;
	entry->aircraft = cleared.aircraft;
	return false;
}

/* The fields that the three reports have in common. */
struct lock_report {
	struct view port, pad;
	uint64_t lock;
	uint64_t movement; /* MOVEMENT_ANY: `unused` */
	bool ends_lock;
	bool is_persons_landing;
};

static bool read_report(const struct op *op, struct lock_report *out)
{
	struct op_departed departed;
	struct op_landed landed;
	struct op_unused unused;

	if (op->kind == OP_DEPARTED &&
		op_departed_decode(&departed, op->body) == ERR_OK)
		*out = (struct lock_report){departed.port, departed.pad,
			departed.lock, MOVEMENT_DEPARTURE, true};
	else if (op->kind == OP_LANDED &&
		 op_landed_decode(&landed, op->body) == ERR_OK)
		*out = (struct lock_report){landed.port, landed.pad,
			landed.lock, MOVEMENT_ARRIVAL, landed.identified != 0,
			landed.sequence == 0};
	else if (op->kind == OP_UNUSED &&
		 op_unused_decode(&unused, op->body) == ERR_OK)
		*out = (struct lock_report){unused.port, unused.pad,
			unused.lock, MOVEMENT_ANY, true};
	else
		return false;
	return true;
}

/* An `unused` from before a renewal must not end the renewed lock. */
static bool names_lock(
	const struct lock_report *report, const struct recent_pad *entry)
{
	if (!entry->is_locked || report->lock == 0)
		return false;
	if (report->movement == MOVEMENT_ANY)
		return entry->number == 0 || report->lock == entry->number;
	return report->movement == entry->movement &&
	       (entry->number == 0 || (report->lock >= entry->first &&
					      report->lock <= entry->number));
}

static bool violation_in_report(struct pads_check *check, const struct op *op,
	const struct op_receipt *receipt)
{
	struct detail_fact detail;
	struct lock_report report;

	if (!read_report(op, &report) ||
		detail_fact_decode(&detail, receipt->details) != ERR_OK)
		return violation_report(check->found, 12, NULL);

	struct recent_pad *entry = find_pad(check, report.port, report.pad);
	bool is_unknown = entry == NULL && report.lock != 0;
	bool is_named = entry != NULL && names_lock(&report, entry);
	check->names_unknown_lock |= is_unknown;
	if (is_named) {
		check->named[check->named_count++] = *entry;
		entry->was_named |= report.ends_lock;
	}

	if (report.movement == MOVEMENT_ANY)
		return false;

	/* A person's `landed` may come after the end of the lock that it names.
	 * It then changes no reservation. */
	bool is_late = report.is_persons_landing && report.lock != 0 &&
		       detail.state == RESERVATION_NONE;
	bool is_covered = detail.incursion != 0
				  ? detail.blocked != 0
				  : is_named || is_unknown || is_late;
	return !is_covered && violation_report(check->found, 4, NULL);
}

/* ---- operations that say what their sender has seen ---- */

static struct recent_flight *flight_of(
	const struct pads_check *check, const struct id *id)
{
	return &check->recent->flights[prefix_of(id) % RECENT_PADS_MAX];
}

/* Return the flags that a reservation had, if they were kept. */
static uint32_t flags_before(
	const struct pads_check *check, const struct id *id)
{
	const struct recent_flight *flight = flight_of(check, id);

	return id_equal(&flight->reservation, id) ? flight->flags : 0;
}

/* True if an emergency, a go-around or an unidentified landing has given the
 * reservation a later version than this one. */
static bool is_outdated(
	const struct pads_check *check, const struct id *id, uint64_t version)
{
	return flags_before(check, id) != 0 &&
	       version < flight_of(check, id)->version;
}

static bool violation_in_request(struct pads_check *check, struct view body,
	const struct op_receipt *receipt)
{
	struct op_request_clearance op;
	struct detail_granted now;

	if (op_request_clearance_decode(&op, body) != ERR_OK)
		return violation_report(check->found, 12, NULL);

	bool is_stale =
		op.movement == MOVEMENT_ARRIVAL &&
		(flags_before(check, &op.reservation) & FLAGS_GUARDED) != 0 &&
		op.version < flight_of(check, &op.reservation)->version;
	if (detail_granted_decode(&now, receipt->details) == ERR_OK)
		is_stale |= !view_equal(op.port, now.port) ||
			    !view_equal(op.pad, now.pad) ||
			    (op.movement == MOVEMENT_DEPARTURE &&
				    op.version != now.version);

	/* A second request in this transaction finds the flags gone. */
	if (flags_before(check, &op.reservation) != 0)
		flight_of(check, &op.reservation)->flags &=
			~(uint32_t)FLAGS_GUARDED;
	return is_stale && violation_report(check->found, 27, &op.reservation);
}

/* True if an operation of this kind has changed the reservation in the present
 * transaction, and has found this version, or for `end_emergency` this nonce.
 */
static bool has_found(const struct pads_check *check, uint64_t kind,
	const struct id *id, uint64_t seen)
{
	for (size_t i = check->first; i < check->end; i++) {
		const struct transition *at = &check->transitions->items[i];

		if (at->cause == kind && id_equal(&at->record.id, id) &&
			(kind == OP_END_EMERGENCY
					? at->record.nonce
					: at->record.version - 1) == seen)
			return true;
	}
	return check->transitions->lost > 0;
}

static bool violation_in_op(struct pads_check *check, const struct op *op,
	const struct op_receipt *receipt)
{
	struct op_go_around around;
	struct op_end_emergency end;
	struct op_end_flight ended;

	switch (op->kind) {
	case OP_RELEASE_STOP:
		note_release(check, op->body);
		return false;
	case OP_CLEAR:
		return violation_in_clear(check, receipt);
	case OP_DEPARTED:
	case OP_LANDED:
	case OP_UNUSED:
		return violation_in_report(check, op, receipt);
	case OP_REQUEST_CLEARANCE:
		return violation_in_request(check, op->body, receipt);
	case OP_GO_AROUND:
		return op_go_around_decode(&around, op->body) == ERR_OK &&
		       !has_found(check, op->kind, &around.reservation,
			       around.version) &&
		       violation_report(check->found, 27, &around.reservation);
	case OP_END_EMERGENCY:
		return op_end_emergency_decode(&end, op->body) == ERR_OK &&
		       !has_found(
			       check, op->kind, &end.reservation, end.nonce) &&
		       violation_report(check->found, 27, &end.reservation);
	case OP_END_FLIGHT:
		return op_end_flight_decode(&ended, op->body) == ERR_OK &&
		       is_outdated(check, &ended.reservation, ended.version) &&
		       violation_report(check->found, 27, &ended.reservation);
	default:
		return false;
	}
}

/* ---- transitions ---- */

/* True if a report changes the state of a reservation that is neither its
 * lock's, nor can be the other half of that flight. */
static bool changes_other_flight(
	const struct pads_check *check, const struct transition *transition)
{
	const struct record_reservation *record = &transition->record;

	if ((transition->cause != OP_DEPARTED &&
		    transition->cause != OP_LANDED &&
		    transition->cause != OP_UNUSED) ||
		transition->from == transition->to || check->names_unknown_lock)
		return false;

	for (size_t i = 0; i < check->named_count; i++) {
		const struct recent_pad *lock = &check->named[i];

		if (id_equal(&lock->reservation, &record->id) ||
			(record->movement != lock->movement &&
				hash_of(record->aircraft) == lock->aircraft))
			return false;
	}
	return true;
}

/* True if an aircraft in the air gets another window, and its operator has not
 * signed that. */
static bool is_moved_by_others(
	const struct pads_check *check, const struct transition *transition)
{
	uint32_t signer;

	if (transition->left_port[0] == '\0' ||
		(transition->record.flags & RECORD_AIRBORNE) == 0)
		return false;
	if (transition->cause == 0 || check->tx == NULL)
		return true;

	/* The block may have removed the device that has signed. */
	return check->keeps_keys &&
	       state_key(check->state, &check->tx->wallet, &signer, NULL) &&
	       signer != transition->party;
}

/* True if an emergency ends by an operation that is not meant to end one, and
 * may have been sent before it. */
static bool ends_emergency_unseen(
	const struct pads_check *check, const struct transition *transition)
{
	const struct record_reservation *record = &transition->record;

	if ((flags_before(check, &record->id) & RECORD_EMERGENCY) == 0 ||
		(record->flags & RECORD_EMERGENCY) != 0)
		return false;

	switch (transition->cause) {
	case 0:
		return (time_ms)record->end > check->state->time;
	case OP_GO_AROUND:
	case OP_DECLARE_EMERGENCY:
	case OP_END_EMERGENCY:
	case OP_END_FLIGHT:
	case OP_LANDED:
	case OP_VACATED:
	case OP_VACATED_V2:
		return false;
	default:
		return true;
	}
}

static void keep_flight(
	struct pads_check *check, const struct record_reservation *record)
{
	struct recent_flight *flight = flight_of(check, &record->id);
	uint32_t flags =
		(uint32_t)record->flags & (FLAGS_GUARDED | RECORD_EMERGENCY);

	if (record->state >= RESERVATION_RELEASED)
		flags = 0;
	if (flags != 0 || id_equal(&flight->reservation, &record->id))
		*flight = (struct recent_flight){
			record->id, (uint32_t)record->version, flags};
}

static bool violation_in_transitions(struct pads_check *check)
{
	for (size_t i = check->first; i < check->end; i++) {
		const struct transition *at = &check->transitions->items[i];
		int rule = changes_other_flight(check, at)    ? 25
			   : is_moved_by_others(check, at)    ? 26
			   : ends_emergency_unseen(check, at) ? 27
							      : 0;

		if (rule != 0 &&
			violation_report(check->found, rule, &at->record.id))
			return true;
		keep_flight(check, &at->record);
	}
	return false;
}

/* ---- transactions ---- */

/* A request to land takes these flags away, and may make no transition. */
static void forget_guards(
	struct pads_check *check, const struct receipt *receipt)
{
	struct id id;

	for (size_t i = 0; i < receipt->ops_count; i++) {
		if (receipt->ops[i].code == REFUSAL_GRANTED &&
			check->tx->ops[i].kind == OP_REQUEST_CLEARANCE &&
			op_read_reservation(&check->tx->ops[i], &id) &&
			flags_before(check, &id) != 0)
			flight_of(check, &id)->flags &=
				~(uint32_t)FLAGS_GUARDED;
	}
}

/* A transaction can end a reservation, and give its id to a new one. */
static void forget_reused_ids(struct pads_check *check)
{
	for (size_t i = check->first; i < check->end; i++) {
		const struct transition *at = &check->transitions->items[i];

		if (at->from == RESERVATION_NONE &&
			flags_before(check, &at->record.id) != 0)
			flight_of(check, &at->record.id)->flags = 0;
	}
}

static bool violation_in_tx(struct pads_check *check, const struct block *body,
	size_t index, struct tx_view *tx)
{
	const struct transitions *transitions = check->transitions;
	struct receipt receipt;

	if (tx_open(tx, body->txs[index]) != ERR_OK ||
		receipt_decode(&receipt, body->receipts[index]) != ERR_OK)
		return violation_report(check->found, 12, NULL);

	check->tx = &tx->body;
	check->named_count = 0;
	check->names_unknown_lock = false;
	check->first = check->end;
	while (check->end < transitions->count &&
		transitions->items[check->end].tx_index <= index)
		check->end++;
	forget_reused_ids(check);

	for (size_t i = 0; i < receipt.ops_count; i++) {
		if (receipt.ops[i].code == REFUSAL_GRANTED &&
			violation_in_op(
				check, &tx->body.ops[i], &receipt.ops[i]))
			return true;
	}
	if (violation_in_transitions(check))
		return true;
	forget_guards(check, &receipt);
	return false;
}

static bool violation_in_all(struct pads_check *check, const struct block *body)
{
	for (size_t i = 0; i < body->txs_count; i++) {
		struct tx_view tx;
		bool is_bad = violation_in_tx(check, body, i, &tx);

		check->tx = NULL;
		if (is_bad)
			return true;
	}

	/* A block without transactions has only the effects of time. */
	check->first = check->end;
	check->end = check->transitions->count;
	return violation_in_transitions(check) ||
	       violation_in_changed_ports(check);
}

bool violation_at_pads(struct recent_events *recent, const struct state *state,
	const struct block *body, const struct transitions *transitions,
	bool keeps_keys, struct violation *found)
{
	struct pads_check check = {
		recent, state, transitions, found, keeps_keys};

	if (!rule_active(state, RULE_LOCKS))
		return false;

	/* Entries that have missed a change would raise false alarms. */
	bool is_bad = violation_in_all(&check, body);
	if (is_bad)
		memset(recent->pads, 0, sizeof(recent->pads));
	if (is_bad || transitions->lost > 0)
		memset(recent->flights, 0, sizeof(recent->flights));
	return is_bad;
}
