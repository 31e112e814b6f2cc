/* tests/fuzz/extras/forwarded.c -- the fuzz target of the header
 * X-Forwarded-For. */
#include "http/proxies.h"

#include "base/check.h"
#include "fuzz/extras/targets.h"

enum { HEADER_MAX = 256 };

/* A client has written `text`, and the proxies append `added`. */
static struct ip client_of(
	const struct proxies *proxies, struct view text, const char *added)
{
	uint8_t header[2 * HEADER_MAX];
	size_t size = text.size < HEADER_MAX ? text.size : HEADER_MAX;

	if (size > 0)
		memcpy(header, text.data, size);
	memcpy(header + size, added, strlen(added));
	return proxies_client(proxies, proxies->addresses[0],
		view_of(header, size + strlen(added)));
}

static void check_text(const struct proxies *proxies, struct view text)
{
	struct ip proxy = proxies->addresses[0], client;
	bool is_address = ip_parse(&client, view_text("192.0.2.7"));

	CHECK(is_address);
	(void)proxies_client(proxies, proxy, text);
	CHECK(ip_equal(proxies_client(proxies, client, text), client));
	CHECK(ip_equal(client_of(proxies, text, ", 192.0.2.7"), client));
	CHECK(ip_equal(client_of(proxies, text, ",192.0.2.7,\t::1"), client));
	CHECK(ip_equal(client_of(proxies, text, ",192.0.2.7:80"), client));
	CHECK(ip_equal(client_of(proxies, text, ", unknown"), proxy));
}

void fuzz_forwarded(struct view bytes)
{
	static const char *const parts[8] = {
		",", " ", "::1", "127.0.0.1", "192.0.2.1", ":", "1", "["};
	char likely[8 * 10] = "";
	struct proxies proxies;
	bool is_list = proxies_parse(&proxies, "127.0.0.1 ::1");

	CHECK(is_list);
	check_text(&proxies, bytes);

	/* Few random bytes are a list of addresses, so also map them to one. */
	for (size_t i = 0, size = 0; i < bytes.size && i < 8; i++) {
		const char *part = parts[bytes.data[i] % 8];
		memcpy(likely + size, part, strlen(part));
		size += strlen(part);
		check_text(&proxies, view_text(likely));
	}
}
