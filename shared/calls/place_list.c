/* calls/place_list.c -- see place_list.h. */
#include "calls/place_list.h"

#include <perch/policy.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "calls/fetch.h"
#include "calls/reservation.h"
#include "calls/schedule.h"
#include "client/voters.h"
#include "clock/clock.h"
#include "contract/limits.h"
#include "po/po.h"

enum { READINESS_MS = 2000 };

/* ---- the flight ---- */

/* A history can be pruned. Without the take-off's, the list only lacks the way
 * back. Without the landing's, it assumes the present window. */
static bool read_optional_history(struct perch_call *call,
	const struct perch_id *id, struct past_changes *out)
{
	if (transitions_ask(call, id, out))
		return true;
	out->count = 0;
	return call->error.kind == PERCH_REFUSED;
}

bool place_question_read(struct perch_call *call,
	struct place_question *question, const struct perch_reservation *half)
{
	[[gnu::cleanup(transitions_free)]] struct past_changes history = {0};

	if (half->has_pair &&
		!read_optional_history(call, &half->pair, &history))
		return false;
	if (!places_set_flight(question, half,
		    history.count > 0
			    ? &history.items[history.count - 1].reservation
			    : NULL))
		return call_fail(call, PERCH_REFUSED, "not_found",
			N_("this flight has ended"));

	if (!read_optional_history(call, &question->landing.id, &history))
		return false;
	for (size_t i = 0; i < history.count; i++)
		places_follow(&question->past, history.items[i].cause,
			history.items[i].reservation.start);
	return true;
}

/* ---- the ports ---- */

static bool choose_ports(struct asking *asking, struct place_list *list,
	struct place_question question)
{
	struct perch_location *all = NULL;
	bool is_read = true, has_more = true;
	struct perch_event event;
	uint64_t request;
	size_t count = 0;

	for (unsigned skip = 0; has_more && skip < LIMIT_PORTS_MAX;) {
		is_read = asking_await(asking,
			perch_ports_after(
				asking->call->client, NULL, skip, &request),
			&request, &event);
		if (!is_read)
			break;

		const struct perch_ports *page = event.ports;
		all = realloc(all,
			(count + page->locations_count + 1) * sizeof(*all));
		CHECK(all != NULL);
		for (size_t i = 0; i < page->locations_count; i++)
			all[count++] = page->locations[i];
		skip += (unsigned)page->ports_count;
		has_more = page->more && page->ports_count > 0;
	}

	question.now = perch_now();
	places_begin(list, &question, all, count);
	free(all);
	return is_read;
}

static bool read_rules(struct asking *asking, const struct place_list *list,
	struct place_port *port, const struct perch_port *record,
	struct plan_facts *facts)
{
	struct perch *client = asking->call->client;
	struct perch_event event;
	uint64_t request;

	if (!asking_await(asking,
		    perch_ask_policy(client, port->name, &request), &request,
		    &event))
		return false;
	const struct perch_policy *policy = &event.policy->policy;
	if (policy->hours_count + policy->rules_count == 0)
		return true;
	places_add_weather(list, port, record, policy);

	if (!asking_await(asking, perch_ask_week(client, port->name, &request),
		    &request, &event))
		return false;
	fetch_add_week(facts, event.week, record);
	return true;
}

/* A port that does not exist is left out. */
static bool read_place_port(struct asking *asking,
	const struct place_list *list, struct place_port *port,
	struct plan_facts *facts)
{
	[[gnu::cleanup(perch_schedule_free)]] struct perch_schedule schedule = {
		0};

	call_renew(asking->call);
	if (!schedule_read_window(asking, port->name, list->period.from,
		    list->period.until, &schedule))
		return call_is_refused(asking->call, "not_found");

	/* A list has no local times, so it needs no clock. */
	plan_add_port(
		facts, &schedule.proof.port, &(struct local_time){0}, NULL);
	for (size_t i = 0; i < schedule.count; i++)
		plan_add_taken(facts, &schedule.reservations[i], "");
	return read_rules(asking, list, port, &schedule.proof.port, facts);
}

/* If too few nodes answer in time, the readiness stays unknown. */
static bool read_ports_readiness(
	struct perch_call *call, struct place_list *list)
{
	time_ms until = clock_monotonic() + READINESS_MS;
	struct readiness_reader reader = {0};
	const char *names[PLACES_PORTS_MAX];
	struct perch_event event;

	for (size_t i = 0; i < list->port_count; i++)
		names[i] = list->ports[i].name;
	readiness_read_ports(&reader, call->client, names, list->port_count);
	while (reader.round.open > 0 && call_next(call, &event, until))
		(void)readiness_on_event(&reader, call->client, &event);

	for (size_t i = 0; reader.round.open == 0 && i < list->port_count; i++)
		list->ports[i].readiness =
			readiness_verdict(&reader, call->client, i).state;
	voters_cancel(&reader.round, call->client);
	return call_may_go_on(call);
}

/* ---- dry runs ---- */

bool place_list_dry_run(
	struct asking *asking, struct perch_tx *tx, struct perch_outcome *out)
{
	struct perch_event event;
	uint64_t request;

	call_renew(asking->call);
	if (!asking_await(asking,
		    perch_simulate(asking->call->client, tx, &request),
		    &request, &event))
		return false;

	const struct perch_tx_status *status = event.tx_status;
	*out = status->op_count > 0 ? status->ops[0]
				    : (struct perch_outcome){status->code};
	return true;
}

/* The ledger grants every go-around, even one that gets no window. */
static bool try_place(struct asking *asking, struct place_list *list,
	struct landing_place *place)
{
	struct perch_call *call = asking->call;
	struct perch_key self = perch_self(call->client);
	struct perch_outcome outcome;
	struct perch_event event;
	struct perch_tx tx;
	uint64_t request;

	perch_tx_start(&tx, PERCH_ALL);
	enum perch_err err = places_write(&tx, list, place);
	if (err != PERCH_OK)
		return call_fail_with(call, err);
	if (!place_list_dry_run(asking, &tx, &outcome))
		return false;
	if (!places_take(list, place, &outcome))
		return true;

	if (!asking_await(asking,
		    perch_ask_quote(call->client, &self, &tx, 0, &request),
		    &request, &event))
		return false;
	if (event.quote->quote_count > 0)
		places_set_price(place, event.quote->quote);
	return true;
}

/* ---- the list ---- */

bool place_list_try(struct asking *asking, struct place_list *out,
	const struct place_question *question)
{
	[[gnu::cleanup(plan_facts_free)]] struct plan_facts *facts =
		plan_facts_new();
	struct landing_place *place;

	if (!choose_ports(asking, out, *question))
		return false;
	for (size_t i = 0; i < out->port_count; i++) {
		if (!read_place_port(asking, out, &out->ports[i], facts))
			return false;
	}
	if (!read_ports_readiness(asking->call, out))
		return false;

	out->question.now = perch_now();
	places_find(out, facts);
	while ((place = places_next(out)) != NULL) {
		if (!try_place(asking, out, place))
			return false;
	}
	return true;
}

struct list_search {
	struct place_list *list;
	const struct place_question *question;
	bool needs_place;
	bool is_whole; /* the last try has made a list */
};

static bool has_priced_place(const struct place_list *list)
{
	for (size_t i = 0; i < list->count; i++) {
		if (list->places[i]->status == PLACE_FREE &&
			list->places[i]->has_price)
			return true;
	}
	return false;
}

static bool search_list(struct asking *asking, void *context)
{
	struct list_search *self = context;

	self->is_whole = place_list_try(asking, self->list, self->question);
	if (!self->is_whole || !self->needs_place ||
		has_priced_place(self->list))
		return self->is_whole;
	return call_fail(asking->call, PERCH_REFUSED, "not_found",
		"the evaluator has found no landing place");
}

bool place_list_read(struct perch_call *call, struct place_list *out,
	struct place_question *question, const struct perch_reservation *half,
	bool asks_all)
{
	CALL_SCOPE(call);
	struct list_search search = {out, question, asks_all};
	uint64_t least = call_memory(call)->final_height;

	if (!place_question_read(call, question, half))
		return false;
	if (evaluators_ask(call, least, search_list, &search))
		return true;
	if (!call_is_refused(call, "not_found"))
		return false;

	/* A later evaluator may have failed in the middle of its list. */
	search.needs_place = false;
	call_renew(call);
	return search.is_whole ||
	       evaluators_ask(call, least, search_list, &search);
}
