/* controller/drivers/mavlink/udp.c -- see udp.h.
 */
#include "udp.h"

#include <string.h>

/* Room for the local address of a datagram (RFC 3542, section 6). */
struct udp_control {
	_Alignas(struct cmsghdr) char bytes[CMSG_SPACE(
		sizeof(struct in6_pktinfo))];
};

void udp_prepare(int fd)
{
	const int yes = 1;

	/* A socket of IPv4 refuses the option, and does not need it. */
	(void)setsockopt(fd, IPPROTO_IPV6, IPV6_RECVPKTINFO, &yes, sizeof(yes));
}

/* Return the called address, unless it cannot be a source. An IPv4 address may
 * be that of a broadcast. */
static struct in6_addr called_address(struct msghdr *message)
{
	const struct cmsghdr *header = CMSG_FIRSTHDR(message);
	struct in6_pktinfo info;

	if (header == NULL || header->cmsg_level != IPPROTO_IPV6 ||
		header->cmsg_type != IPV6_PKTINFO)
		return in6addr_any;
	memcpy(&info, CMSG_DATA(header), sizeof(info));
	if (IN6_IS_ADDR_MULTICAST(&info.ipi6_addr) ||
		IN6_IS_ADDR_V4MAPPED(&info.ipi6_addr))
		return in6addr_any;
	return info.ipi6_addr;
}

ssize_t udp_receive(
	int fd, uint8_t *out, size_t size_max, struct udp_route *from)
{
	union socket_address remote = {.v6 = {0}};
	struct udp_control control;
	struct iovec part = {out, size_max};
	struct msghdr message = {.msg_name = &remote,
		.msg_namelen = sizeof(remote),
		.msg_iov = &part,
		.msg_iovlen = 1,
		.msg_control = &control,
		.msg_controllen = sizeof(control)};
	ssize_t size = recvmsg(fd, &message, MSG_DONTWAIT);

	if (size >= 0)
		*from = (struct udp_route){
			fd, remote, called_address(&message)};
	return size;
}

void udp_send(const struct udp_route *to, struct view bytes)
{
	const struct in6_pktinfo info = {.ipi6_addr = to->local};
	union socket_address remote = to->remote;
	struct udp_control control = {{0}};
	struct iovec part = {(void *)bytes.data, bytes.size};
	struct msghdr message = {
		.msg_name = &remote, .msg_iov = &part, .msg_iovlen = 1};

	if (remote.any.sa_family == AF_UNSPEC)
		return;
	message.msg_namelen = socket_address_size(&remote.any);

	if (!IN6_IS_ADDR_UNSPECIFIED(&to->local)) {
		struct cmsghdr *header = (struct cmsghdr *)&control;

		header->cmsg_level = IPPROTO_IPV6;
		header->cmsg_type = IPV6_PKTINFO;
		header->cmsg_len = CMSG_LEN(sizeof(info));
		memcpy(CMSG_DATA(header), &info, sizeof(info));
		message.msg_control = &control;
		message.msg_controllen = sizeof(control);
	}
	(void)!sendmsg(to->fd, &message, MSG_DONTWAIT);
}
