/* calls/fetch_proofs.c -- proves the fetched reservations, and starts again
 * after a false response. See fetch.h. */
#include "calls/fetch.h"

#include "calls/pipeline.h"
#include "calls/schedule.h"
#include "plan/grow.h"
#include "po/po.h"

enum { TRIES_MAX = 8 };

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

/* Add the company's records in self->window. False: the port has other times
 * than the evaluator has listed. */
static bool add_proved(struct fetcher *self, struct fetched_port *at)
{
	const struct perch_schedule *window = &self->window;

	self->proof = (struct fetch_source){
		true, window->proof.height, window->evaluator};
	if (!has_same_times(&at->port.record, &window->proof.port))
		return false;

	for (size_t i = 0; i < window->count; i++) {
		const struct perch_reservation *r = &window->reservations[i];

		if (!company_has_key(self->company, &r->operator_key))
			continue;
		plan_add_proved(self->facts, r, &window->proof.port);
		if (fetch_hourly(r, false) > at->hourly)
			at->hourly = fetch_hourly(r, false);
		if (fetch_hourly(r, true) > at->alternate_hourly)
			at->alternate_hourly = fetch_hourly(r, true);
	}
	return true;
}

static bool prove_window(
	struct fetcher *self, const char *port, struct period time)
{
	struct fetched_port *at = fetch_port(self, port);

	if (at == NULL)
		return !self->has_failed && fetch_reject(self);
	if (schedule_ask_window(self->call, self->head.final_height, port,
		    time.from, time.until, &self->window))
		return add_proved(self, at) || fetch_reject(self);

	/* The evaluator has listed a reservation at this port and time. So if
	 * the port is unknown, or the query is invalid, the evaluator has
	 * invented that reservation. */
	self->proof.is_known = false;
	return (self->call->error.kind == PERCH_INVALID ||
		       call_is_refused(self->call, "not_found")) &&
	       fetch_reject(self);
}

/* ---- many proofs ---- */

/* A proof shows the day before its window anyway. So one proof serves all legs
 * of a day at a port. */
struct port_day {
	struct fetched_port *port; /* NULL: there is no such port */
	struct period time;
	const struct plan_window *first, *end; /* the reservations to prove */
};

struct proving {
	struct fetcher *fetcher;
	struct port_day *days;
};

static int by_port(const void *first, const void *second)
{
	const struct plan_window *a = first, *b = second;
	int order = strcmp(a->port, b->port);

	return order != 0 ? order
			  : (a->start > b->start) - (a->start < b->start);
}

static size_t list_days(
	struct proving *self, struct plan_window *windows, size_t count)
{
	struct port_day *day = NULL;
	size_t day_count = 0;

	if (count > 1)
		qsort(windows, count, sizeof(*windows), by_port);
	for (const struct plan_window *at = windows; at != windows + count;
		at++) {
		if (day == NULL || strcmp(at->port, day->first->port) != 0 ||
			at->start >= day->time.from + LOCAL_DAY_MS) {
			day = APPEND(self->days, day_count);
			*day = (struct port_day){
				fetch_port(self->fetcher, at->port),
				{at->start}, at};
		}
		day->time.until = at->start + 1;
		day->end = at + 1;
	}
	return day_count;
}

static bool is_proved(const struct fetcher *self, const struct port_day *day)
{
	for (const struct plan_window *at = day->first; at < day->end; at++) {
		if (!plan_has_proved(self->facts, &at->id))
			return false;
	}
	return true;
}

static enum perch_err on_ask(
	void *context, size_t index, struct pipeline_query *out)
{
	const struct proving *self = context;
	const struct port_day *day = &self->days[index];

	out->response_bytes = PIPELINE_PROOF_BYTES;
	if (day->port != NULL)
		(void)perch_prove_window(self->fetcher->call->client,
			day->first->port, day->time.from, day->time.until,
			&out->request);
	return PERCH_OK;
}

static bool on_proof(
	void *context, size_t index, const struct perch_event *event)
{
	const struct proving *self = context;
	const struct port_day *day = &self->days[index];
	struct fetcher *fetcher = self->fetcher;
	struct asking asking = {fetcher->call, fetcher->head.final_height,
		(int)event->evaluator};

	if (event->failure == NULL &&
		schedule_take_window(&asking, day->first->port, day->time.from,
			day->time.until, event->window, &fetcher->window))
		(void)add_proved(fetcher, day->port);
	return true;
}

/* The pipeline takes only the proofs that are valid and fit into one response.
 * prove_window reads the pages of the others, or tries another evaluator. It
 * also avoids slow nodes, which matters most for a single flight. */
bool fetch_proofs(
	struct fetcher *self, struct plan_window *windows, size_t count)
{
	struct proving proving = {self};
	size_t day_count = list_days(&proving, windows, count);
	bool goes_on =
		day_count <= 2 ||
		pipeline_run(self->call, &(struct pipeline){day_count, on_ask,
						 on_proof, &proving});

	for (size_t i = 0; goes_on && i < day_count; i++) {
		const struct port_day *day = &proving.days[i];

		goes_on = is_proved(self, day) ||
			  (prove_window(self, day->first->port, day->time) &&
				  (is_proved(self, day) || fetch_reject(self)));
	}
	free(proving.days);
	return goes_on;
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

bool fetch_retry(struct fetcher *self)
{
	struct perch_call *call = self->call;
	CALL_SCOPE(call);
	const struct fetch_source list = self->list, proof = self->proof;
	struct perch_node_info other;

	if (proof.is_known && proof.height > list.height)
		call_fail(call, PERCH_NO_ANSWER, "busy",
			N_("the list of reservations changed while it was "
			   "being verified; try again"));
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
	fetch_restart(self);
	return true;
}
