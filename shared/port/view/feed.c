/* port/view/feed.c -- see feed.h. */
#include "feed.h"

#include <string.h>

#include "port/core/query.h"
#include "freshness.h"
#include "port_clock.h"
#include "view.h"

static void start(const struct step *step)
{
	struct port_action *action = step_add(step, PORT_START_FEED);
	time_ms proved = port_clock_proved(step->clock);

	action->block.height = step->view->reading.proved.height + 1;
	action->time = proved > step->clock->now ? proved : step->clock->now;
}

void feed_on_timetable(const struct step *step)
{
	struct port_feed *self = &step->view->feed;

	if (self->state == FEED_OFF) {
		self->state = FEED_STARTING;
		start(step);
	} else if (self->is_behind) {
		step_add(step, PORT_SKIP_FEED)->block =
			step->view->reading.proved;
	}
}

/* When the voters answer again after an outage, start a stalled feed anew: the
 * old one would go on avoiding the nodes that failed during the outage. If the
 * feed is behind, read a timetable, so that feed_on_timetable can skip to its
 * block. */
void feed_on_lease(const struct step *step)
{
	struct port_feed *self = &step->view->feed;

	if (self->state == FEED_STALLED &&
		step->now - self->lease_at > CORE_SYNCED_MS)
		start(step);
	if (self->is_behind)
		reading_want(step, step->view->newest);
	self->lease_at = step->now;
}

void feed_on_state(const struct step *step, enum perch_err err)
{
	struct port_feed *self = &step->view->feed;

	freshness_wake(step);
	if (self->state == FEED_OFF)
		return;
	self->state = err == PERCH_OK ? FEED_SERVED : FEED_STALLED;
	self->is_behind = err == PERCH_ERR_NOT_FOUND;
}

/* ---- flights beyond the timetable ---- */

/* True if an aircraft may be in the air or on a pad after this operation. */
static bool may_fly(const struct perch_op *op)
{
	return op->kind == PERCH_OP_REQUEST_CLEARANCE ||
	       op->kind == PERCH_OP_CLEAR || op->kind == PERCH_OP_DEPARTED ||
	       op->kind == PERCH_OP_LANDED || op->kind == PERCH_OP_GO_AROUND ||
	       op->kind == PERCH_OP_DECLARE_EMERGENCY;
}

/* True if the operation is about a reservation of the timetable, or about the
 * other half of its flight. */
static bool is_listed(const struct core *core, const struct port_event *event)
{
	const struct perch_id *id = event->outcome->has_reservation
					    ? &event->outcome->reservation
					    : &event->op->reservation;

	for (size_t i = 0; i < core->count; i++) {
		const struct perch_reservation *r =
			&core->reservations[i].ledger;

		if (core_same_id(&r->id, id) ||
			(r->has_pair && core_same_id(&r->pair, id)))
			return true;
	}
	return false;
}

static void note_unlisted(
	const struct step *step, const struct port_event *event)
{
	struct port_feed *self = &step->view->feed;
	const char *port = step->core->config.port;
	bool names_port = strcmp(event->op->port, port) == 0 ||
			  strcmp(event->outcome->port, port) == 0;
	bool is_known = is_listed(step->core, event);

	self->names_port |= names_port || is_known;
	if (is_known || !may_fly(event->op))
		return;
	self->has_unlisted = true;
	if (names_port)
		reading_look_far(step, event->block.height);
}

/* ---- blocks ---- */

/* True if the core may use this block. A block that only one node has sent may
 * have been lost in a restore. It may still stop a movement, because that node
 * may be the only honest one. But its height must be known to exist: the stop
 * lasts until a timetable reaches that height. */
static bool accepts(const struct step *step, const struct port_event *event)
{
	if (step->view->feed.state == FEED_OFF)
		return false;
	if (event->is_alone)
		return event->block.height <= step->view->newest;
	if (!restore_accepts_block(step, &event->block))
		return false;

	freshness_on_certified(step, &event->block);
	return true;
}

void feed_on_op(const struct step *step, const struct port_event *event)
{
	if (event->outcome->code != 0 || !accepts(step, event))
		return;

	step_to_core(step, (struct core_event){.type = CORE_OP,
				   .height = event->block.height,
				   .op = event->op,
				   .is_alone = event->is_alone,
				   .outcome = event->outcome});
	if (event->is_alone)
		return;
	rules_on_op(step, event);
	note_unlisted(step, event);
}

/* Each block of the feed concerns this port, but also has the operations of
 * other ports. A take-off does not name its destination. So if no operation in
 * the block names this port, a flight may have started whose landing here lies
 * beyond the part of the timetable that was read. Then read further. */
void feed_on_block(const struct step *step, const struct port_event *event)
{
	struct port_feed *self = &step->view->feed;

	freshness_wake(step);
	if (accepts(step, event))
		reading_want(step, event->block.height);
	if (self->has_unlisted && !self->names_port)
		reading_look_far(step, event->block.height);
	self->names_port = self->has_unlisted = false;
}
