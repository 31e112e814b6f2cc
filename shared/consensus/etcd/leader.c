/* consensus/etcd/leader.c -- the node that adds blocks to etcd. */
#include "consensus/etcd/leader.h"

#include "base/check.h"
#include "consensus/etcd/log.h"
#include "consensus/raft/members.h"
#include "consensus/raft/output.h"

bool etcd_leads(const struct etcd *e)
{
	return e->term != 0 && key_equal(&e->leader, &e->log.self);
}

void etcd_begin_ballot(struct etcd *e)
{
	e->ballot++;
	e->is_confirmed = false;
	e->beat_at = e->log.now;
	for (size_t i = 0; i < e->log.peer_count; i++)
		e->log.peers[i].voted = false;
}

bool etcd_may_lead(const struct etcd *e)
{
	return e->log.self_role == MEMBER_VOTER && !e->log.must_recover &&
	       !e->abstains && !e->is_contradicted &&
	       e->log.now >= e->yields_until;
}

/* True if this node acts without the other voters, which are lost. */
static bool is_alone(const struct etcd *e)
{
	return e->is_alone && e->log.voter_count > 1;
}

/* A new leader first asks the other voters whether it has all blocks that they
 * have signed. If etcd was restored from a backup, and this node had not seen
 * the lost blocks, too few of them agree. Otherwise it would make other blocks
 * of these heights, and perhaps none of them could become final.
 *
 * A node that rejects the leader asks them, too, before it takes its place.
 * Otherwise nodes that reach etcd, but not the voters, would replace each
 * other. */
void etcd_ask_voters(struct etcd *e, struct effects *out)
{
	struct raft_message message = raft_new_message(&e->log, RAFT_PRE_VOTE);
	bool needs_votes = etcd_leads(e) ? !e->is_confirmed : etcd_rejects(e);
	if (!e->is_current || !needs_votes)
		return;
	message.round = e->ballot;
	message.height = e->log.commit;
	if (entries_hash(&e->log.entries, message.height, &message.hash))
		raft_send_voters(&e->log, out, &message);
}

static bool has_voters(const struct etcd *e)
{
	size_t count = e->log.self_role == MEMBER_VOTER;
	for (size_t i = 0; i < e->log.peer_count; i++)
		count += e->log.peers[i].role == MEMBER_VOTER &&
			 e->log.peers[i].voted;
	return count >= raft_quorum(&e->log);
}

void etcd_count_voters(struct etcd *e)
{
	if (etcd_leads(e) && has_voters(e))
		e->is_confirmed = true;
}

bool etcd_rejects(const struct etcd *e)
{
	return e->term != 0 && e->rejected == e->term &&
	       e->log.now < e->rejected_until;
}

bool etcd_may_replace(const struct etcd *e)
{
	return etcd_rejects(e) && (has_voters(e) || is_alone(e));
}

static void keep_question(struct etcd *e, const struct etcd_question *question)
{
	size_t at = 0;
	while (at < e->question_count &&
		!key_equal(&e->questions[at].from, &question->from))
		at++;
	if (at == ENGINE_MEMBERS_MAX)
		return; /* the node asks again with its next heartbeat */
	e->questions[at] = *question;
	e->question_count += at == e->question_count;
}

void etcd_on_vote(struct etcd *e, const struct key *from,
	const struct raft_message *message)
{
	struct raft_peer *peer = raft_find_peer(&e->log, from);

	if (message->kind == RAFT_PRE_VOTE)
		keep_question(e, &(struct etcd_question){.from = *from,
					 .ballot = message->round,
					 .height = message->height,
					 .hash = message->hash});
	else if (peer != NULL && message->round == e->ballot)
		peer->voted = true;
}

/* True if the asking node's chain has all blocks that this node has signed, or
 * will sign when they are on its disk. If some of them are not final, only the
 * hash of the head shows that, so this node may first have to catch up. */
static bool has_signed_blocks(
	const struct etcd *e, const struct etcd_question *question)
{
	uint64_t locked = etcd_locked_height(e);

	return locked <= question->height &&
	       (locked <= e->log.final ||
		       !etcd_differs(e, question->height, &question->hash));
}

/* The answer to an open request can be from before a restore, with a block that
 * the new leader lacks. If this node agreed first and then signed that block,
 * the signatures could split so that neither block becomes final. Each later
 * request is sent after the question, and so after the restore. */
void etcd_give_votes(struct etcd *e, struct effects *out)
{
	if (e->waiting)
		return;

	for (size_t i = 0; i < e->question_count; i++) {
		const struct etcd_question *question = &e->questions[i];
		struct raft_message reply =
			raft_new_message(&e->log, RAFT_PRE_VOTE_REPLY);

		reply.round = question->ballot;
		if (!e->log.must_recover && !e->is_contradicted &&
			has_signed_blocks(e, question))
			raft_send(out, &question->from, &reply, 0, 0);
	}
	e->question_count = 0;
}

bool etcd_may_add(const struct etcd *e)
{
	return etcd_leads(e) && e->is_current &&
	       (e->is_confirmed || is_alone(e));
}

void etcd_request_block(struct etcd *e, struct effects *out)
{
	struct raft *log = &e->log;
	uint64_t tip = log->entries.tip;
	bool member_free = is_alone(e) || log->members.height <= log->final;
	const struct effect *current = &log->wanted;

	if (!etcd_may_add(e) || !etcd_may_lead(e) || tip > log->commit ||
		(tip - log->final >= RAFT_WINDOW && !is_alone(e))) {
		if (current->type == EFFECT_PROPOSE)
			raft_cancel_job(log, out);
		return;
	}

	if (current->type == EFFECT_PROPOSE && current->job.height == tip + 1 &&
		current->job.member_free == member_free)
		return;

	struct effect *wanted = raft_new_job(log, EFFECT_PROPOSE);
	const struct raft_field field = {.term = 1};
	wanted->job.height = tip + 1;
	wanted->job.field_size = raft_field_encode(
		wanted->job.field, sizeof(wanted->job.field), &field);
	CHECK(wanted->job.field_size > 0);
	wanted->job.member_free = member_free;
	raft_emit_job(log, out);
}
