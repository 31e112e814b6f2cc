/* port/view/view.c -- see view.h. */
#include "view.h"

#include "port/core/query.h"
#include "freshness.h"
#include "port_clock.h"
#include "receipt.h"

void view_start(
	struct port_view *view, const struct view_config *config, time_ms now)
{
	*view = (struct port_view){
		.pace.stirred_at = now,
		.reading = {.ahead_ms = config->ahead_ms,
			.can_switch = config->evaluator_count > 1},
	};
	view->restore.settled = view->restore.coming = view->newest =
		config->seen_height;
}

/* ---- heartbeats ---- */

time_ms view_next_heartbeat(const struct step *step)
{
	const struct port_view *view = step->view;
	const struct beats *beats = &view->beats;
	time_ms interval = pace_interval(&view->pace, beats->delay_ms,
		view->feed.state == FEED_STALLED, step->now);
	time_ms due = beats->confirmed_at + interval;
	time_ms retry = beats->sent_at + pace_retry(interval, beats->delay_ms);

	return beats->sent_at > beats->confirmed_at && retry > due ? retry
								   : due;
}

void view_on_heartbeat(const struct step *step)
{
	beats_on_send(
		&step->view->beats, step->view->restore.settled, step->now);
}

static void on_lease(const struct step *step, const struct port_event *event)
{
	struct port_view *view = step->view;
	struct beat_result result;

	if (!beats_on_answer(&view->beats, &result, event->lease, step->now) ||
		!restore_accepts_result(step, &result))
		return;

	if (result.height > view->newest)
		view->newest = result.height;
	reading_want(step, result.changed);
	reading_on_lease(step);
	feed_on_lease(step);
}

/* Pass on to the core when its timetable was last current, and read a newer one
 * if the voters name a change. Wait until the first query for the port's rules
 * has ended. Otherwise the core could send a `clear` without the weather that a
 * rule needs. */
static void confirm(const struct step *step)
{
	struct port_view *view = step->view;
	uint64_t needed = beats_needed(&view->beats, step->now);
	time_ms current_at =
		beats_current_at(&view->beats, view->reading.proved.height);

	reading_want(step, needed < view->newest ? needed : view->newest);
	if (!view->rules.has_tried || current_at <= view->synced_at)
		return;

	view->synced_at = current_at;
	step_to_core(step, (struct core_event){.type = CORE_SYNC,
				   .as_of = current_at + step->clock->offset});
}

/* ---- a step ---- */

static void on_event(const struct step *step, const struct port_event *event)
{
	switch (event->type) {
	case PORT_TIME:
	case PORT_PADS:
	case PORT_DESTINATION:
		break;
	case PORT_LEASE:
		on_lease(step, event);
		break;
	case PORT_TX_STATUS:
		receipt_on_status(step, event);
		break;
	case PORT_PROBE:
		probe_on_answer(step, event);
		break;
	case PORT_TIMETABLE:
		if (!reading_on_answer(step, event))
			break;
		probe_postpone(step);
		feed_on_timetable(step);
		break;
	case PORT_NO_TIMETABLE:
		reading_on_failure(step, event);
		break;
	case PORT_RULES:
		rules_on_answer(step, event);
		break;
	case PORT_OP:
		feed_on_op(step, event);
		break;
	case PORT_BLOCK:
		feed_on_block(step, event);
		break;
	case PORT_FEED_STATE:
		feed_on_state(step, event->err);
		break;
	case PORT_LINK:
		reading_on_count(step, event->evaluator_count);
		if (event->is_evaluator)
			probe_soon(step);
		if (event->err != PERCH_OK)
			reading_on_dropped(step, event->evaluator);
		break;
	}
}

void view_update(const struct step *step, const struct port_event *event)
{
	struct port_view *view = step->view;

	on_event(step, event);
	if (event->type == PORT_OP)
		return;

	confirm(step);
	step->core->is_excused =
		(view->feed.state == FEED_SERVED || step->core->is_waiting) &&
		pace_excuses(&view->pace, view->synced_at, step->now);
}

/* A standby needs a current view only when it has got the lease. */
static bool needs_current_view(const struct step *step)
{
	const struct port_view *view = step->view;

	if (!view->is_synced || view->restore.lacked_at != 0)
		return true;
	return !step->core->is_waiting &&
	       (!freshness_may_rest(view, step->core) ||
		       view->feed.state != FEED_SERVED ||
		       core_weather_is_due(step->core));
}

void view_ask(const struct step *step)
{
	struct port_view *view = step->view;
	bool is_old = core_is_old_network(step->core);
	bool is_current =
		(core_is_synced(step->core) || step->core->is_excused) &&
		!is_old;
	bool is_synced = is_current && !reading_is_stuck(step);

	if (is_old && !view->is_old_network)
		step_log(step, NOTE_OLD_NETWORK);
	view->is_old_network = is_old;

	if (is_synced != view->is_synced)
		step_log(step, is_synced ? NOTE_SYNCED : NOTE_CUT_OFF);
	view->is_synced = is_synced;
	restore_settle(&view->restore, view->newest, step->now);

	if (needs_current_view(step))
		freshness_wake(step);

	probe_ask(step);
	rules_ask(step);
	reading_ask(step);
}

time_ms view_rests_until(const struct port_view *view, const struct core *core)
{
	if (!freshness_may_rest(view, core) || view->probe.asked_at != 0 ||
		view->synced_at < view->beats.confirmed_at)
		return 0;
	return core->is_excused ? INT64_MAX
				: view->synced_at + CORE_SYNCED_MS + 1;
}
