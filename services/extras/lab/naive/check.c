/* lab/naive/check.c -- compares the ledger's receipts and states with
 * those of the naive contract.
 */
#include "check.h"

#include <stdio.h>
#include <string.h>

#include "account.h"
#include "aircraft.h"
#include "bill.h"
#include "differs.h"
#include "doubt.h"
#include "governance.h"
#include "list.h"
#include "lock.h"
#include "outage.h"
#include "policy_check.h"
#include "time_line.h"
#include "window.h"

/* ---- comparison of receipts ---- */

bool naive_codes_equal(struct naive *naive, const enum refusal *codes,
	const struct receipt *receipt)
{
	for (size_t i = 0; i < receipt->ops_count; i++) {
		if (codes[i] == receipt->ops[i].code)
			continue;
		snprintf(naive->why, sizeof(naive->why),
			"operation %zu: the naive contract says %s, the ledger "
			"%s",
			i, refusal_name(codes[i]),
			refusal_name((enum refusal)receipt->ops[i].code));
		return false;
	}
	return true;
}

/* Compare a reservation in a receipt with that of the naive contract. */
static bool is_as_granted(struct naive *naive, const struct op_receipt *receipt,
	const struct detail_granted *detail)
{
	struct id id = {{0}};

	memcpy(&id, receipt->reservation.data, receipt->reservation.size);
	const struct naive_entry *at = naive->verdict.shown != NULL
					       ? naive->verdict.shown
					       : naive_find(naive, &id);
	if (at == NULL)
		return !naive_differs(naive, "a granted reservation", 0, 1);
	const struct record_port *port = &naive->genesis->ports[at->port];
	return !naive_differs(naive, "granted port", 1,
		       view_equal(port->name, detail->port)) &&
	       !naive_differs(naive, "granted pad", 1,
		       view_equal(port->pads[at->pad].name, detail->pad)) &&
	       !naive_differs(naive, "granted start", (uint64_t)at->start,
		       detail->start) &&
	       !naive_differs(
		       naive, "granted end", (uint64_t)at->end, detail->end) &&
	       !naive_differs(naive, "granted version", at->version,
		       detail->version) &&
	       !naive_differs(
		       naive, "granted state", at->state, detail->state) &&
	       !naive_differs(naive, "granted until",
		       at->state == RESERVATION_CONFIRMED ||
				       at->state == RESERVATION_OCCUPIED ||
				       at->state == RESERVATION_CONTINGENT ||
				       at->emergency
			       ? 0
			       : (uint64_t)at->until,
		       detail->until);
}

/* True if a receipt correctly describes a reservation that collides with the
 * wanted window. */
static bool is_in_the_way(struct naive *naive, const struct in_the_way *other)
{
	struct naive_window window = naive->wanted;
	const struct naive_entry *at = naive_find(naive, &other->reservation);

	if (at == NULL)
		return false;
	if (window.pad == NAIVE_PADS)
		window.pad = at->pad;
	return naive_collides(naive, &window, at) &&
	       (uint64_t)at->start == other->start &&
	       (uint64_t)at->end == other->end;
}

/* Compare what a receipt says about a taken window: the reservations that
 * collide with it, and the next free windows. */
static bool is_as_taken(
	struct naive *naive, const struct detail_slot_taken *detail)
{
	bool right = detail->conflicts_count > 0;

	for (size_t i = 0; i < detail->conflicts_count; i++) {
		right &= is_in_the_way(naive, &detail->conflicts[i]);
		for (size_t k = 0; k < i; k++)
			right &= !id_equal(&detail->conflicts[i].reservation,
				&detail->conflicts[k].reservation);
	}
	return !naive_differs(naive, "reservations in the way", 1, right) &&
	       !naive_slots_differ(naive, detail->free, detail->free_count);
}

static bool is_as_priced(struct naive *naive, const struct op_receipt *receipt,
	const struct detail_priced *priced)
{
	struct detail_granted granted = {priced->port, priced->pad,
		priced->start, priced->end, priced->version, priced->state,
		priced->until, priced->displaced};
	return is_as_granted(naive, receipt, &granted) &&
	       !naive_price_differs(naive, priced);
}

static bool is_as_numbered(struct naive *naive, struct view details)
{
	struct detail_former detail;
	struct op_request_clearance_v2 last;

	bool has_nonce = detail_former_decode(&detail, details) == ERR_OK &&
			 op_request_clearance_v2_decode(
				 &last, detail.former.body) == ERR_OK;
	return !naive_differs(
		       naive, "a nonce", naive->verdict.has_nonce, has_nonce) &&
	       (!has_nonce || !naive_differs(naive, "the nonce",
				      naive->verdict.nonce, last.nonce));
}

/* Return the number of the stop or closure in a receipt, or 0. */
static uint64_t number_in(struct view details)
{
	struct detail_closure closure;
	struct detail_stop stop;

	if (detail_closure_decode(&closure, details) == ERR_OK)
		return closure.closure.number;
	if (detail_stop_decode(&stop, details) == ERR_OK)
		return stop.stop.number;
	return 0;
}

bool naive_details_equal(struct naive *naive, const struct record_party *signer,
	const struct op_receipt *receipt)
{
	struct detail_granted granted;
	struct detail_slot_taken taken;
	struct detail_quota quota;
	struct detail_priced priced;
	struct detail_port_rule rule;

	if (receipt->code == REFUSAL_PORT_RULE)
		return !naive_differs(naive, "readable details", 1,
			       detail_port_rule_decode(
				       &rule, receipt->details) == ERR_OK) &&
		       !naive_rule_differs(naive, &rule);
	if (receipt->code == REFUSAL_BAD_RULE)
		return !naive_fault_differs(naive, receipt->details);
	if (receipt->code == REFUSAL_NONCE)
		return is_as_numbered(naive, receipt->details);
	if (naive->verdict.shown != NULL)
		return !naive_differs(naive, "readable details", 1,
			       detail_granted_decode(
				       &granted, receipt->details) == ERR_OK) &&
		       is_as_granted(naive, receipt, &granted);
	if (naive_differs(naive, "the number of a stop or closure",
		    naive->verdict.number, number_in(receipt->details)))
		return false;

	if (naive->verdict.is_abort &&
		naive_differs(naive, "a possible start",
			naive->verdict.may_start, receipt->details.size == 0))
		return false;
	if (receipt->code == REFUSAL_GRANTED &&
		naive_namesakes_differ(naive, receipt->details))
		return false;
	if (detail_priced_decode(&priced, receipt->details) == ERR_OK)
		return is_as_priced(naive, receipt, &priced);
	if (naive_differs(naive, "a price", naive->verdict.has_price, 0))
		return false;
	if (detail_granted_decode(&granted, receipt->details) == ERR_OK)
		return is_as_granted(naive, receipt, &granted);

	if (receipt->code == REFUSAL_QUOTA)
		return !naive_differs(naive, "readable details", 1,
			       detail_quota_decode(&quota, receipt->details) ==
				       ERR_OK) &&
		       !naive_differs(
			       naive, "a quota", signer->quota, quota.quota) &&
		       !naive_differs(naive, "the used quota",
			       naive_used(naive, &signer->key), quota.used);

	if (receipt->code != REFUSAL_SLOT_TAKEN &&
		receipt->code != REFUSAL_PRIORITY)
		return true;
	return !naive_differs(naive, "readable details", 1,
		       detail_slot_taken_decode(&taken, receipt->details) ==
			       ERR_OK) &&
	       is_as_taken(naive, &taken);
}

/* ---- comparison of states ---- */

static bool entry_differs(struct naive *naive, const struct naive_entry *at,
	const struct record_reservation *record)
{
	const struct record_port *port = &naive->genesis->ports[at->port];
	uint64_t flags =
		(at->airborne ? 1u : 0u) | (at->on_pad ? 2u : 0u) |
		(at->disputed ? 4u : 0u) | (at->presumed ? 8u : 0u) |
		(at->delayed ? 16u : 0u) | (at->stranded ? 32u : 0u) |
		(at->unreported ? 64u : 0u) | (at->spared ? 128u : 0u) |
		(at->overlaps ? 256u : 0u) | (at->seen ? 512u : 0u) |
		(at->emergency ? 1024u : 0u) | (at->insists ? 2048u : 0u) |
		(at->unidentified ? 4096u : 0u) |
		(at->went_around ? 8192u : 0u) | (at->unbooked ? 16384u : 0u);
	struct view pair = view_of(&at->pair, at->paired ? ID_SIZE : 0);

	return naive_differs(naive, "state", at->state, record->state) ||
	       naive_differs(naive, "port", 1,
		       view_equal(port->name, record->port)) ||
	       naive_differs(naive, "pad", 1,
		       view_equal(port->pads[at->pad].name, record->pad)) ||
	       naive_differs(
		       naive, "start", (uint64_t)at->start, record->start) ||
	       naive_differs(naive, "end", (uint64_t)at->end, record->end) ||
	       naive_differs(
		       naive, "until", (uint64_t)at->until, record->until) ||
	       naive_differs(
		       naive, "asked", (uint64_t)at->asked, record->asked) ||
	       naive_differs(naive, "nonce", at->nonce, record->nonce) ||
	       naive_differs(naive, "version", at->version, record->version) ||
	       naive_differs(
		       naive, "movement", at->movement, record->movement) ||
	       naive_differs(naive, "height", at->height, record->height) ||
	       naive_differs(naive, "tier", at->tier, record->tier) ||
	       naive_differs(naive, "flags", flags, record->flags) ||
	       naive_differs(
		       naive, "pair", 1, view_equal(pair, record->pair)) ||
	       naive_differs(naive, "alternate", at->alternate.named,
		       record->alternate_port.size > 0) ||
	       naive_differs(naive, "aircraft", 1,
		       view_equal(view_text(at->aircraft), record->aircraft)) ||
	       naive_terms_differ(naive, at, record) ||
	       naive_differs(naive, "owner", 1,
		       key_equal(&at->owner, &record->operator_key));
}

static bool closures_differ(struct naive *naive, const struct record_pad *own,
	const struct record_pad *real)
{
	size_t count = 0;

	for (size_t i = 0; i < NAIVE_CLOSURES; i++)
		count += own->closures[i].until != 0;
	if (naive_differs(naive, "closures", count, real->closures_count))
		return true;

	const struct record_closure *b = real->closures;
	for (size_t i = 0; i < NAIVE_CLOSURES; i++) {
		const struct record_closure *a = &own->closures[i];

		if (a->until == 0)
			continue;
		if (naive_differs(naive, "closed from", a->from, b->from) ||
			naive_differs(
				naive, "closed until", a->until, b->until) ||
			naive_differs(naive, "closed by", a->by_authority,
				b->by_authority) ||
			naive_differs(
				naive, "planned", a->planned, b->planned) ||
			naive_differs(naive, "a closure's reason",
				a->reason.size, b->reason.size) ||
			naive_differs(naive, "a closure's number",
				naive->protocol.version < 3 ? 0 : a->number,
				b->number))
			return true;
		b++;
	}
	return false;
}

static bool stops_differ(struct naive *naive, const struct record_pad *own,
	const struct record_pad *real)
{
	if (naive_differs(naive, "stops", own->stops_count, real->stops_count))
		return true;

	for (size_t i = 0; i < own->stops_count; i++) {
		const struct record_stop *a = &own->stops[i],
					 *b = &real->stops[i];

		if (naive_differs(
			    naive, "a stop's number", a->number, b->number) ||
			naive_differs(naive, "a stop's key", 1,
				key_equal(&a->key, &b->key)) ||
			naive_differs(naive, "a stop's reason", a->reason.size,
				b->reason.size) ||
			naive_differs(
				naive, "stopped since", a->since, b->since))
			return true;
	}
	return false;
}

static bool outages_differ(struct naive *naive, const struct record_pad *a,
	const struct record_pad *b)
{
	if (closures_differ(naive, a, b) || stops_differ(naive, a, b))
		return true;
	return naive_differs(
		       naive, "unusable", a->unusable.size, b->unusable.size) ||
	       naive_differs(naive, "unusable until", a->unusable_until,
		       b->unusable_until) ||
	       naive_differs(naive, "departing until", a->departing_until,
		       b->departing_until);
}

static bool location_differs(struct naive *naive, const struct state *state,
	size_t port, size_t index)
{
	const struct record_location *own = &naive->locations[port];
	struct record_location record;
	bool is_located = state_location_at(state, index, &record);

	return naive_differs(
		       naive, "a location", own->port.size > 0, is_located) ||
	       (is_located &&
		       (naive_differs(naive, "latitude", own->latitude,
				record.latitude) ||
			       naive_differs(naive, "longitude", own->longitude,
				       record.longitude)));
}

static bool positions_differ(struct naive *naive, const struct record_pad *a,
	const struct record_pad *b)
{
	const struct record_position *own = a->position, *real = b->position;

	if (naive_differs(
		    naive, "a position", a->position_count, b->position_count))
		return true;
	return a->position_count > 0 &&
	       (naive_differs(naive, "a pad's latitude", own->latitude,
			real->latitude) ||
		       naive_differs(naive, "a pad's longitude", own->longitude,
			       real->longitude) ||
		       naive_differs(naive, "a pad's elevation", own->elevation,
			       real->elevation));
}

static bool recalled_differs(struct naive *naive,
	const struct naive_recalled *own, const struct record_standing *real)
{
	const struct record_recalled *other = real->recalled;

	return naive_differs(naive, "a recalled landing's bill", own->is_open,
		       real->recalled_count) ||
	       naive_differs(naive, "that bill's reservation", 1,
		       id_equal(&own->reservation, &other->reservation)) ||
	       naive_differs(naive, "that bill's hourly price", own->hourly,
		       other->hourly) ||
	       naive_differs(naive, "that bill's length", (uint64_t)own->length,
		       other->length) ||
	       naive_differs(naive, "that bill's last measurement",
		       (uint64_t)own->until, other->until);
}

static bool standing_differs(struct naive *naive, size_t port, size_t pad,
	const struct record_pad *real)
{
	const struct naive_standing *own = &naive->standing[port][pad];
	const struct record_standing *other = real->standing;

	return naive_differs(
		       naive, "standing", own->is_set, real->standing_count) ||
	       naive_differs(naive, "standing by a person", own->by_person,
		       other->by_person) ||
	       naive_differs(naive, "standing since", (uint64_t)own->time,
		       other->time) ||
	       naive_differs(naive, "the standing aircraft", 1,
		       view_equal(view_text(own->aircraft), other->aircraft)) ||
	       recalled_differs(naive, &naive->recalled[port][pad], other) ||
	       naive_differs(naive, "seen empty",
		       naive->pads[port][pad].seen_empty, real->seen_empty);
}

static bool ports_differ(struct naive *naive, const struct state *state)
{
	for (size_t i = 0; i < naive->genesis->port_count; i++) {
		struct record_port port;
		size_t index;

		if (!state_port_find(
			    state, naive->genesis->ports[i].name, &index))
			return naive_differs(naive, "a port", 1, 0);
		if (location_differs(naive, state, i, index))
			return true;
		state_port_at(state, index, &port);
		if (naive_differs(naive, "the next number", naive->numbers[i],
			    port.next_number))
			return true;
		for (size_t k = 0; k < port.pads_count; k++) {
			const struct record_pad *a = &naive->pads[i][k];
			const struct record_pad *b = &port.pads[k];

			if (naive_differs(naive, "open", a->open, b->open) ||
				naive_differs(naive, "blocked", a->blocked,
					b->blocked) ||
				outages_differ(naive, a, b) ||
				positions_differ(naive, a, b) ||
				naive_locks_differ(naive, i, k, b) ||
				standing_differs(naive, i, k, b) ||
				naive_doubts_differ(
					naive, &naive->doubts[i][k], b) ||
				naive_differs(naive, "incursions",
					a->incursions, b->incursions))
				return true;
		}
	}
	return false;
}

static bool party_differs(struct naive *naive, const struct state *state,
	const struct record_party *party)
{
	struct record_party record;

	if (!state_party(state, &party->key, &record))
		return naive_differs(naive, "a party", 1, 0);
	return naive_differs(naive, "pad-hours of a party",
		       naive_used(naive, &party->key), record.live) ||
	       naive_differs(naive, "quota", party->quota, record.quota) ||
	       naive_differs(naive, "up", party->up, record.up) ||
	       naive_differs(
		       naive, "tier of a party", party->tier, record.tier) ||
	       naive_differs(naive, "emergencies", party->emergencies,
		       record.emergencies);
}

static bool weights_differ(struct naive *naive, const struct state *state)
{
	for (size_t i = 0; i < naive->genesis->node_count; i++) {
		const struct key *key = &naive->genesis->nodes[i].key;
		struct record_node node;

		if (state_node(state, key, &node) && node.role == 2 &&
			naive_differs(naive, "weight of a voter",
				naive->weights[i],
				state_node_weight(state, key)))
			return true;
	}
	return false;
}

static bool engines_differ(struct naive *naive, const struct state *state)
{
	struct epoch own = naive_next_epoch(naive), epoch = state_epoch(state);
	struct engine_plan plan = state_engine_plan(state);

	for (size_t i = 0; i < naive->genesis->node_count; i++) {
		const struct key *key = &naive->genesis->nodes[i].key;

		if (naive_differs(naive, "engines of a node", naive->engines[i],
			    state_node_engines(state, key)))
			return true;
	}
	return naive_differs(naive, "engine", own.engine, epoch.engine) ||
	       naive_differs(naive, "epoch", own.since, epoch.since) ||
	       naive_differs(naive, "planned engine", naive->plan.engine,
		       plan.engine) ||
	       naive_differs(naive, "end of the epoch", naive->plan.height,
		       plan.height);
}

bool naive_equals(struct naive *naive, const struct state *state)
{
	time_ms deadline = INT64_MAX;
	size_t live = 0;

	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];
		struct record_reservation record;

		live += at->state != RESERVATION_WAITLISTED;
		if (naive_deadline(naive, at) < deadline)
			deadline = naive_deadline(naive, at);
		if (!state_reservation(state, &at->id, &record))
			return !naive_differs(
				naive, "a reservation", at->state, 0);
		if (entry_differs(naive, at, &record))
			return false;
	}
	for (size_t i = 0; i < naive->genesis->party_count; i++) {
		if (party_differs(naive, state, &naive->parties[i]))
			return false;
	}
	return !naive_differs(naive, "live reservations", live,
		       state_live_count(state)) &&
	       !naive_differs(naive, "the next deadline", (uint64_t)deadline,
		       (uint64_t)state_deadline(state)) &&
	       !naive_differs(naive, "the next block",
		       (uint64_t)naive_block_due(naive),
		       (uint64_t)state_block_due(state)) &&
	       !ports_differ(naive, state) && !weights_differ(naive, state) &&
	       !engines_differ(naive, state) &&
	       !naive_aircraft_differ(naive, state) &&
	       !naive_accounts_differ(naive, state) &&
	       !naive_policies_differ(naive, state);
}
