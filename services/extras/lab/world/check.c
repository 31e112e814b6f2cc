/* lab/world/check.c -- checks final blocks, acknowledgements, reads and
 * leaders. */
#include "check.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "lab/faults/fault_crash.h"
#include "gen/table.h"
#include "grow.h"
#include "world.h"

typedef unsigned long long big; /* argument type of %llu */

void check_clear(struct sim_world *world)
{
	struct checker *checker = &world->checker;
	const struct genesis *genesis = world->setup->genesis;

	checker->final_tip = 0;
	checker->two_leaders = false;
	checker->two_finals = checker->contradicted = 0;
	checker->acknowledged_height = 0;
	checker->acknowledged_count = 0;
	memset(checker->leaders, 0, sizeof(checker->leaders));

	checker->since = 0;
	checker->engine = world->options->engine->chain;

	checker->voters = 0;
	memset(checker->signed_at, 0, sizeof(checker->signed_at));
	memset(checker->members, 0, sizeof(checker->members));
	for (size_t i = 0; i < genesis->node_count; i++) {
		const struct sim_node *node =
			world_node_of(world, &genesis->nodes[i].key);
		check_member(world, node, (uint8_t)genesis->nodes[i].role);
	}
	final_ledger_start(
		&checker->ledger, genesis, &world->limits, checker->engine);
}

void check_free(struct checker *checker)
{
	free(checker->final);
	free(checker->transitions);
	free(checker->acknowledged);
	final_ledger_free(&checker->ledger);
	memset(checker, 0, sizeof(*checker));
}

time_ms check_ledger_time(const struct sim_world *world)
{
	return state_time(world->checker.ledger.state);
}

uint8_t check_protocol(const struct sim_world *world)
{
	return state_protocol(world->checker.ledger.state).version;
}

void check_member(
	struct sim_world *world, const struct sim_node *node, uint8_t role)
{
	struct checker *checker = &world->checker;
	struct checker_member *member = &checker->members[node->number];
	if (role != 2 || !member->voter)
		member->weight = role == 2;
	member->voter = role == 2;
	member->learner = role == 1;
	checker->voters = 0;
	for (size_t i = 0; i < SIM_NODES_MAX; i++)
		checker->voters += checker->members[i].voter;
	if (role == 0)
		fault_on_leave(world, node->number);
}

size_t check_weights(
	const struct checker *checker, uint32_t weights[SIM_NODES_MAX])
{
	size_t count = 0;
	for (size_t i = 0; i < SIM_NODES_MAX; i++) {
		if (checker->members[i].voter)
			weights[count++] = checker->members[i].weight;
	}
	return count;
}

int64_t check_margin(
	const struct sim_world *world, uint32_t number, uint32_t weight)
{
	const struct checker_member *members = world->checker.members;
	uint32_t weights[SIM_NODES_MAX];
	size_t count = 0;
	for (size_t i = 0; i < SIM_NODES_MAX; i++) {
		if (members[i].voter)
			weights[count++] =
				i == number ? weight : members[i].weight;
	}
	return weights_margin(
		weights, count, world->setup->genesis->max_faulty);
}

/* ---- final blocks ---- */

static bool has_durably(
	const struct sim_node *node, const struct sim_block *block)
{
	uint64_t height = block->ref.header.height;
	/* Count nodes that lost the block, too: such a node does not vote
	 * before it has the block again. */
	return node->is_unguarded || node->disk.durable.base >= height ||
	       disk_lost_tip(&node->disk) >= height ||
	       disk_durable(&node->disk, height) == block;
}

/* True if the engine `bft` has made this block, which the node reports. */
static bool is_voted(const struct sim_node *node, const struct sim_block *block)
{
	struct epoch epoch = replica_epoch(node->replica);
	return epoch.engine == CHAIN_BFT &&
	       block->ref.header.height > epoch.since;
}

/*
 * A final block must be durable on a quorum of the voters. While a change of
 * members is pending, an engine with leaders already counts the new voters, so
 * a quorum of one voter more or one fewer is accepted too.
 */
static void check_durable(struct sim_world *world, const struct sim_node *node,
	const struct sim_block *block, const char *stage)
{
	const struct checker *checker = &world->checker;
	bool voted = is_voted(node, block);

	if (world->totals.leaders == 0 && !voted)
		return; /* with proof of work, final blocks need no quorum */

	uint32_t weights[SIM_NODES_MAX];
	size_t count = check_weights(checker, weights);
	size_t has = 0, others = 0, all = 0;

	for (uint32_t i = 0; i < world->node_count; i++) {
		const struct checker_member *member = &checker->members[i];
		all += member->weight;
		if (!is_byzantine(world, i) &&
			!has_durably(&world->nodes[i], block))
			continue;
		if (member->voter)
			has += member->weight;
		else
			others++;
	}

	size_t max_faulty = world->setup->genesis->max_faulty;
	bool enough = has >= quorum_of_weights(weights, count, max_faulty);
	if (!enough && !voted && world->fault.member_changes > 0)
		enough = has >= quorum_of(all - 1, max_faulty) ||
			 (others > 0 &&
				 has + 1 >= quorum_of(all + 1, max_faulty));

	if (!enough)
		world_fail(world, RESULT_WRONG,
			"height %llu is %s and durable on %zu of %zu votes",
			(big)block->ref.header.height, stage, has, all);
}

static void check_next(struct sim_world *world, const struct sim_block *block)
{
	const struct checker *checker = &world->checker;
	const struct genesis *genesis = world->setup->genesis;
	const struct header *header = &block->ref.header;
	const struct sim_block *before =
		header->height > 1 ? checker->final[header->height - 1] : NULL;
	const struct hash *parent =
		before ? &before->ref.hash : &genesis->network;
	uint64_t time = (uint64_t)state_time_floor(checker->ledger.state);

	if (!hash_equal(&header->parent, parent))
		world_fail(world, RESULT_WRONG,
			"final height %llu is not on final height %llu",
			(big)header->height, (big)header->height - 1);
	if (header->time <= time)
		world_fail(world, RESULT_WRONG,
			"block time does not increase at height %llu",
			(big)header->height);

	/* Except in harsh runs, clocks are wrong by half of SKEW_MS at most, so
	 * no honest node makes a block that is SKEW_MS ahead. */
	time_ms now = world_wall(world);
	time_ms most = world->lies.count > 0 ? 2 * SKEW_MS : SKEW_MS;
	if (!world->harsh && world->fault.late_us == 0 &&
		(time_ms)header->time > now + most)
		world_fail(world, RESULT_WRONG,
			"height %llu is made in the future",
			(big)header->height);
}

static void append_final(struct sim_world *world, const struct sim_block *block)
{
	struct checker *checker = &world->checker;
	uint64_t height = block->ref.header.height;

	if (height >= checker->final_room) {
		checker->final_room = 2 * height + 1024;
		checker->final = realloc(checker->final,
			checker->final_room * sizeof(*checker->final));
		checker->transitions = realloc(checker->transitions,
			checker->final_room * sizeof(*checker->transitions));
		CHECK(checker->final && checker->transitions);
	}

	checker->final[height] = block;
	checker->transitions[height] = 0;
	checker->final_tip = height;
	world->totals.blocks++;
	world->totals.txs += block->tx_count;

	for (size_t i = 0; i < block->tx_count; i++) {
		struct sim_tx *tx = block->txs[i];
		if (tx->final)
			world_fail(world, RESULT_WRONG,
				"transaction %u is in heights %llu and %llu",
				tx->index, (big)tx->final->ref.header.height,
				(big)height);
		if (height <= tx->floor)
			world_fail(world, RESULT_WRONG,
				"transaction %u is at height %llu, and %llu "
				"was acknowledged before it was made",
				tx->index, (big)height, (big)tx->floor);
		tx->final = block;
		tx->final_index = (uint16_t)i;
	}
}

/* Apply a change of members. Only the engine decides whether the change is
 * possible now, so accept a refusal. Return false if the receipt is wrong. */
static bool apply_change(struct sim_world *world, const struct tx_view *tx,
	const struct receipt *receipt)
{
	struct op_set_node change;
	if (receipt->ops_count != 1 ||
		op_set_node_decode(&change, tx->body.ops[0].body) != ERR_OK)
		return false;
	if (receipt->ops[0].code != REFUSAL_GRANTED)
		return receipt->ops[0].code == REFUSAL_MEMBERSHIP ||
		       (receipt->ops[0].code == REFUSAL_PROTOCOL_VERSION &&
			       state_protocol(world->checker.ledger.state)
					       .next != 0) ||
		       receipt->ops[0].code == REFUSAL_UNKNOWN_NODE;
	check_member(world, world_node_of(world, &change.node),
		(uint8_t)change.role);
	return true;
}

/* Apply a change of a voter's weight. Return false if the receipt is wrong.
 * Only the engine decides whether the change is possible now. */
static bool apply_weight(struct sim_world *world, const struct tx_view *tx,
	const struct receipt *receipt)
{
	struct op_set_weight change;

	if (receipt->ops_count != 1 ||
		op_set_weight_decode(&change, tx->body.ops[0].body) != ERR_OK)
		return false;

	uint64_t code = receipt->ops[0].code;
	uint32_t number = world_node_of(world, &change.node)->number;
	uint32_t weight = (uint32_t)change.weight;
	struct checker_member *member = &world->checker.members[number];

	if (code == REFUSAL_ONE_VOTE || code == REFUSAL_MEMBERSHIP)
		return true;
	if (!member->voter)
		return code == REFUSAL_UNKNOWN_NODE;

	int64_t before = check_margin(world, number, member->weight);
	int64_t after = check_margin(world, number, weight);
	if (after <= 0 && after < before)
		return code == REFUSAL_UNBALANCED;

	member->weight = weight;
	world->totals.weights++;
	return code == REFUSAL_GRANTED;
}

/* Check a transaction of a final block, and follow its change of the members.
 * Return an error text if the transaction or its receipt is wrong, otherwise
 * NULL. */
static const char *check_tx(
	struct sim_world *world, const struct sim_block *block, size_t index)
{
	const struct sim_tx *tx = block->txs[index], *twin = tx->twin;
	time_ms now = (time_ms)block->ref.header.time;
	time_ms left = (time_ms)tx->view.body.valid_until - now;
	struct receipt receipt;

	if (left <= 0 || left > TX_VALID_MS_MAX)
		return "the token has expired";
	if (twin && twin->final && (time_ms)twin->view.body.valid_until > now)
		return "its id was used before";
	if (receipt_decode(&receipt, block->receipts[index]) != ERR_OK)
		return "its receipt is damaged";
	if (!hash_equal(&receipt.tx, &tx->view.hash))
		return "it has the receipt of another transaction";

	if (tx->view.body.ops[0].kind == OP_SET_NODE)
		return apply_change(world, &tx->view, &receipt)
			       ? NULL
			       : "it changes no member, or its receipt is "
				 "wrong";
	if (tx->view.body.ops[0].kind == OP_SET_WEIGHT)
		return apply_weight(world, &tx->view, &receipt)
			       ? NULL
			       : "its receipt about a weight is wrong";
	return NULL;
}

/* Execute a new final block, and check its transactions and its effects. */
static void check_content(
	struct sim_world *world, const struct sim_block *block)
{
	struct final_ledger *ledger = &world->checker.ledger;
	big height = block->ref.header.height;
	enum err err = final_ledger_append(ledger, &block->ref);

	/* A wrong transaction explains a failure better than `err` does. */
	for (size_t i = 0; i < block->tx_count; i++) {
		const char *why = check_tx(world, block, i);
		if (why)
			world_fail(world, RESULT_WRONG,
				"height %llu, transaction %u: %s", height,
				block->txs[i]->index, why);
	}
	if (err != ERR_OK) {
		world_fail(world, RESULT_WRONG,
			"height %llu is final and cannot be executed: %s",
			height, err_name(err));
		return;
	}

	const char *violation = final_ledger_violation(ledger, &block->ref);
	if (violation)
		world_fail(world, RESULT_WRONG,
			"height %llu violates invariant %s", height, violation);
	if (world->on_final)
		world->on_final(world, block);
}

enum { VERIFY_EVERY = 16 }; /* only so many, because that is slow */

void check_final(struct sim_world *world, const struct sim_node *node,
	const struct sim_block *block)
{
	struct checker *checker = &world->checker;
	uint64_t height = block->ref.header.height;

	if (is_byzantine(world, node->number))
		return;
	if (height > checker->final_tip + 1) {
		world_fail(world, RESULT_WRONG,
			"node %u: height %llu is final before height %llu",
			node->number, (big)height, (big)checker->final_tip + 1);
		return;
	}

	if (height <= checker->final_tip) {
		if (checker->final[height] == block)
			return;
		checker->two_finals = height;
		world_fail(world, RESULT_WRONG,
			"node %u: another final block at height %llu",
			node->number, (big)height);
		return;
	}

	check_next(world, block);
	check_durable(world, node, block, "final");
	if (world->result != RESULT_PASSED)
		return;

	append_final(world, block);
	if ((world->lies.count > 0 || height % VERIFY_EVERY == 0) &&
		block_verify(&block->ref, &world->setup->genesis->network) !=
			ERR_OK)
		world_fail(world, RESULT_WRONG,
			"height %llu is final with an invalid signature",
			(big)height);

	check_content(world, block);
}

/* True if this block can never become final, because another block is final at
 * its height or at that of an ancestor. */
static bool is_abandoned(struct sim_world *world, const struct sim_block *block)
{
	const struct checker *checker = &world->checker;

	while (block != NULL && block->ref.header.height > checker->final_tip)
		block = block_store_find(
			&world->store, &block->ref.header.parent);
	return block != NULL &&
	       checker->final[block->ref.header.height] != block;
}

/* True if the node has lost the record of this signature with a disk, and the
 * signature can never count. Such a node cannot know the height, so it may sign
 * another block there (consensus.md, "Double signatures"). */
static bool may_sign_again(struct sim_world *world, const struct sim_node *node,
	const struct sim_block *before)
{
	uint8_t disk =
		world->checker
			.signed_on[node->number][before->ref.header.height];

	return disk != (uint8_t)node->lost_disks && is_abandoned(world, before);
}

void check_signed(struct sim_world *world, const struct sim_node *node,
	const struct sim_block *block)
{
	uint64_t height = block->ref.header.height;
	if (is_byzantine(world, node->number) || node->is_unguarded)
		return;
	CHECK(height < CHECK_SIGNED_MAX);
	const struct sim_block **at =
		&world->checker.signed_at[node->number][height];
	if (*at && *at != block && !may_sign_again(world, node, *at))
		world_fail(world, RESULT_WRONG,
			"node %u signs two blocks at height %llu", node->number,
			(big)height);
	*at = block;
	world->checker.signed_on[node->number][height] =
		(uint8_t)node->lost_disks;

	/* With `raft`, a voter signs only committed blocks, unless its leader
	 * lies. The checker has only the members of the final blocks. */
	if (replica_epoch(node->replica).engine == CHAIN_RAFT &&
		height > world->checker.final_tip && world->lies.count == 0 &&
		world->fault.member_changes == 0 && !world->options->by_hand)
		check_durable(world, node, block, "signed");
}

void check_transitions(struct sim_world *world, const struct sim_node *node,
	const struct sim_block *block, const struct transitions *transitions)
{
	struct sim_trace digest = {.hash = 1};

	if (is_byzantine(world, node->number))
		return;

	trace_bytes(&digest, &transitions->count, sizeof(transitions->count));
	for (size_t i = 0; i < transitions->count; i++) {
		const struct transition *transition = &transitions->items[i];
		const uint64_t numbers[] = {transition->from, transition->to,
			transition->cause, transition->tx_index,
			transition->record.version, transition->record.start,
			transition->record.end};
		trace_bytes(&digest, numbers, sizeof(numbers));
		trace_bytes(&digest, &transition->record.id, ID_SIZE);
	}

	uint64_t *expected =
		&world->checker.transitions[block->ref.header.height];
	if (*expected == 0)
		*expected = digest.hash;
	if (*expected != digest.hash)
		world_fail(world, RESULT_WRONG,
			"node %u: other reservations moved at height %llu",
			node->number, (big)block->ref.header.height);
}

void check_snapshot(struct sim_world *world, const struct sim_node *node,
	const struct sim_block *block)
{
	uint64_t height = block->ref.header.height;
	const struct checker *checker = &world->checker;
	if (height > checker->final_tip || checker->final[height] != block)
		world_fail(world, RESULT_WRONG,
			"node %u: begins after height %llu, which is not final",
			node->number, (big)height);
}

/* ---- answers to clients ---- */

void check_acknowledged(struct sim_world *world, const struct sim_node *node,
	const struct sim_tx *tx, uint64_t height, uint16_t index,
	struct view receipt)
{
	struct checker *checker = &world->checker;
	checker->acknowledged = grow(checker->acknowledged,
		&checker->acknowledged_room, checker->acknowledged_count + 1,
		sizeof(*checker->acknowledged));
	checker->acknowledged[checker->acknowledged_count++] =
		(struct acknowledged){
			.tx = tx,
			.node = node->number,
			.height = height,
			.index = index,
			.receipt = receipt,
		};
	if (height > checker->acknowledged_height)
		checker->acknowledged_height = height;
	world->totals.acknowledged++;
}

void check_read(struct sim_world *world, const struct sim_node *node,
	uint64_t height, uint64_t floor)
{
	world->totals.reads++;
	if (height < floor)
		world_fail(world, RESULT_WRONG,
			"node %u reads at height %llu, and %llu had been "
			"acknowledged before",
			node->number, (big)height, (big)floor);
	if (height > node->final)
		world_fail(world, RESULT_WRONG,
			"node %u reads at height %llu, and its final one is "
			"%llu",
			node->number, (big)height, (big)node->final);
}

/* ---- checks after every step ---- */

static void check_leader(struct sim_world *world, const struct sim_node *node)
{
	struct checker *checker = &world->checker;
	uint64_t term = node->status.term;

	if (node->status.role != ENGINE_LEADER ||
		is_byzantine(world, node->number))
		return;

	struct check_leader *leader = &checker->leaders[term % CHECK_TERMS_MAX];
	uint64_t since = replica_epoch(node->replica).since;
	bool same = leader->term == term && leader->since == since;
	if (same && leader->node == node->number + 1)
		return;

	if (same && leader->node != 0) {
		checker->two_leaders = true;
		world_fail(world, RESULT_WRONG,
			"nodes %u and %u both lead in term %llu",
			leader->node - 1, node->number, (big)term);
		return;
	}

	*leader = (struct check_leader){term, since, node->number + 1};
	world->totals.leaders++;
	world_note(world, node, NOTE_LEADER, term, 0, 0);
}

static void check_engine(struct sim_world *world, struct sim_node *node)
{
	struct epoch epoch = replica_epoch(node->replica);
	if (epoch.since == node->since)
		return;
	node->since = epoch.since;
	world_note(world, node, NOTE_ENGINE, epoch.engine, epoch.since, 0);
	if (epoch.since <= world->checker.since)
		return;
	world->checker.since = epoch.since;
	world->checker.engine = epoch.engine;
	world->totals.changes++;
}

void check_node(struct sim_world *world, struct sim_node *node)
{
	check_engine(world, node);
	replica_status(node->replica, &node->status);
	check_leader(world, node);
	if (!replica_is_consistent(node->replica))
		world_fail(world, RESULT_WRONG,
			"node %u: an invariant of its engine does not hold",
			node->number);
	if (replica_final(node->replica) != node->final)
		world_fail(world, RESULT_WRONG,
			"node %u: final height is %llu, and it reported %llu",
			node->number, (big)replica_final(node->replica),
			(big)node->final);
}

/* ---- checks at the end of a run ---- */

static void check_still_final(
	struct sim_world *world, const struct acknowledged *acknowledged)
{
	const struct checker *checker = &world->checker;
	const struct sim_block *block =
		acknowledged->height <= checker->final_tip
			? checker->final[acknowledged->height]
			: NULL;
	if (!block || acknowledged->index >= block->tx_count ||
		block->txs[acknowledged->index] != acknowledged->tx ||
		!view_equal(block->receipts[acknowledged->index],
			acknowledged->receipt))
		world_fail(world, RESULT_WRONG,
			"node %u acknowledged transaction %u at height %llu, "
			"and the final chain does not say so",
			acknowledged->node, acknowledged->tx->index,
			(big)acknowledged->height);
}

static void check_root(struct sim_world *world, const struct sim_node *node)
{
	const struct chain *chain = replica_chain(node->replica);
	struct chain_tip tip = chain_tip(chain);
	const struct sim_block *block = disk_written(&node->disk, tip.height);
	if (!block)
		return;

	struct hash root = state_root(chain_state(chain));
	if (!hash_equal(&root, &block->ref.header.state_root) ||
		!hash_equal(&tip.hash, &block->ref.hash))
		world_fail(world, RESULT_WRONG,
			"node %u: its state is not the one of height %llu",
			node->number, (big)tip.height);

	/* The root does not cover the indexes and counters of a state, which
	 * this node has built from its own snapshots and reverts. */
	struct violation violation = {};
	if (violation_in_state(chain_state(chain), &violation))
		world_fail(world, RESULT_WRONG,
			"node %u violates invariant %s at height %llu",
			node->number, violation.what, (big)tip.height);
}

void check_end(struct sim_world *world)
{
	const struct checker *checker = &world->checker;
	for (size_t i = 0; i < checker->acknowledged_count; i++)
		check_still_final(world, &checker->acknowledged[i]);
	for (size_t i = 0; i < world->node_count; i++) {
		if (world->nodes[i].up && !is_byzantine(world, (uint32_t)i))
			check_root(world, &world->nodes[i]);
	}
}
