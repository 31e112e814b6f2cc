/* tests/fuzz/endpoint.c -- the fuzz target of the parser of endpoints. */
#include "inet/endpoint.h"

#include <string.h>

#include "base/check.h"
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
}
