/* fly/loop.c -- give the pilot its events, and carry out its actions. */
#include "fly.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/host.h"
#include "clock/clock.h"
#include "wallet/take_off.h"

/* ---- open calls ---- */

static void add_call(struct fly *fly, const struct pilot_action *action)
{
	struct fly_call *call = calloc(1, sizeof(*call)), **end = &fly->calls;

	CHECK(call != NULL);
	call->action = *action;
	if (action->tx != NULL) {
		call->tx = malloc(sizeof(*call->tx));
		CHECK(call->tx != NULL);
		*call->tx = *action->tx;
		call->tx->id = perch_id_random();
	}

	while (*end != NULL)
		end = &(*end)->next;
	*end = call;
	fly_begin_call(fly, call);
}

static void remove_call(struct fly *fly, struct fly_call *call)
{
	struct fly_call **at = &fly->calls;

	while (*at != call)
		at = &(*at)->next;
	*at = call->next;
	free(call->tx);
	free(call->block);
	free(call);
}

/* A job that only explains something goes last. NULL: there is none. */
static struct fly_call *next_job(const struct fly *fly)
{
	struct fly_call *first = NULL;

	for (struct fly_call *call = fly->calls; call != NULL;
		call = call->next) {
		if (call->state != CALL_JOB)
			continue;
		if (call->action.ticket != 0 &&
			call->action.kind != PILOT_READ_REASON)
			return call;
		if (first == NULL)
			first = call;
	}
	return first;
}

/* ---- actions ---- */

static int print_end(struct fly *fly)
{
	const struct pilot_ending *ending = &fly->end.ending;
	struct start_verdict start = {0};
	int code = ending->outcome == PILOT_GRANTED   ? EXIT_GRANTED
		   : ending->outcome == PILOT_REFUSED ? EXIT_REFUSED
						      : EXIT_UNKNOWN;

	if (ending->word == NULL)
		return code;
	if (strcmp(ending->word, PILOT_DEVICE_ENDS) == 0)
		fly_print_device_ends(fly);
	if (ending->must_abort)
		start = take_off_abort_at_exit(fly->wallet, &fly->end.id);
	return fly_print_end(fly, code, ending->word, start);
}

static void carry_out(struct fly *fly, const struct pilot_action *action)
{
	if (action->ticket != 0 || action->kind == PILOT_SHOW_CLOSURE) {
		add_call(fly, action);
	} else if (action->kind == PILOT_SWITCH_EVALUATOR) {
		(void)perch_switch_evaluator(fly->wallet->client);
	} else if (action->kind == PILOT_PERMIT) {
		const struct pilot_permits *permits = &action->permits;

		for (size_t i = 0; i < 2 * permits->leg_count; i++)
			autopilot_clear(fly->autopilot, permits->generation,
				i / 2, (enum leg_end)(i % 2),
				permits->until[i / 2][i % 2]);
		autopilot_set_pad(fly->autopilot, permits->pad);
	} else if (action->kind == PILOT_END) {
		fly->end = *action;
		fly_reset_limits(fly);
		if (!action->ending.is_final)
			print_end(fly);
	} else {
		fly_show(fly, action);
	}

	/* The first request to take off brings a look at the destination. */
	if (action->kind == PILOT_SHOW_REQUEST && action->end == LEG_TAKE_OFF &&
		!history_same_id(&fly->checked, &action->id)) {
		fly->checked = action->id;
		add_call(fly, action);
	}
}

/* ---- events ---- */

static void step(struct fly *fly, struct pilot_event event)
{
	event.now = perch_now();
	pilot_step(fly->pilot, &fly->actions, &event);
	for (size_t i = 0; i < fly->actions.count; i++)
		carry_out(fly, &fly->actions.all[i]);
}

static void finish_call(
	struct fly *fly, struct fly_call *call, struct pilot_answer answer)
{
	answer.ticket = call->action.ticket;
	fly->answered = call;
	if (answer.ticket != 0)
		step(fly, (struct pilot_event){PILOT_ANSWER, .answer = answer});
	remove_call(fly, call);
}

/* Answer the calls that could not be sent, but none that this adds. */
static void answer_failures(struct fly *fly)
{
	struct fly_call *call = fly->calls;
	size_t count = 0;

	for (const struct fly_call *each = call; each != NULL;
		each = each->next)
		count++;
	for (; count > 0; count--) {
		struct fly_call *next = call->next;

		if (call->state == CALL_FAILED)
			finish_call(fly, call, (struct pilot_answer){0});
		call = next;
	}
}

static void tick(struct fly *fly)
{
	struct aircraft_status aircraft = {0};
	char note[AUTOPILOT_NOTE_SIZE];

	if (fly->autopilot != NULL) {
		autopilot_status(fly->autopilot, &aircraft);
		while (autopilot_take_note(fly->autopilot, note))
			fly_print_text(fly, "link", note);
	}
	fly->tick_at = clock_monotonic() + PILOT_TICK_MS;
	step(fly, (struct pilot_event){PILOT_TICK, .aircraft = &aircraft});
	answer_failures(fly);
}

/* Like perch_next, but take the pilot's events. Those count as none. */
static bool serve(void *context, struct perch_event *event, int64_t timeout_ms)
{
	struct fly *fly = context;
	struct pilot_answer answer;
	time_ms left = fly->tick_at - clock_monotonic();

	if (left <= 0) {
		tick(fly);
		left = 0;
	}
	if (!perch_next(fly->wallet->client, event,
		    timeout_ms >= 0 && timeout_ms < left ? timeout_ms : left))
		return false;

	for (struct fly_call *call = fly->calls; call != NULL;
		call = call->next) {
		if (call->state != CALL_SENT || call->request != event->request)
			continue;
		if (fly_read_reply(fly, &answer, call, event))
			finish_call(fly, call, answer);
		*event = (struct perch_event){0};
		return false;
	}
	return true;
}

/* The reason for a closure is still worth printing. */
static void end_calls(struct fly *fly)
{
	while (fly->calls != NULL) {
		struct fly_call *call = fly->calls;

		if (call->state == CALL_SENT)
			perch_abandon(fly->wallet->client, call->request);
		else if (call->action.kind == PILOT_SHOW_CLOSURE)
			fly_do_job(fly, call);
		remove_call(fly, call);
	}
}

int fly_run(struct fly *fly)
{
	struct perch_event event;

	fly->pilot = pilot_open(&fly->settings);
	fly->wallet->next = serve;
	fly->wallet->next_context = fly;
	fly_reset_limits(fly);

	while (!fly->end.ending.is_final) {
		struct fly_call *job = next_job(fly);

		if (serve(fly, &event, job != NULL ? 0 : -1) &&
			event.type == PERCH_EVENT_WAKE) {
			step(fly, (struct pilot_event){PILOT_SIGNAL});
		} else if (job != NULL) {
			struct pilot_answer answer = fly_do_job(fly, job);

			/* A question on the terminal has delayed the ticks. */
			if (job->action.kind == PILOT_BOOK)
				tick(fly);
			finish_call(fly, job, answer);
		}
	}

	fly->wallet->next = NULL;
	end_calls(fly);
	pilot_close(&fly->pilot);
	return print_end(fly);
}
