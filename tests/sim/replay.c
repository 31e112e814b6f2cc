/* sim/replay.c -- the option --replay of perch-sim. */
#include "replay.h"

#include <inttypes.h>

#include "lab/lab.h"

static enum sim_result replay(
	const struct lab_link *link, bool trace, bool as_view)
{
	static struct lab lab;
	static char view[LAB_VIEW_BYTES];
	const struct sim_world *world = &lab.world;
	lab_go(&lab, link, trace);
	if (as_view) {
		lab_write_view(view, &lab);
		puts(view);
		return world->result;
	}
	if (world->result != RESULT_PASSED)
		printf("WRONG at %.6f s: %s\n", (double)world->now_us / 1e6,
			world->why);
	printf("%s: %zu clicks, %" PRIu64 " final blocks with %" PRIu64
	       " transactions, %" PRIu64 " messages, trace %016" PRIx64 "\n",
		link->engine->name, lab.clicks_done, world->checker.final_tip,
		world->totals.txs, lab.watch.messages, world->trace.hash);
	return world->result;
}

int lab_replay(struct lab_link *link, bool trace, bool as_view)
{
	crypto_start();
	enum sim_result result = replay(link, trace, as_view);
	link->engine = link->second_engine;
	if (link->engine && replay(link, trace, as_view) != RESULT_PASSED)
		return RESULT_WRONG;
	return (int)result;
}
