/* node/peers/address_book.c -- a table of addresses for each source. */
#include "address_book.h"

#include <string.h>

#include "base/check.h"

static const struct {
	const char *name, *text;
} sources[ADDRESS_SOURCES] = {
	{"command", "the command line"},
	{"saved", "the saved peers"},
	{"dns", "a DNS name"},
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

void endpoint_to_listen(char out[ENDPOINT_SIZE], struct view text)
{
	struct endpoint endpoint;

	/* The genesis has only endpoints that can be parsed. */
	CHECK(endpoint_parse(&endpoint, text, ENDPOINT_CONNECT) == NULL);
	if (strcmp(endpoint.name, "localhost") == 0)
		endpoint.ip = ip_loopback_v4;
	endpoint = endpoint_of(endpoint.ip, endpoint.port);
	endpoint_print(out, &endpoint);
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
			endpoint_equal(&address->endpoint, endpoint))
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
	if (!endpoint_has_name(endpoint)) {
		address->resolve_at = INT64_MAX;
		resolver_add(&address->resolved, endpoint->ip);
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

		const struct endpoint next = endpoint_of(
			address->resolved.addresses[i], address->endpoint.port);
		endpoint_print(endpoint, &next);
		*cursor = at + 1;
		return true;
	}
	return false;
}

const char *address_book_route_fault(const struct address_book *book,
	const struct key *key, const char *name)
{
	struct resolver_answer all = {0};

	for (size_t source = 0; source < ADDRESS_SOURCES; source++) {
		for (size_t i = 0; i < book->counts[source]; i++) {
			const struct peer_address *address =
				&book->addresses[source][i];
			if (!is_about(address, key, name))
				continue;
			for (size_t j = 0; j < address->resolved.count; j++)
				resolver_add(
					&all, address->resolved.addresses[j]);
		}
	}
	return all.count == 0 ? NULL : ip_route_fault(all.addresses, all.count);
}

void address_book_hurry(struct address_book *book, const struct key *key,
	const char *name, time_ms resolve_at)
{
	for (size_t source = 0; source < ADDRESS_SOURCES; source++) {
		for (size_t i = 0; i < book->counts[source]; i++) {
			struct peer_address *address =
				&book->addresses[source][i];
			if (endpoint_has_name(&address->endpoint) &&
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
