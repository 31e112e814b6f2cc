/* clock/entropy.c -- random numbers from the kernel, for Perch's own programs.
 *
 * A child of fork would repeat its parent's next numbers. So libperch does not
 * link this file, and calls libsodium's randombytes_buf.
 */
#include "clock/clock.h"

#include <sys/random.h>
#include <unistd.h>

#include "base/check.h"

/* Fetch 32 numbers at once, because a system call costs more than the numbers.
 * getentropy returns up to 256 bytes. */
uint64_t clock_random(void)
{
	enum { COUNT = 256 / sizeof(uint64_t) };
	static _Thread_local uint64_t numbers[COUNT];
	static _Thread_local size_t left;

	if (left == 0) {
		CHECK(getentropy(numbers, sizeof(numbers)) == 0);
		left = COUNT;
	}
	uint64_t bits = numbers[--left];
	numbers[left] = 0; /* leave no copy in memory */
	return bits;
}
