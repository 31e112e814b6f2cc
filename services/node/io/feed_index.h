/* node/io/feed_index.h -- the ports and companies that each of the last blocks
 * concerns.
 *
 * The index is a ring in memory, so a search reads no block and has a fixed
 * bound. It may name a block that does not concern a subject, but it leaves
 * none out. schemas/protocol.md, section 5, has the rule. feeds.h stores the
 * entries of final blocks on disk.
 *
 * A block is added when it is executed, because its changes are no longer
 * available when many blocks become final at once. A search returns only final
 * blocks.
 */
#ifndef PERCH_NODE_IO_FEED_INDEX_H
#define PERCH_NODE_IO_FEED_INDEX_H

#include "contract/contract.h"
#include "contract/state/tree.h"

/* A subject is a port's number, or FEED_PARTIES plus a party's number. */
enum {
	FEED_PARTIES = TREE_LEAVES_MAX,
	FEED_EVERYBODY = 2 * TREE_LEAVES_MAX,
	FEED_ENTRIES_MAX = 131072,
};

struct feed_index {
	uint64_t first; /* the ring has the blocks from this height on */
	uint64_t next;  /* the blocks below this height are final */
	uint64_t end;   /* the blocks below this height were added */
	uint64_t start; /* `newest` covers the heights [start, next) */
	uint64_t oldest, count; /* the ring has the entries [oldest, count) */
	uint64_t adds;          /* number of calls of feed_index_add */
	uint64_t heights[FEED_ENTRIES_MAX];
	uint32_t subjects[FEED_ENTRIES_MAX];
	uint64_t newest[FEED_EVERYBODY + 1]; /* last height of each subject */
	uint64_t noted[FEED_EVERYBODY + 1];  /* `adds` at its last entry */
};

/* Drop all entries of a zeroed or used index. The blocks below `height` are
 * final. */
void feed_index_start(struct feed_index *index, uint64_t height);
/* Add an executed block, which replaces the blocks from its height on. A final
 * block is ignored. `state` is that of this block or a later one. `transitions`
 * may be NULL. */
void feed_index_add(struct feed_index *index, const struct state *state,
	const struct block_ref *block, const struct transitions *transitions);
/* Note that the blocks up to `height` are final. */
void feed_index_finalise(struct feed_index *index, uint64_t height);

/* Return the number of the first entry at this height or above. */
uint64_t feed_index_seek(const struct feed_index *index, uint64_t height);
/* Find the subject of a port or, if `port` is empty, of a company's key. False:
 * the state has none. */
bool feed_subject(const struct state *state, struct view port,
	struct view company, uint32_t *out);
/* Return the first height from `from` on that concerns a subject, or else
 * index->next. `from` is not below index->first. */
uint64_t feed_index_find(
	const struct feed_index *index, uint32_t subject, uint64_t from);
/* Return a height after which no block up to `final` concerns a subject: that
 * of its last block, or a later one if the index lacks blocks. FEED_EVERYBODY
 * stands for an unknown subject, which any block may concern. */
uint64_t feed_index_last(
	const struct feed_index *index, uint32_t subject, uint64_t final);

#endif
