/* base/share.h -- for whom a request counts in a rate limit or a queue.
 *
 * A party has one share, however many keys it has. But one key that floods a
 * server, such as a stolen phone, must not hold up the party's other keys. So
 * each limit treats a modest key, which uses little itself, better.
 */
#ifndef PERCH_BASE_SHARE_H
#define PERCH_BASE_SHARE_H

#include "base/view.h"

/* All zeros: a client without an enrolled key. */
struct share {
	struct key party; /* any bytes that are the same for all its keys */
	struct key key;
};

/* A key is modest while it has fewer items than this in a queue. */
enum { SHARE_MODEST_ITEMS = 4 };

/* Return the share of a key that is a party by itself. */
static inline struct share share_of_key(const struct key *key)
{
	return (struct share){*key, *key};
}

/* Return how much of a table counts against a key that uses `own` of it, with
 * `items` entries, while its party uses `all`. For a modest key, the use of the
 * other keys counts half. So it finds room when these find none. */
static inline size_t share_counted(size_t all, size_t own, size_t items)
{
	return items < SHARE_MODEST_ITEMS ? (own + all) / 2 : all;
}

#endif
