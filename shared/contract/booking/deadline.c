/* contract/booking/deadline.c -- when time alone changes a reservation, and
 * heaps of these times.
 *
 * A heap has a reservation's own deadline, as if the ledger had no outages,
 * so an outage changes no entry. There are three heaps, and an outage keeps the
 * order within each (enum deadline_heap). They are leftist heaps (Knuth, TAOCP
 * 5.2.3): every change, also the union of two, takes O(log n) steps at worst.
 *
 * Reservations that change at the same time are in order of their own deadline,
 * then of id. The table's indexes and the shape of a heap differ on a node that
 * started from a snapshot.
 */
#include "contract/booking/deadline.h"

#include <string.h>

#include "base/check.h"
#include "contract/booking/flight.h"
#include "contract/booking/landing.h"
#include "contract/booking/recall.h"
#include "contract/state/port.h"
#include "contract/state/undo.h"

/* How long a reservation is kept after an unused clearance. Perhaps it was
 * used, and the report is late. */
enum { REPORT_MS = 5 * 60 * 1000 };

static time_ms later_of(time_ms a, time_ms b)
{
	return a > b ? a : b;
}

/* Return until when a pad is kept for an aircraft that does not come: to the
 * end of the window if it is in the air, or else for the port's tolerance
 * (no_show). */
static time_ms no_show_deadline(
	const struct state *state, const struct reservation *self)
{
	time_ms no_show = port_no_show(state, self);

	if (no_show == 0 || (self->flags & (FLAG_AIRBORNE | FLAG_SPARED)) != 0)
		return self->end;
	return earlier_of(self->end, self->start + no_show);
}

time_ms reservation_own_deadline(
	const struct state *state, const struct reservation *self)
{
	if ((self->flags & FLAG_UNREPORTED) != 0 &&
		self->state != RESERVATION_CLEARED)
		return later_of(self->end, self->until + OVERDUE_MS);

	switch ((enum reservation_state)self->state) {
	case RESERVATION_HELD:
	case RESERVATION_CLEARED:
		return self->until;
	case RESERVATION_CONFIRMED: /* until: of a clearance that has lapsed */
		return later_of(no_show_deadline(state, self),
			self->until == 0 ? 0 : self->until + REPORT_MS);
	case RESERVATION_OCCUPIED: /* until: it is parked (stay.h) */
		return later_of(self->end, self->until);
	case RESERVATION_CONTINGENT:
		if (landing_is_ended(self))
			return self->end + ENDURANCE_MS;
		if (self->emergency && (self->flags & FLAG_ON_PAD) != 0 &&
			self->until != 0)
			return earlier_of(self->until, self->end);
		if (self->emergency)
			return self->end;
		if (self->unidentified && (self->flags & FLAG_ON_PAD) == 0)
			return self->until + RECALL_MS;
		return (self->flags & (FLAG_AIRBORNE | FLAG_ON_PAD)) == 0
			       ? self->end
			       : INT64_MAX;
	case RESERVATION_WAITLISTED:
		return self->start;
	case RESERVATION_NONE:
	case RESERVATION_OVERSTAY:
	case RESERVATION_RELEASED:
	case RESERVATION_CANCELLED:
	case RESERVATION_EXPIRED:
	case RESERVATION_NO_SHOW:
	case RESERVATION_PREEMPTED:
	case RESERVATION_REVOKED:
		break;
	}
	return INT64_MAX;
}

/* True if the deadline would end the reservation, so that an outage puts it
 * off. */
static bool is_ended_by_time(const struct reservation *self)
{
	return self->state == RESERVATION_HELD ||
	       self->state == RESERVATION_WAITLISTED ||
	       (self->state == RESERVATION_CONFIRMED &&
		       (self->flags & FLAG_AIRBORNE) == 0);
}

time_ms outage_extend(const struct state *state, const struct reservation *self,
	time_ms deadline)
{
	const struct ledger_outage *outage = &state->outage;
	time_ms grace = outage->end + OUTAGE_GRACE_MS;

	return deadline > outage->since && deadline < grace &&
			       is_ended_by_time(self) &&
			       self->height < outage->height
		       ? grace
		       : deadline;
}

time_ms reservation_deadline(
	const struct state *state, const struct reservation *self)
{
	return outage_extend(
		state, self, reservation_own_deadline(state, self));
}

time_ms reservation_hold_until(
	const struct state *state, const struct reservation *self)
{
	return earlier_of(
		self->end, state->time + state->ports[self->port].hold);
}

/* ---- one heap ---- */

enum { RANKS = 256 };

static time_ms time_of(const struct state *state, uint32_t index)
{
	return state->deadlines[index].time_and_rank / RANKS;
}

/* Return the number of entries on the way down to the right. */
static int64_t rank_of(const struct state *state, uint32_t index)
{
	return index == TABLE_NONE
		       ? 0
		       : state->deadlines[index].time_and_rank % RANKS;
}

static bool sooner(const struct state *state, uint32_t a, uint32_t b)
{
	if (time_of(state, a) != time_of(state, b))
		return time_of(state, a) < time_of(state, b);
	return memcmp(&reservation_at(state, a)->id,
		       &reservation_at(state, b)->id, sizeof(struct id)) < 0;
}

static void set_parent(struct state *state, uint32_t index, uint32_t parent)
{
	if (index != TABLE_NONE)
		set_u32(state, &reservation_at(state, index)->heap_parent,
			parent);
}

/* Give an entry two children, the one of lower rank on the right. Returns true
 * if its own rank has changed. */
static bool set_children(
	struct state *state, uint32_t index, uint32_t left, uint32_t right)
{
	struct deadline *self = &state->deadlines[index];
	bool swaps = rank_of(state, left) < rank_of(state, right);
	struct deadline next = {
		.left = swaps ? right : left, .right = swaps ? left : right};
	int64_t before = self->time_and_rank;

	next.time_and_rank =
		time_of(state, index) * RANKS + rank_of(state, next.right) + 1;
	if (memcmp(self, &next, sizeof(next)) != 0) {
		arena_touch(state->arena, self, sizeof(*self));
		*self = next;
	}
	return next.time_and_rank != before;
}

/* Unite two heaps; TABLE_NONE is an empty one. Returns the root, whose parent
 * the caller must set. */
static uint32_t unite(struct state *state, uint32_t a, uint32_t b)
{
	uint32_t
		path[2 * 32]; /* a heap of rank r has 2^r - 1 entries or more */
	size_t count = 0;

	while (a != TABLE_NONE && b != TABLE_NONE) {
		uint32_t *first = sooner(state, a, b) ? &a : &b;

		CHECK(count < sizeof(path) / sizeof(path[0]));
		path[count++] = *first;
		*first = state->deadlines[*first].right;
	}

	uint32_t below = a != TABLE_NONE ? a : b;
	while (count > 0) {
		uint32_t above = path[--count];

		if (state->deadlines[above].right != below)
			set_parent(state, below, above);
		set_children(state, above, state->deadlines[above].left, below);
		below = above;
	}
	return below;
}

/* Charge for changing the entries on some ways down to the right. */
static void charge(struct state *state, size_t ways)
{
	size_t rank_max =
		(size_t)(32 - __builtin_clz(state->reservations.count | 1));

	undo_charge(state,
		ways * (rank_max + 1) *
			(sizeof(struct deadline) + UNDO_TRAILER + UNDO_NUMBER));
}

static void set_root(struct state *state, size_t heap, uint32_t root)
{
	if (state->heaps[heap] == root)
		return;
	set_u32(state, &state->heaps[heap], root);
	set_parent(state, root, root);
}

void deadline_remove(struct state *state, uint32_t index)
{
	const struct deadline *self = &state->deadlines[index];
	uint32_t parent = reservation_at(state, index)->heap_parent;

	if (parent == TABLE_NONE)
		return;

	charge(state, 3);
	uint32_t rest = unite(state, self->left, self->right);
	set_parent(state, index, TABLE_NONE);
	if (parent == index) {
		size_t heap = 0;

		while (state->heaps[heap] != index)
			CHECK(++heap < HEAPS);
		set_root(state, heap, rest);
		return;
	}

	/* The ranks that change rise by one on each step, so they are few. */
	const struct deadline *above = &state->deadlines[parent];
	set_parent(state, rest, parent);
	bool has_changed = set_children(state, parent,
		above->left == index ? above->right : above->left, rest);
	while (has_changed &&
		reservation_at(state, parent)->heap_parent != parent) {
		parent = reservation_at(state, parent)->heap_parent;
		above = &state->deadlines[parent];
		has_changed =
			set_children(state, parent, above->left, above->right);
	}
}

/* ---- all heaps ---- */

static enum deadline_heap heap_of(
	const struct state *state, const struct reservation *self, time_ms at)
{
	const struct ledger_outage *outage = &state->outage;

	if (!is_ended_by_time(self))
		return HEAP_FIXED;
	return outage->height != 0 && self->height >= outage->height &&
			       at < outage->end + OUTAGE_GRACE_MS
		       ? HEAP_YOUNG
		       : HEAP_SPARED;
}

void deadline_renew(struct state *state, uint32_t index)
{
	const struct reservation *self = reservation_at(state, index);
	struct deadline *entry = &state->deadlines[index];
	time_ms at = reservation_own_deadline(state, self);

	deadline_remove(state, index);
	if (at == INT64_MAX)
		return;

	enum deadline_heap heap = heap_of(state, self, at);
	CHECK(at >= 0 && at < INT64_MAX / RANKS);
	charge(state, 1);
	arena_touch(state->arena, entry, sizeof(*entry));
	*entry = (struct deadline){at * RANKS + 1, TABLE_NONE, TABLE_NONE};
	set_root(state, heap, unite(state, state->heaps[heap], index));
}

void deadline_after_outage(struct state *state)
{
	set_root(state, HEAP_SPARED,
		unite(state, state->heaps[HEAP_SPARED],
			state->heaps[HEAP_YOUNG]));
	set_root(state, HEAP_YOUNG, TABLE_NONE);
}

/* Return the reservation that is due first, or TABLE_NONE, and set *due. */
static uint32_t first_of(const struct state *state, time_ms *due)
{
	uint32_t first = TABLE_NONE;

	*due = INT64_MAX;
	for (size_t heap = 0; heap < HEAPS; heap++) {
		uint32_t root = state->heaps[heap];

		if (root == TABLE_NONE)
			continue;
		time_ms at = outage_extend(state, reservation_at(state, root),
			time_of(state, root));
		if (at < *due || (at == *due && sooner(state, root, first))) {
			first = root;
			*due = at;
		}
	}
	return first;
}

uint32_t deadline_first(const struct state *state)
{
	time_ms due;

	return first_of(state, &due);
}

time_ms state_deadline(const struct state *state)
{
	time_ms due;

	(void)first_of(state, &due);
	return due;
}
