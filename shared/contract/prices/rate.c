/* contract/prices/rate.c -- the price of a window, and that of other lengths.
 *
 * A reservation has no room for the formulas of its port. It keeps a hash of
 * them, and three of their values. While the port has the same formulas, they
 * give the price of another length. After a change, straight lines through the
 * three values do, which is exact for a formula like `a + b * length`.
 */
#include "contract/prices/rate.h"

#include "base/integers.h"
#include "contract/policy/check.h"
#include "contract/policy/fields.h"

enum { MINUTES_MAX = WINDOW_MS_MAX / LOCAL_MINUTE_MS };

static uint64_t minutes_of(uint64_t length)
{
	return (length + LOCAL_MINUTE_MS - 1) / LOCAL_MINUTE_MS;
}

/* Begin to evaluate prices as for a request at the time `agreed`. */
static void begin(struct policy_check *check, const struct state *state,
	const struct booking_request *request, time_ms agreed)
{
	int64_t lead = (request->window.start - agreed) / LOCAL_MINUTE_MS;
	int64_t lead_max = field_kinds[FIELD_LEAD].max;

	policy_check_begin(check, state, request);
	policy_check_fill(check, FIELD_BIT(LEAD), request->window.start);
	check->values[FIELD_LEAD] = lead < 0          ? 0
				    : lead > lead_max ? lead_max
						      : lead;
}

/* Return the sum of the prices for another `length`, or `otherwise` if that has
 * no value. */
static uint64_t price_for(
	struct policy_check *check, uint64_t minutes, uint64_t otherwise)
{
	struct price_sum sum;

	check->values[FIELD_LENGTH] = (int64_t)minutes;
	return policy_check_price(check, &sum) == NULL ? sum.amount : otherwise;
}

/* Add the values that a price reads, but for the length. The port's holidays,
 * clock and location can change them, and so can a new mass. */
static void hash_values(struct hasher *hasher, struct policy_check *check,
	const struct port_clause *price)
{
	uint32_t fields = price->expression.fields & ~FIELD_BIT(LENGTH);
	uint8_t bytes[8];

	policy_check_fill_for(check, price, check->request.window.start);
	for (; fields != 0; fields &= fields - 1) {
		big_put64(
			bytes, (uint64_t)check->values[__builtin_ctz(fields)]);
		hash_add(hasher, view_of(bytes, sizeof(bytes)));
	}
}

/* Return a hash of the prices that apply, and of the values that they read. It
 * is 0 if they read the traffic, because that is another one each time. */
static uint64_t hash_formulas(struct policy_check *check)
{
	const struct policy *policy = check->policy;
	struct hasher hasher;

	hash_start(&hasher);
	for (size_t i = 0; i < policy->lists[EXPRESSION_PRICE].count; i++) {
		const struct port_clause *price =
			policy_clause(policy, EXPRESSION_PRICE, i);
		const uint8_t end[] = {0, price->by_authority};

		if (!policy_price_applies(price, &check->request.window))
			continue;
		if ((price->expression.fields &
			    (FIELDS_TRAFFIC | FIELD_BIT(WEEK_HOURS))) != 0)
			return 0;
		hash_add(&hasher, view_of(price->source, price->source_size));
		hash_add(&hasher, view_of(end, sizeof(end)));
		hash_values(&hasher, check, price);
		check->work += WORK_RECORD;
	}

	struct hash hash = hash_end(&hasher);
	return big_get64(hash.bytes) >> 11 | 1;
}

uint64_t rate_port(const struct state *state, uint32_t port)
{
	struct hasher hasher;

	hash_start(&hasher);
	hash_add(&hasher, name_view(&state->ports[port].name));

	struct hash hash = hash_end(&hasher);
	return big_get64(hash.bytes) >> 11;
}

uint64_t rate_for_time(uint64_t hourly, uint64_t length)
{
	return amount_min((hourly * minutes_of(length) + 59) / 60, PRICE_ANY);
}

bool rate_make(const struct state *state, const struct booking_request *request,
	time_ms now, struct record_rate *out, size_t *count)
{
	const struct window *window = &request->window;
	const struct port *port = &state->ports[window->port];
	struct policy_check check;
	struct price_sum sum;

	*count = 0;
	if (!port->has_policy ||
		port->policy->lists[EXPRESSION_PRICE].count == 0)
		return true;

	begin(&check, state, request, now);
	bool has_value = policy_check_price(&check, &sum) == NULL;
	if (has_value && sum.applies) {
		uint64_t minutes = (uint64_t)check.values[FIELD_LENGTH];
		uint64_t longer = amount_min(minutes + 60, MINUTES_MAX);
		uint64_t high = price_for(&check, longer, 0);
		uint64_t low = price_for(&check, longer - 60, high);

		*count = 1;
		*out = (struct record_rate){
			.currency = sum.currency,
			.price = sum.amount,
			.least = amount_min(
				price_for(&check, 1, sum.amount), sum.amount),
			.hourly = high > low ? high - low : 0,
			.notice = (uint64_t)port->policy->notice,
			.agreed = (uint64_t)now,
			.start = (uint64_t)window->start,
			.minutes = minutes,
			.port = rate_port(state, window->port),
			.pad = window->pad,
			.formulas = hash_formulas(&check),
		};
	}
	work_add(state, check.work);
	return has_value;
}

static uint64_t price_on_lines(const struct record_rate *rate, uint64_t minutes)
{
	if (minutes >= rate->minutes)
		return rate->price +
		       rate->hourly * (minutes - rate->minutes) / 60;
	return rate->least + (rate->price - rate->least) * (minutes - 1) /
				     (rate->minutes - 1);
}

/* Return the price of a length. No shorter window costs more than the agreed
 * one, and no longer one less. `check` is NULL if the formulas have changed. */
static uint64_t price_of(struct policy_check *check,
	const struct record_rate *rate, uint64_t length)
{
	uint64_t minutes = minutes_of(length);

	if (minutes == 0)
		return 0;
	uint64_t price = price_on_lines(rate, minutes);
	if (check != NULL && minutes <= MINUTES_MAX)
		price = price_for(check, minutes, price);

	if (minutes >= rate->minutes)
		return price > rate->price ? price : rate->price;
	return price < rate->least ? rate->least
				   : amount_min(price, rate->price);
}

uint64_t rate_interpolate(const struct record_rate *rate, uint64_t length)
{
	return price_of(NULL, rate, length);
}

uint64_t rate_cost(const struct state *state, uint32_t index, uint32_t port,
	const struct record_rate *rate, uint64_t before, uint64_t more)
{
	const struct window priced = {port, (uint8_t)rate->pad,
		(time_ms)rate->start,
		(time_ms)(rate->start + rate->minutes * LOCAL_MINUTE_MS)};
	struct booking_request request =
		booking_request_of(state, index, &priced);
	struct policy_check check;

	begin(&check, state, &request, (time_ms)rate->agreed);
	bool is_same =
		rate->formulas != 0 && hash_formulas(&check) == rate->formulas;

	uint64_t low = price_of(is_same ? &check : NULL, rate, before);
	uint64_t high = price_of(is_same ? &check : NULL, rate, before + more);
	work_add(state, check.work);
	return high > low ? amount_min(high - low, PRICE_ANY) : 0;
}
