/* lab/naive/policy_check.c -- compares what the ledger says about
 * rules, prices and free slots with the naive contract.
 */
#include "policy_check.h"

#include <stdio.h>
#include <string.h>

#include "aircraft.h"
#include "base/check.h"
#include "calendar.h"
#include "decide.h"
#include "differs.h"
#include "hours.h"
#include "list.h"
#include "units.h"
#include "window.h"

static bool text_differs(
	struct naive *naive, const char *what, const char *own, struct view got)
{
	if (view_equal(view_text(own), got))
		return false;
	snprintf(naive->why, sizeof(naive->why),
		"%s: the naive contract says '%.50s', the ledger '%.*s'", what,
		own, (int)got.size, (const char *)got.data);
	return true;
}

/* Return the ledger's number of a port. */
static size_t port_in(
	const struct naive *naive, const struct state *state, size_t port)
{
	size_t index;
	CHECK(state_port_find(state, naive->genesis->ports[port].name, &index));
	return index;
}

static struct view pad_name(
	const struct naive *naive, const struct naive_window *window)
{
	if (window->pad == NAIVE_PADS)
		return view_text("");
	return naive->genesis->ports[window->port].pads[window->pad].name;
}

/* ---- the stored policy ---- */

static bool clause_differs(struct naive *naive, const struct naive_clause *own,
	const struct clause *got)
{
	return text_differs(naive, "name of a clause", own->name, got->name) ||
	       text_differs(naive, "pad of a clause", own->pad, got->pad) ||
	       text_differs(
		       naive, "expression", own->source, got->expression) ||
	       text_differs(naive, "text", own->text, got->text) ||
	       text_differs(naive, "text_ja", own->text_ja, got->text_ja) ||
	       text_differs(naive, "currency", own->currency, got->currency) ||
	       naive_differs(naive, "from", (uint64_t)own->from, got->from) ||
	       naive_differs(
		       naive, "until", (uint64_t)own->until, got->until) ||
	       naive_differs(naive, "planned", (uint64_t)own->planned,
		       got->planned) ||
	       naive_differs(naive, "by_authority", own->by_authority,
		       got->by_authority);
}

static bool clauses_differ(struct naive *naive, size_t port,
	enum expression_use use, const struct clause *got, size_t got_count)
{
	size_t count = 0;
	for (size_t i = 0; i < naive->clause_count; i++) {
		const struct naive_clause *own = &naive->clauses[i];
		if (own->port != port ||
			own->is_price != (use == EXPRESSION_PRICE) ||
			own->is_hours != (use == EXPRESSION_HOURS))
			continue;
		if (count < got_count &&
			clause_differs(naive, own, &got[count]))
			return true;
		count++;
	}
	return naive_differs(naive, "clauses", count, got_count);
}

static bool site_differs(struct naive *naive, const struct naive_site *own,
	const struct policy_record *got)
{
	size_t size = own->change_count * sizeof(own->changes[0]);
	return naive_differs(naive, "has_local_time", own->has_local_time,
		       got->has_local_time) ||
	       naive_differs(naive, "own_time", own->own_time, got->own_time) ||
	       naive_differs(naive, "own_location", own->own_location,
		       got->own_location) ||
	       naive_differs(naive, "offset",
		       own->has_local_time ? own->offset : 720, got->offset) ||
	       naive_differs(naive, "changes of the offset", own->change_count,
		       got->changes_count) ||
	       naive_differs(naive, "the same changes", 1,
		       memcmp(own->changes, got->changes, size) == 0) ||
	       naive_differs(naive, "notice", own->notice, got->notice) ||
	       naive_differs(naive, "the same weather", 1,
		       memcmp(&own->weather, &got->weather,
			       sizeof(own->weather)) == 0) ||
	       naive_differs(naive, "suspended weather", own->suspended,
		       got->suspended_weather) ||
	       naive_differs(naive, "the same weather by hand", 1,
		       memcmp(&own->by_hand, got->weather_by_hand,
			       sizeof(own->by_hand)) == 0);
}

bool naive_policies_differ(struct naive *naive, const struct state *state)
{
	for (size_t i = 0; i < naive->genesis->port_count; i++) {
		struct policy_record got;
		bool has =
			state_policy_at(state, port_in(naive, state, i), &got);
		if (naive_differs(naive, "a policy", naive->sites[i].has_policy,
			    has) ||
			site_differs(naive, &naive->sites[i], &got) ||
			clauses_differ(naive, i, EXPRESSION_RULE, got.rules,
				got.rules_count) ||
			clauses_differ(naive, i, EXPRESSION_PRICE, got.prices,
				got.prices_count) ||
			clauses_differ(naive, i, EXPRESSION_HOURS, got.hours,
				got.hours_count) ||
			naive_holidays_differ(naive, i, &got))
			return true;
	}
	return false;
}

/* ---- receipts ---- */

bool naive_price_differs(struct naive *naive, const struct detail_priced *got)
{
	const struct naive_verdict *own = &naive->verdict;
	return naive_differs(naive, "a price", own->has_price, 1) ||
	       naive_differs(
		       naive, "price", (uint64_t)own->price, got->price) ||
	       text_differs(naive, "currency", own->currency, got->currency);
}

bool naive_rule_differs(struct naive *naive, const struct detail_port_rule *got)
{
	const struct naive_clause *own = &naive->clauses[naive->verdict.clause];
	struct view port = naive->genesis->ports[own->port].name;
	if (naive_differs(
		    naive, "port of a rule", 1, view_equal(port, got->port)) ||
		text_differs(naive, "rule", own->name, got->rule) ||
		naive_differs(
			naive, "is_price", own->is_price, got->is_price) ||
		text_differs(naive, "text", own->text, got->text) ||
		text_differs(naive, "text_ja", own->text_ja, got->text_ja) ||
		text_differs(
			naive, "unknown", naive->verdict.unknown, got->unknown))
		return true;
	if (own->is_price || naive->verdict.has_no_slots)
		return naive_differs(naive, "free slots", 0, got->free_count);
	return naive_slots_differ(naive, got->free, got->free_count);
}

bool naive_fault_differs(struct naive *naive, struct view details)
{
	const struct text_fault *own = &naive->verdict.fault;
	struct detail_bad_rule got;
	return naive_differs(naive, "readable details", 1,
		       detail_bad_rule_decode(&got, details) == ERR_OK) ||
	       text_differs(naive, "fault", own->words->name, got.fault) ||
	       naive_differs(naive, "place of a fault", own->span.at, got.at) ||
	       naive_differs(
		       naive, "size of a fault", own->span.size, got.size);
}

/* ---- free slots ---- */

/* True if the wanted window would be free and permitted at this start and on
 * this pad. */
static bool is_free(struct naive *naive, size_t pad, time_ms start)
{
	const struct naive_window *wanted = &naive->wanted;
	struct naive_window window = {
		wanted->port, pad, start, start + wanted->end - wanted->start};
	struct naive_entry entry = naive_moved(&naive->request, &window);
	return start >= wanted->start &&
	       naive_window_check(naive, &window) == REFUSAL_GRANTED &&
	       naive_conflict(naive, &window, NULL) == NULL &&
	       naive_permits(
		       naive, &entry, naive->occasion, start, window.end, NULL);
}

static void try_start(
	struct naive *naive, size_t pad, time_ms start, time_ms *best)
{
	if (start < *best && is_free(naive, pad, start))
		*best = start;
}

/* Lower *best to the earliest free start on a pad. Try the earliest allowed
 * start, and the ends of closures and reservations. With rules, also try their
 * ends and each whole minute. */
static void find_soonest(
	struct naive *naive, size_t pad, bool has_rules, time_ms *best)
{
	size_t at = naive->wanted.port;
	const struct record_port *port = &naive->genesis->ports[at];
	time_ms gap = (time_ms)(port->before + port->after);
	try_start(naive, pad, naive->now + (time_ms)port->lead, best);
	try_start(naive, pad, naive->wanted.start, best);
	for (size_t i = 0; i < NAIVE_CLOSURES; i++)
		try_start(naive, pad,
			(time_ms)naive->pads[at][pad].closures[i].until, best);
	for (size_t i = 0; i < naive->count; i++) {
		if (naive->list[i].port == at)
			try_start(naive, pad, naive->list[i].end + gap, best);
	}
	if (!has_rules)
		return;
	for (size_t i = 0; i < naive->clause_count; i++)
		try_start(naive, pad, naive->clauses[i].until, best);
	for (time_ms start = naive_next_minute(naive->wanted.start);
		start < *best; start += MINUTE)
		try_start(naive, pad, start, best);
}

/* Compare the first slot with the earliest free one. The ledger's search has a
 * limit. So with rules, compare only for the next two hours, only if no rule
 * reads `lead` or `gap` or computes with `minute`, and, to save time, only in
 * some blocks. All pads share the limit, and a rule about counts can use it up
 * on one of them. The operations of a transaction share it, too. */
static bool soonest_differs(struct naive *naive, time_ms got)
{
	const struct naive_window *wanted = &naive->wanted;
	const struct record_port *port = &naive->genesis->ports[wanted->port];
	bool has_rules = false;
	time_ms best = got;

	for (size_t i = 0; i < naive->clause_count; i++) {
		const struct naive_clause *at = &naive->clauses[i];
		uint32_t fields = at->expression.fields;
		if (at->port != wanted->port || at->is_price ||
			(fields & FIELDS_WEATHER) != 0)
			continue;
		if (naive->height % 4 != 0 || naive->is_later_op ||
			(fields & (FIELD_BIT(LEAD) | FIELD_BIT(GAP))) != 0 ||
			(at->expression.computed & FIELD_BIT(START)) != 0)
			return false;
		if (wanted->pad == NAIVE_PADS &&
			(fields & (FIELDS_COUNTS | FIELDS_OWN_COUNTS |
					  FIELD_BIT(WEEK_HOURS))) != 0)
			return false;
		has_rules = true;
	}

	if (has_rules && got > wanted->start + 2 * HOUR)
		best = got = wanted->start + 2 * HOUR;
	for (size_t i = 0; i < port->pads_count; i++) {
		if (wanted->pad == i || wanted->pad == NAIVE_PADS)
			find_soonest(naive, i, has_rules, &best);
	}

	return naive_differs(
		naive, "the next free window", (uint64_t)best, (uint64_t)got);
}

bool naive_slots_differ(
	struct naive *naive, const struct slot *slots, size_t count)
{
	const struct naive_window *wanted = &naive->wanted;
	struct view port = naive->genesis->ports[wanted->port].name;
	for (size_t i = 0; i < count; i++) {
		const struct slot *slot = &slots[i];
		struct naive_window at;
		if (naive_differs(naive, "length of a free window",
			    (uint64_t)(wanted->end - wanted->start),
			    slot->end - slot->start) ||
			naive_differs(naive, "an offered window is free",
				naive_pad(naive, port, slot->pad, &at) &&
					is_free(naive, at.pad,
						(time_ms)slot->start),
				1))
			return true;
	}

	/* The offers skip the aircraft's other legs; tests/unit/contract/day.c
	 * has their times. Passing another operator's legs counts against the
	 * limit of the search, which earlier operations may have used up. */
	size_t own, others;
	naive_count_users(naive, naive->request.aircraft, &naive->request.owner,
		&own, &others);
	if (naive->protocol.version >= 2 &&
		naive->request.aircraft[0] != '\0' &&
		(own > 0 || (others > 0 && naive->is_later_op)))
		return false;
	return soonest_differs(
		naive, count > 0 ? (time_ms)slots[0].start : INT64_MAX);
}

/* ---- queries ---- */

bool naive_inquiry_differs(struct naive *naive, const struct state *state,
	const struct naive_window *window)
{
	struct free_slot found[3];
	struct slot slots[3];
	size_t count = contract_free_slots(state,
		port_in(naive, state, window->port), pad_name(naive, window),
		window->start, window->end - window->start, found, 3);
	for (size_t i = 0; i < count; i++)
		slots[i] = (struct slot){view_text(found[i].pad),
			(uint64_t)found[i].start, (uint64_t)found[i].end};
	naive->wanted = *window;
	naive->is_later_op = false;
	naive_request(naive, &(struct naive_entry){.tier = 0}, NAIVE_INQUIRE);
	return naive_slots_differ(naive, slots, count);
}

static bool forbids(
	const struct naive *naive, const struct naive_clause *rule, time_ms at)
{
	int64_t values[FIELD_COUNT];
	for (size_t i = 0; i < FIELD_COUNT; i++)
		values[i] = NO_VALUE;
	values[FIELD_TIER] = 0;
	return (rule->expression.fields & FIELDS_WEATHER) == 0 &&
	       naive_rule_value(naive, rule, values,
		       (struct period){at, at + 1}, true, NULL) == 1;
}

/* Compare the first and the last moment of each minute. */
bool naive_forbidden_differs(struct naive *naive, const struct state *state,
	const struct naive_window *range)
{
	struct forbidden got[256];
	size_t place = 0;
	size_t count =
		state_forbidden(state, port_in(naive, state, range->port),
			(struct period){range->start, range->end}, got, 256);

	for (size_t i = 0; i < 2 * naive->clause_count && count < 256; i++) {
		bool is_first_round = i < naive->clause_count;
		const struct naive_clause *rule =
			&naive->clauses[is_first_round
						? i
						: i - naive->clause_count];
		if (rule->port != range->port || rule->is_price ||
			rule->is_hours != is_first_round)
			continue;

		for (time_ms at = range->start; at < range->end;
			at = naive_next_minute(at + 1) - (at % MINUTE == 0)) {
			size_t found = 0;
			for (size_t k = 0; k < count; k++)
				found += got[k].rule == place &&
					 got[k].time.from <= at &&
					 at < got[k].time.until;
			if (naive_differs(naive, "a forbidden moment",
				    forbids(naive, rule, at), found))
				return true;
		}
		place++;
	}
	return false;
}

static bool would_refuse(struct naive *naive, const struct naive_clause *rule,
	const struct naive_entry *entry)
{
	uint32_t open = FIELDS_WEATHER | FIELD_BIT(LEAD);
	int64_t values[FIELD_COUNT];
	naive_fields(naive, entry, values);
	for (size_t i = 0; i < FIELD_COUNT; i++) {
		if (open >> i & 1)
			values[i] = NO_VALUE;
	}
	return naive_rule_value(naive, rule, values,
		       (struct period){entry->start, entry->end},
		       (rule->expression.fields & open) != 0, NULL) != 0;
}

bool naive_dry_run_differs(struct naive *naive, const struct state *state,
	const struct naive_window *range, struct view when)
{
	static struct rule_trial got;
	struct expression_error error;
	struct text_fault fault;
	struct naive_clause rule = {
		.port = range->port, .from = range->start, .until = range->end};
	struct rule_trial_query query = {
		.port = naive->genesis->ports[range->port].name,
		.pad = pad_name(naive, range),
		.when = when,
		.from = (uint64_t)range->start,
		.until = (uint64_t)range->end,
	};
	size_t count = 0;

	/* No text is both hours and a rule. */
	rule.is_hours =
		hours_parse(&rule.hours, &rule.expression, &fault, when, false);
	query.is_hours = rule.is_hours;
	memcpy(rule.source, when.data, when.size);
	bool is_rule = rule.is_hours || expression_parse(&rule.expression,
						&error, when, EXPRESSION_RULE);
	if (naive_differs(naive, "a rule to try", is_rule,
		    state_try_rule(state, &query, &got) == ERR_OK))
		return true;
	if (!is_rule || got.next != 0)
		return false;

	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];
		size_t found = 0;
		bool own =
			at->port == range->port &&
			(range->pad == NAIVE_PADS || range->pad == at->pad) &&
			at->state != RESERVATION_WAITLISTED &&
			would_refuse(naive, &rule, at);

		for (size_t k = 0; k < got.reservations_count; k++)
			found += id_equal(&got.reservations[k].id, &at->id);
		if (naive_differs(naive, "refused in a dry run", own, found))
			return true;
		count += own;
	}

	return naive_differs(
		naive, "refusals of a dry run", count, got.reservations_count);
}
