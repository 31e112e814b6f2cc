/* mavlink/udp.c -- see udp.h.
 */
#include "udp.h"

#include <string.h>

void udp_prepare(int fd)
{
	const int yes = 1;

	/* A socket of IPv6 reports the addresses of both families. */
	if (setsockopt(fd, IPPROTO_IPV6, IPV6_RECVPKTINFO, &yes, sizeof(yes)) !=
		0)
		(void)setsockopt(fd, IPPROTO_IP, IP_PKTINFO, &yes, sizeof(yes));
}

/* The routes choose the interface of an answer, not the way that the datagram
 * came. Only a link-local address needs its own interface. */
static void clear_interface(struct cmsghdr *header)
{
	struct in6_pktinfo v6;
	struct in_pktinfo v4;

	if (header->cmsg_level == IPPROTO_IP) {
		memcpy(&v4, CMSG_DATA(header), sizeof(v4));
		v4.ipi_ifindex = 0;
		memcpy(CMSG_DATA(header), &v4, sizeof(v4));
	} else {
		memcpy(&v6, CMSG_DATA(header), sizeof(v6));
		if (!IN6_IS_ADDR_LINKLOCAL(&v6.ipi6_addr))
			v6.ipi6_ifindex = 0;
		/* With ip_nonlocal_bind, the kernel would send from there. */
		if (IN6_IS_ADDR_MULTICAST(&v6.ipi6_addr))
			v6.ipi6_addr = in6addr_any;
		memcpy(CMSG_DATA(header), &v6, sizeof(v6));
	}
}

ssize_t udp_receive(
	int fd, uint8_t *out, size_t size_max, struct udp_route *from)
{
	struct udp_route route = {.fd = fd};
	struct iovec part = {out, size_max};
	struct msghdr message = {.msg_name = &route.remote,
		.msg_namelen = sizeof(route.remote),
		.msg_iov = &part,
		.msg_iovlen = 1,
		.msg_control = &route.local,
		.msg_controllen = sizeof(route.local)};
	ssize_t size = recvmsg(fd, &message, MSG_DONTWAIT);

	if (size < 0)
		return size;
	route.local_size = message.msg_controllen;
	if (route.local_size > 0)
		clear_interface((struct cmsghdr *)&route.local);
	*from = route;
	return size;
}

void udp_send(const struct udp_route *to, struct view bytes)
{
	struct udp_route route = *to;
	struct iovec part = {(void *)bytes.data, bytes.size};
	struct msghdr message = {.msg_name = &route.remote,
		.msg_iov = &part,
		.msg_iovlen = 1,
		.msg_control = &route.local,
		.msg_controllen = route.local_size};

	if (route.remote.any.sa_family == AF_UNSPEC)
		return;
	message.msg_namelen = socket_address_size(&route.remote.any);
	if (sendmsg(route.fd, &message, MSG_DONTWAIT) >= 0)
		return;

	/* The called address is gone, or it is that of a broadcast. A go-around
	 * must leave all the same, so the kernel chooses the source. */
	message.msg_controllen = 0;
	(void)!sendmsg(route.fd, &message, MSG_DONTWAIT);
}
