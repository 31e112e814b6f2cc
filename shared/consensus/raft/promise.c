/* consensus/raft/promise.c -- signatures, which make a committed block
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
 * With a Byzantine node, the signature must wait. After a restart, a node could
 * not tell which blocks at the end of its log it has signed. If it replaced
 * them, it could sign two chains. If it kept them all, it would refuse an
 * honest leader for the sake of blocks that were never committed.
 */
#include "consensus/raft/promise.h"

#include "consensus/raft/members.h"
#include "consensus/raft/output.h"

/* True if this node's signature of the block at `height` counts: the node is a
 * voter, or was one until that block. */
static bool is_signer(const struct raft *r, uint64_t height)
{
	return r->self_role == MEMBER_VOTER ||
	       (height == r->members.height && raft_was_voter(r));
}

/* Promise to sign the highest block that this node is allowed to sign now.
 * False: it has promised that before.
 *
 * A change of members is final only when a quorum of the members before it has
 * signed it, too. So clients that know only the earlier members can verify it.
 * Until then, no voter signs a block above the change. A node that is still
 * catching up does not sign, because no other node waits for its signature. */
static bool promise(struct raft *r)
{
	uint64_t height = min(r->commit, r->durable);
	uint64_t change = r->members.height;
	bool is_behind = r->role != ENGINE_LEADER && height < r->leader_commit;

	if (change > r->final && change >= r->promised && change < height)
		height = change;
	if (r->must_recover || is_behind || r->alone_until != 0 ||
		!is_signer(r, height) ||
		r->wanted.type == EFFECT_FETCH_SNAPSHOT ||
		height <= r->promised || height <= r->sign_above)
		return false;
	/* Signatures wait for the latest promise. In a pipeline, a new one
	 * could always come before a slow disk has saved the last. */
	if (r->is_distant && r->promise_task > r->saved_task)
		return false;

	r->promised = height;
	if (!r->trusts_commit)
		r->promise_dirty = true;
	else if (r->promise_at == INT64_MAX)
		r->promise_at = r->now + r->heartbeat_ms;
	return true;
}

void raft_skip_promised(struct raft *r)
{
	if (r->trusts_commit || r->promised <= r->sign_above)
		return;
	r->sign_above = r->promised;
	r->promise_dirty = true;
}

static void sign(const struct raft *r, struct effects *out, uint64_t height)
{
	struct hash hash;
	if (height <= r->final || height <= r->sign_above ||
		!entries_hash(&r->entries, height, &hash))
		return;
	struct effect *effect = effects_add(out, EFFECT_SIGN);
	effect->sign.height = height;
	effect->sign.hash = hash;
}

/* Sign the new blocks below the promised one, which the promise covers, too. A
 * client verifies the certificate of its own block. To gather it later would
 * take another round trip between the nodes. */
static void sign_skipped(const struct raft *r, struct effects *out)
{
	if (!r->is_distant || r->members.height > r->final)
		return;
	uint64_t last = r->promised - min(r->promised, RAFT_SIGNS_MAX);
	for (uint64_t at = max(last, r->signed_height) + 1; at < r->promised;
		at++)
		sign(r, out, at);
}

void raft_sign(struct raft *r, struct effects *out)
{
	bool is_requested = r->signed_height == r->promised;
	if (r->must_recover || r->promise_dirty ||
		r->promise_task > r->saved_task ||
		(is_requested && r->now < r->signed_at + r->heartbeat_ms))
		return;

	sign_skipped(r, out);
	r->signed_height = r->promised;
	r->signed_at = r->now;
	sign(r, out, r->promised);
	/* Sign the latest change of members, too: after a restart, other nodes
	 * may still need that signature. */
	if (r->members.height < r->promised)
		sign(r, out, r->members.height);
}

/* Restart from the final block, because a quorum has signed another block than
 * the one in this log. Either a leader lied, or this node's disk returned wrong
 * data. */
static void restart_from_final(struct raft *r, struct effects *out)
{
	effects_add(out, EFFECT_REPLAY)->replay.height = r->final;
}

static void certified(struct raft *r, struct effects *out, uint64_t height,
	const struct hash *hash)
{
	struct hash here;

	if (height <= r->certified)
		return;
	/* The missing blocks may add voters. So the replica counts the
	 * signatures again when it has executed them. */
	if (height > r->entries.tip) {
		r->missing_certified = max(r->missing_certified, height);
		return;
	}

	if (!entries_hash(&r->entries, height, &here))
		return; /* block too old to compare: wait for a newer one */
	if (!hash_equal(&here, hash)) {
		restart_from_final(r, out);
		return;
	}

	r->certified = height;
	if (r->wanted.type == EFFECT_FETCH_SNAPSHOT &&
		r->wanted.job.height <= height)
		raft_cancel_job(r, out);
	if (height > r->commit)
		r->commit = height;
}

void raft_certified(struct raft *r, struct effects *out, uint64_t height,
	const struct hash *hash)
{
	certified(r, out, height, hash);
	raft_finalise(r, out);
}

void raft_finalise(struct raft *r, struct effects *out)
{
	if (r->missing_certified <= r->entries.tip)
		r->missing_certified = 0;
	uint64_t final = min(r->certified, r->durable);
	if (final > r->final) {
		r->final = final;
		effects_add(out, EFFECT_FINALISE)->finalise.height = final;
	}
	if (promise(r))
		raft_sign(r, out);
}
