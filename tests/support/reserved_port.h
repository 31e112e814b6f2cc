/* tests/support/reserved_port.h -- a port number that stays free for one test.
 *
 * A test that binds port 0 owns the number only at that address, and only until
 * it closes the socket. A reserved port lies below the kernel's ephemeral
 * range. So the test can bind it later, again, or at another address of
 * loopback. reserve_ports() of cluster.py takes the same locks.
 */
#ifndef PERCH_TESTS_SUPPORT_RESERVED_PORT_H
#define PERCH_TESTS_SUPPORT_RESERVED_PORT_H

#include <stdint.h>

struct reserved_port {
	uint16_t number; /* 0: none is reserved */
	int lock;        /* a socket with an abstract name */
};

/* Reserve a port that is free for TCP and UDP, until it is released or the
 * process ends. Abort if no port is free. */
struct reserved_port reserved_port_take(void);

/* Do nothing if no port is reserved. */
void reserved_port_release(struct reserved_port *port);

#endif
