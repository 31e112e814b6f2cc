/* lab/faults/fault_members.c -- the authority changes members, weights and the
 * engine. */
#include "fault_members.h"

#include "fault_margin.h"
#include "gen/table.h"
#include "lab/cluster/node_start.h"
#include "lab/world/registry.h"
#include "lab/world/world.h"

/* Let the authority send one operation, until it is final. */
static void submit(struct sim_world *world, enum op_number kind, struct view op)
{
	struct tx body = {
		.valid_until = (uint64_t)(world_wall(world) + 10000),
		.ops_count = 1,
		.ops[0] = {kind, op},
	};
	struct sim_tx *tx = registry_sign(
		world, &world->setup->authority, OPERATORS, &body, NULL);

	client_submit(world, tx);
}

/* True if no voter may leave. With a Byzantine node, four voters must remain,
 * even if every pending change removes one. */
static bool too_few_voters(const struct sim_world *world)
{
	size_t voters = world->checker.voters;
	return world->lies.count > 0
		       ? voters <= 3 * world->lies.count + 1 +
					   world->fault.member_changes
		       : voters <= 2;
}

/* Give a voter another weight. The ledger refuses one that would give the
 * Byzantine nodes a third of all votes, so draw few of these. Other engines
 * need equal weights, so 1 is frequent. Return false if the drawn change is not
 * possible now. */
static bool change_weight(struct sim_world *world)
{
	uint32_t number, weight;

	do {
		number = (uint32_t)world_random(world, world->node_count);
		weight = world_chance(world, 400)
				 ? 1
				 : (uint32_t)world_random(world, 6);
	} while (check_margin(world, number, weight) <= 0 &&
		 world_chance(world, 900));

	const struct checker_member *member = &world->checker.members[number];
	/* Voters that lack acknowledged blocks must not get more votes. */
	if (!member->voter || member->weight == weight ||
		fault_incomplete_voters(world) > 0)
		return false;

	struct op_set_weight op = {
		.node = world->nodes[number].self->key,
		.weight = weight,
	};
	uint8_t body[OP_SET_WEIGHT_BYTES_MAX];
	submit(world, OP_SET_WEIGHT,
		view_of(body, op_set_weight_encode(body, sizeof(body), &op)));
	return true;
}

bool fault_change_members(struct sim_world *world)
{
	struct checker *checker = &world->checker;

	/* With weights, two changes together could break a rule that each of
	 * them keeps. */
	if (checker->engine == CHAIN_BFT) {
		if (fault_members_may_change(world))
			return false;
		if (world_chance(world, 600))
			return change_weight(world);
	}

	uint32_t number = (uint32_t)world_random(world, world->node_count);
	struct sim_node *node = &world->nodes[number];
	const struct checker_member *member = &checker->members[number];
	uint64_t role = world_random(world, 3);

	if (role == (member->voter ? 2u : member->learner ? 1u : 0u))
		return false;
	/* A node recovers as a learner: as a voter, it might be needed for the
	 * quorum before it has recovered. */
	if (role == 2 && node->disk.durable.must_recover)
		return false;
	/* A voter leaves only if no voter lacks acknowledged blocks: such
	 * voters must remain a minority. */
	if (member->voter &&
		(too_few_voters(world) || fault_incomplete_voters(world) > 0 ||
			check_margin(world, number, 0) <= 0))
		return false;

	struct op_set_node op = {
		.node = node->self->key,
		.name = setup_node_name(number),
		.role = role,
	};
	uint8_t body[OP_SET_NODE_BYTES_MAX];
	submit(world, OP_SET_NODE,
		view_of(body, op_set_node_encode(body, sizeof(body), &op)));
	world->fault.member_changes++;

	if (role > 0 && !node->up && node->gone) {
		node->gone = false;
		node_start(world, node);
	}
	return true;
}

/* Mostly plan the change for one of the next blocks, so that some engines make
 * only a few. */
void fault_change_engine(struct sim_world *world)
{
	static const uint8_t numbers[] = {CHAIN_RAFT, CHAIN_BFT, CHAIN_ETCD};
	struct op_set_engine op = {
		.engine = numbers[world_random(world, sizeof(numbers))],
		.height = world->checker.final_tip +
			  (uint64_t)world_between(
				  world, 3, world_chance(world, 700) ? 9 : 30),
	};
	/* To plan the present engine is to cancel the change. */
	if (op.engine == state_epoch(world->checker.ledger.state).engine &&
		world_chance(world, 800))
		op.engine = op.engine == CHAIN_BFT ? CHAIN_RAFT : CHAIN_BFT;
	uint8_t body[OP_SET_ENGINE_BYTES_MAX];
	submit(world, OP_SET_ENGINE,
		view_of(body, op_set_engine_encode(body, sizeof(body), &op)));
}
