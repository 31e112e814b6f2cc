/* tests/unit/bus/unread.c -- the search for endless messages keeps a healthy
 * connection, whatever the kernel has counted.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include <sys/socket.h>
#include <unistd.h>

#include "bus/unread.h"

/* Replace libc's getsockopt in this program: TCP_INFO counts no bytes. */
int getsockopt(int fd, int level, int name, void *value, socklen_t *size)
{
	(void)fd, (void)level, (void)name, (void)value, (void)size;
	return 0;
}

TEST(more_bytes_wait_than_were_counted)
{
	struct unread unread = {0};
	int ends[2];
	assert_int_equal(pipe(ends), 0);
	assert_int_equal(write(ends[1], "answer", 6), 6);
	assert_false(unread_look(&unread, ends[0]));
	assert_false(unread_look(&unread, ends[0]));
	close(ends[0]);
	close(ends[1]);
}
