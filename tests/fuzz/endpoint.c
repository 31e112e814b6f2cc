/* tests/fuzz/endpoint.c -- the fuzz targets of the parsers of endpoints, and of
 * lists of evaluators. */
#include "inet/endpoint.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "base/hex.h"
#include "client/host.h"
#include "config/secret.h"
#include "fuzz/targets.h"

static void check_text(struct view text, enum endpoint_use use)
{
	struct endpoint endpoint = {.port = 7}, again;
	char printed[ENDPOINT_SIZE];

	const char *why = endpoint_parse_bare(&endpoint, text, use);
	if (why != NULL) {
		CHECK(why[0] != '\0' && endpoint.port == 7);
		return;
	}

	endpoint_print(printed, &endpoint);
	CHECK(endpoint_parse(&again, view_text(printed), use) == NULL);
	CHECK(endpoint_equal(&again, &endpoint));
	/* libzmq gives a meaning to some other characters, such as ";". */
	CHECK(strspn(printed, "abcdefghijklmnopqrstuvwxyz0123456789.-_:/[]*") ==
		strlen(printed));
	CHECK(use == ENDPOINT_LISTEN || strchr(printed, '*') == NULL);
}

/* Whatever precedes the host, a password never goes to another machine in
 * plain text. */
static void check_url(struct view user)
{
	char url[512] = "http://";
	size_t size = strlen(url);

	for (size_t i = 0; i < user.size && i < 400; i++)
		url[size++] = (char)user.data[i];
	bool has_user_only = strcspn(url + 7, "/?# ") == size - 7;

	(void)secret_may_send(url);
	snprintf(url + size, sizeof(url) - size, "@192.0.2.1");
	CHECK(!has_user_only || !secret_may_send(url));
}

void fuzz_endpoint(struct view bytes)
{
	static const char *const parts[16] = {"[", "]:", ":", "::", "1", "0",
		"fe80", "FFFF", "2001:db8", "192.0.2.1", ".", "*", "%", "a-B",
		"65535", "[::"};
	char likely[8 * 10] = "";

	/* Few random bytes are an endpoint, so also map them to its parts. */
	for (size_t i = 0, size = 0; i < bytes.size && i < 8; i++) {
		const char *part = parts[bytes.data[i] % 16];
		memcpy(likely + size, part, strlen(part));
		size += strlen(part);
		check_text(view_text(likely), ENDPOINT_CONNECT);
		check_text(view_text(likely), ENDPOINT_LISTEN);
	}
	check_text(bytes, ENDPOINT_CONNECT);
	check_text(bytes, ENDPOINT_LISTEN);
	check_url(view_text(likely));
	check_url(bytes);
}

static void check_evaluators(const char *text)
{
	struct perch_node list[PERCH_EVALUATORS_MAX];
	struct perch_node again[PERCH_EVALUATORS_MAX];
	size_t count = 0, commas = 0;

	const char *why = perch_evaluators_parse(list, &count, text);
	if (why != NULL) {
		CHECK(why[0] != '\0' && count == 0);
		return;
	}

	for (const char *at = text; *at != '\0'; at++)
		commas += *at == ',';
	CHECK(count == commas + 1 && count <= PERCH_EVALUATORS_MAX);

	for (const struct perch_node *at = list; at <= list + commas; at++) {
		char key[2 * sizeof(at->key) + 1];
		char printed[sizeof(key) + sizeof(at->request)];

		hex_encode(key, view_of(&at->key, sizeof(at->key)));
		snprintf(printed, sizeof(printed), "%s@%s", key, at->request);
		CHECK(perch_evaluators_parse(again, &count, printed) == NULL);
		CHECK(memcmp(&again->key, &at->key, sizeof(at->key)) == 0);
		CHECK(strcmp(again->request, at->request) == 0);
	}
}

void fuzz_evaluators(struct view bytes)
{
	static const char *const hosts[4] = {"a-B", "192.0.2.1", "[::1]", "c"};
	char text[2048] = "";

	for (size_t i = 0; i < bytes.size && i + 1 < sizeof(text); i++)
		text[i] = (char)bytes.data[i];
	check_evaluators(text);

	/* Few random bytes are a list, so also map each one to an evaluator. */
	size_t size = 0;
	for (size_t i = 0; i < bytes.size && i <= PERCH_EVALUATORS_MAX; i++) {
		unsigned byte = bytes.data[i];

		size += (size_t)snprintf(text + size, sizeof(text) - size,
			"%s%064x@tcp://%s:%u", i > 0 ? ", " : "", byte,
			hosts[byte % 4], byte);
	}
	check_evaluators(text);
}
