/* calls/planning_limits.c -- compares a plan's cost with the user's limits
 * once, and keeps each of its transactions within that agreement. */
#include "calls/planning.h"

#include <string.h>

#include "base/check.h"
#include "client/call.h"

/* ---- amounts ---- */

/* planning_quote has checked the number of currencies. */
static struct plan_cost cost_of(
	const struct planning *self, struct plan_tx steps, time_ms now)
{
	struct plan part = self->plan;
	struct plan_cost cost = {0};

	if (steps.count == 0)
		return cost;
	part.steps += steps.first;
	part.step_count = steps.count;
	CHECK(plan_cost(&cost, &part, self->fetch.facts, now) == ERR_OK);
	return cost;
}

static void subtract(struct plan_cost *cost, const struct plan_cost *other)
{
	for (size_t i = 0; i < cost->count; i++) {
		for (size_t k = 0; k < other->count; k++) {
			if (strcmp(cost->sums[i].currency,
				    other->sums[k].currency) == 0)
				cost->sums[i].more -= other->sums[k].more;
		}
	}
}

/* A saving in one currency pays for nothing in another. */
static int64_t sum_of_rises(const struct plan_cost *cost)
{
	int64_t sum = 0;

	for (size_t i = 0; i < cost->count; i++)
		sum += cost->sums[i].more > 0 ? cost->sums[i].more : 0;
	return sum;
}

struct plan_cost planning_charge(
	const struct planning *self, struct plan_tx steps, time_ms now)
{
	struct plan_cost cost = cost_of(self, steps, now);

	if (self->request.action != PLAN_IMPORT ||
		self->request.changes == PLAN_APPLY)
		return cost;

	for (size_t i = steps.first; i < steps.first + steps.count; i++) {
		if (self->plan.steps[i].kind != PERCH_OP_AMEND)
			continue;

		struct plan_cost own =
			cost_of(self, (struct plan_tx){i, 1}, now);
		if (sum_of_rises(&own) == 0)
			subtract(&cost, &own);
	}
	return cost;
}

/* Return how much more the landings would cost at their alternates. */
static int64_t alternates_excess(
	const struct planning *self, struct plan_tx steps)
{
	uint64_t sum = 0;

	for (size_t i = steps.first; i < steps.first + steps.count; i++) {
		const struct plan_step *step = &self->plan.steps[i];

		if (step->kind != PERCH_OP_RESERVE ||
			self->request.action != PLAN_REASSIGN)
			sum += plan_alternate_of(step, self->fetch.facts)
				       .excess;
	}
	return (int64_t)sum;
}

/* ---- limits ---- */

/* Another end keeps the rate of the booked pad. An `amend` to a later end can
 * renew the alternate's rate. */
static bool signs_rates(const struct plan_step *step)
{
	return step->kind == PERCH_OP_RESERVE ||
	       (step->kind == PERCH_OP_AMEND &&
		       (step->before.start != step->after.start ||
			       strcmp(step->before.pad, step->after.pad) != 0));
}

/* Check a step's currency and its rates against the limits. A small
 * price limit does not forbid a rate that the company already pays there. */
static enum quote_verdict check_terms(struct planning *self, size_t index)
{
	const struct quotes *limits = &self->limits;
	const struct plan_step *step = &self->plan.steps[index];
	struct perch_outcome quote = self->tried[index].quote;
	bool signs_alternate =
		signs_rates(step) ||
		plan_alternate_of(step, self->fetch.facts).raises_hourly;

	if (!quote.has_quote)
		return QUOTE_AGREED;

	struct fetched_port *port =
		limits->has_max_hourly
			? NULL
			: fetch_port(&self->fetch, step->after.port);
	if (!signs_rates(step))
		quote.hourly = 0;
	if (!signs_alternate)
		quote.alternate_hourly = 0;

	/* The rate of the price limit is for a slot, without its turnaround. */
	if (port != NULL && step->holds_stop)
		quote.end = earlier_of(
			quote.end, quote.start + port->port.record.duration);

	/* A rate's proof takes a round trip, so ask only if it matters. */
	enum quote_verdict verdict = quotes_check(limits, &quote, 0);
	if (port == NULL || verdict == QUOTE_AGREED)
		return verdict;

	if (signs_alternate)
		fetch_rates(&self->fetch, port);
	if (quote.hourly <= port->hourly)
		quote.hourly = 0;
	if (quote.alternate_hourly <= port->alternate_hourly)
		quote.alternate_hourly = 0;
	return quotes_check(limits, &quote, 0);
}

enum quote_verdict planning_check_limits(struct planning *self, bool asks)
{
	const struct quotes *limits = &self->limits;
	struct plan_tx all = {0, self->plan.step_count};
	struct plan_cost charge = planning_charge(self, all, self->now);
	int64_t sum = sum_of_rises(&charge) + alternates_excess(self, all);

	enum quote_verdict verdict =
		quotes_check(limits, &(struct perch_outcome){0}, (uint64_t)sum);
	for (size_t i = 0; verdict == QUOTE_AGREED && i < all.count; i++)
		verdict = check_terms(self, i);
	if (verdict != QUOTE_AGREED)
		return verdict;

	/* The fee of a late cancellation grows by the minute. */
	self->leeway =
		limits->has_max_price ? (int64_t)limits->max_price - sum : 0;
	if (charge.count == 1 && charge.sums[0].more < 0 &&
		(!asks || self->request.action == PLAN_CANCEL))
		self->leeway -= charge.sums[0].more;
	return QUOTE_AGREED;
}

bool planning_needs_consent(const struct planning *self)
{
	struct plan_tx all = {0, self->plan.step_count};

	return all.count > 0 &&
	       (self->request.action != PLAN_IMPORT ||
		       planning_charge(self, all, self->now).count > 0 ||
		       alternates_excess(self, all) != 0);
}

/* ---- before each signature ---- */

/* True if a step's new quote has terms that the user has not agreed to. */
static bool is_worse(
	struct planning *self, size_t index, const struct plan_price *old)
{
	const struct plan_price *next = &self->plan.steps[index].price;

	if (strcmp(next->currency, old->currency) != 0 ||
		strcmp(next->alternate_currency, old->alternate_currency) != 0)
		return true;
	if (self->limits.has_max_price)
		return check_terms(self, index) != QUOTE_AGREED;
	return next->hourly > old->hourly || next->notice > old->notice ||
	       next->alternate_price > old->alternate_price ||
	       next->alternate_hourly > old->alternate_hourly;
}

/* True if the time may change the cost of these steps before they are final. */
static bool has_late_step(const struct planning *self, struct plan_tx steps)
{
	time_ms soon = perch_now() + PERCH_VALID_MS;

	for (size_t i = steps.first; i < steps.first + steps.count; i++) {
		if (plan_is_late(&self->plan.steps[i], self->fetch.facts, soon))
			return true;
	}
	return false;
}

/* Make a dry run with the limits that the steps would sign. */
static enum planning_readiness try_limits(
	struct planning *self, struct plan_tx steps)
{
	if (!planning_simulate(self, steps, false))
		return PLANNING_FAILED;

	/* The ledger checks no limit for time that a window keeps. */
	for (size_t i = steps.first; i < steps.first + steps.count; i++) {
		const struct tried_step *tried = &self->tried[i];

		if (!tried->is_granted)
			return PLANNING_REFUSED;
		if (tried->outcome.price > self->plan.steps[i].price.price)
			return PLANNING_RISEN;
	}
	return PLANNING_READY;
}

/* Give the steps their present prices, and take any rise from the leeway. */
static enum planning_readiness renew_prices(struct planning *self,
	struct plan_tx steps, const struct plan_price *old)
{
	struct plan_cost agreed = planning_charge(self, steps, self->now);
	int64_t excess = alternates_excess(self, steps);

	if (!planning_simulate(self, steps, true))
		return PLANNING_FAILED;
	if (!self->tried[steps.first].is_granted)
		return PLANNING_REFUSED;
	if (!planning_quote_steps(self, steps))
		return PLANNING_FAILED;

	for (size_t i = 0; i < steps.count; i++) {
		if (is_worse(self, steps.first + i, &old[i]))
			return PLANNING_RISEN;
	}
	struct plan_cost rise = planning_charge(self, steps, perch_now());
	subtract(&rise, &agreed);
	self->leeway -=
		sum_of_rises(&rise) + alternates_excess(self, steps) - excess;
	return self->leeway < 0 ? PLANNING_RISEN : PLANNING_READY;
}

/* A price can depend on the traffic, which earlier transactions have raised. A
 * quote lacks the effects of the transactions that are joined with its own, so
 * their new limits need one more dry run. */
static enum planning_readiness prepare_steps(
	struct planning *self, struct plan_tx steps, bool is_joined)
{
	enum planning_readiness readiness = has_late_step(self, steps)
						    ? PLANNING_RISEN
						    : try_limits(self, steps);
	struct plan_price old[PERCH_OPS_MAX];
	int64_t leeway = self->leeway;

	if (readiness == PLANNING_READY || readiness == PLANNING_FAILED)
		return readiness;

	for (size_t i = 0; i < steps.count; i++)
		old[i] = self->plan.steps[steps.first + i].price;
	readiness = renew_prices(self, steps, old);
	if (readiness == PLANNING_READY && is_joined)
		readiness = try_limits(self, steps);
	if (readiness == PLANNING_READY)
		return readiness;

	for (size_t i = 0; i < steps.count; i++)
		self->plan.steps[steps.first + i].price = old[i];
	self->leeway = leeway;
	return readiness;
}

/* Return the steps of as many of *count transactions as one dry run holds. */
static struct plan_tx join(const struct plan *plan, size_t tx, size_t *count)
{
	struct plan_tx steps = plan->txs[tx];
	size_t joined = 1;

	while (joined < *count && tx + joined < plan->tx_count &&
		steps.count + plan->txs[tx + joined].count <= PERCH_OPS_MAX)
		steps.count += plan->txs[tx + joined++].count;
	*count = joined;
	return steps;
}

enum planning_readiness planning_prepare(
	struct planning *self, size_t tx, size_t *count)
{
	/* The user may have taken long to agree. Later, the receipt of the last
	 * transaction has a recent height. */
	if (tx == 0 && !history_catch_up(&self->call, &self->fetch.head))
		return PLANNING_FAILED;
	if (tx > 0)
		self->least_height = self->fetch.head.final_height =
			call_memory(&self->call)->final_height;

	for (;; *count /= 2) {
		struct plan_tx steps = join(&self->plan, tx, count);
		enum planning_readiness readiness =
			prepare_steps(self, steps, *count > 1);

		if (*count == 1 || readiness == PLANNING_READY ||
			readiness == PLANNING_FAILED)
			return readiness;
	}
}
