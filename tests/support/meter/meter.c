/* tests/support/meter/meter.c -- runs a test, and prints its processor time.
 *
 *	meter COMMAND...
 *
 * Tests run side by side, so a test's duration says little about its cost.
 * time(1) would miss the nodes of a cluster, which outlive their launcher. This
 * program adopts such orphans, and so counts them.
 */
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

static double seconds(struct timeval time)
{
	return (double)time.tv_sec + (double)time.tv_usec / 1e6;
}

int main(int argc, char **argv)
{
	struct rusage usage = {0};
	pid_t test, ended;
	int status;

	if (argc < 2) {
		fputs("usage: meter COMMAND...\n", stderr);
		return 2;
	}
	(void)prctl(PR_SET_CHILD_SUBREAPER, 1);
	int error = posix_spawnp(&test, argv[1], NULL, NULL, argv + 1, environ);
	if (error != 0) {
		fprintf(stderr, "error: cannot run %s: %s\n", argv[1],
			strerror(error));
		return 1;
	}

	while ((ended = wait(&status)) != test) {
		if (ended < 0) {
			perror("error: wait");
			return 1;
		}
	}

	(void)getrusage(RUSAGE_CHILDREN, &usage);
	printf("\nprocessor time: %.1f s\n",
		seconds(usage.ru_utime) + seconds(usage.ru_stime));
	if (WIFEXITED(status))
		return WEXITSTATUS(status);
	printf("error: %s\n", strsignal(WTERMSIG(status)));
	return 128 + WTERMSIG(status);
}
