/* os/os.c -- see os.h. */
#include "os/os.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <unistd.h>

#include "base/check.h"
#include "os/platform.h"

/* ---- threads ---- */

static void block_signals(sigset_t *saved)
{
	sigset_t all;

	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, saved);
}

bool os_thread_start(
	pthread_t *out, void *(*run)(void *argument), void *argument)
{
	sigset_t saved;

	block_signals(&saved);
	int failed = pthread_create(out, NULL, run, argument);
	pthread_sigmask(SIG_SETMASK, &saved, NULL);
	return failed == 0;
}

/* ---- probing the limits ---- */

static bool has_descriptors(size_t count)
{
	struct os_event event;
	int copies[OS_PROBE_MAX];
	size_t opened = 0;

	if (!os_event_open(&event))
		return false;
	while (opened < count &&
		(copies[opened] = fcntl(event.fd, F_DUPFD_CLOEXEC, 0)) >= 0)
		opened++;

	for (size_t i = 0; i < opened; i++)
		close(copies[i]);
	os_event_close(&event);
	return opened == count;
}

static void *pass_gate(void *gate)
{
	pthread_mutex_lock(gate);
	pthread_mutex_unlock(gate);
	return NULL;
}

static bool has_threads(size_t count)
{
	pthread_mutex_t gate = PTHREAD_MUTEX_INITIALIZER;
	pthread_t threads[OS_PROBE_MAX];
	size_t started = 0;

	pthread_mutex_lock(&gate);
	while (started < count &&
		os_thread_start(&threads[started], pass_gate, &gate))
		started++;
	pthread_mutex_unlock(&gate);

	for (size_t i = 0; i < started; i++)
		CHECK(pthread_join(threads[i], NULL) == 0);
	pthread_mutex_destroy(&gate);
	return started == count;
}

bool os_has_room(size_t descriptors, size_t threads)
{
	CHECK(descriptors <= OS_PROBE_MAX && threads <= OS_PROBE_MAX);
	return has_descriptors(descriptors) && has_threads(threads);
}

/* ---- fork ---- */

static pthread_mutex_t section_lock = PTHREAD_MUTEX_INITIALIZER;
static unsigned fork_count; /* written only while a child has one thread */

static void lock_sections(void)
{
	CHECK(pthread_mutex_lock(&section_lock) == 0);
}

static void unlock_sections(void)
{
	CHECK(pthread_mutex_unlock(&section_lock) == 0);
}

static void on_child(void)
{
	fork_count++;
	unlock_sections();
}

/* Register the handlers when the library is loaded. At its first use, another
 * thread could be in fork already, and that fork would not call them. */
__attribute__((constructor)) static void watch_forks(void)
{
	CHECK(pthread_atfork(lock_sections, unlock_sections, on_child) == 0);
}

void os_section_enter(sigset_t *saved)
{
	block_signals(saved);
	lock_sections();
}

void os_section_leave(const sigset_t *saved)
{
	unlock_sections();
	pthread_sigmask(SIG_SETMASK, saved, NULL);
}

unsigned os_fork_count(void)
{
	return fork_count;
}

/* ---- random bytes, and memory ---- */

void os_random(void *out, size_t size)
{
	CHECK(getentropy(out, size) == 0);
}

/* The address sanitizer checks only the memory of malloc. */
void *os_pages_new(size_t size)
{
#ifdef __SANITIZE_ADDRESS__
	void *pages = calloc(1, size);
#else
	void *pages = mmap(NULL, size, PROT_READ | PROT_WRITE,
		MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
#endif
	CHECK(pages != NULL && pages != MAP_FAILED);
	return pages;
}

void os_pages_free(void *pages, [[maybe_unused]] size_t size)
{
#ifdef __SANITIZE_ADDRESS__
	free(pages);
#else
	CHECK(pages == NULL || munmap(pages, size) == 0);
#endif
}
