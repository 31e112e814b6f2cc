/* replica/sign.c -- this node's signatures under blocks.
 *
 * The engine requests a signature only when this node will sign no other block
 * at that height, also after a crash. Most blocks get their certificate
 * this way. A signature can be missing after a repair, or if the voters signed
 * only a later block. Then a peer or a client asks for it.
 */
#include "replica/internal.h"

#include <string.h>

static void report(struct node_core *core, const struct signed_vote *own,
	struct replica_effects *out)
{
	/* Store the signature before it is sent. */
	struct replica_effect *effect =
		replica_effects_add_first(out, REPLICA_SIGNED);
	effect->height = own->statement.height;
	effect->hash = own->statement.hash;
	effect->bytes =
		view_of(core->signature, vote_to_bytes(core->signature, own));
	core_raise_signed(core, own->statement.height);
}

static struct signed_vote make(
	const struct node_core *core, const struct vote_statement *statement)
{
	return vote_sign(MESSAGE_PRECOMMIT, statement, core->config.self,
		&core->config.genesis->network);
}

/* The engine requests only one signature per height, also after a restart. */
void core_queue_signing(
	struct node_core *core, const struct replica_effect *effect)
{
	if (core->sign_count == NODE_SIGN_MAX ||
		replica_signed_another(core->replica, effect->height) ||
		!replica_may_sign(
			core->replica, effect->height, &core->config.self->key))
		return; /* the engine requests it again */
	core->sign_queue[core->sign_count++] = (struct vote_statement){
		.chain = core->config.engine->chain,
		.height = effect->height,
		.hash = effect->hash,
		.state_root = effect->state_root,
	};
}

void core_sign_next(struct node_core *core, struct replica_effects *out)
{
	struct vote_statement *next = core->sign_queue;
	if (core->sign_count == 0)
		return;
	struct signed_vote own = make(core, next);
	memmove(next, next + 1, --core->sign_count * sizeof(*next));
	replica_signed(core->replica, &core->tick, &own, out);
	report(core, &own, out);
}

/* True if this node may sign a final block now. A quorum has signed this block
 * or a later one, so it cannot change. A node therefore signs it even if it
 * lost the record of its earlier signatures with its disk. Otherwise, once
 * every node has lost a disk, nobody could prove the first years of a ledger.
 * It leaves out only the last heights before such a loss, if it may have signed
 * other blocks there. A later certificate proves these blocks, too.
 */
static bool may_sign(const struct node_core *core, uint64_t height)
{
	struct engine_status status;
	replica_status(core->replica, &status);
	return height <= replica_final(core->replica) &&
	       replica_may_sign(
		       core->replica, height, &core->config.self->key) &&
	       status.sign_above != UINT64_MAX &&
	       !replica_signed_another(core->replica, height);
}

/* A mined chain may lose a block that this node has signed. The node must still
 * never sign another one at that height, so it stores its signatures. */
bool core_sign(struct node_core *core, const struct vote_statement *statement,
	struct view before, struct signed_vote *own,
	struct replica_effects *out)
{
	if (!may_sign(core, statement->height))
		return false;
	if (core->config.engine->mines && before.size > 0)
		return vote_open(own, before) == ERR_OK &&
		       statement_equal(&own->statement, statement);
	*own = make(core, statement);
	report(core, own, out);
	return true;
}

/* Send the peer what it lacks. If the block is not final here yet, this node
 * does not sign it: the peer asks again. */
void core_answer_query(struct node_core *core, const struct node_event *event,
	struct replica_effects *out)
{
	struct signed_vote own;
	replica_precommit_query(
		core->replica, &core->tick, &event->from, event->height, out);
	if (event->statement == NULL ||
		!core_sign(core, event->statement, event->bytes, &own, out))
		return;
	struct replica_effect *answer =
		replica_effects_add(out, REPLICA_PRECOMMIT);
	answer->to = event->from;
	answer->height = event->height;
	answer->bytes =
		view_of(core->signature, vote_to_bytes(core->signature, &own));
}
