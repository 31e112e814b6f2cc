/* replica/effect.h -- the effects that a replica returns: see replica_step.
 *
 * The caller dispatches each list in order. The bytes that an effect points to
 * are valid until the next step.
 */
#ifndef PERCH_REPLICA_EFFECT_H
#define PERCH_REPLICA_EFFECT_H

#include "consensus/engine.h"
#include "contract/contract.h"

/* Each comment names the fields that the effect uses. */
enum replica_effect_type {
	/* ---- network: `to` is the receiver, and a message may be lost ---- */

	/* Send the engine's `message`, with `block_count` blocks attached (see
	 * replica_attached). With `headers`, leave out their bodies. */
	REPLICA_EFFECT_SEND,
	/* Send the transaction `bytes`. */
	REPLICA_EFFECT_FORWARD,
	/* Send the signed vote `bytes` for the block at `height`. */
	REPLICA_EFFECT_PREVOTE,
	REPLICA_EFFECT_PRECOMMIT,
	/* Ask for signatures of the block at `height`. */
	REPLICA_EFFECT_PRECOMMIT_QUERY,
	/* Download the snapshot at `height`, and answer `task` with
	 * REPLICA_EVENT_FETCHED. Retry for as long as replica_fetching returns
	 * `task`. */
	REPLICA_EFFECT_FETCH,
	/* Send the request `etcd`, with the block `bytes`, and answer with
	 * REPLICA_EVENT_ETCD. This replaces the last request, unless that one
	 * adds a block. */
	REPLICA_EFFECT_ETCD,

	/* ---- log: these must reach the disk in their order ---- */

	/* Write the record `message`, unless it is empty, and then `blocks`, in
	 * place of any at or above their height. Answer `task` with
	 * REPLICA_EVENT_SAVED. */
	REPLICA_EFFECT_SAVE,
	/* Remove the blocks above `height`: they are invalid, or need a newer
	 * release. None of them was acknowledged. */
	REPLICA_EFFECT_TRUNCATE,
	/* Remove all blocks: a snapshot replaces those up to `height`. */
	REPLICA_EFFECT_RESET,
	/* Persist that this node has recovered, with the block at `height`. */
	REPLICA_EFFECT_RECOVERED,

	/* ---- other storage: `bytes` belongs to the block at `height` ---- */

	/* Write these bytes of a snapshot, which continue at `offset`. Offset 0
	 * begins a new one, in place of any that has not ended. */
	REPLICA_EFFECT_SNAPSHOT_PART,
	/* The parts are complete, and `block` is final: keep the snapshot. */
	REPLICA_EFFECT_SNAPSHOT,
	/* Store the certificate of `block.hash`; `ok`: that block changes the
	 * members. Empty `bytes` means that a REPLICA_EVENT_CERTIFY has failed:
	 * too few voters have signed or, if `err` is ERR_BUSY, too many clients
	 * wait. With an `err`, any `bytes` are only for the waiting clients:
	 * they must not replace a stored certificate. */
	REPLICA_EFFECT_CERTIFIED,
	/* Store a certificate of prevotes in place of the last one, and answer
	 * with REPLICA_EVENT_JUSTIFIED. */
	REPLICA_EFFECT_JUSTIFIED,
	/* If blocks are mined, store this node's precommit for `hash`. */
	REPLICA_EFFECT_SIGNED,
	/* Store the proof that `to` signed two blocks, and raise an alarm. */
	REPLICA_EFFECT_EVIDENCE,

	/* ---- work ---- */

	/* Send REPLICA_EVENT_TIMER at the time `at`. This replaces the last
	 * timer. */
	REPLICA_EFFECT_TIMER,
	/* Verify all signatures in the `blocks` of the REPLICA_EFFECT_SAVE with
	 * this `task`, and answer with REPLICA_EVENT_VERIFIED. Of a block with
	 * `is_verified`, only the transactions need that. */
	REPLICA_EFFECT_VERIFY,
	/* The block with `height`, `hash` and `state_root` needs this node's
	 * signature. The replica has queued it: see replica_wants_to_sign. */
	REPLICA_EFFECT_SIGN,
	/* Search for a nonce with which the header `bytes` meets the target
	 * `bits`, and answer `task` with REPLICA_EVENT_MINED. The engine's data
	 * is at the offset `field`. This replaces the last search; empty
	 * `bytes` only ends it. */
	REPLICA_EFFECT_MINE,

	/* ---- reports ---- */

	/* `block`, at `height`, was executed and is the tip. `transitions`
	 * has its changed reservations, or is NULL. */
	REPLICA_EFFECT_NEW_TIP,
	/* The blocks above `height` are reverted. */
	REPLICA_EFFECT_REVERTED,
	/* The blocks up to `height` are final. `block` is the last one, if it
	 * is still cached, and `transitions` has its changed reservations, or
	 * is NULL. */
	REPLICA_EFFECT_FINAL,
	/* The read `task` is confirmed at the final `height`, if `ok`. */
	REPLICA_EFFECT_READ_DONE,
	/* The members have changed: see replica_status. */
	REPLICA_EFFECT_MEMBERS,
	/* The peer `to` has committed `fault`, with `height` and `hash`. */
	REPLICA_EFFECT_FAULT,

	/* ---- the end: the replica has halted ---- */

	/* `block`, at `height`, or its state is invalid here, or needs a newer
	 * release. `err` is the reason. */
	REPLICA_EFFECT_HALT,
	/* Remove the blocks above `height`, record them as lost (lost_height in
	 * struct replica_disk), and restart. */
	REPLICA_EFFECT_REPLAY,
	/* A quorum has signed `block.hash`, but another block is final here at
	 * `height`. Store the certificate `bytes` as evidence. */
	REPLICA_EFFECT_CONTRADICTION,
	/* `to` has this node's signature at `height`, which is above all that
	 * the disk shows. Restart, and recover as after a lost disk. */
	REPLICA_EFFECT_ROLLED_BACK,
};

/* The fields that a type does not use are zero. */
struct replica_effect {
	enum replica_effect_type type;
	uint64_t height;
	uint64_t task;
	uint64_t offset;
	struct key to;
	struct view message;
	struct view bytes;
	struct hash hash; /* SEND: if not zero, the one block to attach */
	struct hash state_root;
	struct block_ref block;
	const struct engine_block *blocks;
	uint64_t blocks_from; /* SEND: height of the first attached block */
	uint32_t block_count;
	bool headers;
	bool ok;
	enum err err;
	enum engine_fault fault;
	time_ms at;
	size_t field;
	uint32_t bits; /* the target, in compact form */
	const struct transitions *transitions;
	struct etcd_request etcd;
};

enum { REPLICA_EFFECTS_MAX = 512, REPLICA_SCRATCH = 64 * 1024 };

struct replica_effects {
	size_t count;
	/* The replica has more to do: after the last effect, send
	 * REPLICA_EVENT_CONTINUE, and no other event. */
	bool more;
	struct replica_effect items[REPLICA_EFFECTS_MAX];
	size_t scratch_used;
	uint8_t scratch[REPLICA_SCRATCH];
};

/* ---- filling a list, which only the replica and tests do ---- */

void replica_effects_clear(struct replica_effects *out);
/* Append an effect whose other fields are zero. CHECKs that it has room. */
struct replica_effect *replica_effects_add(
	struct replica_effects *out, enum replica_effect_type type);
/* Like replica_effects_add, but put the effect at the front of the list. */
struct replica_effect *replica_effects_add_first(
	struct replica_effects *out, enum replica_effect_type type);
void replica_effects_add_fault(struct replica_effects *out,
	const struct key *culprit, enum engine_fault fault, uint64_t height,
	const struct hash *hash);
/* Copy bytes into the scratch memory of this list. */
struct view replica_effects_copy(
	struct replica_effects *out, struct view bytes);

#endif
