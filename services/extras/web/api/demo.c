/* web/api/demo.c -- let the viewer of a demo cluster cut links, stop nodes, and
 * have the key of one of its parties. perch-web only passes that key on.
 *
 * Only a demo has a program for that, and a token, which is in the address that
 * run/cluster.sh prints. The request has the token in a header, which no page
 * of another site can send.
 */
#include "demo.h"

#include <stdio.h>
#include <string.h>

#include "crypto/crypto.h"
#include "web/request.h"

/* The most names in `a`. The command itself and `b` are words, too. */
enum { DEMO_NAMES_MAX = CONTROL_WORDS_MAX - 2 };

/* Commands, and how many names each takes. */
static const struct {
	const char *name;
	int names;
} commands[] = {
	{"cut", 2},
	{"heal", 0},
	{"key", 1},
	{"kill", 1},
	{"stop", 1},
	{"restart", 1},
};

static bool has_token(const struct http_request *request)
{
	const char *wanted = web_of(request)->token;
	const char *given = http_header(request, "X-Perch-Token");
	if (wanted == NULL || given == NULL)
		return false;
	/* Compare hashes: the time that this takes says nothing about the
	 * token. */
	struct hash a = hash_bytes(view_text(wanted));
	struct hash b = hash_bytes(view_text(given));
	return memcmp(&a, &b, sizeof(a)) == 0;
}

/* A name must not be taken for an option. */
static bool is_name(const char *text)
{
	return text != NULL && text[0] != '-' && text[0] != '\0' &&
	       strlen(text) <= PERCH_NAME_MAX;
}

static int count_names(const char *command)
{
	for (size_t i = 0; i < sizeof(commands) / sizeof(*commands); i++) {
		if (strcmp(commands[i].name, command) == 0)
			return commands[i].names;
	}
	return -1;
}

/* Split a list like `white_noise,green_planet` into names. Return their number,
 * or 0 if a name is wrong or there are too many. */
static size_t split_names(char *list, const char **names)
{
	size_t count = 0;
	const char *name;
	while ((name = strsep(&list, ",")) != NULL) {
		if (!is_name(name) || count == DEMO_NAMES_MAX)
			return 0;
		names[count++] = name;
	}
	return count;
}

static void serve_demo(struct http_request *request)
{
	struct web *web = web_of(request);
	const char *a = http_parameter(request, "a");
	const char *b = http_parameter(request, "b");
	int names = count_names(request->rest);
	const char *words[CONTROL_WORDS_MAX + 1] = {request->rest};
	char list[(DEMO_NAMES_MAX + 1) * (PERCH_NAME_MAX + 1)];

	snprintf(list, sizeof(list), "%s", a == NULL ? "" : a);
	size_t count = names > 0 ? split_names(list, words + 1) : 0;
	if (names > 1)
		words[count + 1] = b;

	if (!has_token(request))
		web_refuse(request, HTTP_FORBIDDEN, "role",
			"only a demo cluster can be controlled here, and only "
			"through the address that the launcher has printed");
	else if (names < 0)
		web_refuse(request, HTTP_NOT_FOUND, "not_found",
			"unknown command; expected cut, heal, key, kill, stop "
			"or restart");
	else if ((names > 0 && count == 0) || (names > 1 && !is_name(b)))
		web_refuse(request, HTTP_BAD_REQUEST, "parameter",
			"a%s: specify a node, or all; the parameter a accepts "
			"up to %d names",
			names > 1 ? " and b" : "", DEMO_NAMES_MAX);
	else if (!control_start(&web->control, words))
		web_refuse(request, HTTP_SERVICE_UNAVAILABLE, "busy",
			"another command is running; try again when it has "
			"finished");
	else
		http_wait(web->controller = request);
}

void demo_work(struct web *web)
{
	struct http_request *request = web->controller;
	bool failed;
	if (!control_ended(&web->control, &failed))
		return;
	web->controller = NULL;
	if (failed) {
		web_refuse(request, HTTP_CONFLICT, "failed", "%s",
			web->control.text);
		return;
	}
	struct json *json = json_start();
	json_text(json, "text", web->control.text);
	web_answer(request, json);
}

const struct web_route routes_demo[] = {
	{{"POST", "/api/v1/demo/"}, serve_demo, .is_public = true},
	{{0}},
};
