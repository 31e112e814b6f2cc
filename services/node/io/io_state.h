/* node/io/io_state.h -- the state of an I/O loop. The other files of the node
 * read it, but only those in this folder change it. */
#ifndef PERCH_NODE_IO_IO_STATE_H
#define PERCH_NODE_IO_IO_STATE_H

#include "node/peers/clock_guard.h"
#include "replica/replica.h"
#include "node/peers/fetch.h"
#include "gen/common.h"
#include "ancestors.h"
#include "backfill.h"
#include "feeds.h"
#include "indexer.h"
#include "log_writer.h"
#include "node/peers/members.h"
#include "report.h"
#include "scrub.h"
#include "snapshots.h"
#include "space.h"
#include "io.h"
#include "service/verifier.h"
#include "tx_queue.h"

enum {
	RECEIVE_ROUND = 256, /* maximum of messages read in one round */
	CLOCK_CHECK_MS = 1000,
	INDEX_COMMIT_MS = 1000, /* longest time until the index is committed */
	HALTED_MS = 1000,       /* longest wait of a halted I/O loop */
	INLINE_MAX = 2, /* maximum of signatures verified without a worker */
	LATER_MAX = 8,  /* maximum of events that wait for the next round */
	NEWEST_CERTIFICATES =
		128, /* heights whose certificates are in memory */
};

/* A certificate of one of the newest blocks. The index returns a certificate
 * only after its next commit, up to INDEX_COMMIT_MS later. */
struct newest_certificate {
	uint64_t height;
	size_t size; /* 0: unused entry */
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
};

/* Buffer in which a message with attached blocks is encoded. */
struct relay_buffer {
	uint8_t body[ENVELOPE_BODY_BYTES_MAX];
	/* Space for blocks read from the log, or for headers without bodies. */
	uint8_t room[ENGINE_ATTACH_MAX][BLOCK_BYTES_MAX];
};

/* The state that the engine has requested from a peer. task 0: none. */
struct wanted_state {
	uint64_t task, height;
	struct key from;
	uint32_t tries;
	time_ms again_at; /* when to restart a failed download */
};

enum fetch_phase {
	FETCH_IDLE,
	FETCH_DOWNLOADING,
	FETCH_CHECKING, /* the worker tries it, and then gives it its name */
	FETCH_STORED,   /* io_load takes over */
};

/* A peer's snapshot on its way to the replica. */
struct state_fetch {
	enum fetch_phase phase;
	uint32_t late_peers; /* peers that were too slow since the last load */
	struct fetch download;
	struct block_ref block;    /* borrows from `download` */
	struct epoch epoch;        /* that of the state, once it is validated */
	struct snapshot_file file; /* open while the replica loads it */
};

/* The members after all changes that this node can prove. */
struct proved_members {
	struct members current;
	/* The same, with the changes in GENESIS.members that this node has not
	 * reached. A reset can give those up, so they are not stored or sent.
	 */
	struct members ahead;
	/* Result so far of the search for missing proofs. */
	struct members rebuilt;
	size_t peer_index; /* index of the peer to ask for proofs */
	struct key asked;  /* the peer that got the last query */
	/* When the search continues; since when a proof is missing, or 0. */
	time_ms step_at, missing_at;
	time_ms step_ms; /* the search's wait for an answer; 0: the shortest */
	bool warned;
	/* The replica's next proof is requested when it has proved the block
	 * of the last one, `given`, or else at `prove_at`. 0: none. */
	uint64_t given;
	time_ms prove_at;
	/* The last replica_proved_height, and since when it has not moved. */
	uint64_t unproved_above;
	time_ms unproved_at;
};

struct io {
	struct io_config config;
	struct replica *replica;
	void *memory;
	size_t memory_size;
	struct block_log *log;
	size_t pending_resets; /* jobs of log_job_reset that are not done */
	struct index *index;
	struct indexer indexer;
	struct worker *log_writer, *index_worker;
	struct index_job *indexed_jobs; /* finished index jobs, to be handled */
	struct verifier verifier;
	struct verify_job *verified_jobs; /* those verified without a worker */
	/* The result of the oldest REPLICA_EFFECT_VERIFY so far. */
	bool has_invalid;
	struct replica_event verify_result;
	struct miner *miner;      /* NULL: this node does not mine */
	struct etcd_client *etcd; /* NULL: the engine does not use etcd */
	struct bus_socket *peer_server;
	struct links *links; /* own_links, or those of the first chain */
	struct links own_links;
	struct io *second; /* the second chain's I/O loop, or NULL */
	struct io_snapshots snapshots;
	struct state_fetch fetched;
	struct wanted_state wanted;
	struct replica_effects effects;
	bool is_stepping; /* `effects` is being filled or dispatched */
	struct verified *verified;
	struct relay_buffer *relay;
	struct tx_queue *unverified;
	size_t txs_at_verifier;
	/* Events that other files have for the replica, until the next round.
	 */
	size_t later_count;
	struct replica_event later[LATER_MAX];
	size_t certify_count;
	struct vote_statement certify[REPLICA_CERTIFICATES_MAX];
	time_ms timer_at;
	time_ms index_commit_at; /* next commit of the index */
	uint64_t handled_final;  /* height of the last block handled as final */
	uint64_t snapshot_height;  /* newest durable snapshot */
	uint64_t certified_height; /* highest block with a certificate */
	/* Index: height % NEWEST_CERTIFICATES. */
	struct newest_certificate certificates[NEWEST_CERTIFICATES];
	struct space space;
	struct scrub scrub;
	struct backfill backfill;
	struct ancestors ancestors;
	time_ms clock_at;             /* next check of the clock */
	enum clock_fault clock_fault; /* at the last check */
	struct clock_guard clock_guard;
	time_ms stuck_at; /* when to log that too few nodes can vote */
	bool recovers;    /* at the last check, this node had to recover */
	bool members_changed;
	uint64_t removed_height; /* block that removed this node; 0: none */
	time_ms warn_at; /* when to log a possible removal; 0: no sign of it */
	struct proved_members proved;
	struct slash slash;
	struct reports reports;
	uint64_t contradiction; /* height with two final blocks; 0: none */
	time_ms evidence_at;    /* when to send its evidence again */
	struct index_feeds stored_feeds; /* once the indexer is done */
	struct feed_index feeds;
};

/* The files call each other in one direction only: those further up here never
 * call those further down. So an effect never leads to an event at once. */

/* ---- read.c ---- */

/* Let the replica process this event in the next round. */
void io_later(struct io *io, struct replica_event event);
/* Fill in the statement that a signature of this final block covers.
 * ERR_BEHIND: the block is not final here. ERR_NOT_FOUND: neither the log nor a
 * snapshot has it. */
MUST_CHECK enum err io_statement(
	struct io *io, uint64_t height, struct vote_statement *out);

/* Return this node's stored signature at this height, or an empty view. */
struct view io_signed_before(
	struct io *io, uint64_t height, uint8_t bytes[PRECOMMIT_BYTES_MAX]);

/* ---- index.c ---- */

/* Pass a record to the indexer, which commits it within INDEX_COMMIT_MS. */
void io_index(struct io *io, struct index_job *job);
/* Index the log's final blocks up to `height`, if the index lacks them. */
void io_index_log(struct io *io, uint64_t height);
/* Index the blocks that a REPLICA_EFFECT_FINAL makes final. */
void io_finalise(struct io *io, const struct replica_effect *effect);

/* ---- members.c ---- */

void io_members_start(struct io *io);
/* Apply the index's changes above members->height. */
void io_members_from_index(struct io *io, struct members *members);
/* Apply the member changes in the file GENESIS.members. It may have some that
 * this node has not received: clients on this machine add changes, and the file
 * may come from another machine. */
void io_members_from_file(struct io *io);
/* Return the newest proved members, which may be ahead of the ledger. */
const struct members *io_newest_members(const struct io *io);
/* Store the proof of a new member change. */
void io_keep_change(struct io *io, uint64_t height, struct view certified);
/* Only write a proof to the index. */
void io_index_change(struct io *io, uint64_t height, struct view certified);
/* Fill in the newest list of signers that this node can prove: the one in its
 * ledger, or the one after a proved member change that is unproved there.
 */
void io_signers(const struct io *io, struct signers *out);

/* ---- members_search.c ---- */

void io_members_work(struct io *io, time_ms now);
/* Process a `change_query` (a peer needs the proof of a member change) or a
 * `certified` message (a peer sends such a proof). */
void io_members_receive(struct io *io, const struct peer *peer,
	enum message_type type, struct view body);

/* ---- peers.c ---- */

/* Load the members from the ledger and their saved addresses. */
void io_peers_start(struct io *io);
/* Follow member changes, and save the addresses that work. */
void io_peers_work(struct io *io, time_ms now);
/* Process a `ping`, `pong`, `peers_query` or `peers` message. */
void io_peers_receive(struct io *io, struct peer *peer, enum message_type type,
	struct view body);

/* ---- fetch.c ---- */

/* Start the download that a REPLICA_EFFECT_FETCH requests. */
void io_fetch_start(struct io *io, const struct replica_effect *effect);
void io_fetch_work(struct io *io);
/* Return the time at which io_fetch_work must run, even if no message
 * arrives. */
time_ms io_fetch_at(const struct io *io);
/* Return the socket to wait on, or NULL. */
struct bus_socket *io_fetch_socket(const struct io *io);
/* Go on after a finished job on the fetched draft. */
void io_fetch_on_job(struct io *io, const struct snapshot_job *job);
/* True if the replica wants the state that was validated. */
bool io_fetch_is_usable(const struct io *io);
void io_fetch_stop(struct io *io);

/* ---- mine.c ---- */

void io_mine_start(struct io *io);
/* Start or stop mining, as a REPLICA_EFFECT_MINE requests. */
void io_mine_update(struct io *io, const struct replica_effect *effect);

/* ---- dispatch.c ---- */

/* Dispatch the effects of the replica's last step, in their order. */
void io_dispatch(struct io *io);

/* ---- step.c ---- */

/* Step the replica at the present time, and dispatch its effects. Return what
 * replica_step returns. */
enum err io_step(struct io *io, const struct replica_event *event);
/* Process verified signatures, and free the job. */
void io_on_verified(struct io *io, struct verify_job *job);
/* Process those that were verified without a worker. */
void io_take_verified(struct io *io);
/* Let the replica sign the blocks that it has put off. */
void io_sign(struct io *io);

/* ---- snapshot_events.c ---- */

void io_take_snapshot_jobs(struct io *io);
/* Let the replica write a slice of its snapshot, if the time for that, which
 * io_slice_at returns, has come. */
void io_slice_work(struct io *io);
time_ms io_slice_at(const struct io *io);

/* ---- receive.c ---- */

void io_receive(struct io *io, const struct bus_message *message);
/* Answer a member that asks for this node's signature at this height. */
void io_on_query(struct io *io, const struct key *from, uint64_t height);

#endif
