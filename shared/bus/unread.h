/* bus/unread.h -- recognise a connection that sends a message without an end.
 *
 * libzmq delivers a message when its last frame is there. It limits the size of
 * a frame, but not their number, so they could fill the memory. A connection
 * sends one message after the other. So if this process has read all messages
 * that libzmq delivers, the bytes since the last one belong to an unfinished
 * message, or are libzmq's heartbeats. This serves the socket for other nodes;
 * client sockets have watchdog.h.
 */
#ifndef PERCH_BUS_UNREAD_H
#define PERCH_BUS_UNREAD_H

#include "clock/clock.h"

/* One connection. All zeros: a new one. */
struct unread {
	uint64_t last;  /* bytes that had arrived at the last look */
	uint64_t begin; /* the same when a message was last read */
	time_ms since;  /* time of `begin` */
	bool is_read;   /* a message was read since the last look */
};

enum {
	UNREAD_MAX = 2 << 20, /* bytes; the longest message has 0.3 MB */
	UNREAD_MS = 50,       /* time between two looks */
	UNREAD_SOON_MS = 2,   /* the same while a message is long */
	UNREAD_LONG = UNREAD_MAX / 4,
	/* Bytes of heartbeats in a second: at most every 2 s, a PING of 42
	 * bytes and a PONG of 40. */
	UNREAD_IDLE = 64,
};

/* Look at a connection, after all messages were read. arrived: all its bytes so
 * far. True if its message is too long. */
bool unread_is_endless(struct unread *unread, uint64_t arrived, time_ms now);
/* True if the message was long at the last look, so look again soon: a fast
 * network brings a hundred megabytes in UNREAD_MS. */
bool unread_is_long(const struct unread *unread);
/* Get the number of bytes that libzmq has read from a TCP connection. Return
 * false if the kernel does not tell. */
bool unread_count(uint64_t *out, int fd);
/* Call unread_is_endless for a TCP connection. */
bool unread_look(struct unread *unread, int fd);

#endif
