/* tests/unit/service/output.c -- a program whose reader is slow does other work
 * while it waits, and loses no output, or goes on without its reader. */
/* test: short sanitized */
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "service/output.h"
#include "service/process.h"

enum { LINES = 10000, LATE = 3 };

static const char line[] = "a line that somebody reads later\n";

/* The writing process. The reader starts when `waits` reaches LATE. */
struct writer {
	int begin; /* pipe that starts the reader */
	int waits;
};

static void wait_once(void *context)
{
	struct writer *writer = context;

	if (++writer->waits == LATE && write(writer->begin, "", 1) != 1)
		_exit(2);
}

/* Print all lines. Exit with 0 if the process had to wait for the reader, and
 * all output was written. */
static _Noreturn void write_all(int out, int begin)
{
	struct writer writer = {.begin = begin};

	dup2(out, STDOUT_FILENO);
	output_guard();
	output_on_blocked(wait_once, &writer);
	for (int i = 0; i < LINES; i++)
		printf("%s", line);
	_exit(output_flush("test") && writer.waits >= LATE ? 0 : 1);
}

TEST(a_late_reader)
{
	int out[2], begin[2], status = 0;
	char byte;

	assert_int_equal(pipe(out), 0);
	assert_int_equal(pipe(begin), 0);
	pid_t child = fork();
	if (child == 0)
		write_all(out[1], begin[1]);
	close(out[1]);
	close(begin[1]);
	assert_int_equal(read(begin[0], &byte, 1), 1);
	FILE *file = fdopen(out[0], "r");
	char text[2 * sizeof(line)];
	int count = 0;
	while (fgets(text, sizeof(text), file) != NULL) {
		assert_string_equal(text, line);
		count++;
	}
	assert_int_equal(count, LINES);
	fclose(file);
	close(begin[0]);
	assert_int_equal(waitpid(child, &status, 0), child);
	assert_true(WIFEXITED(status));
	assert_int_equal(WEXITSTATUS(status), 0);
}

/* Print lines that nobody reads yet. Then start the reader, and print another
 * one. Exit with 0 if everything else was written. */
static _Noreturn void write_in_background(int out, int begin)
{
	dup2(out, STDOUT_FILENO);
	output_in_background(true);
	for (int i = 0; i < LINES; i++) {
		printf("%s", line);
		fflush(stdout);
	}
	if (write(begin, "", 1) != 1 || !output_flush("test"))
		_exit(1);
	printf("the end\n");
	_exit(output_flush("test") ? 0 : 1);
}

/* The program goes on without its reader, and says how many lines are lost. */
TEST(no_reader)
{
	int out[2], begin[2], status = 0, count = 0, lost = 0;
	char text[2 * sizeof(line)] = "", byte;

	assert_int_equal(pipe(out), 0);
	assert_int_equal(pipe(begin), 0);
	pid_t child = fork();
	if (child == 0) {
		alarm(60);
		write_in_background(out[1], begin[1]);
	}
	close(out[1]);
	close(begin[1]);
	assert_int_equal(read(begin[0], &byte, 1), 1);
	FILE *file = fdopen(out[0], "r");
	while (fgets(text, sizeof(text), file) != NULL &&
		strcmp(text, line) == 0)
		count++;
	assert_int_equal(
		sscanf(text, "{\"event\":\"lost\",\"lines\":%d}", &lost), 1);
	assert_int_equal(count + lost, LINES);
	assert_non_null(fgets(text, sizeof(text), file));
	assert_string_equal(text, "the end\n");
	fclose(file);
	close(begin[0]);
	assert_int_equal(waitpid(child, &status, 0), child);
	assert_true(WIFEXITED(status));
	assert_int_equal(WEXITSTATUS(status), 0);
}

TEST(a_file_never_gets_the_descriptor_of_a_closed_stream)
{
	int status = 0;
	pid_t child = fork();

	if (child == 0) {
		close(STDIN_FILENO);
		close(STDERR_FILENO);
		streams_open();
		_exit(dup(STDOUT_FILENO) <= STDERR_FILENO ||
			write(STDERR_FILENO, "x", 1) != 1);
	}
	assert_int_equal(waitpid(child, &status, 0), child);
	assert_int_equal(status, 0);
}

static void interrupt(void *context)
{
	kill(getpid(), *(int *)context);
}

/* Both streams go into one full pipe, as with `2>&1 | less`. */
TEST(a_signal_ends_a_program_whose_reader_hangs)
{
	int signals[] = {SIGINT, SIGTERM}, out[2], status = 0;

	assert_int_equal(pipe(out), 0);
	for (size_t i = 0; i < 2; i++) {
		if (fork() != 0)
			continue;
		alarm(60);
		dup2(out[1], STDOUT_FILENO);
		dup2(out[1], STDERR_FILENO);
		int fd = signals_open();
		output_on_blocked(interrupt, &signals[i]);
		for (int j = 0; j < LINES; j++)
			printf("%s", line);
		_exit(signals_take(fd) != signals[i] || output_flush("test"));
	}
	for (size_t i = 0; i < 2; i++) {
		assert_true(wait(&status) > 0);
		assert_int_equal(status, 0);
	}
	close(out[0]);
	close(out[1]);
}
