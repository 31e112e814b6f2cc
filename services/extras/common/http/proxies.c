/* http/proxies.c -- see proxies.h. */
#include "http/proxies.h"

#include "inet/endpoint.h"

bool proxies_parse(struct proxies *out, const char *text)
{
	struct proxies proxies = {.count = 0};

	while (text != NULL && *(text += strspn(text, " ")) != '\0') {
		size_t size = strcspn(text, " ");

		if (proxies.count == PROXIES_MAX ||
			!ip_parse(&proxies.addresses[proxies.count++],
				view_of(text, size)))
			return false;
		text += size;
	}
	*out = proxies;
	return true;
}

bool proxies_have(const struct proxies *proxies, struct ip address)
{
	for (size_t i = 0; i < proxies->count; i++) {
		if (ip_equal(proxies->addresses[i], address))
			return true;
	}
	return false;
}

static bool is_separator(uint8_t byte)
{
	return byte == ',' || byte == ' ' || byte == '\t';
}

/* Read an address. Some proxies, such as Azure Application Gateway, append the
 * client's port: 192.0.2.1:5678 or [2001:db8::1]:5678. */
static bool parse_client(struct ip *out, struct view text)
{
	struct endpoint endpoint;

	if (text.size > 2 && text.data[0] == '[' &&
		text.data[text.size - 1] == ']')
		return ip_parse(out, view_of(text.data + 1, text.size - 2));
	if (ip_parse(out, text))
		return true;

	if (endpoint_parse_bare(&endpoint, text, ENDPOINT_CONNECT) != NULL ||
		endpoint_has_name(&endpoint))
		return false;
	*out = endpoint.ip;
	return true;
}

struct ip proxies_client(
	const struct proxies *proxies, struct ip peer, struct view forwarded)
{
	size_t end = forwarded.size;

	while (proxies_have(proxies, peer)) {
		struct ip before;

		while (end > 0 && is_separator(forwarded.data[end - 1]))
			end--;
		size_t start = end;
		while (start > 0 && !is_separator(forwarded.data[start - 1]))
			start--;

		if (start == end ||
			!parse_client(&before,
				view_of(forwarded.data + start, end - start)))
			break;
		peer = before;
		end = start;
	}
	return peer;
}
