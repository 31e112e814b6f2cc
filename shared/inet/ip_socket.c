/* inet/ip_socket.c -- the functions of ip.h that open a socket. A browser has
 * none, and gets ip.c alone. */
#include "inet/ip.h"

#include <errno.h>
#include <unistd.h>

#include "base/check.h"
#include "os/platform.h"

static int bind_at(struct ip ip, uint16_t port, int type)
{
	const union socket_address address = socket_address_of(ip, port);
	const int yes = 1, no = 0;
	int fd = os_socket(address.any.sa_family, type);

	if (fd < 0)
		return -1;
	/* With UDP, this option would let two programs share a port. */
	if (type == SOCK_STREAM)
		setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
	if (!ip_is_v4(ip))
		setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &no, sizeof(no));
	if (bind(fd, &address.any, socket_address_size(&address.any)) == 0)
		return fd;

	int error = errno;
	close(fd);
	errno = error;
	return -1;
}

int ip_bind(struct ip ip, uint16_t port, int type)
{
	int fd = bind_at(ip, port, type);

	if (fd < 0 && errno == EAFNOSUPPORT && ip_equal(ip, (struct ip){{0}}))
		return bind_at(ip_any_v4, port, type);
	return fd;
}

/* The kernel looks for a route when a UDP socket connects. If we cannot ask it,
 * we claim no fault. */
static bool lacks_route(struct ip ip)
{
	const union socket_address to = socket_address_of(ip, 1);
	int fd = os_socket(to.any.sa_family, SOCK_DGRAM);

	if (fd < 0)
		return errno == EAFNOSUPPORT;
	bool lacks = connect(fd, &to.any, socket_address_size(&to.any)) != 0 &&
		     (errno == ENETUNREACH || errno == EADDRNOTAVAIL);
	close(fd);
	return lacks;
}

const char *ip_route_fault(const struct ip *addresses, size_t count)
{
	size_t v4 = 0;

	CHECK(count > 0);
	for (size_t i = 0; i < count; i++) {
		if (!lacks_route(addresses[i]))
			return NULL;
		v4 += ip_is_v4(addresses[i]);
	}

	if (v4 == count)
		return "it has only IPv4, and this machine has no IPv4 route "
		       "to it; add one, or give it a name that has an IPv6 "
		       "address, too";
	if (v4 == 0)
		return "it has only IPv6, and this machine has no IPv6 route "
		       "to it; add one, or give it a name that has an IPv4 "
		       "address, too";
	return "this machine has no route to any of its addresses; is the "
	       "network up?";
}
