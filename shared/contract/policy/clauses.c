/* contract/policy/clauses.c -- the lists of a port's rules, prices and hours.
 */
#include "contract/policy/clauses.h"

#include <string.h>

#include "contract/state/mark.h"
#include "contract/state/name.h"
#include "contract/state/port.h"
#include "contract/state/port_pool.h"

/* Each party can plan a successor for all its clauses. A controller also has
 * room for a time with other prices, after which the old ones go on. */
const struct clause_limits clause_limits[CLAUSE_LISTS] = {
	[EXPRESSION_RULE] = {8, {16, POLICY_RECORD_RULES_MAX - 16}},
	[EXPRESSION_PRICE] = {4, {12, POLICY_RECORD_PRICES_MAX - 12}},
	[EXPRESSION_HOURS] = {8, {12, PORT_HOURS_MAX - 12}},
};

_Static_assert(POLICY_ANSWER_BYTES_MAX < 65000,
	"a policy fits into a frame, and into a record of a snapshot");

static void empty_lists(struct policy *policy)
{
	uint8_t slot = 0;

	for (size_t use = 0; use < CLAUSE_LISTS; use++) {
		const uint8_t *stored = clause_limits[use].stored;
		struct clause_list *list = &policy->lists[use];

		list->max = (uint8_t)(stored[0] + stored[1]);
		for (size_t i = 0; i < list->max; i++)
			list->slots[i] = slot++;
	}
	CHECK(slot == PORT_CLAUSES_MAX);
}

struct policy *policy_edit(struct state *state, uint32_t port)
{
	struct port *self = &state->ports[port];

	mark_policy(state, port);
	if (self->has_policy)
		return self->policy;

	arena_touch(state->arena, &self->has_policy, sizeof(self->has_policy));
	self->has_policy = true;
	set_u32(state, &state->policy_count, state->policy_count + 1);

	/* A rollback needs none of these bytes: the port had no policy. */
	self->policy = port_pool_take(state, sizeof(*self->policy));
	empty_lists(self->policy);
	return self->policy;
}

struct holidays *policy_edit_holidays(
	struct state *state, struct policy *policy, bool by_authority)
{
	struct holidays **list = &policy->holidays[by_authority];

	if (*list != NULL) {
		arena_touch(state->arena, *list, sizeof(**list));
	} else {
		arena_touch(state->arena, list, sizeof(struct holidays *));
		*list = port_pool_take(state, sizeof(**list));
	}
	return *list;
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
		.planned = (time_ms)record->planned,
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

bool port_clause_parse(struct port_clause *clause, enum expression_use use,
	struct opening_hours *opening, struct text_fault *fault, bool checks)
{
	struct view source = view_of(clause->source, clause->source_size);
	struct expression *expression = &clause->expression;
	struct expression_error error;

	clause->is_hours = use == EXPRESSION_HOURS;
	if (clause->is_hours) {
		if (!hours_parse(opening, expression, fault, source, checks))
			return false;
	} else if (!(checks ? expression_check : expression_parse)(
			   expression, &error, source, use)) {
		*fault = (struct text_fault){
			&fault_kinds[error.fault], error.span};
		return false;
	}

	clause->reads = expression->fields |
			(clause->is_hours ? hours_fields(opening) : 0);
	return true;
}

int clause_name_order(const struct port_clause *a, const struct port_clause *b)
{
	int order = view_order(name_view(&a->name), name_view(&b->name));

	return order == 0 && a->is_hours ? a->by_authority - b->by_authority
					 : order;
}

int clause_order(const struct port_clause *a, const struct port_clause *b)
{
	int order = clause_name_order(a, b);

	if (order == 0)
		order = a->pad - b->pad;
	if (order == 0)
		order = (a->time.from > b->time.from) -
			(a->time.from < b->time.from);
	return order;
}

bool clause_same_line(const struct port_clause *a, const struct port_clause *b)
{
	return a->pad == b->pad && clause_name_order(a, b) == 0;
}

static void collect_fields(struct state *state, struct policy *policy)
{
	uint32_t fields = 0;
	for (unsigned use = 0; use < CLAUSE_LISTS; use++) {
		for (size_t i = 0; i < policy->lists[use].count; i++)
			fields |= policy_clause(policy, use, i)
					  ->expression.fields;
	}
	set_u32(state, &policy->fields, fields);
}

/* Return the clause of a slot, in order to replace it. */
static struct port_clause *edit_slot(
	struct state *state, struct policy *policy, uint8_t slot)
{
	if (policy->clauses[slot] != 0) {
		arena_touch(state->arena, policy_slot(policy, slot),
			sizeof(struct port_clause));
	} else {
		uint64_t *taken =
			port_pool_take(state, sizeof(struct port_clause));

		set_u32(state, &policy->clauses[slot],
			(uint32_t)(taken - (uint64_t *)(void *)policy));
	}
	return policy_slot(policy, slot);
}

/* Copy a clause to a slot. Hours, which must be valid, are compiled into memory
 * that the slot keeps for its later clauses. */
static void store_clause(struct state *state, struct policy *policy,
	uint8_t slot, const struct port_clause *clause)
{
	struct port_clause *stored = edit_slot(state, policy, slot);
	struct opening_hours *opening = stored->opening;

	*stored = *clause;
	if (!clause->is_hours)
		return;

	if (opening != NULL)
		arena_touch(state->arena, opening, sizeof(*opening));
	else
		opening = port_pool_take(state, sizeof(*opening));
	stored->opening = opening;

	struct view source = view_of(clause->source, clause->source_size);
	struct opening_error error;
	CHECK(opening_hours_parse(opening, &error, hours_split(source).open));
}

bool policy_put(struct state *state, struct policy *policy,
	enum expression_use use, const struct port_clause *clause)
{
	struct clause_list *list = &policy->lists[use];
	size_t place = list->count;

	if (list->count == list->max)
		return false;

	uint8_t slot = list->slots[place];
	arena_touch(state->arena, list, sizeof(*list));
	for (; place > 0 &&
		clause_order(policy_clause(policy, use, place - 1), clause) > 0;
		place--)
		list->slots[place] = list->slots[place - 1];
	list->slots[place] = slot;
	list->count++;

	store_clause(state, policy, slot, clause);
	collect_fields(state, policy);
	return true;
}

void policy_drop(struct state *state, struct policy *policy,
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

void policy_retime(struct state *state, struct policy *policy,
	enum expression_use use, size_t place, struct period time)
{
	struct period *stored =
		&policy_slot(policy, policy->lists[use].slots[place])->time;

	arena_touch(state->arena, stored, sizeof(*stored));
	*stored = time;
}
