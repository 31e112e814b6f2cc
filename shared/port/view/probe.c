/* port/view/probe.c -- see probe.h. */
#include "probe.h"

#include "view.h"

void probe_postpone(const struct step *step)
{
	step->view->probe = (struct port_probe){.due_at = step->now + PROBE_MS};
}

void probe_soon(const struct step *step)
{
	step->view->probe.due_at = step->now;
}

static void fail(const struct step *step)
{
	probe_postpone(step);
	reading_outdate(step);
}

void probe_on_answer(const struct step *step, const struct port_event *event)
{
	struct port_probe *self = &step->view->probe;

	if (self->asked_at == 0)
		return;
	if (event->err != PERCH_OK || event->block.height < self->known)
		fail(step);
	self->asked_at = 0;
}

/* No probe is sent while the timetable is outdated: reading it tests the
 * evaluator anyway. */
void probe_ask(const struct step *step)
{
	struct port_view *view = step->view;
	struct port_probe *self = &view->probe;

	if (self->asked_at != 0 &&
		step->now - self->asked_at >= PROBE_ANSWER_MS)
		fail(step);
	if (self->asked_at != 0 || step->now < self->due_at ||
		view->reading.proved.height == 0 || view->reading.is_outdated)
		return;

	step_add(step, PORT_PROBE_EVALUATOR);
	*self = (struct port_probe){
		step->now + PROBE_MS, step->now, view->restore.settled};
}
