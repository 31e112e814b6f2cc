/* plan/bounds/prices.c -- what the price limits of a plan's operations permit.
 */
#include "plan/bounds/internal.h"

#include "contract/prices/due.h"

static uint64_t larger_of(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

/* Return the highest price of an `extend`. For an aircraft in the air, the
 * ledger ignores the limit, and charges the agreed rate. */
static struct bounds_rate extension_of(const struct bounds_step *step)
{
	const struct bounds_row *row = step->leg->row;
	struct bounds_rate most = step->limit;

	if (!row->is_airborne || row->paid_until == 0)
		return most;

	time_ms paid = row->paid_until > row->window.end ? row->paid_until
							 : row->window.end;
	uint64_t charge = 0;
	if (step->window.end > paid &&
		__builtin_mul_overflow(
			row->rate.hourly, step->window.end - paid, &charge))
		charge = UINT64_MAX;
	most.price = larger_of(most.price, charge / LOCAL_HOUR_MS);
	memcpy(most.currency, row->rate.currency, sizeof(most.currency));
	return most;
}

/* ---- the cost that a person reads ---- */

/* Lower what is left of the stated cost. False: too many currencies. */
static bool spend(struct plan_cost *left, const char *currency, int64_t amount)
{
	size_t at = 0;

	if (amount == 0)
		return true;
	while (at < left->count && !is_same(left->sums[at].currency, currency))
		at++;
	if (at == PLAN_CURRENCIES_MAX)
		return false;
	if (at == left->count) {
		left->sums[left->count++] = (struct plan_sum){};
		memcpy(left->sums[at].currency, currency, strlen(currency));
	}
	left->sums[at].more -= amount;
	return true;
}

static bool takes_any_price(const struct bounds_rate *limit)
{
	return limit->price >= PRICE_ANY || limit->hourly >= PRICE_ANY;
}

/* Return a step's part of the bill. A later `amend` or `cancel` replaces it. */
static struct bounds_rate charge_of(const struct bounds_step *step)
{
	if (step->kind == PERCH_OP_RESERVE)
		return step->limit;
	if (step->leg->repriced != NULL && step->leg->repriced > step)
		return (struct bounds_rate){};
	return step->kind == PERCH_OP_EXTEND ? extension_of(step) : step->limit;
}

static bool has_repeated_currency(const struct plan_cost *cost)
{
	EACH (sum, cost->sums, cost->count) {
		for (auto other = cost->sums; other < sum; other++) {
			if (is_same(sum->currency, other->currency))
				return true;
		}
	}
	return false;
}

bool bounds_keeps_cost(
	const struct bounds *self, const struct plan_cost *stated)
{
	struct plan_cost left = *stated;
	bool fits = !has_repeated_currency(stated);

	CHECK(self->decoded == BOUNDS_KEPT);
	EACH (leg, self->legs, self->leg_count) {
		const struct bounds_rate *agreed = &leg->row->rate;

		if (leg->repriced != NULL && is_live(leg->row))
			fits &= spend(&left, agreed->currency,
				-(int64_t)agreed->price);
	}
	EACH_STEP (step, self) {
		struct bounds_rate charge = charge_of(step);

		fits &= !takes_any_price(&step->limit) &&
			!takes_any_price(&step->alternate_limit) &&
			spend(&left, charge.currency, (int64_t)charge.price);
	}

	EACH (sum, left.sums, left.count)
		fits &= sum->more >= 0;
	return fits;
}

/* ---- the limits of a program ---- */

/* Return what a limit permits beyond the agreed prices. */
static struct bounds_rate beyond(
	struct bounds_rate limit, const struct bounds_rate *agreed)
{
	if (limit.price == 0 && limit.hourly == 0)
		return (struct bounds_rate){};
	if (!is_same(limit.currency, agreed->currency) ||
		limit.price >= PRICE_ANY)
		return limit;

	limit.price = larger_of(limit.price, agreed->price) - agreed->price;
	if (limit.hourly <= agreed->hourly)
		limit.hourly = 0;
	if (limit.notice <= agreed->notice)
		limit.notice = 0;
	return limit;
}

/* Write what a step adds at its port, and at its alternate. */
static void list_additions(
	struct bounds_rate out[2], const struct bounds_step *step)
{
	static const struct bounds_row unbooked;
	const struct bounds_row *row =
		step->kind == PERCH_OP_RESERVE ? &unbooked : step->leg->row;

	if (step->kind == PERCH_OP_EXTEND) {
		out[0] = extension_of(step);
		return;
	}
	/* The ledger keeps the prices of a window that only gets shorter. */
	if (step->kind == PERCH_OP_AMEND &&
		step->window.start == row->window.start &&
		step->window.end <= row->window.end &&
		is_same(step->window.pad, row->window.pad))
		return;
	out[0] = beyond(step->limit, &row->rate);
	out[1] = beyond(step->alternate_limit, &row->alternate_rate);
}

static struct bounds_rate total_of(
	const struct bounds_rate *rates, size_t count, const char *currency)
{
	struct bounds_rate total = {};

	memcpy(total.currency, currency, strlen(currency));
	for (size_t i = 0; i < count; i++) {
		const struct bounds_rate *rate = &rates[i];

		if (!is_same(rate->currency, currency))
			continue;
		total.price += rate->price;
		total.hourly = larger_of(total.hourly, rate->hourly);
		if (rate->notice > total.notice)
			total.notice = rate->notice;
	}
	return total;
}

static uint64_t stated_in(const struct plan_cost *stated, const char *currency)
{
	uint64_t most = 0;

	EACH (sum, stated->sums, stated->count) {
		if (sum->more > 0 && is_same(sum->currency, currency))
			most = larger_of(most, (uint64_t)sum->more);
	}
	return most;
}

bool bounds_keeps_limits(const struct bounds *self, struct bounds_rate *excess,
	const struct plan_cost *stated, const struct bounds_rate *limits,
	size_t limit_count)
{
	size_t count = 2 * self->step_count + stated->count;
	struct bounds_rate *added = new_array(count, sizeof(*added));
	bool fits = true;

	CHECK(self->decoded == BOUNDS_KEPT);
	for (size_t i = 0; i < self->step_count; i++)
		list_additions(&added[2 * i], &self->steps[i]);
	/* These only add their currencies to the list. */
	for (size_t i = 0; i < stated->count; i++)
		memcpy(added[count - 1 - i].currency, stated->sums[i].currency,
			PLAN_CURRENCY_SIZE);

	for (size_t i = 0; i < count && fits; i++) {
		const char *currency = added[i].currency;
		struct bounds_rate total = total_of(added, count, currency),
				   limit = total_of(
					   limits, limit_count, currency);

		total.price =
			larger_of(total.price, stated_in(stated, currency));
		fits = total.price <= limit.price &&
		       total.hourly <= limit.hourly &&
		       total.notice <= limit.notice && !takes_any_price(&total);
		if (!fits)
			*excess = total;
	}
	free(added);
	return fits;
}
