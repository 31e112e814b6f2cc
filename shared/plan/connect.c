/* plan/connect.c -- decide each stop that the request affects: whether its
 * landing and its take-off share a pad, and when the landing ends.
 *
 * A stop is newly held only next to a flight that the request books or moves.
 * So a cancellation never buys time.
 */
#include "plan/timetable.h"

/* The time between two flights of an aircraft. */
struct ground_time {
	struct half *before, *after; /* `after` can be NULL */
	struct half *subject;        /* the half that the request changes */
	bool is_old;   /* the same two flights followed each other before */
	bool was_held; /* for the take-off that followed then */
};

static bool is_edited(const struct half *half)
{
	return half != NULL && half->is_edited;
}

static time_ms shift_of(const struct half *half)
{
	return half->want.start - half->old.start;
}

static bool shared_pad(const struct half *landing, const struct half *take_off)
{
	return take_off != NULL && landing->port == take_off->port &&
	       landing->old.pad == take_off->old.pad;
}

static struct plan_note *note_stop(struct plan_draft *draft,
	const struct ground_time *stop, enum plan_level level,
	enum plan_note_kind kind)
{
	return draft_note(draft, level, kind, stop->subject, stop->before);
}

/* ---- one pad, or two places ---- */

/* The next take-off follows a landing that is moved to another pad. */
static void take_along(
	const struct plan_draft *draft, const struct ground_time *stop)
{
	const struct half *landing = stop->before;
	struct half *take_off = stop->after;

	if (stop->is_old && shared_pad(landing, take_off) &&
		landing->has_fixed_pad && !take_off->has_fixed_pad &&
		half_can_change_pad(take_off, draft->now))
		take_off->want.pad = landing->want.pad;
}

static bool can_share_pad(
	struct plan_draft *draft, const struct ground_time *stop)
{
	const struct half *landing = stop->before, *take_off = stop->after;
	bool was_shared = stop->is_old && shared_pad(landing, take_off);

	if (landing->port != take_off->port ||
		(!was_shared &&
			half_rests_off_pad(landing, take_off, draft->request)))
		return false;
	take_along(draft, stop);
	if (landing->want.pad == take_off->want.pad)
		return true;

	/* Two booked flights keep their pads if people carry the aircraft. */
	if (landing->row != NULL && take_off->row != NULL && !was_shared) {
		if (stop->is_old ||
			!(landing->is_edited || take_off->is_edited))
			return false;
		draft->plan->has_jump = true;
		if (draft->request->allows_jumps)
			return false;
	}
	return !half_has_fixed_pad(landing, draft) ||
	       !half_has_fixed_pad(take_off, draft);
}

/* A leg to a later take-off at another port may be booked next, so only a
 * take-off from the wrong place, or a landing on the wrong pad, is refused. */
static void note_apart(struct plan_draft *draft, const struct ground_time *stop)
{
	const struct plan_request *request = draft->request;
	const struct half *landing = stop->before, *take_off = stop->after;
	bool is_there = landing->port == take_off->port;
	bool rests = half_rests_off_pad(landing, take_off, request);

	if (rests &&
		(is_there || stop->is_old || request->action == PLAN_REPEAT))
		return;

	bool is_jump =
		!rests && (!stop->is_old || shared_pad(landing, take_off)) &&
		(take_off->is_edited || (landing->is_edited && is_there));
	bool is_refused = is_jump && !request->allows_jumps;
	const struct half *other = take_off->is_edited ? landing : take_off;
	struct plan_note *note = draft_note(draft,
		is_refused ? PLAN_OBSTACLE : PLAN_WARNING,
		take_off->is_edited ? NOTE_ELSEWHERE : NOTE_NEXT_ELSEWHERE,
		stop->subject, other);

	draft->plan->has_jump |= is_jump;
	if (is_refused && is_there && !other->has_fixed_pad &&
		half_can_change_pad(other, draft->now))
		SET_TEXT(note->free_pad, note->subject.pad);
}

/* ---- the end of the landing ---- */

/* A delay past midnight keeps its stop, but a move to the next morning does
 * not. */
static bool keeps_hold(
	const struct plan_draft *draft, const struct ground_time *stop)
{
	const struct half *landing = stop->before, *take_off = stop->after;

	return stop->is_old && stop->was_held &&
	       (draft->request->holds_nights ||
		       shift_of(take_off) - shift_of(landing) <
			       PLAN_NIGHT_MS_MIN ||
		       port_is_night(landing->port, landing->old.start,
			       take_off->old.start) ||
		       !port_is_night(landing->port, landing->want.start,
			       take_off->want.start));
}

/* A change of many flights leaves their old gaps as they are. */
static bool wants_hold(
	const struct plan_draft *draft, const struct ground_time *stop)
{
	const struct plan_request *request = draft->request;
	const struct half *landing = stop->before, *take_off = stop->after;
	bool fills_gaps = request->action == PLAN_IMPORT ||
			  (request->action != PLAN_REASSIGN &&
				  select_is_explicit(request));

	if (landing->has_fixed_end)
		return false;
	return keeps_hold(draft, stop) ||
	       ((landing->is_edited || take_off->is_edited) &&
		       (!stop->is_old || fills_gaps) &&
		       (request->holds_nights ||
			       !port_is_night(landing->port,
				       landing->want.start,
				       take_off->want.start)));
}

/* A schedule leaves the night free if the port's hours forbid it. */
static bool is_closed_night(
	struct plan_draft *draft, const struct ground_time *stop, time_ms end)
{
	const struct half *landing = stop->before;
	int pad = landing->want.pad != NO_PAD ? landing->want.pad
					      : stop->after->want.pad;
	struct pad_question question = {landing, landing->want.start, end,
		pad != NO_PAD ? 1u << pad : all_pads(landing->port)};

	return (draft->request->action == PLAN_IMPORT ||
		       draft->request->action == PLAN_REPEAT) &&
	       port_is_night(landing->port, landing->want.start,
		       stop->after->want.start) &&
	       pads_open(draft, &question) == 0 &&
	       question.block.kind == NOTE_RULE;
}

/* True if an unheld stop is no news. A night that becomes a stop by day is
 * news. */
static bool was_gap(const struct ground_time *stop)
{
	const struct half *landing = stop->before, *take_off = stop->after;

	return stop->is_old && !stop->was_held &&
	       !half_changes_aircraft(landing) &&
	       (!port_is_night(landing->port, landing->old.start,
			take_off->old.start) ||
		       port_is_night(landing->port, landing->want.start,
			       take_off->want.start));
}

static void note_limit(struct plan_draft *draft, const struct ground_time *stop,
	enum stop_limit limit)
{
	static const enum plan_note_kind kinds[] = {
		[STOP_UNLIMITED] = NOTE_UNHELD,
		[STOP_PARKED] = NOTE_PARKED,
		[STOP_LONG] = NOTE_LONG,
		[STOP_IRREGULAR] = NOTE_IRREGULAR,
		[STOP_AIRBORNE] = NOTE_AIRBORNE};

	note_stop(draft, stop,
		limit == STOP_PARKED ? PLAN_REMARK : PLAN_WARNING,
		kinds[limit]);
}

/* Let the landing of a stop on one pad reach its take-off, or say why it does
 * not. */
static void hold(struct plan_draft *draft, const struct ground_time *stop)
{
	struct half *landing = stop->before;
	time_ms end = stop_end(&landing->port->record, stop->after->want.start);
	enum stop_limit limit = end <= landing->want.end
					? STOP_UNLIMITED
					: half_limit(landing, end, draft->now);

	if (!wants_hold(draft, stop)) {
		if (end > landing->want.end && !was_gap(stop))
			note_limit(draft, stop, limit);
	} else if (limit != STOP_UNLIMITED) {
		time_ms latest = draft->now - draft->now % LOCAL_MINUTE_MS +
				 OVERDUE_MS - LOCAL_MINUTE_MS;

		note_limit(draft, stop, limit);
		if (limit == STOP_AIRBORNE &&
			draft->request->action == PLAN_DELAY &&
			stop->was_held &&
			half_limit(landing, latest, draft->now) ==
				STOP_UNLIMITED)
			landing->want.end =
				latest_of(landing->want.end, latest);
	} else if (is_closed_night(draft, stop, end)) {
		note_stop(draft, stop, PLAN_WARNING, NOTE_CLOSED_NIGHT);
	} else {
		landing->is_held = true;
		landing->want.end = latest_of(landing->want.end, end);
	}
}

/* An aircraft on the pad, or on its way there, still needs the time. */
static bool should_give_back(const struct ground_time *stop)
{
	const struct half *landing = stop->before,
			  *old = landing->old_neighbour;

	if (!stop->was_held || landing->is_held || landing->has_fixed_end ||
		!half_is_planned(landing))
		return false;
	if (stop->is_old)
		return true;
	/* A single slot does not end a stop. */
	return old->is_gone || old->is_edited || landing->is_edited ||
	       half_is_take_off(stop->after);
}

/* The desk and the packages cannot prove that a landing was ever shorter than
 * this. So they refuse a plan that gives more back. */
static time_ms least_length(const struct half *landing)
{
	const struct half *take_off = half_live_pair(landing);
	time_ms usual_ms = landing->port->record.duration;

	if (take_off == NULL)
		return usual_ms;
	return earlier_of(usual_ms, take_off->old.end - take_off->old.start);
}

/* A closure or a rule can refuse the shorter window. That prevents nothing
 * else. */
static void give_back(struct plan_draft *draft, const struct ground_time *stop)
{
	struct half *landing = stop->before;
	time_ms own_ms = past_own_length(draft, landing),
		end = landing->want.start +
		      latest_of(own_ms, least_length(landing));
	struct pad_question question = {
		landing, landing->want.start, end, 1u << landing->want.pad};

	if (own_ms == 0)
		note_stop(draft, stop, PLAN_WARNING, NOTE_NO_HISTORY);
	else if (end < landing->want.end && shift_of(landing) == 0 &&
		 (end <= draft->now || pads_open(draft, &question) == 0))
		note_stop(draft, stop, PLAN_WARNING, NOTE_KEPT);
	else
		landing->want.end = earlier_of(landing->want.end, end);
}

/* End a window before the next flight. A flight that moves keeps its own
 * length, unless its landing was held for that very flight. */
static void make_room(struct plan_draft *draft, const struct ground_time *stop)
{
	struct half *before = stop->before;
	const struct half *after = stop->after;
	time_ms end =
		before->port == after->port
			? stop_end(&after->port->record, after->want.start)
			: after->want.start;
	time_ms least = before->want.end;

	if (least <= end)
		return;
	if (half_is_take_off(after) && (!before->is_edited || before->is_held))
		least = half_first_end(before,
			after->want.end - after->want.start, draft->now);

	if (least > (before->partner != NULL ? end : after->want.start)) {
		draft_note(draft, PLAN_OBSTACLE, NOTE_BUSY, stop->subject,
			stop->subject == before ? after : before);
		return;
	}
	if (least == before->want.end)
		return;

	before->want.end = latest_of(least, end);
	if (!half_is_on_pad(before) && before->want.end - before->want.start <
					       past_own_length(draft, before))
		note_stop(draft, stop, PLAN_WARNING, NOTE_SHORTENED);
}

/* ---- stops ---- */

static struct half *find_subject(struct half *before, struct half *after)
{
	struct half *candidates[] = {after, before,
		half_is_landing(before) ? before->old_neighbour : NULL,
		half_is_take_off(after) ? after->old_neighbour : NULL};

	for (size_t i = 0; i < 4; i++) {
		if (is_edited(candidates[i]) ||
			(candidates[i] != NULL && candidates[i]->is_gone))
			return candidates[i];
	}
	return NULL;
}

static void join(struct plan_draft *draft, const struct ground_time *stop)
{
	struct half *landing = stop->before, *take_off = stop->after;

	landing->neighbour = take_off;
	take_off->neighbour = landing;
	draft->plan->has_night |= port_is_night(
		take_off->port, landing->want.start, take_off->want.start);
	if (draft->request->is_carried)
		return;
	if (!can_share_pad(draft, stop)) {
		note_apart(draft, stop);
		return;
	}

	landing->partner = take_off;
	take_off->partner = landing;
	draft_touch(draft, landing, stop->subject->flight);
	draft_touch(draft, take_off, stop->subject->flight);
	hold(draft, stop);
}

static void connect_pair(struct plan_draft *draft, struct half *before,
	struct half *after, struct half *subject)
{
	const struct half *old =
		half_is_landing(before) ? before->old_neighbour : NULL;
	struct ground_time stop = {before, after, subject,
		.is_old = old != NULL && old == after,
		.was_held = shared_pad(before, old) &&
			    before->old.end >= stop_end(&old->port->record,
						       old->old.start)};

	draft->is_reordered |= old != NULL && old != after;
	before->own_end = stop.was_held
				  ? half_first_end(before,
					    old->old.end - old->old.start, 0)
				  : before->want.end;
	if (half_is_landing(before) && half_is_take_off(after))
		join(draft, &stop);
	if (should_give_back(&stop))
		give_back(draft, &stop);
	if (after != NULL && (before->is_edited || after->is_edited))
		make_room(draft, &stop);
	if (before->want.end != before->old.end)
		draft_touch(draft, before, subject->flight);
}

/* Return a flight of the same working day that would have brought the aircraft
 * to its first take-off, and that others have ended. */
static const struct half *find_lost_leg(
	struct plan_draft *draft, const struct half *take_off)
{
	struct halves all = index_of_aircraft(draft, take_off->aircraft);
	const struct half *first = NULL;

	for (size_t i = 0; i < all.count; i++) {
		const struct half *half = all.items[i];

		if (half->row != NULL &&
			half->row->record.state > PERCH_CANCELLED &&
			half->movement == PERCH_DEPARTURE &&
			half->old.start < (first != NULL ? first : take_off)
						  ->want.start &&
			strcmp(half->aircraft, take_off->aircraft) == 0 &&
			half_is_dropped(half) &&
			!port_is_night(take_off->port, half->old.start,
				take_off->want.start))
			first = half;
	}
	return first != NULL && first->port != take_off->port ? first : NULL;
}

/* True if a swap makes an aircraft begin at another place than it would have.
 */
static bool begins_elsewhere(
	struct plan_draft *draft, const struct half *take_off)
{
	if (!draft->request->swaps || !half_changes_aircraft(take_off))
		return false;

	struct halves day = draft_day(draft, take_off->aircraft, true);
	bool differs = day.count > 0 && !shared_pad(day.items[0], take_off);

	free(day.items);
	return differs;
}

/* Check an aircraft's first take-off. People may have moved the aircraft since
 * its last flight, so only a flight that is booked again is refused. */
static void connect_first(struct plan_draft *draft, struct half *take_off,
	const struct half *subject)
{
	const struct plan_request *request = draft->request;
	const struct half *landed =
		past_last_landing(draft, take_off->aircraft);
	bool is_rebooked = request->action == PLAN_REBOOK;

	if (subject != take_off) {
		if (!half_rests_off_pad(subject, take_off, request))
			draft_note(draft, PLAN_WARNING, NOTE_NEXT_ELSEWHERE,
				subject, take_off);
	} else if (landed == NULL ||
		   (!is_rebooked &&
			   port_is_night(take_off->port, landed->old.start,
				   take_off->want.start))) {
		const struct half *lost = find_lost_leg(draft, take_off);

		if (lost != NULL &&
			need_port(draft, lost->port->record.name) != NULL)
			draft_note(draft, PLAN_WARNING, NOTE_LEG_LOST, take_off,
				lost);
		else if (begins_elsewhere(draft, take_off))
			draft_note(draft, PLAN_WARNING, NOTE_NEXT_ELSEWHERE,
				take_off, take_off);
	} else if (landed->port == take_off->port && take_off->row == NULL &&
		   !take_off->has_fixed_pad) {
		take_off->want.pad = take_off->usual_pad = landed->old.pad;
	} else if ((landed->port != take_off->port ||
			   landed->old.pad != take_off->want.pad) &&
		   need_port(draft, landed->port->record.name) != NULL) {
		draft->plan->has_jump |= is_rebooked;
		draft_note(draft,
			is_rebooked && !request->allows_jumps ? PLAN_OBSTACLE
							      : PLAN_WARNING,
			NOTE_ELSEWHERE, take_off, landed);
	}
}

static void connect_day(struct plan_draft *draft, const char *aircraft)
{
	struct halves day = draft_day(draft, aircraft, false);

	for (size_t i = 0; i <= day.count && draft_spend(draft, 10); i++) {
		struct half *before = i > 0 ? day.items[i - 1] : NULL;
		struct half *after = i < day.count ? day.items[i] : NULL;
		struct half *subject = find_subject(before, after);

		if (subject == NULL || (before != NULL && after != NULL &&
					       before->pair == after))
			continue;

		bool is_known = need_record(draft, before);
		if (!need_record(draft, after) || !is_known)
			continue;
		if (before != NULL)
			connect_pair(draft, before, after, subject);
		else if (half_is_take_off(after) && !draft->request->is_carried)
			connect_first(draft, after, subject);
	}
	free(day.items);
}

void connect_booked(struct plan_draft *draft, const char *aircraft)
{
	struct halves day = draft_day(draft, aircraft, true);

	for (size_t i = 1; i < day.count; i++) {
		struct half *before = day.items[i - 1], *after = day.items[i];

		if (half_is_landing(before) && half_is_take_off(after)) {
			before->old_neighbour = after;
			after->old_neighbour = before;
		}
	}
	free(day.items);
}

/* Mark an aircraft in one of its halves. False: it was marked before. */
static bool visit(struct plan_draft *draft, const char *aircraft)
{
	struct halves all = index_of_aircraft(draft, aircraft);

	for (size_t i = 0; i < all.count; i++) {
		struct half *half = all.items[i];
		bool is_new = strcmp(half->aircraft, aircraft) == 0;

		if (is_new ||
			(half->row != NULL && strcmp(half->row->record.aircraft,
						      aircraft) == 0)) {
			bool was_visited = half->is_visited[is_new];

			half->is_visited[is_new] = true;
			return !was_visited;
		}
	}
	return false;
}

void connect_flights(struct plan_draft *draft)
{
	const char **fleet = NULL;
	size_t count = 0;

	for (size_t i = 0; i < 2 * draft->open.count; i++) {
		const struct half *half = draft->open.items[i / 2];
		const char *aircraft = i % 2 == 1 && half->row != NULL
					       ? half->row->record.aircraft
					       : half->aircraft;

		if (visit(draft, aircraft))
			*APPEND(fleet, count) = aircraft;
	}

	for (size_t i = 0; i < count; i++)
		connect_booked(draft, fleet[i]);
	for (size_t i = 0; i < count; i++)
		connect_day(draft, fleet[i]);
	free(fleet);
}
