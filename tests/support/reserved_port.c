/* tests/support/reserved_port.c -- see reserved_port.h. */
#include "support/reserved_port.h"

#include <stddef.h>
#include <stdio.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/check.h"
#include "inet/ip.h"

/* The blocks of cluster.py, up to the ground stations' own port. */
enum { PORTS_FIRST = 10000, PORTS_END = 14550, PORTS_EACH = 50 };

static bool take_lock(struct reserved_port port)
{
	struct sockaddr_un name = {.sun_family = AF_UNIX};
	int length = snprintf(name.sun_path + 1, sizeof(name.sun_path) - 1,
		"perch-test-%u", port.number);
	size_t size =
		offsetof(struct sockaddr_un, sun_path) + 1 + (size_t)length;

	return bind(port.lock, (struct sockaddr *)&name, (socklen_t)size) == 0;
}

static bool is_free(uint16_t number, int type)
{
	int probe = ip_bind(ip_loopback_v4, number, type);

	if (probe >= 0)
		close(probe);
	return probe >= 0;
}

struct reserved_port reserved_port_take(void)
{
	for (uint16_t number = PORTS_FIRST;; number += PORTS_EACH) {
		struct reserved_port port = {
			number, socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)};

		CHECK(number < PORTS_END && port.lock >= 0);
		if (take_lock(port) && is_free(number, SOCK_STREAM) &&
			is_free(number, SOCK_DGRAM))
			return port;
		close(port.lock);
	}
}

void reserved_port_release(struct reserved_port *port)
{
	if (port->number != 0)
		close(port->lock);
	port->number = 0;
}
