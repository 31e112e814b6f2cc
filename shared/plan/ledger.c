/* plan/ledger.c -- see ledger.h. */
#include "plan/ledger.h"

#include "client/convert.h"
#include "contract/keys.h"
#include "contract/policy/policy.h"
#include "contract/work.h"
#include "plan/internal.h"

/* The dry run finds any further closed times. */
enum { CLOSED_MAX = 256 };
/* The work for a reservation, and for a day of a rule. */
enum { WORK_TAKEN = 150, WORK_RULE_DAY = 2000 };

/* ---- facts ---- */

static void read_port(
	struct plan_facts *facts, const struct state *state, size_t index)
{
	struct record_port record;
	struct perch_port port = {0};
	char title[PLAN_DETAIL_SIZE];

	state_port_at(state, index, &record);
	record_port_export(&port, &record);
	convert_printable(title, sizeof(title),
		state_port_profile(state, index).display_name);
	plan_add_port(facts, &port, state_local_time(state, index), title);
}

/* A reservation with confidential details does not name its operator. */
static size_t read_taken(struct plan_facts *facts, const struct state *state,
	size_t port, struct period time)
{
	struct record_reservation record;
	uint64_t cursor = state_timetable_seek(state, port, time.from);
	size_t work = WORK_TAKEN;

	while (state_timetable_next(state, port, time.from, &cursor, &record) &&
		(time_ms)record.start < time.until) {
		struct perch_reservation reservation = {0};
		struct record_party party;
		char name[PLAN_NAME_SIZE] = "";

		if (record.commitment.size == 0 &&
			state_party(state, &record.operator_key, &party))
			convert_text(name, sizeof(name), party.name);
		record_reservation_export(&reservation, &record);
		plan_add_taken(facts, &reservation, name);
		work += WORK_TAKEN;
	}
	return work;
}

static size_t read_closed(struct plan_facts *facts, const struct state *state,
	size_t port, const struct plan_need *need, bool is_japanese)
{
	struct forbidden times[CLOSED_MAX];
	struct policy_record policy;

	if (!state_policy_at(state, port, &policy))
		return 0;

	size_t count =
		state_forbidden(state, port, need->period, times, CLOSED_MAX);
	for (size_t i = 0; i < count; i++) {
		size_t at = times[i].rule;
		const struct clause *rule =
			at < policy.hours_count
				? &policy.hours[at]
				: &policy.rules[at - policy.hours_count];
		char pad[PLAN_NAME_SIZE], why[PLAN_DETAIL_SIZE];

		convert_text(pad, sizeof(pad), rule->pad);
		convert_printable(why, sizeof(why),
			is_japanese && rule->text_ja.size > 0 ? rule->text_ja
							      : rule->text);
		plan_add_closed(facts, need->name, pad, times[i].time, why);
	}

	size_t days = (size_t)((need->period.until - need->period.from) /
			       LOCAL_DAY_MS) +
		      1;
	return WORK_RULE_DAY *
	       (count + days * (policy.hours_count + policy.rules_count));
}

size_t plan_read_state(struct plan_facts *facts, const struct state *state,
	const struct plan_need *need, bool is_japanese)
{
	size_t port;

	if (!state_port_find(state, view_text(need->name), &port))
		return WORK_TAKEN;
	if (need->kind == PLAN_NEED_TIMETABLE)
		return read_taken(facts, state, port, need->period) +
		       read_closed(facts, state, port, need, is_japanese);

	CHECK(need->kind == PLAN_NEED_PORT);
	read_port(facts, state, port);
	/* A later period would skip the aircraft that are on the pads now. */
	return WORK_RULE_DAY +
	       read_taken(facts, state, port,
		       (struct period){0, state_time(state) + 1});
}

/* ---- the dry run ---- */

/* The reservations that a transaction changes or makes. */
struct touched_ids {
	size_t count;
	struct id ids[2 * PERCH_OPS_MAX];
};

static void touch(struct touched_ids *set, struct id id)
{
	for (size_t i = 0; i < set->count; i++) {
		if (id_equal(&set->ids[i], &id))
			return;
	}
	set->ids[set->count++] = id;
}

/* Add the present prices of these reservations to a cost, or subtract them. */
static bool count_prices(struct plan_cost *cost, const struct state *state,
	const struct touched_ids *set, int64_t sign)
{
	struct record_reservation record;
	char currency[PLAN_CURRENCY_SIZE];
	bool fits = true;

	for (size_t i = 0; i < set->count; i++) {
		if (!state_reservation(state, &set->ids[i], &record) ||
			record.terms_count == 0 ||
			record.terms->rate_count == 0)
			continue;
		convert_text(currency, sizeof(currency),
			record.terms->rate->currency);
		fits &= cost_add(cost, currency,
			sign * (int64_t)(record.terms->due +
					 record.terms->added),
			0);
	}
	return fits;
}

static bool count_fees(struct plan_trial *trial, const struct touched_ids *set)
{
	bool fits = true;

	for (size_t i = 0; i < trial->transitions.due_count; i++) {
		const struct due *line = &trial->transitions.dues[i];

		for (size_t k = 0; line->reason != DUE_OPEN && k < set->count;
			k++) {
			if (id_equal(&line->reservation, &set->ids[k]))
				fits &= cost_add(&trial->cost, line->currency,
					0, line->amount);
		}
	}
	return fits;
}

static void quote_step(struct plan_step *step, const struct state *state,
	const struct tx *tx, size_t index)
{
	struct perch_outcome outcome = {0};
	struct detail_quote quote;

	if (state_quote(state, &tx->wallet, &tx->ops[index], state_time(state),
		    &quote) == REFUSAL_GRANTED)
		detail_quote_export(&outcome, &quote);
	plan_set_price(step, &outcome, NULL);
}

static void read_receipt(
	struct plan_trial *trial, struct plan *plan, size_t first)
{
	trial->refusal.code = (unsigned)trial->receipt.code;
	trial->refused_step = first;

	for (size_t i = 0; i < trial->receipt.ops_count; i++) {
		struct plan_step *step = &plan->steps[first + i];
		struct perch_outcome outcome = {0};

		CHECK(convert_outcome(&outcome, &trial->receipt.ops[i]) ==
			ERR_OK);
		if (outcome.code == REFUSAL_GRANTED) {
			cost_take_receipt(step, &outcome);
		} else if (outcome.code != REFUSAL_ROLLED_BACK) {
			trial->refusal = outcome;
			trial->refused_step = first + i;
		}
	}
}

static enum err try_tx(struct plan_trial *trial, struct plan *plan,
	struct state *state, struct tx_view *tx)
{
	const struct plan_tx *range = &plan->txs[trial->refused_tx];
	struct touched_ids touched = {0};
	bool member_free = false;

	trial->tx.op_count = trial->tx.pairs = 0;
	if (plan_write(&trial->tx, plan, trial->refused_tx, true) != PERCH_OK)
		return ERR_ENCODING;

	tx->body.ops_count = range->count;
	for (size_t i = 0; i < range->count; i++) {
		struct plan_step *step = &plan->steps[range->first + i];

		tx->body.ops[i] = (struct op){trial->tx.ops[i].kind,
			view_of(trial->tx.ops[i].body, trial->tx.ops[i].size)};
		quote_step(step, state, &tx->body, i);
		touch(&touched, step->kind == PERCH_OP_RESERVE
					? reservation_id_of(&tx->body.wallet,
						  &tx->body.id, i)
					: write_id(&step->before.id));
		touch(&touched, write_id(&step->other));
	}

	bool fits = count_prices(&trial->cost, state, &touched, -1);
	transitions_rollback(&trial->transitions, (struct transitions_mark){0});
	if (!contract_execute(state, tx, 0, &member_free, &trial->receipt,
		    trial->scratch, &trial->transitions))
		trial->receipt = (struct receipt){.code = REFUSAL_REPLAY};
	read_receipt(trial, plan, range->first);

	/* The quotes have evaluated the same prices before. */
	trial->work += WORK_TX + 2 * work_of_operations(state);
	return fits && count_prices(&trial->cost, state, &touched, 1) &&
			       count_fees(trial, &touched)
		       ? ERR_OK
		       : ERR_FULL;
}

enum err plan_try(struct plan_trial *out, struct plan *plan,
	struct state *state, const struct key *signer, const struct id *id,
	size_t work_max)
{
	struct tx_view tx = {
		.body = {.id = *id,
			.wallet = *signer,
			.mode = TX_MODE_ALL,
			.valid_until = (uint64_t)(state_time(state) +
						  LOCAL_MINUTE_MS)}};

	out->work = 0;
	out->cost = (struct plan_cost){0};
	out->refusal = (struct perch_outcome){0};
	out->receipt = (struct receipt){0};
	out->transitions.more_max = 0;

	for (out->refused_tx = 0; out->refused_tx < plan->tx_count;
		out->refused_tx++) {
		tx.hash = hash_bytes(view_of(&tx.body.id, ID_SIZE));
		memcpy(&tx.body.id, &tx.hash, ID_SIZE);

		enum err err = out->work > work_max
				       ? ERR_FULL
				       : try_tx(out, plan, state, &tx);
		if (err != ERR_OK || out->refusal.code != REFUSAL_GRANTED)
			return err;
	}
	return ERR_OK;
}
