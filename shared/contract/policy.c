/* contract/policy.c -- sets and removes the rules and prices of a port. */
#include "contract/policy_state.h"

#include <string.h>

#include "contract/window.h"

struct policy *policy_edit(struct state *state, uint32_t port)
{
	struct port *self = &state->ports[port];
	struct policy *policy = self->policy;

	tree_mark(&state->policies_tree, self->rank);
	if (self->has_policy)
		return policy;

	arena_touch(state->arena, &self->has_policy, sizeof(self->has_policy));
	self->has_policy = true;
	set_u32(state, &state->policy_count, state->policy_count + 1);

	/* A rollback needs none of these bytes: the port had no policy. */
	memset(policy, 0, offsetof(struct policy, clauses));
	memset(&policy->usage, 0, offsetof(struct usage, users));
	policy->lists[EXPRESSION_RULE] = (struct clause_list){
		0, PORT_RULES_MAX, {0, 1, 2, 3, 4, 5, 6, 7}};
	policy->lists[EXPRESSION_PRICE] =
		(struct clause_list){0, PORT_PRICES_MAX, {8, 9, 10, 11}};
	return policy;
}

/* ---- lists of clauses ---- */

static uint16_t copy_text(char *out, size_t size, struct view text)
{
	CHECK(text.size <= size);
	if (text.size > 0)
		memcpy(out, text.data, text.size);
	return (uint16_t)text.size;
}

enum refusal port_clause_read(const struct state *state, uint32_t port,
	const struct clause *record, struct port_clause *out)
{
	struct window where = {.pad = PAD_ANY};

	if (record->pad.size > 0 &&
		window_find_pad(state, name_view(&state->ports[port].name),
			record->pad, &where) != REFUSAL_GRANTED)
		return REFUSAL_UNKNOWN_PAD;
	if (!is_name(record->name) || !is_name(record->currency))
		return REFUSAL_MALFORMED;

	*out = (struct port_clause){
		.time = {(time_ms)record->from,
			record->until == 0 ? INT64_MAX
					   : (time_ms)record->until},
		.pad = where.pad,
		.by_authority = record->by_authority != 0,
	};

	name_set(&out->name, record->name);
	name_set(&out->currency, record->currency);
	out->source_size =
		copy_text(out->source, sizeof(out->source), record->expression);
	out->text_size = copy_text(out->text, sizeof(out->text), record->text);
	out->text_ja_size =
		copy_text(out->text_ja, sizeof(out->text_ja), record->text_ja);
	return REFUSAL_GRANTED;
}

bool policy_find(const struct policy *policy, enum expression_use use,
	struct view name, size_t *place)
{
	for (*place = 0; *place < policy->lists[use].count; (*place)++) {
		int order = view_order(
			name_view(&policy_clause(policy, use, *place)->name),
			name);
		if (order >= 0)
			return order == 0;
	}
	return false;
}

static void collect_fields(struct state *state, struct policy *policy)
{
	uint32_t fields = 0;
	for (unsigned use = EXPRESSION_RULE; use <= EXPRESSION_PRICE; use++) {
		for (size_t i = 0; i < policy->lists[use].count; i++)
			fields |= policy_clause(policy, use, i)
					  ->expression.fields;
	}
	set_u32(state, &policy->fields, fields);
}

void policy_put(struct state *state, struct policy *policy,
	enum expression_use use, const struct port_clause *clause)
{
	struct clause_list *list = &policy->lists[use];
	size_t place;
	if (!policy_find(policy, use, name_view(&clause->name), &place)) {
		CHECK(list->count < list->max);
		uint8_t slot = list->slots[list->count];
		arena_touch(state->arena, list, sizeof(*list));
		memmove(&list->slots[place + 1], &list->slots[place],
			list->count++ - place);
		list->slots[place] = slot;
	}
	struct port_clause *stored = &policy->clauses[list->slots[place]];
	arena_touch(state->arena, stored, sizeof(*stored));
	*stored = *clause;
	collect_fields(state, policy);
}

static void drop(struct state *state, struct policy *policy,
	enum expression_use use, size_t place)
{
	struct clause_list *list = &policy->lists[use];
	uint8_t slot = list->slots[place];
	arena_touch(state->arena, list, sizeof(*list));
	memmove(&list->slots[place], &list->slots[place + 1],
		--list->count - place);
	list->slots[list->count] = slot;
	collect_fields(state, policy);
}

/* ---- the operations ---- */

/* Compile the clause's expression. Refusal: BAD_RULE, with details. */
static enum refusal compile(struct op_context *context, struct view port,
	enum expression_use use, struct port_clause *clause)
{
	struct expression_error error;

	work_add(context->state, WORK_COMPILE);
	if (expression_check(&clause->expression, &error,
		    view_of(clause->source, clause->source_size), use))
		return REFUSAL_GRANTED;

	struct detail_bad_rule detail = {
		.port = port,
		.rule = name_view(&clause->name),
		.fault = view_text(fault_kinds[error.fault].name),
		.at = error.span.at,
		.size = error.span.size,
	};

	context->details_size = detail_bad_rule_encode(
		context->details, sizeof(context->details), &detail);
	CHECK(context->details_size > 0);
	return REFUSAL_BAD_RULE;
}

/* True if all other prices of the port have the currency of this one. */
static bool has_one_currency(
	const struct policy *policy, const struct port_clause *price)
{
	for (size_t i = 0; i < policy->lists[EXPRESSION_PRICE].count; i++) {
		const struct port_clause *other =
			policy_clause(policy, EXPRESSION_PRICE, i);
		if (!view_equal(
			    name_view(&other->name), name_view(&price->name)) &&
			!view_equal(name_view(&other->currency),
				name_view(&price->currency)))
			return false;
	}
	return true;
}

/* Check a clause that is not being removed. `is_new`: it replaces none. */
static enum refusal check_clause(const struct op_context *context,
	const struct policy *policy, enum expression_use use,
	const struct port_clause *clause, bool is_new)
{
	if (use == EXPRESSION_RULE && clause->text_size == 0)
		return REFUSAL_MALFORMED;
	if (clause->time.until <= clause->time.from ||
		clause->time.until <= context->now)
		return REFUSAL_BAD_WINDOW;
	if (use == EXPRESSION_PRICE && !has_one_currency(policy, clause))
		return REFUSAL_CURRENCY;
	return is_new && policy->lists[use].count == policy->lists[use].max
		       ? REFUSAL_TOO_MANY_RULES
		       : REFUSAL_GRANTED;
}

enum refusal policy_set_clause(struct op_context *context, struct view port,
	enum expression_use use, const struct clause *record)
{
	struct state *state = context->state;
	struct window where = {.pad = 0};
	struct port_clause clause;
	size_t place;

	if (!port_find(state, port, &where.port))
		return REFUSAL_UNKNOWN_PAD;
	enum refusal code = window_check_signer(context, &where);
	if (code == REFUSAL_GRANTED)
		code = port_clause_read(state, where.port, record, &clause);
	if (code != REFUSAL_GRANTED)
		return code;

	waiting_note_port(state, where.port);
	clause.by_authority =

		state_party_at(state, context->party)->role == ROLE_AUTHORITY;
	struct policy *policy = policy_edit(state, where.port);
	bool exists = policy_find(policy, use, record->name, &place);
	if (exists && policy_clause(policy, use, place)->by_authority &&
		!clause.by_authority)
		return REFUSAL_AUTHORITY_RULE;

	if (clause.source_size == 0) {
		if (exists)
			drop(state, policy, use, place);
		return exists ? REFUSAL_GRANTED : REFUSAL_UNKNOWN_RULE;
	}

	code = check_clause(context, policy, use, &clause, !exists);
	if (code == REFUSAL_GRANTED)
		code = compile(context, port, use, &clause);
	if (code == REFUSAL_GRANTED)
		policy_put(state, policy, use, &clause);
	return code;
}
