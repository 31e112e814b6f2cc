/* calls/evaluators.c -- see evaluators.h. */
#include "calls/evaluators.h"

#include <perch/reading.h>
#include <string.h>

#include "client/convert.h"
#include "client/host.h"
#include "clock/clock.h"
#include "po/po.h"

/* An evaluator is usually behind for only a few milliseconds. */
enum { FIRST_PAUSE_MS = 2 };

bool head_ask_time(struct perch_call *call, time_ms *time)
{
	CALL_SCOPE(call);
	struct perch_event event;
	uint64_t request;

	if (!call_await_quickest(call,
		    perch_ask_head(call->client, true, &request), &request,
		    &event))
		return false;
	call_note_height(call, event.head->final_height);
	*time = event.head->time;
	return true;
}

bool perch_read_height(struct perch_call *call, uint64_t *out)
{
	time_ms time;

	if (!head_ask_time(call, &time))
		return false;
	*out = call_memory(call)->final_height;
	return true;
}

/* ---- one try ---- */

bool asking_reject(struct asking *self, const char *what)
{
	return call_fail(self->call, PERCH_UNPROVED, "root",
		N_("the evaluator sent %s; report this to its owner, and use "
		   "another evaluator"),
		what);
}

bool asking_postpone(struct asking *self, const char *why)
{
	return call_fail(self->call, PERCH_NO_ANSWER, "behind",
		N_("the evaluator: %s"), why);
}

bool asking_is_current(struct asking *self, uint64_t height)
{
	return height >= self->least ||
	       call_fail(self->call, PERCH_NO_ANSWER, "behind",
		       N_("the evaluator lacks block %llu"),
		       (unsigned long long)self->least);
}

bool asking_await(struct asking *self, enum perch_err err,
	const uint64_t *request, struct perch_event *event)
{
	/* A proof can need a certificate, which a slow node must not delay. */
	bool has_answer = call_await_quickest(self->call, err, request, event);

	if (event->type == PERCH_EVENT_NONE)
		return false;
	if (event->err == PERCH_ERR_CONFIG)
		return call_fail(self->call, PERCH_INVALID, "config",
			N_("this call needs an evaluator, but the nodes "
			   "advertise none. Add the setting evaluator-key to "
			   "the nodes, or give the client an evaluator, as "
			   "KEY@tcp://host:port"));

	bool has_changed = self->evaluator >= 0 &&
			   self->evaluator != (int)event->evaluator;
	self->evaluator = (int)event->evaluator;
	if (event->err == PERCH_ERR_ROOT)
		return asking_reject(self, event->failure->text);
	if (!has_answer && event->node != PERCH_EVALUATOR)
		return asking_postpone(
			self, "no node has the block that its proof refers to");
	if (has_answer && has_changed)
		return asking_postpone(
			self, "another evaluator has taken over");
	return has_answer;
}

/* ---- one evaluator after another ---- */

/* Other refusals are about the evaluator, such as its alarm. */
static bool refuses_query(const struct perch_error *error)
{
	enum err err = err_from_name(view_text(error->code), ERR_OK);

	return error->kind == PERCH_REFUSED &&
	       (err == ERR_NOT_FOUND || err == ERR_EXISTS ||
		       err == ERR_LENGTH || err == ERR_TIME ||
		       err == ERR_TEXT || err == ERR_ENCODING);
}

static unsigned all_evaluators(const struct perch *client)
{
	return (1U << perch_evaluator_count(client)) - 1;
}

/* Return the evaluators that the client has found to be down. */
static unsigned down_evaluators(const struct perch *client)
{
	struct perch_node_info info;
	unsigned down = 0;

	for (unsigned i = 0; perch_evaluator_at(client, i, &info); i++)
		down |= (unsigned)(info.link != PERCH_UP &&
				   info.err != PERCH_OK)
			<< i;
	return down;
}

/* An endless answer of one evaluator must leave time for the others. */
static bool try_once(struct asking *asking,
	bool (*question)(struct asking *asking, void *context), void *context)
{
	struct perch_call *call = asking->call;
	unsigned count = perch_evaluator_count(call->client);
	time_ms left = call->deadline - clock_monotonic();

	time_ms deadline = call_limit(call, count > 1 ? left / count : left);
	bool is_answered = question(asking, context);
	call->deadline = deadline;
	return is_answered;
}

bool evaluators_ask(struct perch_call *call, uint64_t least,
	bool (*question)(struct asking *asking, void *context), void *context)
{
	struct perch_error refusal = {.kind = PERCH_NO_ERROR};
	unsigned asked = 0, dropped = 0; /* one bit for each evaluator */

	for (time_ms pause = FIRST_PAUSE_MS;; pause *= 2) {
		struct asking asking = {call, least, -1};

		if (try_once(&asking, question, context))
			return true;
		enum perch_error_kind kind = call->error.kind;
		if (kind != PERCH_NO_ANSWER && kind != PERCH_UNPROVED &&
			kind != PERCH_REFUSED)
			return false;
		if (kind != PERCH_NO_ANSWER && asking.evaluator < 0)
			return false;

		unsigned bit =
			asking.evaluator < 0 ? 0 : 1U << asking.evaluator;
		unsigned all = all_evaluators(call->client);
		asked |= bit;
		dropped |= kind != PERCH_NO_ANSWER ? bit : 0;
		if (refuses_query(&call->error))
			refusal = call->error;

		bool has_refusal = refusal.kind != PERCH_NO_ERROR;
		if ((dropped != 0 && dropped == all) || call_is_late(call) ||
			(has_refusal &&
				(asked | down_evaluators(call->client)) ==
					all)) {
			if (has_refusal)
				call->error = refusal;
			return false;
		}

		if (asking.evaluator >= 0)
			perch_leave_evaluator(call->client,
				(unsigned)asking.evaluator, dropped);
		pause = pause < CALL_PAUSE_MS ? pause : CALL_PAUSE_MS;
		if (!call_pause(call, pause))
			return false;
	}
}
