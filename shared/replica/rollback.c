/* replica/rollback.c -- detect that this node's disk was rolled back.
 *
 * When a virtual machine is restored from a snapshot, its disk looks intact,
 * but the node's latest votes are missing. The other nodes still have its
 * signatures. So each node keeps the last signature of every other node, and
 * sends it first when that node connects again. A node signs only blocks that
 * are on its disk. If it receives its own signature under a block that it never
 * had, its disk was rolled back: it restarts, and recovers as after a lost
 * disk.
 *
 * After a restart, a node takes these signatures from its newest certificate.
 * That is enough: if a voter is not in the certificate, then a quorum without
 * it has signed all earlier blocks (recovery.c has the argument).
 *
 * The check needs a connection to a node that has the lost blocks. Without one,
 * a rollback cannot be told from a power failure. If blocks are mined, a log
 * can legitimately lose signed blocks, so the check is not made.
 */
#include "replica/rollback.h"

#include "replica/replica_state.h"

void rollback_note_signed(struct rollback *rollback, uint64_t height)
{
	if (height > rollback->signed_height)
		rollback->signed_height = height;
}

void rollback_halt(struct replica *replica)
{
	replica->rollback.is_found = true;
	replica->halted = true;
}

/* Note that this member has returned a lost signature. Return how many voters
 * have. */
static size_t count_returned(struct replica *replica, const struct key *from)
{
	struct signers voters;
	size_t count = 0;
	bool is_known = false;
	replica_signers(replica, &voters);
	for (size_t i = 0; i < replica->rollback.returned_count; i++)
		is_known = is_known ||
			   key_equal(&replica->rollback.returned_by[i], from);
	if (!is_known && signers_have(&voters, from) &&
		replica->rollback.returned_count < ENGINE_MEMBERS_MAX)
		replica->rollback
			.returned_by[replica->rollback.returned_count++] =
			*from;
	for (size_t i = 0; i < replica->rollback.returned_count; i++)
		count += signers_have(
			&voters, &replica->rollback.returned_by[i]);
	return count;
}

/* True if this signature of this node was lost when all nodes restored a
 * backup, and so shows no rollback of this disk. A lying voter may have kept
 * the signature, to halt this node. If more than max_faulty voters return such
 * signatures, one of them is honest, and the rollback is real. */
static bool was_lost(struct replica *replica, const struct key *from,
	const struct vote_statement *statement)
{
	size_t count = count_returned(replica, from);
	return epoch_has_lost(replica, statement) &&
	       count <= replica->config.genesis->max_faulty;
}

bool rollback_detect(struct replica *replica, const struct replica_event *event,
	struct replica_effects *out)
{
	const struct replica_config *config = &replica->config;
	struct signed_vote own;

	/* Look for a valid signature of this node, for a block above all that
	 * it has stored or signed. */
	if (config->engine->mines || config->ignores_rollback ||
		vote_open(&own, event->receive.message) != ERR_OK ||
		!key_equal(&own.signer, &config->self->key) ||
		own.statement.height <= replica->rollback.signed_height ||
		vote_verify(&own, MESSAGE_PRECOMMIT,
			&config->genesis->network) != ERR_OK ||
		was_lost(replica, &event->receive.from, &own.statement))
		return false;

	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_ROLLED_BACK);
	effect->to = event->receive.from;
	effect->height = own.statement.height;
	rollback_halt(replica);
	return true;
}
