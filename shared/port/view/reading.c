/* port/view/reading.c -- see reading.h. */
#include "reading.h"

#include <string.h>

#include "port/core/query.h"
#include "freshness.h"
#include "port_clock.h"
#include "view.h"

/* The time for a timetable's pages doubles until it has grown by this much. */
enum { EXTRA_MS_ENOUGH = 60000 };

/* ---- the age of the timetable ---- */

static bool is_late(const struct step *step)
{
	return step->now - step->view->reading.lag.since > READING_OUTDATED_MS;
}

bool reading_is_stuck(const struct step *step)
{
	const struct reading *self = &step->view->reading;

	return self->is_outdated &&
	       step->now - self->lag.since > CORE_SYNCED_MS;
}

static void outdate(const struct step *step, uint64_t height)
{
	struct reading *self = &step->view->reading;

	if (!self->is_outdated)
		self->lag.since = step->now;
	self->is_outdated = true;
	if (height > self->changed_height)
		self->changed_height = height;
}

void reading_want(const struct step *step, uint64_t height)
{
	if (height > step->view->reading.proved.height)
		outdate(step, height);
}

void reading_outdate(const struct step *step)
{
	outdate(step, step->view->newest);
}

void reading_look_far(const struct step *step, uint64_t height)
{
	struct reading *self = &step->view->reading;

	if (height <= self->far_height)
		return;
	self->has_read_far = false;
	self->far_height = height;
	outdate(step, height);
}

/* ---- the evaluator ---- */

static void log_fault(const struct step *step, enum evaluator_fault fault)
{
	struct reading *self = &step->view->reading;

	if (fault != self->fault)
		step_log(step, fault == FAULT_OLD ? NOTE_OLD_ANSWER
						  : NOTE_FALSE_ANSWER)
			->count = self->evaluator;
	self->fault = fault;
}

static void note_evaluator(const struct step *step, unsigned evaluator)
{
	struct reading *self = &step->view->reading;

	if (evaluator != self->evaluator)
		step_log(step, NOTE_FAILOVER)->count = evaluator;
	self->evaluator = evaluator;
}

static void switch_evaluator(const struct step *step)
{
	if (step->view->reading.can_switch)
		step_add(step, PORT_SWITCH_EVALUATOR);
}

void reading_on_lease(const struct step *step)
{
	const struct reading *self = &step->view->reading;

	if (self->proved.height != 0 && self->fault == FAULT_NONE &&
		self->proved.height < self->changed_height && is_late(step))
		log_fault(step, FAULT_OLD);
}

void reading_on_count(const struct step *step, unsigned count)
{
	struct reading *self = &step->view->reading;

	if (count == 0)
		return;
	self->can_switch = count > 1;
	if (self->evaluator >= count)
		self->evaluator = 0;
}

void reading_on_dropped(const struct step *step, unsigned evaluator)
{
	note_evaluator(step, evaluator);
	log_fault(step, FAULT_FALSE);
	reading_outdate(step);
}

/* ---- answers ---- */

/* Count the reservations up to the last one that starts by `until`, or whose
 * aircraft may come early, has done so, or may leave. */
static size_t count_near(const struct port_timetable *timetable, time_ms until)
{
	const struct perch_reservation *list = timetable->list;
	size_t count = timetable->count;

	while (count > 0 && list[count - 1].start > until &&
		(list[count - 1].flags & (PERCH_AIRBORNE | PERCH_ON_PAD |
						 PERCH_UNREPORTED)) == 0)
		count--;
	return count;
}

/* True if a pad has another name than the interlock has at its index. The
 * ledger only appends pads. But after a restore, a new pad can take the index
 * of a lost one, and the lost pad's device would get the new pad's orders. */
static bool has_other_pads(
	const struct core *core, const struct perch_port *port)
{
	const struct interlock *known = core->config.interlock;

	for (size_t i = 0; i < port->pads_count && i < known->pad_count; i++) {
		if (strcmp(port->pads[i].name, known->pads[i].name) != 0)
			return true;
	}
	return false;
}

static void pass_on(const struct step *step, const struct port_event *event)
{
	struct reading *self = &step->view->reading;
	const struct port_timetable *timetable = &event->timetable;
	const struct perch_port *port = timetable->port;
	/* The port's clock may be behind, and not corrected yet. */
	time_ms now = step->clock->now > event->block.time ? step->clock->now
							   : event->block.time;
	size_t near = count_near(timetable, now + self->ahead_ms);

	self->proved = event->block;
	self->near_count = near;
	self->near_start = near > 0 ? timetable->list[near - 1].start : 0;
	if (event->block.height >= self->changed_height)
		self->is_outdated = false;
	if ((self->is_far || !timetable->has_more) &&
		event->block.height >= self->far_height)
		self->has_read_far = true;

	if (!step->core->is_waiting &&
		port->pads_count > step->core->config.interlock->pad_count)
		step_add(step, PORT_ADD_PADS)->timetable = *timetable;
	step_add(step, PORT_PASS_TIMETABLE)->timetable = *timetable;
	step_to_core(step,
		(struct core_event){.type = CORE_LEDGER,
			.height = event->block.height,

			.port = port,
			.reservations = timetable->list,
			.count = count_near(timetable, now + READING_AHEAD_MS),
			.expects_landing =
				rules_expect_landing(timetable, now)});

	rules_on_timetable(step, event->block.height);
}

/* Return false if the evaluator has a block that the nodes have lost. */
static bool on_proved(const struct step *step, const struct port_event *event)
{
	struct reading *self = &step->view->reading;
	uint64_t height = event->block.height;

	if (!restore_accepts_block(step, &event->block))
		return false;
	freshness_on_certified(step, &event->block);
	lag_on_timetable(&self->lag, height);
	if (height >= self->lag.last.height)
		self->fault = FAULT_NONE;
	if (self->pages_at == 0 ||
		step->now - self->pages_at < READING_PAGES_MS)
		self->extra_ms = 0;

	bool was_refused = self->has_other_pads;
	self->has_other_pads =
		has_other_pads(step->core, event->timetable.port);
	if (self->has_other_pads && !was_refused)
		step_log(step, NOTE_OTHER_PADS);
	return true;
}

bool reading_on_answer(const struct step *step, const struct port_event *event)
{
	struct port_view *view = step->view;
	struct reading *self = &view->reading;

	if (self->pages_at == 0)
		note_evaluator(step, event->evaluator);
	if (event->read == PORT_READ_PARTIAL) {
		self->pages_at = step->now;
		return false;
	}

	bool is_too_slow = self->proved.height != 0 && !view->is_synced &&
			   step->now - self->lag.last.at > READING_OUTDATED_MS;
	self->is_open = self->has_restarted = false;
	self->next_at = step->now + READING_MS;

	bool is_good =
		event->read == PORT_READ_PROVED && on_proved(step, event);
	bool is_usable = is_good && !self->has_other_pads &&
			 event->block.height >= step->core->read_height;
	if (event->read == PORT_READ_FALSE)
		log_fault(step, FAULT_FALSE);
	if (is_usable)
		pass_on(step, event);
	else
		reading_outdate(step);

	/* A failover between two pages is not the new evaluator's fault. */
	if ((!is_good || is_too_slow) && event->evaluator == self->evaluator)
		switch_evaluator(step);
	return is_usable;
}

void reading_on_failure(const struct step *step, const struct port_event *event)
{
	struct reading *self = &step->view->reading;

	self->is_open = false;
	self->next_at = step->now + READING_RETRY_MS;
	if (event->lacks_block)
		switch_evaluator(step);

	if (self->proved.height != 0)
		reading_outdate(step);
	else if (event->text != NULL && event->err != self->failure)
		step_log(step, event->err == PERCH_ERR_NOT_FOUND
				       ? NOTE_NO_PORT
				       : NOTE_NO_TIMETABLE)
			->text = event->text;
	self->failure = event->err;
}

/* ---- queries ---- */

/* An evaluator can send each page just in time, and never finish. Start again
 * with the next one, and allow more time, because the link may be the cause. */
static void limit_pages(const struct step *step)
{
	struct reading *self = &step->view->reading;

	if (!self->is_open || self->pages_at == 0 || !self->can_switch ||
		step->now - self->pages_at < READING_PAGES_MS + self->extra_ms)
		return;

	switch_evaluator(step);
	self->is_open = false;
	self->next_at = step->now;
	if (self->extra_ms < EXTRA_MS_ENOUGH)
		self->extra_ms += READING_PAGES_MS + self->extra_ms;
}

/* True if a change of the port is newer than the last query. */
static bool has_news(const struct reading *self)
{
	return self->is_outdated &&
	       self->changed_height > self->lag.last.height;
}

/* True if the query should request the first page together with the proof. That
 * saves a round trip after a change. It ends when the timetable is late: an
 * evaluator that has stayed behind would send the same page again and again. */
static bool expects_change(const struct step *step)
{
	const struct reading *self = &step->view->reading;

	return has_news(self) ||
	       (self->proved.height < self->changed_height && !is_late(step));
}

/* True if the view expires before a query that is sent now has its answer. */
static bool expires_soon(const struct step *step)
{
	const struct port_view *view = step->view;
	time_ms left = view->synced_at + CORE_SYNCED_MS - step->now;

	return left >= 0 && left < view->beats.delay_ms + PACE_MARGIN_MS;
}

/* Replace the open query if a newer change has come. Otherwise an aircraft
 * would wait for an answer that lacks its request, and then for a second
 * answer. Restart only once, so that a busy port cannot cancel every read. Do
 * not restart if the view expires soon: on a slow link, only the open query may
 * be answered in time. */
static void restart_if_overtaken(const struct step *step)
{
	struct reading *self = &step->view->reading;

	if (!self->is_open || self->has_restarted || self->pages_at != 0 ||
		!has_news(self) || expires_soon(step))
		return;

	self->has_restarted = true;
	self->is_open = false;
}

/* Send a query for the timetable. Its count follows the last answer, because
 * landings of aircraft that never came stay in the timetable, so any number of
 * reservations can be near. Only the feed hints at an aircraft that flies long
 * before its slot. So read far ahead while the feed is stalled. */
static void begin(const struct step *step)
{
	struct port_view *view = step->view;
	struct reading *self = &view->reading;
	struct port_action *action = step_add(step, PORT_READ_TIMETABLE);
	time_ms ahead = step->clock->now + self->ahead_ms;

	self->is_far = !self->has_read_far || view->feed.state == FEED_STALLED;
	action->count = self->near_count - self->near_count % READING_STEP +
			(self->is_far ? READING_FAR_COUNT : 2 * READING_STEP);
	if (action->count > UINT16_MAX)
		action->count = 0;
	action->time = self->near_start > ahead ? self->near_start : ahead;
	action->expects_change = expects_change(step);

	self->is_open = true;
	self->pages_at = 0;
	self->lag.last = (struct lag_request){step->now, view->newest};
}

void reading_ask(const struct step *step)
{
	struct reading *self = &step->view->reading;
	bool is_wanted = self->is_outdated ||
			 (self->proved.height != 0 && !self->has_read_far);
	time_ms soon = step->now + (reading_is_stuck(step) ? READING_STUCK_MS
							   : READING_SOON_MS);

	if (is_wanted && self->next_at > soon)
		self->next_at = soon;
	if (has_news(self))
		self->next_at = step->now;
	limit_pages(step);
	restart_if_overtaken(step);
	if (!self->is_open && step->now >= self->next_at)
		begin(step);
}
