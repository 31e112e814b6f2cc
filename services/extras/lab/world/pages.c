/* lab/world/pages.c -- memory from mmap or, in a browser, from malloc. */
#include "pages.h"

#include <stdlib.h>
#include <string.h>
#ifndef __wasm__
#include <sys/mman.h>
#endif

#include "base/check.h"

#ifdef __wasm__

void *pages_new(size_t size)
{
	void *pages = NULL;
	int rc = posix_memalign(&pages, 64, size);
	CHECK(rc == 0);
	pages_clear(pages, size);
	return pages;
}

void pages_clear(void *pages, size_t size)
{
	memset(pages, 0, size);
}

void pages_free(void *pages, size_t size)
{
	(void)size;
	free(pages);
}

#else

void *pages_new(size_t size)
{
	void *pages = mmap(NULL, size, PROT_READ | PROT_WRITE,
		MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	CHECK(pages != MAP_FAILED);
	return pages;
}

void pages_clear(void *pages, size_t size)
{
	int rc = madvise(pages, size, MADV_DONTNEED);
	CHECK(rc == 0);
}

void pages_free(void *pages, size_t size)
{
	if (pages != NULL)
		munmap(pages, size);
}

#endif
