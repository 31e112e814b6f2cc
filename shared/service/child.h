/* service/child.h -- a program that runs beside this one,
 * and communicates over its standard input and output.
 *
 * It does not outlive this process. Its standard error is that of this process.
 */
#ifndef PERCH_SERVICE_CHILD_H
#define PERCH_SERVICE_CHILD_H

#include <stdbool.h>
#include <sys/types.h>

struct child {
	pid_t pid;         /* 0: it does not run */
	int input, output; /* our ends of its pipes, which never block */
	int tie;           /* see child.c */
};

/* Start the program of a command such as "node pads.js". The command is split
 * at its spaces; no shell interprets it. `settings` is the file that has the
 * command, or NULL: see service/path.h. Return 0 or an errno. */
int child_start(struct child *child, const char *command, const char *settings);
/* The same, but each word of the command that equals `word` becomes `value`,
 * which stays one argument. Unless `file` is -1, the program gets it as its
 * descriptor 4. */
int child_start_with(struct child *child, const char *command,
	const char *settings, const char *word, const char *value, int file);
/* Return what is wrong if the command names a script whose first line has bytes
 * of Windows, or NULL. Linux finds no interpreter for such a script. */
const char *child_windows_fault(const char *command, const char *settings);
/* True if the program has ended. Its last output can still be read. */
bool child_has_ended(const struct child *child);
/* Kill all that an ended program has started, and close its pipes. Return its
 * status as in wait(2). */
int child_reap(struct child *child);
/* Kill the program and all that it has started. */
void child_kill(const struct child *child);
/* Close the program's input, which asks it to end. Kill it if it still runs
 * after timeout_ms. */
void child_end(struct child *child, int timeout_ms);

#endif
