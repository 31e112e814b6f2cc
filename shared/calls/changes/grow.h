/* calls/changes/grow.h -- arrays that grow at their end. */
#ifndef PERCH_CALLS_CHANGES_GROW_H
#define PERCH_CALLS_CHANGES_GROW_H

#include <stdlib.h>

#include "base/check.h"

/* Return `items` with room for one more than `count` items of this size. The
 * array must come from this function, or be NULL. Its room doubles whenever the
 * count is a power of two, so its owner stores no capacity. */
static inline void *array_grow(void *items, size_t count, size_t size)
{
	if ((count & (count - 1)) != 0)
		return items;
	items = reallocarray(items, count == 0 ? 1 : 2 * count, size);
	CHECK(items != NULL);
	return items;
}

/* Append a value to an array, and count it. */
#define APPEND(items, count, ...)                                              \
	do {                                                                   \
		(items) = array_grow(items, count, sizeof(*(items)));          \
		(items)[count] = (__VA_ARGS__);                                \
		(count)++;                                                     \
	} while (0)

#endif
