/* plan/bounds/internal.h -- a plan under check, as the rules read it.
 *
 * These types share nothing with the planner's draft, so that a bug in the
 * planner does not hide itself from the check.
 */
#ifndef PERCH_PLAN_BOUNDS_INTERNAL_H
#define PERCH_PLAN_BOUNDS_INTERNAL_H

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "gen/contract.h"
#include "plan/bounds.h"

#define NEVER INT64_MAX

/* A reservation before and after the plan. */
struct bounds_leg {
	const struct bounds_row *row;
	const struct plan_window *old; /* the row's */
	const struct bounds_port *port;
	struct bounds_trip *trip;
	struct plan_window last; /* after the plan, or when it is cancelled */
	bool had_slot, has_slot; /* before and after the plan */
	bool is_resized;         /* by an `amend` or an `extend` */
	/* The last step that replaces its price: `amend` or `cancel`. */
	const struct bounds_step *repriced;
};

/* A booked flight, with the take-off first, or a single slot. */
struct bounds_trip {
	struct bounds_leg *legs[2];
	size_t count;
	bool is_model;    /* selected, and not just as a part of a series */
	bool is_selected; /* by the request */
	bool is_own;      /* the request may change it */
	bool is_in_day;   /* scratch of select.c */
	bool is_moved, is_reassigned, is_cancelled; /* by any step */
};

/* A decoded operation. */
struct bounds_step {
	size_t tx;
	unsigned kind;
	struct bounds_leg *leg; /* NULL for `reserve` */
	/* The fields that the operation has. `id` is that of `leg`. */
	struct plan_window window;
	struct perch_id second; /* of `join` */
	struct bounds_rate limit, alternate_limit;
	struct op_reserve reserve;
};

/* A flight or single slot that a transaction reserves. */
struct bounds_booking {
	const struct bounds_step *halves[2];
	size_t count; /* above 2, it fulfils no wish */
};

/* A flight that may be booked. The texts are borrowed, and never NULL. */
struct bounds_wish {
	const char *aircraft, *alternate_port, *alternate_pad;
	struct wish_half {
		const char *port, *pad; /* an empty pad: any */
		time_ms start, length_ms;
	} halves[2];
	size_t count;
	unsigned tier;
	/* It copies a flight that may have got other times, or another
	 * destination and alternate. Only the planner has the booked ones. */
	bool is_vague, is_diverted;
};

struct bounds {
	const struct bounds_input *input;
	const struct plan_request *request;
	/* Unless this is BOUNDS_KEPT, the steps are incomplete. */
	enum bounds_verdict decoded;

	struct bounds_step *steps;
	struct bounds_booking *bookings;
	struct bounds_row *unlisted; /* see add_unlisted */
	struct bounds_leg *legs;     /* those of input->rows come first */
	struct bounds_leg **by_id;   /* those of input->rows */
	struct bounds_trip *trips;
	struct bounds_trip **by_start;
	struct bounds_wish *wishes;
	size_t step_count, booking_count, leg_count, trip_count, wish_count;
};

/* Go through an array of `count` items. */
#define EACH(item, array, count)                                               \
	for (auto item = (array); item < (array) + (count); item++)
#define EACH_STEP(step, self) EACH (step, (self)->steps, (self)->step_count)

/* Return zeroed memory, which is never NULL. */
static inline void *new_array(size_t count, size_t size)
{
	void *array = calloc(count + 1, size);

	CHECK(array != NULL);
	return array;
}

static inline bool is_same(const char *a, const char *b)
{
	return strcmp(a, b) == 0;
}

static inline bool is_same_id(
	const struct perch_id *a, const struct perch_id *b)
{
	return memcmp(a, b, sizeof(*a)) == 0;
}

static inline time_ms length_of(const struct plan_window *window)
{
	return window->end - window->start;
}

static inline const struct plan_window *first_of(const struct bounds_trip *trip)
{
	return trip->legs[0]->old;
}

static inline const struct bounds_leg *last_of(const struct bounds_trip *trip)
{
	return trip->legs[trip->count - 1];
}

static inline bool is_live(const struct bounds_row *row)
{
	return row->state < PERCH_RELEASED;
}

/* True if no aircraft has used a reservation, or been cleared to. */
static inline bool is_unused(const struct bounds_row *row)
{
	return row->state <= PERCH_CONFIRMED ||
	       (row->state >= PERCH_CANCELLED && row->state != PERCH_NO_SHOW);
}

static inline bool is_on_pad(const struct bounds_row *row)
{
	return row->is_on_pad || row->state == PERCH_OCCUPIED ||
	       row->state == PERCH_OVERSTAY;
}

static inline bool is_resize(const struct bounds_step *step)
{
	return step->kind == PERCH_OP_AMEND || step->kind == PERCH_OP_EXTEND;
}

/* ---- select.c ---- */

/* Return the leg with this id, or NULL. */
struct bounds_leg *bounds_find_leg(
	const struct bounds *self, const struct perch_id *id);
/* Return the flight of which `id` is a half, even a missing half; or NULL. */
struct bounds_trip *bounds_find_trip(
	const struct bounds *self, const struct perch_id *id);

/* Mark the selected and the own flights, and list the wishes. */
void bounds_select(struct bounds *self);
bool bounds_may_be_diverted(const struct bounds_trip *trip);
/* True if two flights can have been booked for the same aircraft and ports. */
bool bounds_is_same_line(
	const struct bounds_trip *a, const struct bounds_trip *b);
/* Count to the nearest day, because a delay can cross midnight. */
int64_t bounds_days_between(
	const struct bounds_trip *model, const struct bounds_trip *copy);
/* True if a flight can be the corrected form of a booked flight. It keeps two
 * of these: the aircraft, the port of departure, the time. */
bool bounds_resembles(const struct bounds_trip *booked, const char *aircraft,
	const char *port, time_ms start);

/* ---- matching.c ---- */

/* Each new flight, and each flight that an import corrects, uses up a wish. */
bool bounds_books_only_wishes(const struct bounds *self);
/* A series has on each day at most one copy of each selected flight. */
bool bounds_keeps_to_series(const struct bounds *self);
/* The server can drop a transaction. So a split flight is joined, and a
 * cancelled flight replaced, in the same transaction. */
bool bounds_leaves_whole_flights(const struct bounds *self);

/* ---- stops.c ---- */

/* True for a landing whose turnaround the request may change. */
bool bounds_is_stop(const struct bounds *self, const struct bounds_leg *leg);
/* True if, after the plan, the aircraft's next window is a take-off from the
 * landing's pad, and begins after the landing's end. */
bool bounds_is_held(
	const struct bounds *self, const struct plan_window *landing);
/* A window keeps its length, unless it is a turnaround, or the request has a
 * length. */
enum bounds_verdict bounds_check_lengths(const struct bounds *self);

#endif
