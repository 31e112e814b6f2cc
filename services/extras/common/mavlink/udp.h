/* mavlink/udp.h -- receives datagrams, and answers them.
 *
 * A machine with IPv6 usually has several addresses, and the kernel prefers a
 * temporary one as the source. An aircraft's connected socket or firewall drops
 * an answer from there. So each answer leaves from the address that was called,
 * as long as this machine has it.
 */
#ifndef PERCH_MAVLINK_UDP_H
#define PERCH_MAVLINK_UDP_H

#include "inet/ip.h"

/* The way back to a sender. All zero: none is known. */
struct udp_route {
	int fd;
	union socket_address remote;
	/* The called address, as the kernel reports it (RFC 3542, ip(7)). */
	struct udp_control {
		_Alignas(struct cmsghdr) char bytes[CMSG_SPACE(
			sizeof(struct in6_pktinfo))];
	} local;
	size_t local_size;
};

/* Call this once for a socket, before udp_receive. */
void udp_prepare(int fd);
/* Read one datagram into `out`. Return its size, or -1 if none is waiting. */
ssize_t udp_receive(
	int fd, uint8_t *out, size_t size_max, struct udp_route *from);
/* Send a datagram, and ignore errors: an aircraft asks again if one was lost,
 * and counts as silent if the socket is broken. */
void udp_send(const struct udp_route *to, struct view bytes);

#endif
