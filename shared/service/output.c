/* service/output.c -- detect failed writes to standard output.
 *
 * stdio does not store why a write failed. So poll shows whether the reader has
 * closed the pipe; any other failure is an error.
 */
#include "service/output.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "po/po.h"
#include "service/printer.h"
#include "service/translate.h"
#include "wire/wire.h"

/* PART_BYTES: a pipe that is ready for writing takes this much without
 * blocking. After a signal, the reader gets WAITS_MAX * BLOCKED_MS more. */
enum {
	LINE_BYTES_MAX = 1024,
	PART_BYTES = 4096,
	BLOCKED_MS = 100,
	WAITS_MAX = 10,
};

struct guarded_stream {
	int fd;
	int waits; /* since a signal has arrived, without any progress */
	bool was_given_up;
	void (*on_blocked)(void *context);
	void *context;
};

static struct guarded_stream guarded_out = {.fd = STDOUT_FILENO},
			     guarded_errors = {.fd = STDERR_FILENO};

static _Atomic bool was_signal_taken;

void output_note_signal(void)
{
	was_signal_taken = true;
}

static bool has_signal_arrived(void)
{
	sigset_t pending;

	CHECK(sigpending(&pending) == 0);
	return was_signal_taken || sigismember(&pending, SIGINT) == 1 ||
	       sigismember(&pending, SIGTERM) == 1;
}

/* Write function for fopencookie, which requires 0 on an error. */
static ssize_t write_parts(void *cookie, const char *bytes, size_t size)
{
	struct guarded_stream *stream = cookie;
	size_t done = 0;

	while (done < size && !stream->was_given_up) {
		struct pollfd out = {stream->fd, POLLOUT, 0};
		size_t part =
			size - done < PART_BYTES ? size - done : PART_BYTES;
		if (poll(&out, 1, BLOCKED_MS) <= 0) {
			if (has_signal_arrived())
				stream->was_given_up =
					++stream->waits == WAITS_MAX;
			else if (stream->on_blocked != NULL)
				stream->on_blocked(stream->context);
			continue;
		}
		ssize_t written = write(stream->fd, bytes + done, part);
		if (written < 0 && errno != EINTR)
			return 0;
		done += written < 0 ? 0 : (size_t)written;
		stream->waits = 0;
	}
	return done == size ? (ssize_t)size : 0;
}

/* Return the replacement for a standard stream, unless it has one already. */
static FILE *guard(FILE *file, struct guarded_stream *stream, int buffering)
{
	if (fileno(file) != stream->fd)
		return file;
	fflush(file);
	file = fopencookie(
		stream, "w", (cookie_io_functions_t){.write = write_parts});
	CHECK(file != NULL && setvbuf(file, NULL, buffering, BUFSIZ) == 0);
	return file;
}

void output_guard(void)
{
	stdout = guard(
		stdout, &guarded_out, isatty(STDOUT_FILENO) ? _IOLBF : _IOFBF);
	stderr = guard(stderr, &guarded_errors, _IONBF);
}

void output_on_blocked(void (*act)(void *context), void *context)
{
	guarded_out.on_blocked = act;
	guarded_out.context = context;
}

static struct {
	struct printer *printer; /* NULL: this thread writes */
	bool json;
} background;

/* Write function for fopencookie, which requires 0 on an error. */
static ssize_t put_line(void *cookie, const char *text, size_t size)
{
	unsigned lost = printer_lost(background.printer);

	(void)cookie;
	if (lost > 0) {
		char line[128];
		int used = snprintf(line, sizeof(line),
			background.json
				? "{\"event\":\"lost\",\"lines\":%u}\n"
				: "%u lines were lost, because nobody read "
				  "them\n",
			lost);

		(void)printer_put(background.printer, line, (size_t)used);
	}
	return printer_put(background.printer, text, size) ? (ssize_t)size : 0;
}

static void flush_background(void)
{
	(void)printer_flush(background.printer);
}

void output_in_background(bool json)
{
	FILE *file = fopencookie(
		NULL, "w", (cookie_io_functions_t){.write = put_line});

	CHECK(file != NULL && atexit(flush_background) == 0);
	background.printer = printer_start(STDOUT_FILENO);
	background.json = json;
	stdout = file;
}

void output_line(const char *format, ...)
{
	char line[LINE_BYTES_MAX];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(line, sizeof(line), format, arguments);
	va_end(arguments);
	text_make_plain(line);
	printf("%s\n", line);
}

bool output_flush(const char *program)
{
	struct pollfd reader = {.fd = STDOUT_FILENO};
	bool failed = fflush(stdout) != 0 ||
		      (background.printer != NULL &&
			      !printer_flush(background.printer));

	if (!failed && !ferror(stdout))
		return true;
	if (poll(&reader, 1, 0) == 1 && (reader.revents & POLLERR) != 0)
		return true;
	const char *why =
		has_signal_arrived()
			? N_("the output is incomplete, because the program "
			     "was interrupted while nobody read it")
			: N_("not everything could be written to standard "
			     "output; is the disk full?");
	fprintf(stderr, "%s: %s\n", program, po_text(uses_japanese(), why));
	return false;
}
