/* bus/names.c -- one entry for each host name. */
#include "bus/names.h"

#include <stdio.h>
#include <string.h>

static struct server_name *find(struct names *names, const char *host)
{
	for (size_t i = 0; i < NAMES_MAX; i++) {
		if (strcmp(names->items[i].host, host) == 0)
			return &names->items[i];
	}
	return NULL;
}

/* Return an unused entry, or else the one that was replaced longest ago. */
static struct server_name *add(struct names *names, const char *host)
{
	struct server_name *name = find(names, "");

	if (name == NULL)
		name = &names->items[names->replaced++ % NAMES_MAX];
	resolver_close(&name->resolver);
	*name = (struct server_name){
		.connect_timeout_ms = NAME_CONNECT_TIMEOUT_MIN_MS};
	snprintf(name->host, sizeof(name->host), "%s", host);
	return name;
}

/* Take the resolver's answer if there is one. */
static void update(struct server_name *name)
{
	const struct resolver_answer *answer =
		name->resolver == NULL ? NULL : resolver_answer(name->resolver);

	if (answer == NULL)
		return;
	if (answer->failed == NULL)
		name->answer = *answer;
	resolver_close(&name->resolver);
}

void names_ask(struct names *names, const char *host)
{
	struct server_name *name = find(names, host);

	if (name == NULL)
		name = add(names, host);
	update(name);
	if (name->resolver == NULL)
		resolver_open(&name->resolver, host, NULL);
}

bool names_find(struct names *names, const char *host, struct server_name **out)
{
	struct server_name *name = find(names, host);

	*out = NULL;
	if (name == NULL)
		return true;
	update(name);
	if (name->answer.count > 0)
		*out = name;
	return *out != NULL || name->resolver == NULL;
}

void names_close(struct names *names)
{
	for (size_t i = 0; i < NAMES_MAX; i++)
		resolver_close(&names->items[i].resolver);
}

/* ---- choose among the addresses of a name ---- */

/* Return the index of an address, or the count if the name lacks it. */
static size_t index_of(const struct server_name *name, struct ip address)
{
	size_t i = 0;

	while (i < name->answer.count &&
		!ip_equal(name->answer.addresses[i], address))
		i++;
	return i;
}

struct ip name_first(const struct server_name *name)
{
	size_t at = index_of(name, name->first);

	return name->answer.addresses[at < name->answer.count ? at : 0];
}

struct ip name_next(const struct server_name *name, struct ip address)
{
	size_t at = index_of(name, address) + 1;

	return name->answer.addresses[at < name->answer.count ? at : 0];
}

static void set_connect_timeout(
	struct server_name *name, time_ms connect_timeout_ms)
{
	if (connect_timeout_ms < NAME_CONNECT_TIMEOUT_MIN_MS)
		connect_timeout_ms = NAME_CONNECT_TIMEOUT_MIN_MS;
	if (connect_timeout_ms > NAME_CONNECT_TIMEOUT_MAX_MS)
		connect_timeout_ms = NAME_CONNECT_TIMEOUT_MAX_MS;
	name->connect_timeout_ms = connect_timeout_ms;
}

void name_note_success(
	struct server_name *name, struct ip address, time_ms took_ms)
{
	name->first = address;
	set_connect_timeout(name, 2 * took_ms);
}

void name_note_failure(
	struct server_name *name, struct ip address, time_ms waited_ms)
{
	name->first = name_next(name, address);
	if (2 * waited_ms > name->connect_timeout_ms)
		set_connect_timeout(name, 2 * waited_ms);
}
