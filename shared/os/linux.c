/* os/linux.c -- platform.h for Linux. */
#include "os/platform.h"

#ifdef OS_IS_LINUX

#include <fcntl.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/timex.h>
#include <unistd.h>

#include "base/check.h"
#include "os/retry.h"

/* ---- waking a thread ---- */

bool os_event_open(struct os_event *out)
{
	out->fd = out->write_fd = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
	return out->fd >= 0;
}

void os_event_close(struct os_event *event)
{
	if (event->fd >= 0)
		close(event->fd);
	event->fd = event->write_fd = -1;
}

void os_event_set(const struct os_event *event)
{
	CHECK(eventfd_write(event->write_fd, 1) == 0);
}

void os_event_clear(const struct os_event *event)
{
	eventfd_t count;

	CHECK(eventfd_read(event->fd, &count) == 0 || errno == EAGAIN);
}

/* ---- files and sockets ---- */

int os_open_for_status(const char *path)
{
	return RETRY(open(path, O_PATH | O_CLOEXEC));
}

int os_socket(int family, int type)
{
	return socket(family, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
}

bool os_tcp_read(struct os_tcp *out, int fd)
{
	enum { TIME_STAMP = 12 }; /* bytes of this option of TCP */
	struct tcp_info info = {0};
	socklen_t size = sizeof(info);

	if (getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &size) != 0)
		return false;

	bool has_time = (info.tcpi_options & TCPI_OPT_TIMESTAMPS) != 0;
	*out = (struct os_tcp){
		.bytes_received = info.tcpi_bytes_received,
		.bytes_acked = info.tcpi_bytes_acked,
		.segment_size = info.tcpi_snd_mss + (has_time ? TIME_STAMP : 0),
		.retransmits = info.tcpi_retransmits,
		.has_gap = info.tcpi_sacked > 0,
	};
	return true;
}

bool os_traffic_open(struct os_traffic *out)
{
	out->fd = epoll_create1(EPOLL_CLOEXEC);
	return out->fd >= 0;
}

void os_traffic_close(struct os_traffic *traffic)
{
	if (traffic->fd >= 0)
		close(traffic->fd);
	traffic->fd = -1;
}

bool os_traffic_add(const struct os_traffic *traffic, int fd)
{
	/* The other thread has often read the bytes already, and then epoll
	 * would report nothing. But it does report room to write. */
	struct epoll_event event = {.events = EPOLLIN | EPOLLOUT | EPOLLET};

	return epoll_ctl(traffic->fd, EPOLL_CTL_ADD, fd, &event) == 0;
}

void os_traffic_remove(const struct os_traffic *traffic, int fd)
{
	(void)epoll_ctl(traffic->fd, EPOLL_CTL_DEL, fd, NULL);
}

void os_traffic_clear(const struct os_traffic *traffic)
{
	enum { EVENTS_MAX = 128 }; /* with more, `fd` stays readable */
	struct epoll_event events[EVENTS_MAX];

	(void)epoll_wait(traffic->fd, events, EVENTS_MAX, 0);
}

/* ---- clocks ---- */

clockid_t os_uptime_clock(void)
{
	return CLOCK_BOOTTIME;
}

/* Some containers forbid this call. Then nothing shows that the clock is right.
 */
bool os_clock_is_synchronised(void)
{
	struct timex state = {.modes = 0}; /* change nothing */
	int result = adjtimex(&state);

	return result >= 0 && result != TIME_ERROR;
}

#endif
