/* calls/fetch.c -- fetches the facts that have no proof. See fetch.h.
 *
 * Each response can add queries to the same pipeline, such as the one for the
 * next page. So all lists advance together, and a long list is split by time
 * into several.
 */
#include "calls/fetch.h"

#include "calls/pipeline.h"
#include "contract/contract.h"
#include "plan/grow.h"

enum { PAGES_MAX = 4096 }; /* pages of one list */
enum { PARTS_MAX = 16 };   /* one page splits its list into so many */

struct fact_query {
	enum {
		ASK_PORT,
		ASK_POLICY,
		ASK_WEEK,
		ASK_TIMETABLE,
		ASK_LOG,
		ASK_RESERVATION,
		ASK_HISTORY,
	} kind;
	struct fetched_port *port;
	struct period period; /* of a timetable: the part that is left */
	size_t pages;

	time_ms last_start; /* on the timetable's last page; 0: there is none */
	bool is_stalled;    /* it must continue without other queries */

	struct log_search *log;
	uint8_t cursor[32];
	size_t cursor_size;

	struct history_cursor history;
	struct perch_id id;
	struct perch_reservation record; /* after the last change so far */
};

/* The flight log that a need reads. */
struct log_search {
	const struct plan_need *need;
	time_ms from;   /* the log is read back to this time */
	bool has_flown; /* older lines cannot say where the aircraft is */
};

/* The state of one call of this file. All arrays are owned. */
struct fetching {
	struct fetcher *fetcher;
	struct pipeline pipeline; /* its count is that of `queries` */
	struct fact_query *queries, *stalled;
	struct perch_logged_flight *live; /* the lines of live reservations */
	struct perch_reservation *taken;  /* from the pages of timetables */
	size_t stalled_count, live_count, taken_count;
	bool is_alone;  /* a stalled list is being read */
	bool keeps_all; /* `live` gets the lines of all reservations */
};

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
		free(port->read);
		free(port);
	}
	plan_facts_free(&self->facts);
	perch_schedule_free(&self->window);
}

static void add_query(struct fetching *self, struct fact_query query)
{
	*APPEND(self->queries, self->pipeline.count) = query;
}

static bool add_next_page(struct fetching *self, struct fact_query *query)
{
	if (++query->pages == PAGES_MAX)
		return call_fail(self->fetcher->call, PERCH_NO_ANSWER, "behind",
			"the evaluator's list has too many pages; use another "
			"evaluator");
	add_query(self, *query);
	return true;
}

/* The last page has covered the time `page`. Give the rest of its list to
 * queries that should need one page each, and leave the first part in `query`.
 */
static void split_list(
	struct fetching *self, struct fact_query *query, struct period page)
{
	struct fact_query part = {query->kind, query->port, query->period,
		query->pages, .log = query->log};

	if (page.from < query->period.from || page.from >= page.until ||
		page.until >= query->period.until ||
		self->pipeline.count >= PAGES_MAX)
		return;

	time_ms rest = query->period.until - page.until;
	time_ms count = earlier_of(
		rest / ((page.until - page.from) * 3 / 4 + 1) + 1, PARTS_MAX);
	for (time_ms i = count - 1; i > 0; i--) {
		part.period.until = query->period.until;
		part.period.from = query->period.until =
			page.until + rest / count * i;
		add_query(self, part);
	}
}

/* Call this for each answer that lists records without a proof. */
static void note_list(struct fetcher *self, const struct perch_event *event,
	const struct perch_as_of *as_of)
{
	if (!self->list.is_known)
		self->list = (struct fetch_source){
			true, as_of->height, event->evaluator};
}

/* ---- ports ---- */

static void ask_for_port(struct fetching *self, struct fetched_port *port)
{
	add_query(self, (struct fact_query){ASK_PORT, port});
	add_query(self, (struct fact_query){ASK_POLICY, port});
}

static struct fetched_port *find_port(
	const struct fetcher *self, const char *name)
{
	struct fetched_port *at = self->ports;

	while (at != NULL && strcmp(at->port.record.name, name) != 0)
		at = at->next;
	return at;
}

/* Return a port's entry. A new entry is filled when the pipeline runs. */
static struct fetched_port *want_port(struct fetching *self, const char *name)
{
	struct fetched_port *port = find_port(self->fetcher, name);

	if (port != NULL)
		return port;
	port = calloc(1, sizeof(*port));
	CHECK(port != NULL && strlen(name) <= PERCH_NAME_MAX);
	memcpy(port->port.record.name, name, strlen(name));
	port->next = self->fetcher->ports;
	self->fetcher->ports = port;
	ask_for_port(self, port);
	return port;
}

static bool port_exists(const struct fetched_port *port)
{
	return port->has_record && port->has_policy;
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

static void take_port(struct fetcher *self, struct fetched_port *port,
	const struct perch_event *event)
{
	if (event->type == PERCH_EVENT_TIMETABLE) {
		const struct perch_port *record = &event->timetable->port;

		note_list(self, event, &event->timetable->as_of);
		port->has_record =
			strcmp(record->name, port->port.record.name) == 0;
		if (port->has_record)
			port->port.record = *record;
	} else {
		const struct perch_policy *policy = &event->policy->policy;

		port->has_policy = true;
		port->port.clock = policy_local_time(policy);
		port->lacks_clock = !policy->has_local_time;
		port->lacks_week =
			policy->hours_count + policy->rules_count > 0;
		port->has_pad_rules =
			depends_on_pad(policy->hours, policy->hours_count) ||
			depends_on_pad(policy->rules, policy->rules_count);
		self->has_rules |= port->lacks_week;
	}

	if (port_exists(port))
		plan_add_port(self->facts, &port->port.record,
			&port->port.clock, NULL);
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

/* ---- reservations ---- */

uint64_t fetch_hourly(const struct perch_reservation *r, bool is_alternate)
{
	const struct perch_terms *terms = r->terms;

	if (r->terms_count == 0)
		return 0;
	if (is_alternate)
		return terms->alternate_count > 0 ? terms->alternate->hourly
						  : 0;
	return terms->rate_count > 0 ? terms->rate->hourly : 0;
}

static void add_own(struct fetching *self, const struct perch_reservation *r)
{
	if (!company_has_key(self->fetcher->company, &r->operator_key))
		return;

	struct fetched_port *at = want_port(self, r->port);
	plan_add_own(self->fetcher->facts, r, 0);
	for (size_t i = 0; i < 2 && r->state < PERCH_WAITLISTED; i++) {
		if (fetch_hourly(r, i == 1) > at->claimed[i].hourly)
			at->claimed[i] = (struct claimed_rate){
				fetch_hourly(r, i == 1), r->start};
	}
}

/* Return the first time from this one on that no page has covered. */
static time_ms first_unread(const struct fetched_port *port, time_ms time)
{
	for (size_t i = 0; i < port->read_count;) {
		struct period read = port->read[i++];

		if (read.from <= time && time < read.until) {
			time = read.until;
			i = 0;
		}
	}
	return time;
}

static enum perch_err ask_timetable(
	struct perch *client, struct fact_query *query, uint64_t *request)
{
	time_ms from = first_unread(query->port, query->period.from);

	if (from >= query->period.until)
		return PERCH_OK;

	/* Only a reservation's exact start continues the evaluator's list. */
	if (query->last_start == 0 || from > query->period.from)
		query->last_start = from > 0 ? from - 1 : 0;
	query->period.from = from;
	return perch_timetable(client, query->port->port.record.name,
		query->last_start, request);
}

/* The evaluator stores one position for a connection. Without that position, a
 * list cannot get past a whole page of reservations that overlap. */
static bool take_timetable(struct fetching *self, struct fact_query *query,
	const struct perch_timetable *page)
{
	struct fetched_port *port = query->port;
	struct period *left = &query->period;

	for (size_t i = 0; i < page->reservations_count; i++) {
		const struct perch_reservation *r = &page->reservations[i];

		*APPEND(self->taken, self->taken_count) = *r;
		add_own(self, r);
		query->last_start = r->start;
	}

	time_ms until = page->more ? query->last_start : INT64_MAX;
	if (until > left->from) {
		struct period read = {left->from, until};

		*APPEND(port->read, port->read_count) = read;
		if (page->more && page->reservations[0].start > read.from)
			read.from = page->reservations[0].start;
		split_list(self, query, read);
		left->from = until;
	} else if (!self->is_alone) {
		*APPEND(self->stalled, self->stalled_count) = *query;
		return true;
	}
	return left->from >= left->until || add_next_page(self, query);
}

/* A gap since the booking can hide a move. The planner then gets no history, so
 * that it does not book the flight again. */
static bool take_history(struct fetching *self, struct fact_query *query,
	const struct perch_event *event)
{
	const struct perch_history *page = event->history;
	uint64_t gap_end = 0;

	if (!history_begin_page(&query->history, event->evaluator))
		return add_next_page(self, query);
	if (page->gaps_count > 0 &&
		!page->gaps[page->gaps_count - 1].is_restore)
		gap_end = page->gaps[page->gaps_count - 1].last + 1;

	for (size_t i = 0; i < page->transitions_count; i++) {
		const struct perch_transition *change = &page->transitions[i];

		if (!history_advance(&query->history, change))
			continue;
		query->record = change->reservation;
		if (query->kind == ASK_HISTORY &&
			change->reservation.height >= gap_end)
			plan_add_change(self->fetcher->facts, change);
	}
	if (page->more && page->transitions_count > 0)
		return add_next_page(self, query);

	if (query->kind == ASK_RESERVATION) {
		note_list(self->fetcher, event, &page->as_of);
		if (query->record.state != 0)
			add_own(self, &query->record);
	}
	return true;
}

/* ---- the flight log ---- */

static enum perch_err ask_log(const struct fetcher *self,
	const struct fact_query *query, uint64_t *request)
{
	struct perch_key company = company_key(self->company);
	const char *aircraft = query->log->need->name;
	bool is_of_company = aircraft[0] == '\0';

	return perch_ask_flight_log(self->call->client,
		is_of_company ? &company : NULL,
		is_of_company ? NULL : aircraft, NULL,
		query->period.from > 0 ? query->period.from : 0,
		query->period.until,
		(struct perch_bytes){query->cursor, query->cursor_size},
		request);
}

static bool take_log(struct fetching *self, struct fact_query *query,
	const struct perch_flight_log *page)
{
	const struct plan_need *need = query->log->need;

	for (size_t i = 0; i < page->flights_count; i++) {
		const struct perch_logged_flight *line = &page->flights[i];

		query->log->has_flown |=
			line->landed != 0 || line->departed != 0;
		if (self->keeps_all ? line->has_reservation
				    : need->kind == PLAN_NEED_FLIGHTS &&
					      line->state >= PERCH_HELD &&
					      line->state < PERCH_WAITLISTED)
			*APPEND(self->live, self->live_count) = *line;
		if (line->has_reservation &&
			(need->name[0] == '\0' ||
				company_has_key(self->fetcher->company,
					&line->operator_key)))
			plan_add_line(self->fetcher->facts, line);
	}

	query->cursor_size = page->next.size;
	if (query->cursor_size == 0)
		return true;
	memcpy(query->cursor, page->next.data, page->next.size);
	if (page->flights_count > 0)
		split_list(self, query,
			(struct period){page->flights[0].listed,
				page->flights[page->flights_count - 1].listed});
	return add_next_page(self, query);
}

/* ---- the pipeline ---- */

static enum perch_err on_ask(
	void *context, size_t index, struct pipeline_query *out)
{
	struct fetching *self = context;
	struct fact_query *query = &self->queries[index];
	struct perch *client = self->fetcher->call->client;
	const char *port = query->kind <= ASK_TIMETABLE
				   ? query->port->port.record.name
				   : NULL;
	enum perch_err err = PERCH_OK;

	out->response_bytes =
		query->kind == ASK_TIMETABLE || query->kind == ASK_LOG
			? PIPELINE_PAGE_BYTES
			: PIPELINE_PORT_BYTES;
	switch (query->kind) {
	case ASK_PORT:
		err = perch_timetable(
			client, port, perch_now() + HORIZON_MS, &out->request);
		break;
	case ASK_POLICY:
		err = perch_ask_policy(client, port, &out->request);
		break;
	case ASK_WEEK:
		return perch_ask_week(client, port, &out->request);
	case ASK_TIMETABLE:
		err = ask_timetable(client, query, &out->request);
		break;
	case ASK_LOG:
		return ask_log(self->fetcher, query, &out->request);
	case ASK_RESERVATION:
	case ASK_HISTORY:
		return perch_history(client, &query->id, NULL, NULL,
			query->history.after, &out->request);
	}
	/* libperch rejects a name that no port can have. */
	return err == PERCH_ERR_LENGTH ? PERCH_OK : err;
}

static bool on_response(
	void *context, size_t index, const struct perch_event *event)
{
	struct fetching *self = context;
	struct fetcher *fetcher = self->fetcher;
	/* A new query can move the array. */
	struct fact_query query = self->queries[index];

	if (event->failure != NULL)
		return event->err == PERCH_ERR_NOT_FOUND &&
		       query.kind <= ASK_LOG;

	switch (query.kind) {
	case ASK_PORT:
	case ASK_POLICY:
		take_port(fetcher, query.port, event);
		break;
	case ASK_WEEK:
		fetch_add_week(
			fetcher->facts, event->week, &query.port->port.record);
		break;
	case ASK_TIMETABLE:
		note_list(fetcher, event, &event->timetable->as_of);
		return take_timetable(self, &query, event->timetable);
	case ASK_LOG:
		note_list(fetcher, event, &event->flight_log->as_of);
		return take_log(self, &query, event->flight_log);
	case ASK_RESERVATION:
	case ASK_HISTORY:
		return take_history(self, &query, event);
	}
	return true;
}

static void run_pipeline(struct fetching *self)
{
	struct fetcher *fetcher = self->fetcher;

	self->pipeline = (struct pipeline){
		self->pipeline.count, on_ask, on_response, self};
	fetcher->has_failed = fetcher->has_failed ||
			      !pipeline_run(fetcher->call, &self->pipeline);
	self->pipeline.count = 0;
}

/* Send the added queries, and those that follow from their responses. */
static void run_queries(struct fetching *self)
{
	run_pipeline(self);

	self->is_alone = true;
	while (self->stalled_count > 0) {
		add_query(self, self->stalled[--self->stalled_count]);
		run_pipeline(self);
	}
	self->is_alone = false;
}

static int by_start(const void *first, const void *second)
{
	const struct perch_reservation *a = first, *b = second;

	if (a->start != b->start)
		return a->start < b->start ? -1 : 1;
	return memcmp(&a->id, &b->id, sizeof(a->id));
}

/* Pages arrive in any order, but the facts insert quickly only at the end. */
static void finish(struct fetching *self)
{
	run_queries(self);
	if (self->taken_count > 1)
		qsort(self->taken, self->taken_count, sizeof(*self->taken),
			by_start);
	for (size_t i = 0; i < self->taken_count; i++)
		plan_add_taken(self->fetcher->facts, &self->taken[i], "");

	free(self->queries);
	free(self->stalled);
	free(self->live);
	free(self->taken);
}

/* ---- needs ---- */

/* True if a need for flights also reads the lines of this need for a log. */
static bool is_with_flights(const struct plan_need *log,
	const struct plan_need *needs, size_t count)
{
	for (const struct plan_need *at = needs; at < needs + count; at++) {
		if (at->kind == PLAN_NEED_FLIGHTS &&
			strcmp(at->name, log->name) == 0 &&
			at->period.from <= log->period.from &&
			log->period.until <= at->period.until)
			return true;
	}
	return false;
}

static void add_need(struct fetching *self, struct log_search *log)
{
	const struct plan_need *need = log->need;
	struct fact_query query = {
		ASK_LOG, .period = need->period, .log = log, .id = need->id};

	switch (need->kind) {
	case PLAN_NEED_PORT:
		(void)want_port(self, need->name);
		return;
	case PLAN_NEED_TIMETABLE:
		query.kind = ASK_TIMETABLE;
		query.port = want_port(self, need->name);
		/* Only a dry run finds the closed times after this week. */
		if (query.port->lacks_week)
			add_query(self,
				(struct fact_query){ASK_WEEK, query.port});
		query.port->lacks_week = false;
		break;
	case PLAN_NEED_FLIGHTS:
		query.period.from = log->from = earlier_of(
			need->period.from, perch_now() - LOCAL_DAY_MS);
		break;
	case PLAN_NEED_LOG:
		break;
	case PLAN_NEED_RESERVATION:
		query.kind = ASK_RESERVATION;
		break;
	case PLAN_NEED_HISTORY:
		query.kind = ASK_HISTORY;
		break;
	}
	add_query(self, query);
}

/* An aircraft can rest in its dock for months, so read its log back to its last
 * movement. A whole fleet's docks are in the timetables of their ports. */
static void read_lists(
	struct fetching *self, const struct plan_need *needs, size_t count)
{
	struct log_search *logs = calloc(count + 1, sizeof(*logs));

	CHECK(logs != NULL);
	for (size_t i = 0; i < count; i++) {
		logs[i].need = &needs[i];
		if (needs[i].kind != PLAN_NEED_LOG ||
			!is_with_flights(&needs[i], needs, count))
			add_need(self, &logs[i]);
	}
	run_queries(self);

	for (int64_t days = 8; days <= 512; days *= 8) {
		for (struct log_search *log = logs; log < logs + count; log++) {
			time_ms until = log->from;

			if (log->need->kind != PLAN_NEED_FLIGHTS ||
				log->need->name[0] == '\0' || log->has_flown)
				continue;
			log->from -= days * LOCAL_DAY_MS;
			add_query(self, (struct fact_query){ASK_LOG,
						.period = {log->from, until},
						.log = log});
		}
		run_queries(self);
	}
	free(logs);
}

static int by_port(const void *first, const void *second)
{
	const struct perch_logged_flight *a = first, *b = second;
	int order = strcmp(a->port, b->port);

	return order != 0 ? order
			  : (a->start > b->start) - (a->start < b->start);
}

/* A line lacks the version, the flags and the prices. A page of its port's
 * timetable has them, and those of up to 63 later lines. So ask for the pages
 * of distant lines first, and then for the lines that those pages have missed.
 */
static void read_records(struct fetching *self)
{
	static const size_t strides[] = {56, 7, 1};
	struct fetcher *fetcher = self->fetcher;

	if (self->live_count > 1)
		qsort(self->live, self->live_count, sizeof(*self->live),
			by_port);

	for (size_t k = 0; k < sizeof(strides) / sizeof(*strides); k++) {
		struct fetched_port *port = NULL;

		for (size_t i = 0, unread = 0; i < self->live_count; i++) {
			const struct perch_logged_flight *line = &self->live[i];

			if (i == 0 || strcmp(line->port, line[-1].port) != 0) {
				port = want_port(self, line->port);
				unread = 0;
			}
			if (first_unread(port, line->start) == line->start &&
				unread++ % strides[k] == 0)
				add_query(self,
					(struct fact_query){ASK_TIMETABLE, port,
						{line->start,
							line->start + 1}});
		}
		run_queries(self);
	}

	/* A reservation can have changed since its line was listed. */
	for (size_t i = 0; i < self->live_count; i++) {
		const struct perch_logged_flight *line = &self->live[i];

		if (company_has_key(fetcher->company, &line->operator_key) &&
			plan_find_own(fetcher->facts, &line->reservation) ==
				NULL)
			add_query(self, (struct fact_query){ASK_RESERVATION,
						.id = line->reservation});
	}
}

void fetch_needs(
	struct fetcher *self, const struct plan_need *needs, size_t count)
{
	struct fetching fetching = {self};

	read_lists(&fetching, needs, count);
	read_records(&fetching);
	finish(&fetching);

	for (size_t i = 0; i < count; i++) {
		struct plan_need need = needs[i];

		plan_need_done(self->facts, &need);
		if (need.kind != PLAN_NEED_FLIGHTS)
			continue;
		need.kind = PLAN_NEED_LOG;
		plan_need_done(self->facts, &need);
	}
}

struct fetched_port *fetch_port(struct fetcher *self, const char *name)
{
	struct fetching fetching = {self};
	struct fetched_port *port = want_port(&fetching, name);

	finish(&fetching);
	return port_exists(port) ? port : NULL;
}

void fetch_restart(struct fetcher *self)
{
	struct fetching fetching = {self};

	plan_facts_free(&self->facts);
	self->facts = plan_facts_new();
	self->has_aircraft = false;
	for (struct fetched_port *at = self->ports; at != NULL; at = at->next) {
		*at = (struct fetched_port){
			at->port, .read = at->read, .next = at->next};
		ask_for_port(&fetching, at);
	}
	finish(&fetching);
}

static size_t read_lines(struct fetching *self,
	struct perch_logged_flight **out, const struct plan_need *need)
{
	read_lists(self, need, 1);
	*out = self->live;
	self->live = NULL;
	finish(self);
	return self->live_count;
}

size_t fetch_live_lines(struct fetcher *self, struct perch_logged_flight **out,
	const char *aircraft, time_ms from)
{
	struct plan_need need = {PLAN_NEED_FLIGHTS,
		.period = {from, perch_now() + HORIZON_MS + LOCAL_DAY_MS}};

	CHECK(strlen(aircraft) < sizeof(need.name));
	memcpy(need.name, aircraft, strlen(aircraft));
	return read_lines(&(struct fetching){self}, out, &need);
}

size_t fetch_all_lines(
	struct fetcher *self, struct perch_logged_flight **out, time_ms from)
{
	struct plan_need need = {PLAN_NEED_LOG,
		.period = {from, perch_now() + HORIZON_MS + LOCAL_DAY_MS}};

	return read_lines(
		&(struct fetching){self, .keeps_all = true}, out, &need);
}

bool fetch_last_landing(struct fetcher *self, struct perch_reservation *out,
	const char *aircraft, time_ms time)
{
	struct perch_logged_flight *live, last = {0};
	size_t count = fetch_live_lines(self, &live, aircraft, time);
	time_ms latest = 0;

	for (size_t i = 0; i < count; i++) {
		const struct perch_logged_flight *line = &live[i];
		/* An aircraft can land before its window. */
		time_ms begin = line->landed != 0 ? line->landed : line->start;

		if (begin < time && begin > latest &&
			(line->state != PERCH_CONTINGENT ||
				line->landed != 0)) {
			latest = begin;
			last = *line;
		}
	}
	free(live);
	if (last.movement != PERCH_ARRIVAL && last.landed == 0)
		return false;

	fetch_needs(self,
		&(struct plan_need){
			PLAN_NEED_RESERVATION, .id = last.reservation},
		1);
	const struct perch_reservation *found =
		plan_find_own(self->facts, &last.reservation);
	if (found != NULL)
		*out = *found;
	return found != NULL;
}
