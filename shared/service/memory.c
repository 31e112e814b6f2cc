/* service/memory.c -- large pieces of memory, which cost only what is used. */
#include "service/memory.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/check.h"
#include "contract/dense.h"
#include "service/log.h"

enum { HUGE_PAGE_BYTES = 2 << 20 };

/* No program can work without its state, and only its administrator can make
 * room. Other threads may run, so the handlers of exit() must not. */
static _Noreturn void end_without_room(size_t size)
{
	struct rlimit space = {0}, data = {0};

	(void)getrlimit(RLIMIT_AS, &space);
	(void)getrlimit(RLIMIT_DATA, &data);
	log_error("memory",
		"cannot reserve %zu MB of address space, of which only the "
		"used part needs memory. %s",
		size / 1000000,
		space.rlim_cur != RLIM_INFINITY ||
				data.rlim_cur != RLIM_INFINITY
			? "Remove this process's limits on address space and "
			  "data size: ulimit -v and -d, or LimitAS and "
			  "LimitDATA in systemd. To limit actual memory use, "
			  "set MemoryMax instead"
			: "Let the kernel overcommit: sysctl "
			  "vm.overcommit_memory=0");
	log_flush();
	_exit(EXIT_FAILURE);
}

void *memory_new(size_t size)
{
	void *memory = mmap(NULL, size, PROT_READ | PROT_WRITE,
		MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);

	if (memory == MAP_FAILED)
		end_without_room(size);
	/* Some systems use huge pages unasked, and one written byte then costs
	 * 2 MiB. An error means that the kernel has none. */
	(void)madvise(memory, size, MADV_NOHUGEPAGE);
	return memory;
}

void *memory_new_in_file(const char *path, size_t size)
{
	int file = open(path, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	void *memory = MAP_FAILED;

	if (file < 0)
		return NULL;
	if (unlink(path) == 0 && ftruncate(file, (off_t)size) == 0)
		memory = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED,
			file, 0);
	close(file);
	return memory == MAP_FAILED ? NULL : memory;
}

/* A ledger's tables are read at random places. With pages of 4 KiB, the
 * processor has to look up nearly every address. With pages of 2 MiB, a
 * reservation in a large ledger takes a quarter less time. */
void memory_expect_dense(struct view array)
{
	uintptr_t page = HUGE_PAGE_BYTES;
	uintptr_t from = ((uintptr_t)array.data + 2 * page - 1) / page * page;
	uintptr_t to = ((uintptr_t)array.data + array.size) / page * page;

	if (from < to)
		(void)madvise((void *)from, to - from, MADV_HUGEPAGE);
}

void memory_expect_state(const struct state *state)
{
	struct view parts[DENSE_PARTS_MAX];
	size_t count = state_dense_parts(state, parts);

	for (size_t i = 0; i < count; i++)
		memory_expect_dense(parts[i]);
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
