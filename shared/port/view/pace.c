/* port/view/pace.c -- see pace.h. */
#include "pace.h"

#include "port/core/core.h"

static bool is_within(int64_t since, int64_t ms, int64_t now)
{
	return since != 0 && now - since <= ms;
}

bool pace_is_idle(const struct pace *pace, int64_t now)
{
	return now - pace->stirred_at >= PACE_SETTLE_MS;
}

void pace_stir(struct pace *pace, int64_t now)
{
	if (pace_is_idle(pace, now))
		pace->woke_at = now;
	pace->stirred_at = now;
}

static int64_t clamp(int64_t ms, int64_t most)
{
	if (ms > most)
		return most;
	return ms < PACE_LEAST_MS ? PACE_LEAST_MS : ms;
}

/* The view must last until the next heartbeat is answered, and until a change
 * that this answer names is read: two round trips. */
int64_t pace_interval(
	const struct pace *pace, int64_t delay_ms, bool lacks_feed, int64_t now)
{
	if (pace_is_idle(pace, now))
		return PACE_IDLE_MS;
	if (lacks_feed)
		return PACE_LEAST_MS;
	return clamp(
		CORE_SYNCED_MS - 2 * delay_ms - PACE_MARGIN_MS, PACE_AWAKE_MS);
}

int64_t pace_retry(int64_t interval, int64_t delay_ms)
{
	return clamp(2 * delay_ms, interval);
}

bool pace_excuses(const struct pace *pace, int64_t synced_at, int64_t now)
{
	return is_within(synced_at, PACE_IDLE_MS + CORE_SYNCED_MS, now) &&
	       (pace_is_idle(pace, now) ||
		       is_within(pace->woke_at, CORE_SYNCED_MS, now));
}
