/* contract/policy/set.c -- sets and removes a rule, a price or hours for a
 * time.
 *
 * The clauses of one name and pad are a time line. A new one is cut into it:
 * older ones keep the time before and after it, and a planned one inside it
 * stays. So all the work is done here, and a decision only compares times.
 * run/docs/reference/policy.md has the rules, under "Planned changes".
 *
 * The contract rolls a refused operation back, so the limits are checked last.
 */
#include "contract/policy/set.h"

#include <string.h>

#include "contract/policy/clauses.h"
#include "contract/policy/rights.h"
#include "contract/state/freed.h"
#include "contract/state/party.h"

/* The values of namesake.effect (policy.cddl). */
enum namesake_effect {
	EFFECT_REPLACED,
	EFFECT_STAYS,
	EFFECT_BESIDE,
	EFFECT_NONE
};

enum { EXCERPT_SIZE = 56 }; /* bytes in namesake.expression */

struct change {
	struct state *state;
	struct policy *policy;
	uint32_t port;
	enum expression_use use;
	struct port_clause clause; /* without a source: a removal */
	struct period time;        /* the clause's, but not before now */
	bool restates; /* the old expression again, with another end */
};

static size_t count_of(const struct change *change)
{
	return change->policy->lists[change->use].count;
}

static const struct port_clause *clause_at(
	const struct change *change, size_t place)
{
	return policy_clause(change->policy, change->use, place);
}

static bool removes(const struct change *change)
{
	return change->clause.source_size == 0;
}

static struct period common(struct period a, struct period b)
{
	return (struct period){a.from > b.from ? a.from : b.from,
		a.until < b.until ? a.until : b.until};
}

static bool overlap(struct period a, struct period b)
{
	return a.from < b.until && b.from < a.until;
}

static bool same_name(const struct port_clause *a, const struct port_clause *b)
{
	return clause_name_order(a, b) == 0;
}

static bool same_currency(
	const struct port_clause *a, const struct port_clause *b)
{
	return view_equal(name_view(&a->currency), name_view(&b->currency));
}

/* True if two clauses differ only in their time. */
static bool is_alike(const struct port_clause *a, const struct port_clause *b)
{
	return clause_same_line(a, b) && same_currency(a, b) &&
	       a->by_authority == b->by_authority &&
	       view_equal(view_of(a->source, a->source_size),
		       view_of(b->source, b->source_size)) &&
	       view_equal(view_of(a->text, a->text_size),
		       view_of(b->text, b->text_size)) &&
	       view_equal(view_of(a->text_ja, a->text_ja_size),
		       view_of(b->text_ja, b->text_ja_size));
}

/* ---- completing the request ---- */

static void drop_ended(struct change *change, time_ms now)
{
	for (size_t i = count_of(change); i-- > 0;) {
		if (clause_at(change, i)->time.until <= now)
			policy_drop(
				change->state, change->policy, change->use, i);
	}
}

/* A removal needs no pad if all clauses of the name are for the same one. */
static void complete_pad(struct change *change)
{
	const struct port_clause *first = NULL;

	for (size_t i = 0; i < count_of(change); i++) {
		const struct port_clause *old = clause_at(change, i);

		if (!same_name(old, &change->clause))
			continue;
		if (first != NULL && first->pad != old->pad)
			return;
		first = old;
	}
	if (first != NULL)
		change->clause.pad = first->pad;
}

/* Take the currency of the last price that has begun by the new one's start, or
 * else that of the first one after it. */
static void complete_currency(struct change *change)
{
	time_ms start = change->time.from, best = INT64_MIN;

	for (size_t i = 0; i < count_of(change); i++) {
		const struct port_clause *old = clause_at(change, i);
		time_ms from = old->time.from;
		time_ms rank = from <= start ? from : -from;

		if (rank > best) {
			best = rank;
			change->clause.currency = old->currency;
		}
	}
}

/* True if the clause is the last one of its line again, with the same start.
 * Its `until` would mean nothing then, unless it ends the old one. */
static bool restates(const struct change *change, time_ms now)
{
	bool found = false;

	for (size_t i = 0; i < count_of(change); i++) {
		const struct port_clause *old = clause_at(change, i);
		time_ms start = old->time.from > now ? old->time.from : now;

		if (clause_same_line(old, &change->clause))
			found = start == change->time.from &&
				is_alike(old, &change->clause);
	}
	return found;
}

/* ---- the effect on each old clause ---- */

/* Return the time that an old clause of the same line must give up. */
static struct period claimed(
	const struct change *change, const struct port_clause *old)
{
	if (change->restates && clause_same_line(old, &change->clause))
		return (struct period){change->time.from, INT64_MAX};
	return change->time;
}

/* A controller's plan does not hold against the authority, or it could end the
 * authority's rule before that is set. */
static bool stays(const struct change *change, const struct port_clause *old)
{
	bool by_authority = change->clause.by_authority;

	if (removes(change))
		return old->by_authority && !by_authority;
	return old->planned > change->time.from &&
	       old->time.until <= change->time.until &&
	       (old->by_authority || !by_authority);
}

static enum namesake_effect effect_on(
	const struct change *change, const struct port_clause *old)
{
	const struct port_clause *new = &change->clause;

	if (!same_name(old, new) || !overlap(old->time, claimed(change, old)))
		return EFFECT_NONE;
	if (old->pad == new->pad)
		return stays(change, old) ? EFFECT_STAYS : EFFECT_REPLACED;
	return !removes(change) && (old->pad == PAD_ANY || new->pad == PAD_ANY)
		       ? EFFECT_BESIDE
		       : EFFECT_NONE;
}

/* Refusals: AUTHORITY_RULE, UNKNOWN_RULE. */
static enum refusal check_effects(const struct change *change)
{
	bool has[EFFECT_NONE + 1] = {false};

	for (size_t i = 0; i < count_of(change); i++) {
		const struct port_clause *old = clause_at(change, i);
		enum namesake_effect effect = effect_on(change, old);

		if (effect == EFFECT_REPLACED && old->by_authority &&
			!change->clause.by_authority)
			return REFUSAL_AUTHORITY_RULE;
		has[effect] = true;
	}

	if (!removes(change) || has[EFFECT_REPLACED])
		return REFUSAL_GRANTED;
	return has[EFFECT_STAYS] ? REFUSAL_AUTHORITY_RULE
				 : REFUSAL_UNKNOWN_RULE;
}

/* True if a time would have two hours of one signer for the same requests.
 * People mean their sum, but each would close the times of the other. */
static bool meets_other_hours(const struct change *change)
{
	const struct port_clause *new = &change->clause;

	if (!new->is_hours || removes(change) || new->expression.count > 0)
		return false;

	for (size_t i = 0; i < count_of(change); i++) {
		const struct port_clause *old = clause_at(change, i);

		if (old->by_authority == new->by_authority &&
			old->pad == new->pad && old->expression.count == 0 &&
			!same_name(old, new) &&
			overlap(old->time, change->time))
			return true;
	}
	return false;
}

/* ---- the receipt ---- */

static struct view excerpt(
	char room[EXCERPT_SIZE], const struct port_clause *clause)
{
	size_t size = EXCERPT_SIZE - 3;

	if (clause->source_size <= EXCERPT_SIZE)
		return view_of(clause->source, clause->source_size);

	while ((clause->source[size] & 0xc0) == 0x80) /* inside a character */
		size--;
	memcpy(room, clause->source, size);
	memset(room + size, '.', 3);
	return view_of(room, size + 3);
}

static struct namesake namesake_of(const struct change *change,
	const struct port_clause *old, char room[EXCERPT_SIZE])
{
	const struct pad *pads = change->state->ports[change->port].pads;
	struct period time = common(old->time, claimed(change, old));

	/* A clause that is only ended goes on until its new end. */
	if (time.until > change->time.until)
		time.from = change->time.until;

	return (struct namesake){
		.effect = effect_on(change, old),
		.pad = old->pad == PAD_ANY ? view_text("")
					   : name_view(&pads[old->pad].name),
		.from = (uint64_t)time.from,
		.until = time.until == INT64_MAX ? 0 : (uint64_t)time.until,
		.expression = excerpt(room, old),
		.currency = name_view(&old->currency),
	};
}

static void write_namesakes(
	struct op_context *context, const struct change *change)
{
	char rooms[DETAIL_NAMESAKES_NAMESAKES_MAX][EXCERPT_SIZE];
	struct detail_namesakes detail = {.namesakes_total = 0};

	for (enum namesake_effect effect = 0; effect < EFFECT_NONE; effect++) {
		for (size_t i = 0; i < count_of(change); i++) {
			const struct port_clause *old = clause_at(change, i);

			if (effect_on(change, old) != effect ||
				detail.namesakes_total++ >=
					DETAIL_NAMESAKES_NAMESAKES_MAX)
				continue;
			size_t at = detail.namesakes_count++;
			detail.namesakes[at] =
				namesake_of(change, old, rooms[at]);
		}
	}

	_Static_assert(DETAIL_NAMESAKES_BYTES_MAX <= sizeof(context->details),
		"the details fit");
	if (detail.namesakes_total > 0)
		context->details_size = detail_namesakes_encode(
			context->details, sizeof(context->details), &detail);
}

/* ---- changing the time line ---- */

/* Take the claimed time from the old clauses. False: the list has no place for
 * the second part of one. */
static bool cut_old(struct change *change)
{
	struct state *state = change->state;
	struct policy *policy = change->policy;

	for (size_t i = count_of(change); i-- > 0;) {
		if (effect_on(change, clause_at(change, i)) != EFFECT_REPLACED)
			continue;

		struct port_clause rest = *clause_at(change, i);
		struct period head = {rest.time.from, change->time.from};
		rest.time.from = claimed(change, &rest).until;

		if (head.from < head.until && head.until > state->time)
			policy_retime(state, policy, change->use, i, head);
		else
			policy_drop(state, policy, change->use, i);
		if (rest.time.from < rest.time.until &&
			!policy_put(state, policy, change->use, &rest))
			return false;
	}
	return true;
}

/* Find the parts of the new clause's time that its line leaves free. */
static size_t find_gaps(
	const struct change *change, struct period out[CLAUSE_LIST_MAX + 1])
{
	struct period left = change->clause.time;
	size_t count = 0;

	for (size_t i = 0; i < count_of(change); i++) {
		const struct port_clause *old = clause_at(change, i);

		if (!clause_same_line(old, &change->clause) ||
			!overlap(old->time, left))
			continue;
		if (old->time.from > left.from &&
			old->time.from > change->time.from)
			out[count++] =
				(struct period){left.from, old->time.from};
		left.from = old->time.until;
	}

	if (left.from < left.until)
		out[count++] = left;
	return count;
}

/* Refusals: CURRENCY, TOO_MANY_RULES. */
static enum refusal put_new(struct change *change)
{
	struct period gaps[CLAUSE_LIST_MAX + 1];
	size_t count = find_gaps(change, gaps);
	struct port_clause part = change->clause;

	for (size_t i = 0; i < count_of(change); i++) {
		const struct port_clause *other = clause_at(change, i);

		for (size_t k = 0; k < count; k++) {
			if (overlap(other->time, gaps[k]) &&
				!same_currency(other, &part))
				return REFUSAL_CURRENCY;
		}
	}

	for (size_t k = 0; k < count; k++) {
		part.time = gaps[k];
		if (!policy_put(
			    change->state, change->policy, change->use, &part))
			return REFUSAL_TOO_MANY_RULES;
	}
	return REFUSAL_GRANTED;
}

/* Join neighbours that say the same. So a plan ends, and gives its place back,
 * when the old clause is set again for its time. */
static void join_equal(struct change *change)
{
	for (size_t i = count_of(change); i-- > 1;) {
		const struct port_clause *a = clause_at(change, i - 1),
					 *b = clause_at(change, i);

		if (a->time.until != b->time.from || !is_alike(a, b))
			continue;
		policy_retime(change->state, change->policy, change->use, i - 1,
			(struct period){a->time.from, b->time.until});
		policy_drop(change->state, change->policy, change->use, i);
	}
}

/* Count the signer's clauses that apply at some moment of this time. */
static size_t count_own(const struct change *change, struct period time)
{
	size_t count = 0;

	for (size_t i = 0; i < count_of(change); i++) {
		const struct port_clause *one = clause_at(change, i);

		count += one->by_authority == change->clause.by_authority &&
			 overlap(one->time, time);
	}
	return count;
}

/* A clause of the authority can cut one of the controller in two. So that one
 * may have more than its places, and is refused only for adding to them. */
static enum refusal change_line(struct change *change)
{
	const struct clause_limits *limits = &clause_limits[change->use];
	const struct period always = {0, INT64_MAX};
	size_t before = count_own(change, always);

	if (!cut_old(change))
		return REFUSAL_TOO_MANY_RULES;
	if (!removes(change))
		RETURN_IF_REFUSED(put_new(change));

	join_equal(change);

	size_t after = count_own(change, always);
	if (after > before &&
		after > limits->stored[change->clause.by_authority])
		return REFUSAL_TOO_MANY_RULES;

	/* The most clauses apply at the start of one of them. */
	for (size_t i = 0; i < count_of(change); i++) {
		time_ms start = clause_at(change, i)->time.from;

		if (count_own(change, (struct period){start, start + 1}) >
			limits->at_once)
			return REFUSAL_TOO_MANY_RULES;
	}
	return REFUSAL_GRANTED;
}

/* ---- the operations ---- */

/* Compile the clause's expression. Refusal: BAD_RULE, with details. */
static enum refusal compile(struct op_context *context, struct view port,
	enum expression_use use, struct port_clause *clause)
{
	struct opening_hours opening;
	struct text_fault fault;

	work_add(context->state, WORK_COMPILE);
	if (port_clause_parse(clause, use, &opening, &fault, true))
		return REFUSAL_GRANTED;

	struct detail_bad_rule detail = {
		.port = port,
		.rule = name_view(&clause->name),
		.fault = view_text(fault.words->name),
		.at = fault.span.at,
		.size = fault.span.size,
	};

	context->details_size = detail_bad_rule_encode(
		context->details, sizeof(context->details), &detail);
	CHECK(context->details_size > 0);
	return REFUSAL_BAD_RULE;
}

/* Read and check all that does not depend on the port's other clauses. */
static enum refusal read_change(struct op_context *context, struct view port,
	const struct clause *record, struct change *change)
{
	struct state *state = context->state;
	struct port_clause *clause = &change->clause;

	RETURN_IF_REFUSED(policy_find_port(context, port, &change->port));
	RETURN_IF_REFUSED(
		port_clause_read(state, change->port, record, clause));

	clause->by_authority = is_by_authority(context);
	clause->is_hours = change->use == EXPRESSION_HOURS;
	clause->planned =
		clause->time.from > context->now ? clause->time.from : 0;
	change->time =
		common(clause->time, (struct period){context->now, INT64_MAX});

	if (!removes(change) && change->use != EXPRESSION_PRICE &&
		clause->text_size == 0)
		return REFUSAL_MALFORMED;
	if (change->time.until <= change->time.from)
		return REFUSAL_BAD_WINDOW;
	if (removes(change))
		return REFUSAL_GRANTED;
	return compile(context, port, change->use, clause);
}

enum refusal policy_set_clause(struct op_context *context, struct view port,
	enum expression_use use, const struct clause *record)
{
	struct change change = {.state = context->state, .use = use};

	RETURN_IF_REFUSED(read_change(context, port, record, &change));

	waiting_note_port(change.state, change.port);
	change.policy = policy_edit(change.state, change.port);
	RETURN_IF_REFUSED(policy_check_settings(context,
		&change.state->ports[change.port], &change.clause,
		change.time.from));

	drop_ended(&change, context->now);
	if (removes(&change) && change.clause.pad == PAD_ANY)
		complete_pad(&change);
	if (record->currency.size == 0)
		complete_currency(&change);
	change.restates = restates(&change, context->now);

	if (meets_other_hours(&change))
		return REFUSAL_OTHER_HOURS;
	RETURN_IF_REFUSED(check_effects(&change));

	write_namesakes(context, &change);
	enum refusal code = change_line(&change);
	if (code != REFUSAL_GRANTED)
		context->details_size = 0;
	return code;
}
