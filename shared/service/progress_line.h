/* service/progress_line.h -- show the progress of long work on a terminal.
 *
 * One line on standard error has a text and the elapsed time. It appears after
 * a second in which the program has printed nothing, and is erased before the
 * program prints again. A terminal that is stopped never delays the program.
 */
#ifndef PERCH_SERVICE_PROGRESS_LINE_H
#define PERCH_SERVICE_PROGRESS_LINE_H

#include <stdint.h>

/* Enable the line if standard error is a terminal; otherwise the functions
 * below do nothing. This replaces stdout and stderr, so call it before other
 * threads print, and after log_start and output_on_blocked. A program that
 * prints JSON does not call it. */
void progress_line_start(void);

/* Begin to show the line, or change its text. */
[[gnu::format(printf, 1, 2)]] void progress_line_show(const char *format, ...);
/* The same for a call that blocks while it reads files. The text is followed by
 * the amount of data that the process has read since. */
void progress_line_show_reading(const char *text);
/* Show "TEXT: block HEIGHT of LAST", or end the line at the last block. */
void progress_line_blocks(const char *text, uint64_t height, uint64_t last);
/* The work is done: erase the line. exit() does this, too. */
void progress_line_end(void);

/* Erase the line for a second. Call this before output that bypasses stdout and
 * stderr. */
void progress_line_hide(void);

#endif
