/* controller/view/freshness.c -- see freshness.h. */
#include "freshness.h"

#include "port_clock.h"
#include "view.h"

void freshness_stir(const struct step *step)
{
	struct port_view *view = step->view;

	if (!pace_stir(&view->pace, step->now))
		return;
	view->heads.next_at = step->now;
	view->reading.next_at = step->now + READING_SOON_MS;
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

bool freshness_lacks_proof(const struct port_view *view)
{
	const struct heads *heads = &view->heads;

	return heads->count > 0 &&
	       view->reading.proved.height <
		       heads->waiting[heads->count - 1].height;
}
