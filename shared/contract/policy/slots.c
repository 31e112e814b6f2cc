/* contract/policy/slots.c -- finds the next free windows, for a refused
 * wallet.
 *
 * The wallet can reserve each of these windows without a change: buffers,
 * closure, lead time, horizon, the port's rules and the aircraft's other legs
 * are respected. Windows on the same pad leave room for each other. The search
 * visits a bounded number of reservations, so a full pad costs no more than a
 * free one.
 */
#include "contract/policy/slots.h"

#include <string.h>

#include "contract/policy/check.h"
#include "contract/policy/fields.h"
#include "contract/rule_changes.h"
#include "contract/state/pad.h"
#include "contract/state/port.h"
#include "contract/state/timetable.h"

enum {
	SEARCH_MAX = 256, /* reservations that the search passes on one pad */
	LEG_WORK =
		2, /* comparing a window with a reservation of the aircraft */
	/* Work for the port's rules and the aircraft's legs. The pads of a
	 * search have equal shares of it. The other half is for what the
	 * transaction changes. */
	RULES_WORK_MAX = TX_WORK_MAX / 2,
};

/* The search for free windows on one pad, along its group's reservations. */
struct walk {
	bool over;
	struct group_reader reader;
	uint32_t visited;
	size_t work, work_max;
	time_ms at; /* start of the next window to try */
};

/* Move walk->at past every reservation that leaves no room for the window. */
static void walk_group(const struct state *state, const struct port *port,
	time_ms duration, struct walk *walk)
{
	time_ms gap = port->before + port->after;
	const struct group_entry *next;

	while ((next = group_peek(state, &walk->reader)) != NULL &&
		next->start < walk->at + duration + gap) {
		time_ms end = reservation_at(state, next->index)->end;

		if (end + gap > walk->at)
			walk->at = end + gap;
		group_skip(&walk->reader);
		if (++walk->visited == SEARCH_MAX) {
			walk->over = true;
			return;
		}
	}
}

static void walk_to_free(const struct state *state, const struct port *port,
	const struct pad *pad, time_ms duration, struct walk *walk)
{
	walk_group(state, port, duration, walk);
	for (size_t i = 0; i < CLOSURES_MAX && !walk->over; i++) {
		time_ms end =
			pad_closed_until(pad, walk->at, walk->at + duration);
		if (end == 0)
			break;
		walk->at = end;
		walk_group(state, port, duration, walk);
	}
	if (walk->at + duration - state->time > HORIZON_MS)
		walk->over = true;
}

/* Let the walk go on at a time. */
static void walk_from(const struct policy_check *check, uint8_t pad, time_ms at,
	struct walk *walk)
{
	const struct port *port = check->port;
	const struct group *group = &port->groups[port->pads[pad].group];

	walk->at = at;
	walk->reader = (struct group_reader){
		.group = group,
		.place = group_search_start(
			check->state, group, at, port->before + port->after),
	};
}

/* True if the port has hours or a rule that decide about windows. */
static bool has_rules(const struct port *port)
{
	const struct port_clause *rule;

	for (size_t i = 0; port->has_policy &&
			   (rule = policy_decider(port->policy, i)) != NULL;
		i++) {
		if ((rule->expression.fields & FIELDS_WEATHER) == 0)
			return true;
	}
	return false;
}

/* Move the walk to the next free window that the port's rules permit. */
static void walk_to_permitted(
	struct policy_check *check, uint8_t pad, struct walk *walk)
{
	const struct state *state = check->state;
	const struct port *port = check->port;
	const struct window *window = &check->request.window;
	time_ms duration = window->end - window->start;

	walk_to_free(state, port, &port->pads[pad], duration, walk);
	while (!walk->over && has_rules(port)) {
		policy_check_move(check, pad, walk->at);
		size_t before = check->work;
		time_ms next = walk->work >= walk->work_max
				       ? INT64_MAX
				       : policy_check_next_start(check);
		walk->work += check->work - before;

		if (next == walk->at)
			return;
		walk->over = next - state->time > HORIZON_MS;
		if (walk->over)
			return;

		walk_from(check, pad, next, walk);
		walk_to_free(state, port, &port->pads[pad], duration, walk);
	}
}

/* The windows that a search finds, one after the other. */
struct slot_search {
	struct policy_check check;
	struct itinerary_leg leg; /* at the wanted start */
	size_t legs_work;         /* cost of one pass along the legs */
	time_ms wanted;
	struct walk walks[PADS_MAX];
	uint8_t last; /* pad of the last window, or PAD_ANY */
};

/* Return the earliest start from `start` on that no leg in its way excludes, or
 * INT64_MAX. A later take-off moves its landing with it. A later landing keeps
 * its take-off, so it cannot pass another leg. */
static time_ms after_legs(const struct slot_search *search, time_ms start)
{
	struct itinerary_leg leg = search->leg;
	bool is_landing = leg.is_flight &&
			  search->check.request.movement == MOVEMENT_ARRIVAL;

	leg.until += start - search->wanted;
	if (!is_landing)
		leg.from = start;

	time_ms busy = itinerary_busy_until(search->check.state, &leg);
	return busy == 0 ? start : is_landing ? INT64_MAX : busy;
}

/* Move a pad's walk to the next window that can be offered. */
static void walk_next(struct slot_search *search, uint8_t pad)
{
	struct walk *walk = &search->walks[pad];

	walk_to_permitted(&search->check, pad, walk);
	while (!walk->over && search->legs_work > 0) {
		walk->over = walk->work >= walk->work_max;
		if (walk->over)
			return;
		walk->work += search->legs_work;
		search->check.work += search->legs_work;

		time_ms next = after_legs(search, walk->at);
		if (next == walk->at)
			return;
		walk->over = next == INT64_MAX;
		if (walk->over)
			return;
		walk_from(&search->check, pad, next, walk);
		walk_to_permitted(&search->check, pad, walk);
	}
}

static void walk_begin(struct slot_search *search, uint8_t pad)
{
	const struct policy_check *check = &search->check;
	time_ms soonest = check->state->time + check->port->lead;

	walk_from(check, pad,
		search->wanted > soonest ? search->wanted : soonest,
		&search->walks[pad]);
	walk_next(search, pad);
}

/* Return the leg that a free slot must fit between the aircraft's others. */
static struct itinerary_leg leg_to_fit(
	const struct state *state, const struct booking_request *request)
{
	if (!rule_active(state, RULE_ONE_LEG_AT_A_TIME))
		return (struct itinerary_leg){0};
	return booking_request_leg(state, request);
}

static void search_begin(struct slot_search *search, const struct state *state,
	const struct booking_request *request, bool on_any_pad, size_t work_max)
{
	const struct window *window = &request->window;
	const struct port *port = &state->ports[window->port];

	policy_check_begin(&search->check, state, request);
	search->last = PAD_ANY;
	search->wanted = window->start;
	search->leg = leg_to_fit(state, request);
	search->legs_work = 0;
	for (uint32_t at = aircraft_first(state, search->leg.aircraft);
		at != TABLE_NONE; at = reservation_at(state, at)->aircraft_next)
		search->legs_work += LEG_WORK;

	for (uint8_t i = 0; i < port->pad_count; i++) {
		search->walks[i] = (struct walk){
			.over = !port->pads[i].open ||
				(!on_any_pad && i != window->pad),
			.work_max =
				work_max / (on_any_pad ? port->pad_count : 1u),
		};
		if (!search->walks[i].over)
			walk_begin(search, i);
	}
}

static bool search_next(struct slot_search *search, struct slot *out)
{
	const struct port *port = search->check.port;
	const struct window *window = &search->check.request.window;
	time_ms duration = window->end - window->start;
	struct walk *walks = search->walks;
	uint8_t best = PAD_ANY;

	if (search->last != PAD_ANY) {
		walks[search->last].at += duration + port->before + port->after;
		walk_next(search, search->last);
	}

	for (uint8_t i = 0; i < port->pad_count; i++) {
		if (!walks[i].over &&
			(best == PAD_ANY || walks[i].at < walks[best].at))
			best = i;
	}

	search->last = best;
	if (best != PAD_ANY)
		*out = (struct slot){name_view(&port->pads[best].name),
			(uint64_t)walks[best].at,
			(uint64_t)(walks[best].at + duration)};
	return best != PAD_ANY;
}

size_t slots_find(struct state *state, const struct booking_request *request,
	bool on_any_pad, struct slot out[FREE_SLOTS_MAX])
{
	struct slot_search search;
	size_t count = 0;
	/* An emergency can have a longer window than anybody can reserve. */
	time_ms duration = request->window.end - request->window.start;
	if (duration < WINDOW_MS_MIN || duration > WINDOW_MS_MAX)
		return 0;
	search_begin(&search, state, request, on_any_pad,
		state->rules_work < RULES_WORK_MAX
			? RULES_WORK_MAX - state->rules_work
			: 0);
	while (count < FREE_SLOTS_MAX && search_next(&search, &out[count]))
		count++;
	state->rules_work += search.check.work;
	return count;
}

size_t contract_free_slots(const struct state *state, size_t port,
	struct view pad, time_ms start, time_ms duration,
	struct free_slot *slots, size_t slots_max)
{
	struct view name = name_view(&port_ranked(state, (uint32_t)port)->name);
	struct booking_request anybody = {
		.window.port = port_number(state, port),
		.party = TABLE_NONE,
		.self = TABLE_NONE,
	};
	struct slot_search search;
	struct slot slot;
	size_t count = 0;
	if (duration < WINDOW_MS_MIN || duration > WINDOW_MS_MAX ||
		(pad.size > 0 && window_find_pad(state, name, pad,
					 &anybody.window) != REFUSAL_GRANTED))
		return 0;

	anybody.window.start = start;
	anybody.window.end = start + duration;
	search_begin(
		&search, state, &anybody, pad.size == 0, RULES_WORK_MAX / 4);

	for (; count < slots_max && search_next(&search, &slot); count++) {
		memcpy(slots[count].pad, slot.pad.data, slot.pad.size);
		slots[count].pad[slot.pad.size] = '\0';
		slots[count].start = (time_ms)slot.start;
		slots[count].end = (time_ms)slot.end;
	}
	return count;
}
