/* tests/unit/extras/lab/sim_margin.c -- the simulator causes no more faults
 * than a network tolerates. Otherwise it would blame the nodes for a lost
 * quorum. */
/* test: short links=perch_simulator */
#include "unit/unit.h"

#include "gen/table.h"
#include "lab/faults/fault_margin.h"
#include "lab/world/registry.h"
#include "lab/world/world.h"
#include "lab/world/world_run.h"

static struct setup setup;
static struct sim_world world;

static struct sim_tx *sign_change(void)
{
	struct tx body = {
		.valid_until = (uint64_t)(world_wall(&world) + 10000),
		.ops_count = 1,
		.ops[0] = {OP_SET_NODE, view_text("\x90")},
	};

	return registry_sign(&world, &setup.authority, OPERATORS, &body, NULL);
}

/* If the first change removes one of three voters, the other two are both
 * needed for a quorum. With a lost disk, one of them could never recover. */
TEST(no_disk_is_lost_while_an_overtaken_change_of_members_is_pending)
{
	static const struct sim_block block;
	const struct sim_options options = {.engine = engine_find("raft")};

	setup_open(&setup);
	setup_members(&setup, 3, 0);
	sim_world_open(&world, &setup);
	world_reset(&world, &options, 1);
	world.limits = replica_limits_small;
	world.node_count = 3;
	for (uint32_t i = 0; i < world.node_count; i++)
		node_clear(&world, &world.nodes[i], i);
	check_clear(&world);

	struct sim_tx *first = sign_change();
	sign_change()->final = &block;
	assert_false(fault_may_lose(&world, &world.nodes[0]));
	first->final = &block;
	assert_true(fault_may_lose(&world, &world.nodes[0]));

	sim_world_close(&world);
	setup_close(&setup);
}
