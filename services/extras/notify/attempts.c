/* notify/attempts.c -- see attempts.h. */
#include "attempts.h"

static void back_off(struct backoff *backoff, bool has_bare, time_ms now)
{
	time_ms pause = ATTEMPTS_PAUSE_MS;

	backoff->failures += !backoff->is_bare;
	backoff->is_bare = has_bare && !backoff->is_bare &&
			   backoff->failures >= ATTEMPTS_BEFORE_BARE;
	for (unsigned i = 1;
		i < backoff->failures && pause < ATTEMPTS_PAUSE_MS_MAX; i++)
		pause *= 2;
	if (pause > ATTEMPTS_PAUSE_MS_MAX)
		pause = ATTEMPTS_PAUSE_MS_MAX;
	backoff->due = backoff->is_bare ? now : now + pause;
}

static bool may_overtake(const struct attempts *attempts, time_ms now)
{
	return attempts->in_order.failures > 0 &&
	       now - attempts->failing_since >= ATTEMPTS_PATIENCE_MS;
}

static bool has_untried(
	const struct attempts *attempts, const struct backlog *backlog)
{
	return backlog->written > attempts->tried &&
	       backlog->written > backlog->delivered;
}

bool attempts_next(struct attempts *attempts, struct attempt *out,
	const struct backlog *backlog, time_ms now)
{
	/* A new message does not wait for the end of a long pause. */
	bool is_urgent = may_overtake(attempts, now) &&
			 has_untried(attempts, backlog) &&
			 now - attempts->failed_at >= ATTEMPTS_PAUSE_MS;

	if (now >= attempts->late.due && backlog->late == 0)
		attempts->late.due = INT64_MAX;

	if (attempts->is_overtaker_due)
		*out = (struct attempt){attempts->overtaker, ATTEMPT_OVERTAKING,
			attempts->is_overtaker_bare, now};
	else if (now >= attempts->late.due)
		*out = (struct attempt){backlog->late, ATTEMPT_LATE,
			attempts->late.is_bare, now};
	else if (backlog->delivered < backlog->written &&
		 (now >= attempts->in_order.due || is_urgent))
		*out = (struct attempt){backlog->delivered + 1,
			ATTEMPT_IN_ORDER, attempts->in_order.is_bare, now};
	else
		return false;
	return true;
}

time_ms attempts_timeout(const struct attempts *attempts,
	const struct attempt *attempt, const struct backlog *backlog)
{
	bool is_stuck = attempt->kind == ATTEMPT_LATE ||
			(attempt->sequence <= attempts->tried &&
				may_overtake(attempts, attempt->began));

	return is_stuck && has_untried(attempts, backlog) ? ATTEMPTS_PATIENCE_MS
							  : ATTEMPTS_TIMEOUT_MS;
}

void attempts_succeed(struct attempts *attempts, const struct attempt *attempt,
	const struct backlog *backlog)
{
	if (attempt->kind != ATTEMPT_LATE) {
		attempts->in_order = (struct backoff){};
		attempts->is_overtaker_due = false;
		attempts->is_overtaker_bare = false;
	}

	/* The receiver works, so it may take the late messages, too. */
	if (attempt->kind != ATTEMPT_IN_ORDER) {
		attempts->late = (struct backoff){};
		attempts->late_from = attempt->kind == ATTEMPT_LATE
					      ? attempt->sequence + 1
					      : backlog->delivered + 1;
	}
}

/* Each message gets its first attempt in order. Then all take turns. */
static uint64_t next_overtaker(const struct attempts *attempts,
	const struct backlog *backlog, uint64_t oldest)
{
	uint64_t last = has_untried(attempts, backlog) ? attempts->tried
						       : attempts->overtaker;

	return (last > oldest && last < backlog->written ? last : oldest) + 1;
}

void attempts_fail(struct attempts *attempts, const struct attempt *attempt,
	const struct backlog *backlog, bool has_bare, time_ms now)
{
	if (attempt->kind == ATTEMPT_LATE) {
		back_off(&attempts->late, has_bare, now);
		attempts->late_from =
			attempt->sequence + !attempts->late.is_bare;
		return;
	}

	attempts->failed_at = now;
	if (attempt->sequence > attempts->tried)
		attempts->tried = attempt->sequence;
	if (attempt->kind == ATTEMPT_OVERTAKING) {
		attempts->is_overtaker_bare = has_bare && !attempt->is_bare;
		attempts->is_overtaker_due = attempts->is_overtaker_bare;
		return;
	}

	if (attempts->in_order.failures == 0)
		attempts->failing_since = attempt->began;
	back_off(&attempts->in_order, has_bare, now);
	if (!attempts->in_order.is_bare && may_overtake(attempts, now) &&
		attempt->sequence < backlog->written) {
		attempts->overtaker =
			next_overtaker(attempts, backlog, attempt->sequence);
		attempts->is_overtaker_due = true;
	}
}
