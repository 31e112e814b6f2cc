/* service/memory.c -- large pieces of memory, in huge pages if possible. */
#include "service/memory.h"

#include <sys/mman.h>
#include <unistd.h>

#include "base/check.h"

/* A ledger's tables are read at random places. With pages of 4 KiB, the
 * processor has to look up nearly every address. With pages of 2 MiB, a
 * reservation in a large ledger takes a quarter less time. */
void *memory_new(size_t size)
{
	void *memory = mmap(NULL, size, PROT_READ | PROT_WRITE,
		MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);

	CHECK(memory != MAP_FAILED);
	/* An error means that the kernel has no huge pages. */
	(void)madvise(memory, size, MADV_HUGEPAGE);
	return memory;
}

void memory_release(struct view bytes)
{
	uintptr_t page = (uintptr_t)sysconf(_SC_PAGESIZE);
	uintptr_t from = ((uintptr_t)bytes.data + page - 1) / page * page;
	uintptr_t to = ((uintptr_t)bytes.data + bytes.size) / page * page;
	if (from < to) /* this fails only if the pages are locked */
		(void)madvise((void *)from, to - from, MADV_DONTNEED);
}

void memory_free(void *memory, size_t size)
{
	if (memory != NULL)
		CHECK(munmap(memory, size) == 0);
}
