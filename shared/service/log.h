/* service/log.h -- log to standard error, one line per event.
 *
 * A line has time, level, name and sentence. It never contains a secret.
 *
 *	2026-11-21T02:04:24.123Z warn  peer: cannot connect to white_noise
 *
 * The systemd journal stores time and level itself, so lines for it start with
 * the name.
 */
#ifndef PERCH_SERVICE_LOG_H
#define PERCH_SERVICE_LOG_H

#include <stdbool.h>

enum log_level {
	LOG_LEVEL_DEBUG,
	LOG_LEVEL_INFO,
	LOG_LEVEL_WARN,
	LOG_LEVEL_ERROR
};

/* Set up logging. Call this before any thread starts. json: write each line as
 * an object with the fields time, level, name and text.
 *
 * From now on, a reader that hangs delays the program by at most 50 ms in 10 s.
 * If it does not go on, lines are lost. A later line reports how many. */
void log_start(enum log_level lowest, bool json);
/* Wait until all lines are written, at most 1 s. exit() does this, too. */
void log_flush(void);

/* Log one event; any thread may call this. Each format is printed at most 20
 * times in 10 s. A later line reports how many more there were. */
void log_print(enum log_level level, const char *name, const char *format, ...)
	__attribute__((format(printf, 3, 4)));
/* The same without that limit, for lines of which none may be missing. The
 * caller limits their number. */
void log_each(enum log_level level, const char *name, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

#define log_debug(...) log_print(LOG_LEVEL_DEBUG, __VA_ARGS__)
#define log_info(...) log_print(LOG_LEVEL_INFO, __VA_ARGS__)
#define log_warn(...) log_print(LOG_LEVEL_WARN, __VA_ARGS__)
#define log_error(...) log_print(LOG_LEVEL_ERROR, __VA_ARGS__)

#endif
