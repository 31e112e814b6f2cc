/* tests/support/preload/shift.c -- gives one program (LD_PRELOAD) a wall clock
 * that is wrong, and that no time service has synchronised, or a slow monotonic
 * clock.
 *
 * PERCH_SHIFT_MS is the difference. If it is a path instead, the difference is
 * in that file, and a test can change it while the program runs. With
 * PERCH_SHIFT_SYNCHRONISED, the clock counts as right.
 *
 * With PERCH_SLOWDOWN, the monotonic clock runs so many times slower.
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

static long long slowdown, origin_ns;

static long long ns_of(struct timespec time)
{
	return (long long)time.tv_sec * NS_PER_S + time.tv_nsec;
}

__attribute__((constructor)) static void read_slowdown(void)
{
	const char *text = getenv("PERCH_SLOWDOWN");
	struct timespec now;

	if (text == NULL || syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &now))
		return;
	origin_ns = ns_of(now);
	slowdown = strtol(text, NULL, 10);
}

static struct timespec slowed(struct timespec time)
{
	long long ns = origin_ns + (ns_of(time) - origin_ns) / slowdown;

	return (struct timespec){
		.tv_sec = ns / NS_PER_S, .tv_nsec = ns % NS_PER_S};
}

int clock_gettime(clockid_t which, struct timespec *out)
{
	long result = syscall(SYS_clock_gettime, which, out);

	if (result == 0 && which == CLOCK_MONOTONIC && slowdown > 1)
		*out = slowed(*out);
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
