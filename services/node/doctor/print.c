/* node/doctor/print.c -- prints the results of checks, and tries addresses. */
#include "doctor_state.h"

#include <errno.h>
#include <netdb.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/check.h"

/* Longest wait for a TCP connection: the kernel repeats its first packet after
 * a second. */
enum { CONNECT_MS = 2500 };

void doctor_good(const char *format, ...)
{
	va_list arguments;
	va_start(arguments, format);
	printf("good   ");
	vprintf(format, arguments);
	printf("\n");
	va_end(arguments);
}

void doctor_fault(struct diagnosis *diagnosis, const char *format, ...)
{
	va_list arguments;
	va_start(arguments, format);
	printf("FAULT  ");
	vprintf(format, arguments);
	printf("\n");
	va_end(arguments);
	diagnosis->faults++;
}

/* Return 0 or errno. */
static int connect_to(const struct addrinfo *address)
{
	int error = 0, fd = socket(address->ai_family,
			       SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	struct pollfd poll_fd = {.fd = fd, .events = POLLOUT};
	socklen_t size = sizeof(error);
	if (fd < 0)
		return errno;
	if (connect(fd, address->ai_addr, address->ai_addrlen) != 0)
		error = errno;
	if (error == EINPROGRESS && poll(&poll_fd, 1, CONNECT_MS) <= 0)
		error = ETIMEDOUT;
	else if (error == EINPROGRESS)
		getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size);
	close(fd);
	return error;
}

int doctor_connect(const char *endpoint)
{
	struct addrinfo hints = {.ai_family = AF_INET,
				.ai_socktype = SOCK_STREAM},
			*found;
	const char *host = endpoint + strlen("tcp://"),
		   *colon = strrchr(host, ':');
	char name[128];
	CHECK(colon != NULL); /* bus_bind and the genesis refuse others */
	snprintf(name, sizeof(name), "%.*s", (int)(colon - host), host);
	if (getaddrinfo(strcmp(name, "*") == 0 ? NULL : name, colon + 1, &hints,
		    &found) != 0)
		return EADDRNOTAVAIL;
	int error = connect_to(found);
	freeaddrinfo(found);
	return error;
}

const char *doctor_connect_text(int error)
{
	switch (error) {
	case 0:
		return "a program listens there";
	case EADDRNOTAVAIL:
		return "this machine finds no address for the name of that "
		       "host. Correct the name, or the name server";
	case ECONNREFUSED:
		return "its machine is up, but nobody listens there. Start the "
		       "node, or correct its address";
	case ETIMEDOUT:
		return "nothing comes back from its machine. That is off, the "
		       "address is wrong, or a firewall drops the packets";
	case EHOSTUNREACH:
		return "its machine is off, the address is wrong, or a "
		       "firewall refuses the connection";
	default:
		return strerror(error);
	}
}
