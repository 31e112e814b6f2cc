/* tests/support/preload/shift.c -- gives one program (LD_PRELOAD) a wall clock
 * that is wrong, and that no time service has synchronised. All other clocks
 * are right.
 *
 * PERCH_SHIFT_MS is the difference. If it is a path instead, the difference is
 * in that file, and a test can change it while the program runs. With
 * PERCH_SHIFT_SYNCHRONISED, the clock counts as right.
 */
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/timex.h>
#include <time.h>
#include <unistd.h>

enum { NS_PER_MS = 1000000, NS_PER_S = 1000000000, FILE_BYTES = 16 };

/* Return the text of the difference. A file stays mapped, so that each look at
 * the clock reads its present content. */
static const char *shift_text(void)
{
	static const char *text;

	if (text != NULL)
		return text;
	text = getenv("PERCH_SHIFT_MS");
	if (text == NULL || text[0] != '/')
		return text;
	int file = open(text, O_RDONLY | O_CLOEXEC);
	text = mmap(NULL, FILE_BYTES, PROT_READ, MAP_SHARED, file, 0);
	if (text == MAP_FAILED)
		abort();
	close(file);
	return text;
}

int clock_gettime(clockid_t which, struct timespec *out)
{
	long result = syscall(SYS_clock_gettime, which, out);

	if (result != 0 || which != CLOCK_REALTIME || shift_text() == NULL)
		return (int)result;
	long ms = strtol(shift_text(), NULL, 10);
	out->tv_sec += ms / 1000;
	out->tv_nsec += ms % 1000 * NS_PER_MS;
	if (out->tv_nsec < 0) {
		out->tv_sec--;
		out->tv_nsec += NS_PER_S;
	} else if (out->tv_nsec >= NS_PER_S) {
		out->tv_sec++;
		out->tv_nsec -= NS_PER_S;
	}
	return 0;
}

int adjtimex(struct timex *state)
{
	(void)state;
	return getenv("PERCH_SHIFT_SYNCHRONISED") != NULL ? TIME_OK
							  : TIME_ERROR;
}
