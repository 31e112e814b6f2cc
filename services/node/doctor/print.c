/* node/doctor/print.c -- prints the results of checks, and tries addresses. */
#include "doctor_state.h"

#include <errno.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "bus/resolver.h"
#include "inet/endpoint.h"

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

void doctor_note(const char *text)
{
	printf("note   %s\n", text);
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
static int connect_to(struct ip ip, uint16_t port)
{
	const union socket_address to = socket_address_of(ip, port);
	int error = 0, fd = socket(to.any.sa_family,
			       SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	struct pollfd poll_fd = {.fd = fd, .events = POLLOUT};
	socklen_t size = sizeof(error);
	if (fd < 0)
		return errno;
	if (connect(fd, &to.any, socket_address_size(&to.any)) != 0)
		error = errno;
	if (error == EINPROGRESS && poll(&poll_fd, 1, CONNECT_MS) <= 0)
		error = ETIMEDOUT;
	else if (error == EINPROGRESS)
		getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size);
	close(fd);
	return error;
}

static const char *error_text(int error)
{
	switch (error) {
	case ECONNREFUSED:
		return "its machine is up, but no program listens at that "
		       "address. Start the node, or correct its address";
	case ETIMEDOUT:
		return "the connection timed out. Its machine is off, the "
		       "address is wrong, or a firewall drops the packets";
	case EHOSTUNREACH:
		return "its machine is off, the address is wrong, or a "
		       "firewall refuses the connection";
	default:
		return strerror(error);
	}
}

/* Return how far a connection has come. */
static int progress_of(int error)
{
	if (error == 0)
		return 3;
	if (error == ECONNREFUSED)
		return 2;
	return error == ETIMEDOUT || error == EHOSTUNREACH;
}

struct doctor_attempt doctor_connect(const char *text)
{
	struct resolver_answer found = {0};
	struct endpoint endpoint;
	int best = ENETUNREACH;

	const char *why =
		endpoint_parse(&endpoint, view_text(text), ENDPOINT_LISTEN);
	if (why != NULL)
		return (struct doctor_attempt){EINVAL, why};
	if (endpoint_has_name(&endpoint))
		resolver_ask_system(endpoint.name, &found);
	else
		resolver_add(&found, endpoint.ip);
	if (found.count == 0)
		return (struct doctor_attempt){EADDRNOTAVAIL,
			"this machine cannot resolve the host name. Correct "
			"the name, or check the DNS server"};

	/* A server at * is also at 127.0.0.1, with or without IPv6. */
	if (ip_is_any(found.addresses[0]))
		resolver_add(&found, ip_loopback_v4);
	why = ip_route_fault(found.addresses, found.count);
	if (why != NULL)
		return (struct doctor_attempt){ENETUNREACH, why};

	for (size_t i = 0; i < found.count && best != 0; i++) {
		int error = connect_to(found.addresses[i], endpoint.port);
		if (progress_of(error) >= progress_of(best))
			best = error;
	}
	return (struct doctor_attempt){best, error_text(best)};
}
