/* bus/resolver.c -- one thread for each name. */
#include "bus/resolver.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"

enum { RUNNING, DONE, ABANDONED };

struct resolver {
	/* The thread sets DONE when it ends, the owner sets ABANDONED. The one
	 * that comes second frees this struct. */
	atomic_int state;
	resolver_ask_fn *ask;
	char host[256];
	struct resolver_answer answer;
};

bool resolver_is_host(const char *host)
{
	size_t size = strspn(host, "abcdefghijklmnopqrstuvwxyz"
				   "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
				   "0123456789.-_");
	return size > 0 && host[size] == '\0' && host[0] != '.' &&
	       host[0] != '-';
}

void resolver_add(struct resolver_answer *out, const char *address)
{
	for (size_t i = 0; i < out->count; i++)
		if (strcmp(out->addresses[i], address) == 0)
			return;
	if (out->count < RESOLVER_ADDRESSES_MAX)
		snprintf(out->addresses[out->count++], RESOLVER_ADDRESS_SIZE,
			"%s", address);
}

bool resolver_is_numeric(const char *host)
{
	return host[strspn(host, "0123456789.")] == '\0';
}

static bool is_connectable(const char *host)
{
	struct in_addr address;
	if (inet_pton(AF_INET, host, &address) != 1)
		return false;
	uint32_t bits = ntohl(address.s_addr);
	/* Exclude 0.x.x.x and multicast addresses. */
	return bits >> 24 != 0 && bits >> 28 < 14;
}

bool resolver_is_server(const char *host)
{
	return resolver_is_host(host) &&
	       (!resolver_is_numeric(host) || is_connectable(host));
}

static void ask_system(const char *host, struct resolver_answer *out)
{
	struct addrinfo wanted = {
		.ai_family = AF_INET,
		.ai_socktype = SOCK_STREAM,
	};
	struct addrinfo *found = NULL;

	int code = getaddrinfo(host, NULL, &wanted, &found);
	if (code != 0) {
		out->failed = gai_strerror(code);
		return;
	}

	/* An address can come twice: glibc reads "::1 localhost" in /etc/hosts
	 * as 127.0.0.1, too. */
	for (const struct addrinfo *one = found; one != NULL;
		one = one->ai_next) {
		struct sockaddr_in address;
		char text[RESOLVER_ADDRESS_SIZE];

		if (one->ai_addrlen != sizeof(address))
			continue;
		memcpy(&address, one->ai_addr, sizeof(address));
		if (inet_ntop(AF_INET, &address.sin_addr, text, sizeof(text)) !=
			NULL)
			resolver_add(out, text);
	}

	freeaddrinfo(found);
	if (out->count == 0)
		out->failed = "it has no IPv4 address";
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
	sigset_t all, before;
	pthread_t thread;

	CHECK(resolver != NULL && strlen(host) < sizeof(resolver->host));
	resolver->ask = ask == NULL ? ask_system : ask;
	snprintf(resolver->host, sizeof(resolver->host), "%s", host);
	*out = resolver;

	/* The owner's thread receives the signals of the process. */
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	int failed = pthread_create(&thread, NULL, work, resolver);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	if (failed != 0) {
		resolver->answer.failed = "no thread can be started";
		resolver->state = DONE;
		return;
	}

	failed = pthread_detach(thread);
	CHECK(failed == 0);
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
