/* bus/listen.c -- listen for TCP connections whose packets fit into a tunnel.
 *
 * A tunnel or VPN takes smaller packets than the network around it. A router
 * must report a packet that is too large, but firewalls often drop this report.
 * Then small messages arrive, and large ones never do: a network works until
 * the first large block, and then stands still.
 *
 * So each server asks for small packets when a connection begins. The kernel
 * keeps to this limit in both directions.
 */
#include "bus/listen.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "bus/bus.h"

enum {
	BACKLOG = 512,
	HEADERS = 40, /* bytes of the IP and TCP headers */
};

int listen_tcp(const char *endpoint, struct sockaddr_in *address)
{
	char host[INET_ADDRSTRLEN];
	const char *begin = endpoint + strlen("tcp://");
	const char *colon = strrchr(begin, ':');
	size_t size = (size_t)(colon - begin);
	int one = 1, segment = BUS_PACKET_MAX - HEADERS;

	snprintf(host, sizeof(host), "%.*s", (int)size, begin);
	*address = (struct sockaddr_in){
		.sin_family = AF_INET,
		.sin_port = htons((uint16_t)strtoul(colon + 1, NULL, 10)),
	};
	if (strcmp(host, "*") != 0 &&
		(size >= sizeof(host) ||
			inet_pton(AF_INET, host, &address->sin_addr) != 1)) {
		errno = EINVAL;
		return -1;
	}
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return -1;
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one));
	setsockopt(fd, IPPROTO_TCP, TCP_MAXSEG, &segment, sizeof(segment));
	socklen_t length = sizeof(*address);
	if (bind(fd, (struct sockaddr *)address, length) == 0 &&
		listen(fd, BACKLOG) == 0 &&
		getsockname(fd, (struct sockaddr *)address, &length) == 0)
		return fd;
	int error = errno;
	close(fd);
	errno = error;
	return -1;
}
