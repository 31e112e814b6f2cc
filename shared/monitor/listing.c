/* monitor/listing.c -- see listing.h. */
#include "monitor/listing.h"

#include <string.h>

#include "base/check.h"
#include "contract/contract.h"
#include "contract/policy/local_time.h"

/* A window is reserved up to HORIZON_MS before it starts, and can last into the
 * next day. A local day is less than a day apart from that of UTC. */
bool gap_matters(const struct perch_gap *gap, struct listed_days days)
{
	return gap->until >= days.from - HORIZON_MS - LOCAL_DAY_MS &&
	       gap->from < days.until + 2 * LOCAL_DAY_MS;
}

bool listing_advance(
	struct listing_place *place, struct perch_bytes next, size_t size)
{
	CHECK(size <= sizeof(place->bytes));
	if (next.size != size ||
		(place->size > 0 && memcmp(next.data, place->bytes, size) <= 0))
		return false;

	memcpy(place->bytes, next.data, size);
	place->size = size;
	return true;
}
