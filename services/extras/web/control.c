/* web/control.c -- run the commands of a demo cluster. */
#include "control.h"

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

extern char **environ;

/* Start the program in a process group of its own, so that Ctrl-C does not
 * interrupt it. This process blocks signals and ignores SIGPIPE; the program
 * must not. */
static bool spawn(struct control *control, char *const *arguments, int out)
{
	posix_spawnattr_t attributes;
	posix_spawn_file_actions_t files;
	sigset_t none, broken_pipe;

	sigemptyset(&none);
	sigemptyset(&broken_pipe);
	sigaddset(&broken_pipe, SIGPIPE);

	posix_spawnattr_init(&attributes);
	posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK |
						      POSIX_SPAWN_SETSIGDEF |
						      POSIX_SPAWN_SETPGROUP);
	posix_spawnattr_setsigdefault(&attributes, &broken_pipe);
	posix_spawnattr_setsigmask(&attributes, &none);

	posix_spawn_file_actions_init(&files);
	posix_spawn_file_actions_addopen(&files, 0, "/dev/null", O_RDONLY, 0);
	posix_spawn_file_actions_adddup2(&files, out, 1);
	posix_spawn_file_actions_adddup2(&files, out, 2);

	int err = posix_spawn(&control->child, control->program, &files,
		&attributes, arguments, environ);

	posix_spawn_file_actions_destroy(&files);
	posix_spawnattr_destroy(&attributes);
	if (err != 0)
		control->child = 0;
	return err == 0;
}

bool control_start(struct control *control, const char *const *words)
{
	char *arguments[CONTROL_WORDS_MAX + 2] = {(char *)control->program};
	int pipes[2];

	for (size_t i = 0; i < CONTROL_WORDS_MAX && words[i] != NULL; i++)
		arguments[i + 1] = (char *)words[i];

	if (control->program == NULL || control->child != 0 ||
		pipe2(pipes, O_CLOEXEC) != 0)
		return false;

	fcntl(pipes[0], F_SETFL, O_NONBLOCK);
	bool started = spawn(control, arguments, pipes[1]);
	close(pipes[1]);
	if (!started)
		close(pipes[0]);

	control->fd = pipes[0];
	control->size = 0;
	control->text[0] = '\0';
	return started;
}

/* Store the beginning of the output. Read the rest, too, or the program would
 * wait. */
static void read_output(struct control *control)
{
	char buffer[512];
	ssize_t got;
	while ((got = read(control->fd, buffer, sizeof(buffer))) > 0) {
		size_t room = sizeof(control->text) - 1 - control->size;
		size_t size = (size_t)got < room ? (size_t)got : room;
		memcpy(control->text + control->size, buffer, size);
		control->size += size;
		control->text[control->size] = '\0';
	}
}

bool control_ended(struct control *control, bool *failed)
{
	int status;
	if (control->child == 0)
		return false;
	pid_t ended = waitpid(control->child, &status, WNOHANG);
	read_output(control);
	if (ended == 0)
		return false;
	close(control->fd);
	control->child = 0;
	*failed = ended < 0 || !WIFEXITED(status) || WEXITSTATUS(status) != 0;
	return true;
}
