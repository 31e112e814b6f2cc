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
	*name = (struct server_name){0};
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

bool names_find(struct names *names, const char *host,
	const struct resolver_answer **out)
{
	struct server_name *name = find(names, host);

	*out = NULL;
	if (name == NULL)
		return true;
	update(name);
	if (name->answer.count > 0)
		*out = &name->answer;
	return *out != NULL || name->resolver == NULL;
}

void names_close(struct names *names)
{
	for (size_t i = 0; i < NAMES_MAX; i++)
		resolver_close(&names->items[i].resolver);
}
