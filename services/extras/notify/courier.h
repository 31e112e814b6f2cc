/* notify/courier.h -- hands the messages to their receiver, one at a
 * time, as attempts.h decides.
 *
 * Each attempt is a process: the user's program, or curl for a webhook. So a
 * slow receiver never holds up the blocks, and Perch has no HTTP client of its
 * own here.
 */
#ifndef PERCH_NOTIFY_COURIER_H
#define PERCH_NOTIFY_COURIER_H

#include "outbox.h"
#include "attempts.h"
#include "service/child.h"

enum { COURIER_POLL_MS = 10 };

/* Zero this struct, and set the members of its first paragraph. Without a
 * program and a webhook, the messages go to the standard output. */
struct courier {
	const char *program, *webhook;
	const char *settings; /* as for child_start */
	const char *skipped;  /* the id of a message to drop, or NULL */
	bool is_json, is_japanese;

	struct attempts attempts;
	struct attempt attempt;
	struct outbox_message message; /* `bytes` is NULL if there is none */
	struct child child;
	char *input; /* owned; for the child */
	size_t input_size, input_sent;
	char output[256]; /* the start of the child's output */
	size_t output_size;
};

/* Begin, continue or end an attempt. Call outbox_write afterwards. Return when
 * to call again, or INT64_MAX if nothing is due: then call every
 * ATTEMPTS_PAUSE_MS. Times are monotonic. */
time_ms courier_work(
	struct courier *courier, struct outbox *outbox, time_ms now);
/* End a running attempt. Its message stays in the outbox. */
void courier_stop(struct courier *courier);

#endif
