/* replica/host.h -- running the consensus engine.
 *
 * This is the only module that steps the engine. It applies the engine's
 * effects in their order: each one changes the ledger or the tally, or becomes
 * an effect of the replica. Nothing that it calls steps the engine in turn. An
 * answer to an effect waits until the whole list is applied.
 */
#ifndef PERCH_REPLICA_HOST_H
#define PERCH_REPLICA_HOST_H

#include "consensus/reads.h"
#include "replica/replica.h"

enum { OWN_VOTES_MAX = 8 }; /* maximum of votes that one step makes */

/* Result of an EFFECT_CONNECT, for the EVENT_CONNECTED that is due. */
struct connecting {
	bool event_due;
	struct hash hash;
	enum err err;
};

struct engine_host {
	const struct engine_ops *ops; /* the engine of this epoch */
	void *engine;                 /* its state */
	bool is_ready;                /* that state is set up */
	struct engine_status status;  /* after the last event */
	uint64_t random;              /* for the next event */
	struct effects effects;

	/* Added to the numbers of the engine's tasks, so that no answer to an
	 * earlier engine passes for one to this engine. */
	uint64_t save_base, task_base;
	time_ms timer_at;  /* when the engine wants an EVENT_TIMER */
	struct effect job; /* the latest job, until it is done */
	struct connecting connecting;
	/* This node's votes of this step, until the engine gets them back. */
	size_t own_vote_count;
	struct engine_vote own_votes[OWN_VOTES_MAX];
	size_t read_count; /* reads that have no answer yet */
	uint64_t reads[READS_MAX];
};

void host_begin_step(struct replica *replica);
/* Fetch the state that the engine wants, if any. While a state of a newer epoch
 * is fetched, the engine's request waits. */
void host_fetch_wanted(struct replica *replica, struct replica_effects *out);
/* Give the engine the events that answer its effects. */
void host_answer(struct replica *replica, struct replica_effects *out);
/* Give the engine one event, and then the events that answer its effects. */
void host_step(struct replica *replica, struct event *event,
	struct replica_effects *out);
/* Pass on a REPLICA_EVENT_FLUSH, _TRANSFER, _ABSTAIN, _COMPACTED or _READ. */
void host_relay(struct replica *replica, const struct replica_event *event,
	struct replica_effects *out);
/* Report that the writes up to this REPLICA_EFFECT_SAVE are done. */
void host_saved(
	struct replica *replica, uint64_t task, struct replica_effects *out);
/* End the engine's job with a block that was built or mined, or with that of an
 * installed snapshot. */
void host_job_done(struct replica *replica, const struct engine_block *block,
	struct replica_effects *out);
/* Let the engine reject its leader. height: that of an invalid block, or 0. */
void host_reject_leader(
	struct replica *replica, uint64_t height, struct replica_effects *out);
/* Set up the engine of this ledger's epoch, with a log that begins after the
 * newest block. `field`: the engine's data in that block; empty if another
 * engine made it. leads_first: see struct engine_config. */
void host_init(struct replica *replica, struct view field, bool leads_first);
/* While the log is restored: set up the engine that made the next block. False:
 * the present engine has made its last block, and this node has not started
 * another one. */
bool host_restore(struct replica *replica);
/* Add a block of the log, which the ledger has executed, before host_start. */
void host_restore_block(
	struct replica *replica, const struct engine_block *block);
/* Start the engine after its log was restored. It gets its own record, if the
 * record on disk is of this epoch. */
void host_start(struct replica *replica, struct replica_effects *out);
/* Give a new engine the reads that the earlier one has not answered. */
void host_repeat_reads(struct replica *replica, struct replica_effects *out);

#endif
