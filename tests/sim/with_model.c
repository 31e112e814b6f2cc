/* sim/with_model.c -- the two functions of struct sim_world that use
 * tests/model. */
#include "with_model.h"

#include <inttypes.h>

#include "model/random_policy.h"
#include "model/timetable.h"

static void check_timetable(
	struct sim_world *world, const struct sim_block *block)
{
	static struct model_timetable model;
	const struct final_ledger *ledger = &world->checker.ledger;
	uint64_t height = block->ref.header.height;

	if (height == 1) /* a new run */
		model.count = 0;

	const char *wrong =
		model_follow(&model, ledger->transitions, ledger->state);
	if (wrong != NULL)
		world_fail(world, RESULT_WRONG, "height %" PRIu64 ": %s",
			height, wrong);
}

static uint64_t draw_in_world(void *world, uint64_t bound)
{
	return world_random(world, bound);
}

static size_t write_random_policy(struct sim_world *world,
	const struct state *state, uint8_t kind, size_t port,
	uint8_t body[OP_BODY_BYTES_MAX])
{
	struct op_source source = {
		.state = state,
		.now = world_wall(world),
		.draw = draw_in_world,
		.context = world,
	};

	return random_policy_op(&source, kind, port, body);
}

void sim_use_model(struct sim_world *world)
{
	world->on_final = check_timetable;
	world->write_policy_op = write_random_policy;
}
