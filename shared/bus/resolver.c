/* bus/resolver.c -- one thread for each name. */
#include "bus/resolver.h"

#include <netdb.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "os/os.h"

enum { RUNNING, DONE, ABANDONED };

struct resolver {
	/* The thread sets DONE when it ends, the owner sets ABANDONED. The one
	 * that comes second frees this struct. */
	atomic_int state;
	resolver_ask_fn *ask;
	char host[256];
	struct resolver_answer answer;
};

void resolver_add(struct resolver_answer *out, struct ip address)
{
	for (size_t i = 0; i < out->count; i++)
		if (ip_equal(out->addresses[i], address))
			return;
	if (out->count < RESOLVER_ADDRESSES_MAX)
		out->addresses[out->count++] = address;
}

void resolver_ask_system(const char *host, struct resolver_answer *out)
{
	const struct addrinfo wanted = {.ai_socktype = SOCK_STREAM};
	struct resolver_answer families[2] = {{0}}; /* the better one first */
	struct addrinfo *found = NULL;

	int code = getaddrinfo(host, NULL, &wanted, &found);
	if (code != 0) {
		out->failed = gai_strerror(code);
		return;
	}

	/* getaddrinfo puts addresses without a route last. */
	for (const struct addrinfo *one = found; one != NULL;
		one = one->ai_next) {
		struct ip ip = socket_address_ip(one->ai_addr);
		if (ip_is_server(ip))
			resolver_add(
				&families[one->ai_family != found->ai_family],
				ip);
	}
	freeaddrinfo(found);

	for (size_t i = 0; i < 2 * RESOLVER_ADDRESSES_MAX; i++) {
		if (i / 2 < families[i % 2].count)
			resolver_add(out, families[i % 2].addresses[i / 2]);
	}
	if (out->count == 0)
		out->failed = "it has no address to connect to";
}

static void *work(void *argument)
{
	struct resolver *resolver = argument;
	resolver->ask(resolver->host, &resolver->answer);
	if (atomic_exchange(&resolver->state, DONE) == ABANDONED)
		free(resolver);
	return NULL;
}

void resolver_open(
	struct resolver **out, const char *host, resolver_ask_fn *ask)
{
	struct resolver *resolver = calloc(1, sizeof(*resolver));
	pthread_t thread;

	CHECK(resolver != NULL && strlen(host) < sizeof(resolver->host));
	resolver->ask = ask == NULL ? resolver_ask_system : ask;
	snprintf(resolver->host, sizeof(resolver->host), "%s", host);
	*out = resolver;

	if (!os_thread_start(&thread, work, resolver)) {
		resolver->answer.failed =
			"cannot start a thread for the DNS lookup";
		resolver->state = DONE;
		return;
	}

	CHECK(pthread_detach(thread) == 0);
}

const struct resolver_answer *resolver_answer(const struct resolver *resolver)
{
	return atomic_load(&resolver->state) == DONE ? &resolver->answer : NULL;
}

void resolver_close(struct resolver **closed)
{
	struct resolver *resolver = *closed;
	*closed = NULL;
	if (resolver != NULL &&
		atomic_exchange(&resolver->state, ABANDONED) == DONE)
		free(resolver);
}
