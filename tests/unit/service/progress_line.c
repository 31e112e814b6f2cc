/* tests/unit/service/progress_line.c -- progress appears only on a terminal,
 * and is erased before other output. */
/* test: short sanitized */
#include "unit/unit.h"

#include <pty.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#include "service/progress_line.h"

/* Work until a byte arrives on standard input. */
static _Noreturn void work(void)
{
	setenv("TERM", "xterm", 1);
	progress_line_start();
	progress_line_show("short work");
	fputs("first\n", stderr);
	progress_line_blocks("long work", 3, 7);
	bool is_told = getchar() == '\n';
	puts("result");
	_exit(is_told ? 0 : 1);
}

static void read_until(int fd, char text[4096], const char *end)
{
	while (strstr(text, end) == NULL)
		assert_true(
			read(fd, text + strlen(text), 4095 - strlen(text)) > 0);
}

TEST(long_work_is_shown_and_erased)
{
	char text[4096] = "";
	int terminal, status;

	fflush(NULL);
	pid_t child = forkpty(&terminal, NULL, NULL, NULL);
	assert_true(child >= 0);
	if (child == 0)
		work();

	read_until(terminal, text, "long work: block 3 of 7 (");
	assert_int_equal(write(terminal, "\n", 1), 1);
	read_until(terminal, text, "result");
	assert_memory_equal(text, "first\r\n", 7);
	assert_non_null(strstr(text, "\r\033[Kresult"));
	assert_int_equal(waitpid(child, &status, 0), child);
	assert_int_equal(status, 0);
	close(terminal);
}

TEST(a_pipe_gets_no_progress)
{
	int ends[2], saved = dup(STDERR_FILENO);
	const FILE *before = stderr;

	assert_int_equal(pipe(ends), 0);
	dup2(ends[1], STDERR_FILENO);
	progress_line_start();
	dup2(saved, STDERR_FILENO);
	assert_ptr_equal(stderr, before);
	close(ends[0]);
	close(ends[1]);
	close(saved);
}
