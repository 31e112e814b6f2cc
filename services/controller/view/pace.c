/* controller/view/pace.c -- see pace.h. */
#include "pace.h"

#include "controller/core/core.h"

static bool is_within(int64_t since, int64_t ms, int64_t now)
{
	return since != 0 && now - since <= ms;
}

bool pace_is_idle(const struct pace *pace, int64_t now)
{
	return now - pace->stirred_at >= PACE_SETTLE_MS;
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
