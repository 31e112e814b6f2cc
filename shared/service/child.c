/* service/child.c -- see child.h.
 */
#include "service/child.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/text_file.h"
#include "service/path.h"

enum { COMMAND_BYTES = 1024, WORDS_MAX = 16, FIRST_LINE_BYTES = 256 };

/* Return a copy of a command's word. A program's name without a slash is looked
 * up in PATH. An argument is taken for a path if it begins with ./ or ../ */
static char *copy_word(const char *word, bool is_program, const char *settings)
{
	bool is_path = is_program ? strchr(word, '/') != NULL
				  : strncmp(word, "./", 2) == 0 ||
					    strncmp(word, "../", 3) == 0;

	return path_in_file(is_path ? settings : NULL, word);
}

static void free_words(char **words)
{
	for (; *words != NULL; words++)
		free(*words);
}

/* Split a command at its spaces. Return false if it has no word or too many. */
static bool split(
	char *words[WORDS_MAX + 1], const char *command, const char *settings)
{
	char copy[COMMAND_BYTES], *rest;
	size_t count = 0;

	if (snprintf(copy, sizeof(copy), "%s", command) >= COMMAND_BYTES)
		return false;

	char *word = strtok_r(copy, " ", &rest);
	for (; word != NULL && count < WORDS_MAX; count++) {
		words[count] = copy_word(word, count == 0, settings);
		word = strtok_r(NULL, " ", &rest);
	}
	words[count] = NULL;

	if (word != NULL)
		free_words(words);
	return count > 0 && word == NULL;
}

/* Run the command in its own process group, with these descriptors as its
 * standard input, its standard output and descriptors 3 and 4. Undo the changes
 * of signals_open(), which a new process would inherit. */
static int spawn(
	pid_t *pid, char **words, int input, int output, int tie, int file)
{
	posix_spawn_file_actions_t files;
	posix_spawnattr_t attributes;
	sigset_t none, ignored;
	int error;

	sigemptyset(&none);
	sigemptyset(&ignored);
	sigaddset(&ignored, SIGPIPE);
	posix_spawnattr_init(&attributes);
	posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP |
						      POSIX_SPAWN_SETSIGMASK |
						      POSIX_SPAWN_SETSIGDEF);
	posix_spawnattr_setpgroup(&attributes, 0);
	posix_spawnattr_setsigmask(&attributes, &none);
	posix_spawnattr_setsigdefault(&attributes, &ignored);
	posix_spawn_file_actions_init(&files);
	posix_spawn_file_actions_adddup2(&files, input, STDIN_FILENO);
	posix_spawn_file_actions_adddup2(&files, output, STDOUT_FILENO);
	posix_spawn_file_actions_adddup2(&files, tie, 3);
	if (file >= 0)
		posix_spawn_file_actions_adddup2(&files, file, 4);
	posix_spawn_file_actions_addclosefrom_np(&files, file >= 0 ? 5 : 4);
	error = posix_spawnp(
		pid, words[0], &files, &attributes, words, environ);
	posix_spawn_file_actions_destroy(&files);
	posix_spawnattr_destroy(&attributes);
	return error;
}

static void close_pipes(struct child *child)
{
	close(child->input);
	close(child->output);
	close(child->tie);
	child->pid = 0;
}

/* Both processes have one end of `tie`, a pipe without data. When this process
 * ends, even by SIGKILL, the kernel closes our end. Then it sends the signal of
 * F_SETSIG to the program's process group (fcntl(2)). */
int child_start_with(struct child *child, const char *command,
	const char *settings, const char *word, const char *value, int file)
{
	char *words[WORDS_MAX + 1];
	int input[2] = {-1, -1}, output[2] = {-1, -1}, tie[2] = {-1, -1};
	int error = 0;

	if (!split(words, command, settings))
		return E2BIG;
	for (char **at = words; word != NULL && *at != NULL; at++) {
		if (strcmp(*at, word) == 0) {
			free(*at);
			*at = path_in_file(NULL, value);
		}
	}

	if (pipe2(input, O_CLOEXEC) != 0 || pipe2(output, O_CLOEXEC) != 0 ||
		pipe2(tie, O_CLOEXEC) != 0)
		error = errno;
	*child = (struct child){
		.input = input[1], .output = output[0], .tie = tie[1]};
	if (error == 0)
		error = spawn(
			&child->pid, words, input[0], output[1], tie[0], file);
	if (error == 0) {
		fcntl(tie[0], F_SETOWN, -child->pid);
		fcntl(tie[0], F_SETSIG, SIGKILL);
		fcntl(tie[0], F_SETFL, O_ASYNC);
		fcntl(child->input, F_SETFL, O_NONBLOCK);
		fcntl(child->output, F_SETFL, O_NONBLOCK);
	} else {
		close_pipes(child);
	}
	close(input[0]);
	close(output[1]);
	close(tie[0]);
	free_words(words);
	return error;
}

int child_start(struct child *child, const char *command, const char *settings)
{
	return child_start_with(child, command, settings, NULL, NULL, -1);
}

const char *child_windows_fault(const char *command, const char *settings)
{
	char *words[WORDS_MAX + 1], line[FIRST_LINE_BYTES];

	if (!split(words, command, settings))
		return NULL;
	FILE *file = fopen(words[0], "re");
	free_words(words);

	if (file == NULL || fgets(line, sizeof(line), file) == NULL)
		line[0] = '\0';
	if (file != NULL)
		fclose(file);

	size_t size = strlen(line), kept = size;
	bool is_marked = line[0] != '#';
	if (!text_file_clean(line, &kept))
		return "is not UTF-8 (for UTF-16, first use iconv -f UTF-16)";
	if (kept == size || strncmp(line, "#!", 2) != 0)
		return NULL;
	return is_marked ? "begins with a byte order mark"
			 : "has Windows line endings (CR LF)";
}

bool child_has_ended(const struct child *child)
{
	siginfo_t ended = {0};

	return waitid(P_PID, (id_t)child->pid, &ended,
		       WEXITED | WNOHANG | WNOWAIT) == 0 &&
	       ended.si_pid != 0;
}

int child_reap(struct child *child)
{
	int status = 0;

	child_kill(child); /* until waitpid, no other process gets this id */
	waitpid(child->pid, &status, 0);
	close_pipes(child);
	return status;
}

void child_kill(const struct child *child)
{
	kill(-child->pid, SIGKILL);
}

void child_end(struct child *child, int timeout_ms)
{
	/* glibc has a function for this call only since 2.36. */
	struct pollfd ended = {
		.fd = (int)syscall(SYS_pidfd_open, child->pid, 0),
		.events = POLLIN,
	};

	close(child->input);
	child->input = -1;
	(void)!poll(&ended, 1, timeout_ms);
	close(ended.fd);
	(void)child_reap(child);
}
