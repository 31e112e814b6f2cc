/* inet/endpoint.c -- see endpoint.h. */
#include "inet/endpoint.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "po/po.h"

static const char scheme[] = "tcp://";
enum { SCHEME_SIZE = sizeof(scheme) - 1 };

static bool has_only(const char *text, const char *characters)
{
	return text[strspn(text, characters)] == '\0';
}

static const char *parse_port(
	uint16_t *out, const char *text, enum endpoint_use use)
{
	uint32_t port = 0;

	if (text[0] == '\0')
		return N_("the port is missing: expected HOST:PORT, as in "
			  "192.0.2.4:7001 or [2001:db8::4]:7001");
	if (use == ENDPOINT_LISTEN && strcmp(text, "*") == 0)
		text = "0";
	bool is_number = strlen(text) <= 5 && has_only(text, "0123456789");
	for (; is_number && *text != '\0'; text++)
		port = 10 * port + (uint32_t)(*text - '0');
	if (!is_number || port > UINT16_MAX ||
		(port == 0 && use == ENDPOINT_CONNECT))
		return N_("the port must be a number from 1 to 65535");
	*out = (uint16_t)port;
	return NULL;
}

/* Parse the text between the brackets. */
static const char *parse_v6(struct ip *out, const char *text)
{
	if (strchr(text, '%') != NULL)
		return N_("a zone (%NAME) means nothing to other machines; "
			  "use a global or a unique local address (fd...)");
	if (strchr(text, ':') == NULL || !ip_parse(out, view_text(text)))
		return N_("only an IPv6 address may be in brackets, as in "
			  "[2001:db8::4]:7001");
	if (ip_is_link_local(*out))
		return N_("a link-local address (fe80::) needs a zone; use a "
			  "global or a unique local address (fd...)");
	return NULL;
}

/* Parse a host without brackets. A name has the characters of RFC 1123, or "_",
 * which the names of nodes may have. */
static const char *parse_host(struct endpoint *out, const char *text)
{
	if (strcmp(text, "*") == 0 || ip_parse(&out->ip, view_text(text)))
		return NULL;
	if (text[0] != '\0' && has_only(text, "0123456789."))
		return N_("an IPv4 address has four numbers from 0 to 255, "
			  "without leading zeros");

	for (size_t i = 0; text[i] != '\0'; i++)
		out->name[i] = text[i] >= 'A' && text[i] <= 'Z'
				       ? (char)(text[i] - 'A' + 'a')
				       : text[i];
	if (text[0] == '\0' || text[0] == '.' || text[0] == '-' ||
		!has_only(out->name, "abcdefghijklmnopqrstuvwxyz0123456789.-_"))
		return N_("the host must be an IP address, or a name in ASCII "
			  "(xn--...)");
	return NULL;
}

/* Cut a text into its host and its port, and parse both. */
static const char *parse_parts(
	struct endpoint *out, char *text, enum endpoint_use use)
{
	bool is_v6 = text[0] == '[';
	char *end = text + strcspn(text, is_v6 ? "]" : ":");
	char *colon = is_v6 && *end == ']' ? end + 1 : end;
	const char *port = *colon == ':' ? colon + 1 : "";

	if (is_v6 ? *end != ']' : strchr(port, ':') != NULL)
		return N_("an IPv6 address needs brackets around it, as in "
			  "[2001:db8::4]:7001");
	*end = '\0';

	const char *why =
		is_v6 ? parse_v6(&out->ip, text + 1) : parse_host(out, text);
	return why != NULL ? why : parse_port(&out->port, port, use);
}

const char *endpoint_parse_bare(
	struct endpoint *out, struct view text, enum endpoint_use use)
{
	struct endpoint endpoint = {.port = 0};
	char copy[ENDPOINT_SIZE - SCHEME_SIZE] = "";

	if (text.size >= sizeof(copy))
		return N_("host and port together may have at most 121 "
			  "characters; use a shorter name");
	for (size_t i = 0; i < text.size; i++)
		copy[i] = text.data[i] == '\0' ? '?' : (char)text.data[i];
	if (strstr(copy, "://") != NULL)
		return N_("expected HOST:PORT, with nothing before the host");

	const char *why = parse_parts(&endpoint, copy, use);
	if (why != NULL)
		return why;
	if (use == ENDPOINT_CONNECT && !endpoint_has_name(&endpoint) &&
		!ip_is_server(endpoint.ip))
		return N_(
			"other machines must be able to connect to this "
			"address: give the address or the name of one machine");
	*out = endpoint;
	return NULL;
}

const char *endpoint_parse(
	struct endpoint *out, struct view text, enum endpoint_use use)
{
	if (text.size < SCHEME_SIZE ||
		memcmp(text.data, scheme, SCHEME_SIZE) != 0)
		return N_("expected tcp://HOST:PORT");
	return endpoint_parse_bare(out,
		view_of(text.data + SCHEME_SIZE, text.size - SCHEME_SIZE), use);
}

struct endpoint endpoint_of(struct ip ip, uint16_t port)
{
	return (struct endpoint){.ip = ip, .port = port};
}

bool endpoint_has_name(const struct endpoint *endpoint)
{
	return endpoint->name[0] != '\0';
}

bool endpoint_equal(const struct endpoint *a, const struct endpoint *b)
{
	return a->port == b->port && ip_equal(a->ip, b->ip) &&
	       strcmp(a->name, b->name) == 0;
}

static const char *print(char out[ENDPOINT_SIZE], const char *before,
	const struct endpoint *endpoint)
{
	char address[IP_TEXT_SIZE], port[8] = "*";
	const char *host = ip_print(address, endpoint->ip);

	if (endpoint_has_name(endpoint))
		host = endpoint->name;
	else if (strcmp(host, "::") == 0)
		host = "*";
	if (endpoint->port != 0)
		snprintf(port, sizeof(port), "%u", endpoint->port);

	bool is_v6 = strchr(host, ':') != NULL;
	int size = snprintf(out, ENDPOINT_SIZE, "%s%s%s%s:%s", before,
		is_v6 ? "[" : "", host, is_v6 ? "]" : "", port);
	CHECK(size > 0 && size < ENDPOINT_SIZE);
	return out;
}

const char *endpoint_print(
	char out[ENDPOINT_SIZE], const struct endpoint *endpoint)
{
	return print(out, scheme, endpoint);
}

const char *endpoint_print_bare(
	char out[ENDPOINT_SIZE], const struct endpoint *endpoint)
{
	return print(out, "", endpoint);
}
