/* plan/plan.c -- run the planner's stages. */
#include "plan/plan.h"

#include "plan/steps.h"
#include "plan/timetable.h"

/* A proposed delay is at most so much longer than the wished one, or than a
 * port's closure demands. Its search takes larger steps with many flights, and
 * has a limit of its own. */
#define BETTER_MS_MAX (2 * LOCAL_HOUR_MS)
enum { MANY_FLIGHTS = 100, BETTER_WORK_MAX = 4000000 };

#define TIME_MAX INT64_C(4102444800000) /* the ledger's times end in 2100 */
enum { TIER_HIGHEST = 7 };

void plan_clear(struct plan *plan)
{
	free(plan->needs);
	free(plan->flights);
	free(plan->notes);
	free(plan->steps);
	free(plan->txs);
	free(plan->unproved);
	memset(plan, 0, sizeof(*plan));
}

/* ---- checks ---- */

static bool is_length(time_ms length_ms)
{
	return length_ms == 0 ||
	       (length_ms >= WINDOW_MS_MIN && length_ms <= WINDOW_MS_MAX);
}

static bool is_valid_wish(const struct plan_wish *wish, enum plan_action action)
{
	for (size_t i = 0; i < 2; i++) {
		const struct plan_slot *slot = &wish->halves[i];

		if (slot->start < 0 || slot->start > TIME_MAX ||
			!is_length(slot->length_ms))
			return false;
	}
	return wish->tier <= TIER_HIGHEST &&
	       (action == PLAN_BOOK ||
		       (wish->aircraft[0] != '\0' &&
			       wish->halves[1].port[0] != '\0'));
}

/* A swap names one flight, or else the aircraft of each flight. */
static bool is_valid_swap(const struct plan_request *request)
{
	size_t count = 0;

	for (size_t i = 0; i < request->selected_count; i++)
		count += request->selected[i].aircraft[0] != '\0';
	if (!request->swaps)
		return count == 0;
	if (count > 0)
		return count == request->selected_count &&
		       select_is_explicit(request);
	return request->selected_count == 1 && request->scope != PLAN_FLEET;
}

static bool is_valid(const struct plan_request *request)
{
	for (size_t i = 0;
		request->action <= PLAN_IMPORT && i < request->flight_count;
		i++) {
		if (!is_valid_wish(&request->flights[i], request->action))
			return false;
	}
	for (size_t i = 0;
		request->action > PLAN_IMPORT && i < request->selected_count;
		i++) {
		bool resumes = request->selected[0].start != 0 &&
			       request->action == PLAN_DELAY &&
			       select_is_explicit(request);

		if ((request->selected[i].start != 0) != resumes)
			return false;
	}

	return request->by_ms > -12 * HORIZON_MS &&
	       request->by_ms < 12 * HORIZON_MS &&
	       is_length(request->length_ms) && is_length(request->step_ms) &&
	       (request->action != PLAN_REASSIGN ||
		       (request->aircraft[0] != '\0' &&
			       is_valid_swap(request)));
}

static void check_request(struct plan_draft *draft)
{
	if (!is_valid(draft->request))
		draft_note(draft, PLAN_OBSTACLE, NOTE_MALFORMED, NULL, NULL);
}

static void check_flight(struct plan_draft *draft, const struct half *half)
{
	const struct half *take_off =
				  half_is_take_off(half) ? half : half->pair,
			  *landing = take_off->pair;

	if (landing->want.start < take_off->want.start + PAIR_FLIGHT_MS_MIN ||
		landing->want.start > take_off->want.end + PAIR_FLIGHT_MS_MAX)
		draft_note(draft, PLAN_OBSTACLE, NOTE_PAIR_TIME, half, NULL);
	else if (steps_split(half) &&
		 (half->row->record.state == PERCH_HELD ||
			 take_off->old.end > landing->old.start))
		draft_note(draft, PLAN_OBSTACLE, NOTE_TOO_FAR, half, NULL);
}

static void check_times(struct plan_draft *draft)
{
	for (size_t i = 0; i < draft->open.count; i++) {
		const struct half *half = draft->open.items[i],
				  *pair = half_live_pair(half);
		const struct pad_time *time = &half->want;
		bool is_placed_anew = half->row == NULL ||
				      time->start != half->old.start ||
				      time->pad != half->old.pad;

		if (half->is_gone || !is_placed_anew)
			continue;
		if (time->start < draft->now + half->port->record.lead) {
			if (pair == NULL || half_is_take_off(half) ||
				!pair->is_edited ||
				pair->want.start >= draft->now)
				draft_note(draft, PLAN_OBSTACLE, NOTE_PAST,
					half, NULL);
		} else if (time->end > draft->now + HORIZON_MS) {
			draft_note(
				draft, PLAN_OBSTACLE, NOTE_HORIZON, half, NULL);
		} else if (pair != NULL &&
			   (half_is_landing(half) || !pair->is_edited)) {
			check_flight(draft, half);
		}
	}
}

/* ---- the flights as planned ---- */

/* An alternate is not reserved, but a pad that is free now is the best guess.
 */
static void choose_alternate(struct plan_draft *draft, struct plan_wish *wish,
	const struct half *landing)
{
	struct half there = {.port = need_port(draft, wish->alternate_port),
		.aircraft = landing->aircraft,
		.movement = PERCH_ARRIVAL,
		.want = landing->want};

	if (there.port == landing->port && !landing->has_fixed_pad &&
		known_find_pad(landing->port, wish->alternate_pad) ==
			landing->want.pad)
		wish->alternate_pad[0] = '\0';
	if (there.port == NULL ||
		known_find_pad(there.port, wish->alternate_pad) != NO_PAD)
		return;

	unsigned all =
		all_pads(there.port) &
		~(there.port == landing->port ? 1u << landing->want.pad : 0);
	if (wish->alternate_pad[0] != '\0' || all == 0) {
		SET_TEXT(draft_note(draft, PLAN_OBSTACLE, NOTE_UNKNOWN_PAD,
				 landing, NULL)
				 ->detail,
			all == 0 ? wish->alternate_port : wish->alternate_pad);
		return;
	}

	struct pad_question question = {
		&there, there.want.start, there.want.end, all};
	unsigned pads = pads_free(draft, &question);
	if (pads == 0)
		pads = pads_open(draft, &question);
	SET_TEXT(wish->alternate_pad,
		there.port->record
			.pads[pads_best(
				draft, &there, &there, pads != 0 ? pads : all)]
			.name);
}

static void describe_flights(struct plan_draft *draft)
{
	for (size_t i = 0; i < draft->open.count; i++) {
		struct half *half = draft->open.items[i];

		if (half->is_gone || !(half->is_edited || half->has_fixed_end))
			continue;

		struct plan_flight *flight =
			&draft->plan->flights[half->flight];
		size_t side = half != half_first(half);
		flight->after[side] = half_window(half, half->want);
		if (half->pair != NULL)
			flight->after[1 - side] =
				half_window(half->pair, half->pair->want);
		flight->wish.halves[side].start = half->want.start;
		SET_TEXT(flight->wish.aircraft, half->aircraft);
		if (half->row == NULL && !half_is_take_off(half) &&
			flight->wish.alternate_port[0] != '\0')
			choose_alternate(draft, &flight->wish, half);
	}
}

/* Earlier stages have written their notes before the pads were chosen. */
static void update_notes(struct plan_draft *draft)
{
	for (size_t i = 0; i < draft->noted.count; i++) {
		const struct half *half = draft->noted.items[i];
		struct plan_note *note = &draft->plan->notes[i / 2];

		if (half != NULL && half->is_placed)
			*(i % 2 == 0 ? &note->subject : &note->other) =
				half_window(half, half->want);
	}
}

static bool is_refusable(const struct plan_draft *draft)
{
	const struct plan *plan = draft->plan;

	for (size_t i = 0; i < plan->note_count; i++) {
		const struct plan_note *note = &plan->notes[i];

		if (note->level == PLAN_OBSTACLE &&
			(note->kind < NOTE_TAKEN ||
				note->kind > NOTE_PAIR_TIME))
			return false;
	}
	return plan->obstacle_count > 0;
}

/* Order the steps, unless they could neither be signed nor bring a receipt. */
static void finish(struct plan_draft *draft)
{
	struct plan *plan = draft->plan;
	bool is_tried =
		is_refusable(draft) && plan->flight_count <= PERCH_OPS_MAX;

	if (plan->obstacle_count == 0 || is_tried)
		order_steps(draft);
	plan->is_refusable = is_tried && plan->tx_count == 1;
}

/* ---- drafts ---- */

/* Replace the plan by a new draft's. The work adds up. */
static enum err run_stages(struct plan_draft draft)
{
	void (*const stages[])(struct plan_draft *) = {check_request,
		edit_flights, search_times, check_times, connect_flights,
		choose_pads, describe_flights, update_notes, finish,
		proof_list_unproved};
	size_t work = draft.plan->work;

	plan_clear(draft.plan);
	draft.plan->work = work;
	draft_open(&draft);
	for (size_t i = 0;
		i < sizeof(stages) / sizeof(*stages) && !draft_is_stuck(&draft);
		i++)
		stages[i](&draft);
	draft_close(&draft);

	if (draft.is_too_large)
		return ERR_FULL;
	return draft.plan->need_count > 0 ? ERR_NOT_FOUND : ERR_OK;
}

/* Plan again without each day that has an obstacle, and keep its first obstacle
 * as the reason. */
static enum err skip_days(const struct plan_draft *draft)
{
	struct plan *plan = draft->plan;
	struct plan_note *reasons = NULL;
	size_t count = 0, before;
	enum err err = ERR_OK;

	do {
		before = count;
		for (size_t i = 0; i < plan->note_count; i++) {
			const struct plan_note *note = &plan->notes[i];

			if (note->level != PLAN_OBSTACLE ||
				note->flight == PLAN_NO_FLIGHT)
				continue;

			struct flight_copy *day =
				&draft->copies[draft->copies[note->flight].day];
			if (!day->is_skipped)
				*APPEND(reasons, count) = *note;
			day->is_skipped = true;
		}
	} while (count > before && (err = run_stages(*draft)) == ERR_OK);

	for (size_t i = 0; i < count; i++) {
		reasons[i].level = PLAN_SKIPPED;
		*APPEND(plan->notes, plan->note_count) = reasons[i];
	}
	free(reasons);
	return err;
}

static bool has_delay_note(const struct plan *plan, const char *aircraft)
{
	for (size_t i = 0; i < plan->note_count; i++) {
		if (plan->notes[i].kind == NOTE_DELAY &&
			strcmp(plan->notes[i].subject.aircraft, aircraft) == 0)
			return true;
	}
	return false;
}

/* The next day's flight on the route of a lost flight is its rebooking only if
 * no earlier day has room. Plan again without each such lost flight. */
static enum err skip_rebooked(const struct plan_draft *draft)
{
	const struct plan *plan = draft->plan;
	bool has_found = false;

	for (size_t i = 0; i < plan->flight_count; i++) {
		const struct plan_wish *wish = &plan->flights[i].wish;
		struct flight_copy *copy = &draft->copies[i];

		if (copy->successor_start == 0 || copy->is_rebooked)
			continue;
		copy->is_rebooked =
			plan->flights[i].status == PLAN_NEW
				? !port_is_night(known_find_port(draft->facts,
							 wish->halves[0].port),
					  wish->halves[0].start,
					  copy->successor_start)
				: !has_delay_note(plan, wish->aircraft);
		has_found |= copy->is_rebooked;
	}
	return has_found ? run_stages(*draft) : ERR_OK;
}

/* Return by how much more a plan must be delayed to pass each closed port. */
static time_ms wait_for_ports(const struct plan *plan)
{
	time_ms wait_ms = 0;

	for (size_t i = 0; i < plan->note_count; i++) {
		const struct plan_note *note = &plan->notes[i];

		if (note->closed_until != 0 &&
			note->closed_until != PLAN_NO_END &&
			note->other.pad[0] == '\0')
			wait_ms = latest_of(wait_ms,
				note->closed_until - note->other.start);
	}
	return wait_ms;
}

/* A move to an earlier time may be shorter, and a delay longer. */
static void find_better_delay(struct plan_draft draft)
{
	struct plan *plan = draft.plan, tried = {0};
	struct plan_request request = *draft.request;
	time_ms step_ms =
		(plan->flight_count > MANY_FLIGHTS ? 5 : 1) * LOCAL_MINUTE_MS;
	bool is_earlier = request.by_ms < 0;

	request.by_ms +=
		latest_of(wait_for_ports(plan) - 1, 0) / step_ms * step_ms;
	time_ms last = request.by_ms + BETTER_MS_MAX;
	if (is_earlier)
		last = earlier_of(last, 0);
	draft.plan = &tried;
	draft.request = &request;
	draft.work_max = draft.work_max - plan->work < BETTER_WORK_MAX
				 ? draft.work_max - plan->work
				 : BETTER_WORK_MAX;

	for (request.by_ms += step_ms; request.by_ms < last;
		request.by_ms += step_ms) {
		enum err err = run_stages(draft);

		if (err == ERR_OK && tried.obstacle_count == 0)
			plan->better_ms = request.by_ms;
		for (size_t i = 0; err == ERR_NOT_FOUND && i < tried.need_count;
			i++)
			*APPEND(plan->needs, plan->need_count) = tried.needs[i];
		if (err != ERR_OK || plan->better_ms != 0)
			break;
	}
	plan->work += tried.work;
	plan_clear(&tried);
}

enum err plan_make(struct plan *out, const struct plan_facts *facts,
	const struct plan_request *request, time_ms now, size_t work_max)
{
	struct flight_copy copies[PLAN_FLIGHTS_MAX] = {0};
	struct plan_draft draft = {
		out, facts, request, now, work_max, .copies = copies};

	plan_clear(out);
	if (request->flight_count > PLAN_FLIGHTS_MAX ||
		request->selected_count > 2 * PLAN_FLIGHTS_MAX)
		return ERR_FULL;

	enum err err = run_stages(draft);
	if (err == ERR_OK && request->action == PLAN_REPEAT &&
		request->skips_days)
		err = skip_days(&draft);
	if (err == ERR_OK && request->action == PLAN_REBOOK)
		err = skip_rebooked(&draft);
	if (err == ERR_OK && request->action == PLAN_DELAY &&
		out->obstacle_count > 0 && out->flight_count > 0 &&
		request->selected[0].start == 0)
		find_better_delay(draft);
	if (err == ERR_OK && out->need_count > 0)
		err = ERR_NOT_FOUND;

	if (err != ERR_OK)
		out->flight_count = out->note_count = out->step_count =
			out->tx_count = out->unproved_count =
				out->obstacle_count = 0;
	causes_merge(out, request);
	return err;
}
