/* tests/support/net/net_check.c -- the invariants, which are checked after
 * every step.
 *
 * These are the rules of RAFT figure 3 (election safety, log matching, leader
 * completeness, state machine safety) and one rule for disks: a node sends
 * nothing that depends on a write that is not durable yet.
 */
#include "support/net/net.h"

#include "base/check.h"
#include "base/integers.h"

void net_violated(struct net *net, const char *what)
{
	if (net->violation == NULL)
		net->violation = what;
}

static uint64_t disk_term(const struct net_node *node)
{
	return node->record_size > 0 ? big_get64(node->record) : 0;
}

static bool disk_vote_is(const struct net_node *node, const struct key *key)
{
	struct view vote = view_of(node->record + 9, KEY_SIZE);
	return node->record_size > 9 && node->record[8] == 1 &&
	       view_equal(vote, view_of(key->bytes, KEY_SIZE));
}

static void check_ack(struct net *net, size_t at, size_t to,
	const struct raft_message *message)
{
	const struct net_node *node = &net->nodes[at];
	uint32_t number = net_log_at(&node->chain, message->height);
	if (message->height > net_log_tip(&node->disk) ||
		(message->height > node->disk.base &&
			net_log_at(&node->disk, message->height) != number))
		net_violated(net, "acknowledged before it is durable");
	if (to == net->node_count)
		return;
	const struct net_node *leader = &net->nodes[to];
	if (!leader->up || leader->engine->role != ENGINE_LEADER ||
		leader->engine->term != message->term ||
		message->height < leader->chain.base ||
		message->height < node->chain.base)
		return;
	if (net_log_at(&leader->chain, message->height) != number)
		net_violated(net, "acknowledged what the leader does not have");
}

void net_check_send(struct net *net, size_t at, const struct effect *effect)
{
	struct net_node *node = &net->nodes[at];
	struct raft_message message;
	enum err err = raft_message_decode(&message, effect->send.message);
	if (err != ERR_OK) {
		net_violated(net, "a message is not canonical");
		return;
	}

	if (net->only_global)
		return;

	bool reject = (message.flags & RAFT_REJECT) != 0;
	struct key self = net_key(at);
	uint64_t term = disk_term(node);
	switch ((enum raft_kind)message.kind) {
	case RAFT_PRE_VOTE:
		return;
	case RAFT_PRE_VOTE_REPLY:
		if (reject && message.term != term)
			net_violated(net, "a term before it is durable");
		return;
	case RAFT_VOTE:
		if (message.term != term || !disk_vote_is(node, &self))
			net_violated(net, "asks before its vote is durable");
		return;
	case RAFT_VOTE_REPLY:
		if (message.term != term ||
			(!reject && !disk_vote_is(node, &effect->send.to)))
			net_violated(net, "votes before it is durable");
		return;
	case RAFT_APPEND_REPLY:
		if (message.term != term)
			net_violated(net, "a term before it is durable");
		if (!reject)
			check_ack(net, at, net_find(net, &effect->send.to),
				&message);
		return;
	case RAFT_PEER_ACK:
		if (message.term != term || node->engine->must_recover)
			net_violated(
				net, "acknowledged by a node that may not");
		check_ack(net, at, net_find(net, &node->engine->leader),
			&message);
		return;
	case RAFT_APPEND:
	case RAFT_COPY_REPLY:
	case RAFT_SNAPSHOT:
	case RAFT_SNAPSHOT_REPLY:
	case RAFT_TIMEOUT_NOW:
	case RAFT_SUCCESSOR:
		if (message.term != term)
			net_violated(net, "a term before it is durable");
		return;
	case RAFT_READ:
	case RAFT_READ_REPLY:
		return;
	}

	net_violated(net, "a message of no kind");
}

/* Check state machine safety: all nodes have the same final block at a
 * height. */
void net_check_final(struct net *net, size_t at, uint64_t height)
{
	struct net_node *node = &net->nodes[at];

	if (height <= node->final)
		net_violated(net, "final heights do not ascend");
	if (height > net_log_tip(&node->chain)) {
		net_violated(net, "a missing block is final");
		return;
	}

	for (uint64_t h = node->final + 1; h <= height; h++) {
		uint32_t number = net_log_at(&node->chain, h);
		if (!net->only_global && h > node->disk.base &&
			net_log_at(&node->disk, h) != number)
			net_violated(net, "final before it is durable");
		if (h <= net_log_tip(&net->final)) {
			if (net_log_at(&net->final, h) != number)
				net_violated(net, "two blocks are final at a "
						  "height");
			continue;
		}
		net_log_push(&net->final, number);
	}

	node->final = height;
}

void net_check_leader(struct net *net, size_t at)
{
	const struct net_node *node = &net->nodes[at];
	uint64_t term = node->engine->term;

	if (net->only_global && term >= NET_TERMS_MAX)
		return; /* a lying node made this term up */
	CHECK(term < NET_TERMS_MAX);

	/* Election safety: a term has one leader at most. */
	if (net->leaders[term] != 0 && net->leaders[term] != at + 1)
		net_violated(net, "two leaders in a term");
	net->leaders[term] = (uint8_t)(at + 1);

	/* Leader completeness: the leader of the highest term has all final
	 * blocks. Leaders of older terms can lack some. */
	for (uint64_t later = term + 1; later < NET_TERMS_MAX; later++) {
		if (net->leaders[later] != 0)
			return;
	}

	for (uint64_t h = net_log_tip(&net->final);
		h > net->final.base && h >= node->chain.base; h--) {
		if (h > net_log_tip(&node->chain) ||
			net_log_at(&node->chain, h) !=
				net_log_at(&net->final, h)) {
			net_violated(net, "a leader lacks what is final");
			return;
		}
	}
}

static void check_commit(struct net *net, const struct net_node *node)
{
	uint64_t height = node->engine->commit;
	size_t voters = node->engine->voter_count, copies = 0;

	for (size_t i = 0; i < voters; i++) {
		const struct net_log *disk = &net->nodes[i].disk;
		copies += height <= disk->base ||
			  net_log_at(disk, height) ==
				  net_log_at(&node->chain, height);
	}
	if (copies < quorum_of(voters, net->max_faulty))
		net_violated(net, "committed before a quorum has it on disk");
}

void net_check_state(struct net *net, size_t at)
{
	const struct net_node *node = &net->nodes[at];
	struct engine_status status;
	engine_raft.status(node->engine, &status);
	if (!net->only_global && !engine_raft.is_consistent(node->engine))
		net_violated(net, "an invariant of the engine is broken");
	if (status.tip != net_log_tip(&node->chain) ||
		status.final != node->final)
		net_violated(net, "engine and chain differ in height");
	if (status.final > status.tip)
		net_violated(net, "final above the tip");
	if (net->checks_commit)
		check_commit(net, node);
}
