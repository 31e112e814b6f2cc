/* notify/attempts.h -- which message to send next, when, and in which
 * form.
 *
 * Pure; times are monotonic. No message is given up, because a refusal looks
 * like an outage of the receiver. Only the delivery of a later message shows
 * the difference. So when the oldest message has failed for some time, each of
 * its failures is followed by an attempt with a later message. If that one is
 * delivered, all messages before it are "late": they are retried separately,
 * and block nothing. During an outage, each round begins with the oldest
 * message, so the order is normally kept.
 *
 * A spam filter may refuse the words of another party. So after some failures,
 * the bare form of a message follows each failure of the full form at once.
 */
#ifndef PERCH_NOTIFY_ATTEMPTS_H
#define PERCH_NOTIFY_ATTEMPTS_H

#include "base/view.h"

enum {
	ATTEMPTS_PAUSE_MS = 250, /* the first pause; each later one doubles */
	ATTEMPTS_PAUSE_MS_MAX = 30000,
	ATTEMPTS_BEFORE_BARE = 3,
	ATTEMPTS_PATIENCE_MS = 10000, /* until a message can be overtaken */
	ATTEMPTS_TIMEOUT_MS = 60000,  /* of an attempt */
};

enum attempt_kind {
	ATTEMPT_IN_ORDER,   /* the message after the newest delivered one */
	ATTEMPT_OVERTAKING, /* a message after that one */
	ATTEMPT_LATE,       /* a message before the newest delivered one */
};

struct attempt {
	uint64_t sequence;
	enum attempt_kind kind;
	bool is_bare;
	time_ms began;
};

/* All zeros: send the full form now. */
struct backoff {
	unsigned failures; /* counts only the full form */
	bool is_bare;      /* the form of the next attempt */
	time_ms due;
};

/* Zero this struct. */
struct attempts {
	struct backoff in_order, late;
	time_ms failing_since, failed_at; /* if in_order has failures */
	uint64_t tried;     /* the highest sequence that has failed */
	uint64_t late_from; /* the next late message is not below this one */
	uint64_t overtaker; /* the last sequence that was chosen to overtake */
	bool is_overtaker_due, is_overtaker_bare;
};

/* The messages that wait: those in (delivered, written], and the late ones. */
struct backlog {
	uint64_t delivered, written;
	/* The first late message from `late_from` on, or else the first of all;
	 * 0: there is none. It is read only if `late.due` has come. */
	uint64_t late;
};

/* Choose the attempt that begins now. False: none is due. */
bool attempts_next(struct attempts *attempts, struct attempt *out,
	const struct backlog *backlog, time_ms now);
/* Return how long a running attempt may take. A message that has failed for
 * some time gets less time while a new message waits. */
time_ms attempts_timeout(const struct attempts *attempts,
	const struct attempt *attempt, const struct backlog *backlog);
/* Record that an attempt has removed its message. `backlog` still has it. */
void attempts_succeed(struct attempts *attempts, const struct attempt *attempt,
	const struct backlog *backlog);
/* Record a failure. `has_bare`: the bare form differs from the full one. */
void attempts_fail(struct attempts *attempts, const struct attempt *attempt,
	const struct backlog *backlog, bool has_bare, time_ms now);

#endif
