/* tests/support/compilers/sun.c -- compares the sun's events with those of
 * other builds, from pole to pole and from 1970 to 2170.
 *
 * run/docs/reference/hours.md describes these cases, so other programs can
 * check themselves.
 */
/* test: short sanitized arm64 optimised links=perch_contract */
#include <inttypes.h>
#include <stdio.h>

#include "contract/policy/sun.h"

#define EXPECTED UINT64_C(0x206bb4b0ccb8057c)

enum { CASES = 100000 };

int main(void)
{
	uint64_t hash = 0;
	for (uint64_t i = 0; i <= CASES; i++) {
		struct sun_place place = sun_place_of((uint32_t)(i * 18000),
			(uint32_t)(i * 2654435761 % 3600000001));
		int64_t midnight = (int64_t)(i * 7919 % 73000) * 1440;
		struct sun_day day;
		sun_day_init(&day, &place, sun_mean_noon(&place, midnight));

		for (enum sun_event event = SUN_DAWN; event <= SUN_DUSK;
			event++)
			hash = hash * 1000003 + (uint64_t)sun_day_event(&day,
							event, INT64_MIN,
							INT64_MAX);
	}

	printf("the sun's hash is %016" PRIx64 "\n", hash);
	if (hash != EXPECTED)
		printf("other builds have the hash %016" PRIx64 "\n", EXPECTED);
	return hash != EXPECTED;
}
