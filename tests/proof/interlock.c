/* tests/proof/interlock.c -- the claims about core/interlock.c that CBMC
 * proves.
 *
 * The proof is an induction. Each function prove_* takes any state that is well
 * formed, makes one call with any arguments, and asserts the claims. The state
 * is well formed again, so the claims hold after any sequence of calls.
 * prove.py runs each of them, and states the bounds.
 */
#include <perch/records.h>

#undef PERCH_PADS_MAX
#undef PERCH_NAME_MAX
#define PERCH_PADS_MAX PROOF_PADS
#define PERCH_NAME_MAX 1

/* The interlock reads neither of these large members, so they get no bytes. */
#define refusal refusal[0]
#define weather weather[0]
#include "port/core/interlock.h"
#undef refusal
#undef weather

#include <string.h>

#include "base/check.h"

/* CBMC lets these functions return any value. */
struct interlock nondet_interlock(void);
struct pad_state nondet_pad_state(void);
struct movement nondet_movement(void);
size_t nondet_size(void);
time_ms nondet_time(void);
char nondet_letter(void);

#define ASSUME __CPROVER_assume
#define CLAIM __CPROVER_assert

/* CBMC's own forms of these functions treat the whole state as bytes, which
 * takes many minutes. The interlock copies only names, and clears structs. */
static int compare_names(const char *a, const char *b)
{
	CLAIM(a[1] == '\0' && b[1] == '\0', "a name is terminated");
	return a[0] - b[0];
}

#define strcmp compare_names
#define memcpy(to, from, size)                                                 \
	do {                                                                   \
		CLAIM((size) <= sizeof(to), "a name fits");                    \
		for (size_t at = 0; at < sizeof(to) && at < (size); at++)      \
			(to)[at] = (from)[at];                                 \
	} while (0)
#define memset(to, byte, size)                                                 \
	do {                                                                   \
		CLAIM((byte) == 0 && (size) == sizeof(*(to)), "it clears");    \
		*(to) = (__typeof__(*(to))){0};                                \
	} while (0)

/* The real code, or a copy with a planted fault, with the bounds above. */
#include PROOF_INTERLOCK
#undef memcpy
#undef memset
#include "port/pad.c"

void check_failed(const char *what, const char *file, int line)
{
	CLAIM(false, "no CHECK fails");
	ASSUME(false);
}

static struct interlock before, after;

/* ---- the words of the claims, which share no code with the interlock ---- */

/* Any time within 140,000 years of 1970. No time depends on an earlier one. */
static bool is_time(time_ms time)
{
	return time > -(INT64_C(1) << 52) && time < INT64_C(1) << 52;
}

static bool is_state(const struct pad_state *state)
{
	return (unsigned)state->is <= PAD_OCCUPIED &&
	       is_time(state->measured) && state->aircraft[1] == '\0' &&
	       state->departed[1] == '\0' && state->overhead[1] == '\0';
}

static bool is_movement(const struct movement *movement)
{
	return movement->aircraft[0] != '\0' && movement->aircraft[1] == '\0' &&
	       is_time(movement->until);
}

static bool same_place(
	const struct interlock_order *a, const struct interlock_order *b)
{
	return a->pad[0] == b->pad[0] &&
	       !a->movement.is_arrival == !b->movement.is_arrival;
}

static bool is_well_formed(const struct interlock *s)
{
	bool good = s->pad_count <= PERCH_PADS_MAX &&
		    s->record.count <= INTERLOCK_ORDERS_MAX &&
		    is_time(s->proved_time);

	for (size_t i = 0; i < PERCH_PADS_MAX; i++) {
		const struct interlock_pad *pad = &s->pads[i];

		good &= is_state(&pad->state) && pad->name[1] == '\0' &&
			pad->group[1] == '\0';
		good &= i >= s->pad_count || pad->name[0] != '\0';
		for (size_t j = 0; j < i; j++)
			good &= i >= s->pad_count ||
				s->pads[j].name[0] != pad->name[0];
	}

	for (size_t i = 0; i < INTERLOCK_ORDERS_MAX; i++) {
		const struct interlock_order *order = &s->record.orders[i];
		bool fits = order->pad[1] == '\0' &&
			    is_movement(&order->movement) &&
			    is_time(order->counted_at) &&
			    is_time(order->gone_around);

		for (size_t j = 0; j < i; j++)
			fits &= !same_place(order, &s->record.orders[j]);
		good &= i >= s->record.count || fits;
	}
	return good;
}

enum { NO_GROUP = 1000 }; /* the port does not have the pad */

static int group_at(const struct interlock *s, const char *pad)
{
	int group = NO_GROUP;

	for (size_t i = 0; i < PERCH_PADS_MAX; i++) {
		if (i < s->pad_count && s->pads[i].name[0] == pad[0])
			group = s->pads[i].group[0];
	}
	return group;
}

/* True if each pad group has open orders for one aircraft at most. */
static bool is_exclusive(const struct interlock *s)
{
	const struct interlock_order *orders = s->record.orders;
	bool good = true;

	for (size_t i = 0; i < INTERLOCK_ORDERS_MAX; i++) {
		int group = group_at(s, orders[i].pad);

		for (size_t j = 0; j < i; j++)
			good &= i >= s->record.count || group == NO_GROUP ||
				group != group_at(s, orders[j].pad) ||
				orders[i].movement.aircraft[0] ==
					orders[j].movement.aircraft[0];
	}
	return good;
}

/* True if the state has an order for the same aircraft, pad and direction. */
static bool has(const struct interlock *s, const struct interlock_order *order,
	struct interlock_order *out)
{
	bool is_found = false;

	for (size_t i = 0; i < INTERLOCK_ORDERS_MAX; i++) {
		const struct interlock_order *other = &s->record.orders[i];

		if (i < s->record.count && same_place(order, other) &&
			order->movement.aircraft[0] ==
				other->movement.aircraft[0]) {
			*out = *other;
			is_found = true;
		}
	}
	return is_found;
}

static bool shows(
	const struct pad_state *state, const struct movement *movement)
{
	return state->is == PAD_OCCUPIED &&
	       state->aircraft[0] == movement->aircraft[0];
}

static bool shows_start(
	const struct pad_state *state, const struct movement *movement)
{
	return movement->is_arrival
		       ? state->is != PAD_UNKNOWN && !shows(state, movement)
		       : shows(state, movement);
}

static bool shows_take_off(
	const struct pad_state *state, const struct movement *movement)
{
	return state->is == PAD_UNKNOWN
		       ? state->departed[0] == movement->aircraft[0]
		       : state->is == PAD_EMPTY && state->by_air;
}

static bool shows_end(
	const struct pad_state *state, const struct movement *movement)
{
	if (movement->is_arrival)
		return shows(state, movement) && !state->is_unidentified;
	return shows_take_off(state, movement);
}

/* ---- the parts of each step ---- */

static void begin(void)
{
	before = nondet_interlock();
	/* CBMC would put any byte into a bool that the interlock compares. */
	for (size_t i = 0; i < INTERLOCK_ORDERS_MAX; i++)
		before.record.orders[i].movement.is_arrival =
			nondet_size() == 0;
	ASSUME(is_well_formed(&before));
	after = before;
}

/* CBMC is much faster with a constant index, so some steps try each in turn. */
static void begin_at(size_t pad)
{
	begin();
	ASSUME(pad < before.pad_count);
}

static void set_count(size_t count)
{
	ASSUME(before.record.count == count);
	before.record.count = after.record.count = count;
}

static struct interlock_pad any_pad(void)
{
	size_t pad = nondet_size();

	ASSUME(pad < before.pad_count);
	return before.pads[pad];
}

static void for_each_pad(void (*step)(size_t pad))
{
	for (size_t pad = 0; pad < PERCH_PADS_MAX; pad++)
		step(pad);
}

static time_ms any_time(void)
{
	time_ms time = nondet_time();

	ASSUME(is_time(time));
	return time;
}

/* A claim about this order is one about all orders of the state. */
static bool pick_order(const struct interlock *s, struct interlock_order *out)
{
	size_t index = nondet_size();

	ASSUME(index < INTERLOCK_ORDERS_MAX);
	*out = s->record.orders[index];
	return index < s->record.count;
}

static void claim_induction(void)
{
	CLAIM(is_well_formed(&after), "the state stays well formed");
	CLAIM(!is_exclusive(&before) || is_exclusive(&after),
		"a group has orders for one aircraft at most");
	CLAIM(after.proved_time == before.proved_time,
		"only interlock_prove_time changes the proved time");
}

static void claim_none_superseded(void)
{
	struct interlock_order old, new;

	if (pick_order(&after, &new) && new.is_superseded)
		CLAIM(has(&before, &new, &old) && old.is_superseded,
			"only a given order supersedes another");
}

static bool same_order(
	const struct interlock_order *a, const struct interlock_order *b)
{
	return a->movement.until == b->movement.until &&
	       !a->was_ready == !b->was_ready &&
	       !a->is_called_off == !b->is_called_off &&
	       a->gone_around == b->gone_around;
}

static void claim_same_orders(void)
{
	struct interlock_order old, new;

	CLAIM(after.record.count == before.record.count, "no order is added");
	if (pick_order(&before, &old))
		CLAIM(has(&after, &old, &new) && same_order(&old, &new),
			"each order stays as it is");
}

/* ---- the steps ---- */

void prove_start(void)
{
	static const struct interlock_record none;

	interlock_start(&after, &none);
	CLAIM(is_well_formed(&after) && after.record.count == 0,
		"the first state is well formed, and has no order");
}

/* The claims on a granted order do not assume that the groups were exclusive.
 * So they also hold after two groups were merged. */
static void step_order(size_t pad)
{
	struct interlock_order given = {.movement = nondet_movement()}, old,
			       new;
	const struct movement *movement = &given.movement;
	time_ms now = any_time();
	bool is_new = false;

	begin_at(pad);
	const struct interlock_pad *p = &before.pads[pad];
	struct interlock_pad other = any_pad();
	ASSUME(is_movement(movement));
	given.pad[0] = p->name[0];
	given.movement.is_arrival = nondet_size() == 0;

	bool is_given = interlock_order(&after, pad, movement, now, &is_new);
	claim_induction();
	if (!is_given || !is_new)
		claim_same_orders(); /* else the caller saves the record */
	if (!is_given) {
		claim_none_superseded();
		return;
	}

	CLAIM(has(&after, &given, &new) &&
			new.movement.until >= movement->until &&
			!new.is_called_off,
		"a given order is open until its end");
	CLAIM(!movement->is_arrival || !new.is_superseded,
		"the newest order to land is not superseded");
	CLAIM(!is_new || (new.gone_around == 0 &&
				 (!new.was_ready ||
					 shows_start(&p->state, movement))),
		"a new order begins without evidence of its end");
	CLAIM(!movement->is_arrival ||
			(now - p->state.measured <= INTERLOCK_FRESH_MS &&
				(p->state.is == PAD_EMPTY ||
					shows(&p->state, movement))),
		"a landing needs a fresh measurement without another aircraft");
	CLAIM(other.group[0] != p->group[0] ||
			other.state.overhead[0] == '\0' ||
			other.state.overhead[0] == movement->aircraft[0],
		"no order while another aircraft is above the group");

	if (!pick_order(&before, &old))
		return;
	int group = group_at(&before, old.pad);
	CLAIM(old.movement.aircraft[0] == movement->aircraft[0] ||
			(group != NO_GROUP && group != p->group[0]),
		"no order is given or renewed beside another aircraft's");
	CLAIM(has(&after, &old, &new) &&
			(same_place(&old, &given)
					? old.is_called_off ||
						  new.movement.until >=
							  old.movement.until
					: same_order(&old, &new)),
		"an order ends or shortens no other");
	CLAIM(old.is_superseded || !new.is_superseded ||
			(old.pad[0] == p->name[0] && !movement->is_arrival &&
				shows(&p->state, &old.movement)),
		"only a take-off from its pad supersedes an aircraft's "
		"landing");
}

void prove_order(void)
{
	for_each_pad(step_order);
}

static bool may_end(
	const struct interlock_order *order, const struct pad_state *state)
{
	const struct movement *movement = &order->movement;
	time_ms end = movement->until + INTERLOCK_SETTLE_MS;

	if (order->was_ready && shows_end(state, movement))
		return true;
	if (order->is_superseded && shows_take_off(state, movement))
		return true;
	if (state->is == PAD_UNKNOWN ||
		(!movement->is_arrival && state->may_leave))
		return false;
	if (movement->is_arrival && order->is_called_off)
		return true;
	return state->measured >= end &&
	       (before.proved_time == 0 || before.proved_time >= end);
}

static void step_measured(size_t pad)
{
	struct pad_state state = nondet_pad_state();
	struct interlock_order old, new;

	begin_at(pad);
	set_count(PROOF_ORDERS);
	ASSUME(is_state(&state));

	(void)interlock_measured(&after, pad, &state);
	claim_induction();
	claim_none_superseded();
	if (pick_order(&after, &new))
		CLAIM(has(&before, &new, &old), "a measurement adds no order");
	if (!pick_order(&before, &old))
		return;

	bool is_own = old.pad[0] == before.pads[pad].name[0];
	if (!has(&after, &old, &new)) {
		CLAIM(is_own && may_end(&old, &state),
			"an order ends only as done, called off, or expired "
			"by both times");
		return;
	}
	CLAIM(new.movement.until == old.movement.until &&
			!new.is_called_off == !old.is_called_off,
		"a measurement shortens no order");
	CLAIM(old.was_ready || !new.was_ready ||
			(is_own && shows_start(&state, &old.movement)),
		"only its own pad shows the start of a movement");
	CLAIM(new.gone_around == old.gone_around ||
			(is_own && state.is != PAD_UNKNOWN &&
				state.broken_off != old.broken_off),
		"only its own pad shows a go-around");
}

/* prove.py runs this for each number of open orders. */
void prove_measured(void)
{
	for_each_pad(step_measured);
}

static void step_aborted(size_t pad)
{
	struct interlock_order old, new;
	time_ms now = any_time();

	begin_at(pad);

	interlock_aborted(&after, pad, now);
	claim_induction();
	claim_none_superseded();
	CLAIM(after.record.count == before.record.count, "no order is added");
	if (!pick_order(&before, &old))
		return;

	if (old.pad[0] == before.pads[pad].name[0] && old.gone_around != 0 &&
		now >= old.gone_around &&
		now - old.gone_around <= INTERLOCK_FRESH_MS)
		old.is_called_off = true;
	CLAIM(has(&after, &old, &new) && same_order(&old, &new),
		"an abort calls off only a go-around that was just measured");
}

void prove_aborted(void)
{
	for_each_pad(step_aborted);
}

void prove_time(void)
{
	time_ms time = any_time();

	begin();
	interlock_prove_time(&after, time);
	CLAIM(after.proved_time == (time > 0 ? time : 1),
		"the proved time is set, and never unset");

	before.proved_time = after.proved_time;
	claim_induction();
	claim_same_orders();
}

/* The next process reads the record, and gets the same pads. */
void prove_restart(void)
{
	struct interlock_order old, new;

	begin();
	interlock_start(&after, &before.record);
	for (size_t i = 0; i < PERCH_PADS_MAX && i < before.pad_count; i++)
		interlock_add_pad(
			&after, before.pads[i].name, before.pads[i].group);

	before.proved_time = 0; /* until the caller proves it again */
	claim_induction();
	claim_none_superseded();
	CLAIM(after.record.count == before.record.count, "no order is added");
	if (!pick_order(&before, &old))
		return;

	old.is_called_off = false;
	old.gone_around = 0;
	CLAIM(has(&after, &old, &new) && same_order(&old, &new),
		"a restart keeps each order, and forgets a go-around");
}

/* The pad's orders from before a restart can meet others in its group. */
void prove_add_pad(void)
{
	char name[] = {nondet_letter(), '\0'},
	     group[] = {nondet_letter(), '\0'};
	bool has_orders = false;

	begin();
	ASSUME(before.pad_count < PERCH_PADS_MAX && name[0] != '\0' &&
		group_at(&before, name) == NO_GROUP);
	for (size_t i = 0; i < INTERLOCK_ORDERS_MAX; i++)
		has_orders |= i < before.record.count &&
			      before.record.orders[i].pad[0] == name[0];

	interlock_add_pad(&after, name, group);
	CLAIM(is_well_formed(&after), "the state stays well formed");
	CLAIM(group_at(&after, name) == group[0], "the pad has its group");
	claim_same_orders();
	if (!has_orders)
		claim_induction();
}

/* Orders that were given can meet in one group. prove_order shows that none of
 * them is renewed then, and that no other is given. */
static void step_regroup(size_t pad)
{
	char group[] = {nondet_letter(), '\0'};

	begin_at(pad);
	struct interlock_pad other = any_pad();

	interlock_regroup(&after, pad, group);
	CLAIM(is_well_formed(&after) && after.proved_time == before.proved_time,
		"the state stays well formed");
	CLAIM(group_at(&after, other.name) ==
			(other.name[0] == before.pads[pad].name[0]
					? group[0]
					: other.group[0]),
		"only this pad gets the group");
	claim_same_orders();
}

void prove_regroup(void)
{
	for_each_pad(step_regroup);
}

/* A person has seen that nothing moves on the pad. */
static void step_remove(size_t count)
{
	char pad[] = {nondet_letter(), '\0'};
	struct interlock_order old, new;

	begin();
	set_count(count);
	(void)interlock_remove_orders(&after, pad);
	claim_induction();
	if (pick_order(&before, &old) && old.pad[0] != pad[0])
		CLAIM(has(&after, &old, &new) && same_order(&old, &new),
			"the orders of other pads stay");
}

void prove_remove(void)
{
	for (size_t count = 0; count <= INTERLOCK_ORDERS_MAX; count++)
		step_remove(count);
}
