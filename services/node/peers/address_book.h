/* node/peers/address_book.h -- addresses at which members may be reached.
 *
 * An address may be wrong or forged. It is safe to try one, because the node
 * that answers must prove with CURVE that it has the member's key. A wrong
 * address therefore costs one attempt. Addresses are tried in the order of enum
 * address_source.
 */
#ifndef PERCH_NODE_PEERS_ADDRESS_BOOK_H
#define PERCH_NODE_PEERS_ADDRESS_BOOK_H

#include "base/err.h"
#include "base/view.h"
#include "bus/resolver.h"
#include "contract/state.h"
#include "inet/endpoint.h"

enum address_source {
	ADDRESS_COMMAND, /* from the setting `peer` */
	ADDRESS_SAVED,   /* from the index: the member was reached there */
	ADDRESS_DNS,     /* from the setting `dns` */
	ADDRESS_GENESIS, /* from the ledger: the member's own entry */
	ADDRESS_PEERS,   /* from lists that other members sent */
	ADDRESS_SOURCES,
};
/* Return the source's name in the setting `discover` ("command"), and its name
 * for log messages ("the command line"). */
const char *address_source_name(enum address_source source);
const char *address_source_text(enum address_source source);

enum {
	SOURCE_ADDRESSES_MAX = 128, /* maximum of addresses per source */
	MEMBER_ADDRESSES_MAX = 4,   /* maximum per source for one member */
	ADDRESS_NAME_SIZE = 33,
};

/* The member that may be at an address: by key if has_key, else by name. An
 * empty name means any member. */
struct address_member {
	bool has_key;
	struct key key;
	char name[ADDRESS_NAME_SIZE];
};
bool address_member_equal(
	const struct address_member *a, const struct address_member *b);

struct peer_address {
	struct address_member member;
	struct endpoint endpoint;
	/* The addresses of the endpoint's host. If a later attempt to
	 * resolve the host fails, they stay, and `failed` is set. */
	struct resolver_answer resolved;
	time_ms resolve_at; /* when to resolve the host next */
};

struct address_book {
	size_t counts[ADDRESS_SOURCES];
	/* The addresses from each source, the oldest first: */
	struct peer_address addresses[ADDRESS_SOURCES][SOURCE_ADDRESSES_MAX];
};

/* Write the endpoint at which a node listens whose address in the genesis is
 * `text`. That is the same, or all addresses of this machine if its host is a
 * name. A name tells others how to reach the node. On the machine itself it may
 * mean 127.0.1.1 (as Debian installs /etc/hosts), a router, or nothing before
 * the network is up. */
void endpoint_to_listen(char out[ENDPOINT_SIZE], struct view text);

/* Add an address. ERR_EXISTS: the book has it already. ERR_FULL: the source has
 * SOURCE_ADDRESSES_MAX addresses. */
MUST_CHECK enum err address_book_put(struct address_book *book,
	enum address_source source, const struct address_member *member,
	const struct endpoint *endpoint);
/* Remove a member's addresses that came from this source. */
void address_book_remove_key(struct address_book *book,
	enum address_source source, const struct key *key);

/* Write a member's next address, like tcp://1.2.3.4:7003, in the order in which
 * they are tried. Return false at the end. `cursor` must be 0 at the first
 * call; each call moves it to the next address. */
bool address_book_next(const struct address_book *book, const struct key *key,
	const char *name, size_t *cursor, char endpoint[ENDPOINT_SIZE]);
/* Return NULL, or why this machine has no route to any address of a member, and
 * the fix. */
const char *address_book_route_fault(const struct address_book *book,
	const struct key *key, const char *name);
/* Resolve a member's host names at this time, unless that is due earlier. */
void address_book_hurry(struct address_book *book, const struct key *key,
	const char *name, time_ms resolve_at);
/* Return the source of the address that address_book_next returned with this
 * `cursor`. */
enum address_source address_book_source(size_t cursor);

#endif
