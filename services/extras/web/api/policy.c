/* web/api/policy.c -- a port's own rules and prices, and the times that its
 * rules forbid.
 *
 * Both are read from the verified state when a client asks. A block costs
 * nothing here.
 */
#include "client/convert.h"
#include "clock/clock.h"
#include "contract/policy/policy.h"
#include "web/request.h"
#include "ports.h"

enum {
	RANGE_MS_MAX = 24 * 60 * 60 * 1000,
	/* A rule changes its value only at whole minutes, so it forbids at most
	 * every second one. */
	PORT_TIMES_MAX = (POLICY_RECORD_HOURS_MAX + POLICY_RECORD_RULES_MAX) *
			 (24 * 60 / 2 + 1),
	/* An answer ends with the port that reaches one of these numbers. */
	ANSWER_PORTS_MAX = 128, /* ports that have rules */
	ANSWER_TIMES_MAX = 4096,
};

static void serve_policy(struct http_request *request)
{
	static struct policy_record record;
	static struct perch_policy policy;
	static struct week found;
	static struct perch_week week;
	const struct state *state = web_of(request)->replay.state;
	size_t port;
	struct json *json = json_start();
	if (!put_as_of(request, json) ||
		!find_port(request, request->rest, &port))
		return;

	state_policy_at(state, port, &record);
	policy_record_export(&policy, &record);
	state_week(state, port, clock_wall(), &found);
	week_export(&week, &found);

	json_text(json, "port", policy.port);
	describe_policy(json, &policy);
	describe_week(json, &week);
	web_answer(request, json);
}

/* ---- forbidden times ---- */

/* Add a rule with its times, which are the first of these. Return how many. */
static size_t put_rule(struct json *json, const struct policy_record *policy,
	const struct forbidden *times, size_t count)
{
	size_t place = times[0].rule;
	const struct clause *rule =
		place < policy->hours_count
			? &policy->hours[place]
			: &policy->rules[place - policy->hours_count];
	size_t i = 0;

	json_object(json, NULL);
	json_view(json, "port", policy->port);
	json_view(json, "name", rule->name);
	json_view(json, "pad", rule->pad);
	json_view(json, "text", rule->text);
	json_view(json, "text_ja", rule->text_ja);

	json_array(json, "times");
	for (; i < count && times[i].rule == times[0].rule; i++) {
		json_object(json, NULL);
		json_number(json, "from", times[i].time.from);
		json_number(json, "until", times[i].time.until);
		json_end(json);
	}
	json_end(json);
	json_end(json);
	return i;
}

/* Add the rules that forbid a time, from `port` on. Return the first port for
 * which the answer has no room, or the end of the set. */
static size_t put_rules(struct json *json, const struct state *state,
	struct period range, const struct port_set *set, size_t port)
{
	static struct forbidden times[PORT_TIMES_MAX];
	struct policy_record policy;
	size_t ports = 0, total = 0;

	json_array(json, "rules");
	for (port = port_set_next(set, port);
		port < set->end && ports < ANSWER_PORTS_MAX &&
		total < ANSWER_TIMES_MAX;
		port = port_set_next(set, port + 1)) {
		if (!state_policy_at(state, port, &policy) ||
			policy.hours_count + policy.rules_count == 0)
			continue;

		size_t count = state_forbidden(
			state, port, range, times, PORT_TIMES_MAX);
		for (size_t i = 0; i < count;)
			i += put_rule(json, &policy, times + i, count - i);
		ports++;
		total += count;
	}

	json_end(json);
	return port;
}

/* Read `from` and `to`. Return false after an answer with an error. */
static bool read_range(struct http_request *request, struct period *out)
{
	uint64_t from = (uint64_t)clock_wall();

	if (!web_number(request, "from", WEB_TIME_MAX, &from))
		return false;
	uint64_t to = from + RANGE_MS_MAX;
	if (!web_number(request, "to", INT64_MAX, &to))
		return false;

	if (to < from || to - from > RANGE_MS_MAX) {
		web_refuse(request, HTTP_BAD_REQUEST, "parameter",
			"to: expected a time within 24 hours after `from`");
		return false;
	}

	*out = (struct period){(time_ms)from, (time_ms)to};
	return true;
}

static void serve_forbidden(struct http_request *request)
{
	const struct state *state = web_of(request)->replay.state;
	const char *after = http_parameter(request, "after");
	struct record_port next;
	struct period range;
	struct port_set set;
	size_t port = 0;

	if (!read_range(request, &range))
		return;

	struct json *json = json_start();
	if (!put_as_of(request, json) || !select_ports(request, &set) ||
		(after != NULL && !find_port(request, after, &port)))
		return;

	port = put_rules(json, state, range, &set, port);

	json_bool(json, "more", port < set.end);
	if (port < set.end) {
		state_port_at(state, port, &next);
		json_view(json, "next", next.name);
	} else {
		json_null(json, "next");
	}

	web_answer(request, json);
}

const struct web_route routes_policy[] = {
	{{"GET", "/api/v1/policies/"}, serve_policy},
	{{"GET", "/api/v1/forbidden"}, serve_forbidden},
	{{0}},
};
