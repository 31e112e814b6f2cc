/* service/memory.h -- large pieces of memory, such as a ledger's state. */
#ifndef PERCH_SERVICE_MEMORY_H
#define PERCH_SERVICE_MEMORY_H

#include "base/view.h"

struct state;

/* Return `size` bytes of zeroed memory. The system provides a small page when
 * it is first used. If it refuses the address space, the program logs the cause
 * and the fix, and ends with the exit code 1. */
void *memory_new(size_t size);
/* The same, but the system may move the pages to a new file at `path`, which
 * has no name afterwards. The disk must have room for the pages that are used.
 * NULL: the file cannot be made. */
void *memory_new_in_file(const char *path, size_t size);
/* Ask for huge pages for an array in such memory that fills from its start. Its
 * first 2 to 4 MiB keep small pages, so a short array costs no more. */
void memory_expect_dense(struct view array);
/* Do that for the large arrays of a state. */
void memory_expect_state(const struct state *state);
/* Free memory of this size. NULL is allowed. */
void memory_free(void *memory, size_t size);
/* Give the pages of these bytes back to the system. The bytes must be from
 * memory_new. They can be written again, but their content is lost. */
void memory_release(struct view bytes);

#endif
