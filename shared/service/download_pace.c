/* service/download_pace.c -- see download_pace.h. */
#include "service/download_pace.h"

enum { DOUBLINGS_MAX = 10 };

time_ms download_pace_ms(unsigned late_senders)
{
	return (time_ms)DOWNLOAD_PACE_MS
	       << (late_senders < DOUBLINGS_MAX ? late_senders : DOUBLINGS_MAX);
}

bool download_pace_is_late(
	time_ms pace_ms, uint64_t got, uint64_t total, time_ms elapsed_ms)
{
	uint64_t earned_ms = got == 0 ? 0 : (uint64_t)pace_ms * got / total;

	return elapsed_ms > DOWNLOAD_LATE_MS + (time_ms)earned_ms;
}
