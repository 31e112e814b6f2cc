/* calls/fetch.c -- see fetch.h. */
#include "calls/fetch.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "calls/schedule.h"
#include "contract/contract.h"
#include "po/po.h"

enum { PAGES_MAX = 4096 }; /* pages of one list */
enum { TRIES_MAX = 8 };

void fetch_open(struct fetcher *self, struct perch_call *call,
	struct own_company *company, struct reported_head head)
{
	*self = (struct fetcher){call, company, head, plan_facts_new()};
	self->has_failed = !company_ask(call, company);
}

void fetch_close(struct fetcher *self)
{
	while (self->ports != NULL) {
		struct fetched_port *port = self->ports;

		self->ports = port->next;
		free(port);
	}
	if (self->facts != NULL)
		plan_facts_free(&self->facts);
	perch_schedule_free(&self->window);
}

/* Wait for a query that has returned `err`. False: it has no answer, or the
 * thing does not exist. */
static bool fetch_await(struct fetcher *self, enum perch_err err,
	const uint64_t *request, struct perch_event *event)
{
	bool has_answer = call_await(self->call, err, request, event);

	call_renew(self->call);
	self->has_failed |= !has_answer && event->err != PERCH_ERR_NOT_FOUND;
	return has_answer;
}

static void fail_endless(struct fetcher *self)
{
	self->has_failed = true;
	call_fail(self->call, PERCH_NO_ANSWER, "behind",
		"the evaluator's list does not end; use another evaluator");
}

/* Call this for each answer that lists records without a proof. */
static void note_list(struct fetcher *self, const struct perch_event *event,
	const struct perch_as_of *as_of)
{
	if (!self->list.is_known)
		self->list = (struct fetch_source){
			true, as_of->height, event->evaluator};
}

static bool is_own(
	const struct fetcher *self, const struct perch_reservation *r)
{
	return company_has_key(self->company, &r->operator_key);
}

/* Return NULL if the port was not fetched. */
static struct fetched_port *find_port(
	const struct fetcher *self, const char *name)
{
	struct fetched_port *at = self->ports;

	while (at != NULL && strcmp(at->port.record.name, name) != 0)
		at = at->next;
	return at;
}

static uint64_t hourly_of(const struct perch_reservation *r, bool is_alternate)
{
	const struct perch_terms *terms = r->terms;

	if (r->terms_count == 0)
		return 0;
	if (is_alternate)
		return terms->alternate_count > 0 ? terms->alternate->hourly
						  : 0;
	return terms->rate_count > 0 ? terms->rate->hourly : 0;
}

static void add_own(struct fetcher *self, const struct perch_reservation *r)
{
	struct fetched_port *at = find_port(self, r->port);

	plan_add_own(self->facts, r, 0);
	for (size_t i = 0; i < 2 && at != NULL && r->state < PERCH_WAITLISTED;
		i++) {
		if (hourly_of(r, i == 1) > at->claimed[i].hourly)
			at->claimed[i] = (struct claimed_rate){
				hourly_of(r, i == 1), r->start};
	}
}

/* ---- ports ---- */

/* The page is valid until the next request. NULL: there is none. */
static const struct perch_timetable *ask_timetable(
	struct fetcher *self, const char *port, time_ms from)
{
	struct perch_event event;
	uint64_t request;

	if (self->has_failed)
		return NULL;

	/* libperch rejects a name that no port can have. */
	enum perch_err err =
		perch_timetable(self->call->client, port, from, &request);
	if (err != PERCH_OK || !fetch_await(self, err, &request, &event))
		return NULL;
	note_list(self, &event, &event.timetable->as_of);
	return event.timetable;
}

static bool depends_on_pad(const struct perch_clause *clauses, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		if (clauses[i].pad[0] != '\0' ||
			strstr(clauses[i].expression, "pad") != NULL)
			return true;
	}
	return false;
}

/* Write all but `next`. False: there is no such port, or has_failed. */
static bool read_port(
	struct fetcher *self, struct fetched_port *out, const char *name)
{
	struct perch_event event;
	uint64_t request;

	const struct perch_timetable *empty =
		ask_timetable(self, name, perch_now() + HORIZON_MS);
	if (empty == NULL)
		return false;
	struct fetched_port found = {{empty->port}, .next = out->next};
	if (!fetch_await(self,
		    perch_ask_policy(self->call->client, name, &request),
		    &request, &event))
		return false;

	const struct perch_policy *policy = &event.policy->policy;
	found.port.clock = policy_local_time(policy);
	found.lacks_clock = !policy->has_local_time;
	found.lacks_week = policy->hours_count + policy->rules_count > 0;
	found.has_pad_rules =
		depends_on_pad(policy->hours, policy->hours_count) ||
		depends_on_pad(policy->rules, policy->rules_count);
	self->has_rules |= found.lacks_week;
	plan_add_port(self->facts, &found.port.record, &found.port.clock, NULL);
	*out = found;
	return true;
}

struct fetched_port *fetch_port(struct fetcher *self, const char *name)
{
	CALL_SCOPE(self->call);
	struct fetched_port *known = find_port(self, name);
	struct fetched_port found = {.next = self->ports};

	if (known != NULL || !read_port(self, &found, name))
		return known;
	self->ports = malloc(sizeof(found));
	CHECK(self->ports != NULL);
	*self->ports = found;
	return self->ports;
}

/* Add the times between a pad's open periods. */
static void add_closed(struct plan_facts *facts, const struct perch_week *week,
	const char *port, const char *pad)
{
	const struct perch_pad_week *open = NULL;
	time_ms from = week->days[0];

	for (size_t i = 0; i < week->pads_count; i++) {
		if (strcmp(week->pads[i].pad, pad) == 0 ||
			(open == NULL && week->pads[i].pad[0] == '\0'))
			open = &week->pads[i];
	}

	for (size_t i = 0; open != NULL && i <= open->times_count; i++) {
		bool is_last = i == open->times_count;
		time_ms until = is_last ? open->until : open->times[i].from;

		if (from < until)
			plan_add_closed(facts, port, pad,
				(struct period){from, until}, "");
		if (!is_last)
			from = open->times[i].until;
	}
}

void fetch_add_week(struct plan_facts *facts, const struct perch_week *week,
	const struct perch_port *port)
{
	for (size_t i = 0; i < port->pads_count; i++)
		add_closed(facts, week, port->name, port->pads[i].name);
}

/* Only a dry run finds the closed times after this week. */
static void read_week(struct fetcher *self, const struct perch_port *port)
{
	struct perch_event event;
	uint64_t request;
	enum perch_err err =
		perch_ask_week(self->call->client, port->name, &request);

	if (fetch_await(self, err, &request, &event))
		fetch_add_week(self->facts, event.week, port);
}

static void read_timetable(struct fetcher *self, const struct plan_need *need)
{
	struct fetched_port *port = fetch_port(self, need->name);
	/* A reservation's exact start would continue an earlier list. */
	time_ms from = need->period.from > 0 ? need->period.from - 1 : 0;

	if (port != NULL && port->lacks_week) {
		port->lacks_week = false;
		read_week(self, &port->port.record);
	}

	for (size_t pages = 0; port != NULL && pages < PAGES_MAX; pages++) {
		const struct perch_timetable *page =
			ask_timetable(self, need->name, from);
		if (page == NULL)
			break;

		for (size_t i = 0; i < page->reservations_count; i++) {
			const struct perch_reservation *r =
				&page->reservations[i];

			plan_add_taken(self->facts, r, "");
			if (is_own(self, r))
				add_own(self, r);
			from = r->start;
		}
		if (!page->more || from >= need->period.until)
			return;
	}
	if (port != NULL && !self->has_failed)
		fail_endless(self);
}

/* ---- reservations ---- */

bool fetch_reservation(struct fetcher *self, struct perch_reservation *out,
	const struct perch_id *id)
{
	CALL_SCOPE(self->call);
	struct history_reader history = {.reservation = id};
	const struct perch_transition *change;

	if (self->has_failed)
		return false;
	*out = (struct perch_reservation){0};
	while ((change = history_reader_next(self->call, &history)) != NULL)
		*out = change->reservation;
	self->has_failed = !history_is_answered(&history);
	if (self->has_failed)
		return false;
	note_list(self, &history.event, &history.event.history->as_of);
	return history.cursor.after > 0 && out->state != 0 && is_own(self, out);
}

static void read_reservation(struct fetcher *self, const struct perch_id *id)
{
	struct perch_reservation found;

	if (fetch_reservation(self, &found, id) &&
		fetch_port(self, found.port) != NULL)
		add_own(self, &found);
}

/* A gap since the booking can hide a move. The planner then gets no history, so
 * that it does not book the flight again. */
static void read_history(struct fetcher *self, const struct perch_id *id)
{
	struct history_reader history = {.reservation = id};
	const struct perch_transition *change;

	while ((change = history_reader_next(self->call, &history)) != NULL) {
		const struct perch_history *page = history.event.history;

		if (page->gaps_count == 0 ||
			page->gaps[page->gaps_count - 1].is_restore ||
			page->gaps[page->gaps_count - 1].last <
				change->reservation.height)
			plan_add_change(self->facts, change);
	}
	self->has_failed |= !history_is_answered(&history);
}

/* ---- the flight log ---- */

/* The log's lines of live reservations. */
struct live_lines {
	struct perch_logged_flight *all;
	size_t count;
	bool has_flown; /* older lines cannot say where the aircraft is */
};

static void take_page(struct fetcher *self, struct live_lines *live,
	const struct perch_flight_log *page, bool is_of_company)
{
	live->all = reallocarray(live->all,
		live->count + page->flights_count + 1, sizeof(*live->all));
	CHECK(live->all != NULL);

	for (size_t i = 0; i < page->flights_count; i++) {
		const struct perch_logged_flight *line = &page->flights[i];

		live->has_flown |= line->landed != 0 || line->departed != 0;
		if (line->state >= PERCH_HELD && line->state < PERCH_WAITLISTED)
			live->all[live->count++] = *line;
		if (line->has_reservation &&
			(is_of_company || company_has_key(self->company,
						  &line->operator_key)))
			plan_add_line(self->facts, line);
	}
}

/* `aircraft` is empty for the company's log. */
static void read_log(struct fetcher *self, struct live_lines *live,
	const char *aircraft, struct period time)
{
	struct perch_key company = company_key(self->company);
	bool is_of_company = aircraft[0] == '\0';
	uint8_t cursor[32];
	struct perch_bytes next = {cursor, 0};
	struct perch_event event;
	uint64_t request;

	for (size_t pages = 0; pages < PAGES_MAX && !self->has_failed;
		pages++) {
		enum perch_err err = perch_ask_flight_log(self->call->client,
			is_of_company ? &company : NULL,
			is_of_company ? NULL : aircraft, NULL,
			time.from > 0 ? time.from : 0, time.until, next,
			&request);
		if (!fetch_await(self, err, &request, &event))
			return;

		note_list(self, &event, &event.flight_log->as_of);
		take_page(self, live, event.flight_log, is_of_company);
		next.size = event.flight_log->next.size;
		if (next.size == 0)
			return;
		memcpy(cursor, event.flight_log->next.data, next.size);
	}
	if (!self->has_failed)
		fail_endless(self);
}

/* An aircraft can rest in its dock for months, so read its log back to its last
 * movement. A whole fleet's docks are in the timetables of their ports. */
static void find_live(struct fetcher *self, struct live_lines *live,
	const char *aircraft, time_ms from)
{
	time_ms now = perch_now();
	struct period time = {earlier_of(from, now - LOCAL_DAY_MS),
		now + HORIZON_MS + LOCAL_DAY_MS};

	read_log(self, live, aircraft, time);
	for (int64_t days = 8;
		days <= 512 && aircraft[0] != '\0' && !live->has_flown;
		days *= 8) {
		time = (struct period){
			time.from - days * LOCAL_DAY_MS, time.from};
		read_log(self, live, aircraft, time);
	}
}

/* Add the reservations of a page that have a line from `first` on, and clear
 * the state of those lines. A line may name a key that was replaced. */
static void match_page(struct fetcher *self, struct live_lines *live,
	size_t first, const struct perch_timetable *page)
{
	for (size_t i = 0; i < page->reservations_count; i++) {
		const struct perch_reservation *r = &page->reservations[i];

		for (size_t k = first; k < live->count; k++) {
			if (memcmp(&live->all[k].reservation, &r->id,
				    sizeof(r->id)) != 0)
				continue;
			live->all[k].state = 0;
			if (is_own(self, r))
				add_own(self, r);
			break;
		}
	}
}

/* A line lacks the version, the flags and the prices. A page of its port's
 * timetable has them, and usually those of many later lines. */
static void read_flights(struct fetcher *self, const struct plan_need *need)
{
	struct live_lines live = {0};

	find_live(self, &live, need->name, need->period.from);
	for (size_t i = 0; i < live.count; i++) {
		const struct perch_logged_flight *line = &live.all[i];
		if (line->state == 0 || fetch_port(self, line->port) == NULL)
			continue;

		const struct perch_timetable *page =
			ask_timetable(self, line->port, line->end - 1);
		if (page != NULL)
			match_page(self, &live, i, page);
		if (line->state != 0)
			read_reservation(self, &line->reservation);
	}
	free(live.all);
}

bool fetch_last_landing(struct fetcher *self, struct perch_reservation *out,
	const char *aircraft, time_ms time)
{
	CALL_SCOPE(self->call);
	struct perch_logged_flight last = {0};
	struct live_lines live = {0};
	time_ms latest = 0;

	find_live(self, &live, aircraft, time);
	for (size_t i = 0; i < live.count; i++) {
		const struct perch_logged_flight *line = &live.all[i];
		/* An aircraft can land before its window. */
		time_ms begin = line->landed != 0 ? line->landed : line->start;

		if (begin < time && begin > latest &&
			(line->state != PERCH_CONTINGENT ||
				line->landed != 0)) {
			latest = begin;
			last = *line;
		}
	}
	free(live.all);

	return (last.movement == PERCH_ARRIVAL || last.landed != 0) &&
	       fetch_reservation(self, out, &last.reservation);
}

void fetch_need(struct fetcher *self, const struct plan_need *need)
{
	CALL_SCOPE(self->call);
	struct live_lines unused = {0};

	switch (need->kind) {
	case PLAN_NEED_PORT:
		(void)fetch_port(self, need->name);
		break;
	case PLAN_NEED_TIMETABLE:
		read_timetable(self, need);
		break;
	case PLAN_NEED_FLIGHTS:
		read_flights(self, need);
		break;
	case PLAN_NEED_LOG:
		read_log(self, &unused, need->name, need->period);
		free(unused.all);
		break;
	case PLAN_NEED_RESERVATION:
		read_reservation(self, &need->id);
		break;
	case PLAN_NEED_HISTORY:
		read_history(self, &need->id);
		break;
	}
	plan_need_done(self->facts, need);
}

/* ---- proofs ---- */

/* These times decide where a landing ends. */
static bool has_same_times(
	const struct perch_port *a, const struct perch_port *b)
{
	return a->lead == b->lead && a->before == b->before &&
	       a->after == b->after && a->duration == b->duration;
}

bool fetch_reject(struct fetcher *self)
{
	return asking_reject(&(struct asking){self->call},
		"reservations that do not match their proof");
}

static bool prove_window(
	struct fetcher *self, const char *port, struct period time)
{
	struct fetched_port *at = fetch_port(self, port);
	const struct perch_schedule *window = &self->window;

	if (at == NULL)
		return !self->has_failed && fetch_reject(self);

	bool is_proved =
		schedule_ask_window(self->call, self->head.final_height, port,
			time.from, time.until, &self->window);
	self->proof = (struct fetch_source){
		is_proved, window->proof.height, window->evaluator};

	/* The evaluator has listed a reservation at this port and time. So if
	 * the port is unknown, or the query is invalid, the evaluator has
	 * invented that reservation. */
	if (!is_proved)
		return (self->call->error.kind == PERCH_INVALID ||
			       call_is_refused(self->call, "not_found")) &&
		       fetch_reject(self);
	if (!has_same_times(&at->port.record, &window->proof.port))
		return fetch_reject(self);

	for (size_t i = 0; i < window->count; i++) {
		const struct perch_reservation *r = &window->reservations[i];

		if (!is_own(self, r))
			continue;
		plan_add_proved(self->facts, r, &window->proof.port);
		if (hourly_of(r, false) > at->hourly)
			at->hourly = hourly_of(r, false);
		if (hourly_of(r, true) > at->alternate_hourly)
			at->alternate_hourly = hourly_of(r, true);
	}
	return true;
}

/* A proof shows the day before its window anyway. So one proof serves all legs
 * of a day at a port. */
bool fetch_proofs(struct fetcher *self, const struct plan *plan)
{
	for (size_t i = 0; i < plan->unproved_count; i++) {
		const struct plan_window *first = &plan->unproved[i];
		struct period time = {first->start, first->start + 1};

		if (plan_has_proved(self->facts, &first->id))
			continue;
		for (size_t k = i; k < plan->unproved_count; k++) {
			const struct plan_window *other = &plan->unproved[k];

			if (strcmp(other->port, first->port) == 0 &&
				other->start >= time.until &&
				other->start < time.from + LOCAL_DAY_MS)
				time.until = other->start + 1;
		}

		if (!prove_window(self, first->port, time))
			return false;
		if (!plan_has_proved(self->facts, &first->id))
			return fetch_reject(self);
	}
	return true;
}

void fetch_rates(struct fetcher *self, struct fetched_port *port)
{
	for (size_t i = 0; i < 2; i++) {
		struct claimed_rate claim = port->claimed[i];

		port->claimed[i].hourly = 0;
		if (claim.hourly >
			(i == 0 ? port->hourly : port->alternate_hourly))
			(void)prove_window(self, port->port.record.name,
				(struct period){claim.start, claim.start + 1});
	}
}

/* ---- another try ---- */

static void restart(struct fetcher *self)
{
	plan_facts_free(&self->facts);
	self->facts = plan_facts_new();
	self->has_aircraft = false;
	for (struct fetched_port *at = self->ports; at != NULL; at = at->next)
		(void)read_port(self, at, at->port.record.name);
}

bool fetch_retry(struct fetcher *self)
{
	struct perch_call *call = self->call;
	CALL_SCOPE(call);
	const struct fetch_source list = self->list, proof = self->proof;
	struct perch_node_info other;

	if (proof.is_known && proof.height > list.height)
		call_fail(call, PERCH_NO_ANSWER, "busy",
			N_("the timetable changed while it was being verified; "
			   "try again"));
	else if (!perch_evaluator_at(call->client, ++self->failures, &other))
		return false;
	if (++self->tries == TRIES_MAX)
		return false;

	/* Switch away from the evaluator that gave the list, unless the proof
	 * has done so already. */
	if (!proof.is_known || proof.evaluator == list.evaluator)
		(void)perch_switch_evaluator(call->client);
	self->list = self->proof = (struct fetch_source){0};

	(void)history_catch_up(call, &self->head);
	call_renew(call);
	restart(self);
	return true;
}
