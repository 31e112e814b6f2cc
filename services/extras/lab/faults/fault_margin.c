/* lab/faults/fault_margin.c -- how many more nodes may fail, so that a quorum
 * is left. */
#include "fault_margin.h"

#include "gen/table.h"
#include "lab/world/world.h"

/* True if the node lacks a block that it signed and that can still become
 * final. The height of its log does not show this: without a leader, blocks of
 * another branch can fill the heights that were cut. */
static bool lacks_signed(
	const struct sim_world *world, const struct sim_node *node)
{
	const struct checker *checker = &world->checker;
	for (uint64_t height = 1; height < CHECK_SIGNED_MAX; height++) {
		const struct sim_block *block =
			checker->signed_at[node->number][height];
		if (block && disk_durable(&node->disk, height) != block &&
			(height > checker->final_tip ||
				checker->final[height] == block))
			return true;
	}
	return false;
}

static bool lacks_blocks(
	const struct sim_world *world, const struct sim_node *node)
{
	return disk_lost_tip(&node->disk) > 0 ||
	       node->disk.durable.must_recover ||
	       (world->options->engine->mines && lacks_signed(world, node));
}

static bool is_pending(
	const struct sim_world *world, const struct sim_tx *change)
{
	/* After the clocks were ahead, the authority sets the ledger's time
	 * back. A change that had expired by then is valid again. */
	time_ms now = check_ledger_time(world), wall = world_wall(world);
	return !change->final && (time_ms)change->view.body.valid_until >
					 (wall < now ? wall : now);
}

bool fault_members_may_change(const struct sim_world *world)
{
	const struct key *authority = &world->setup->authority.key;

	for (size_t i = 0; i < world->clients.tx_count; i++) {
		const struct sim_tx *tx = world->clients.txs[i];
		uint64_t kind = tx->view.body.ops[0].kind;

		if ((kind == OP_SET_NODE || kind == OP_SET_WEIGHT) &&
			key_equal(&tx->view.body.wallet, authority) &&
			is_pending(world, tx))
			return true;
	}
	return false;
}

size_t fault_incomplete_voters(const struct sim_world *world)
{
	size_t count = 0;
	for (size_t i = 0; i < world->node_count; i++)
		count += world->checker.members[i].voter &&
			 lacks_blocks(world, &world->nodes[i]);
	return count;
}

size_t fault_votes_of(const struct sim_world *world, size_t number)
{
	uint32_t weight = world->checker.members[number].weight;
	return weight > 0 ? weight : 1;
}

/* Return the weight of the voters that lack acknowledged blocks. */
static size_t incomplete_votes(const struct sim_world *world)
{
	size_t votes = 0;
	for (size_t i = 0; i < world->node_count; i++)
		votes += world->checker.members[i].voter &&
					 lacks_blocks(world, &world->nodes[i])
				 ? fault_votes_of(world, i)
				 : 0;
	return votes;
}

size_t fault_spare_of(
	const struct sim_world *world, const uint32_t *weights, size_t count)
{
	size_t all = 0, greatest = 0;
	for (size_t i = 0; i < count; i++) {
		all += weights[i];
		if (weights[i] > greatest)
			greatest = weights[i];
	}
	size_t needed = quorum_of_weights(weights, count,
				world->setup->genesis->max_faulty) +
			world->lies.count * greatest;
	return all > needed ? all - needed : 0;
}

size_t fault_spare_votes(const struct sim_world *world)
{
	uint32_t weights[SIM_NODES_MAX];
	size_t count = check_weights(&world->checker, weights);
	size_t least = fault_spare_of(world, weights, count);
	for (size_t i = 0; i < world->node_count; i++) {
		const struct engine_status *status = &world->nodes[i].status;
		count = 0;
		for (size_t j = 0; j < status->member_count; j++) {
			if (status->members[j].role == 2)
				weights[count++] = status->members[j].weight;
		}
		size_t spare = fault_spare_of(world, weights, count);
		if (count > 0 && spare < least)
			least = spare;
	}
	return least;
}

bool fault_may_lose(const struct sim_world *world, const struct sim_node *node)
{
	return !lacks_blocks(world, node) && !fault_members_may_change(world) &&
	       !etcd_is_contested(world) &&
	       incomplete_votes(world) + fault_votes_of(world, node->number) <=
		       fault_spare_votes(world);
}
