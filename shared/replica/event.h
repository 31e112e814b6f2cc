/* replica/event.h -- the events that a replica gets: see replica_step.
 *
 * Many events answer an effect (effect.h), and repeat its number in `task`. The
 * replica borrows all that an event points to until a step clears `more`.
 */
#ifndef PERCH_REPLICA_EVENT_H
#define PERCH_REPLICA_EVENT_H

#include "consensus/engine.h"
#include "ledger/block.h"

/* The clocks and the randomness that a replica cannot read itself. */
struct tick {
	time_ms now;     /* monotonic clock */
	time_ms wall;    /* UTC, for block time */
	uint64_t random; /* 64 fresh random bits */
	/* `wall` may be far ahead: make no block, because the ledger's time
	 * does not go back by itself. */
	bool clock_unconfirmed;
};

/* An event has no error, unless its comment names one. */
enum replica_event_type {
	/* ---- control ---- */

	/* The log is restored: take part in the network. This comes first. */
	REPLICA_EVENT_START,
	/* The last list of effects had `more` set, and was dispatched. The time
	 * stays that of the last event, so `tick` is ignored. */
	REPLICA_EVENT_CONTINUE,
	/* The time of the last REPLICA_EFFECT_TIMER has come. */
	REPLICA_EVENT_TIMER,
	/* Hand over leadership, because this node is about to stop. */
	REPLICA_EVENT_TRANSFER,
	/* This node's clock is wrong, so it must not lead, or is right again.
	 * Repeat the event while the clock is wrong. */
	REPLICA_EVENT_ABSTAIN,
	/* Take no further part: the disk shows a reason to stop. */
	REPLICA_EVENT_HALT,

	/* ---- clients ---- */

	/* Add a transaction with a verified signature to the mempool. ERR_OK:
	 * it waits for a block. ERR_EXISTS: it waits already or is in a block.
	 * ERR_REPLAY, ERR_EXPIRED, ERR_ROLE, ERR_TEXT, ERR_ENCODING, ERR_BUSY:
	 * it is refused. ERR_BEHIND: the replica has halted. */
	REPLICA_EVENT_SUBMIT,
	/* Build a block if one is due. Send this once after a batch of
	 * submissions, so that the batch makes one block. */
	REPLICA_EVENT_FLUSH,
	/* Confirm that every final block is here. REPLICA_EFFECT_READ_DONE
	 * follows. */
	REPLICA_EVENT_READ,
	/* Gather the certificate of a final block. REPLICA_EFFECT_CERTIFIED
	 * follows. */
	REPLICA_EVENT_CERTIFY,

	/* ---- peers: an error means that the sender is at fault ---- */

	/* An engine's message, with blocks. If the message is refused
	 * (malformed, or too far in the future) and its sender leads, this node
	 * stops following it. */
	REPLICA_EVENT_RECEIVE,
	/* A signed vote. Errors: ERR_ENCODING, ERR_LENGTH, ERR_NETWORK,
	 * ERR_SIGNATURE. */
	REPLICA_EVENT_PREVOTE,
	REPLICA_EVENT_PRECOMMIT,
	/* A peer lacks signatures of a block. */
	REPLICA_EVENT_QUERY,

	/* ---- answers to effects ---- */

	/* Every REPLICA_EFFECT_SAVE up to this one is durable. */
	REPLICA_EVENT_SAVED,
	/* The signatures of a REPLICA_EFFECT_VERIFY were checked. */
	REPLICA_EVENT_VERIFIED,
	/* Sign the next block, if replica_wants_to_sign. The caller chooses the
	 * moment, so that messages can leave first. */
	REPLICA_EVENT_SIGN,
	/* Write a slice of a snapshot, if replica_wants_to_snapshot. The caller
	 * sets the pace, by its disk and its other work. It may send this
	 * before REPLICA_EVENT_START, too. */
	REPLICA_EVENT_SNAPSHOT,
	/* The snapshot of a REPLICA_EFFECT_FETCH was validated
	 * (validation.h), and is durable. If it is still wanted,
	 * replica_is_loading now. */
	REPLICA_EVENT_FETCHED,
	/* The next bytes of that snapshot, as for snapshot_load_step. */
	REPLICA_EVENT_LOAD,
	/* A durable snapshot replaces the log's blocks up to this height. */
	REPLICA_EVENT_COMPACTED,
	/* A nonce for a REPLICA_EFFECT_MINE; one for an older task changes
	 * nothing. ERR_ROOT: the hash is above the target. */
	REPLICA_EVENT_MINED,
	/* The answer to a REPLICA_EFFECT_ETCD. An error: a block and the later
	 * ones are not used. ERR_TIME: that block's time is too far ahead. */
	REPLICA_EVENT_ETCD,
	/* The certificate of a REPLICA_EFFECT_JUSTIFIED is durable. Repeat this
	 * after a restart. An error: the certificate is invalid. */
	REPLICA_EVENT_JUSTIFIED,
	/* After a restart: the newest certificate of a
	 * REPLICA_EFFECT_CERTIFIED. An error: the certificate is invalid. */
	REPLICA_EVENT_CERTIFICATE,
	/* The proof of the first change of the members above
	 * replica_proved_height, as a message `certified`. Send this while
	 * replica_has_unproved. An error: the proof is invalid. */
	REPLICA_EVENT_CHANGE,
};

/* Each type uses the field of its name, if there is one. */
struct replica_event {
	enum replica_event_type type;
	struct tick tick;
	union {
		struct {
			bool on; /* false: the clock is right again */
		} abstain;
		struct {
			bool is_rolled_back; /* see replica_is_rolled_back */
		} halt;
		struct {
			const struct tx_view *tx;
			bool is_local; /* a client of this node has sent it */
		} submit;
		struct {
			uint64_t task; /* any number; the answer repeats it */
		} read;
		struct {
			const struct vote_statement *statement;
			/* The stored REPLICA_EFFECT_SIGNED of this height, if
			 * any. */
			struct view signed_before;
		} certify;
		struct {
			struct key from;
			struct view message;
			const struct view *blocks;
			size_t block_count;
		} receive; /* also for a prevote or precommit, without blocks */
		struct {
			struct key from;
			uint64_t height;
			/* The statement about the log's block at `height`, or
			 * NULL. */
			const struct vote_statement *statement;
			struct view signed_before; /* as above */
		} query;
		struct {
			uint64_t task;
		} saved;
		struct {
			uint64_t task;
			/* The first block with an invalid signature. Height 0:
			 * all are valid. */
			uint64_t height;
			struct hash hash;
		} verified;
		struct {
			uint64_t task;
			const struct block_ref *block; /* needs no body */
			uint64_t size; /* bytes of the state after that block */
		} fetched;
		struct view load;
		struct {
			bool gives_up; /* its parts cannot be stored */
		} snapshot;
		struct {
			uint64_t height;
		} compacted;
		struct {
			uint64_t task;
			uint64_t extra;
			uint32_t nonce;
		} mined;
		struct {
			const struct etcd_answer *answer;
			const struct view *blocks;
			size_t block_count;
		} etcd;
		struct view certificate; /* also for REPLICA_EVENT_JUSTIFIED */
		struct view change;
	};
};

#endif
