/* tests/unit/port/interlock.c -- one movement at a time in a pad group.
 *
 * The test tries every sequence of up to seven events. There are two aircraft,
 * two pads with their devices, and a controller that orders anything and may be
 * killed at any moment.
 */
/* test: ci arm64 optimised */
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "port/core/interlock.h"

enum {
	PADS = 2,
	CRAFT = 2,
	STEPS = 7,
	TICK_MS = INTERLOCK_SETTLE_MS / 2,
	ORDER_MS = TICK_MS + 1000,
	SEEN_MAX = 1 << 21,
	LONG_AGO_MS = 4 * INTERLOCK_SETTLE_MS,
};

#define BEGIN INT64_C(1800000000000)

static const char *const pad_names[PADS] = {"A", "B"};
static const char *const craft_names[CRAFT] = {"JA01", "JA02"};

/* ---- the simulated world, without pointers so that it can be copied ---- */

enum { IN_AIR = -1, HANGAR = -2 }; /* places that are not a pad's number */
enum moves { STANDS, LANDS, STARTS };

struct craft {
	int place;
	enum moves moves;
	int to;        /* pad on which the aircraft lands */
	time_ms begun; /* start of the movement, or of a go-around */
};

/* A pad's device permits one movement, which must begin before `until`. */
struct device {
	int cleared; /* index of the cleared aircraft; -1: none */
	bool is_arrival, by_air;
	time_ms until;
	uint32_t broken_off;
};

struct world {
	time_ms now;
	bool is_silent; /* the devices measure nothing */
	struct craft craft[CRAFT];
	struct device devices[PADS];
	struct interlock interlock;
	struct interlock_record disk;
};

static int aircraft_on(const struct world *world, int pad)
{
	for (int i = 0; i < CRAFT; i++) {
		if (world->craft[i].place == pad)
			return i;
	}
	return -1;
}

static bool may_begin(const struct world *world, int craft, int pad)
{
	const struct device *device = &world->devices[pad];

	return world->craft[craft].moves == STANDS &&
	       world->now != world->craft[craft].begun &&
	       device->cleared == craft && world->now < device->until &&
	       world->craft[craft].place == (device->is_arrival ? IN_AIR : pad);
}

/* True if the aircraft moves, or can begin to move without another order. */
static bool is_engaged(const struct world *world, int craft)
{
	return world->craft[craft].moves != STANDS ||
	       may_begin(world, craft, 0) || may_begin(world, craft, 1);
}

/* ---- events: each returns false if it cannot happen now ---- */

static void go_around(struct world *world, struct craft *craft)
{
	world->devices[craft->to].broken_off++;
	craft->moves = STANDS;
	craft->begun = world->now;
}

/* Abort the movements on a pad. A permission to land is always withdrawn. With
 * MAVLink, the abort can fail to reach an aircraft that is landing, or that is
 * perhaps taking off by now: is_received is false then. */
static void stop_pad(struct world *world, int pad, bool is_received)
{
	struct device *device = &world->devices[pad];

	if (is_received || device->is_arrival)
		device->cleared = -1;
	for (int i = 0; is_received && i < CRAFT; i++) {
		if (world->craft[i].moves == LANDS && world->craft[i].to == pad)
			go_around(world, &world->craft[i]);
	}
	interlock_aborted(&world->interlock, (size_t)pad, world->now);
}

static bool halt(struct world *world, int n)
{
	stop_pad(world, n % 2, n / 2 == 0);
	return true;
}

static void measure_pad(struct world *world, int pad)
{
	int on = aircraft_on(world, pad);
	struct pad_state state = {
		.is = world->is_silent ? PAD_UNKNOWN
		      : on < 0         ? PAD_EMPTY
				       : PAD_OCCUPIED,
		.by_air = world->devices[pad].by_air,
		.broken_off = world->devices[pad].broken_off,
		.measured = world->now,
	};

	if (on >= 0)
		memcpy(state.aircraft, craft_names[on], 5);
	if (!interlock_measured(&world->interlock, (size_t)pad, &state))
		return;
	stop_pad(world, pad, false); /* the movement ended: abort its order */
	world->disk = world->interlock.record;
}

static bool measure(struct world *world, int n)
{
	(void)n;
	for (int pad = 0; pad < PADS; pad++)
		measure_pad(world, pad);
	return true;
}

static bool silence(struct world *world, int n)
{
	(void)n;
	world->is_silent = !world->is_silent;
	return true;
}

/* Order a movement. `n` encodes the aircraft, the pad and the direction. The
 * controller measures first. If the aircraft already moves, its device takes
 * the new order for the one that it is following. */
static bool order(struct world *world, int n)
{
	int craft = n % 2, pad = n / 2 % 2;
	struct device *device = &world->devices[pad];
	struct movement movement = {
		.is_arrival = n / 4 == 1, .until = world->now + ORDER_MS};
	bool is_new = false;

	measure(world, 0);
	memcpy(movement.aircraft, craft_names[craft], 5);
	if (!interlock_order(&world->interlock, (size_t)pad, &movement,
		    world->now, &is_new))
		return false;
	if (is_new)
		world->disk = world->interlock.record;
	if (world->craft[craft].moves != STANDS)
		return true;
	device->cleared = craft;
	device->is_arrival = movement.is_arrival;
	device->until = movement.until;
	return true;
}

/* Begin a permitted movement. A landing on pad B stays permitted. */
static bool begin(struct world *world, int n)
{
	struct craft *craft = &world->craft[n % 2];
	struct device *device = &world->devices[n / 2];

	if (!may_begin(world, n % 2, n / 2))
		return false;
	craft->moves = device->is_arrival ? LANDS : STARTS;
	craft->to = n / 2;
	craft->begun = world->now;
	if (n / 2 == 0 || !device->is_arrival)
		device->cleared = -1;
	return true;
}

static bool finish(struct world *world, int n)
{
	struct craft *craft = &world->craft[n];

	if (craft->moves == STANDS)
		return false;
	world->devices[craft->to].by_air = true;
	craft->place = craft->moves == LANDS ? craft->to : IN_AIR;
	craft->moves = STANDS;
	return true;
}

static bool break_off(struct world *world, int n)
{
	if (world->craft[n].moves != LANDS)
		return false;
	go_around(world, &world->craft[n]);
	return true;
}

/* Roll an aircraft off a pad, or onto an empty one. */
static bool roll(struct world *world, int n)
{
	struct craft *craft = &world->craft[n % 2];
	int to = n / 2 == PADS ? HANGAR : n / 2;

	if (craft->moves != STANDS || craft->place == IN_AIR ||
		craft->place == to || aircraft_on(world, to) >= 0)
		return false;
	if (craft->place >= 0)
		world->devices[craft->place].by_air = false;
	if (to >= 0)
		world->devices[to].by_air = false;
	craft->place = to;
	return true;
}

/* Let time pass. Every movement must end within INTERLOCK_SETTLE_MS. */
static bool pass(struct world *world, int n)
{
	(void)n;
	for (int i = 0; i < CRAFT; i++) {
		if (world->craft[i].moves != STANDS &&
			world->now + TICK_MS >=
				world->craft[i].begun + INTERLOCK_SETTLE_MS)
			return false;
	}
	world->now += TICK_MS;
	return true;
}

/* Restart the controller with its record from disk. The pad driver counts
 * broken-off approaches from 0 again. */
static bool restart(struct world *world, int n)
{
	struct interlock_record disk = world->disk;

	(void)n;
	interlock_start(&world->interlock, &disk);
	for (int i = 0; i < PADS; i++) {
		interlock_add_pad(&world->interlock, pad_names[i], "near");
		world->devices[i].broken_off = 0;
	}
	return true;
}

static const struct {
	const char *name;
	bool (*happens)(struct world *world, int n);
	int count;
} events[] = {
	{"order", order, 8},
	{"measure", measure, 1},
	{"silence", silence, 1},
	{"begin", begin, 4},
	{"finish", finish, 2},
	{"pass", pass, 1},
	{"restart", restart, 1},
	{"halt", halt, 4},
	{"break_off", break_off, 2},
	{"roll", roll, 6},
};

/* ---- the search through all sequences of events ---- */

struct exploration {
	uint64_t *seen; /* visited worlds: hash, search steps left */
	uint64_t worlds, orders;
	char history[STEPS][16]; /* events that led to the current world */
};

static uint64_t mix(uint64_t hash, int64_t value)
{
	hash = (hash ^ (uint64_t)value) * UINT64_C(0x9e3779b97f4a7c15);
	return hash ^ hash >> 29;
}

/* Hash a time relative to now. Times more than LONG_AGO_MS ago are all
 * equal. */
static uint64_t mix_time(uint64_t hash, const struct world *world, time_ms at)
{
	time_ms ago = world->now - at;

	return mix(hash, ago > LONG_AGO_MS ? LONG_AGO_MS : ago);
}

static uint64_t hash_record(uint64_t hash, const struct world *world,
	const struct interlock_record *record)
{
	for (size_t i = 0; i < record->count; i++) {
		const struct interlock_order *o = &record->orders[i];

		hash = mix(hash, o->pad[0] * 256 + o->movement.aircraft[3]);
		hash = mix(hash, o->movement.is_arrival + 2 * o->was_ready +
					 4 * o->is_called_off +
					 8 * o->is_superseded);
		hash = mix(hash, o->broken_off);
		hash = mix_time(hash, world, o->gone_around);
		hash = mix_time(hash, world, o->counted_at);
		hash = mix_time(hash, world, o->movement.until);
	}
	return mix(hash, (int64_t)record->count);
}

static uint64_t hash_world(const struct world *world)
{
	uint64_t hash =
		hash_record(world->is_silent, world, &world->interlock.record);

	hash = hash_record(hash, world, &world->disk);
	for (int i = 0; i < CRAFT; i++) {
		const struct craft *c = &world->craft[i];

		hash = mix(hash, (c->place + 2) * 16 + (int)c->moves * 4 +
					 (c->moves == STANDS ? 0 : c->to));
		hash = mix_time(hash, world, c->begun);
	}
	for (int i = 0; i < PADS; i++) {
		const struct device *d = &world->devices[i];
		const struct pad_state *s = &world->interlock.pads[i].state;

		hash = mix(hash,
			(d->cleared + 1) * 4 + d->is_arrival * 2 + d->by_air);
		hash = mix(hash, d->broken_off);
		hash = mix_time(hash, world, d->until);
		hash = mix(hash,
			(int)s->is * 512 + s->by_air * 256 + s->aircraft[3]);
		hash = mix(hash, s->broken_off);
		hash = mix_time(hash, world, s->measured);
	}
	return hash;
}

/* Return false if the search has visited this world before, with at least as
 * many steps left. */
static bool is_new_world(
	struct exploration *search, const struct world *world, int steps)
{
	uint64_t hash = hash_world(world) << 4;

	for (uint64_t at = hash >> 20;; at++) {
		uint64_t *slot = &search->seen[at % SEEN_MAX];

		if (*slot == 0)
			assert_true(search->worlds++ < SEEN_MAX / 2);
		else if (*slot >> 4 != hash >> 4)
			continue;
		else if ((int)(*slot & 15) >= steps)
			return false;
		*slot = hash | (uint64_t)steps;
		return true;
	}
}

static void check(
	const struct exploration *search, const struct world *world, int steps)
{
	if (!is_engaged(world, 0) || !is_engaged(world, 1))
		return;
	for (int i = STEPS; i > steps; i--)
		print_message("%s\n", search->history[i - 1]);
	fail_msg("two aircraft move, or may, in one group");
}

static void explore(
	struct exploration *search, const struct world *world, int steps)
{
	check(search, world, steps);
	if (steps == 0 || !is_new_world(search, world, steps))
		return;
	for (size_t i = 0; i < sizeof(events) / sizeof(events[0]); i++) {
		for (int n = 0; n < events[i].count; n++) {
			struct world next = *world;

			if (!events[i].happens(&next, n))
				continue;
			search->orders += events[i].happens == order;
			snprintf(search->history[steps - 1], 16, "%s %d",
				events[i].name, n);
			explore(search, &next, steps - 1);
		}
	}
}

TEST(never_two_movements)
{
	static const int places[][CRAFT] = {
		{IN_AIR, IN_AIR}, {0, IN_AIR}, {0, 1}, {HANGAR, IN_AIR}};
	struct exploration search = {
		.seen = calloc(SEEN_MAX, sizeof(*search.seen))};

	assert_non_null(search.seen);
	for (size_t i = 0; i < sizeof(places) / sizeof(places[0]); i++) {
		struct world world = {.now = BEGIN,
			.craft = {{.place = places[i][0]},
				{.place = places[i][1]}},
			.devices = {{.cleared = -1, .by_air = true},
				{.cleared = -1}}};

		restart(&world, 0);
		world.devices[0].broken_off = 1;
		measure(&world, 0);
		explore(&search, &world, STEPS);
	}
	print_message("%lu worlds, %lu orders\n", (unsigned long)search.worlds,
		(unsigned long)search.orders);
	assert_true(search.orders > 10000);
	free(search.seen);
}

/* ---- cases with more than one pad group ---- */

enum { NEAR_A, NEAR_B, FAR_C };

static void open_port(struct interlock *interlock)
{
	static const struct interlock_record none;
	static const char *const pads[][2] = {
		{"A", "near"}, {"B", "near"}, {"C", "far"}};

	interlock_start(interlock, &none);
	for (size_t i = 0; i < 3; i++) {
		struct pad_state state = {.is = PAD_EMPTY, .measured = BEGIN};

		interlock_add_pad(interlock, pads[i][0], pads[i][1]);
		interlock_measured(interlock, i, &state);
	}
}

static bool land(struct interlock *interlock, size_t pad, const char *aircraft,
	time_ms now)
{
	struct movement movement = {.is_arrival = true, .until = now + TICK_MS};
	bool is_new;

	snprintf(movement.aircraft, sizeof(movement.aircraft), "%s", aircraft);
	return interlock_order(interlock, pad, &movement, now, &is_new);
}

TEST(groups_are_apart)
{
	struct interlock interlock;

	open_port(&interlock);
	assert_true(land(&interlock, NEAR_A, "JA01", BEGIN));
	assert_false(land(&interlock, NEAR_A, "JA02", BEGIN));
	assert_false(land(&interlock, NEAR_B, "JA02", BEGIN));
	assert_true(land(&interlock, FAR_C, "JA02", BEGIN));
	assert_true(land(&interlock, NEAR_B, "JA01", BEGIN));
}

TEST(a_take_off_ends_on_a_pad_that_is_unknown)
{
	struct interlock interlock;
	struct pad_state pad = {.is = PAD_OCCUPIED, .aircraft = "JA01"};
	struct movement take_off = {"JA01", .until = BEGIN + TICK_MS};
	bool is_new;

	open_port(&interlock);
	interlock_measured(&interlock, NEAR_A, &pad);
	assert_true(
		interlock_order(&interlock, NEAR_A, &take_off, BEGIN, &is_new));
	pad = (struct pad_state){.is = PAD_UNKNOWN, .departed = "JA01"};
	assert_int_equal(
		interlock_measured(&interlock, NEAR_A, &pad), INTERLOCK_DONE);
}

/* Land JA01 unidentified, and give it these orders: 'd' departs, 'l' lands.
 * Return true if JA02 may land beside it after its take-off. */
static bool is_free_after(const char *orders)
{
	struct interlock interlock;
	struct pad_state pad = {.is = PAD_OCCUPIED,
		.aircraft = "JA01",
		.measured = BEGIN,
		.is_unidentified = true};
	struct movement take_off = {"JA01", .until = BEGIN + TICK_MS};
	bool is_new;

	open_port(&interlock);
	assert_true(land(&interlock, NEAR_A, "JA01", BEGIN));
	interlock_measured(&interlock, NEAR_A, &pad);
	for (; *orders != '\0'; orders++)
		assert_true(*orders == 'l'
				    ? land(&interlock, NEAR_A, "JA01", BEGIN)
				    : interlock_order(&interlock, NEAR_A,
					      &take_off, BEGIN, &is_new));
	assert_false(land(&interlock, NEAR_B, "JA02", BEGIN));

	pad = (struct pad_state){
		.is = PAD_EMPTY, .measured = BEGIN, .by_air = true};
	interlock_measured(&interlock, NEAR_A, &pad);
	return land(&interlock, NEAR_B, "JA02", BEGIN);
}

TEST(an_ordered_take_off_ends_an_earlier_landing)
{
	assert_true(is_free_after("d"));
	assert_false(is_free_after(""));   /* a bird may have flown away */
	assert_false(is_free_after("dl")); /* the aircraft may come back */
}

TEST(nobody_lands_on_what_is_not_empty)
{
	struct interlock interlock;
	struct pad_state pad = {.is = PAD_OCCUPIED, .measured = BEGIN};

	open_port(&interlock);
	/* An aircraft without a name stands on the pad. */
	interlock_measured(&interlock, NEAR_A, &pad);
	assert_false(land(&interlock, NEAR_A, "JA01", BEGIN));
	pad.is = PAD_UNKNOWN;
	interlock_measured(&interlock, NEAR_A, &pad);
	assert_false(land(&interlock, NEAR_A, "JA01", BEGIN));
	assert_false(land(
		&interlock, NEAR_B, "JA01", BEGIN + INTERLOCK_FRESH_MS + 1));
	assert_true(land(&interlock, NEAR_B, "JA01", BEGIN));
}

/* The port no longer has the pad of an open order, so no measurement will ever
 * end that order. The order blocks every pad until a person removes it. */
TEST(a_pad_that_is_gone_blocks_all)
{
	struct interlock interlock;
	struct interlock_record record;

	open_port(&interlock);
	assert_true(land(&interlock, NEAR_A, "JA01", BEGIN));
	record = interlock.record;
	snprintf(record.orders[0].pad, sizeof(record.orders[0].pad), "D");
	open_port(&interlock);
	interlock.record = record;
	assert_false(land(&interlock, FAR_C, "JA02", BEGIN));
	assert_false(interlock_remove_orders(&interlock, "A"));
	assert_true(interlock_remove_orders(&interlock, "D"));
	assert_true(land(&interlock, FAR_C, "JA02", BEGIN));
}

/* ---- movements that last longer than their orders ---- */

TEST(an_aircraft_above_a_pad_blocks_its_group)
{
	struct interlock interlock;
	struct pad_state pad = {
		.is = PAD_EMPTY, .measured = BEGIN, .overhead = "JA01"};

	open_port(&interlock);
	interlock_measured(&interlock, NEAR_A, &pad);
	assert_false(land(&interlock, NEAR_A, "JA02", BEGIN));
	pad.is = PAD_UNKNOWN;
	interlock_measured(&interlock, NEAR_A, &pad);
	assert_false(land(&interlock, NEAR_B, "JA02", BEGIN));
	assert_true(land(&interlock, FAR_C, "JA02", BEGIN));
	assert_true(land(&interlock, NEAR_B, "JA01", BEGIN));
}

TEST(two_assumed_orders_of_a_pad_last_until_the_later_end)
{
	for (int later = 0; later <= 1; later++) {
		struct interlock interlock;
		struct pad_state pad = {
			.is = PAD_EMPTY, .measured = BEGIN + LONG_AGO_MS};

		open_port(&interlock);
		for (int i = 0; i <= 1; i++)
			interlock_assume(&interlock, NEAR_A,
				&(struct movement){.aircraft = "JA01",
					.is_arrival = true,
					.until = i == later ? pad.measured
							    : BEGIN});
		interlock_measured(&interlock, NEAR_A, &pad);
		assert_true(interlock_has_order(&interlock, NEAR_A, true));

		pad.measured += LONG_AGO_MS;
		interlock_measured(&interlock, NEAR_A, &pad);
		assert_false(interlock_has_order(&interlock, NEAR_A, true));
	}
}

TEST(a_landing_ends_an_order_that_began_with_the_aircraft_on_the_pad)
{
	struct interlock interlock;
	struct pad_state pad = {PAD_OCCUPIED, "JA01", .measured = BEGIN};

	open_port(&interlock);
	interlock_measured(&interlock, NEAR_A, &pad);
	assert_true(land(&interlock, NEAR_A, "JA01", BEGIN));
	pad = (struct pad_state){PAD_EMPTY, .measured = BEGIN};
	interlock_measured(&interlock, NEAR_A, &pad);
	pad = (struct pad_state){PAD_OCCUPIED, "JA01", .measured = BEGIN};
	interlock_measured(&interlock, NEAR_A, &pad);
	assert_false(interlock_has_order(&interlock, NEAR_A, true));
}

TEST(an_armed_aircraft_keeps_its_order)
{
	struct interlock interlock;
	struct movement departure = {.aircraft = "JA01", .until = BEGIN};
	struct pad_state pad = {.is = PAD_OCCUPIED,
		.aircraft = "JA01",
		.measured = BEGIN + LONG_AGO_MS,
		.may_leave = true};
	bool is_new;

	open_port(&interlock);
	assert_true(interlock_order(
		&interlock, NEAR_A, &departure, BEGIN, &is_new));
	interlock_aborted(&interlock, NEAR_A, BEGIN);
	interlock_measured(&interlock, NEAR_A, &pad);
	assert_false(land(&interlock, NEAR_B, "JA02", BEGIN));

	pad.may_leave = false;
	interlock_measured(&interlock, NEAR_A, &pad);
	assert_true(land(&interlock, NEAR_B, "JA02", BEGIN));
}
