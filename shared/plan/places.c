/* plan/places.c -- choose the places of a list, try them, and describe them. */
#include "plan/places.h"

#include "plan/facts_state.h"
#include "po/po.h"

/* ---- the choice ---- */

static bool is_alternate_pad(
	const struct place_list *list, const struct landing_place *place)
{
	const struct perch_reservation *landing = &list->question.landing;

	return strcmp(place->port->name, landing->alternate_port) == 0 &&
	       strcmp(place->pad, landing->alternate_pad) == 0;
}

/* Without a free slot, a place is still good for an emergency. */
static bool is_better(const struct place_list *list,
	const struct landing_place *one, const struct landing_place *other)
{
	bool is_free = one->status == PLACE_FREE;

	if (is_free != (other->status == PLACE_FREE))
		return is_free;
	if (is_free && one->drawback_ms != other->drawback_ms)
		return one->drawback_ms < other->drawback_ms;
	if (one->now != other->now)
		return one->now < other->now;
	return is_alternate_pad(list, one);
}

static void list_all(
	struct place_list *list, struct place_port *port, enum place_kind kind)
{
	for (size_t i = 0; i < port->pad_count; i++) {
		if (port->pads[i].kind == kind)
			list->places[list->count++] = &port->pads[i];
	}
}

static void list_best(struct place_list *list, struct place_port *port)
{
	struct landing_place *best = &port->pads[0];

	for (size_t i = 1; i < port->pad_count; i++) {
		if (is_better(list, &port->pads[i], best))
			best = &port->pads[i];
	}
	if (port->pad_count > 0)
		list->places[list->count++] = best;
}

static bool is_usable(const struct landing_place *place)
{
	return place->status == PLACE_FREE &&
	       !readiness_is_fault(place->port->readiness);
}

/* True if an emergency on this pad waits at most for a movement to end. A place
 * whose lock is overdue has no slot either. */
static bool serves_emergency(const struct place_question *question,
	const struct landing_place *place)
{
	return place->kind == PLACE_SAME_PAD &&
	       (question->landing.flags & PERCH_EMERGENCY) != 0 &&
	       place->now <= PLACE_LOCKED && place->status != PLACE_LOCKED;
}

/* True if a pad at the destination makes every go-around bad advice. That would
 * end an emergency, or divert a flight that is too far away for a slot. */
static bool is_worth_staying(
	const struct place_list *list, const struct landing_place *place)
{
	const struct place_question *question = &list->question;

	if (serves_emergency(question, place))
		return true;
	return place->kind <= PLACE_SAME_PORT && is_usable(place) &&
	       list->arrival >=
		       question->now + GO_AROUND_MS_MAX - PLACES_SLOT_MS_MIN;
}

static const struct landing_place *find_best(const struct place_list *list)
{
	const struct landing_place *best = NULL;

	for (size_t i = 0; i < list->count; i++) {
		const struct landing_place *place = list->places[i];

		if (is_worth_staying(list, place))
			return NULL;
		if (is_usable(place) && place->port->arrival < place->end &&
			(best == NULL || is_better(list, place, best)))
			best = place;
	}
	return best;
}

struct landing_place *places_next(struct place_list *list)
{
	list->count = 0;
	for (size_t i = 0; i < list->port_count; i++) {
		struct place_port *port = &list->ports[i];

		list_all(list, port, PLACE_SAME_PAD);
		list_all(list, port, PLACE_SAME_PORT);
		if (port->kind != PLACE_SAME_PORT)
			list_best(list, port);
	}

	for (size_t i = 0; i < list->count; i++) {
		struct landing_place *place = list->places[i];

		if (place->status == PLACE_FREE && !place->is_tried)
			return place;
	}
	list->best = find_best(list);
	return NULL;
}

/* ---- a policy's choice ---- */

_Static_assert(PLACES_MAX <= 32, "place_wishes has a bit for each place");

/* A landing's present terms bind the operator already. */
static bool can_afford(const struct place_list *list,
	const struct plan_price *price, const struct place_wishes *wishes)
{
	const struct perch_reservation *landing = &list->question.landing;
	const struct perch_rate *rate = landing->terms->rate;
	bool is_signed = landing->terms_count > 0 &&
			 landing->terms->rate_count > 0 &&
			 strcmp(rate->currency, price->currency) == 0 &&
			 price->hourly <= rate->hourly_max;

	if (!wishes->has_limits ||
		(price->price == 0 && (price->hourly == 0 || is_signed)))
		return true;
	return price->price <= wishes->max_price &&
	       (price->hourly <= wishes->max_hourly || is_signed) &&
	       (wishes->currency == NULL ||
		       plan_limit_applies(wishes->currency, price->currency));
}

/* True if the aircraft has this pad now, and the list sees no obstacle. Then it
 * waits for a cause that a new slot would not remove. */
static bool has_failed(
	const struct place_list *list, const struct landing_place *place)
{
	const struct place_question *question = &list->question;

	return place->kind == PLACE_SAME_PAD && place->now == PLACE_FREE &&
	       question->landing.state == PERCH_CONFIRMED &&
	       question->landing.start <= question->now &&
	       question->now < question->landing.end;
}

static unsigned rank_of(const struct landing_place *place)
{
	if (place->kind <= PLACE_SAME_PORT && place->now == PLACE_FREE)
		return 0;
	return place->kind == PLACE_ALTERNATE && place->now <= PLACE_LOCKED ? 1
									    : 2;
}

/* Among pads that are free now, the risks decide: the aircraft lands early. */
static bool goes_before(
	const struct landing_place *one, const struct landing_place *other)
{
	if (rank_of(one) != rank_of(other))
		return rank_of(one) < rank_of(other);
	if (rank_of(one) > 0 && one->start != other->start)
		return one->start < other->start;
	return one->drawback_ms < other->drawback_ms;
}

/* True if this port sends no heartbeats, and another port is ready. An aircraft
 * must land, so such a port remains a last resort. */
static bool lacks_controller(
	const struct place_list *list, const struct landing_place *place)
{
	bool has_ready = false;

	for (size_t i = 0; i < list->port_count; i++)
		has_ready |= list->ports[i].readiness == READINESS_READY;
	return has_ready && place->port->readiness == READINESS_UNKNOWN;
}

static const struct landing_place *choose_without(const struct place_list *list,
	const struct place_wishes *wishes, unsigned skipped)
{
	const struct landing_place *best = NULL;

	for (size_t i = 0; i < list->count; i++) {
		const struct landing_place *place = list->places[i];

		if ((skipped >> i & 1) == 0 && is_usable(place) &&
			!lacks_controller(list, place) &&
			!place->has_bad_weather &&
			place->port->arrival < place->end &&
			!has_failed(list, place) &&
			can_afford(list, &place->price, wishes) &&
			(best == NULL || goes_before(place, best)))
			best = place;
	}
	return best;
}

const struct landing_place *places_choose(
	const struct place_list *list, const struct place_wishes *wishes)
{
	const struct perch_reservation *landing = &list->question.landing;
	const struct landing_place *best =
		choose_without(list, wishes, wishes->barred | wishes->last);

	if (best == NULL)
		best = choose_without(list, wishes, wishes->barred);

	bool is_booked = best != NULL && best->kind == PLACE_SAME_PAD &&
			 landing->state == PERCH_CONFIRMED &&
			 landing->start <= best->start &&
			 best->start + PLACES_SLOT_MS_MIN / 2 <= landing->end;
	return is_booked ? NULL : best;
}

/* ---- dry runs ---- */

enum perch_err places_write(struct perch_tx *tx, const struct place_list *list,
	const struct landing_place *place)
{
	return perch_tx_go_around(
		tx, &(struct perch_go_around){&list->question.landing.id,
			    list->question.landing.version, place->port->name,
			    place->pad, place->start, place->end,
			    place->price.price, place->price.hourly,
			    place->price.currency});
}

/* An emergency needs to know why a pad is closed, so that remark stays. */
static void refuse(struct landing_place *place, const char *sentence)
{
	if (place->status != PLACE_FREE)
		return;
	place->status = PLACE_REFUSED;
	if (place->now < PLACE_LOCKED)
		place->remark = (struct place_remark){sentence};
}

/* The ledger refuses a go-around only for its signer or its flight. */
static void refuse_all(struct place_list *list, unsigned code)
{
	const char *sentence =
		code == REFUSAL_STATE
			? N_("The aircraft is not known to be in the air. If "
			     "it is, declare an emergency.")
			: N_("This key may not divert the flight.");

	for (size_t i = 0; i < list->port_count; i++) {
		for (size_t k = 0; k < list->ports[i].pad_count; k++)
			refuse(&list->ports[i].pads[k], sentence);
	}
}

/* The ledger can give the alternate its old window in place of the named one.
 */
static bool take_window(
	struct landing_place *place, const struct perch_outcome *granted)
{
	time_ms start = latest_of(place->start, granted->start);
	time_ms end = earlier_of(place->end, granted->end);

	if (granted->state != PERCH_CONFIRMED ||
		end < start + PLACES_SLOT_MS_MIN / 2 ||
		strcmp(granted->port, place->port->name) != 0 ||
		strcmp(granted->pad, place->pad) != 0)
		return false;
	place->start = start;
	place->end = end;
	return true;
}

bool places_take(struct place_list *list, struct landing_place *place,
	const struct perch_outcome *outcome)
{
	if (outcome->code != REFUSAL_GRANTED)
		refuse_all(list, outcome->code);
	else if (take_window(place, outcome))
		place->is_tried = true;
	else if (place->end > place->start + PLACES_SLOT_MS_MIN)
		place->end = place->start + PLACES_SLOT_MS_MIN;
	else
		refuse(place,
			N_("A rule of the port forbids this landing, or the "
			   "landing was already moved in the last 2 minutes."));
	return place->is_tried;
}

void places_set_price(
	struct landing_place *place, const struct perch_outcome *quote)
{
	place->has_price = quote->has_quote && quote->price < PRICE_ANY;
	if (!place->has_price)
		return;
	place->price.price = quote->price;
	place->price.hourly = quote->hourly;
	place->price.forfeit = quote->forfeit;
	SET_TEXT(place->price.currency, quote->currency);
}

/* ---- the order for people ---- */

bool place_is_closed(const struct landing_place *place)
{
	return place->status == PLACE_CLOSED || place->now == PLACE_CLOSED;
}

enum place_row {
	ROW_BEST,
	ROW_USABLE,
	ROW_LATER, /* free later, or at a port that is not ready */
	ROW_NO_SLOT,
	ROW_OUT_OF_SERVICE,
	ROW_CLOSED,
};

static enum place_row row_of(
	const struct place_list *list, const struct landing_place *place)
{
	if (place == list->best)
		return ROW_BEST;
	if (place->status == PLACE_FREE)
		return is_usable(place) && place->now < PLACE_UNUSABLE
			       ? ROW_USABLE
			       : ROW_LATER;
	if (place->status == PLACE_CLOSED)
		return ROW_CLOSED;
	return place->status < PLACE_UNUSABLE ? ROW_NO_SLOT
					      : ROW_OUT_OF_SERVICE;
}

static bool repeats_closure(const struct landing_place *const *rows,
	size_t count, const struct landing_place *place)
{
	for (size_t i = 0; i < count; i++) {
		if (rows[i]->port == place->port && place_is_closed(rows[i]))
			return place_is_closed(place);
	}
	return false;
}

size_t places_arrange(const struct landing_place *out[PLACES_MAX],
	const struct place_list *list)
{
	size_t count = 0;

	for (enum place_row row = ROW_BEST; row <= ROW_CLOSED; row++) {
		for (size_t i = 0; i < list->count; i++) {
			const struct landing_place *place = list->places[i];

			if (row_of(list, place) == row &&
				!repeats_closure(out, count, place))
				out[count++] = place;
		}
	}
	return count;
}

/* ---- texts ---- */

const char *place_remark_text(char out[PLAN_TEXT_SIZE],
	const struct place_list *list, const struct landing_place *place)
{
	const struct place_remark *remark = &place->remark;
	bool is_japanese = list->question.is_japanese;
	const char *sentence = remark->sentence != NULL
				       ? po_text(is_japanese, remark->sentence)
				       : "";

	if (remark->detail[0] == '\0')
		known_copy(out, PLAN_TEXT_SIZE, sentence);
	else
		snprintf(out, PLAN_TEXT_SIZE,
			po_text(is_japanese, "%s Reason: %s"), sentence,
			remark->detail);
	return out;
}

static const char *const kind_names[] = {
	[PLACE_SAME_PAD] = "same_pad",
	[PLACE_SAME_PORT] = "same_port",
	[PLACE_ALTERNATE] = "alternate",
	[PLACE_BACK] = "back",
	[PLACE_NEARBY] = "nearby",
};

static const char *const status_names[] = {
	[PLACE_FREE] = "free",
	[PLACE_REFUSED] = "refused",
	[PLACE_TAKEN] = "taken",
	[PLACE_LOCKED] = "locked",
	[PLACE_OCCUPIED] = "occupied",
	[PLACE_UNUSABLE] = "unusable",
	[PLACE_CLOSED] = "closed",
	[PLACE_STOPPED] = "stopped",
};

static void put_place(struct json *json, const struct place_list *list,
	const struct landing_place *place, bool is_choice)
{
	char text[PLAN_TEXT_SIZE];

	json_object(json, NULL);
	json_text(json, "kind", kind_names[place->kind]);
	json_text(json, "port", place->port->name);
	json_text(json, "pad", place->pad);
	if (place->distance_m >= 0)
		json_number(json, "distance_m", place->distance_m);
	if (position_is_valid(place->position)) {
		json_degrees(json, "latitude", place->position.latitude / 1e7);
		json_degrees(
			json, "longitude", place->position.longitude / 1e7);
		json_degrees(json, "elevation", place->elevation_m);
	}
	json_text(json, "readiness", readiness_name(place->port->readiness));

	json_text(json, "status", status_names[place->status]);
	json_text(json, "now", status_names[place->now]);
	if (place->closed_until != 0)
		json_number(json, "until", place->closed_until);
	if (place_is_closed(place)) {
		json_text(json, "reason", place->closed_for);
		json_bool(json, "is_blocked", place->is_blocked);
	}
	json_text(json, "text", place_remark_text(text, list, place));
	json_bool(json, "is_best", place == list->best);
	json_bool(json, "is_choice", is_choice);

	if (place->status == PLACE_FREE) {
		json_number(json, "start", place->start);
		json_number(json, "end", place->end);
	}
	if (place->status == PLACE_FREE && place->has_price) {
		json_number(json, "price", (int64_t)place->price.price);
		json_number(json, "hourly", (int64_t)place->price.hourly);
		json_text(json, "currency", place->price.currency);
	}
	json_end(json);
}

void places_put_json(struct json *json, const struct place_list *list)
{
	const struct landing_place *choice =
		places_choose(list, &(struct place_wishes){0});

	json_hex(json, "reservation",
		view_of(&list->question.landing.id, ID_SIZE));
	json_number(json, "version", list->question.landing.version);
	json_array(json, "places");
	for (size_t i = 0; i < list->count; i++) {
		const struct landing_place *place = list->places[i];

		put_place(json, list, place, choice != NULL && place == choice);
	}
	json_end(json);
}
