/* service/log.c -- lines on standard error, each written whole.
 *
 * Any thread may log, so a lock protects the only shared state: a small table
 * that counts how often each format was printed lately.
 */
#include "service/log.h"

#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/check.h"
#include "clock/clock.h"
#include "text/json.h"
#include "service/printer.h"
#include "service/progress_line.h"

enum { LINE_MAX_BYTES = 1024, GUARDS = 64, GUARD_LINES = 20, GUARD_MS = 10000 };

struct guard {
	const char *name, *format;
	time_ms since;
	unsigned lines;
};

static struct {
	pthread_mutex_t lock;
	enum log_level lowest;
	bool json;
	bool journal;
	struct printer *printer; /* NULL before log_start */
	FILE *lines;             /* writes to the printer */
	struct guard guards[GUARDS];
} logger = {
	.lock = PTHREAD_MUTEX_INITIALIZER,
	.lowest = LOG_LEVEL_INFO,
};

static const char *const level_names[] = {"debug", "info", "warn", "error"};
static const int syslog_levels[] = {7, 6, 4, 3};

void log_flush(void)
{
	if (logger.printer != NULL)
		(void)printer_flush(logger.printer);
}

static ssize_t put_line(void *cookie, const char *text, size_t size)
{
	(void)cookie;
	progress_line_hide();
	(void)printer_put(logger.printer, text, size);
	return (ssize_t)size;
}

/* Print an error that is not from the log, such as a failed CHECK. Wait for it,
 * because the process ends now. */
static ssize_t put_last_words(void *cookie, const char *text, size_t size)
{
	put_line(cookie, text, size);
	log_flush();
	return (ssize_t)size;
}

static FILE *open_stream(cookie_write_function_t *write)
{
	FILE *file =
		fopencookie(NULL, "w", (cookie_io_functions_t){.write = write});

	CHECK(file != NULL && setvbuf(file, NULL, _IOLBF, BUFSIZ) == 0);
	return file;
}

/* True if systemd's journal reads standard error. The journal stores the time
 * of each line itself, and takes the level from a prefix like <4>
 * (systemd.exec(5), sd-daemon(3)). */
static bool systemd_reads_log(void)
{
	const char *journal = getenv("JOURNAL_STREAM");
	struct stat status;
	char own[48];

	if (journal == NULL || fstat(STDERR_FILENO, &status) != 0)
		return false;
	snprintf(own, sizeof(own), "%llu:%llu",
		(unsigned long long)status.st_dev,
		(unsigned long long)status.st_ino);
	return strcmp(journal, own) == 0;
}

void log_start(enum log_level lowest, bool json)
{
	if (logger.printer == NULL) {
		logger.printer = printer_start(STDERR_FILENO);
		logger.lines = open_stream(put_line);
		stderr = open_stream(put_last_words);
		CHECK(atexit(log_flush) == 0);
	}
	logger.lowest = lowest;
	logger.json = json;
	logger.journal = systemd_reads_log();
	memset(logger.guards, 0, sizeof(logger.guards));
}

static FILE *lines(void)
{
	return logger.lines != NULL ? logger.lines : stderr;
}

static void write_json(const char *stamp, enum log_level level,
	const char *name, const char *text)
{
	/* JSON escapes one character with up to 6. */
	char line[8 * LINE_MAX_BYTES];
	struct json json = json_of(line, sizeof(line));

	json_object(&json, NULL);
	json_text(&json, "time", stamp);
	json_text(&json, "level", level_names[level]);
	json_text(&json, "name", name);
	json_text(&json, "text", text);
	json_end(&json);
	if (logger.journal)
		fprintf(lines(), "<%d>", syslog_levels[level]);
	if (json_print(&json, lines()) != ERR_OK)
		return; /* standard error itself failed */
}

/* Write a plain line. Control characters become spaces, because they could
 * split the line or move a terminal's cursor. */
static void write_plain(
	const char *stamp, enum log_level level, const char *name, char *text)
{
	for (char *at = text; *at != '\0'; at++) {
		if ((unsigned char)*at < 32 || *at == 127)
			*at = ' ';
	}
	if (logger.journal)
		fprintf(lines(), "<%d>%s: %s\n", syslog_levels[level], name,
			text);
	else
		fprintf(lines(), "%s %-5s %s: %s\n", stamp, level_names[level],
			name, text);
}

static void write_line(enum log_level level, const char *name, char *text)
{
	char second[32], stamp[48];
	time_ms now = clock_wall();
	time_t seconds = (time_t)(now / 1000);
	struct tm utc;
	gmtime_r(&seconds, &utc);
	strftime(second, sizeof(second), "%Y-%m-%dT%H:%M:%S", &utc);
	snprintf(stamp, sizeof(stamp), "%s.%03dZ", second, (int)(now % 1000));
	if (logger.json)
		write_json(stamp, level, name, text);
	else
		write_plain(stamp, level, name, text);
}

/* Log how many lines were lost before this one. */
static void report_lost(void)
{
	char text[128];
	unsigned lost =
		logger.printer == NULL ? 0 : printer_lost(logger.printer);

	if (lost == 0)
		return;
	snprintf(text, sizeof(text),
		"%u lines of this log were lost, because nobody read them or "
		"the disk was full",
		lost);
	write_line(LOG_LEVEL_WARN, "log", text);
}

/* Return false if too many lines of this format were logged lately. When a new
 * period starts, first log how many were left out. */
static bool allowed(const char *name, const char *format)
{
	size_t index = ((size_t)format >> 3) % GUARDS;
	struct guard *guard = &logger.guards[index];
	time_ms now = clock_monotonic();
	if (guard->format != format || now - guard->since > GUARD_MS) {
		if (guard->lines > GUARD_LINES) {
			char text[64];
			snprintf(text, sizeof(text), "(%u more like that)",
				guard->lines - GUARD_LINES);
			write_line(LOG_LEVEL_INFO, guard->name, text);
		}
		*guard = (struct guard){name, format, .since = now};
	}
	return guard->lines++ < GUARD_LINES;
}

__attribute__((format(printf, 4, 0))) static void log_line(bool is_limited,
	enum log_level level, const char *name, const char *format,
	va_list arguments)
{
	char text[LINE_MAX_BYTES];

	if (level < logger.lowest)
		return;
	vsnprintf(text, sizeof(text), format, arguments);

	pthread_mutex_lock(&logger.lock);
	report_lost();
	if (!is_limited || allowed(name, format))
		write_line(level, name, text);
	pthread_mutex_unlock(&logger.lock);
}

void log_print(enum log_level level, const char *name, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	log_line(true, level, name, format, arguments);
	va_end(arguments);
}

void log_each(enum log_level level, const char *name, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	log_line(false, level, name, format, arguments);
	va_end(arguments);
}
