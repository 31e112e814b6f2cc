/* lab/world/pages.h -- large pieces of zeroed memory, on Linux and in a
 * browser.
 *
 * On Linux, only the pages that were used cost memory and time. WebAssembly has
 * no such pages, so the laboratory keeps its pieces small.
 */
#ifndef PERCH_LAB_WORLD_PAGES_H
#define PERCH_LAB_WORLD_PAGES_H

#include <stddef.h>

/* Return zeroed memory, aligned to 64 bytes. */
void *pages_new(size_t size);
/* Set all memory of a pages_new to zero again. */
void pages_clear(void *pages, size_t size);
/* NULL is allowed. */
void pages_free(void *pages, size_t size);

#endif
