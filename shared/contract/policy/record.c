/* contract/policy/record.c -- converts between a port's policy and its records,
 * for queries, the state root and snapshots.
 */
#include "contract/policy/record.h"

#include <string.h>

#include "contract/policy/clauses.h"
#include "contract/policy/policy.h"
#include "contract/policy/usage.h"
#include "contract/state/party.h"
#include "contract/state/port.h"

static size_t record_of_list(
	const struct port *port, enum expression_use use, struct clause *out)
{
	size_t count = port->policy->lists[use].count;
	for (size_t i = 0; i < count; i++) {
		const struct port_clause *at =
			policy_clause(port->policy, use, i);
		out[i] = (struct clause){
			.name = name_view(&at->name),
			.pad = at->pad == PAD_ANY
				       ? view_of(NULL, 0)
				       : name_view(&port->pads[at->pad].name),
			.expression = view_of(at->source, at->source_size),
			.text = view_of(at->text, at->text_size),
			.text_ja = view_of(at->text_ja, at->text_ja_size),
			.currency = name_view(&at->currency),
			.from = (uint64_t)at->time.from,
			.until = at->time.until == INT64_MAX
					 ? 0
					 : (uint64_t)at->time.until,
			.planned = (uint64_t)at->planned,
			.by_authority = at->by_authority,
		};
	}
	return count;
}

static size_t record_of_holidays(const struct holidays *list, uint64_t *out)
{
	for (size_t i = 0; i < list->count; i++)
		out[i] = list->dates[i];
	return list->count;
}

bool record_of_policy(
	const struct state *state, uint32_t port, struct policy_record *out)
{
	const struct port *self = &state->ports[port];
	const struct policy *policy = self->policy;
	*out = (struct policy_record){
		.port = name_view(&self->name), .offset = OFFSET_UTC};

	if (!self->has_policy)
		return false;

	if (policy->local.is_set) {
		out->has_local_time = 1;
		out->offset = policy->local.offset;
		out->changes_count = policy->local.count;
		memcpy(out->changes, policy->local.changes,
			sizeof(out->changes));
	}

	out->rules_count = record_of_list(self, EXPRESSION_RULE, out->rules);
	out->prices_count = record_of_list(self, EXPRESSION_PRICE, out->prices);
	out->hours_count = record_of_list(self, EXPRESSION_HOURS, out->hours);
	out->weather = policy->weather;
	out->weather_by_hand[0] = policy->weather_by_hand;
	out->weather_by_hand_count = policy->weather_by_hand.measured != 0;
	out->suspended_weather = policy->suspended_weather;
	out->notice = (uint64_t)policy->notice;

	out->holidays_count = record_of_holidays(
		policy_holidays(policy, false), out->holidays);
	out->authority_holidays_count = record_of_holidays(
		policy_holidays(policy, true), out->authority_holidays);
	out->own_time = policy->own_time;
	out->own_location = policy->own_location;
	return true;
}

bool state_policy_at(
	const struct state *state, size_t port, struct policy_record *out)
{
	return record_of_policy(state, port_number(state, port), out);
}

const struct local_time *state_local_time(
	const struct state *state, size_t port)
{
	static const struct local_time utc;
	const struct port *self = port_ranked(state, (uint32_t)port);
	return self->has_policy ? &self->policy->local : &utc;
}

struct local_date state_local_date(
	const struct state *state, size_t port, time_ms at)
{
	return local_date_at(state_local_time(state, port), at);
}

void record_of_usage(const struct state *state, const struct usage *usage,
	struct record_usage *out)
{
	out->hour = (uint64_t)usage->hour.from;
	out->day = (uint64_t)usage->day.from;
	out->week = (uint64_t)usage->week;
	out->outage = usage->outage;
	out->in_hour_count = out->in_day_count = PADS_MAX;
	for (size_t i = 0; i < PADS_MAX; i++) {
		out->in_hour[i] = usage->hour.counts[i];
		out->in_day[i] = usage->day.counts[i];
	}
	out->in_week_count = usage->user_count;
	for (size_t i = 0; i < usage->user_count; i++)
		out->in_week[i] = (struct record_use){
			state_party_at(state, usage->users[i].party)->key,
			(uint64_t)usage->users[i].time,
		};
}

static struct hash policy_leaf(const struct state *state, uint32_t port)
{
	uint8_t bytes[POLICY_RECORD_BYTES_MAX + RECORD_USAGE_BYTES_MAX];
	struct policy_record record;
	struct record_usage usage;
	if (!record_of_policy(state, port, &record))
		return (struct hash){{0}};
	record_of_usage(state, &state->ports[port].policy->usage, &usage);
	for (size_t i = 0; i < usage.in_week_count; i++)
		party_key_to_number(state, &usage.in_week[i].party);

	size_t size = policy_record_encode(bytes, sizeof(bytes), &record);
	size_t more =
		record_usage_encode(bytes + size, sizeof(bytes) - size, &usage);
	CHECK(size > 0 && more > 0);
	return merkle_leaf(view_of(bytes, size + more));
}

struct hash policies_root(struct state *state)
{
	uint32_t at;

	while (tree_next_marked(&state->policies_tree, &at))
		tree_set(&state->policies_tree, at, policy_leaf(state, at));
	return tree_root(&state->policies_tree);
}

/* ---- loading a snapshot ---- */

/* True if a clause may be the next one of a list. */
static bool may_follow(
	const struct port_clause *last, const struct port_clause *next)
{
	return clause_order(last, next) < 0 &&
	       (!clause_same_line(last, next) ||
		       last->time.until <= next->time.from);
}

static bool add_list(struct state *state, uint32_t port,
	enum expression_use use, const struct clause *records, size_t count)
{
	struct policy *policy = state->ports[port].policy;

	for (size_t i = 0; i < count; i++) {
		struct opening_hours opening;
		struct text_fault fault;
		struct port_clause clause;

		if (port_clause_read(state, port, &records[i], &clause) !=
				REFUSAL_GRANTED ||
			!port_clause_parse(
				&clause, use, &opening, &fault, false) ||
			(i > 0 && !may_follow(policy_clause(policy, use, i - 1),
					  &clause)) ||
			!policy_put(state, policy, use, &clause))
			return false;
	}
	return true;
}

static bool add_holidays(struct state *state, struct policy *policy,
	bool by_authority, const uint64_t *dates, size_t count)
{
	if (count == 0)
		return true;

	struct holidays *list =
		policy_edit_holidays(state, policy, by_authority);
	for (size_t i = 0; i < count; i++) {
		if (!holiday_date_exists(dates[i]) ||
			(i > 0 && dates[i] <= dates[i - 1]) ||
			!holidays_add(list, (uint32_t)dates[i]))
			return false;
	}
	return true;
}

static bool add_usage(struct state *state, struct usage *usage,
	const struct record_usage *record)
{
	usage->hour.from = (time_ms)record->hour;
	usage->day.from = (time_ms)record->day;
	usage->week = (time_ms)record->week;
	usage->outage = (uint32_t)record->outage;
	for (size_t i = 0; i < PADS_MAX; i++) {
		usage->hour.counts[i] = (uint32_t)record->in_hour[i];
		usage->day.counts[i] = (uint32_t)record->in_day[i];
	}

	for (size_t i = 0; i < record->in_week_count; i++) {
		const struct record_use *use = &record->in_week[i];
		uint32_t party = table_find(&state->parties, &use->party);
		if (party == TABLE_NONE)
			return false;
		usage_users(state, usage)[usage->user_count++] =
			(struct week_user){party, (time_ms)use->time};
	}
	return true;
}

enum err state_add_policy(struct state *state,
	const struct policy_record *record, const struct record_usage *usage)
{
	uint32_t port;
	if (!port_find(state, record->port, &port) ||
		state->ports[port].has_policy)
		return ERR_ENCODING;

	struct policy *policy = policy_edit(state, port);

	bool has_time =
		record->has_local_time != 0
			? local_time_set(&policy->local, record->offset,
				  record->changes, record->changes_count)
			: record->offset == OFFSET_UTC &&
				  record->changes_count == 0;
	policy->weather = record->weather;
	if (record->weather_by_hand_count > 0)
		policy->weather_by_hand = record->weather_by_hand[0];
	policy->suspended_weather = record->suspended_weather;
	policy->notice = (time_ms)record->notice;
	policy->own_time = record->own_time != 0;
	policy->own_location = record->own_location != 0;

	bool has_holidays =
		add_holidays(state, policy, false, record->holidays,
			record->holidays_count) &&
		add_holidays(state, policy, true, record->authority_holidays,
			record->authority_holidays_count);

	return has_time && has_holidays &&
			       add_usage(state, &policy->usage, usage) &&
			       add_list(state, port, EXPRESSION_RULE,
				       record->rules, record->rules_count) &&
			       add_list(state, port, EXPRESSION_PRICE,
				       record->prices, record->prices_count) &&
			       add_list(state, port, EXPRESSION_HOURS,
				       record->hours, record->hours_count)
		       ? ERR_OK
		       : ERR_ENCODING;
}
