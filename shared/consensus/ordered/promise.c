/* consensus/ordered/promise.c -- signatures, which make a committed block
 * final.
 *
 * RAFT commits a block once a quorum has it on disk, and a follower takes its
 * leader's word for that. So a lying leader could make two nodes commit
 * different blocks. Therefore a block is final only when a quorum of voters has
 * signed it. Any two quorums share an honest voter, and an honest voter signs
 * only one chain:
 *
 * - It signs a block only if the block is committed, and durable on its own
 *   disk. It persists a promise before it sends the signature.
 * - It never replaces a promised block, whichever node leads, unless a quorum
 *   has signed another block at that height.
 *
 * If no member may lie, RAFT itself keeps each committed block, so a signature
 * does not wait for the promise: a block costs one disk sync instead of two.
 * The promise is saved a heartbeat later, or when the node stops. It still
 * guards against disks that lose synced data unnoticed. After a crash, the
 * blocks of the last heartbeat lack this guard, as all blocks do in RAFT.
 *
 * With a liar, the signature must wait. After a restart, a node could not tell
 * which blocks at the end of its log it has signed. If it replaced them, it
 * could sign two chains. If it kept them all, it would refuse an honest leader
 * for the sake of blocks that were never committed.
 */
#include "consensus/ordered/ordered.h"

/* True if this node's signature of the block at `height` counts: the node is a
 * voter, or was one until that block. */
static bool is_signer(const struct ordered *o, uint64_t height)
{
	return o->self_role == MEMBER_VOTER ||
	       (height == o->members.height && ordered_was_voter(o));
}

/* Promise to sign the highest block that this node is allowed to sign now.
 * False: it has promised that before.
 *
 * A change of members is final only when a quorum of the members before it has
 * signed it, too. So clients that know only the earlier members can verify it.
 * Until then, no voter signs a block above the change. A node that is still
 * catching up does not sign, because no other node waits for its signature. */
static bool promise(struct ordered *o)
{
	uint64_t height = min(o->commit, o->durable);
	uint64_t change = o->members.height;
	bool is_behind = o->role != ENGINE_LEADER && height < o->leader_commit;

	if (change > o->final && change >= o->promised && change < height)
		height = change;
	if (o->must_recover || is_behind || o->alone_until != 0 ||
		!is_signer(o, height) ||
		o->wanted.type == EFFECT_FETCH_SNAPSHOT ||
		height <= o->promised || height <= o->sign_above)
		return false;

	o->promised = height;
	if (!o->trusts_commit)
		o->promise_dirty = true;
	else if (o->promise_at == INT64_MAX)
		o->promise_at = o->now + o->heartbeat_ms;
	return true;
}

static void sign(const struct ordered *o, struct effects *out, uint64_t height)
{
	struct hash hash;
	if (height <= o->final || height <= o->sign_above ||
		!entries_hash(&o->entries, height, &hash))
		return;
	struct effect *effect = effects_add(out, EFFECT_SIGN);
	effect->sign.height = height;
	effect->sign.hash = hash;
}

void ordered_sign(struct ordered *o, struct effects *out)
{
	bool is_requested = o->signed_height == o->promised;
	if (o->must_recover || o->promise_dirty ||
		o->promise_task > o->saved_task ||
		(is_requested && o->now < o->signed_at + o->heartbeat_ms))
		return;
	o->signed_height = o->promised;
	o->signed_at = o->now;
	sign(o, out, o->promised);
	/* Sign the latest change of members, too: after a restart, other nodes
	 * may still need that signature. */
	if (o->members.height < o->promised)
		sign(o, out, o->members.height);
}

/* Restart from the final block, because a quorum has signed another block than
 * the one in this log. Either a leader lied, or this node's disk returned wrong
 * data. */
static void restart_from_final(struct ordered *o, struct effects *out)
{
	effects_add(out, EFFECT_REPLAY)->replay.height = o->final;
}

static void certified(struct ordered *o, struct effects *out, uint64_t height,
	const struct hash *hash)
{
	struct hash here;

	if (height <= o->certified)
		return;
	if (height > o->entries.tip) {
		if (height > o->missing_certified) {
			o->missing_certified = height;
			o->missing_hash = *hash;
		}
		return;
	}

	if (!entries_hash(&o->entries, height, &here))
		return; /* block too old to compare: wait for a newer one */
	if (!hash_equal(&here, hash)) {
		restart_from_final(o, out);
		return;
	}

	o->certified = height;
	if (o->wanted.type == EFFECT_FETCH_SNAPSHOT &&
		o->wanted.job.height <= height)
		ordered_cancel_job(o, out);
	if (height > o->commit)
		o->commit = height;
}

void ordered_certified(struct ordered *o, struct effects *out, uint64_t height,
	const struct hash *hash)
{
	certified(o, out, height, hash);
	ordered_finalise(o, out);
}

void ordered_finalise(struct ordered *o, struct effects *out)
{
	if (o->missing_certified != 0 &&
		o->missing_certified <= o->entries.tip) {
		uint64_t height = o->missing_certified;
		o->missing_certified = 0;
		certified(o, out, height, &o->missing_hash);
	}
	uint64_t final = min(o->certified, o->durable);
	if (final > o->final) {
		o->final = final;
		effects_add(out, EFFECT_FINALISE)->finalise.height = final;
	}
	if (promise(o))
		ordered_sign(o, out);
}
