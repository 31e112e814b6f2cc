/* store/index.h -- a LevelDB database in DIR/index to find transactions,
 * blocks, feeds, saved peers and received transactions.
 *
 * The index is slightly behind the log. Transactions and blocks can be indexed
 * again from the log; everything else is only here. One thread writes, any
 * thread may read.
 *
 * A failed read or write aborts the process. If a record is damaged, the next
 * index_open reports it.
 */
#ifndef PERCH_STORE_INDEX_H
#define PERCH_STORE_INDEX_H

#include "base/err.h"
#include "base/view.h"
#include "gen/ledger.h"
#include "store/database.h"

struct index;
/* For a tool that opens the index with database.h. */
extern const struct database_kind index_database;

/* Kinds of records, each with the rest of the key -> the value. ~height sorts
 * the newest record first. */
enum index_kind {
	INDEX_META = 'm',     /* name -> value, such as the applied height */
	INDEX_COMMIT = 'n',   /* number of the newest commit -> nothing */
	INDEX_BLOCK = 't',    /* hash of a tx's or a block's id -> position */
	INDEX_PEER = 'p',     /* node's key -> saved address */
	INDEX_RECEIVED = 'r', /* arrival number -> hash of (wallet, id), tx */
	INDEX_SIGNED = 'g',   /* ~height -> precommit signed by this node */
	INDEX_CERTIFICATE = 'c', /* ~height -> certificate */
	INDEX_EVIDENCE = 'e',    /* height, signer -> proof of double signing */
	INDEX_CHANGE = 'h',      /* height -> proof of a change of members */
	INDEX_FEED = 'f', /* subject, last height -> heights of its blocks */
	/* A quorum's prevotes of a mined block (pow/votes.c). Only those
	 * of the last block are stored, in a record of kind INDEX_META. */
	INDEX_JUSTIFIED = 'j',
	/* No record: the extent moves on to the block of a fetched state. */
	INDEX_SKIP = 's',
	/* No record: index some skipped blocks, which the log has got since. */
	INDEX_OLD = 'o',
};

/* Open or create DIR/index. ERR_IN_USE: another process has it open;
 * ERR_DAMAGED: it is damaged or from another release, so remove it with
 * index_throw_away; ERR_IO. `why` gets the cause and the fix. With ERR_OK,
 * `why` is empty, or a warning that the last changes were dropped. */
MUST_CHECK enum err index_open(
	struct index **out, const char *directory, char why[200]);
/* The same, but verify every record. */
MUST_CHECK enum err index_open_whole(
	struct index **out, const char *directory, char why[200]);
/* Remove a damaged index. The next index_open creates an empty one, which is
 * filled from the log. Everything that is not in the log is lost, such as
 * received transactions and this node's signatures. ERR_IN_USE, ERR_IO. */
MUST_CHECK enum err index_throw_away(const char *directory, char why[200]);
/* Close the index. Changes since the last commit are lost. */
void index_close(struct index **index);

/* Changes are gathered in memory. index_commit makes them durable, all at once.
 * `applied_height`: the log is indexed up to here; index_applied returns it. */
void index_put_tx(struct index *index, const struct key *wallet,
	const struct id *id, const struct hash *tx, uint64_t height,
	uint16_t tx_index);
void index_put_block(
	struct index *index, const struct hash *hash, uint64_t height);
/* The log has deleted the blocks up to `height`: remove their records and those
 * of their transactions, too. This happens bit by bit, while new ones are
 * added. Call it again after index_open. */
void index_forget(struct index *index, uint64_t height);
void index_put_peer(
	struct index *index, const struct key *key, struct view entry);
void index_remove_peer(struct index *index, const struct key *key);
/* At most 20,000 received transactions are kept, twice the mempool's size. If
 * the index has that many, a new one replaces the oldest. */
void index_put_received(struct index *index, const struct key *wallet,
	const struct id *id, struct view tx);
void index_remove_received(
	struct index *index, const struct key *wallet, const struct id *id);
/* Store a proof about the block at this height. kind: INDEX_SIGNED and
 * INDEX_CERTIFICATE (the newest 65,536 heights of each are kept), INDEX_CHANGE
 * (all are kept) or INDEX_JUSTIFIED (only the last one is kept). */
enum { INDEX_PRECOMMITS_MAX = 65536, INDEX_EVIDENCE_MAX = 1024 };
void index_put_proof(struct index *index, enum index_kind kind, uint64_t height,
	struct view proof);
/* Store evidence of double signing. The 1,024 cases with the lowest heights are
 * kept. */
void index_put_evidence(struct index *index, uint64_t height,
	const struct key *signer, struct view evidence);
void index_commit(struct index *index, uint64_t applied_height);

/* The blocks whose transactions are all indexed: those that are later than
 * `since`, up to the block at `height`, whose time is `until`. The index of a
 * node that has fetched a state lacks the blocks before it. */
struct index_extent {
	uint64_t height;
	uint64_t since; /* milliseconds UTC; 1: all blocks from the first on */
	uint64_t until;
};
void index_put_extent(struct index *index, const struct index_extent *extent);
/* Store that the blocks up to `height` are not indexed. */
void index_put_skipped(struct index *index, uint64_t height);

/* The feeds list the final blocks that concern each subject, which is a port or
 * a company. They are complete for the heights [first, next). */
struct index_feeds {
	uint64_t first, next;
};
struct index_feed_entry {
	uint64_t height;
	uint32_t subject;
};
/* Sort and store entries, and replace the extent of the feeds. Each entry must
 * be higher than those of all earlier calls. */
void index_put_feeds(struct index *index, struct index_feeds extent,
	struct index_feed_entry *entries, size_t count);

/* Reads return only committed data. Any thread may call them. */
uint64_t index_applied(struct index *index);
uint64_t index_skipped(struct index *index);
/* Return false if the index is new, and has no extent yet. */
bool index_find_extent(struct index *index, struct index_extent *out);
bool index_find_tx(struct index *index, const struct key *wallet,
	const struct id *id, struct hash *tx, uint64_t *height,
	uint16_t *tx_index);
bool index_find_block(
	struct index *index, const struct hash *hash, uint64_t *height);
/* Return the extent of the feeds; zeros if the index has none. */
struct index_feeds index_feeds(struct index *index);
/* Return the first height from `from` on in a subject's feed, or UINT64_MAX. */
uint64_t index_find_feed(struct index *index, uint32_t subject, uint64_t from);
/* Read the next record of a kind with few records (INDEX_PEER, INDEX_EVIDENCE),
 * or the next received transaction in order of arrival. `cursor` starts at 0.
 * Return false at the end. */
bool index_next(struct index *index, enum index_kind kind, uint64_t *cursor,
	uint8_t *out, size_t *size, size_t size_max);
bool index_next_received(struct index *index, uint64_t *cursor, uint8_t *out,
	size_t *size, size_t size_max);
/* Find a stored proof (index_put_proof). INDEX_JUSTIFIED ignores `height`. */
bool index_find_proof(struct index *index, enum index_kind kind,
	uint64_t height, uint8_t *out, size_t *size, size_t size_max);
/* Find the first change of members above the height `after`. */
bool index_find_change(struct index *index, uint64_t after, uint8_t *out,
	size_t *size, size_t size_max);
size_t index_evidence_count(struct index *index);

#endif
