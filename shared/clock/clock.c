/* clock/clock.c -- time and random numbers from the kernel. These calls cannot
 * fail on Linux, so a failure means a broken machine and stops the process.
 */
#include "clock/clock.h"

#include <sys/random.h>
#include <sys/timex.h>
#include <time.h>

#include "base/check.h"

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
	return (time_ms)(read_us(CLOCK_BOOTTIME) / 1000);
}

/* Some containers forbid this call. Then nothing shows that the clock is right.
 */
bool clock_is_synchronised(void)
{
	struct timex state = {.modes = 0}; /* change nothing */
	int result = adjtimex(&state);

	return result >= 0 && result != TIME_ERROR;
}

/* Fetch 32 numbers at once, because a system call costs more than the numbers.
 * A signal never cuts short a request of up to 256 bytes (getrandom(2)). */
uint64_t clock_random(void)
{
	enum { COUNT = 256 / sizeof(uint64_t) };
	static _Thread_local uint64_t numbers[COUNT];
	static _Thread_local size_t left;

	if (left == 0) {
		CHECK(getrandom(numbers, sizeof(numbers), 0) ==
			sizeof(numbers));
		left = COUNT;
	}
	uint64_t bits = numbers[--left];
	numbers[left] = 0; /* leave no copy in memory */
	return bits;
}
