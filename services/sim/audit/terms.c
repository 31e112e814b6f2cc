/* sim/audit/terms.c -- reports breaches, and defines the manual's terms. */
#include "audit_state.h"

#include <stdio.h>
#include <stdlib.h>

void audit_require(const struct audit *audit, const struct audit_pad *pad,
	bool holds, const char *breach)
{
	const struct station_host *host = &audit->station->config.host;

	if (!holds)
		host->on_breach(host->self, audit->station,
			pad != NULL ? pad->index : 0, breach);
}

void audit_compare(const struct audit *audit, const struct audit_pad *pad,
	const char *action, bool is_taken, struct ruling ruling)
{
	if (ruling.is != (is_taken ? FORBIDDEN : DUE))
		return;

	char text[160];
	snprintf(text, sizeof(text), "sends %s`%s`, although %s",
		is_taken ? "" : "no ", action, ruling.why);
	audit_require(audit, pad, false, text);
}

const struct port_action *audit_asked(
	const struct audit *audit, enum port_action_type type)
{
	for (size_t i = 0; i < audit->actions->count; i++) {
		if (audit->actions->items[i].type == type)
			return &audit->actions->items[i];
	}
	return NULL;
}

const struct core_action *audit_action(const struct audit *audit,
	const struct audit_pad *pad, enum core_action_type type)
{
	for (size_t i = 0; i < audit->actions->core.count; i++) {
		const struct core_action *action =
			&audit->actions->core.items[i];

		if (action->type == type &&
			(pad == NULL || action->pad == pad->index))
			return action;
	}
	return NULL;
}

/* ---- pads ---- */

struct audit_pad *audit_pad_named(
	struct audit *audit, const char *port, const char *pad)
{
	for (size_t i = 0; i < audit->pad_count; i++) {
		if (same_name(pad, audit->pads[i].ledger->name) &&
			same_name(port, audit->station->config.port))
			return &audit->pads[i];
	}
	return NULL;
}

bool audit_same_group(const struct audit_pad *a, const struct audit_pad *b)
{
	return same_name(a->ledger->group, b->ledger->group);
}

bool audit_shows(
	const struct audit *audit, const struct audit_pad *pad, enum pad_is is)
{
	return pad->state.is == is &&
	       llabs(audit->clock - pad->state.measured) <= 4 * SECONDS;
}

bool audit_stands_on(const struct audit *audit, const struct audit_pad *pad,
	const char *aircraft)
{
	return audit_shows(audit, pad, PAD_OCCUPIED) &&
	       same_name(pad->state.aircraft, aircraft);
}

bool audit_has_measured(
	const struct audit_pad *pad, bool is_arrival, const char *aircraft)
{
	for (size_t i = 0; i < pad->journal->count; i++) {
		const struct measured_movement *one =
			&pad->journal->movements[i];

		if (one->is_arrival == is_arrival &&
			(aircraft == NULL ||
				same_name(one->aircraft, aircraft)))
			return true;
	}
	return false;
}

bool audit_has_landed(const struct audit *audit, const char *aircraft)
{
	for (size_t i = 0; i < audit->pad_count; i++) {
		if (audit_has_measured(&audit->pads[i], true, aircraft))
			return true;
	}
	return false;
}

static bool is_other(const char *name, const char *aircraft)
{
	return name[0] != '\0' && !same_name(name, aircraft);
}

bool audit_is_moving(const struct audit *audit, const struct audit_pad *pad,
	const char *aircraft)
{
	for (size_t i = 0; i < audit->pad_count; i++) {
		const struct audit_pad *other = &audit->pads[i];

		if (audit_same_group(pad, other) &&
			(is_other(other->open[0].aircraft, aircraft) ||
				is_other(other->open[1].aircraft, aircraft) ||
				is_other(other->state.settled_overhead,
					aircraft)))
			return true;
	}
	return false;
}

/* Return a time that has passed, even if the port's clock is ahead. */
static time_ms proved_time(const struct audit *audit)
{
	return earlier_of(
		audit->clock, audit->port->config.interlock->proved_time);
}

bool audit_is_barred(const struct audit *audit, const struct audit_pad *pad,
	const struct audit_flight *flight)
{
	for (size_t i = 0; i < pad->ledger->closures_count; i++) {
		const struct perch_closure *closure = &pad->ledger->closures[i];
		bool is_opened =
			flight != NULL && audit_is_emergency(audit, flight) &&
			flight->history.names_pad &&
			flight->history.right_height > pad->closed_height &&
			flight->r->start > closure->from;

		if (!is_opened && proved_time(audit) < closure->until &&
			(!closure->planned || closure->from <= audit->clock))
			return true;
	}
	return pad->is_stopped || pad->closed_height > audit->view.table_height;
}

/* ---- flights ---- */

struct audit_flight *audit_find(struct audit *audit, const struct perch_id *id)
{
	for (size_t i = 0; i < audit->flight_count; i++) {
		if (same_id(&audit->flights[i].id, id))
			return &audit->flights[i];
	}
	return NULL;
}

bool audit_is_cleared(
	const struct audit *audit, const struct audit_flight *flight)
{
	return flight->r->state == PERCH_CLEARED &&
	       audit->clock < flight->r->until;
}

bool audit_is_landing(const struct audit_flight *flight)
{
	return flight->r->movement == PERCH_ARRIVAL;
}

/* The port of a round trip knows whether the aircraft has left. */
bool audit_may_fly(const struct audit *audit, const struct audit_flight *flight)
{
	if ((flight->r->flags & PERCH_AIRBORNE) == 0)
		return false;
	for (size_t i = 0; flight->r->has_pair && i < audit->count; i++) {
		const struct audit_flight *half = audit->listed[i];

		if (same_id(&half->id, &flight->r->pair))
			return audit_has_measured(half->pad, false, NULL) ||
			       !audit_stands_on(
				       audit, half->pad, half->r->aircraft);
	}
	return true;
}

bool audit_is_down(const struct audit *audit, const struct audit_flight *flight)
{
	for (size_t i = 0; i < audit->pad_count; i++) {
		if (audit_stands_on(
			    audit, &audit->pads[i], flight->r->aircraft))
			return true;
	}
	return audit_has_landed(audit, flight->r->aircraft);
}

bool audit_may_have_stayed(
	const struct audit *audit, const struct audit_flight *flight)
{
	return (flight->r->flags & PERCH_DISPUTED) != 0 ||
	       flight->history.stayed_height > audit->view.table_height;
}

bool audit_is_emergency(
	const struct audit *audit, const struct audit_flight *flight)
{
	const struct audit_history *history = &flight->history;

	return flight->r->state == PERCH_CONTINGENT &&
	       audit->clock < flight->r->end &&
	       history->pad == (int)flight->pad->index &&
	       history->start == flight->r->start && history->is_emergency;
}

bool audit_needs_no_clearance(
	const struct audit *audit, const struct audit_flight *flight)
{
	return audit_is_emergency(audit, flight) &&
	       flight->r->start <= audit->clock + 5 * SECONDS &&
	       flight->withdrawn_height <= audit->view.table_height &&
	       audit_may_fly(audit, flight) && !audit_is_down(audit, flight);
}

bool audit_holds_two_groups(
	const struct audit *audit, const struct audit_flight *flight)
{
	unsigned count = 0;

	for (size_t i = 0; i < audit->pad_count; i++)
		count += !audit_same_group(flight->pad, &audit->pads[i]) &&
			 same_name(audit->pads[i].open[true].aircraft,
				 flight->r->aircraft);
	return count >= 2 && audit_is_emergency(audit, flight);
}

bool audit_group_is_cleared(
	const struct audit *audit, const struct audit_flight *flight)
{
	for (size_t i = 0; i < audit->count; i++) {
		const struct audit_flight *other = audit->listed[i];

		if (other != flight &&
			audit_same_group(other->pad, flight->pad) &&
			(audit_is_cleared(audit, other) ||
				(other->last.is_open &&
					other->last.tx.kind == CORE_TX_CLEAR)))
			return true;
	}
	return false;
}

bool audit_group_is_contingent(
	const struct audit *audit, const struct audit_flight *flight)
{
	for (size_t i = 0; i < audit->count; i++) {
		const struct perch_reservation *r = audit->listed[i]->r;

		if (audit->listed[i]->pad == flight->pad &&
			(r->flags & PERCH_AIRBORNE) != 0 &&
			!audit_is_landing(flight))
			continue;
		if (r->state == PERCH_CONTINGENT &&
			r->start - audit->core->port.before <= audit->clock &&
			audit->clock < r->end &&
			!same_name(r->aircraft, flight->r->aircraft) &&
			audit_same_group(audit->listed[i]->pad, flight->pad))
			return true;
	}
	return false;
}

const char *audit_danger(const struct audit *audit,
	const struct audit_flight *flight, bool is_arrival)
{
	const struct audit_pad *pad = flight->pad;
	const struct pad_state *state = &pad->state;
	const char *aircraft = flight->r->aircraft;
	bool is_occupied = state->is == PAD_OCCUPIED;
	bool has_begun = is_occupied == is_arrival ||
			 same_name(state->overhead, aircraft);
	bool is_crossed = false;

	for (size_t i = 0; i < audit->pad_count && !has_begun; i++) {
		if (is_other(audit->pads[i].state.settled_overhead, aircraft) &&
			audit_same_group(pad, &audit->pads[i]))
			is_crossed = true;
	}

	bool is_unordered = !audit->core->pads[pad->index].has_order &&
			    audit->now < flight->r->until - 10 * SECONDS;
	if (pad->unknown_since != 0 && !is_crossed && !is_unordered &&
		audit_was_unheard(audit, pad, aircraft, 5 * SECONDS))
		return NULL;
	if (pad->unknown_since != 0)
		return audit->now - pad->unknown_since >= 5 * SECONDS
			       ? "the pad has been unknown for 5 s"
			       : NULL;
	if (is_other(state->aircraft, aircraft) ||
		(is_arrival && is_occupied && state->aircraft[0] == '\0'))
		return "something else is on the pad";
	if (!is_arrival && !is_occupied && !state->by_air &&
		!audit_has_measured(pad, false, NULL))
		return "the aircraft was carried away";
	return is_crossed ? "another aircraft is in the approach" : NULL;
}

bool audit_was_unheard(const struct audit *audit, const struct audit_pad *pad,
	const char *aircraft, time_ms span)
{
	return pad->unheard_at != 0 && audit->now - pad->unheard_at < span &&
	       same_name(pad->unheard, aircraft) && !pad->is_stopped;
}
