/* lab/world/world_run.h -- beginning, stepping and ending a run. */
#ifndef PERCH_LAB_WORLD_WORLD_RUN_H
#define PERCH_LAB_WORLD_WORLD_RUN_H

#include "world.h"

/* Open the world once, and use it for all seeds. */
void sim_world_open(struct sim_world *world, struct setup *setup);
void sim_world_close(struct sim_world *world);
/* Drop the previous run. The caller then sets up the next one. */
void world_reset(struct sim_world *world, const struct sim_options *options,
	uint64_t seed);
/* Let the seed choose the nodes, their timers and their links. */
void world_draw_settings(
	struct sim_world *world, const struct sim_options *options);
/* Start the nodes, the clients and the faults. */
void world_begin_cluster(struct sim_world *world);
/* Use these rules of proof of work. Blocks are easy enough to be really mined.
 */
void world_set_mining(
	struct sim_world *world, time_ms interval_ms, uint32_t depth);
/* Let an event happen that was taken from the queue. */
void sim_world_step(struct sim_world *world, const struct sim_plan *plan);

#endif
