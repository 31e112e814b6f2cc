/* controller/view/view.c -- see view.h. */
#include "view.h"

#include <string.h>

#include "controller/core/query.h"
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

/* ---- heads ---- */

static void drop_heads(struct heads *heads, size_t count)
{
	heads->count -= count;
	memmove(heads->waiting, heads->waiting + count,
		heads->count * sizeof(heads->waiting[0]));
}

static void on_head(const struct step *step, const struct port_event *event)
{
	struct port_view *view = step->view;
	struct heads *heads = &view->heads;
	uint64_t height = event->block.height;

	heads->is_open = false;
	if (event->err != PERCH_OK || !restore_accepts_head(step, height))
		return;

	reading_expect(step);
	if (heads->count == VIEW_HEADS_MAX)
		drop_heads(heads, 1);
	heads->waiting[heads->count++] =
		(struct head_claim){height, heads->asked_at};
	feed_on_head(step);
	reading_on_head(step);
}

/* True if the core has all that has happened here up to this block. */
static bool has_reached(const struct step *step, uint64_t height)
{
	const struct port_view *view = step->view;

	return view->rules.has_tried && view->reading.proved.height >= height;
}

static void confirm_heads(const struct step *step)
{
	struct port_view *view = step->view;
	size_t count = view->heads.count;

	while (count > 0 &&
		!has_reached(step, view->heads.waiting[count - 1].height))
		count--;
	if (count == 0)
		return;

	view->synced_at = view->heads.waiting[count - 1].asked_at;
	drop_heads(&view->heads, count);
	step_to_core(
		step, (struct core_event){.type = CORE_SYNC,
			      .as_of = view->synced_at + step->clock->offset});
}

static void ask_head(const struct step *step, bool may_rest)
{
	struct heads *heads = &step->view->heads;

	if (heads->is_open || step->now < heads->next_at)
		return;

	step_add(step, PORT_ASK_HEAD);
	restore_on_ask(&step->view->restore);
	heads->is_open = true;
	heads->asked_at = step->now;
	if (pace_is_idle(&step->view->pace, step->now))
		heads->next_at = step->now + PACE_IDLE_MS;
	else
		heads->next_at = step->now +
				 (may_rest ? VIEW_HEAD_REST_MS : VIEW_HEAD_MS);
}

/* ---- a step ---- */

static void on_event(const struct step *step, const struct port_event *event)
{
	switch (event->type) {
	case PORT_TIME:
	case PORT_PADS:
	case PORT_DESTINATION:
	case PORT_LEASE:
		break;
	case PORT_TX_STATUS:
		receipt_on_status(step, event);
		break;
	case PORT_HEAD:
		on_head(step, event);
		break;
	case PORT_TIMETABLE:
		if (reading_on_answer(step, event))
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
		/* The majority or the evaluator may be gone. */
		freshness_stir(step);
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

	confirm_heads(step);
	step->core->is_excused =
		view->feed.state == FEED_SERVED &&
		pace_excuses(&view->pace, view->synced_at, step->now);
}

void view_ask(const struct step *step)
{
	struct port_view *view = step->view;
	bool is_old = core_is_old_network(step->core);
	bool is_synced = core_is_synced(step->core) ||
			 (step->core->is_excused && !is_old);

	if (is_old && !view->is_old_network)
		step_log(step, NOTE_OLD_NETWORK);
	view->is_old_network = is_old;

	if (is_synced != view->is_synced)
		step_log(step, is_synced ? NOTE_SYNCED : NOTE_CUT_OFF);
	view->is_synced = is_synced;
	restore_settle(&view->restore, view->newest, step->now);

	bool may_rest = freshness_may_rest(view, step->core);
	if (!may_rest || view->feed.state != FEED_SERVED ||
		view->restore.lacked_at != 0 || core_weather_is_due(step->core))
		freshness_stir(step);

	ask_head(step, may_rest);
	rules_ask(step);
	reading_ask(step);
}

time_ms view_rests_until(const struct port_view *view, const struct core *core)
{
	time_ms until = INT64_MAX;

	if (!freshness_may_rest(view, core))
		return 0;
	if (!core->is_excused)
		until = view->synced_at + CORE_SYNCED_MS + 1;
	if (!view->heads.is_open && until > view->heads.next_at)
		until = view->heads.next_at;
	if (!view->reading.is_open && until > view->reading.next_at)
		until = view->reading.next_at;
	return until;
}
