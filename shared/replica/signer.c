/* replica/signer.c -- this node's signatures under blocks.
 *
 * The engine requests a signature only when this node will sign no other block
 * at that height, also after a crash. Most blocks get their certificate
 * this way. A signature can be missing after a repair, or if the voters signed
 * only a later block. Then a peer or a client asks for it. That also happens if
 * the votes name a voter set that the client does not know: a signature on
 * request is under a final block, and names none.
 */
#include "replica/signer.h"

#include <string.h>

#include "replica/replica_state.h"
#include "replica/votes.h"

static struct view encode(
	struct replica_effects *out, const struct signed_vote *own)
{
	uint8_t bytes[PRECOMMIT_BYTES_MAX];

	return replica_effects_copy(
		out, view_of(bytes, vote_to_bytes(bytes, own)));
}

static void report(struct replica *replica, const struct signed_vote *own,
	struct replica_effects *out)
{
	/* Store the signature before it is sent. */
	struct replica_effect *effect =
		replica_effects_add_first(out, REPLICA_EFFECT_SIGNED);
	effect->height = own->statement.height;
	effect->hash = own->statement.hash;
	effect->bytes = encode(out, own);
	rollback_note_signed(&replica->rollback, own->statement.height);
}

static struct signed_vote make(
	const struct replica *replica, const struct vote_statement *statement)
{
	return vote_sign(MESSAGE_PRECOMMIT, statement, replica->config.self,
		&replica->config.genesis->network);
}

/* The engine requests only one signature per height, also after a restart. */
static void queue(struct replica *replica, const struct replica_effect *effect)
{
	struct vote_statement vote = {
		.chain = replica->config.engine->chain,
		.height = effect->height,
		.hash = effect->hash,
		.state_root = effect->state_root,
	};

	if (replica->signer.count == SIGNER_QUEUE_MAX ||
		epoch_signed_another(replica, effect->height) ||
		!ledger_may_sign(
			replica, effect->height, &replica->config.self->key) ||
		!ledger_name_voters(replica, &vote))
		return; /* the engine requests it again */
	replica->signer.queue[replica->signer.count++] = vote;
}

void signer_queue_requested(
	struct replica *replica, const struct replica_effects *effects)
{
	for (size_t i = 0; i < effects->count; i++) {
		if (effects->items[i].type == REPLICA_EFFECT_SIGN)
			queue(replica, &effects->items[i]);
	}
}

bool replica_wants_to_sign(const struct replica *replica)
{
	return replica->signer.count > 0 && !replica->halted;
}

void signer_sign_next(struct replica *replica, struct replica_effects *out)
{
	struct vote_statement *next = replica->signer.queue;
	if (replica->signer.count == 0)
		return;
	struct signed_vote own = make(replica, next);
	memmove(next, next + 1, --replica->signer.count * sizeof(*next));
	votes_add_own(replica, &own, out);
	report(replica, &own, out);
}

/* True if this node may sign a final block now. A quorum has signed this block
 * or a later one, so it cannot change. A node therefore signs it even if it
 * lost the record of its earlier signatures with its disk. Otherwise, once
 * every node has lost a disk, nobody could prove the first years of a ledger.
 * It leaves out only the last heights before such a loss, if it may have signed
 * other blocks there. A later certificate proves these blocks, too. Only the
 * last loss counts, because the node may have no record of an earlier one.
 */
static bool may_sign(const struct replica *replica, uint64_t height)
{
	return height <= replica->ledger.final &&
	       ledger_may_sign(replica, height, &replica->config.self->key) &&
	       replica->host.status.sign_above != UINT64_MAX &&
	       !epoch_signed_another(replica, height);
}

/* A mined chain may lose a block that this node has signed. The node must still
 * never sign another one at that height, so it stores its signatures. */
bool signer_sign_final(struct replica *replica,
	const struct vote_statement *statement, struct view before,
	struct signed_vote *own, struct replica_effects *out)
{
	if (!may_sign(replica, statement->height))
		return false;
	if (replica->config.engine->mines && before.size > 0) {
		if (vote_open(own, before) != ERR_OK ||
			!statement_same_block(&own->statement, statement))
			return false;
		if (statement_equal(&own->statement, statement))
			return true;
	}
	*own = make(replica, statement);
	report(replica, own, out);
	return true;
}

void signer_answer_query(struct replica *replica,
	const struct replica_event *event, struct replica_effects *out)
{
	struct signed_vote own;
	tally_answer_query(
		replica, &event->query.from, event->query.height, out);
	if (event->query.statement == NULL ||
		!signer_sign_final(replica, event->query.statement,
			event->query.signed_before, &own, out))
		return;
	struct replica_effect *answer =
		replica_effects_add(out, REPLICA_EFFECT_PRECOMMIT);
	answer->to = event->query.from;
	answer->height = event->query.height;
	answer->bytes = encode(out, &own);
}
