/* calls/schedule.c -- see schedule.h.
 *
 * A long list comes in pages, from a copy that the evaluator has made for the
 * last proof on the connection. Another call's proof replaces that copy. So one
 * call at a time reads pages, and the other calls delay their proofs for it.
 */
#include "calls/schedule.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/history.h"
#include "clock/clock.h"
#include "po/po.h"

enum {
	PAGER_POLL_MS = 5,
	/* A long download delays a read of one page by this much at most. */
	PAGER_WAIT_MS = 1000,
};

/* ---- the list ---- */

void perch_schedule_free(struct perch_schedule *schedule)
{
	free(schedule->reservations);
	schedule->reservations = NULL;
	schedule->count = schedule->capacity = 0;
	schedule->is_whole = false;
}

static void append(struct perch_schedule *self,
	const struct perch_reservation *reservation)
{
	if (self->count == self->capacity) {
		self->capacity = 2 * self->capacity + 16;
		self->reservations = realloc(self->reservations,
			self->capacity * sizeof(*reservation));
		CHECK(self->reservations != NULL);
	}
	self->reservations[self->count++] = *reservation;
}

/* True if a page repeats this reservation: the list has it, or a later one. */
static bool is_repeated(
	const struct perch_schedule *self, const struct perch_reservation *next)
{
	for (size_t i = self->count; i-- > 0;) {
		const struct perch_reservation *other = &self->reservations[i];

		if (next->start > other->start)
			return false;
		if (next->start < other->start ||
			memcmp(&next->id, &other->id, sizeof(next->id)) == 0)
			return true;
	}
	return false;
}

static int compare(const void *first, const void *second)
{
	const struct perch_reservation *a = first, *b = second;

	if (a->start != b->start)
		return a->start < b->start ? -1 : 1;
	return memcmp(&a->id, &b->id, sizeof(a->id));
}

static void sort(struct perch_schedule *self)
{
	if (self->count > 1)
		qsort(self->reservations, self->count,
			sizeof(*self->reservations), compare);
}

const struct perch_pad *perch_schedule_pad(
	const struct perch_schedule *schedule, const char *name)
{
	return port_pad_named(&schedule->proof.port, name);
}

const struct perch_reservation *perch_schedule_find(
	const struct perch_schedule *schedule, const struct perch_id *id)
{
	for (size_t i = 0; i < schedule->count; i++) {
		if (memcmp(&schedule->reservations[i].id, id, sizeof(*id)) == 0)
			return &schedule->reservations[i];
	}
	return NULL;
}

bool perch_schedule_is_free(const struct perch_schedule *schedule,
	const struct perch_pad *pad, int64_t start, int64_t end)
{
	int64_t gap = schedule->proof.port.before + schedule->proof.port.after;

	if (!pad->open || perch_pad_closure(pad, start, end) != NULL)
		return false;

	for (size_t i = 0; i < schedule->count; i++) {
		const struct perch_reservation *other =
			&schedule->reservations[i];

		if (other->start >= end + gap || start >= other->end + gap)
			continue;
		const struct perch_pad *taken =
			perch_schedule_pad(schedule, other->pad);
		if (taken != NULL && strcmp(taken->group, pad->group) == 0)
			return false;
	}
	return true;
}

/* ---- pages ---- */

static bool await_pager(struct perch_call *call, time_ms limit_ms)
{
	time_ms until = clock_monotonic() + limit_ms;

	while (call_memory(call)->pager != NULL && clock_monotonic() < until) {
		if (!call_pause(call, PAGER_POLL_MS))
			return false;
	}
	return true;
}

static bool read_page(struct asking *asking, struct perch_schedule *out,
	size_t wanted, bool *more)
{
	size_t before = out->count;
	int64_t from = before == 0 ? 0 : out->reservations[before - 1].start;
	struct perch_event event;
	uint64_t request;

	if (call_is_late(asking->call))
		return asking_postpone(asking, "the download of its timetable "
					       "has not finished in time");
	if (!asking_await(asking,
		    perch_timetable(asking->call->client, out->proof.port.name,
			    from, &request),
		    &request, &event))
		return false;

	const struct perch_timetable *page = event.timetable;
	if (page->as_of.height != out->proof.height)
		return asking_postpone(asking, "its timetable and its proof "
					       "are from different blocks");
	for (size_t i = 0; i < page->reservations_count && out->count < wanted;
		i++) {
		if (!is_repeated(out, &page->reservations[i]))
			append(out, &page->reservations[i]);
	}
	*more = page->more && out->count > before;
	return true;
}

/* Continue the list until it has `wanted` reservations, or the port has no
 * more. */
static bool read_pages(
	struct asking *asking, struct perch_schedule *out, size_t wanted)
{
	struct perch_call *call = asking->call;
	bool is_read = true, more = true;

	if (out->count >= wanted)
		return true;
	if (!await_pager(call, call->deadline - clock_monotonic()))
		return false;

	call_memory(call)->pager = call;
	while (is_read && more && out->count < wanted)
		is_read = read_page(asking, out, wanted, &more);
	call_memory(call)->pager = NULL;
	return is_read;
}

/* ---- proofs ---- */

/* Ask for a port without a proof. `out` is NULL if there is none. */
static bool find_port(
	struct asking *asking, const char *name, const struct perch_port **out)
{
	struct perch_event event;
	uint64_t request;

	if (!asking_await(asking,
		    perch_ports_after(asking->call->client, name, 0, &request),
		    &request, &event) ||
		!asking_is_current(asking, event.ports->as_of.height))
		return false;

	*out = NULL;
	for (size_t i = 0; i < event.ports->ports_count; i++) {
		if (strcmp(event.ports->ports[i].name, name) == 0)
			*out = &event.ports->ports[i];
	}
	return true;
}

/* An evaluator that is behind lacks new ports, and at first all of them. */
static bool explain_refusal(struct asking *asking, const char *name)
{
	struct perch_error refusal = asking->call->error;
	const struct perch_port *port;

	if (refusal.kind != PERCH_REFUSED || !find_port(asking, name, &port))
		return false;
	if (port != NULL)
		return asking_postpone(
			asking, "it has no proof of this port yet");
	asking->call->error = refusal;
	return false;
}

/* No block can prove the state of the genesis, which has no reservations. */
static bool read_genesis(
	struct asking *asking, const char *name, struct perch_schedule *out)
{
	const struct perch_port *port;

	if (!find_port(asking, name, &port))
		return false;
	if (port == NULL)
		return call_fail(asking->call, PERCH_REFUSED, "not_found",
			N_("there is no port %s; check its name"), name);

	out->proof = (struct perch_proof){.port = *port};
	out->count = 0;
	out->is_whole = false;
	return true;
}

static bool take_proof(struct asking *asking, const char *name,
	const struct perch_proof *proof, struct perch_schedule *out)
{
	if (strcmp(proof->port.name, name) != 0)
		return asking_reject(asking, "the proof of another port");
	if (!asking_is_current(asking, proof->height))
		return false;

	call_note_height(asking->call, proof->height);
	out->proof = *proof;
	out->evaluator = (unsigned)asking->evaluator;
	return true;
}

static bool finish(
	struct asking *asking, struct perch_schedule *out, enum perch_err check)
{
	if (check != PERCH_OK)
		return asking_reject(
			asking, "reservations that do not match their proof");
	sort(out);
	return true;
}

/* The proof's tree is large, and must outlast the queries for pages. */
static bool finish_long_window(struct asking *asking,
	const struct perch_window *window, int64_t start, int64_t end,
	struct perch_schedule *out)
{
	struct perch_window *kept = malloc(sizeof(*kept));

	CHECK(kept != NULL);
	*kept = *window;
	size_t wanted =
		kept->shown < PERCH_PROOF_MAX ? kept->shown : PERCH_PROOF_MAX;
	bool is_proved =
		read_pages(asking, out, wanted) &&
		finish(asking, out,
			perch_window_check(kept, out->proof.port.name, start,
				end, out->reservations, out->count));
	free(kept);
	return is_proved;
}

static bool needs_pages(const struct perch_window *window)
{
	return window->count > 0 && window->count < window->shown;
}

static bool take_window(struct asking *asking, const char *port, int64_t start,
	int64_t end, const struct perch_window *window,
	struct perch_schedule *out)
{
	if (!take_proof(asking, port, &window->proof, out))
		return false;
	out->is_whole = false;
	out->count = 0;
	for (size_t i = 0; i < window->count; i++)
		append(out, &window->reservations[i]);

	if (needs_pages(window))
		return finish_long_window(asking, window, start, end, out);
	return finish(asking, out,
		perch_window_check(window, port, start, end, out->reservations,
			out->count));
}

bool schedule_take_window(struct asking *asking, const char *port,
	int64_t start, int64_t end, const struct perch_window *window,
	struct perch_schedule *out)
{
	return !needs_pages(window) &&
	       take_window(asking, port, start, end, window, out);
}

bool schedule_read_window(struct asking *asking, const char *port,
	int64_t start, int64_t end, struct perch_schedule *out)
{
	struct perch_call *call = asking->call;
	struct perch_event event;
	uint64_t request;

	if (asking->least == 0)
		return read_genesis(asking, port, out);
	if (!await_pager(call, PAGER_WAIT_MS))
		return false;
	if (!asking_await(asking,
		    perch_prove_window(
			    call->client, port, start, end, &request),
		    &request, &event))
		return explain_refusal(asking, port);
	return take_window(asking, port, start, end, event.window, out);
}

bool schedule_read_port(
	struct asking *asking, const char *port, struct perch_schedule *out)
{
	struct perch_call *call = asking->call;
	struct perch_event event;
	uint64_t request;

	if (asking->least == 0)
		return read_genesis(asking, port, out);
	if (!await_pager(call, PAGER_WAIT_MS))
		return false;

	/* With a known list, the evaluator copies its timetable only if that
	 * has changed. */
	bool is_known =
		out->is_whole && strcmp(out->proof.port.name, port) == 0;
	struct perch_live known = out->proof.live;
	enum perch_err err =
		is_known ? perch_prove_first(
				   call->client, port, 0, &known.hash, &request)
			 : perch_prove_port(call->client, port, &request);
	if (!asking_await(asking, err, &request, &event))
		return explain_refusal(asking, port);
	if (!take_proof(asking, port, event.proof, out))
		return false;
	if (is_known && memcmp(&known, &out->proof.live, sizeof(known)) == 0)
		return true;

	out->is_whole = false;
	if (is_known)
		return schedule_read_port(asking, port, out);
	out->count = 0;
	out->is_whole = read_pages(asking, out, PERCH_PROOF_MAX) &&
			finish(asking, out,
				perch_proof_check(&out->proof,
					out->reservations, out->count));
	return out->is_whole;
}

/* ---- the complete calls ---- */

struct port_query {
	const char *port;
	int64_t start, end; /* 0 and 0: the whole port */
	struct perch_schedule *out;
};

static bool read_schedule(struct asking *asking, void *context)
{
	const struct port_query *query = context;

	return query->end == 0
		       ? schedule_read_port(asking, query->port, query->out)
		       : schedule_read_window(asking, query->port, query->start,
				 query->end, query->out);
}

static bool ask_schedule(struct perch_call *call, struct port_query query)
{
	CALL_SCOPE(call);
	uint64_t least;

	return perch_read_height(call, &least) &&
	       evaluators_ask(call, least, read_schedule, &query);
}

bool schedule_ask_window(struct perch_call *call, uint64_t least,
	const char *port, int64_t start, int64_t end,
	struct perch_schedule *out)
{
	CALL_SCOPE(call);

	/* Only a block has a proof. */
	return evaluators_ask(call, least > 0 ? least : 1, read_schedule,
		&(struct port_query){port, start, end, out});
}

bool perch_read_window(struct perch_call *call, const char *port, int64_t start,
	int64_t end, struct perch_schedule *out)
{
	if (start < 0 || end <= start)
		return call_fail(call, PERCH_INVALID, "time",
			"the end is not after the start; give a later end");
	return ask_schedule(call, (struct port_query){port, start, end, out});
}

bool perch_read_port(
	struct perch_call *call, const char *port, struct perch_schedule *out)
{
	return ask_schedule(call, (struct port_query){port, 0, 0, out});
}
