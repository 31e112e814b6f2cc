/* service/printer.c -- see printer.h.
 *
 * Callers append to one buffer while the thread writes the other one. The
 * thread writes each line with one write(), so that lines of several processes
 * are not mixed in a pipe.
 */
#include "service/printer.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/check.h"
#include "clock/clock.h"

enum {
	BUFFER_BYTES = 64 << 10,
	PUT_MS = 50,
	PAUSE_MS = 10000,
	FLUSH_MS = 1000,
	RETRY_MS = 20,
};

struct printer {
	int fd;
	pthread_mutex_t lock; /* protects everything below */
	pthread_cond_t changed;
	char *waiting; /* text that the thread has not taken */
	size_t size;
	bool is_writing, failed;
	unsigned lost;
	time_ms wait_from; /* until then, printer_put does not wait */
};

/* Write a line, or at least try. */
static bool write_line(int fd, const char *line, size_t size)
{
	while (size > 0) {
		ssize_t written = write(fd, line, size);

		if (written >= 0) {
			line += written;
			size -= (size_t)written;
		} else if (errno == EAGAIN) {
			/* Another process has set O_NONBLOCK. A stopped
			 * terminal can still report that it is ready. */
			poll(NULL, 0, RETRY_MS);
		} else if (errno != EINTR) {
			return false;
		}
	}
	return true;
}

/* Return how many lines could not be written. */
static unsigned write_lines(int fd, const char *text, size_t size)
{
	const char *end = text + size;
	unsigned failures = 0;

	while (text < end) {
		const char *next = memchr(text, '\n', (size_t)(end - text));

		next = next == NULL ? end : next + 1;
		failures += !write_line(fd, text, (size_t)(next - text));
		text = next;
	}
	return failures;
}

static bool is_idle(const struct printer *printer)
{
	return printer->size == 0 && !printer->is_writing;
}

static void *work(void *argument)
{
	struct printer *printer = argument;
	char *other = malloc(BUFFER_BYTES);

	CHECK(other != NULL);
	pthread_mutex_lock(&printer->lock);
	for (;;) {
		char *text = printer->waiting;
		size_t size = printer->size;
		unsigned failures;

		if (size == 0) {
			pthread_cond_wait(&printer->changed, &printer->lock);
			continue;
		}
		printer->waiting = other;
		printer->size = 0;
		printer->is_writing = true;
		pthread_mutex_unlock(&printer->lock);
		failures = write_lines(printer->fd, text, size);
		pthread_mutex_lock(&printer->lock);
		other = text;
		printer->is_writing = false;
		printer->failed = failures > 0;
		printer->lost += failures;
		pthread_cond_broadcast(&printer->changed);
	}
	return NULL;
}

struct printer *printer_start(int fd)
{
	struct printer *printer = calloc(1, sizeof(*printer));
	pthread_condattr_t monotonic;
	sigset_t all, before;
	pthread_t thread;
	int failed;

	CHECK(printer != NULL);
	printer->fd = fd;
	printer->waiting = malloc(BUFFER_BYTES);
	CHECK(printer->waiting != NULL);
	pthread_mutex_init(&printer->lock, NULL);
	pthread_condattr_init(&monotonic);
	pthread_condattr_setclock(&monotonic, CLOCK_MONOTONIC);
	pthread_cond_init(&printer->changed, &monotonic);
	pthread_condattr_destroy(&monotonic);
	/* The thread takes no signals, which signals_open() expects. */
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	failed = pthread_create(&thread, NULL, work, printer);
	CHECK(failed == 0);
	pthread_detach(thread);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	return printer;
}

/* Wait until everything is written. Return false if that takes longer than `ms`
 * milliseconds. The caller has the lock. */
static bool wait_until_idle(struct printer *printer, time_ms ms)
{
	time_ms until = clock_monotonic() + ms;
	struct timespec at = {
		.tv_sec = until / 1000,
		.tv_nsec = until % 1000 * 1000000,
	};

	while (!is_idle(printer)) {
		if (pthread_cond_timedwait(&printer->changed, &printer->lock,
			    &at) == ETIMEDOUT)
			return is_idle(printer);
	}
	return true;
}

bool printer_put(struct printer *printer, const char *text, size_t size)
{
	bool failed;

	pthread_mutex_lock(&printer->lock);
	if (printer->size + size > BUFFER_BYTES ||
		(printer->lost > 0 && !is_idle(printer))) {
		printer->lost++;
	} else {
		memcpy(printer->waiting + printer->size, text, size);
		printer->size += size;
		pthread_cond_broadcast(&printer->changed);
		if (clock_monotonic() >= printer->wait_from &&
			!wait_until_idle(printer, PUT_MS))
			printer->wait_from = clock_monotonic() + PAUSE_MS;
	}
	failed = printer->failed;
	pthread_mutex_unlock(&printer->lock);
	return !failed;
}

unsigned printer_lost(struct printer *printer)
{
	unsigned lost = 0;

	pthread_mutex_lock(&printer->lock);
	if (is_idle(printer) && !printer->failed) {
		lost = printer->lost;
		printer->lost = 0;
	}
	pthread_mutex_unlock(&printer->lock);
	return lost;
}

bool printer_flush(struct printer *printer)
{
	bool done;

	pthread_mutex_lock(&printer->lock);
	done = wait_until_idle(printer, FLUSH_MS) && !printer->failed;
	pthread_mutex_unlock(&printer->lock);
	return done;
}
