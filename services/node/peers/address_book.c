/* node/peers/address_book.c -- a table of addresses for each source. */
#include "address_book.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>

#include "base/check.h"

static const struct {
	const char *name, *text;
} sources[ADDRESS_SOURCES] = {
	{"command", "the command line"},
	{"saved", "the saved peers"},
	{"dns", "a name of the network"},
	{"genesis", "the genesis list"},
	{"peers", "another member"},
};

const char *address_source_name(enum address_source source)
{
	return sources[source].name;
}

const char *address_source_text(enum address_source source)
{
	return sources[source].text;
}

/* ---- parse and print endpoints ---- */

static enum err refuse(char why[120], struct view text, const char *cause)
{
	int shown = text.size < 40 ? (int)text.size : 40;
	snprintf(why, 120, "\"%.*s\": %s", shown, (const char *)text.data,
		cause);
	for (char *c = why; *c != '\0'; c++) {
		if (*c < ' ' || *c > '~')
			*c = '?';
	}
	return ERR_CONFIG;
}

enum err endpoint_parse_name(
	struct endpoint *out, struct view text, char why[120])
{
	struct endpoint endpoint = {.port = 0};
	size_t colon = text.size;
	uint32_t port = 0;

	while (colon > 0 && text.data[colon - 1] != ':')
		colon--;
	if (colon < 2 || colon == text.size || text.size - colon > 5 ||
		text.size + 7 > ENDPOINT_SIZE)
		return refuse(
			why, text, "expected HOST:PORT, as in 10.0.0.5:7003");

	for (size_t i = colon; i < text.size; i++) {
		if (text.data[i] < '0' || text.data[i] > '9')
			return refuse(why, text, "the port is not a number");
		port = 10 * port + (uint32_t)(text.data[i] - '0');
	}
	if (port == 0 || port > 65535)
		return refuse(why, text, "ports are 1 to 65535");

	memcpy(endpoint.host, text.data, colon - 1);
	endpoint.port = (uint16_t)port;
	endpoint.numeric = resolver_is_numeric(endpoint.host);
	if (!resolver_is_server(endpoint.host) ||
		strlen(endpoint.host) != colon - 1)
		return refuse(why, text,
			"no host name, and no IPv4 address to connect to");

	*out = endpoint;
	return ERR_OK;
}

enum err endpoint_parse(struct endpoint *out, struct view text, char why[120])
{
	static const char scheme[] = "tcp://";
	size_t size = sizeof(scheme) - 1;
	if (text.size < size || memcmp(text.data, scheme, size) != 0)
		return refuse(why, text, "expected tcp://HOST:PORT");
	return endpoint_parse_name(
		out, view_of(text.data + size, text.size - size), why);
}

bool endpoint_find_fault(const struct genesis *genesis, char out[300])
{
	for (size_t i = 0; i < genesis->node_count; i++) {
		const struct record_node *node = &genesis->nodes[i];
		const struct view texts[] = {
			node->request, node->publish, node->peer};
		for (size_t j = 0; j < 3; j++) {
			struct endpoint endpoint;
			char why[120];
			if (endpoint_parse(&endpoint, texts[j], why) == ERR_OK)
				continue;

			snprintf(out, 300,
				"nobody can connect to %.*s at %s. Correct the "
				"genesis of a new network; in a running one, "
				"use perch-wallet set-node",
				(int)node->name.size,
				(const char *)node->name.data, why);
			return true;
		}
	}
	return false;
}

void endpoint_to_listen(char out[ENDPOINT_SIZE], struct view text)
{
	struct endpoint endpoint;
	char why[120];
	if (endpoint_parse(&endpoint, text, why) != ERR_OK || endpoint.numeric)
		snprintf(out, ENDPOINT_SIZE, "%.*s",
			text.size < ENDPOINT_SIZE ? (int)text.size : 0,
			(const char *)text.data);
	else if (strcmp(endpoint.host, "localhost") == 0)
		endpoint_print(out, "127.0.0.1", endpoint.port);
	else
		endpoint_print(out, "*", endpoint.port);
}

void endpoint_print(char out[ENDPOINT_SIZE], const char *address, uint16_t port)
{
	int size = snprintf(out, ENDPOINT_SIZE, "tcp://%s:%u", address, port);
	CHECK(size > 0 && size < ENDPOINT_SIZE);
}

/* ---- the table of addresses ---- */

bool address_member_equal(
	const struct address_member *a, const struct address_member *b)
{
	if (a->has_key || b->has_key)
		return a->has_key && b->has_key && key_equal(&a->key, &b->key);
	return strcmp(a->name, b->name) == 0;
}

static void take_out(
	struct address_book *book, enum address_source source, size_t index)
{
	struct peer_address *addresses = book->addresses[source];
	size_t left = --book->counts[source] - index;
	memmove(&addresses[index], &addresses[index + 1],
		left * sizeof(*addresses));
}

/* If a member has MEMBER_ADDRESSES_MAX addresses, remove its oldest one, so
 * that no member can fill the table. */
static void make_room(struct address_book *book, enum address_source source,
	const struct address_member *member)
{
	size_t oldest = 0, found = 0;
	for (size_t i = book->counts[source]; i-- > 0;) {
		if (address_member_equal(
			    &book->addresses[source][i].member, member)) {
			oldest = i;
			found++;
		}
	}
	if (found >= MEMBER_ADDRESSES_MAX)
		take_out(book, source, oldest);
}

enum err address_book_put(struct address_book *book, enum address_source source,
	const struct address_member *member, const struct endpoint *endpoint)
{
	size_t *count = &book->counts[source];

	for (size_t i = 0; i < *count; i++) {
		const struct peer_address *address =
			&book->addresses[source][i];
		if (address_member_equal(&address->member, member) &&
			address->endpoint.port == endpoint->port &&
			strcmp(address->endpoint.host, endpoint->host) == 0)
			return ERR_EXISTS;
	}

	if (member->has_key || member->name[0] != '\0')
		make_room(book, source, member);
	if (*count == SOURCE_ADDRESSES_MAX)
		return ERR_FULL;

	struct peer_address *address = &book->addresses[source][(*count)++];
	*address = (struct peer_address){
		.member = *member,
		.endpoint = *endpoint,
	};
	if (endpoint->numeric) {
		address->resolve_at = INT64_MAX;
		address->resolved.count = 1;
		memcpy(address->resolved.addresses[0], endpoint->host,
			RESOLVER_ADDRESS_SIZE);
	}
	return ERR_OK;
}

void address_book_remove_key(struct address_book *book,
	enum address_source source, const struct key *key)
{
	struct address_member member = {.has_key = true, .key = *key};
	for (size_t i = book->counts[source]; i-- > 0;) {
		if (address_member_equal(
			    &book->addresses[source][i].member, &member))
			take_out(book, source, i);
	}
}

static bool is_about(const struct peer_address *address, const struct key *key,
	const char *name)
{
	if (address->member.has_key)
		return key_equal(&address->member.key, key);
	return address->member.name[0] == '\0' ||
	       strcmp(address->member.name, name) == 0;
}

/* A cursor numbers all places for addresses, used or not. */
enum {
	SOURCE_CURSORS = SOURCE_ADDRESSES_MAX * RESOLVER_ADDRESSES_MAX,
	CURSORS = ADDRESS_SOURCES * SOURCE_CURSORS,
};

bool address_book_next(const struct address_book *book, const struct key *key,
	const char *name, size_t *cursor, char endpoint[ENDPOINT_SIZE])
{
	for (size_t at = *cursor; at < CURSORS; at++) {
		size_t source = at / SOURCE_CURSORS;
		size_t index = at % SOURCE_CURSORS / RESOLVER_ADDRESSES_MAX;
		size_t i = at % RESOLVER_ADDRESSES_MAX;
		const struct peer_address *address =
			&book->addresses[source][index];

		if (index >= book->counts[source] ||
			i >= address->resolved.count ||
			!is_about(address, key, name))
			continue;

		endpoint_print(endpoint, address->resolved.addresses[i],
			address->endpoint.port);
		*cursor = at + 1;
		return true;
	}
	return false;
}

void address_book_hurry(struct address_book *book, const struct key *key,
	const char *name, time_ms resolve_at)
{
	for (size_t source = 0; source < ADDRESS_SOURCES; source++) {
		for (size_t i = 0; i < book->counts[source]; i++) {
			struct peer_address *address =
				&book->addresses[source][i];
			if (!address->endpoint.numeric &&
				is_about(address, key, name) &&
				address->resolve_at > resolve_at)
				address->resolve_at = resolve_at;
		}
	}
}

enum address_source address_book_source(size_t cursor)
{
	CHECK(cursor > 0 && cursor <= CURSORS);
	return (enum address_source)((cursor - 1) / SOURCE_CURSORS);
}
