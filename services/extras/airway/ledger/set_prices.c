/* airway/ledger/set_prices.c -- put the priceInfos of POST and PUT /info on the
 * ledger.
 *
 * Each rate becomes one price of its pad, whose name is the priceId. The
 * airways choose among overlapping rates by their priority, but the ledger
 * would add them up. So the rates of a pad must not overlap. A priceId can
 * have several rates: the old one goes on before and after a new one's time.
 */
#include "set_prices.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "base/hex.h"
#include "client/convert.h"
#include "clock/clock.h"
#include "airway/request.h"
#include "ledger.h"
#include "names.h"
#include "airway/api/prices.h"

#define FORMULA "%" PRId64 " * ((length + %" PRId64 ") / %" PRId64 ")"

enum { PRICE_ADD = 1, PRICE_CHANGE, PRICE_REMOVE };
enum { FORMULA_SIZE = 100 };

static const struct field fields[] = {
	{"processingType", FIELD_INTEGER, PRICE_ADD, PRICE_REMOVE, true},
	{"priceId", FIELD_UUID},
	{"priceType", FIELD_INTEGER, PER_SECOND, PER_YEAR},
	{"pricePerUnit", FIELD_INTEGER, 1, INT32_MAX},
	{"price", FIELD_INTEGER, 0, INT32_MAX},
	{"effectiveStartTime", FIELD_TIME},
	{"effectiveEndTime", FIELD_TIME},
	{"priority", FIELD_INTEGER, 1, 100},
	{0},
};

/* The rates of a pad: those of the ledger, with the request's changes so far.
 */
struct tariff {
	const struct named_pad *pad;
	const char *currency;
	size_t count;
	struct tariff_row {
		struct id id;
		struct rate rate; /* minutes 0: it is removed */
	} rows[POLICY_RECORD_PRICES_MAX + 2 * PRICE_CHANGES_MAX];
};

/* ---- the ledger's prices ---- */

static void write_formula(char out[FORMULA_SIZE], const struct rate *rate)
{
	snprintf(out, FORMULA_SIZE, FORMULA, rate->yen, rate->minutes - 1,
		rate->minutes);
}

/* Read a price of the ledger. False: this API has not set it for this pad. */
static bool read_row(struct tariff_row *out, const struct clause *price,
	const struct named_pad *pad)
{
	char name[PERCH_NAME_MAX + 1], text[FORMULA_SIZE];
	struct rate *rate = &out->rate;
	int64_t rest;

	convert_text(name, sizeof(name), price->name);
	snprintf(text, sizeof(text), "%.*s", (int)price->expression.size,
		price->expression.data);
	if (price->by_authority ||
		!view_equal(
			price->pad, view_text(pad->port.pads[pad->pad].name)) ||
		hex_decode(out->id.bytes, ID_SIZE, name) != ERR_OK ||
		sscanf(text, FORMULA, &rate->yen, &rest, &rate->minutes) != 3 ||
		rate->minutes < 1 || rate->minutes > DAY_MINUTES)
		return false;

	rate->time.from = (time_ms)price->from;
	rate->time.until = price->until == 0 || price->until > FOR_EVER
				   ? FOR_EVER
				   : (time_ms)price->until;
	write_formula(text, rate);
	return view_equal(view_text(text), price->expression);
}

static void read_tariff(struct tariff *out, const struct state *state,
	const struct named_pad *pad)
{
	static struct policy_record policy;

	state_policy_at(state, pad->index, &policy);
	*out = (struct tariff){.pad = pad, .currency = YEN};
	for (size_t i = 0; i < policy.prices_count; i++) {
		out->count += read_row(
			&out->rows[out->count], &policy.prices[i], pad);
		if (policy.prices[i].currency.size == 0)
			out->currency = "";
	}
}

bool price_id_at(char out[UUID_SIZE], const struct state *state,
	const struct named_pad *pad, time_ms at)
{
	struct tariff tariff;

	read_tariff(&tariff, state, pad);
	for (size_t i = 0; i < tariff.count; i++) {
		const struct tariff_row *row = &tariff.rows[i];

		if (row->rate.time.from <= at && at < row->rate.time.until) {
			uuid_write(out, &row->id);
			return true;
		}
	}
	return false;
}

static void add_operation(struct perch_tx *tx, const struct tariff *tariff,
	const struct tariff_row *row)
{
	char name[2 * ID_SIZE + 1], formula[FORMULA_SIZE] = "";
	const struct perch_port *port = &tariff->pad->port;

	if (row->rate.minutes > 0)
		write_formula(formula, &row->rate);
	enum perch_err err = perch_tx_set_price(tx,
		&(struct perch_set_price){
			.port = port->name,
			.name = hex_encode(name, view_of(&row->id, ID_SIZE)),
			.pad = port->pads[tariff->pad->pad].name,
			.formula = formula,
			.currency = tariff->currency,
			.from = row->rate.time.from,
			.until = row->rate.time.until == FOR_EVER
					 ? 0
					 : row->rate.time.until,
		});
	CHECK(err == PERCH_OK);
}

/* ---- the request's changes; a function returns false if it has refused ----
 */

/* Change a rate by the fields that the request has. */
static bool read_rate(
	struct airway_request *request, struct rate *rate, const cJSON *change)
{
	static const int64_t seconds[] = {[PER_SECOND] = 1,
		60,
		3600,
		86400,
		7 * 86400,
		30 * 86400,
		365 * 86400};
	int64_t type = field_integer(change, "priceType", 0);
	int64_t count = field_integer(change, "pricePerUnit", 0);
	int64_t unit =
		type + count == 0 ? 60 * rate->minutes : seconds[type] * count;

	rate->minutes = unit / 60 < DAY_MINUTES ? unit / 60 : DAY_MINUTES;
	rate->yen = field_integer(change, "price", rate->yen);
	rate->time.from =
		field_integer(change, "effectiveStartTime", rate->time.from);
	rate->time.until =
		field_integer(change, "effectiveEndTime", rate->time.until);

	if (unit > 0 && unit % 60 == 0 && rate->yen >= 0 &&
		rate->time.from >= 0)
		return airway_check_window(
			request, rate->time.from, rate->time.until);
	airway_refuse(request, HTTP_BAD_REQUEST,
		TEXT(request, "priceInfos: give price, effectiveStartTime, and "
			      "both priceType and pricePerUnit, for a unit of "
			      "whole minutes"));
	return false;
}

/* Return the row that a change is about. A repeated addition finds its rate. */
static struct tariff_row *find_row(struct airway_request *request,
	struct tariff *tariff, const cJSON *change)
{
	bool adds = field_integer(change, "processingType", 0) == PRICE_ADD;
	const char *name = field_text(change, "priceId");
	struct perch_id random = perch_id_random();
	struct tariff_row wanted = {
		write_id(&random), {.yen = -1, .time = {-1, FOR_EVER}}};

	if (adds && !read_rate(request, &wanted.rate, change))
		return NULL;
	if (!adds && name != NULL)
		CHECK(uuid_read(&wanted.id, name));

	/* Among the rates of one priceId, prefer that of the named start. */
	time_ms start = field_integer(change, "effectiveStartTime", 0);
	struct tariff_row *found = NULL;
	for (struct tariff_row *row = tariff->rows;
		row < tariff->rows + tariff->count; row++) {
		if (adds ? memcmp(&row->rate, &wanted.rate,
				   sizeof(wanted.rate)) != 0
			 : row->rate.minutes == 0 ||
					!id_equal(&row->id, &wanted.id))
			continue;
		if (found == NULL || (row->rate.time.from <= start &&
					     start < row->rate.time.until))
			found = row;
	}
	if (found != NULL)
		return found;

	if (adds) {
		tariff->rows[tariff->count] = wanted;
		return &tariff->rows[tariff->count++];
	}
	airway_refuse(request, HTTP_BAD_REQUEST,
		TEXT(request, "priceId: specify a price that this API has set "
			      "for this port; change other prices with "
			      "perch-wallet set-price"));
	return NULL;
}

/* Keep an old rate for the time that its successor leaves. A change of the
 * dates alone moves the rate. */
static void keep_rest(
	struct tariff *tariff, struct tariff_row old, const struct rate *new)
{
	struct period time = old.rate.time;

	if (old.rate.yen == new->yen && old.rate.minutes == new->minutes)
		return;

	if (time.from < new->time.from) {
		old.rate.time.until = time.until < new->time.from
					      ? time.until
					      : new->time.from;
		tariff->rows[tariff->count++] = old;
	}
	if (new->time.until < time.until) {
		old.rate.time = time;
		old.rate.time.from = time.from > new->time.until
					     ? time.from
					     : new->time.until;
		tariff->rows[tariff->count++] = old;
	}
}

static bool apply(struct airway_request *request, struct tariff *tariff,
	const cJSON *item)
{
	cJSON *change = cJSON_CreateObject();
	struct tariff_row *row = airway_check(request, change, fields, item)
					 ? find_row(request, tariff, change)
					 : NULL;
	int64_t action = field_integer(change, "processingType", 0);

	for (size_t i = 0;
		row != NULL && action == PRICE_REMOVE && i < tariff->count;
		i++) {
		if (id_equal(&tariff->rows[i].id, &row->id))
			tariff->rows[i].rate.minutes = 0;
	}
	if (row != NULL && action == PRICE_CHANGE) {
		struct tariff_row old = *row;

		if (read_rate(request, &row->rate, change))
			keep_rest(tariff, old, &row->rate);
	}

	cJSON_Delete(change);
	return request->http.status == 0;
}

static bool check_overlaps(
	struct airway_request *request, const struct tariff *tariff)
{
	for (size_t i = 0; i < tariff->count; i++) {
		for (size_t k = 0; k < i; k++) {
			const struct rate *a = &tariff->rows[i].rate,
					  *b = &tariff->rows[k].rate;

			if (a->minutes == 0 || b->minutes == 0 ||
				a->time.until <= b->time.from ||
				b->time.until <= a->time.from)
				continue;
			airway_refuse(request, HTTP_CONFLICT,
				TEXT(request,
					"priceInfos: the ledger adds up "
					"overlapping prices, and does not "
					"support priorities; give the prices "
					"periods that do not overlap"));
			return false;
		}
	}
	return true;
}

static bool is_changed(
	const struct tariff *tariff, const struct tariff *before, size_t row)
{
	return row >= before->count ||
	       memcmp(&tariff->rows[row], &before->rows[row],
		       sizeof(tariff->rows[row])) != 0;
}

bool prices_write(struct perch_tx *tx, struct airway_request *request,
	const struct named_pad *pad)
{
	const cJSON *changes = field_of(request->values, "priceInfos"), *item;
	struct tariff before, tariff;

	if (request->is_granted || cJSON_GetArraySize(changes) == 0)
		return true;

	read_tariff(&before, ledger_state(request->airway), pad);
	tariff = before;
	cJSON_ArrayForEach (item, changes) {
		if (!apply(request, &tariff, item))
			return false;
	}

	/* A port has few places for prices, so the removals come first. The
	 * ledger itself drops the rates whose time is over. */
	time_ms now = clock_wall();
	for (size_t i = 0; i < before.count; i++) {
		struct tariff_row old = before.rows[i];

		old.rate.minutes = 0;
		if (now < old.rate.time.until &&
			is_changed(&tariff, &before, i))
			add_operation(tx, &tariff, &old);
	}

	for (size_t i = 0; i < tariff.count; i++) {
		struct tariff_row *row = &tariff.rows[i];

		if (row->rate.time.until <= now)
			row->rate.minutes = 0;
		if (row->rate.minutes > 0 && is_changed(&tariff, &before, i))
			add_operation(tx, &tariff, row);
	}
	return check_overlaps(request, &tariff);
}
