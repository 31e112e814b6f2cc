/* tests/bench/via.c -- puts one program (LD_PRELOAD) behind a relay.
 *
 * All clients take the nodes' addresses from the same genesis. With
 * PERCH_VIA=N, this program connects to 127.0.0.N instead of 127.0.0.1.
 */
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

/* The C libraries declare connect() with different types. */
__attribute__((visibility("default"))) int connect_via(
	int fd, const void *to, socklen_t size) __asm__("connect");

/* A server connects to itself from a bound socket (bus/proxy.h). */
static bool is_bound(int fd)
{
	struct sockaddr_in own = {0};
	socklen_t size = sizeof(own);

	return getsockname(fd, (struct sockaddr *)&own, &size) == 0 &&
	       own.sin_family == AF_INET && own.sin_addr.s_addr != INADDR_ANY;
}

int connect_via(int fd, const void *to, socklen_t size)
{
	static const uint8_t LOOPBACK[] = {127, 0, 0, 1};
	const char *via = getenv("PERCH_VIA");
	union {
		struct sockaddr_in v4;
		struct sockaddr_in6 v6;
	} copy = {0};
	uint8_t *ip = NULL;

	if (via == NULL || size > sizeof(copy) || is_bound(fd))
		return (int)syscall(SYS_connect, fd, to, size);

	memcpy(&copy, to, size);
	if (copy.v4.sin_family == AF_INET)
		ip = (uint8_t *)&copy.v4.sin_addr;
	else if (copy.v6.sin6_family == AF_INET6)
		ip = copy.v6.sin6_addr.s6_addr + 12; /* a mapped IPv4 address */
	if (ip != NULL && memcmp(ip, LOOPBACK, sizeof(LOOPBACK)) == 0)
		ip[3] = (uint8_t)strtoul(via, NULL, 10);
	return (int)syscall(SYS_connect, fd, &copy, size);
}
