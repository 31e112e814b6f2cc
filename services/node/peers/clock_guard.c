/* node/peers/clock_guard.c -- see clock_guard.h. */
#include "clock_guard.h"

void clock_guard_start(
	struct clock_guard *guard, time_ms block_time, time_ms uptime)
{
	guard->difference_max = block_time + CLOCK_REST_MS - uptime;
}

bool clock_guard_confirms(struct clock_guard *guard, time_ms uptime,
	time_ms wall, bool (*is_synchronised)(void))
{
	time_ms difference = wall - uptime;
	if (guard->difference_max != 0 && difference > guard->difference_max &&
		!is_synchronised()) {
		if (guard->since == 0)
			guard->since = uptime;
		if (uptime - guard->since < CLOCK_WAIT_MS)
			return false;
	}
	guard->since = 0;
	guard->difference_max = difference + CLOCK_JUMP_MS;
	return true;
}
