/* service/output.h -- make a program fail if its output was not written. */
#ifndef PERCH_SERVICE_OUTPUT_H
#define PERCH_SERVICE_OUTPUT_H

#include <stdbool.h>

/* Flush standard output at the end of a program. True if everything was
 * written, or if the reader closed the pipe first, as `head` does. False:
 * output was lost; an error message is on standard error. */
bool output_flush(const char *program);

/* Keep a reader that hangs from keeping this program alive: after SIGINT or
 * SIGTERM, writes to a standard stream fail once it has been blocked for 1 s.
 * signals_open() calls this. */
void output_guard(void);
/* Record a signal that has been taken, and so is not pending any more. */
void output_note_signal(void);

/* Call `act` every 100 ms while the guarded standard output is blocked. */
void output_on_blocked(void (*act)(void *context), void *context);

/* From now on, write standard output in a thread, because this program's work
 * is more important than its output. Print whole lines, and flush after each.
 * If nobody reads them, lines are lost, and a line with their number follows:
 * with `json`, {"event":"lost","lines":N}. Call this before the first line is
 * printed. */
void output_in_background(bool json);

/* Print a line that contains text from untrusted clients. Hidden characters,
 * which could control a terminal, become `?`. */
__attribute__((format(printf, 1, 2))) void output_line(const char *format, ...);

#endif
