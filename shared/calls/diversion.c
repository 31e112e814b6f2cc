/* calls/diversion.c -- see diversion.h. */
#include "calls/diversion.h"

#include <perch/reading.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "calls/exchange.h"
#include "calls/place_list.h"
#include "contract/refusal.h"

/* ---- the choice ---- */

static bool has_window(const struct place_question *question)
{
	const struct perch_reservation *landing = &question->landing;

	return question->now < landing->end &&
	       (landing->state != PERCH_CONTINGENT ||
		       (landing->flags & PERCH_EMERGENCY) != 0);
}

/* A later window is no better than the landing's own one on a usable pad. */
static bool is_no_better(
	const struct place_list *list, const struct landing_place *place)
{
	const struct landing_place *own = list->places[0];

	if (place->kind > PLACE_SAME_PORT || !has_window(&list->question))
		return false;
	return place->kind == PLACE_SAME_PAD ||
	       (place->now != PLACE_FREE && own->kind == PLACE_SAME_PAD &&
		       !own->is_held_up);
}

static bool was_left(const struct diversion_wishes *wishes,
	const struct landing_place *place)
{
	for (size_t i = 0; i < wishes->left_count; i++) {
		if (strcmp(wishes->left[i].port, place->port->name) == 0 &&
			strcmp(wishes->left[i].pad, place->pad) == 0)
			return true;
	}
	return false;
}

/* The ledger applies a limit only to a price in exactly its currency. At its
 * own port, a landing keeps its hourly price. */
static bool is_within(const struct perch_price_limit *limit,
	const struct landing_place *place)
{
	const struct plan_price *price = &place->price;
	uint64_t hourly = place->kind <= PLACE_SAME_PORT ? 0 : price->hourly;

	if (strcmp(limit->currency, price->currency) != 0)
		return price->price == 0 && hourly == 0;
	return price->price <= limit->price && hourly <= limit->hourly;
}

static bool may_take(const struct landing_place *place,
	const struct landing_place *alternate,
	const struct diversion_wishes *wishes)
{
	return place->status == PLACE_FREE && place->has_price &&
	       !place->is_held_up &&
	       (place == alternate || is_within(&wishes->limit, place));
}

const struct landing_place *diversion_pick(const struct place_list *list,
	const struct landing_place *alternate,
	const struct diversion_wishes *wishes)
{
	struct place_wishes policy = {0};

	for (size_t i = 0; i < list->count; i++) {
		const struct landing_place *place = list->places[i];
		bool is_here = place->kind <= PLACE_SAME_PORT;

		if (!may_take(place, alternate, wishes) ||
			is_no_better(list, place) ||
			(is_here && wishes->must_leave_port))
			policy.barred |= 1u << i;
		if (was_left(wishes, place))
			policy.last |= 1u << i;
	}
	if (list->question.only_pad == NULL)
		return places_choose(list, &policy);

	/* A person has chosen this pad, so no other one is better. */
	const struct landing_place *only = list->places[0];
	return list->count > 0 && may_take(only, alternate, wishes) ? only
								    : NULL;
}

/* ---- the search ---- */

struct diversion_search {
	struct place_question question;
	const struct diversion_wishes *wishes;
	struct diversion_place *out;
	struct place_list list;
};

/* A go-around that names no place takes the alternate, at the price that the
 * booking has signed. Find that place if such a go-around would get it. */
static bool try_alternate(struct asking *asking, const struct place_list *list,
	const struct landing_place **out)
{
	const struct perch_reservation *landing = &list->question.landing;
	struct perch_outcome got;
	struct perch_tx tx;

	*out = NULL;
	if (!list->question.only_booked || landing->alternate_port[0] == '\0')
		return true;
	perch_tx_start(&tx, PERCH_ALL);
	CHECK(perch_tx_go_around(&tx, &(struct perch_go_around){&landing->id,
					      landing->version}) == PERCH_OK);
	if (!place_list_dry_run(asking, &tx, &got))
		return false;
	if (got.code != REFUSAL_GRANTED || got.state != PERCH_CONFIRMED ||
		got.end <= list->question.now)
		return true;

	for (size_t i = 0; i < list->count; i++) {
		const struct landing_place *place = list->places[i];

		if (place->kind != PLACE_SAME_PAD &&
			strcmp(place->port->name, got.port) == 0 &&
			strcmp(place->pad, got.pad) == 0)
			*out = place;
	}
	return true;
}

static bool search_place(struct asking *asking, void *context)
{
	struct diversion_search *self = context;
	const struct landing_place *alternate;

	if (!place_list_try(asking, &self->list, &self->question) ||
		!try_alternate(asking, &self->list, &alternate))
		return false;

	const struct landing_place *place =
		diversion_pick(&self->list, alternate, self->wishes);
	if (place == NULL)
		return call_fail(asking->call, PERCH_REFUSED, "not_found",
			"the evaluator has found no landing place");

	*self->out = (struct diversion_place){0};
	if (place == alternate)
		return true;
	memcpy(self->out->port, place->port->name, sizeof(self->out->port));
	memcpy(self->out->pad, place->pad, sizeof(self->out->pad));
	self->out->start = place->start;
	self->out->end = place->end;
	return true;
}

bool diversion_find(struct perch_call *call,
	const struct perch_reservation *landing, const struct perch_place *to,
	const struct diversion_wishes *wishes, struct diversion_place *out)
{
	CALL_SCOPE(call);
	struct diversion_search *search = calloc(1, sizeof(*search));

	CHECK(search != NULL);
	search->wishes = wishes;
	search->out = out;
	search->question = (struct place_question){
		.only_port = to != NULL ? to->port : NULL,
		.only_pad = to != NULL ? to->pad : NULL,
		.only_booked = to == NULL,
		.is_immediate = true};

	bool is_found = place_question_read(call, &search->question, landing) &&
			evaluators_ask(call, call_memory(call)->final_height,
				search_place, search);
	free(search);
	if (is_found || !call_is_refused(call, "not_found"))
		return is_found;
	return call_fail(call, PERCH_REFUSED, "no_place",
		"no such place is usable, free and within the price limit, or "
		"the ledger does not show the aircraft in the air; keep "
		"waiting, choose another place, or declare an emergency");
}

bool perch_divert(struct perch_call *call, const struct perch_reservation *seen,
	const struct perch_place *to, const struct perch_price_limit *limit,
	struct perch_reservation *out)
{
	struct sighting former = sighting_of(seen), present = {SIGHTING_FRESH};
	struct perch_reservation *landing = &present.reservation;
	struct diversion_wishes wishes = {0};
	time_ms began = perch_now();
	struct diversion_place place;

	if (limit != NULL)
		wishes.limit = *limit;
	if (!perch_read_reservation(call, &seen->id, landing))
		return false;
	if (former.source != SIGHTING_NONE &&
		landing->version != seen->version &&
		!sighting_may_go_around(&former, landing))
		return call_fail(call, PERCH_REFUSED, "version",
			"the landing has changed; read the landing again, and "
			"choose a place again");

	if (!diversion_find(call, landing, to, &wishes, &place) ||
		!exchange_go_around(&(struct exchange){call}, &present,
			&(struct perch_place){
				place.port, place.pad, place.start, place.end},
			limit, began))
		return false;
	*out = *landing;
	return true;
}
