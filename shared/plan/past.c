/* plan/past.c -- answers that only the history and the flight log have. */
#include "plan/internal.h"

/* True if a take-off began just after this window of a landing. A booking can
 * include the turnaround for a take-off that the next transaction books. */
static bool was_reached(struct plan_draft *draft, const struct half *take_off,
	const struct known_change *window)
{
	const struct known_row *row = take_off->row;
	size_t count = row->change_count;

	(void)need_history(draft, take_off);
	(void)draft_spend(draft, count);
	while (count > (window->cause == PERCH_OP_RESERVE) &&
		row->changes[count - 1].height > window->height)
		count--;
	return count > 0 &&
	       stop_end(&take_off->port->record,
		       row->changes[count - 1].start) == window->end;
}

/* A long window can also have been held for a take-off that is cancelled now,
 * or that comes after an inserted leg. */
static bool was_turnaround(struct plan_draft *draft, const struct half *landing,
	const struct known_change *window, time_ms assumed_ms)
{
	const char *aircraft = landing->row->record.aircraft;

	if (landing->old_neighbour != NULL &&
		was_reached(draft, landing->old_neighbour, window))
		return true;
	if (window->end - window->start <= assumed_ms || aircraft[0] == '\0' ||
		!need_flights(
			draft, PLAN_NEED_LOG, aircraft, landing->old.start))
		return false;

	struct halves all = index_of_aircraft(draft, aircraft);
	for (size_t i = 0; i < all.count; i++) {
		const struct half *other = all.items[i];

		if (other->row != NULL && other->port == landing->port &&
			half_is_take_off(other) &&
			other->old.start > window->start - LOCAL_DAY_MS / 2 &&
			other->old.start < window->end + LOCAL_DAY_MS &&
			strcmp(other->row->record.aircraft, aircraft) == 0 &&
			was_reached(draft, other, window))
			return true;
	}
	return false;
}

static time_ms read_own_length(struct plan_draft *draft,
	const struct half *landing, time_ms assumed_ms)
{
	const struct known_row *row = landing->row;
	const struct half *next = landing->old_neighbour;
	bool has_next = next == NULL || (need_history(draft, next) &&
						next->row->change_count > 0);

	if (!need_history(draft, landing) || row->change_count == 0 ||
		!has_next)
		return row->own_ms;

	for (size_t i = row->change_count; i-- > 0;) {
		const struct known_change *window = &row->changes[i];

		if ((i == 0 || window->cause == PERCH_OP_AMEND ||
			    window->cause == PERCH_OP_EXTEND) &&
			!was_turnaround(draft, landing, window, assumed_ms))
			return window->end - window->start;
	}
	return assumed_ms;
}

time_ms past_own_length(struct plan_draft *draft, const struct half *landing)
{
	const struct half *pair = landing->pair;
	time_ms whole_ms = landing->old.end - landing->old.start,
		own_ms = landing->row->own_ms;
	time_ms assumed_ms =
		pair == NULL
			? whole_ms
			: stop_assumed_length(pair->old.end - pair->old.start,
				  landing->port->record.duration);

	if (own_ms == 0 || own_ms > assumed_ms)
		own_ms = read_own_length(draft, landing, assumed_ms);
	return earlier_of(own_ms, whole_ms);
}

struct plan_slot past_booked_slot(const struct half *half)
{
	const struct known_row *row = half->row;
	bool is_logged =
		row->planned_port != NULL &&
		(row->planned_port != row->port || !half_is_planned(half));
	struct plan_slot slot = {
		.start = is_logged ? row->planned_start : half->old.start,
		.length_ms = half->old.end - half->old.start};

	SET_TEXT(slot.port,
		is_logged ? row->planned_port->record.name : row->record.port);
	SET_TEXT(slot.pad, is_logged ? row->planned_pad : row->record.pad);
	return slot;
}

time_ms past_start_at(
	struct plan_draft *draft, const struct half *half, uint64_t height)
{
	const struct known_row *row = half->row;
	size_t at = 0;

	if (!need_record(draft, half) || row->record.version == 1 ||
		!need_history(draft, half) || row->change_count == 0)
		return half->old.start;
	while (at + 1 < row->change_count &&
		row->changes[at + 1].height < height && draft_spend(draft, 1))
		at++;
	return row->changes[at].start;
}

time_ms past_first_start(struct plan_draft *draft, const struct half *half)
{
	return past_start_at(draft, half, 0);
}

uint64_t past_end_height(struct plan_draft *draft, const struct half *half)
{
	const struct known_row *row = half->row;

	return need_history(draft, half) && row->change_count > 0
		       ? row->changes[row->change_count - 1].height
		       : 0;
}

bool past_is_same_route(const struct half *first, const struct half *other)
{
	if (first->port != other->port || first->movement != other->movement ||
		strcmp(first->aircraft, other->aircraft) != 0)
		return false;
	if (first->pair == NULL || other->pair == NULL)
		return first->pair == other->pair;
	return strcmp(past_booked_slot(first->pair).port,
		       past_booked_slot(other->pair).port) == 0;
}

/* Return the latest start of a dropped flight's successor. An earlier `rebook`
 * has searched from its own time on, which may be as late as now. */
static time_ms last_successor_start(
	const struct plan_draft *draft, const struct half *dropped)
{
	time_ms now = draft->request->action == PLAN_REBOOK ? draft->now : 0;

	return latest_of(dropped->old.start, now) + PLAN_WAIT_MS;
}

/* True if a flight of the same route was booked after another was dropped. */
static bool can_replace(struct plan_draft *draft, const struct half *later,
	const struct half *dropped, bool allows_night)
{
	if (!half_is_dropped(dropped) ||
		later->row->record.height <= dropped->row->record.height)
		return false;

	time_ms start = past_first_start(draft, later),
		by_ms = start - dropped->old.start;
	if (by_ms < 0 || start > last_successor_start(draft, dropped) ||
		(!allows_night &&
			port_is_night(later->port, dropped->old.start, start)))
		return false;

	uint64_t ended = past_end_height(draft, dropped);
	return ended != 0 ? later->row->record.height >= ended : by_ms == 0;
}

/* True if a flight has the aircraft and the ports of another, or was booked so.
 */
static bool had_same_route(struct plan_draft *draft, const struct half *half,
	const struct half *other)
{
	const struct known_row *row = half->row;
	struct half as_booked = *half;

	as_booked.aircraft = other->aircraft;
	if (!past_is_same_route(&as_booked, other) || !need_record(draft, half))
		return false;
	return strcmp(half->aircraft, other->aircraft) == 0 ||
	       (row->record.version > 1 && need_history(draft, half) &&
		       row->change_count > 0 &&
		       strcmp(row->changes[0].aircraft, other->aircraft) == 0);
}

/* True if a half starts in a period, or was booked for it. Nothing limits the
 * number of ended halves, so this asks for none of their histories. */
static bool started_in(
	struct plan_draft *draft, const struct half *half, struct period time)
{
	const struct known_row *row = half->row;

	if (half->old.start >= time.from && half->old.start <= time.until)
		return true;
	return (half_is_live(half) || half->has_asked_history) &&
	       row->record.version != 1 && need_history(draft, half) &&
	       row->change_count > 0 && row->changes[0].start >= time.from &&
	       row->changes[0].start <= time.until;
}

static int by_booking(const void *a, const void *b)
{
	uint64_t one = (*(struct half *const *)a)->row->record.height,
		 other = (*(struct half *const *)b)->row->record.height;

	return one == other ? halves_by_start(a, b) : one < other ? -1 : 1;
}

/* What a flight is to the others of its route. */
struct succession {
	size_t next; /* the position of its successor; 0: none */
	bool is_successor;
};

/* The ledger does not link the two. So each new flight stands for the nearest
 * dropped flight before it that has no successor yet. */
static void link_successors(struct plan_draft *draft,
	const struct halves *peers, struct succession *links, bool allows_night)
{
	struct half *const *items = peers->items;

	for (size_t i = 0; i < peers->count && draft_spend(draft, 3 * i); i++) {
		size_t nearest = i;

		for (size_t k = 0; k < i && !links[i].is_successor; k++) {
			if (links[k].next == 0 &&
				can_replace(draft, items[i], items[k],
					allows_night) &&
				(nearest == i ||
					items[k]->old.start >
						items[nearest]->old.start))
				nearest = k;
		}
		if (nearest == i)
			continue;
		links[nearest].next = i;
		links[i].is_successor = true;
	}
}

struct half *past_successor(
	struct plan_draft *draft, const struct half *dropped)
{
	struct halves peers = {0};
	struct half *last = NULL;
	struct period time = {dropped->old.start - LOCAL_DAY_MS / 2,
		last_successor_start(draft, dropped)};

	if (!need_flights(draft, PLAN_NEED_FLIGHTS, "", time.from))
		return NULL;
	for (size_t i = 0; i < draft->facts->row_count && draft_spend(draft, 1);
		i++) {
		struct half *half = &draft->halves[i];

		if (half->port == dropped->port &&
			half->movement == dropped->movement &&
			started_in(draft, half, time) &&
			had_same_route(draft, half, dropped))
			halves_add(&peers, half);
	}
	halves_sort(&peers, by_booking);

	/* A flight of the same working day is the more likely successor. */
	struct succession *links = calloc(peers.count + 1, sizeof(*links));
	CHECK(links != NULL);
	link_successors(draft, &peers, links, false);
	link_successors(draft, &peers, links, true);

	for (size_t i = 0; i < peers.count; i++) {
		if (peers.items[i] == dropped && links[i].next != 0)
			dropped = last = peers.items[links[i].next];
	}
	free(links);
	free(peers.items);
	return last;
}

static bool is_flown(const struct half *half)
{
	return half->row->record.state == PERCH_RELEASED ||
	       stop_is_vacated(&half->row->record);
}

const struct half *past_last_landing(
	struct plan_draft *draft, const char *aircraft)
{
	struct halves all = index_of_aircraft(draft, aircraft);
	const struct half *last = NULL;

	for (size_t i = 0; i < all.count; i++) {
		const struct half *half = all.items[i];

		if (half->row != NULL && is_flown(half) &&
			half->old.start > draft->now - LOCAL_DAY_MS &&
			(last == NULL || half->old.start > last->old.start) &&
			strcmp(half->aircraft, aircraft) == 0)
			last = half;
	}

	/* A diversion can begin before the window of an early take-off. */
	if (last != NULL && last->movement == PERCH_DEPARTURE)
		last = last->pair;
	return half_is_landing(last) && is_flown(last) ? last : NULL;
}
