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

static struct tx_view dry_tx(const struct state *state,
	const struct key *signer, const struct id *id)
{
	time_ms until = state_time(state) + LOCAL_MINUTE_MS;

	return (struct tx_view){.body = {.id = *id,
					.wallet = *signer,
					.mode = TX_MODE_ALL,
					.valid_until = (uint64_t)until},
		.hash = hash_bytes(view_of(id, ID_SIZE))};
}

static void take_ops(struct tx *out, const struct perch_tx *tx)
{
	out->ops_count = tx->op_count;
	for (size_t i = 0; i < tx->op_count; i++)
		out->ops[i] = (struct op){tx->ops[i].kind,
			view_of(tx->ops[i].body, tx->ops[i].size)};
}

static void execute(
	struct plan_trial *trial, struct state *state, const struct tx_view *tx)
{
	bool member_free = false;

	transitions_rollback(&trial->transitions, (struct transitions_mark){0});
	if (!contract_execute(state, tx, 0, &member_free, &trial->receipt,
		    trial->scratch, &trial->transitions))
		trial->receipt = (struct receipt){.code = REFUSAL_REPLAY};
}

static struct perch_outcome quote_op(
	const struct state *state, const struct tx *tx, size_t index)
{
	struct perch_outcome outcome = {0};
	struct detail_quote quote;

	if (state_quote(state, &tx->wallet, &tx->ops[index], state_time(state),
		    &quote) == REFUSAL_GRANTED)
		detail_quote_export(&outcome, &quote);
	return outcome;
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

	trial->tx.op_count = trial->tx.pairs = 0;
	if (plan_write(&trial->tx, plan, trial->refused_tx, true) != PERCH_OK)
		return ERR_ENCODING;

	take_ops(&tx->body, &trial->tx);
	for (size_t i = 0; i < range->count; i++) {
		struct plan_step *step = &plan->steps[range->first + i];
		struct perch_outcome quote = quote_op(state, &tx->body, i);

		plan_set_price(step, &quote, NULL);
		touch(&touched, step->kind == PERCH_OP_RESERVE
					? reservation_id_of(&tx->body.wallet,
						  &tx->body.id, i)
					: write_id(&step->before.id));
		touch(&touched, write_id(&step->other));
	}

	bool fits = count_prices(&trial->cost, state, &touched, -1);
	execute(trial, state, tx);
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
	struct tx_view tx = dry_tx(state, signer, id);
	arena_mark begun = arena_now(state_arena(state));

	out->work = 0;
	out->cost = (struct plan_cost){0};
	out->refusal = (struct perch_outcome){0};
	out->receipt = (struct receipt){0};
	out->transitions.more_max = 0;

	for (out->refused_tx = 0; out->refused_tx < plan->tx_count;
		out->refused_tx++) {
		tx.hash = hash_bytes(view_of(&tx.body.id, ID_SIZE));
		memcpy(&tx.body.id, &tx.hash, ID_SIZE);
		contract_renew_trial(state, begun);

		enum err err = out->work > work_max
				       ? ERR_FULL
				       : try_tx(out, plan, state, &tx);
		if (err != ERR_OK || out->refusal.code != REFUSAL_GRANTED)
			return err;
	}
	return ERR_OK;
}

/* ---- places to land ---- */

static void read_place_port(struct place_list *list, struct place_port *port,
	struct plan_facts *facts, const struct state *state)
{
	struct plan_need need = {PLAN_NEED_TIMETABLE, .period = list->period};
	struct policy_record record;
	size_t index;

	if (!state_port_find(state, view_text(port->name), &index))
		return;
	SET_TEXT(need.name, port->name);
	read_port(facts, state, index);
	/* An aircraft can be on its pad long after its window. */
	(void)read_taken(
		facts, state, index, (struct period){0, need.period.until});
	(void)read_closed(
		facts, state, index, &need, list->question.is_japanese);
	if (!state_policy_at(state, index, &record))
		return;

	struct perch_policy *policy = calloc(1, sizeof(*policy));
	CHECK(policy != NULL);
	policy_record_export(policy, &record);
	places_add_weather(list, port,
		&known_find_port(facts, port->name)->record, policy);
	free(policy);
}

void places_read_state(struct place_list *list, struct plan_facts *facts,
	const struct state *state, const struct place_question *question)
{
	struct perch_location *locations =
		calloc(state_port_count(state) + 1, sizeof(*locations));
	struct record_location record;
	size_t count = 0;

	CHECK(locations != NULL);
	for (size_t i = 0; i < state_port_count(state); i++) {
		if (state_location_at(state, i, &record))
			record_location_export(&locations[count++], &record);
	}
	places_begin(list, question, locations, count);
	free(locations);

	for (size_t i = 0; i < list->port_count; i++)
		read_place_port(list, &list->ports[i], facts, state);
}

void places_try(struct plan_trial *trial, struct place_list *list,
	struct state *state, const struct key *signer, const struct id *id)
{
	struct tx_view tx = dry_tx(state, signer, id);
	struct landing_place *place;

	trial->transitions.more_max = 0;
	while ((place = places_next(list)) != NULL) {
		trial->tx.op_count = trial->tx.pairs = 0;
		CHECK(places_write(&trial->tx, list, place) == PERCH_OK);
		take_ops(&tx.body, &trial->tx);

		struct perch_outcome quote = quote_op(state, &tx.body, 0);
		arena_mark mark = arena_now(state_arena(state));
		execute(trial, state, &tx);
		arena_rollback(state_arena(state), mark);

		struct perch_outcome outcome = {(unsigned)trial->receipt.code};
		if (trial->receipt.ops_count > 0)
			CHECK(convert_outcome(&outcome, trial->receipt.ops) ==
				ERR_OK);
		if (places_take(list, place, &outcome))
			places_set_price(place, &quote);
	}
}
