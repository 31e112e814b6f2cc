/* controller/core/query.c -- see query.h. */
#include "query.h"

#include <string.h>

bool core_same_id(const struct perch_id *a, const struct perch_id *b)
{
	return memcmp(a, b, sizeof(*a)) == 0;
}

/* ---- the port and its pads ---- */

bool core_is_old_network(const struct core *core)
{
	return core->has_ledger && core->port.next_number == 0;
}

bool core_is_synced(const struct core *core)
{
	return core->has_ledger && !core_is_old_network(core) &&
	       !core->lacks_lease && core->synced_at > 0 &&
	       core->now - core->synced_at <= CORE_SYNCED_MS;
}

int core_pad_named(const struct core *core, const char *name)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		if (strcmp(core->port.pads[i].name, name) == 0)
			return (int)i;
	}
	return -1;
}

int core_pad_at(const struct core *core, const char *port, const char *pad)
{
	return strcmp(port, core->config.port) == 0 ? core_pad_named(core, pad)
						    : -1;
}

bool core_same_group(const struct core *core, size_t a, size_t b)
{
	return strcmp(core->port.pads[a].group, core->port.pads[b].group) == 0;
}

bool core_pad_is_fresh(const struct core *core, size_t pad)
{
	const struct pad_state *state = &core->pads[pad].state;

	return state->is != PAD_UNKNOWN &&
	       core->now - state->measured <= CORE_MEASURED_MS &&
	       state->measured - core->now <= CORE_MEASURED_MS;
}

bool core_was_occupied(const struct core_pad *pad)
{
	return pad->was_measured &&
	       (pad->state.is == PAD_OCCUPIED ||
		       (pad->state.is == PAD_UNKNOWN &&
			       pad->state.aircraft[0] != '\0'));
}

bool core_is_unusable(const struct core_pad *pad)
{
	return pad->refused_since != 0 && !pad->state.is_weather;
}

bool core_is_reported(const struct core_pad *pad)
{
	return pad->ledger.unusable[0] != '\0';
}

bool core_stands_on(const struct core *core, size_t pad, const char *aircraft)
{
	const struct pad_state *state = &core->pads[pad].state;

	return core_pad_is_fresh(core, pad) && state->is == PAD_OCCUPIED &&
	       aircraft[0] != '\0' && strcmp(state->aircraft, aircraft) == 0;
}

int64_t core_unheard_at(
	const struct core *core, size_t pad, const char *aircraft)
{
	const struct core_pad *p = &core->pads[pad];

	return strcmp(p->unheard, aircraft) == 0 && !core_is_stopped(core, pad)
		       ? p->unheard_at
		       : 0;
}

int64_t core_clearance_ms(const struct core *core, bool is_arrival)
{
	return is_arrival && core->config.landing_ms != 0
		       ? core->config.landing_ms
		       : core->config.clearance_ms;
}

enum err core_check_aircraft(const struct core *core, const char *aircraft)
{
	if (core->config.check_aircraft == NULL)
		return ERR_OK;
	return core->config.check_aircraft(*core->config.device, aircraft);
}

/* ---- the journal ---- */

struct journal_pad *core_journal(const struct core *core, size_t pad)
{
	return &core->config.journal->pads[pad];
}

bool core_is_stopped(const struct core *core, size_t pad)
{
	const struct core_pad *p = &core->pads[pad];

	return p->ledger.stops_count != 0 ||
	       p->stopped_height > core->read_height || p->button.is_pressed ||
	       core_journal(core, pad)->press[0] != '\0';
}

bool core_has_flown(const struct core *core, size_t pad)
{
	const struct journal_pad *kept = core_journal(core, pad);

	for (size_t i = 0; i < kept->count; i++) {
		if (!kept->movements[i].is_arrival)
			return true;
	}
	return false;
}

bool core_has_unreported_landing(const struct core *core, const char *aircraft)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		const struct journal_pad *kept = core_journal(core, i);

		for (size_t j = 0; j < kept->count; j++) {
			if (kept->movements[j].is_arrival &&
				strcmp(kept->movements[j].aircraft, aircraft) ==
					0)
				return true;
		}
	}
	return false;
}

/* ---- reservations ---- */

struct core_reservation *core_find(struct core *core, const struct perch_id *id)
{
	for (size_t i = 0; i < core->count; i++) {
		if (core_same_id(&core->reservations[i].ledger.id, id))
			return &core->reservations[i];
	}
	return NULL;
}

static bool is_on_pad(const struct perch_reservation *r)
{
	return r->state == PERCH_OCCUPIED || r->state == PERCH_OVERSTAY ||
	       (r->state == PERCH_CONTINGENT && (r->flags & PERCH_ON_PAD) != 0);
}

struct core_reservation *core_occupant(struct core *core, size_t pad)
{
	for (size_t i = 0; i < core->count; i++) {
		struct core_reservation *reservation = &core->reservations[i];

		if (reservation->pad == pad && is_on_pad(&reservation->ledger))
			return reservation;
	}
	return NULL;
}

bool core_is_cleared(
	const struct core *core, const struct core_reservation *reservation)
{
	return reservation->ledger.state == PERCH_CLEARED &&
	       core->now < reservation->ledger.until;
}

bool core_is_last_moment(const struct core *core, int64_t time)
{
	for (size_t i = 0; i < core->count; i++) {
		if (core->reservations[i].ledger.until == time + 1)
			return true;
	}
	return false;
}

struct core_reservation *core_find_cleared(struct core *core, size_t pad)
{
	for (size_t i = 0; i < core->count; i++) {
		struct core_reservation *reservation = &core->reservations[i];

		if (reservation->pad == pad &&
			core_is_cleared(core, reservation))
			return reservation;
	}
	return NULL;
}

bool core_is_waiting(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;
	return core_is_cleared(core, reservation) ||
	       (r->state == PERCH_CONFIRMED && r->asked != 0 &&
		       r->start <= core->now && core->now < r->end);
}

bool core_is_old_request(
	const struct core *core, const struct core_reservation *reservation)
{
	int64_t asked = reservation->ledger.asked;

	return core->now - asked > CORE_REQUEST_MS ||
	       asked + CORE_SKEW_MS < core->pads[reservation->pad].stands_since;
}

bool core_could_be(
	const struct core_reservation *reservation, const char *aircraft)
{
	return aircraft[0] == '\0' || reservation->ledger.aircraft[0] == '\0' ||
	       strcmp(reservation->ledger.aircraft, aircraft) == 0;
}

bool core_is_mere_object(const struct pad_state *state)
{
	return state->is == PAD_OCCUPIED && state->aircraft[0] == '\0' &&
	       !state->by_air;
}

struct core_reservation *core_find_unreported(
	struct core *core, size_t pad, const char *aircraft)
{
	for (size_t i = 0; i < core->count; i++) {
		struct core_reservation *reservation = &core->reservations[i];

		if (reservation->pad == pad &&
			(reservation->ledger.flags & PERCH_UNREPORTED) != 0 &&
			core_could_be(reservation, aircraft))
			return reservation;
	}
	return NULL;
}

/* Unlike `revoke`, an abort keeps the approach until the clearance's old end.
 * A clearance that ends later was given after that abort. */
bool core_was_aborted(
	const struct core *core, const struct core_reservation *departure)
{
	const struct perch_reservation *r = &departure->ledger;
	const struct movement *last = &departure->permit.movement;
	int64_t kept = core->pads[departure->pad].ledger.departing_until;

	return (r->flags & PERCH_UNREPORTED) != 0 && r->until != 0 &&
	       r->until < kept &&
	       (last->is_arrival || last->until + CORE_MARGIN_MS <= kept);
}

bool core_group_is_cleared(
	const struct core *core, const struct core_reservation *self)
{
	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *reservation =
			&core->reservations[i];

		if (reservation == self ||
			!core_same_group(core, self->pad, reservation->pad))
			continue;
		if (core_is_cleared(core, reservation) ||
			(reservation->pending.is_sent &&
				reservation->pending.tx.kind == CORE_TX_CLEAR))
			return true;
	}
	return false;
}

enum core_obstacle core_measured_obstacle(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct pad_state *state = &core->pads[reservation->pad].state;

	if (!core_pad_is_fresh(core, reservation->pad))
		return OBSTACLE_UNMEASURED;
	if (state->refusal[0] != '\0' || reservation->refusal[0] != '\0')
		return OBSTACLE_REFUSED;
	if (reservation->ledger.movement == PERCH_ARRIVAL)
		return state->is == PAD_EMPTY ? OBSTACLE_NONE
					      : OBSTACLE_OCCUPIED;
	if (state->is == PAD_EMPTY)
		return OBSTACLE_NOT_THERE;
	return strcmp(state->aircraft, reservation->ledger.aircraft) == 0
		       ? OBSTACLE_NONE
		       : OBSTACLE_OCCUPIED;
}

/* True if a landing cannot begin until this take-off has freed its pad. */
static bool waits_for_take_off(const struct core_reservation *landing,
	const struct core_reservation *self)
{
	return self->ledger.movement == PERCH_DEPARTURE &&
	       landing->pad == self->pad &&
	       (landing->ledger.flags & PERCH_AIRBORNE) != 0;
}

bool core_group_is_contingent(
	const struct core *core, const struct core_reservation *self)
{
	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *other = &core->reservations[i];
		const struct perch_reservation *r = &other->ledger;

		if (r->state == PERCH_CONTINGENT &&
			r->start <= core->now + core->port.before &&
			core->now < r->end &&
			strcmp(r->aircraft, self->ledger.aircraft) != 0 &&
			core_same_group(core, self->pad, other->pad) &&
			!waits_for_take_off(other, self))
			return true;
	}
	return false;
}

/* ---- flights ---- */

struct core_note *core_note_of(
	const struct core *core, const struct perch_id *id)
{
	for (size_t i = 0; i < core->note_count; i++) {
		if (core_same_id(&core->notes[i].id, id))
			return &core->notes[i];
	}
	return NULL;
}

bool core_is_still_there(
	const struct core *core, const struct core_reservation *departure)
{
	return !core_has_flown(core, departure->pad) &&
	       core_stands_on(core, departure->pad, departure->ledger.aircraft);
}

bool core_may_fly(
	const struct core *core, const struct core_reservation *landing)
{
	if ((landing->ledger.flags & PERCH_AIRBORNE) == 0)
		return false;

	for (size_t i = 0; landing->ledger.has_pair && i < core->count; i++) {
		const struct core_reservation *half = &core->reservations[i];

		if (core_same_id(&half->ledger.id, &landing->ledger.pair))
			return !core_is_still_there(core, half);
	}
	return true;
}

bool core_is_on_ground(
	const struct core *core, const struct core_reservation *landing)
{
	const struct perch_reservation *r = &landing->ledger;
	const struct core_note *note = core_note_of(core, &r->id);

	for (size_t i = 0; i < core->port.pads_count; i++) {
		if (core_stands_on(core, i, r->aircraft))
			return true;
	}
	return core_has_unreported_landing(core, r->aircraft) ||
	       (note != NULL && note->origin.is_grounded &&
		       ((r->flags & PERCH_DISPUTED) != 0 ||
			       note->origin.height > core->read_height));
}

/* Return the note that describes this contingent window, or NULL. */
static const struct core_note *note_of_window(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;
	const struct core_note *note = core_note_of(core, &r->id);

	return r->state == PERCH_CONTINGENT && note != NULL &&
			       note->pad == (int)reservation->pad &&
			       note->start == r->start && core->now < r->end
		       ? note
		       : NULL;
}

bool core_is_emergency(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct core_note *note = note_of_window(core, reservation);

	return note != NULL && note->is_emergency;
}

bool core_looks_like_emergency(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;

	return r->state == PERCH_CONTINGENT &&
	       (r->flags & PERCH_AIRBORNE) != 0 && core->now < r->end;
}

bool core_needs_no_clearance(
	const struct core *core, const struct core_reservation *reservation)
{
	/* The ledger's time may be a moment ahead of the port's. */
	return core_is_emergency(core, reservation) &&
	       core->now + CORE_SKEW_MS >= reservation->ledger.start &&
	       reservation->withdrawn_height <= core->read_height &&
	       core_may_fly(core, reservation) &&
	       !core_is_on_ground(core, reservation);
}

int64_t core_surely_reached(const struct core *core)
{
	int64_t proved = core->config.interlock->proved_time;

	return proved != 0 && proved < core->now ? proved : core->now;
}

bool core_is_barred(const struct core *core, size_t pad,
	const struct core_reservation *reservation)
{
	const struct core_pad *p = &core->pads[pad];
	int64_t insisted_at = 0; /* when an emergency wanted this pad */

	if (core_is_stopped(core, pad) || p->closed_height > core->read_height)
		return true;
	if (reservation != NULL && core_is_emergency(core, reservation) &&
		note_of_window(core, reservation)->insists &&
		note_of_window(core, reservation)->basis_height >
			p->closed_height)
		insisted_at = reservation->ledger.start;

	for (size_t i = 0; i < p->ledger.closures_count; i++) {
		const struct perch_closure *closure = &p->ledger.closures[i];
		/* An immediate closure has begun, whatever the port's clock
		 * says. */
		bool has_begun =
			!closure->planned || closure->from <= core->now;

		if (has_begun && core_surely_reached(core) < closure->until &&
			insisted_at <= closure->from)
			return true;
	}
	return !p->ledger.open && insisted_at == 0;
}

const struct perch_key *core_report_signer(
	const struct core *core, const struct perch_id *tx)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		const struct journal_pad *pad = &core->config.journal->pads[i];
		const struct measured_movement *oldest = pad->movements;

		if (pad->count > 0 && oldest->valid_until != 0 &&
			core_same_id(&oldest->tx, tx))
			return &oldest->signer;
	}
	return NULL;
}
