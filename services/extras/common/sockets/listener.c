/* sockets/listener.c -- see listener.h. */
#include "sockets/listener.h"

#include <errno.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "po/po.h"
#include "service/log.h"
#include "service/translate.h"

/* These two faults can pass by themselves. */
static const char no_name[] = N_("no address was found for this name; correct "
				 "it, or give an address");
static const char no_address[] =
	N_("this machine does not have this address; give one of the machine's "
	   "addresses, or [::] for all of them");

struct bind_list {
	struct ip ips[LISTENER_SOCKETS_MAX];
	size_t count;
};

static bool is_listed(const struct bind_list *list, struct ip ip)
{
	for (size_t i = 0; i < list->count; i++) {
		if (ip_equal(list->ips[i], ip))
			return true;
	}
	return false;
}

/* List each address of the host once: /etc/hosts can repeat one. */
static const char *look_up(struct bind_list *out, const struct endpoint *at)
{
	const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
	struct addrinfo *found;
	const char *why = NULL;

	if (!endpoint_has_name(at)) {
		out->ips[out->count++] = at->ip;
		return NULL;
	}
	if (getaddrinfo(at->name, NULL, &hints, &found) != 0)
		return no_name;

	for (struct addrinfo *one = found; one != NULL; one = one->ai_next) {
		struct ip ip = socket_address_ip(one->ai_addr);

		if (is_listed(out, ip) || ip_is_link_local(ip))
			continue;
		if (out->count < LISTENER_SOCKETS_MAX)
			out->ips[out->count++] = ip;
		else
			why = N_("this name has too many addresses; give one "
				 "of them");
	}
	freeaddrinfo(found);
	return why;
}

static const char *explain(int error)
{
	if (error == EADDRINUSE)
		return N_("the port is in use; stop the other program, or "
			  "choose another port");
	if (error == EACCES)
		return N_("only root may use this port; choose one above 1023");
	return strerror(error);
}

/* Keep a bound socket. A browser does not open a URL with 0.0.0.0 or [::]. */
static void add(struct service_listener *listener, int fd)
{
	union socket_address bound;
	socklen_t size = sizeof(bound);
	char text[ENDPOINT_SIZE];

	CHECK(getsockname(fd, &bound.any, &size) == 0);
	struct endpoint at = endpoint_of(
		socket_address_ip(&bound.any), socket_address_port(&bound.any));
	if (!ip_is_loopback(at.ip)) {
		listener->is_public = true;
		log_info("listen", "other machines can reach %s",
			endpoint_print_bare(text, &at));
	}

	if (ip_is_any(at.ip))
		at.ip = ip_loopback_v4;
	if (listener->count == 0)
		endpoint_print_bare(listener->address, &at);
	listener->fds[listener->count++] = fd;
}

static _Noreturn void refuse(
	const struct options *options, const char *name, const char *why)
{
	char text[600];

	snprintf(text, sizeof(text), "\"%.100s\": %s",
		options_text(options, name), translate_text(why));
	if (why != no_name && why != no_address)
		options_refuse(options, name, text);
	fprintf(stderr, "%s: %s: %s\n", options->program, name, text);
	exit(EXIT_FAILURE);
}

/* Bind an address that this machine lacks. IPv6 often comes seconds after IPv4
 * when a machine starts, and the socket works from then on. */
static void bind_ahead(
	struct service_listener *listener, struct endpoint at, int type)
{
	const union socket_address address = socket_address_of(at.ip, at.port);
	const int yes = 1;
	char text[ENDPOINT_SIZE];
	int fd = socket(
		address.any.sa_family, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

	if (fd < 0)
		return;
	log_warn("listen",
		"this machine does not have the address %s at present; if that "
		"is permanent, give one of the machine's addresses instead of "
		"the host name",
		endpoint_print_bare(text, &at));
	setsockopt(fd, IPPROTO_IP, IP_FREEBIND, &yes, sizeof(yes));
	if (type == SOCK_STREAM)
		setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
	if (bind(fd, &address.any, socket_address_size(&address.any)) == 0)
		add(listener, fd);
	else
		close(fd);
}

struct service_listener listener_open(
	const struct options *options, const char *name, int type)
{
	struct service_listener listener = {0};
	struct bind_list list = {0}, lacking = {0};
	struct endpoint at;
	const char *why = endpoint_parse_bare(
		&at, view_text(options_text(options, name)), ENDPOINT_LISTEN);

	if (why != NULL || (why = look_up(&list, &at)) != NULL)
		refuse(options, name, why);

	for (size_t i = 0; i < list.count; i++) {
		int fd = ip_bind(list.ips[i], at.port, type);

		if (fd >= 0)
			add(&listener, fd);
		else if (errno != EADDRNOTAVAIL && errno != EAFNOSUPPORT)
			refuse(options, name, explain(errno));
		else if (!ip_is_loopback(list.ips[i]))
			lacking.ips[lacking.count++] = list.ips[i];
	}
	if (listener.count == 0)
		refuse(options, name, no_address);
	for (size_t i = 0; i < lacking.count; i++)
		bind_ahead(
			&listener, endpoint_of(lacking.ips[i], at.port), type);

	for (size_t i = 0; type == SOCK_STREAM && i < listener.count; i++) {
		if (listen(listener.fds[i], SOMAXCONN) != 0)
			refuse(options, name, explain(errno));
	}
	return listener;
}

void listener_close(struct service_listener *listener)
{
	while (listener->count > 0)
		close(listener->fds[--listener->count]);
}
