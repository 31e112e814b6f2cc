/* sim/apron/choice.c -- see choice.h. */
#include "choice.h"

#include "base/check.h"
#include "gen/export.h"
#include "ledger.h"
#include "plan.h"
#include "plan/ledger.h"
#include "rules.h"

static enum readiness_state read_readiness(const struct apron *apron,
	const struct place_port *port, const struct apron_aircraft *aircraft)
{
	uint32_t number;
	bool is_found =
		state_port_number(apron->state, view_text(port->name), &number);

	CHECK(is_found);
	return (enum readiness_state)lease_book_read(
		apron->archive->leases[number], view_text(aircraft->name),
		apron->now)
		.state;
}

const struct place_list *choice_list(struct apron *apron,
	const struct apron_aircraft *aircraft,
	const struct place_question *question)
{
	static struct place_list list; /* these are too large for the stack */
	static struct plan_trial trial;
	struct plan_facts *facts = plan_facts_new();
	arena_mark mark = ledger_begin_trial(apron);
	places_read_state(&list, facts, apron->state, question);
	for (size_t i = 0; i < list.port_count; i++)
		list.ports[i].readiness =
			read_readiness(apron, &list.ports[i], aircraft);
	places_find(&list, facts);
	plan_facts_free(&facts);

	places_try(&trial, &list, apron->state, &aircraft->company,
		&(struct id){{0}});
	arena_rollback(&apron->arena, mark);
	return &list;
}

static struct place_question ask_about(const struct apron *apron,
	const struct apron_aircraft *aircraft, const struct id *landing)
{
	struct place_question question = {
		.now = apron->now, .past = {aircraft->flight.lands_at}};
	struct record_reservation record;

	bool is_live = state_reservation(apron->state, landing, &record);
	CHECK(is_live);
	record_reservation_export(&question.landing, &record);
	return question;
}

/* True if the list shows nothing that keeps an aircraft off the pad itself. */
static bool looks_usable(const struct landing_place *place)
{
	return place->now <= PLACE_TAKEN &&
	       !readiness_is_fault(place->port->readiness) &&
	       (place->port->bad_weather >> (place->pad[0] - 'A') & 1) == 0;
}

/* A request lets a slot begin early if the pad is free until then. */
static time_ms free_from(const struct landing_place *place, time_ms start)
{
	return place->now == PLACE_FREE ? place->port->arrival
					: latest(start, place->port->arrival);
}

static const struct landing_place *find_own(const struct place_list *list)
{
	for (size_t i = 0; i < list->count; i++) {
		if (list->places[i]->kind == PLACE_SAME_PAD)
			return list->places[i];
	}
	return NULL;
}

/* Return when the aircraft can land without a go-around, or APRON_NEVER. */
static time_ms stay_until(const struct apron *apron,
	const struct landing_place *own, const struct apron_booking *landing)
{
	if (!looks_usable(own))
		return APRON_NEVER;
	if (own->now == PLACE_FREE)
		return apron->now;
	return landing->state == RESERVATION_CONFIRMED &&
			       apron->now < landing->end
		       ? latest(landing->start, apron->now)
		       : APRON_NEVER;
}

void choice_make(struct apron *apron, struct apron_aircraft *aircraft,
	const struct apron_booking *landing, bool is_unanswered)
{
	struct place_question question =
		ask_about(apron, aircraft, &landing->id);
	const struct place_list *list = choice_list(apron, aircraft, &question);
	const struct landing_place *own = find_own(list), *best = NULL;

	CHECK(own != NULL);
	rules_on_list(apron, landing, looks_usable(own));

	time_ms first =
		is_unanswered ? APRON_NEVER : stay_until(apron, own, landing);
	for (size_t i = 0; i < list->count; i++) {
		const struct landing_place *place = list->places[i];
		time_ms from = free_from(place, place->start);

		if (place->status != PLACE_FREE || !looks_usable(place) ||
			!apron_port_named(
				apron, view_text(place->port->name)) ||
			from >= first ||
			(place == own && apron->now < landing->end &&
				is_unanswered))
			continue;
		first = from;
		best = place;
	}

	if (best != NULL)
		plan_go_around(apron, aircraft, landing,
			apron_pad_named(apron, view_text(best->port->name),
				view_text(best->pad)),
			best->start, best->end);
}
