/* os/os.h -- threads, memory and fork, for a library inside another program.
 *
 * This module has the only state that all clients of a process share: one lock,
 * and the number of forks.
 */
#ifndef PERCH_OS_OS_H
#define PERCH_OS_OS_H

#include <pthread.h>
#include <signal.h>

#include "base/err.h"

/* Start a thread with all signals blocked, so that the program's own threads
 * receive them. Return false if no thread is left. */
MUST_CHECK bool os_thread_start(
	pthread_t *out, void *(*run)(void *argument), void *argument);

/* True if the process can open this many more descriptors, and start this many
 * more threads, at present. Ask before a call that aborts without them. */
enum { OS_PROBE_MAX = 16 };
bool os_has_room(size_t descriptors, size_t threads);

/* Between these calls, the thread receives no signal, no other thread is in
 * such a section, and no thread forks. Use them around short calls of libraries
 * that take a global lock, which would stay locked in a child. Sections do not
 * nest. `saved` holds the thread's signal mask meanwhile. */
void os_section_enter(sigset_t *saved);
void os_section_leave(const sigset_t *saved);

/* Return a number that is higher in a child of fork than in its parent. */
unsigned os_fork_count(void);

/* Fill up to 256 bytes with random ones from the kernel. */
void os_random(void *out, size_t size);

/* Allocate zeroed pages that no other object shares. Only the pages that are
 * used cost time and memory, whereas calloc clears all of a block that it
 * reuses. To free them also ends an mlock. `pages` may be NULL. */
void *os_pages_new(size_t size);
void os_pages_free(void *pages, size_t size);

#endif
