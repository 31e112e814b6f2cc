/* client/call.h -- the parts from which a complete call is written. This header
 * is not installed.
 *
 * A complete call is sequential code. It opens a scope, sends requests with the
 * functions of perch/client.h, and awaits their answers:
 *
 *	CALL_SCOPE(call);
 *	return call_await(call, perch_ask_head(call->client, true, &request),
 *		&request, &event);
 *
 * An event is valid until the call waits again, or its scope ends. Each
 * function that returns false has set call->error.
 */
#ifndef PERCH_CLIENT_CALL_H
#define PERCH_CLIENT_CALL_H

#include "client/turns.h"

enum { CALL_DEFAULT_MS = 60000, CALL_PAUSE_MS = 100 };

/* Take the client's turn, and start the time limit, until the end of the block.
 * Open requests end with it. Inside another scope, this does nothing. */
#define CALL_SCOPE(call)                                                       \
	[[gnu::cleanup(call_leave)]] struct perch_turn call_scope = {0};       \
	call_enter(call, &call_scope)
void call_enter(struct perch_call *call, struct perch_turn *scope);
void call_leave(struct perch_turn *scope);

/* ---- time ---- */

/* Start the time limit again, for a call of many steps. */
void call_renew(struct perch_call *call);
/* Leave the call this much time at most. Return the former deadline, which the
 * caller assigns to call->deadline afterwards. */
time_ms call_limit(struct perch_call *call, time_ms limit_ms);
bool call_is_late(const struct perch_call *call);
/* False if the call is interrupted. */
bool call_may_go_on(struct perch_call *call);
/* Wait, and serve the other calls meanwhile. False: interrupted. */
bool call_pause(struct perch_call *call, time_ms pause_ms);
/* After a failed try: pause for CALL_PAUSE_MS, and return true if there is time
 * for another one. Otherwise the error stays, or is PERCH_INTERRUPTED. */
bool call_may_retry(struct perch_call *call);

/* ---- requests ---- */

/* Wait for the answer to a request that has returned `err`. False: the request
 * has failed, and `event` has that failure, if any. */
bool call_await(struct perch_call *call, enum perch_err err,
	const uint64_t *request, struct perch_event *event);
/* The same for a short exchange that a slow node must not delay. If the answer
 * is late, one more node gets the request. */
bool call_await_quickest(struct perch_call *call, enum perch_err err,
	const uint64_t *request, struct perch_event *event);
/* Wait for the answer to any request of this call, until a monotonic time.
 * False also if that time has come, which sets no error. */
bool call_next(
	struct perch_call *call, struct perch_event *event, time_ms until);
/* The same for any event, also that of a stream. No other call may be using the
 * client. */
bool call_next_news(
	struct perch_call *call, struct perch_event *event, time_ms until);
/* Let the client's calls wait with this function in place of perch_next; NULL:
 * with perch_next. It may send requests of its own, which belong to no call,
 * and take their events. It must not make a complete call. */
void call_wait_with(struct perch *client,
	bool (*next)(
		void *context, struct perch_event *event, int64_t timeout_ms),
	void *context);

/* What the calls of one client share. Use `pager` only inside a scope. */
struct call_memory {
	_Atomic uint64_t final_height; /* the highest that a call has seen */
	/* The call that reads a timetable's pages, or NULL: see schedule.c. */
	const struct perch_call *pager;
	/* If the nodes do not admit the key, a call keeps trying and ends with
	 * PERCH_NO_ANSWER, because the key may be enrolled meanwhile. */
	bool awaits_enrolment;
	/* New queries are sent together when the client next waits. */
	bool holds_queries;
};
struct call_memory *call_memory(const struct perch_call *call);
void call_note_height(struct perch_call *call, uint64_t height);

/* ---- errors; these return false ---- */

/* Set the error. If `format` has a translation, so does the error. */
[[gnu::format(printf, 4, 5)]] bool call_fail(struct perch_call *call,
	enum perch_error_kind kind, const char *code, const char *format, ...);
/* Fail with the error of a function that sends a request, or adds an operation
 * to a transaction. */
bool call_fail_with(struct perch_call *call, enum perch_err err);
/* Fail with the failure that an event reports. */
bool call_fail_as(struct perch_call *call, const struct perch_event *event);

/* True if the last error is a refusal with this code. */
bool call_is_refused(const struct perch_call *call, const char *code);

#endif
