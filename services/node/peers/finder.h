/* node/peers/finder.h -- fill the address book from settings and names.
 *
 * A separate thread resolves host names, and repeats that every minute, so the
 * node follows an address that changes.
 */
#ifndef PERCH_NODE_PEERS_FINDER_H
#define PERCH_NODE_PEERS_FINDER_H

#include "address_book.h"
#include "bus/resolver.h"

enum {
	FINDER_AGAIN_MS = 60000, /* time until a name is resolved again */
	FINDER_RETRY_MS = 5000,  /* time until a failed attempt is repeated */
};

struct finder {
	bool uses[ADDRESS_SOURCES];
	struct key self;
	struct address_book address_book;
	resolver_ask_fn *ask;      /* NULL: resolve with getaddrinfo */
	struct resolver *resolver; /* NULL: no name is being resolved */
	char asked[ENDPOINT_SIZE]; /* the name that is being resolved */
};

/* Enable all sources of addresses. The caller must zero `finder` before. */
void finder_init(struct finder *finder, const struct key *self);
void finder_close(struct finder *finder);

/* The next three functions read a setting, a list separated by spaces.
 * ERR_CONFIG, ERR_FULL: `why` (200 bytes) has the cause and the fix. */
/* Enable only these sources of addresses, for example "command genesis". */
MUST_CHECK enum err finder_set_sources(
	struct finder *finder, const char *text, char why[200]);
/* Read the setting `peer`: entries NAME=tcp://HOST:PORT. NAME is a node's name
 * or its key in 64 hex digits. */
MUST_CHECK enum err finder_set_peers(
	struct finder *finder, const char *text, char why[200]);
/* Read the setting `dns`: entries HOST:PORT, where any member may be. */
MUST_CHECK enum err finder_set_dns(
	struct finder *finder, const char *text, char why[200]);

/* Add an address of a member, tcp://HOST:PORT. ERR_CONFIG: malformed; `why`
 * (200 bytes) has the cause. ERR_EXISTS, ERR_FULL: as address_book_put.
 * ERR_ROLE: the source is disabled, or the key is this node's own. */
MUST_CHECK enum err finder_add_address(struct finder *finder,
	enum address_source source, const struct key *key, struct view endpoint,
	char why[200]);
/* Like finder_add_address, but first remove the member's older addresses that
 * came from this source. */
MUST_CHECK enum err finder_replace_address(struct finder *finder,
	enum address_source source, const struct key *key, struct view endpoint,
	char why[200]);

/* Take the resolver's answer, then start to resolve the next name that is due.
 * Never waits. */
void finder_work(struct finder *finder, time_ms now);

#endif
