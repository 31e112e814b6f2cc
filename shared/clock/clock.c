/* clock/clock.c -- the time, from the kernel. These calls cannot fail, so a
 * failure means a broken machine and stops the process.
 */
#include "clock/clock.h"

#include <time.h>

#include "base/check.h"
#include "os/platform.h"

static uint64_t read_us(clockid_t id)
{
	struct timespec now;

	CHECK(clock_gettime(id, &now) == 0);
	return (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_nsec / 1000;
}

time_ms clock_monotonic(void)
{
	return (time_ms)(read_us(CLOCK_MONOTONIC) / 1000);
}

uint64_t clock_monotonic_us(void)
{
	return read_us(CLOCK_MONOTONIC);
}

time_ms clock_next_multiple(time_ms time, time_ms period)
{
	return time - time % period + period;
}

time_ms clock_wall(void)
{
	return (time_ms)(read_us(CLOCK_REALTIME) / 1000);
}

time_ms clock_uptime(void)
{
	return (time_ms)(read_us(os_uptime_clock()) / 1000);
}

bool clock_is_synchronised(void)
{
	return os_clock_is_synchronised();
}
