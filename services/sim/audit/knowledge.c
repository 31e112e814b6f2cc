/* sim/audit/knowledge.c -- notes each event, and checks that the controller's
 * copy of the ledger has taken it in at once. */
#include "audit_state.h"

#include <stdlib.h>

#include "base/check.h"

/* ---- timetables ---- */

/* A reservation's operations count for 30 s after it has left the port. */
static struct audit_flight *find_or_add(
	struct audit *audit, const struct perch_id *id)
{
	struct audit_flight *flight = audit_find(audit, id);

	if (flight != NULL)
		return flight;
	flight = audit_find(audit, &(struct perch_id){{0}});
	if (flight == NULL) {
		CHECK(audit->flight_count < AUDIT_FLIGHTS_MAX);
		flight = &audit->flights[audit->flight_count++];
	}
	*flight = (struct audit_flight){*id, .history.pad = -1};
	return flight;
}

static void list_flight(struct audit *audit, const struct perch_reservation *r)
{
	struct audit_flight *flight = find_or_add(audit, &r->id);
	const struct perch_reservation *copy =
		&audit->core->reservations[audit->count].ledger;

	flight->r = copy;
	flight->pad = audit_pad_named(audit, r->port, r->pad);
	flight->seen_at = audit->now;
	flight->is_listed_cleared = r->state == PERCH_CLEARED;
	flight->nonce = r->nonce;
	audit->listed[audit->count++] = flight;
	audit_require(audit, flight->pad,
		same_id(&copy->id, &r->id) && copy->version == r->version &&
			(copy->state == r->state || flight->is_listed_cleared),
		"has a wrong copy of a reservation");
}

static void on_timetable(struct audit *audit, const struct port_event *event)
{
	const struct port_timetable *table = &event->timetable;

	audit->has_new_table =
		event->read == PORT_READ_PROVED &&
		event->block.height >= audit->view.receipt_height;
	if (!audit->has_new_table)
		return;
	audit->view.table_height = event->block.height;
	audit->pad_count = table->port->pads_count;

	for (size_t i = 0; i < audit->count; i++)
		audit->listed[i]->r = NULL;
	audit->count = 0;
	for (size_t i = 0; i < table->count; i++) {
		if (i < audit->core->count)
			list_flight(audit, &table->list[i]);
		else
			audit_require(audit, NULL,
				table->list[i].start >
					audit->clock + 31 * MINUTES,
				"lacks a reservation that is near");
	}

	for (size_t i = 0; i < audit->flight_count; i++) {
		struct audit_flight *flight = &audit->flights[i];

		if (flight->r != NULL)
			continue;
		if (flight->pad != NULL)
			*flight = (struct audit_flight){
				flight->id, flight->seen_at, flight->history};
		if (flight->history.height > event->block.height)
			continue;
		if (flight->seen_at == 0)
			flight->seen_at = audit->now;
		if (audit->now - flight->seen_at > 30 * SECONDS)
			flight->id = (struct perch_id){{0}};
	}
}

/* ---- operations ---- */

static void withdraw(
	struct audit *audit, struct audit_flight *flight, uint64_t height)
{
	if (flight != NULL && flight->r != NULL &&
		height > audit->view.table_height &&
		height >= flight->permit_height)
		raise_height(&flight->withdrawn_height, height);
}

/* A pilot's operation about a landing also ends its take-off. */
static void withdraw_flight(struct audit *audit, const struct perch_id *id)
{
	const struct audit_flight *named = audit_find(audit, id);

	for (size_t i = 0; i < audit->count; i++) {
		const struct perch_reservation *r = audit->listed[i]->r;
		bool is_half =
			r->has_pair
				? same_id(&r->pair, id)
				: named != NULL && named->r != NULL &&
					  audit->listed[i]->permit_height >
						  audit->view.table_height &&
					  same_name(r->aircraft,
						  named->r->aircraft);

		if (same_id(&r->id, id) ||
			(is_half && r->movement == PERCH_DEPARTURE))
			withdraw(audit, audit->listed[i],
				audit->event->block.height);
	}
}

static void note_right(struct audit *audit, struct audit_history *history)
{
	const struct port_event *event = audit->event;
	const struct perch_op *op = event->op;
	const struct perch_outcome *outcome = event->outcome;
	const struct audit_pad *pad =
		audit_pad_named(audit, outcome->port, outcome->pad);

	if (event->block.height < history->right_height)
		return;
	history->right_height = event->block.height;
	history->is_emergency = op->kind == PERCH_OP_DECLARE_EMERGENCY;
	history->names_pad = history->is_emergency && pad != NULL &&
			     pad == audit_pad_named(audit, op->port, op->pad) &&
			     op->insists;
	if (outcome->has_slot || outcome->has_clearance) {
		history->pad = pad != NULL ? (int)pad->index : -1;
		history->start = outcome->start;
	}
}

static void note_history(struct audit *audit, struct audit_history *history)
{
	const struct port_event *event = audit->event;
	unsigned kind = event->op->kind;

	raise_height(&history->height, event->block.height);
	if (kind == PERCH_OP_CLEAR)
		history->cleared_until = later_time(
			history->cleared_until, event->outcome->until);
	if (kind != PERCH_OP_ABORT_TAKE_OFF &&
		kind != PERCH_OP_REQUEST_CLEARANCE)
		note_right(audit, history);
}

/* True if a request is open already, or this block answers it. */
static bool is_repeated(const struct audit_flight *flight, uint64_t height)
{
	return flight != NULL && flight->r != NULL &&
	       (flight->permit_height == height ||
		       (flight->r->state == PERCH_CONFIRMED &&
			       flight->r->asked != 0 && !flight->last.is_open));
}

static void on_flight_op(struct audit *audit, const struct perch_id *id)
{
	const struct port_event *event = audit->event;
	uint64_t height = event->block.height;
	unsigned kind = event->op->kind;
	struct audit_flight *flight =
		same_name(event->outcome->port, audit->station->config.port)
			? find_or_add(audit, id)
			: audit_find(audit, id);

	if (flight != NULL)
		note_history(audit, &flight->history);
	if (kind == PERCH_OP_REQUEST_CLEARANCE && is_repeated(flight, height))
		return;
	if (kind == PERCH_OP_REQUEST_CLEARANCE || kind == PERCH_OP_REVOKE)
		withdraw(audit, flight, height);
	else if (kind != PERCH_OP_CLEAR)
		withdraw_flight(audit, id);

	if (kind == PERCH_OP_REVOKE && flight != NULL && flight->r != NULL &&
		memcmp(&event->signer, &audit->station->config.key,
			sizeof(event->signer)) != 0)
		raise_height(&flight->pad->stopped_height, height);

	for (size_t i = 0;
		kind == PERCH_OP_DECLARE_EMERGENCY && i < audit->pad_count;
		i++) {
		struct audit_pad *pad = &audit->pads[i];

		pad->is_stay_contradicted |=
			same_id(id, &pad->stayed_landing) ||
			same_id(&event->op->reservation, &pad->stayed_take_off);
	}
}

static void on_stayed(struct audit *audit, const struct port_event *event)
{
	for (size_t i = 0; i < audit->flight_count; i++) {
		struct audit_flight *flight = &audit->flights[i];

		if (flight->r == NULL ||
			same_name(flight->r->aircraft, event->op->aircraft))
			raise_height(&flight->history.stayed_height,
				event->block.height);
	}
}

static void on_restriction(struct audit *audit, const struct port_event *event)
{
	const struct perch_op *op = event->op;

	for (size_t i = 0; i < audit->pad_count; i++) {
		struct audit_pad *pad = &audit->pads[i];
		const char *name =
			op->pad[0] != '\0' ? op->pad : pad->ledger->name;

		if (pad != audit_pad_named(audit, op->port, name))
			continue;
		if (op->kind == PERCH_OP_STOP_PAD)
			raise_height(&pad->stopped_height, event->block.height);
		else if (op->from == 0 && op->number == 0)
			raise_height(&pad->closed_height, event->block.height);
	}
}

static void on_op(struct audit *audit, const struct port_event *event)
{
	const struct perch_op *op = event->op;

	switch (op->kind) {
	case PERCH_OP_ABORT_TAKE_OFF:
	case PERCH_OP_DECLARE_EMERGENCY:
		on_flight_op(audit, &event->outcome->reservation);
		return;
	case PERCH_OP_REQUEST_CLEARANCE:
	case PERCH_OP_CLEAR:
	case PERCH_OP_REVOKE:
	case PERCH_OP_GO_AROUND:
	case PERCH_OP_END_FLIGHT:
	case PERCH_OP_TERMINATE:
		on_flight_op(audit, &op->reservation);
		return;
	case PERCH_OP_STAYED:
		on_stayed(audit, event);
		return;
	case PERCH_OP_STOP_PAD:
	case PERCH_OP_CLOSE_PAD:
		on_restriction(audit, event);
		return;
	default:
		return;
	}
}

/* ---- receipts ---- */

/* True if nothing but this block's one transaction has changed the port since
 * the timetable. */
static bool is_only_change(
	const struct audit *audit, const struct perch_tx_status *status)
{
	const struct station_config *config = &audit->station->config;
	const struct archive_block *blocks = config->archive->blocks;

	for (uint64_t i = audit->view.table_height + 1;
		i <= config->archive->height; i++) {
		if (i != status->height &&
			(blocks[i].ports >> config->number & 1) != 0)
			return false;
	}
	return status->height > audit->view.table_height &&
	       blocks[status->height].count == status->op_count;
}

/* The controller must not need the evaluator to learn what it has done itself.
 */
static void check_effect(struct audit *audit, const struct core_tx *tx,
	const struct audit_flight *flight)
{
	const struct station_config *config = &audit->station->config;
	const struct audit_pad *pad = &audit->pads[tx->pad];
	struct record_reservation record;
	struct record_port port;
	struct id id;

	state_port_at(config->archive->state, config->number, &port);
	audit_require(audit, pad,
		pad->ledger->blocked == (port.pads[tx->pad].blocked != 0) &&
			pad->ledger->incursions ==
				port.pads[tx->pad].incursions,
		"has not taken a pad's state from a receipt");
	if (tx->kind == CORE_TX_USABLE || tx->kind == CORE_TX_UNUSABLE)
		audit_require(audit, pad,
			same_name(pad->ledger->unusable, tx->state.refusal),
			"has not taken its report from a receipt");

	memcpy(&id, &tx->reservation, sizeof(id));
	if (flight == NULL ||
		!state_reservation(config->archive->state, &id, &record))
		return;

	const struct perch_reservation *r = flight->r;
	bool is_right = true;
	if (tx->kind == CORE_TX_CLEAR)
		is_right = r->until == (time_ms)record.until && r->asked == 0 &&
			   r->movement == record.movement;
	if (tx->kind == CORE_TX_CLEAR || tx->kind == CORE_TX_STAYED)
		is_right &= ((r->flags ^ record.flags) & PERCH_UNREPORTED) == 0;
	audit_require(audit, pad, is_right,
		"has not taken a reservation from a receipt");
}

static void on_granted(struct audit *audit, const struct core_tx *tx,
	struct audit_flight *flight)
{
	const struct perch_tx_status *status = audit->event->tx_status;
	const struct perch_outcome *outcome =
		&status->ops[status->op_count - 1];
	bool is_news = status->height > audit->view.table_height;

	if (tx->kind == CORE_TX_CLEAR) {
		if (status->height > flight->permit_height) {
			flight->permit_height = status->height;
			flight->permit_nonce = outcome->nonce;
		}
		if (is_news && status->height > flight->withdrawn_height) {
			raise_height(&flight->nonce, outcome->nonce);
			flight->pad = audit_pad_named(
				audit, outcome->port, outcome->pad);
		}
	} else if (tx->kind == CORE_TX_REVOKE) {
		withdraw(audit, flight, status->height);
	} else if (tx->kind != CORE_TX_STAYED && is_news &&
		   outcome->state != PERCH_NONE &&
		   (tx->kind != CORE_TX_VACATED ||
			   flight == flight->pad->occupant)) {
		withdraw(audit, flight, status->height);
		audit_require(audit, flight->pad,
			flight->r->state == outcome->state &&
				flight->r->asked == 0 &&
				(flight->r->flags &
					(PERCH_UNREPORTED | PERCH_ON_PAD)) ==
					(tx->kind == CORE_TX_LANDED
							? PERCH_ON_PAD
							: 0),
			"has not taken a movement from a receipt");
	}
}

static void on_receipt(struct audit *audit, const struct audit_tx *last)
{
	struct audit_flight *flight = audit_find(audit, &last->tx.reservation);

	if (flight != NULL && flight->r == NULL)
		flight = NULL;
	raise_height(
		&audit->view.receipt_height, audit->event->tx_status->height);
	if (last->is_refused)
		return;
	if (flight != NULL)
		on_granted(audit, &last->tx, flight);
	if (is_only_change(audit, audit->event->tx_status))
		check_effect(audit, &last->tx, flight);
}

/* ---- measurements ---- */

static void on_measured(struct audit *audit, struct audit_pad *pad,
	const struct pad_state *state)
{
	if (state->unheard[0] != '\0') {
		memcpy(pad->unheard, state->unheard, sizeof(pad->unheard));
		pad->unheard_at = audit->now;
	}
	if (state->is == PAD_UNKNOWN) {
		pad->state.is = PAD_UNKNOWN;
		memcpy(pad->state.refusal, state->refusal,
			sizeof(state->refusal));
		memcpy(pad->state.settled_overhead, state->settled_overhead,
			sizeof(state->overhead));
		return;
	}

	bool is_other = state->aircraft[0] != '\0' &&
			pad->state.aircraft[0] != '\0' &&
			!same_name(state->aircraft, pad->state.aircraft);
	if (pad->state.aircraft[0] == '\0' && state->aircraft[0] != '\0' &&
		llabs(state->measured - pad->state.measured) > 5 * SECONDS)
		pad->stands_since = audit->now;
	if (state->is == PAD_OCCUPIED &&
		(!pad->was_measured || pad->was_empty || is_other)) {
		pad->stands_since =
			audit->now -
			(state->landed_at != 0 ? audit->clock - state->landed_at
					       : 0);
		pad->is_undated = audit->stepped_at >=
				  audit->station->pads[pad->index].changed_at;
	}
	if (state->is == PAD_EMPTY || is_other)
		pad->had_stay = false;
	if (pad->was_measured && state->broken_off != pad->state.broken_off)
		pad->broken_off_at =
			audit->now - (audit->clock - pad->state.measured);

	pad->was_measured = true;
	pad->was_empty = state->is == PAD_EMPTY;
	pad->state = *state;
}

/* ---- after each event ---- */

/* Timetables, operations and receipts come in any order. The newest counts. */
static void check_flight(struct audit *audit, struct audit_flight *flight)
{
	const struct perch_reservation *r = flight->r;
	uint64_t table = audit->view.table_height;
	bool is_cleared =
		flight->permit_height > table
			? flight->permit_height > flight->withdrawn_height
			: flight->is_listed_cleared &&
				  flight->withdrawn_height <= table;

	audit_require(audit, flight->pad,
		is_cleared == (r->state == PERCH_CLEARED),
		is_cleared ? "has lost a clearance"
			   : "keeps a clearance that has ended");
	audit_require(audit, flight->pad, r->nonce == flight->nonce,
		"is wrong about the last request");

	if (flight->pad->occupant == NULL &&
		(r->state == PERCH_OCCUPIED || r->state == PERCH_OVERSTAY ||
			(r->state == PERCH_CONTINGENT &&
				(r->flags & PERCH_ON_PAD) != 0)))
		flight->pad->occupant = flight;
}

static void note_stop(const struct audit *audit, struct audit_pad *pad)
{
	pad->is_stopped = pad->ledger->stops_count != 0 ||
			  pad->stopped_height > audit->view.table_height ||
			  pad->journal->press[0] != '\0' ||
			  audit->core->pads[pad->index].button.is_pressed;
}

/* From one node alone, an old block can stop a movement, but permits none. */
static bool counts(const struct audit *audit, const struct port_event *event)
{
	unsigned kind = event->op->kind;
	bool stops = kind == PERCH_OP_REVOKE ||
		     kind == PERCH_OP_ABORT_TAKE_OFF ||
		     kind == PERCH_OP_GO_AROUND || kind == PERCH_OP_STOP_PAD;

	return event->outcome->code == 0 &&
	       (!event->is_alone ||
		       (stops && event->block.height <= audit->view.newest));
}

void audit_knowledge(struct audit *audit)
{
	const struct port_event *event = audit->event;

	audit->has_new_table = false;
	audit->op_counts = event->type == PORT_OP && counts(audit, event);
	audit->answered =
		event->type == PORT_TX_STATUS ? audit_on_result(audit) : NULL;
	if (event->type == PORT_TIMETABLE)
		on_timetable(audit, event);
	else if (audit->op_counts)
		on_op(audit, event);
	else if (audit->answered != NULL)
		on_receipt(audit, audit->answered);
	CHECK(audit->core->read_height == audit->view.table_height &&
		audit->core->count == audit->count);

	for (size_t i = 0; i < audit->pad_count; i++) {
		if (event->type == PORT_PADS)
			on_measured(audit, &audit->pads[i], &event->states[i]);
		note_stop(audit, &audit->pads[i]);
		audit->pads[i].occupant = NULL;
	}
	for (size_t i = 0; i < audit->count; i++)
		check_flight(audit, audit->listed[i]);
}
