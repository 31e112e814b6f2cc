/* bus/unread.c -- count the bytes of unfinished messages. */
#include "bus/unread.h"

#include <sys/ioctl.h>

#include "os/platform.h"

bool unread_is_endless(struct unread *unread, uint64_t arrived, time_ms now)
{
	if (unread->is_read)
		unread->begin = arrived;
	if (unread->is_read || unread->since == 0)
		unread->since = now;
	/* The newest bytes may be a message that is delivered in a moment. So
	 * compare those of the last look. */
	uint64_t idle = (uint64_t)(now - unread->since) * UNREAD_IDLE / 1000;
	bool is_endless = unread->last > unread->begin + UNREAD_MAX + idle;
	unread->last = arrived;
	unread->is_read = false;
	return is_endless;
}

bool unread_is_long(const struct unread *unread)
{
	return unread->last > unread->begin + UNREAD_LONG;
}

bool unread_count(uint64_t *out, int fd)
{
	struct os_tcp tcp;
	int waiting = 0;

	if (!os_tcp_read(&tcp, fd) || ioctl(fd, FIONREAD, &waiting) != 0)
		return false;
	/* More bytes can wait than were counted: they arrived between the two
	 * calls, or the system does not count them (QEMU's user mode). */
	if ((uint64_t)waiting > tcp.bytes_received)
		return false;
	/* On a busy machine, much can wait until libzmq reads it. That is no
	 * unfinished message. */
	*out = tcp.bytes_received - (uint64_t)waiting;
	return true;
}

bool unread_look(struct unread *unread, int fd)
{
	uint64_t arrived;

	return unread_count(&arrived, fd) &&
	       unread_is_endless(unread, arrived, clock_monotonic());
}
