/* tests/bench/samples.h -- CPU time, and a comparison function for qsort(). */
#ifndef PERCH_RUN_BENCH_SAMPLES_H
#define PERCH_RUN_BENCH_SAMPLES_H

#include <stdint.h>
#include <time.h>

/* Return the CPU time of this process, which excludes other programs. */
static inline uint64_t cpu_us(void)
{
	struct timespec at;

	clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &at);
	return (uint64_t)at.tv_sec * 1000000 + (uint64_t)at.tv_nsec / 1000;
}

static inline int by_value(const void *a, const void *b)
{
	uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;

	return x < y ? -1 : x > y;
}

#endif
