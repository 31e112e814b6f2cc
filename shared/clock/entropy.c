/* clock/entropy.c -- random numbers from the kernel, for Perch's own programs.
 *
 * A child of fork would repeat its parent's next numbers. So libperch does not
 * link this file, and calls os_random.
 */
#include "clock/clock.h"

#include "os/os.h"

/* Fetch 32 numbers at once, because a system call costs more than the numbers.
 */
uint64_t clock_random(void)
{
	enum { COUNT = 256 / sizeof(uint64_t) };
	static _Thread_local uint64_t numbers[COUNT];
	static _Thread_local size_t left;

	if (left == 0) {
		os_random(numbers, sizeof(numbers));
		left = COUNT;
	}
	uint64_t bits = numbers[--left];
	numbers[left] = 0; /* leave no copy in memory */
	return bits;
}
