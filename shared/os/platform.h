/* os/platform.h -- the functions for which Linux has calls of its own.
 *
 * linux.c implements them for Linux. posix.c does so for other systems, and if
 * PERCH_PORTABLE is defined. All descriptors are close-on-exec.
 */
#ifndef PERCH_OS_PLATFORM_H
#define PERCH_OS_PLATFORM_H

#include <stddef.h>
#include <stdint.h>
#include <time.h>

#include "base/err.h"

#if defined(__linux__) && !defined(PERCH_PORTABLE)
#define OS_IS_LINUX
#endif

/* ---- waking a thread ---- */

struct os_event {
	int fd; /* readable from os_event_set until os_event_clear */
	int write_fd;
};

/* Return false if no descriptor is left. Then, too, the event may be closed. */
MUST_CHECK bool os_event_open(struct os_event *out);
void os_event_close(struct os_event *event);
/* Neither call waits. Any thread may set the event. */
void os_event_set(const struct os_event *event);
void os_event_clear(const struct os_event *event);

/* ---- files and sockets ---- */

/* Open a file only for fstat and fstatvfs. Return -1 on an error, with errno.
 */
int os_open_for_status(const char *path);
/* Open a socket that never blocks. Return -1 on an error, with errno. */
int os_socket(int family, int type);

/* The kernel's report about a TCP connection. */
struct os_tcp {
	uint64_t bytes_received;
	uint64_t bytes_acked; /* sent bytes that the other machine has */
	/* Bytes of the largest segment, with options but without headers. */
	uint32_t segment_size;
	unsigned retransmits; /* of the oldest unacknowledged segment */
	bool has_gap;         /* a later segment has arrived */
};
/* Return false if the connection has ended, or the system has no report. */
MUST_CHECK bool os_tcp_read(struct os_tcp *out, int fd);

/* A set of TCP sockets. `fd` becomes readable when bytes arrive at one of them,
 * although another thread reads these bytes. It is -1 on a system on which
 * os_tcp_read has no report. */
struct os_traffic {
	int fd;
};

/* Return false if no descriptor is left. Then, too, the set may be closed. */
MUST_CHECK bool os_traffic_open(struct os_traffic *out);
void os_traffic_close(struct os_traffic *traffic);
MUST_CHECK bool os_traffic_add(const struct os_traffic *traffic, int fd);
/* Call this before the socket is closed. */
void os_traffic_remove(const struct os_traffic *traffic, int fd);
/* Make `fd` unreadable until more bytes arrive. */
void os_traffic_clear(const struct os_traffic *traffic);

/* ---- clocks ---- */

/* Return the monotonic clock that also runs while the machine is suspended, or
 * else CLOCK_MONOTONIC. */
clockid_t os_uptime_clock(void);
/* True if the kernel reports that the wall clock is synchronised. */
bool os_clock_is_synchronised(void);

#endif
