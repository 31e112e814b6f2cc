/* web/control.h -- cut links and stop nodes of a demo cluster.
 *
 * A program does the work, such as run/cluster.sh. It is called with a command
 * and names, like `cut white_noise all`. One command runs at a time.
 */
#ifndef PERCH_WEB_CONTROL_H
#define PERCH_WEB_CONTROL_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/* A command has room for its name, all nodes, and the word all. */
enum { CONTROL_WORDS_MAX = 18, CONTROL_TEXT_SIZE = 1000 };

struct control {
	const char *program; /* path, borrowed; NULL: no demo */
	pid_t child;         /* 0: no command runs */
	int fd;              /* reads the command's output */
	size_t size;
	char text[CONTROL_TEXT_SIZE]; /* output of the command */
};

/* Start a command. `words` ends with NULL. Return false if there is no program,
 * another command runs, or the program cannot be started. */
bool control_start(struct control *control, const char *const *words);
/* Return true once for each command, when it has ended. `failed`: whether it
 * failed. control->text has its output. */
bool control_ended(struct control *control, bool *failed);

#endif
