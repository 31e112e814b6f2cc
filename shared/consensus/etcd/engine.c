/* consensus/etcd/engine.c -- blocks in the order in which etcd has them.
 *
 * etcd plays the leader of the engine `raft`: every node follows it, and no
 * node can be elected. So the log, the signatures that make a block final, the
 * reads and a node's recovery are those of `raft`. This file sends the
 * requests to etcd, and log.c passes the answers on as a leader's messages.
 *
 * Of the nodes, one at a time may add blocks. etcd decides which one: in its
 * requests, that node `leads`.
 */
#include "consensus/etcd/state.h"

#include <string.h>

#include "consensus/etcd/leader.h"
#include "consensus/etcd/log.h"
#include "consensus/etcd/peer.h"
#include "consensus/raft/invariants.h"
#include "consensus/raft/promise.h"

enum {
	AHEAD_MAX = 64,   /* maximum of blocks that wait for this node's disk */
	REPORT_MS = 60000 /* time until a contradiction is reported again */
};

/* ---- the answers of etcd ---- */

/* True if etcd has lost or changed a block that it had before, or has an
 * invalid one. */
static bool contradicts(const struct etcd *e, const struct etcd_answer *answer,
	const struct engine_block *blocks, size_t count)
{
	if (answer->head < e->floor ||
		(answer->head == e->floor && answer->head > 0 &&
			etcd_differs(e, answer->head, &answer->head_hash)))
		return true;

	for (size_t i = 0; i < count; i++) {
		const struct header *header = &blocks[i].ref.header;
		if (etcd_is_invalid(e, &blocks[i]) ||
			(header->height <= e->floor &&
				etcd_differs(e, header->height,
					&blocks[i].ref.hash)) ||
			(header->height == e->floor + 1 &&
				etcd_differs(e, e->floor, &header->parent)))
			return true;
	}
	return false;
}

/* Report the last block that this node and etcd must have in common. Repeat
 * this now and then, and if somebody has changed the head in vain. */
static void report(struct etcd *e, struct effects *out, uint64_t head)
{
	/* Later blocks may have become final since the request, and a snapshot
	 * may have replaced the block at `floor`. */
	uint64_t height = max(e->floor, e->log.final);
	struct hash hash;

	if (e->is_contradicted && e->log.now < e->report_at &&
		e->reported_head == head)
		return;
	if (!entries_hash(&e->log.entries, height, &hash))
		return; /* the peers are far ahead, and name a later block */

	e->report_at = e->log.now + REPORT_MS;
	e->reported_head = head;
	struct effect *effect = effects_add(out, EFFECT_FAULT);
	effect->fault.from = e->leader;
	effect->fault.fault = ENGINE_FAULT_ETCD;
	effect->fault.height = height;
	effect->fault.hash = hash;
}

/* Drop the blocks that this node has not signed, because etcd may have lost
 * them. If a quorum has signed them all the same, it refuses any leader that
 * lacks them. False: there are none. */
static bool let_go(struct etcd *e, struct effects *out)
{
	uint64_t kept = e->log.promised > e->log.certified ? e->log.promised
							   : e->log.certified;
	if (kept >= e->log.commit)
		return false;
	etcd_cut(e, out, kept);
	e->floor = min(e->floor, kept);
	/* The backup can have this node as the leader, in the same term.
	 * Without new votes, it would replace blocks that others have signed.
	 */
	etcd_begin_ballot(e);
	return true;
}

/* Append etcd's blocks, in place of others that only this node has. */
static void follow(struct etcd *e, struct effects *out,
	const struct event *event, uint64_t head,
	const struct engine_block *blocks, size_t count)
{
	uint64_t from = e->asked.from;

	while (count > 0 && !etcd_differs(e, blocks->ref.header.height,
				    &blocks->ref.hash)) {
		from = blocks->ref.header.height;
		blocks++;
		count--;
	}

	bool fits = count > 0 && blocks->ref.header.height == from + 1 &&
		    !etcd_differs(e, from, &blocks->ref.header.parent);
	bool was_behind = e->is_behind;
	e->is_behind = !fits && from == e->asked.from;

	if (fits)
		etcd_cut(e, out, from);
	if (!e->is_behind)
		etcd_append(
			e, out, event, from, head, blocks, fits ? count : 0);
	else if (!was_behind || head <= e->log.entries.tip ||
		 (count > 0 &&
			 blocks->ref.header.height <= e->log.entries.tip + 1))
		/* Perhaps etcd has never had the last blocks here, or a peer
		 * sent false ones. */
		etcd_cut_tail(e, out);
}

static void on_answer(
	struct etcd *e, struct effects *out, const struct event *event)
{
	const struct etcd_answer *answer = &event->etcd.answer;
	const struct engine_block *blocks = event->etcd.blocks;
	size_t count = event->etcd.block_count;

	if (!e->waiting || answer->task != e->asked.task)
		return;

	e->waiting = e->is_current = false;
	/* A block may have been refused since this request. */
	e->floor = min(e->floor, etcd_locked_height(e));
	bool is_new_term = answer->ok && answer->term != e->term;
	if (is_new_term)
		etcd_begin_ballot(e);
	e->term = answer->ok ? answer->term : 0;
	e->leader = answer->leader;

	if (!answer->ok) {
		e->ask_at = e->log.now + e->log.heartbeat_ms;
		return;
	}

	bool is_contradicted = contradicts(e, answer, blocks, count);
	/* If a quorum has signed a later block than this node has, it has all
	 * final blocks. So the last ones here need not stay. */
	if (is_contradicted && e->log.missing_certified != 0 &&
		e->log.entries.tip > e->log.final) {
		effects_add(out, EFFECT_REPLAY)->replay.height = e->log.final;
		return;
	}

	if (is_contradicted && let_go(e, out))
		is_contradicted = contradicts(e, answer, blocks, count);
	if (is_contradicted) {
		report(e, out, answer->head);
		e->is_contradicted = true;
		e->ask_at = e->log.now + e->log.heartbeat_ms;
		return;
	}

	e->is_contradicted = false;
	while (count > 0 && blocks[count - 1].ref.header.height > answer->head)
		count--;
	if (answer->head < e->log.commit)
		return; /* a quorum has signed newer blocks since */

	if (etcd_differs(e, answer->head, &answer->head_hash)) {
		follow(e, out, event, answer->head, blocks, count);
	} else {
		etcd_append(e, out, event, answer->head, answer->head, NULL, 0);
		e->is_behind = false;
	}

	e->is_current = !etcd_differs(e, answer->head, &answer->head_hash);
	/* Etcd gets one block at a time. Of several, this node may no longer
	 * have the first one's bytes. They can only be from a peer. */
	if (e->is_current && e->log.entries.tip > e->log.commit + 1)
		etcd_cut_tail(e, out);
	/* A change of members that etcd lacks is made again, so that the voters
	 * before the change confirm the new leader. */
	if (e->is_current && is_new_term && !e->is_alone &&
		e->log.members.height > e->log.commit)
		etcd_cut_tail(e, out);
	if (e->is_behind)
		e->ask_at = e->log.now + e->log.heartbeat_ms;
}

/* ---- requests to etcd ---- */

static void ask(struct etcd *e, struct effects *out)
{
	const struct raft *log = &e->log;
	bool has_more = log->entries.tip > log->commit;
	struct etcd_request request = {
		.since = e->since,
		.from = e->is_behind ? log->entries.tip : log->commit,
		.put = has_more && etcd_may_add(e),
		.term = e->term,
		/* A leader that its own block removes leads until etcd has this
		 * block. */
		.lead = etcd_may_lead(e) || (has_more && etcd_leads(e)),
		.replace = etcd_may_replace(e) ? e->term : 0,
	};

	if (!entries_hash(&log->entries, request.from, &request.hash) ||
		(request.put && !entries_hash(&log->entries, request.from + 1,
					&request.next)))
		return;

	bool is_new = request.put || request.lead != e->asked.lead ||
		      request.replace != e->asked.replace;
	if (e->waiting ? e->asked.put || !is_new
		       : log->now < e->ask_at ||
				 log->entries.tip > log->durable + AHEAD_MAX)
		return;

	request.task = ++e->request_task;
	e->asked = request;
	e->floor = etcd_locked_height(e);
	e->waiting = true;
	effects_add(out, EFFECT_ETCD)->etcd = request;
}

/* ---- other events ---- */

static void on_job_done(
	struct etcd *e, struct effects *out, const struct event *event)
{
	struct raft *log = &e->log;
	if (log->wanted.type != EFFECT_PROPOSE ||
		event->job_done.task != log->wanted.job.task) {
		etcd_step_log(e, out, event);
		return;
	}

	size_t voter_count = log->voter_count;
	log->wanted.type = EFFECT_CANCEL_JOB;
	etcd_append(e, out, event, log->entries.tip, log->commit,
		event->job_done.block, 1);

	/* A quorum of the new voters must sign a change of voters, too. Some of
	 * them may have signed a block that etcd has lost, at the same height,
	 * and then nothing could become final again. So etcd gets the change
	 * only when the new voters have confirmed this leader. */
	if (log->voter_count != voter_count) {
		e->is_confirmed = false;
		e->beat_at = log->now;
	}
}

static void on_receive(
	struct etcd *e, struct effects *out, const struct event *event)
{
	struct raft_message message;
	if (raft_message_decode(&message, event->receive.message) != ERR_OK)
		return;
	if (message.kind == RAFT_READ || message.kind == RAFT_READ_REPLY)
		etcd_step_log(e, out, event);
	else if (message.kind == RAFT_PRE_VOTE ||
		 message.kind == RAFT_PRE_VOTE_REPLY)
		etcd_on_vote(e, &event->receive.from, &message);
	else
		etcd_on_peer(e, out, event, &message);
}

static void on_rejected(struct etcd *e, struct effects *out, uint64_t height)
{
	if (height == 0) {
		e->rejected = e->term;
		e->rejected_until = e->log.now + 8 * e->log.election_ms;
		etcd_ask_voters(e, out);
	}
	if (height == 0 || height > e->log.entries.tip)
		return;
	/* A lying peer may have replaced the body of a valid block. */
	if (height > e->peer_tip &&
		entries_hash(&e->log.entries, height, &e->invalid))
		e->invalid_until = e->log.now + REPORT_MS;
	e->asks = 1;
	etcd_cut(e, out, height - 1);
}

/* Request an EVENT_TIMER for each heartbeat: lost signatures are then sent
 * again, and failed requests repeated. */
static void set_timer(struct etcd *e, struct effects *out)
{
	if (e->log.now >= e->beat_at) {
		e->beat_at = e->log.now + e->log.heartbeat_ms;
		etcd_ask_voters(e, out);
	}
	if (e->beat_at >= e->log.timer_at)
		return;
	e->log.timer_at = e->beat_at;
	effects_add(out, EFFECT_TIMER)->timer.at = e->beat_at;
}

static void step(void *state, struct effects *out, const struct event *event)
{
	struct etcd *e = state;
	struct event idle = *event;

	e->log.now = event->now;
	e->log.wall = event->wall;
	e->log.random = event->random;
	idle.type = EVENT_FLUSH;

	switch (event->type) {
	case EVENT_ETCD:
		on_answer(e, out, event);
		break;
	case EVENT_RECEIVE:
		on_receive(e, out, event);
		break;
	case EVENT_JOB_DONE:
		on_job_done(e, out, event);
		break;
	case EVENT_REJECT_LEADER:
		on_rejected(e, out, event->reject_leader.height);
		break;
	case EVENT_ABSTAIN:
		e->abstains = event->abstain.on;
		break;
	case EVENT_TRANSFER:
		e->yields_until = e->log.now + 2 * e->log.election_ms;
		break;
	case EVENT_LEAD_ALONE:
		e->is_alone = true;
		break;
	case EVENT_START:
		/* Replies from before a restart must not count. */
		e->ballot = event->random >> 16;
		idle = *event;
		break;
	case EVENT_TIMER:
	case EVENT_FLUSH:
	case EVENT_SAVED:
	case EVENT_READ:
	case EVENT_COMPACTED:
	case EVENT_CONNECTED:
	case EVENT_JUSTIFIED:
	case EVENT_CERTIFIED:
	case EVENT_RECOVERED:
	case EVENT_VOTE:
		idle = *event;
		break;
	}

	etcd_step_log(e, out, &idle);
	etcd_give_votes(e, out);
	etcd_count_voters(e);
	raft_sign(&e->log, out);
	etcd_request_block(e, out);
	ask(e, out);
	etcd_ask_peer(e, out);
	set_timer(e, out);
}

static void init(void *state, const struct engine_config *config)
{
	struct etcd *e = state;
	memset(e, 0, sizeof(*e));
	engine_raft.init(&e->log, config);
	e->log.abstains = true;       /* etcd leads for ever */
	e->log.trusts_commit = false; /* etcd can lose committed blocks */
	e->since = config->since;
	e->asks = 1;
	e->asks_max = ETCD_STATE_ASKS_MAX;
}

static void restore(void *state, const struct engine_block *block)
{
	engine_raft.restore(&((struct etcd *)state)->log, block);
}

static bool is_consistent(const void *state)
{
	const struct etcd *e = state;
	return raft_log_is_consistent(&e->log) &&
	       e->log.role == ENGINE_FOLLOWER;
}

static void status(const void *state, struct engine_status *out)
{
	const struct etcd *e = state;
	engine_raft.status(&e->log, out);
	if (etcd_leads(e))
		out->role = ENGINE_LEADER;
	out->term = e->term;
	out->has_leader = e->term != 0 && !etcd_rejects(e);
	out->leader = e->leader;
}

static uint64_t signed_height(struct view record)
{
	return engine_raft.signed_height(record);
}

const struct engine_ops engine_etcd = {
	.name = "etcd",
	.chain = CHAIN_ETCD,
	.leads = true,
	.is_ordered_outside = true,
	.size = sizeof(struct etcd),
	.init = init,
	.restore = restore,
	.step = step,
	.is_consistent = is_consistent,
	.status = status,
	.signed_height = signed_height,
};
