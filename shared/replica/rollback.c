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
 * This fails if the other nodes were restarted as well, because they keep the
 * signatures in memory only. If blocks are mined, each node stores its own
 * signatures instead (REPLICA_SIGNED), and does not make this check.
 */
#include "replica/internal.h"

void core_raise_signed(struct node_core *core, uint64_t height)
{
	if (height > core->signed_height)
		core->signed_height = height;
}

/* Note that this member has returned a lost signature. Return how many voters
 * have. */
static size_t count_returned(struct node_core *core, const struct key *from)
{
	struct signers voters;
	size_t count = 0;
	bool is_known = false;
	replica_signers(core->replica, &voters);
	for (size_t i = 0; i < core->returned_count; i++)
		is_known = is_known || key_equal(&core->returned_by[i], from);
	if (!is_known && signers_have(&voters, from) &&
		core->returned_count < ENGINE_MEMBERS_MAX)
		core->returned_by[core->returned_count++] = *from;
	for (size_t i = 0; i < core->returned_count; i++)
		count += signers_have(&voters, &core->returned_by[i]);
	return count;
}

/* True if this signature of this node was lost when all nodes restored a
 * backup. A lying voter may have kept it, but only as many as may lie. */
static bool was_lost(struct node_core *core, const struct key *from,
	const struct vote_statement *statement)
{
	size_t count = count_returned(core, from);
	return replica_has_lost(core->replica, statement) &&
	       count <= core->config.genesis->max_faulty;
}

bool core_find_rollback(struct node_core *core, const struct node_event *event,
	struct replica_effects *out)
{
	const struct node_core_config *config = &core->config;
	struct signed_vote own;

	/* Look for a valid signature of this node, for a block above all that
	 * it has stored or signed. */
	if (config->engine->mines || vote_open(&own, event->bytes) != ERR_OK ||
		!key_equal(&own.signer, &config->self->key) ||
		own.statement.height <= core->signed_height ||
		vote_verify(&own, MESSAGE_PRECOMMIT,
			&config->genesis->network) != ERR_OK ||
		was_lost(core, &event->from, &own.statement))
		return false;

	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_ROLLED_BACK);
	effect->to = event->from;
	effect->height = own.statement.height;
	core->rolled_back = core->halted = true;
	return true;
}
