/* airway/api/prices.c -- the ledger's prices in the airways' form: GET
 * /price/info/resourcePriceList, and priceInfos of a port.
 *
 * The airways know one kind of price: so many yen for each unit of time that
 * has begun. The ledger knows formulas. Before a booking, the caller asks about
 * exactly its window, and a rate can always give the ledger's amount for that.
 * A list without a window is exact only where the formulas are such rates.
 */
#include "prices.h"

#include <stdio.h>
#include <string.h>

#include "client/convert.h"
#include "clock/clock.h"
#include "airway/request.h"
#include "airway/store/db.h"
#include "fleet.h"
#include "airway/ledger/flights.h"
#include "airway/ledger/ledger.h"
#include "airway/ledger/names.h"
#include "airway/ledger/quotes.h"
#include "airway/ledger/set_prices.h"

enum {
	RATES_MAX = 128,
	STRETCHES_MAX = 1024, /* limits the work for the rates of one pad */
	USUAL_MINUTES = 15,   /* the caller's window for one end of a flight */
	KINDS_MAX = 2 * AIRCRAFT_MAX,
	RESOURCES_MAX = 16,
	RESOURCE_PORT = 20,
	RESOURCE_AIRCRAFT = 30,
	/* The airways do not name these when they ask for a price. */
	FIELDS_UNNAMED =
		FIELD_BIT(MOVEMENT) | FIELD_BIT(CLASS) | FIELD_BIT(MASS),
};

struct pricing {
	const struct airway_request *request;
	const struct state *state;
	const struct named_pad *pad;
	const char *pad_id, *operator_id;
	struct price_question question;
	/* The company's aircraft, one for each class and mass. */
	size_t kind_count;
	struct record_description kinds[KINDS_MAX];
	bool has_more_kinds;
};

/* The amounts that the ledger may charge for one window. */
struct quote {
	bool applies;
	bool is_known; /* the amount is in yen, and has 31 bits at most */
	int64_t least, most;
	uint32_t fields;
};

/* ---- amounts ---- */

/* Anybody can lend an aircraft to a company. So a hired one does not count for
 * the question's window if the company has asked about another one. */
static void add_kind(void *context, const struct key *owner, struct view serial)
{
	struct pricing *self = context;
	struct period window = self->question.window;
	struct record_description kind;

	if (!state_aircraft_description(self->state, serial, &kind) ||
		(company_of(self->request->airway, owner) !=
				self->request->company &&
			fleet_was_asked(
				self->request, view_text(""), window, false) &&
			!fleet_was_asked(self->request, serial, window, false)))
		return;

	for (size_t i = 0; i < self->kind_count; i++) {
		if (self->kinds[i].mass == kind.mass &&
			self->kinds[i].aircraft_class == kind.aircraft_class)
			return;
	}
	if (self->kind_count < KINDS_MAX)
		self->kinds[self->kind_count++] = kind;
	else
		self->has_more_kinds = true;
}

/* Prepare to compute a pad's prices for the request's company. */
static void pricing_init(struct pricing *self,
	const struct airway_request *request, const struct named_pad *pad,
	const char *pad_id, const char *operator_id)
{
	self->request = request;
	self->state = ledger_state(request->airway);
	self->pad = pad;
	self->pad_id = pad_id;
	self->operator_id = operator_id;
	self->kind_count = 0;
	self->has_more_kinds = false;
	self->question = (struct price_question){.port = pad->index,
		.pad = pad->pad,
		.operator_key = request->company->pair.key};
}

/* Try a movement, or both (PERCH_ANY), with each kind of aircraft. A
 * combination without an amount does not count: the ledger refuses it. */
static struct quote quote_for(
	struct pricing *self, time_ms from, time_ms until, uint8_t movement)
{
	struct quote quote = {.least = INT64_MAX};
	struct price_sum sum;

	self->question.window = (struct period){from, until};
	for (size_t i = 0; i < 2 * (self->kind_count + 1); i++) {
		self->question.movement =
			i % 2 ? PERCH_ARRIVAL : PERCH_DEPARTURE;
		if (movement != PERCH_ANY &&
			movement != self->question.movement)
			continue;

		self->question.aircraft =
			i < 2 ? view_text("") : self->kinds[i / 2 - 1].aircraft;
		bool has_amount =
			state_price(self->state, &self->question, &sum);
		int64_t amount = (int64_t)sum.amount;

		quote.applies |= sum.applies || !has_amount;
		if (!has_amount)
			continue;
		quote.fields |= sum.fields;
		quote.least = amount < quote.least ? amount : quote.least;
		quote.most = amount > quote.most ? amount : quote.most;
		quote.is_known = is_yen(sum.currency) &&
				 quote.most <= INT32_MAX &&
				 !self->has_more_kinds;
		if ((sum.fields & FIELDS_UNNAMED) == 0)
			break;
	}
	return quote;
}

static struct quote quote_of(struct pricing *self, time_ms from, time_ms until)
{
	return quote_for(self, from, until, PERCH_ANY);
}

/* Let a quote cover another way to book its window, unless the ledger would
 * refuse that. */
static void quote_cover(struct quote *quote, struct quote other)
{
	if (other.least == INT64_MAX)
		return;

	quote->applies |= other.applies;
	quote->least = other.least < quote->least ? other.least : quote->least;
	quote->most = other.most > quote->most ? other.most : quote->most;
	quote->is_known &= other.is_known && quote->most <= INT32_MAX;
}

/* The caller has one window for both ends of a short flight. On the ledger, the
 * landing starts later; and a round trip is two reservations (flights.c). */
static void cover_short_flight(
	struct quote *quote, struct pricing *self, struct period window)
{
	static struct flight_end take_off, landing;
	time_ms lands = window.from + PAIR_FLIGHT_MS_MIN;

	if (lands < window.until)
		quote_cover(quote,
			quote_for(self, lands, window.until, PERCH_ARRIVAL));

	take_off = (struct flight_end){.pad = *self->pad,
		.movement = PERCH_DEPARTURE,
		.start = window.from,
		.end = window.until};
	if (!flight_add_half(&take_off, &landing))
		return;

	struct quote sum =
		quote_for(self, take_off.start, take_off.end, PERCH_DEPARTURE);
	struct quote back =
		quote_for(self, landing.start, landing.end, PERCH_ARRIVAL);
	if (sum.least == INT64_MAX || back.least == INT64_MAX)
		return;

	sum.applies |= back.applies;
	sum.is_known &= back.is_known;
	sum.least += back.least;
	sum.most += back.most;
	quote_cover(quote, sum);
}

static int64_t amount_of(struct pricing *self, time_ms from, int64_t minutes)
{
	return quote_of(self, from, from + minutes * LOCAL_MINUTE_MS).most;
}

/* ---- rates ---- */

/* Return what the caller computes from a rate. */
static int64_t charged(const struct rate *rate, time_ms length)
{
	time_ms unit = rate->minutes * LOCAL_MINUTE_MS;

	return rate->yen * ((length + unit - 1) / unit);
}

/* Find the rate of windows that start at `from`. Its unit is the longest window
 * that costs as much as the shortest one. If samples show that the price is no
 * such rate, return the one that is right for the caller's usual window. */
static struct rate rate_at(struct pricing *self, time_ms from)
{
	struct rate rate = {.yen = amount_of(self, from, 1), .minutes = 1};

	for (int64_t step = 1024; step > 0; step /= 2) {
		if (rate.minutes + step <= DAY_MINUTES &&
			amount_of(self, from, rate.minutes + step) == rate.yen)
			rate.minutes += step;
	}

	const int64_t samples[] = {rate.minutes + 1, 2 * rate.minutes,
		2 * rate.minutes + 1, USUAL_MINUTES, DAY_MINUTES};
	for (size_t i = 0; i < sizeof(samples) / sizeof(*samples); i++) {
		if (samples[i] <= DAY_MINUTES &&
			amount_of(self, from, samples[i]) !=
				charged(&rate, samples[i] * LOCAL_MINUTE_MS))
			return (struct rate){
				.yen = amount_of(self, from, USUAL_MINUTES),
				.minutes = USUAL_MINUTES};
	}
	return rate;
}

static void add_rate(
	cJSON *list, const struct pricing *self, const struct rate *rate)
{
	static const int64_t units[] = {
		[PER_MINUTE] = 1, [PER_HOUR] = 60, [PER_DAY] = DAY_MINUTES};
	char text[UUID_SIZE], name[TIME_SIZE];
	cJSON *row = cJSON_CreateObject();
	int type = PER_DAY;

	while (rate->minutes % units[type] != 0)
		type--;
	if (!price_id_at(text, self->state, self->pad, rate->time.from))
		uuid_derive(text, self->pad_id,
			rfc3339_write(name, rate->time.from));

	cJSON_AddStringToObject(row, "priceId", text);
	cJSON_AddStringToObject(
		row, "primaryRouteOperatorId", self->operator_id);
	cJSON_AddStringToObject(row, "operatorId", self->operator_id);
	cJSON_AddNumberToObject(row, "priceType", type);
	cJSON_AddNumberToObject(
		row, "pricePerUnit", (double)(rate->minutes / units[type]));
	cJSON_AddNumberToObject(row, "price", (double)rate->yen);
	cJSON_AddStringToObject(row, "effectiveStartTime",
		rfc3339_write(name, rate->time.from));
	cJSON_AddStringToObject(
		row, "effectiveEndTime", rfc3339_write(name, rate->time.until));
	cJSON_AddNumberToObject(row, "priority", 1);
	cJSON_AddItemToArray(list, row);
}

/* Return since when the same prices apply as at this time. */
static time_ms last_change(const struct policy_record *policy, time_ms at)
{
	time_ms last = 0;

	for (size_t i = 0; i < 2 * policy->prices_count; i++) {
		const struct clause *price = &policy->prices[i / 2];
		time_ms edge = (time_ms)(i % 2 ? price->until : price->from);

		last = edge <= at && edge > last ? edge : last;
	}
	return last;
}

/* List the rates that overlap a range. One that depends on the calendar is
 * listed only as far as the ledger takes reservations. */
static cJSON *rates_in(struct pricing *self, struct period range)
{
	static struct policy_record policy;
	cJSON *list = cJSON_CreateArray();
	time_ms at = range.from - range.from % LOCAL_MINUTE_MS, next;

	state_policy_at(self->state, self->pad->index, &policy);
	for (size_t i = 0; i < STRETCHES_MAX && at < range.until &&
			   cJSON_GetArraySize(list) < RATES_MAX;
		i++, at = next) {
		struct quote usual = quote_of(
			self, at, at + USUAL_MINUTES * LOCAL_MINUTE_MS);
		bool is_steady =
			(usual.fields & (FIELDS_CALENDAR | FIELD_BIT(START))) ==
			0;

		next = state_price_next_change(self->state, &self->question);
		if (!is_steady && at > range.from + HORIZON_MS)
			break;
		if (!usual.applies || !usual.is_known)
			continue;

		struct rate rate = rate_at(self, at);
		rate.time.from = is_steady ? last_change(&policy, at) : at;
		rate.time.until = next < FOR_EVER ? next : FOR_EVER;
		if (rate.yen <= INT32_MAX)
			add_rate(list, self, &rate);
	}
	return list;
}

/* Add the kinds of aircraft that the company may fly, if a price needs them. */
static void add_fleet(struct pricing *self, struct period window)
{
	static struct policy_record policy;
	struct expression formula;
	struct expression_error error;
	uint32_t fields = 0;

	state_policy_at(self->state, self->pad->index, &policy);
	for (size_t i = 0; i < policy.prices_count; i++) {
		if (expression_parse(&formula, &error,
			    policy.prices[i].expression, EXPRESSION_PRICE))
			fields |= formula.fields;
	}

	self->question.window = window;
	if ((fields & (FIELD_BIT(CLASS) | FIELD_BIT(MASS))) != 0)
		fleet_visit(self->request, add_kind, self);
}

/* A list has many pads, so it tries no aircraft. */
cJSON *prices_of(const struct airway_request *request,
	const struct named_pad *pad, const char *pad_id,
	const char *operator_id)
{
	struct pricing self;

	pricing_init(&self, request, pad, pad_id, operator_id);
	return rates_in(&self, (struct period){clock_wall(), FOR_EVER});
}

/* ---- resourcePriceList ---- */

/* Add the one rate from which the caller computes the ledger's amount for this
 * window. Without an amount, refuse the request: an empty list would mean
 * "free".
 */
static void add_quote(struct airway_request *request, cJSON *resource,
	struct pricing *self, struct period window)
{
	cJSON *list = cJSON_AddArrayToObject(resource, "priceInfos");
	time_ms spare =
		USUAL_MINUTES * LOCAL_MINUTE_MS - (window.until - window.from);

	add_fleet(self, window);
	struct quote quote = quote_of(self, window.from, window.until);
	if (spare > 0 || (spare == 0 && fleet_was_asked(request, view_text(""),
						window, true)))
		cover_short_flight(&quote, self, window);

	if (quote.applies && !quote.is_known) {
		airway_refuse(request, HTTP_CONFLICT,
			TEXT(request,
				"%s has a price that cannot be computed in yen "
				"for this company; see perch-wallet rules, and "
				"register the aircraft's class and mass with "
				"register-aircraft"),
			self->pad_id);
		return;
	}

	cJSON_AddBoolToObject(resource, "isExact", quote.least == quote.most);
	time_ms longer = window.until + LOCAL_HOUR_MS;
	if (!quotes_note(request, self->pad, window, (uint64_t)quote.most,
		    (uint64_t)quote_of(self, window.from, longer).most))
		airway_fail(request);
	if (!quote.applies)
		return;

	struct rate rate = rate_at(self, window.from);
	if (charged(&rate, window.until - window.from) != quote.most)
		rate = (struct rate){.yen = quote.most, .minutes = DAY_MINUTES};
	rate.time = window;
	add_rate(list, self, &rate);
}

/* Write a port's operatorId. False: the database has failed. */
static bool pad_operator(
	char out[UUID_SIZE], const char *id, const struct named_pad *pad)
{
	cJSON *values = cJSON_CreateObject();
	cJSON_AddStringToObject(values, "id", id);
	cJSON *row = db_row(
		"SELECT operatorId FROM ports WHERE dronePortId = :id", values);
	bool has_run = row != NULL;

	pad_operator_uuid(out, field_text(row, "operatorId"), pad);
	cJSON_Delete(row);
	cJSON_Delete(values);
	return has_run;
}

/* Add a port's element to the list, unless the ledger has no such pad. */
static void add_resource(
	struct airway_request *request, cJSON *list, const char *id)
{
	const cJSON *values = request->values;
	time_ms from =
		field_integer(values, "effectiveStartTime", clock_wall());
	time_ms until = field_integer(values, "effectiveEndTime", FOR_EVER);
	char operator_id[UUID_SIZE];
	struct named_pad pad;

	if (!airway_check_window(request, from, until) ||
		!pad_find(request->airway, id, &pad))
		return;
	if (!pad_operator(operator_id, id, &pad)) {
		airway_fail(request);
		return;
	}

	struct pricing self;
	pricing_init(&self, request, &pad, id, operator_id);
	cJSON *resource = cJSON_CreateObject();
	cJSON_AddItemToArray(list, resource);
	cJSON_AddStringToObject(resource, "resourceId", id);
	cJSON_AddNumberToObject(resource, "resourceType", RESOURCE_PORT);

	if (until - from <= LOCAL_DAY_MS)
		add_quote(
			request, resource, &self, (struct period){from, until});
	else
		cJSON_AddItemToObject(resource, "priceInfos",
			rates_in(&self, (struct period){from, until}));
}

/* The ledger has no price for an aircraft. */
static void serve_prices(struct airway_request *request)
{
	static const struct field fields[] = {
		{"resourceId", FIELD_TEXT, 1, RESOURCES_MAX * PAD_ID_MAX, true},
		{"resourceType", FIELD_INTEGER, RESOURCE_PORT,
			RESOURCE_AIRCRAFT},
		{"effectiveStartTime", FIELD_TIME},
		{"effectiveEndTime", FIELD_TIME},
		{0},
	};
	char id[PAD_ID_MAX + 2];

	if (!airway_read(request, fields) || !ledger_is_fresh(request))
		return;

	const char *rest = field_text(request->values, "resourceId");
	bool has_ports = field_integer(request->values, "resourceType",
				 RESOURCE_PORT) == RESOURCE_PORT;
	cJSON *answer = cJSON_CreateObject();
	cJSON *list = cJSON_AddArrayToObject(answer, "resources");

	for (size_t i = 0;
		has_ports && *rest != '\0' && request->http.status == 0; i++) {
		size_t size = strcspn(rest, ",");

		snprintf(id, sizeof(id), "%.*s", (int)size, rest);
		rest += size + (rest[size] == ',');
		if (i < RESOURCES_MAX)
			add_resource(request, list, id);
		else
			airway_refuse(request, HTTP_BAD_REQUEST,
				TEXT(request,
					"resourceId: specify at most %d ports"),
				RESOURCES_MAX);
	}

	if (request->http.status == 0)
		airway_answer(request, answer);
	else
		cJSON_Delete(answer);
}

const struct airway_route airway_routes_prices[] = {
	{{"GET", "/asset/api/price/info/resourcePriceList"}, serve_prices},
	{{0}},
};
