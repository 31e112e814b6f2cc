/* port/view/freshness.c -- see freshness.h. */
#include "freshness.h"

#include "port_clock.h"
#include "view.h"

void freshness_wake(const struct step *step)
{
	pace_stir(&step->view->pace, step->now);
}

void freshness_on_certified(
	const struct step *step, const struct port_block *block)
{
	port_clock_on_block(step->clock, block);
	if (block->height > step->view->newest)
		step->view->newest = block->height;
}

bool freshness_may_rest(const struct port_view *view, const struct core *core)
{
	return view->is_synced && !view->reading.is_outdated &&
	       core_may_rest(core);
}
