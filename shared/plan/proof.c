/* plan/proof.c -- see proof.h. */
#include "plan/proof.h"

#include "plan/internal.h"

static bool is_closed(const struct perch_pad *pad,
	const struct perch_reservation *reservation)
{
	for (size_t i = 0; i < pad->closures_count; i++) {
		if (pad->closures[i].from < reservation->end &&
			reservation->start < pad->closures[i].until)
			return true;
	}
	return !pad->open;
}

void plan_add_proved(struct plan_facts *facts,
	const struct perch_reservation *reservation,
	const struct perch_port *port)
{
	plan_add_own(facts, reservation, 0);

	struct known_row *row = known_find_row(facts, &reservation->id);
	for (size_t i = 0; !row->is_proved && i < port->pads_count; i++) {
		const struct perch_pad *pad = &port->pads[i];

		if (strcmp(pad->name, reservation->pad) == 0)
			row->is_closed = is_closed(pad, reservation);
	}
	row->is_proved = true;
}

bool plan_has_proved(const struct plan_facts *facts, const struct perch_id *id)
{
	const struct known_row *row = known_find_row(facts, id);

	return row != NULL && row->is_proved;
}

static bool decides_steps(const struct half *half)
{
	return half != NULL && (half->is_relied || half->is_open);
}

void proof_list_unproved(struct plan_draft *draft)
{
	struct plan *plan = draft->plan;

	for (size_t i = 0; plan->step_count > 0 && i < draft->facts->row_count;
		i++) {
		const struct half *half = &draft->halves[i];

		if (!half->row->is_proved &&
			half->row->record.state < PERCH_WAITLISTED &&
			(decides_steps(half) || decides_steps(half->pair)))
			*APPEND(plan->unproved, plan->unproved_count) =
				half_window(half, half->old);
	}
}

/* Return the proved record that names this one as its other half, or NULL. */
static const struct perch_reservation *proved_half(
	const struct plan_facts *facts, const struct perch_reservation *record)
{
	if (!record->has_pair || !plan_has_proved(facts, &record->pair))
		return NULL;

	const struct perch_reservation *other =
		&known_find_row(facts, &record->pair)->record;
	return other->has_pair &&
			       memcmp(&other->pair, &record->id, ID_SIZE) == 0
		       ? other
		       : NULL;
}

/* True if an ended half agrees with the live half of its flight. An aircraft
 * that has left early can get a landing before its take-off's window. */
static bool fits_live_half(const struct perch_reservation *ended,
	const struct perch_reservation *live)
{
	return strcmp(ended->aircraft, live->aircraft) == 0 &&
	       (ended->movement != PERCH_DEPARTURE ||
		       ended->start < live->end + LOCAL_HOUR_MS);
}

/* True if a proved half of a flight should have a live other half, but no proof
 * shows one. Both halves are live until the flight begins, unless a flag says
 * why not. */
static bool lacks_half(
	const struct plan_facts *facts, const struct perch_reservation *proved)
{
	return proved->has_pair && proved->state <= PERCH_CONFIRMED &&
	       proved->flags == 0 && !plan_has_proved(facts, &proved->pair);
}

/* Check a flight that the request names. A selection takes its aircraft and its
 * day from that flight, so a false record would make the plan change other
 * flights. */
static enum plan_verdict check_named(
	const struct plan_facts *facts, const struct perch_id *id)
{
	const struct known_row *row = known_find_row(facts, id);
	if (row == NULL)
		return PLAN_PROVED;

	const struct perch_reservation *named = &row->record;
	const struct perch_reservation *live =
		row->is_proved ? named : proved_half(facts, named);
	if (live == NULL)
		return PLAN_NOT_LIVE;
	if (lacks_half(facts, live))
		return PLAN_CONTRADICTED;

	const struct known_row *other =
		live->has_pair ? known_find_row(facts, &live->pair) : NULL;
	return other == NULL || other->is_proved ||
			       proved_half(facts, &other->record) != live ||
			       fits_live_half(&other->record, live)
		       ? PLAN_PROVED
		       : PLAN_CONTRADICTED;
}

enum plan_verdict plan_check_proved(const struct plan *plan,
	const struct plan_facts *facts, const struct plan_request *request)
{
	/* A plan that only copies the named flight does not change it, so that
	 * flight may have ended. */
	bool changes_named = request->action > PLAN_REBOOK;

	CHECK(plan->unproved_count == 0);
	for (size_t i = 0; changes_named && plan->step_count > 0 &&
			   i < request->selected_count;
		i++) {
		enum plan_verdict verdict =
			check_named(facts, &request->selected[i].id);

		if (verdict != PLAN_PROVED)
			return verdict;
	}

	for (size_t i = 0; i < plan->step_count; i++) {
		const struct plan_step *step = &plan->steps[i];
		if (step->kind == PERCH_OP_RESERVE)
			continue;

		const struct known_row *row =
			known_find_row(facts, &step->before.id);
		if (row != NULL &&
			(!row->is_proved ||
				(!step->is_neighbour &&
					lacks_half(facts, &row->record))))
			return PLAN_CONTRADICTED;
	}
	return PLAN_PROVED;
}
