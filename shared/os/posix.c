/* os/posix.c -- platform.h with the calls of POSIX alone. README.md lists what
 * is missing. */
#include "os/platform.h"

#ifndef OS_IS_LINUX

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/check.h"
#include "os/retry.h"

static void set_flags(int fd)
{
	CHECK(fcntl(fd, F_SETFD, FD_CLOEXEC) != -1);
	CHECK(fcntl(fd, F_SETFL, O_NONBLOCK) != -1);
}

/* ---- waking a thread ---- */

bool os_event_open(struct os_event *out)
{
	int ends[2];

	out->fd = out->write_fd = -1;
	if (pipe(ends) != 0)
		return false;

	set_flags(ends[0]);
	set_flags(ends[1]);
	*out = (struct os_event){.fd = ends[0], .write_fd = ends[1]};
	return true;
}

void os_event_close(struct os_event *event)
{
	if (event->fd < 0)
		return;
	close(event->write_fd);
	close(event->fd);
	event->fd = event->write_fd = -1;
}

/* A full pipe is readable already. */
void os_event_set(const struct os_event *event)
{
	CHECK(RETRY(write(event->write_fd, "", 1)) == 1 || errno == EAGAIN);
}

void os_event_clear(const struct os_event *event)
{
	char bytes[256];

	while (RETRY(read(event->fd, bytes, sizeof(bytes))) == sizeof(bytes))
		continue;
}

/* ---- files and sockets ---- */

int os_open_for_status(const char *path)
{
	return RETRY(open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC));
}

int os_socket(int family, int type)
{
	int fd = socket(family, type, 0);

	if (fd >= 0)
		set_flags(fd);
	return fd;
}

bool os_tcp_read(struct os_tcp *, int)
{
	return false;
}

bool os_traffic_open(struct os_traffic *out)
{
	out->fd = -1;
	return true;
}

void os_traffic_close(struct os_traffic *)
{
}

bool os_traffic_add(const struct os_traffic *, int)
{
	return true;
}

void os_traffic_remove(const struct os_traffic *, int)
{
}

void os_traffic_clear(const struct os_traffic *)
{
}

/* ---- clocks ---- */

clockid_t os_uptime_clock(void)
{
	return CLOCK_MONOTONIC;
}

bool os_clock_is_synchronised(void)
{
	return false;
}

#endif
