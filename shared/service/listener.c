/* service/listener.c -- see listener.h. */
#include "service/listener.h"

#include <errno.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "po/po.h"
#include "service/log.h"
#include "service/translate.h"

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
		return N_("no address was found for this name; correct it, or "
			  "give an address");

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
	options_refuse(options, name, text);
}

static struct service_listener open_sockets(const struct options *options,
	const char *name, int type, size_t count_max)
{
	struct service_listener listener = {0};
	struct bind_list list = {0};
	struct endpoint at;
	const char *why = endpoint_parse_bare(
		&at, view_text(options_text(options, name)), ENDPOINT_LISTEN);

	if (why != NULL || (why = look_up(&list, &at)) != NULL)
		refuse(options, name, why);

	for (size_t i = 0; i < list.count && listener.count < count_max; i++) {
		int fd = ip_bind(list.ips[i], at.port, type);

		if (fd >= 0)
			add(&listener, fd);
		else if (errno != EADDRNOTAVAIL && errno != EAFNOSUPPORT)
			refuse(options, name, explain(errno));
	}
	if (listener.count == 0)
		refuse(options, name,
			N_("this machine does not have this address; give one "
			   "of its own, or [::] for all"));
	return listener;
}

struct service_listener listener_open_udp(
	const struct options *options, const char *name)
{
	return open_sockets(options, name, SOCK_DGRAM, LISTENER_SOCKETS_MAX);
}

struct service_listener listener_open_tcp(
	const struct options *options, const char *name)
{
	struct service_listener listener =
		open_sockets(options, name, SOCK_STREAM, 1);

	if (listen(listener.fds[0], SOMAXCONN) != 0)
		refuse(options, name, explain(errno));
	return listener;
}

void listener_close(struct service_listener *listener)
{
	while (listener->count > 0)
		close(listener->fds[--listener->count]);
}
