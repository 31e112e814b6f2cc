/* plan/grow.h -- arrays that grow at their end. */
#ifndef PERCH_PLAN_GROW_H
#define PERCH_PLAN_GROW_H

#include <stdlib.h>
#include <string.h>

#include "base/check.h"

/* Return `items` with room for a zeroed item after `count` of this size. The
 * array must come from this function, or be NULL. Its room doubles whenever the
 * count is a power of two, so its owner stores no capacity. */
static inline void *array_grow(void *items, size_t count, size_t size)
{
	if ((count & (count - 1)) == 0)
		items = realloc(items, (count == 0 ? 1 : 2 * count) * size);
	CHECK(items != NULL);
	memset((char *)items + count * size, 0, size);
	return items;
}

/* Append a zeroed item to an array, and return its address. */
#define APPEND(items, count)                                                   \
	((items) = array_grow(items, count, sizeof(*(items))),                 \
		&(items)[(count)++])

#endif
