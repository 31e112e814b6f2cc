/* service/progress_line.c -- see progress_line.h.
 *
 * A thread draws the line, so that it also advances during a blocking call. It
 * opens the terminal again, because O_NONBLOCK on standard error would affect
 * all processes that share that descriptor.
 */
#include "service/progress_line.h"

#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "clock/clock.h"
#include "service/output.h"

enum { QUIET_MS = 1000, DRAW_MS = 250, TEXT_SIZE = 200 };

static struct {
	int io_fd; /* opened early, because a backup changes its user */
	int fd;    /* the terminal; -1: the line is disabled */
	pthread_mutex_t lock;  /* protects everything below */
	char text[TEXT_SIZE];  /* empty: no work is in progress */
	long long read_before; /* for progress_line_show_reading; else -1 */
	time_ms began, quiet_since;
	bool is_drawn;
	bool is_asking; /* the last output is a prompt: it has no newline */
} line = {.fd = -1, .lock = PTHREAD_MUTEX_INITIALIZER};

/* Return how many bytes this process has read, or -1. */
static long long bytes_read(void)
{
	char first[40] = "";

	return pread(line.io_fd, first, sizeof(first) - 1, 0) > 0
		       ? strtoll(first + strlen("rchar:"), NULL, 10)
		       : -1;
}

/* The caller has the lock. A text that is too wide is cut, not wrapped. */
static void draw(time_ms now)
{
	pid_t foreground = tcgetpgrp(line.fd);
	char amount[40] = "";

	if (foreground > 0 && foreground != getpgrp())
		return;
	if (line.read_before >= 0)
		snprintf(amount, sizeof(amount), ": %lld MB read",
			(bytes_read() - line.read_before) / 1000000);
	dprintf(line.fd, "\r\033[K\033[?7l%s%s (%lld s)\033[?7h", line.text,
		amount, (long long)(now - line.began) / 1000);
	line.is_drawn = true;
}

static void *work(void *)
{
	for (;;) {
		poll(NULL, 0, DRAW_MS);
		pthread_mutex_lock(&line.lock);
		time_ms now = clock_monotonic();
		if (line.text[0] != '\0' && !line.is_asking &&
			now >= line.quiet_since + QUIET_MS)
			draw(now);
		pthread_mutex_unlock(&line.lock);
	}
	return NULL;
}

static void erase(bool ends, bool is_asking)
{
	if (line.fd < 0)
		return;

	pthread_mutex_lock(&line.lock);
	if (line.is_drawn)
		dprintf(line.fd, "\r\033[K");
	if (ends)
		line.text[0] = '\0';
	line.is_drawn = false;
	line.is_asking = is_asking;
	line.quiet_since = clock_monotonic();
	pthread_mutex_unlock(&line.lock);
}

void progress_line_hide(void)
{
	erase(false, false);
}

void progress_line_end(void)
{
	erase(true, false);
}

/* Write function for fopencookie, which requires 0 on an error. */
static ssize_t write_erased(void *file, const char *bytes, size_t size)
{
	erase(false, size > 0 && bytes[size - 1] != '\n');
	return fwrite(bytes, 1, size, file) == size && fflush(file) == 0
		       ? (ssize_t)size
		       : 0;
}

static FILE *erasing_stream(FILE *file, int buffering)
{
	FILE *erasing = fopencookie(
		file, "w", (cookie_io_functions_t){.write = write_erased});

	CHECK(erasing != NULL && setvbuf(erasing, NULL, buffering, 0) == 0);
	fflush(file);
	return erasing;
}

void progress_line_start(void)
{
	const int flags = O_WRONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC;
	const char *terminal = getenv("TERM");
	struct stat out;
	sigset_t all, before;
	pthread_t thread;

	if (line.fd >= 0 || !isatty(STDERR_FILENO) ||
		(terminal != NULL && strcmp(terminal, "dumb") == 0))
		return;
	/* After su, the terminal belongs to another user. */
	if ((line.fd = open("/proc/self/fd/2", flags)) < 0 &&
		(line.fd = open("/dev/tty", flags)) < 0)
		return;

	line.io_fd = open("/proc/self/io", O_RDONLY | O_CLOEXEC);

	/* The guard must be below the streams that erase. */
	output_guard();
	/* A pipe can lead to the terminal, as with tee. */
	if (isatty(STDOUT_FILENO) ||
		(fstat(STDOUT_FILENO, &out) == 0 && S_ISFIFO(out.st_mode)))
		stdout = erasing_stream(stdout, _IOLBF);
	stderr = erasing_stream(stderr, _IONBF);
	CHECK(atexit(progress_line_end) == 0);

	/* The thread takes no signals, which signals_open() expects. */
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	int failed = pthread_create(&thread, NULL, work, NULL);
	CHECK(failed == 0);
	pthread_detach(thread);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
}

static void set_text(const char *text, long long read_before)
{
	pthread_mutex_lock(&line.lock);
	if (line.text[0] == '\0')
		line.began = line.quiet_since = clock_monotonic();
	snprintf(line.text, sizeof(line.text), "%s", text);
	line.read_before = read_before;
	line.is_asking = false;
	pthread_mutex_unlock(&line.lock);
}

void progress_line_show(const char *format, ...)
{
	char text[TEXT_SIZE];
	va_list arguments;

	if (line.fd < 0)
		return;
	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	set_text(text, -1);
}

void progress_line_show_reading(const char *text)
{
	if (line.fd >= 0)
		set_text(text, bytes_read());
}

void progress_line_blocks(const char *text, uint64_t height, uint64_t last)
{
	if (height >= last)
		progress_line_end();
	else
		progress_line_show("%s: block %llu of %llu", text,
			(unsigned long long)height, (unsigned long long)last);
}
