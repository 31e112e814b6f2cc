/* port/view/restore.c -- see restore.h. */
#include "restore.h"

#include "freshness.h"
#include "port_clock.h"
#include "view.h"

void restore_settle(struct restore *self, uint64_t newest, time_ms now)
{
	if (now < self->next_at)
		return;
	self->settled = self->coming;
	self->coming = newest;
	self->next_at = now + RESTORE_SETTLE_MS;
}

bool restore_accepts_result(
	const struct step *step, const struct beat_result *result)
{
	struct restore *self = &step->view->restore;

	self->head = result->height;
	if (!result->lacks_known) {
		self->lacked_at = 0;
		return true;
	}

	if (self->lacked_at == 0)
		self->lacked_at = step->now;
	if (step->now - self->lacked_at >= RESTORE_LACK_MS)
		restore_begin_anew(step, result->height);
	return false;
}

/* Within one history, a block's time is later than that of each block below it.
 * So a block with a later time than the newest one, but no greater height,
 * shows a restore. The exception is a block whose time is ahead of the port's
 * clock: the authority may have corrected that time since. */
bool restore_accepts_block(
	const struct step *step, const struct port_block *block)
{
	const struct restore *self = &step->view->restore;
	const struct port_block *newest = &step->clock->newest;

	if (block->height <= newest->height && block->time > newest->time &&
		block->time <= step->clock->now + RESTORE_SKEW_MS) {
		restore_begin_anew(step, block->height);
		return false;
	}
	return self->lost_time == 0 || block->time > self->lost_time ||
	       block->height <= self->head;
}

void restore_begin_anew(const struct step *step, uint64_t kept)
{
	struct port_view *view = step->view;
	const struct port_view old = *view;

	step_log(step, NOTE_RESTORED)->block.height = old.newest;
	step_add(step, PORT_FORGET_HEIGHTS);

	view->newest = 0;
	view->synced_at = 0;
	view->beats = (struct beats){0};
	view->probe = (struct port_probe){0};
	view->restore = (struct restore){
		.head = kept, .lost_time = step->clock->newest.time};
	view->feed = (struct port_feed){0};
	view->reading = (struct reading){.ahead_ms = old.reading.ahead_ms,
		.can_switch = old.reading.can_switch,
		.evaluator = old.reading.evaluator};
	view->rules = (struct rules){.is_open = old.rules.is_open};

	port_clock_forget(step->clock);
	freshness_wake(step);
	step_to_core(step, (struct core_event){.type = CORE_RESTORED});
}
