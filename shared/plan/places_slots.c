/* plan/places_slots.c -- each pad's first slot for a go-around.
 *
 * The ledger also grants a slot on a pad that is stopped, unusable or locked,
 * or on which an aircraft is parked. No clearance would follow, so such a pad
 * is not free.
 */
#include <math.h>

#include "client/convert.h"
#include "plan/facts_state.h"
#include "plan/locked.h"
#include "plan/places.h"
#include "po/po.h"

enum {
	STEP_MS = 30000, /* a list that is renewed keeps its times */
	USUAL_MS = 5 * 60000,
	LEAST_MS = PLACES_SLOT_MS_MIN,
	CLOCK_MS = 10000, /* the ledger's clock may be behind by so much */

	/* Each risk weighs as much as such a wait. */
	RISK_ALTERNATE_MS = 3 * 60000,
	RISK_OTHER_PORT_MS = 5 * 60000,
	RISK_UNKNOWN_PORT_MS = 5 * 60000,
	RISK_OBSTACLE_MS = 10 * 60000,
	RISK_WEATHER_MS = 30 * 60000,
};

struct pad_search {
	const struct place_question *question;
	const struct known_port *port;
	time_ms arrival; /* as in place_list */
	int pad;
};

/* All zeros: nothing is in the way. */
struct pad_obstacle {
	enum place_status status;
	const char *sentence, *detail;
	const struct known_block *closure;
	bool is_blocked; /* also without that closure */
};

static bool overlaps(struct period time, time_ms start, time_ms end)
{
	return time.from < end && start < time.until;
}

/* A go-around gives up both halves of its flight. */
static bool is_of_flight(
	const struct pad_search *search, const struct perch_id *id)
{
	const struct perch_reservation *landing = &search->question->landing;

	return memcmp(id, &landing->id, ID_SIZE) == 0 ||
	       (landing->has_pair && memcmp(id, &landing->pair, ID_SIZE) == 0);
}

static bool is_other_aircraft(
	const struct pad_search *search, const struct known_block *block)
{
	return block->pad == search->pad && !is_of_flight(search, &block->id) &&
	       strcmp(block->aircraft, search->question->landing.aircraft) != 0;
}

/* ---- obstacles ---- */

/* Return the closed time of a kind that ends last, or NULL. */
static const struct known_block *find_closed(const struct pad_search *search,
	enum plan_note_kind kind, struct period time)
{
	const struct known_block *last = NULL;

	for (size_t i = 0; i < search->port->closed_count; i++) {
		const struct known_block *block = &search->port->closed[i];

		if (block->kind == kind &&
			(block->pads >> search->pad & 1) != 0 &&
			overlaps(time, block->start, block->end) &&
			(last == NULL || block->end > last->end))
			last = block;
	}
	return last;
}

/* An aircraft that is parked or late leaves only with its next take-off. */
static time_ms leaves_at(
	const struct pad_search *search, const struct known_block *stay)
{
	for (size_t i = 0; i < search->port->taken_count; i++) {
		const struct known_block *next = &search->port->taken[i];

		if (next->pad == search->pad &&
			next->movement == PERCH_DEPARTURE &&
			next->end > search->question->now &&
			strcmp(next->aircraft, stay->aircraft) == 0)
			return next->end;
	}
	return stay->is_parked || stay->end <= search->question->now
		       ? INT64_MAX
		       : stay->end;
}

/* A port that has missed a take-off still has the aircraft on its pad, and
 * clears no landing while it measures anything there. */
static bool is_unseen_departure(
	const struct pad_search *search, const struct known_block *stay)
{
	const struct perch_reservation *landing = &search->question->landing;

	return stay->pad == search->pad && !is_of_flight(search, &stay->id) &&
	       strcmp(stay->aircraft, landing->aircraft) == 0 &&
	       (landing->flags & (PERCH_AIRBORNE | PERCH_EMERGENCY)) != 0;
}

/* An aircraft that only the staff have reported is like a parked one. */
static bool has_placed(const struct pad_search *search, time_ms at)
{
	const struct perch_pad *pad = &search->port->record.pads[search->pad];
	struct known_block placed = {.is_parked = true};

	if (pad->standing_count == 0 || !pad->standing->by_person)
		return false;
	memcpy(placed.aircraft, pad->standing->aircraft,
		sizeof(pad->standing->aircraft));

	for (size_t i = 0; i < search->port->present_count; i++) {
		const struct known_block *stay = &search->port->present[i];

		if (is_other_aircraft(search, stay) &&
			strcmp(stay->aircraft, placed.aircraft) == 0)
			return false;
	}
	return at < leaves_at(search, &placed);
}

static bool is_occupied(const struct pad_search *search, time_ms at)
{
	for (size_t i = 0; i < search->port->present_count; i++) {
		const struct known_block *stay = &search->port->present[i];

		if (is_unseen_departure(search, stay) ||
			(is_other_aircraft(search, stay) &&
				at < leaves_at(search, stay)))
			return true;
	}
	return search->port->record.pads[search->pad].blocked ||
	       has_placed(search, at);
}

/* An emergency that no port has seen takes no slot. It takes the pad now, so
 * that other pads come first. */
static bool is_taken(const struct pad_search *search, struct period time)
{
	const struct known_port *port = search->port;
	time_ms gap = port->record.before + port->record.after;

	for (size_t i = known_seek(port, time.from - gap - port->longest_ms);
		i < port->taken_count &&
		port->taken[i].start < time.until + gap;
		i++) {
		const struct known_block *block = &port->taken[i];

		if ((block->pads >> search->pad & 1) != 0 &&
			time.from < block->end + gap &&
			(!block->is_unseen_emergency ||
				time.from <= search->question->now) &&
			!is_of_flight(search, &block->id))
			return true;
	}
	return false;
}

/* A lock outlasts its reservation's window, and ends only with a report. */
static struct pad_obstacle obstacle_of_lock(
	const struct pad_search *search, struct period time)
{
	const struct place_question *question = search->question;
	const struct perch_port *port = &search->port->record;
	const char *name = port->pads[search->pad].name;
	const struct perch_pad *pad =
		locked_in_way(port, name, &question->landing);
	bool is_now = time.from <= question->now;

	if (pad != NULL && locked_is_overdue(pad->lock, question->now))
		return (struct pad_obstacle){PLACE_LOCKED,
			N_("The pad is locked: the port has not reported the "
			   "end of an earlier clearance. Call the port.")};
	if (pad != NULL && (is_now || time.from < pad->lock->until))
		return (struct pad_obstacle){PLACE_LOCKED,
			N_("The pad is locked while another aircraft may be "
			   "moving.")};
	if (is_now && locked_share(port, name, &question->landing,
			      question->now) != NULL)
		return (struct pad_obstacle){PLACE_LOCKED,
			N_("No port has reported this flight's take-off, and "
			   "another emergency of your company without a "
			   "reported take-off already locks another pad "
			   "here.")};
	return (struct pad_obstacle){0};
}

/* Return the worst thing that is in the way of any aircraft. A controller
 * renews its report of an unusable pad, so the report's end promises nothing.
 */
static struct pad_obstacle obstacle_on_pad(
	const struct pad_search *search, struct period time)
{
	const struct perch_pad *pad = &search->port->record.pads[search->pad];
	const struct known_block *closure =
		find_closed(search, NOTE_CLOSED, time);
	bool is_unusable = pad->unusable_until > search->question->now;
	bool has_aircraft = is_occupied(search, time.from);
	struct pad_obstacle lock = obstacle_of_lock(search, time);

	if (pad->stops_count > 0)
		return (struct pad_obstacle){PLACE_STOPPED,
			N_("The port's staff have stopped the pad."),
			pad->stops[0].reason};
	if (closure != NULL && (is_unusable || has_aircraft))
		return (struct pad_obstacle){PLACE_CLOSED,
			N_("The pad is closed and blocked, even for an "
			   "emergency."),
			is_unusable ? pad->unusable : closure->detail, closure,
			true};
	if (closure != NULL)
		return (struct pad_obstacle){PLACE_CLOSED,
			N_("The pad is closed."), closure->detail, closure};
	if (is_unusable)
		return (struct pad_obstacle){PLACE_UNUSABLE,
			N_("The pad cannot be used."), pad->unusable};
	if (has_aircraft)
		return (struct pad_obstacle){
			PLACE_OCCUPIED, N_("An aircraft is on the pad.")};
	if (lock.status != PLACE_FREE)
		return lock;
	if (is_taken(search, time))
		return (struct pad_obstacle){
			PLACE_TAKEN, N_("The pad is booked.")};
	return (struct pad_obstacle){0};
}

/* contract/ops/go_around.c has this exception. */
static bool waives_rules(const struct pad_search *search, struct period time)
{
	const struct place_question *question = search->question;

	return strcmp(search->port->record.name, question->landing.port) == 0 &&
	       (question->landing.state == PERCH_CONTINGENT ||
		       (question->landing.flags & PERCH_EMERGENCY) != 0) &&
	       time.until <= question->now + EMERGENCY_MS;
}

static struct pad_obstacle obstacle_to_slot(
	const struct pad_search *search, struct period time)
{
	struct pad_obstacle obstacle = obstacle_on_pad(search, time);
	if (obstacle.status != PLACE_FREE)
		return obstacle;

	const struct known_block *rule = find_closed(search, NOTE_RULE, time);
	if (rule != NULL && !waives_rules(search, time))
		return (struct pad_obstacle){PLACE_REFUSED,
			N_("The port allows no landing at this time."),
			rule->detail};
	return obstacle;
}

/* ---- the slot ---- */

static void set_remark(
	struct landing_place *place, const char *sentence, const char *detail)
{
	place->remark.sentence = sentence;
	convert_printable(place->remark.detail, sizeof(place->remark.detail),
		view_text(detail != NULL ? detail : ""));
}

static void set_closure(struct landing_place *place,
	const struct pad_obstacle *obstacle, time_ms now)
{
	const struct known_block *closure = obstacle->closure;

	if (closure == NULL)
		return;
	place->closed_until =
		closure->end < now + HORIZON_MS ? closure->end : 0;
	place->is_blocked = obstacle->is_blocked;
	convert_printable(place->closed_for, sizeof(place->closed_for),
		view_text(closure->detail));
}

/* Return the times in which the slot must be. It ends within GO_AROUND_MS_MAX,
 * even if the aircraft comes later. */
static struct period search_range(const struct place_question *question,
	const struct landing_place *place)
{
	const struct perch_reservation *landing = &question->landing;
	time_ms first =
		question->now + (question->is_immediate ? 0 : PLACES_LEAD_MS);
	time_ms last = question->now + GO_AROUND_MS_MAX - CLOCK_MS;

	/* The aircraft has the first slot on its own pad already. */
	if (place->kind == PLACE_SAME_PAD &&
		landing->state == PERCH_CONFIRMED &&
		place->port->arrival == landing->start &&
		landing->start > first)
		first = landing->start + LEAST_MS;

	first = latest_of(first, place->port->arrival);
	if (question->is_immediate)
		return (struct period){
			earlier_of(first, last - USUAL_MS), last};

	first += STEP_MS - 1;
	last -= last % STEP_MS;
	return (struct period){
		earlier_of(first - first % STEP_MS, last - USUAL_MS), last};
}

/* Move a free slot back to the end of the obstacle in the step before it. */
static struct period close_gap(
	const struct pad_search *search, struct period slot)
{
	for (time_ms taken = slot.from - STEP_MS; taken + 1 < slot.from;) {
		time_ms middle = taken + (slot.from - taken) / 2;
		struct period tried = {middle, middle + LEAST_MS};

		if (obstacle_to_slot(search, tried).status == PLACE_FREE)
			slot = tried;
		else
			taken = middle;
	}
	return slot;
}

static void find_slot(
	struct landing_place *place, const struct pad_search *search)
{
	struct period range = search_range(search->question, place);
	struct period slot = {range.from, range.from + LEAST_MS};
	struct pad_obstacle first = obstacle_to_slot(search, slot);
	time_ms length_ms =
		earlier_of(latest_of(search->port->record.duration, USUAL_MS),
			EMERGENCY_MS);

	while (slot.until <= range.until &&
		obstacle_to_slot(search, slot).status != PLACE_FREE)
		slot = (struct period){
			slot.from + STEP_MS, slot.until + STEP_MS};
	if (slot.until > range.until || first.status == PLACE_REFUSED)
		set_remark(place, first.sentence, first.detail);
	if (slot.until > range.until) {
		place->status = first.status;
		set_closure(place, &first, search->question->now);
		return;
	}

	if (search->question->is_immediate && slot.from > range.from)
		slot = close_gap(search, slot);
	slot.until = earlier_of(slot.from + length_ms, range.until);
	while (obstacle_to_slot(search, slot).status != PLACE_FREE)
		slot.until =
			latest_of(slot.until - STEP_MS, slot.from + LEAST_MS);
	place->start = slot.from;
	place->end = slot.until;
}

/* ---- risks ---- */

/* Before its first flight, an aircraft stands on its pad without a slot. */
static bool is_take_off_next(const struct pad_search *search, time_ms after)
{
	const struct known_port *port = search->port;

	for (size_t i = known_seek(port, after); i < port->taken_count; i++) {
		const struct known_block *next = &port->taken[i];

		if (is_other_aircraft(search, next))
			return next->movement == PERCH_DEPARTURE &&
			       next->start < after + GO_AROUND_MS_MAX;
	}
	return false;
}

/* An aircraft can be late, and need not leave when its slot ends. */
static bool is_landing_last(const struct pad_search *search, time_ms before)
{
	for (size_t i = known_seek(search->port, before); i-- > 0;) {
		const struct known_block *last = &search->port->taken[i];

		if (is_other_aircraft(search, last))
			return last->movement != PERCH_DEPARTURE;
	}
	return false;
}

static void add_risk(struct landing_place *place, time_ms risk_ms,
	const char *sentence, const char *detail)
{
	place->drawback_ms += risk_ms;
	set_remark(place, sentence, detail);
}

/* The last of several warnings is the most important one, and stays. */
static void weigh(struct landing_place *place, const struct pad_search *search)
{
	const struct place_port *port = place->port;

	place->drawback_ms = latest_of(place->start - search->arrival, 0);
	if (port->kind != PLACE_SAME_PORT)
		place->drawback_ms += place->kind == PLACE_ALTERNATE
					      ? RISK_ALTERNATE_MS
					      : RISK_OTHER_PORT_MS;
	if (port->readiness == READINESS_UNKNOWN)
		place->drawback_ms += RISK_UNKNOWN_PORT_MS;
	if (place->now >= PLACE_OCCUPIED)
		place->drawback_ms += RISK_OBSTACLE_MS;

	if (is_take_off_next(search, place->end))
		add_risk(place, RISK_OBSTACLE_MS,
			N_("Another aircraft takes off here soon, and may be "
			   "on "
			   "the pad."),
			NULL);
	if (is_landing_last(search, place->start))
		add_risk(place, RISK_OBSTACLE_MS,
			N_("Another aircraft lands here first, and may stay."),
			NULL);
	place->has_bad_weather = (port->bad_weather >> search->pad & 1) != 0;
	if (place->has_bad_weather)
		add_risk(place, RISK_WEATHER_MS,
			N_("The weather may forbid a landing."),
			port->weather_rule);
	if (place->end <= port->arrival)
		set_remark(place,
			N_("The slot may end before the aircraft arrives."),
			NULL);
}

/* ---- all pads ---- */

static enum place_kind kind_of(const struct perch_reservation *landing,
	const struct place_port *port, const char *pad)
{
	bool is_here = port->kind == PLACE_SAME_PORT;

	return is_here && strcmp(pad, landing->pad) == 0 ? PLACE_SAME_PAD
							 : port->kind;
}

static struct position position_of(const struct perch_pad *pad)
{
	if (pad->position_count == 0)
		return (struct position){0};
	return position_of_degrees(
		pad->position->latitude, pad->position->longitude);
}

static struct position find_goal(
	const struct perch_reservation *landing, const struct plan_facts *facts)
{
	const struct known_port *port = known_find_port(facts, landing->port);

	for (size_t i = 0; port != NULL && i < port->record.pads_count; i++) {
		if (strcmp(port->record.pads[i].name, landing->pad) == 0)
			return position_of(&port->record.pads[i]);
	}
	return (struct position){0};
}

static void locate(struct landing_place *place, const struct perch_pad *pad,
	struct position goal)
{
	place->position = position_of(pad);
	place->elevation_m = pad->position->elevation;
	place->distance_m =
		position_is_valid(goal) && position_is_valid(place->position)
			? llround(position_distance(goal, place->position))
			: place->port->distance_m;
}

static bool is_wanted(const struct place_question *question,
	const struct place_port *port, const char *pad)
{
	if (question->only_pad != NULL)
		return strcmp(pad, question->only_pad) == 0;
	return !question->only_booked || port->kind == PLACE_SAME_PORT ||
	       strcmp(pad, question->landing.alternate_pad) == 0;
}

static bool has_withdrawn_lock(const struct pad_search *search, const char *pad)
{
	const struct perch_pad *locked = locked_in_way(
		&search->port->record, pad, &search->question->landing);

	return locked != NULL && locked->lock->withdrawn != 0;
}

/* `goal`: the position of the landing's pad. */
static void add_pad(struct place_port *port, const struct pad_search *search,
	struct position goal)
{
	const char *name = search->port->record.pads[search->pad].name;

	if (!is_wanted(search->question, port, name))
		return;

	struct landing_place *place = &port->pads[port->pad_count++];
	time_ms now = search->question->now;
	struct pad_obstacle present =
		obstacle_on_pad(search, (struct period){now, now + LEAST_MS});

	*place = (struct landing_place){port,
		.kind = kind_of(&search->question->landing, port, name),
		.now = present.status,
		.is_held_up = present.status >= PLACE_OCCUPIED ||
			      has_withdrawn_lock(search, name)};
	SET_TEXT(place->pad, name);
	locate(place, &search->port->record.pads[search->pad], goal);

	find_slot(place, search);
	if (place->status == PLACE_FREE)
		weigh(place, search);
	if (place->now >= PLACE_LOCKED)
		set_remark(place, present.sentence, present.detail);
	set_closure(place, &present, now);
}

void places_find(struct place_list *list, const struct plan_facts *facts)
{
	struct position goal = find_goal(&list->question.landing, facts);

	for (size_t i = 0; i < list->port_count; i++) {
		struct place_port *port = &list->ports[i];
		struct pad_search search = {&list->question,
			known_find_port(facts, port->name), list->arrival};

		for (; search.port != NULL &&
			(size_t)search.pad < search.port->record.pads_count;
			search.pad++)
			add_pad(port, &search, goal);
	}
}
