/* consensus/reads.h -- reads that miss no final block.
 *
 * A block is final when a quorum of voters has signed it, and each voter's disk
 * shows up to which block it may have signed. So a reader asks all voters for
 * the highest block that they have signed. Any two quorums share an honest
 * voter (quorum_of). Once the heights that a quorum named are final here, this
 * node has every block that was final when the read arrived.
 *
 * No leader and no clock is trusted. A voter that names a height which no node
 * reaches delays nothing, because the other voters are enough. One query serves
 * all reads that arrived before it.
 */
#ifndef PERCH_CONSENSUS_READS_H
#define PERCH_CONSENSUS_READS_H

#include "consensus/effect.h"

enum {
	READS_MAX = 32,       /* maximum of waiting reads */
	READS_MS = 2000,      /* a read fails after this time */
	READS_REPEAT_MS = 50, /* time after which a query is sent again */
};

/* A read that waits for answers of the voters. */
struct reads_item {
	uint64_t task;
	uint64_t round; /* first query whose answers count */
	time_ms until;
};

struct reads_voter {
	struct key key;
	uint64_t round;     /* latest query that the voter answered */
	uint64_t height;    /* highest block that the voter signed */
	uint64_t confirmed; /* latest query whose answer names a final block */
};

struct reads {
	uint64_t round; /* number of the latest query */
	time_ms asked_at;
	time_ms pause;
	size_t count;
	struct reads_item items[READS_MAX]; /* waiting reads, oldest first */
	size_t voter_count;
	struct reads_voter voters[ENGINE_MEMBERS_MAX]; /* the voters' answers */
};

/* The engine fills this in for each call of reads_update. */
struct reads_context {
	time_ms now;
	uint64_t final;
	const struct engine_member *members;
	size_t member_count;
	size_t max_faulty;
	struct key self;
	uint64_t signed_height; /* highest block that this node signed */
};

/* Begin with no reads. Query numbers start at a random value, so that an answer
 * from before a restart matches no later query. pause: least time between two
 * queries. */
void reads_start(struct reads *reads, uint64_t random, time_ms pause);

/* Add an EVENT_READ. It fails at once if READS_MAX reads are waiting. */
void reads_add(
	struct reads *reads, struct effects *out, uint64_t task, time_ms now);

/* Store an answer to query `round`: the voter signed nothing above `height`. */
void reads_answer(struct reads *reads, const struct key *voter, uint64_t round,
	uint64_t height);

/* Append an EFFECT_READ_DONE for each read that is confirmed or has timed out.
 * True: the engine must now send query reads->round to all voters. */
bool reads_update(struct reads *reads, struct effects *out,
	const struct reads_context *context);

/* Return when reads_update must be called at the latest. INT64_MAX: never. */
time_ms reads_deadline(const struct reads *reads);

#endif
