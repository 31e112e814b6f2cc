/* controller/view/pace.c -- see pace.h. */
#include "pace.h"

#include "controller/core/core.h"

/* False also if the clock was set back to a time before `since`. */
static bool is_within(int64_t since, int64_t ms, int64_t now)
{
	return since != 0 && since <= now && now - since <= ms;
}

bool pace_is_idle(const struct pace *pace, int64_t now)
{
	return pace->has_feed && now - pace->stirred_at >= PACE_SETTLE_MS;
}

bool pace_stir(struct pace *pace, int64_t now)
{
	bool was_idle = pace_is_idle(pace, now);

	if (was_idle)
		pace->woke_at = now;
	pace->stirred_at = now;
	return was_idle;
}

bool pace_excuses(const struct pace *pace, int64_t synced_at, int64_t now)
{
	return is_within(synced_at, PACE_IDLE_MS + CORE_SYNCED_MS, now) &&
	       (pace_is_idle(pace, now) ||
		       is_within(pace->woke_at, CORE_SYNCED_MS, now));
}

bool pace_may_begin(const struct pace *pace, int64_t head_ms, int64_t now)
{
	return pace->has_feed && pace->read_ms > 0 &&
	       head_ms + pace->read_ms <= PACE_QUICK_MS &&
	       !is_within(pace->late_at, pace->hold_ms, now);
}

bool pace_may_go_on(const struct pace *pace, int64_t synced_at, int64_t now)
{
	return pace->has_feed &&
	       (is_within(synced_at, PACE_LATE_MS, now) ||
		       is_within(pace->woke_at, PACE_LATE_MS, now));
}

void pace_hold(struct pace *pace, int64_t now)
{
	if (!is_within(pace->late_at, pace->hold_ms + PACE_HOLD_MS_MAX, now))
		pace->hold_ms = PACE_HOLD_MS_MIN;
	else if (2 * pace->hold_ms < PACE_HOLD_MS_MAX)
		pace->hold_ms *= 2;
	else
		pace->hold_ms = PACE_HOLD_MS_MAX;
	pace->late_at = now;
	pace->read_ms = 0;
}
