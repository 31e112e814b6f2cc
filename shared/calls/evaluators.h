/* calls/evaluators.h -- puts a question to one evaluator after another.
 *
 * A question is a function that sends some queries, and checks their answers.
 * All answers of one try come from one evaluator. The question's error decides
 * what follows:
 *
 *	PERCH_NO_ANSWER  it is silent or behind: try again, until the deadline
 *	PERCH_UNPROVED   it has answered falsely: try the others only
 *	PERCH_REFUSED    try the others only
 *	any other        the call fails at once
 */
#ifndef PERCH_CALLS_EVALUATORS_H
#define PERCH_CALLS_EVALUATORS_H

#include "client/call.h"

/* Read the time of the newest block, and note the final height, which an
 * evaluator's answers must reach. This opens its own scope. */
bool head_ask_time(struct perch_call *call, time_ms *time);

/* One try of a question. */
struct asking {
	struct perch_call *call;
	uint64_t least; /* an answer from an older block is outdated */
	int evaluator;  /* the one that has answered so far; -1: none */
};

/* Return the result of the first try that succeeds. A refusal of the query
 * itself, such as "not_found", has no proof. So it counts only when each
 * evaluator has had its turn. Call this inside a scope. */
bool evaluators_ask(struct perch_call *call, uint64_t least,
	bool (*question)(struct asking *asking, void *context), void *context);

/* Like call_await, for a query to the evaluator. */
bool asking_await(struct asking *self, enum perch_err err,
	const uint64_t *request, struct perch_event *event);
/* True if an answer from this block is new enough. */
bool asking_is_current(struct asking *self, uint64_t height);
/* Fail because the evaluator has sent `what`, such as "a false proof". */
bool asking_reject(struct asking *self, const char *what);
/* Fail for a reason that may pass, so that the question is put again. */
bool asking_postpone(struct asking *self, const char *why);

#endif
