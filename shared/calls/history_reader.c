/* calls/history_reader.c -- see history_reader.h. */
#include "calls/history_reader.h"

#include "client/call.h"
#include "po/po.h"

enum { STEP_MS = 5 };

/* Read the page after the cursor. */
static bool read_page(struct perch_call *call, struct history_reader *history)
{
	CALL_SCOPE(call);
	struct history_cursor *cursor = &history->cursor;
	struct perch_event *event = &history->event;
	uint64_t request;

	history->next = 0;
	do {
		if (!call_await(call,
			    perch_history(call->client, history->reservation,
				    history->wallet, history->port,
				    cursor->after, &request),
			    &request, event))
			return false;
	} while (!history_begin_page(cursor, event->evaluator));

	history->since = event->history->since;
	return true;
}

const struct perch_transition *history_reader_next(
	struct perch_call *call, struct history_reader *history)
{
	const struct perch_event *event = &history->event;
	const struct perch_transition *transition;

	do {
		bool needs_page =
			!history_is_answered(history) ||
			(history->next == event->history->transitions_count &&
				event->history->more);

		if ((needs_page && !read_page(call, history)) ||
			history->next == event->history->transitions_count)
			return NULL;
		transition = &event->history->transitions[history->next++];
	} while (!history_advance(&history->cursor, transition));
	return transition;
}

bool history_await_height(struct perch_call *call, uint64_t height)
{
	static const struct perch_id none;
	CALL_SCOPE(call);

	do {
		struct history_reader history = {.reservation = &none};

		if (!read_page(call, &history))
			return false;
		if (history.event.history->as_of.height >= height)
			return true;
		if (!call_pause(call, STEP_MS))
			return false;
	} while (!call_is_late(call));

	return call_fail(call, PERCH_NO_ANSWER, "behind",
		N_("the evaluator lacks block %llu"),
		(unsigned long long)height);
}

bool history_catch_up(struct perch_call *call, struct reported_head *head)
{
	CALL_SCOPE(call);
	struct perch_event event;
	uint64_t request;

	if (!call_await(call, perch_ask_head(call->client, false, &request),
		    &request, &event))
		return false;
	*head = (struct reported_head){
		(size_t)event.node, event.head->final_height};

	call_renew(call);
	return head->final_height == 0 ||
	       history_await_height(call, head->final_height);
}
