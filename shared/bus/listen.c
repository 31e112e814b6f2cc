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
#include <sys/socket.h>
#include <unistd.h>

#include "bus/bus.h"

enum { BACKLOG = 512, HEADERS_V4 = 20 + 20, HEADERS_V6 = 40 + 20 };

unsigned listen_header_size(struct ip address)
{
	return ip_is_v4(address) ? HEADERS_V4 : HEADERS_V6;
}

int listen_tcp(struct endpoint *endpoint)
{
	int segment = BUS_PACKET_MAX - (int)listen_header_size(endpoint->ip);
	union socket_address address;
	socklen_t size = sizeof(address);

	int fd = ip_bind(endpoint->ip, endpoint->port, SOCK_STREAM);
	if (fd < 0)
		return -1;
	setsockopt(fd, IPPROTO_TCP, TCP_MAXSEG, &segment, sizeof(segment));
	if (listen(fd, BACKLOG) == 0 &&
		getsockname(fd, &address.any, &size) == 0) {
		endpoint->port = socket_address_port(&address.any);
		return fd;
	}

	int error = errno;
	close(fd);
	errno = error;
	return -1;
}
