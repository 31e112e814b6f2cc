/* service/memory.h -- large pieces of memory, such as a ledger's state. */
#ifndef PERCH_SERVICE_MEMORY_H
#define PERCH_SERVICE_MEMORY_H

#include "base/view.h"

/* Return `size` bytes of zeroed memory. The system provides a page when it is
 * first used. */
void *memory_new(size_t size);
/* Free memory of this size. NULL is allowed. */
void memory_free(void *memory, size_t size);
/* Give the pages of these bytes back to the system. The bytes must be from
 * memory_new. They can be written again, but their content is lost. */
void memory_release(struct view bytes);

#endif
