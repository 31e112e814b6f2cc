/* lab/world/grow.h -- lists of any length. */
#ifndef PERCH_LAB_WORLD_GROW_H
#define PERCH_LAB_WORLD_GROW_H

#include <stdlib.h>

#include "base/check.h"

/* Return the list with room for `need` items of `size` bytes each. `*room` is
 * the number of items that fit. */
static inline void *grow(void *list, size_t *room, size_t need, size_t size)
{
	if (need <= *room)
		return list;
	*room = need * 2;
	list = realloc(list, *room * size);
	CHECK(list != NULL);
	return list;
}

#endif
