/* tests/unit/contract/lock_exhaustive.c -- tries every course of events in one
 * pad group, with the real contract and a controller that has no memory.
 *
 * The world has two pads that share an approach, two aircraft, a clock, and a
 * mail that can delay a transaction for up to a minute. An aircraft that has
 * had an order may move until SETTLE_MS after its clearance, whatever it is
 * told later. The controller has no interlock: it decides from one state of the
 * port and its sensors. So only the locks keep the aircraft apart.
 *
 * Ordinary steps are free. A search permits only so many troubles: PERCH_LONG=1
 * permits one more.
 */
/* test: ci optimised */
#include "lock_world.h"

#include "contract/invariants.h"

/* ---- people's transactions ---- */

static struct lock_message request_message(
	const struct lock_world *world, int craft)
{
	struct record_reservation leg = leg_of(craft);
	const struct lock_craft *self = &world->crafts[craft];
	bool wants = leg.movement == MOVEMENT_ARRIVAL ? self->is_coming
						      : self->pad != NOBODY;

	if (!wants || leg.state == 0 || leg.asked != 0)
		return (struct lock_message){.kind = 0};
	MESSAGE(owners[craft], REQUEST_CLEARANCE, op_request_clearance, leg.id,
		leg.movement, leg.port, leg.pad, leg.version);
	return message;
}

/* Go around to a pad, or abort a take-off. The first pad is the flight's own,
 * and no window is named for it. */
static struct lock_message give_up_message(
	const struct lock_world *world, int craft, int beside)
{
	struct record_reservation leg = leg_of(craft);
	time_ms start = world->now + (time_ms)beside * TICK_MS;

	if (!world->crafts[craft].is_coming) {
		MESSAGE(owners[craft], ABORT_TAKE_OFF, op_abort_take_off,
			search.legs[craft]);
		return beside ? (struct lock_message){.kind = 0} : message;
	}

	MESSAGE(owners[craft], GO_AROUND, op_go_around, search.legs[craft],
		leg.version, view_text(beside ? "east" : ""),
		view_text(beside ? pad_names[1 - pad_of(&leg)] : ""),
		(uint64_t)start, (uint64_t)(start + 2 * TICK_MS));
	return message;
}

static struct lock_message emergency_message(int craft, int pad)
{
	MESSAGE(owners[craft], DECLARE_EMERGENCY, op_declare_emergency,
		search.legs[craft], view_text("east"),
		view_text(pad_names[pad]));
	return message;
}

/* Stop a pad, or release it. */
static struct lock_message staff_message(int pad)
{
	struct record_pad record = pad_record(pad);

	if (record.stops_count == 0) {
		MESSAGE(TOWER, STOP_PAD, op_stop_pad, view_text("east"),
			view_text(pad_names[pad]));
		return message;
	}
	MESSAGE(TOWER, RELEASE_STOP, op_release_stop, view_text("east"),
		view_text(pad_names[pad]), record.stops->number);
	return message;
}

/* ---- steps ---- */

/* A step with a number from 0 to 3. False: it is not possible now. */
typedef bool step_function(struct lock_world *world, int which);

static bool spend(struct lock_world *world)
{
	return world->troubles++ < search.troubles_max;
}

static bool send(
	struct lock_world *world, struct lock_message message, bool is_delayed)
{
	if (message.kind == 0)
		return false;
	if (!is_delayed)
		return deliver(world, &message);
	if (world->delayed.kind != 0)
		return false;

	world->delayed.who = message.who;
	world->delayed.kind = message.kind;
	world->delayed.size = message.size;
	world->delayed.was_cleared = message.was_cleared;
	memcpy(world->delayed.body, message.body, message.size);
	return spend(world);
}

static bool request(struct lock_world *world, int which)
{
	return send(world, request_message(world, which % 2), which / 2);
}

static bool clear(struct lock_world *world, int which)
{
	struct record_reservation leg = leg_of(which % 2);

	/* A view that lags could renew an emergency's clearance for ever. */
	if (leg.state == RESERVATION_CLEARED && which / 2 == 0)
		return false;
	return send(world, clear_message(world, which % 2), which / 2);
}

static bool report(struct lock_world *world, int which)
{
	return send(world, pad_message(world, which % 2), which / 2);
}

static bool give_up(struct lock_world *world, int which)
{
	return spend(world) &&
	       send(world, give_up_message(world, which % 2, which / 2), false);
}

static bool declare(struct lock_world *world, int which)
{
	return world->crafts[which % 2].is_coming && spend(world) &&
	       send(world, emergency_message(which % 2, which / 2), false);
}

static bool stop_or_release(struct lock_world *world, int pad)
{
	struct lock_message message = staff_message(pad);

	return (message.kind == OP_RELEASE_STOP || spend(world)) &&
	       send(world, message, false);
}

static void drop_delayed(struct lock_world *world)
{
	memset(&world->delayed, 0, sizeof(world->delayed));
	world->is_old = world->is_overtaken = false;
}

static bool arrive_late(struct lock_world *world, int unused)
{
	struct lock_message message = world->delayed;
	bool is_overtaken = world->is_overtaken;
	int craft = message.who == BOB;
	bool had_asked = leg_of(craft).asked != 0;
	bool was_followed = (leg_of(craft).flags & RECORD_WENT_AROUND) == 0 &&
			    leg_of(craft).movement == MOVEMENT_ARRIVAL;

	(void)unused;
	if (message.kind == 0)
		return false;
	drop_delayed(world);

	if (deliver(world, &message) && is_overtaken)
		expect(had_asked || was_followed,
			"a late request undoes no abort and no go-around");
	return true;
}

static void leave(struct lock_world *world, int craft)
{
	struct lock_craft *self = &world->crafts[craft];
	int pad = self->pad;

	self->pad = NOBODY;
	memset(self->permits, 0, sizeof(self->permits));
	measure(world, pad, craft, false);
}

static bool move(struct lock_world *world, int which)
{
	int craft = which % 2, pad = which / 2;
	struct lock_craft *self = &world->crafts[craft];

	if (self->permits[pad] <= world->now ||
		object_on(world, pad) != (self->is_coming ? NOBODY : craft))
		return false;
	if (!self->is_coming) {
		leave(world, craft);
		return true;
	}

	self->pad = pad;
	self->is_coming = false;
	memset(self->permits, 0, sizeof(self->permits));
	measure(world, pad, craft, true);
	return true;
}

/* A mechanic lifts an aircraft that has no order, and sets it down again. */
static bool hover(struct lock_world *world, int craft)
{
	int pad = world->crafts[craft].pad;

	if (pad == NOBODY || world->view.pads[pad].lock != 0 ||
		world->journals[pad].count > 0 || !spend(world))
		return false;
	measure(world, pad, craft, false);
	measure(world, pad, craft, true);
	return true;
}

/* A sensor that reads ids takes no passer-by for an aircraft. */
static bool pass_by(struct lock_world *world, int pad)
{
	const struct pad_view *seen = &world->view.pads[pad];

	if (world->passer_by == pad) {
		world->passer_by = NOBODY;
		return true;
	}
	if (search.identifies || world->passer_by != NOBODY ||
		!pad_fits(world, pad, NOBODY, true) || seen->lock == 0 ||
		!seen->is_arrival || !spend(world))
		return false;

	world->passer_by = pad;
	measure(world, pad, PASSER_BY, true);
	return true;
}

static bool lose_disk(struct lock_world *world, int unused)
{
	(void)unused;
	if (world->journals[0].count + world->journals[1].count == 0)
		return false;
	memset(world->journals, 0, sizeof(world->journals));
	world->new_for = 2;
	return spend(world);
}

/* A view is never older than a tick. */
static bool lag(struct lock_world *world, int unused)
{
	(void)unused;
	world->view_lags = !world->view_lags;
	return !world->view_lags || spend(world);
}

static void advance(struct lock_world *world)
{
	struct state *state = f->memory.state;
	time_ms due;

	world->now += TICK_MS;
	world->view_lags = false;
	world->new_for -= world->new_for > 0;
	if (world->is_old)
		drop_delayed(world);
	world->is_old = world->delayed.kind != 0;

	while ((due = state_block_due(state)) < world->now)
		contract_begin(state, state_height(state) + 1,
			due > state_time(state) ? due : state_time(state) + 1,
			NULL);
	contract_begin(state, state_height(state) + 1, world->now, NULL);

	for (int i = 0; i < CRAFTS * PADS; i++) {
		time_ms *permit = &world->crafts[i % 2].permits[i / 2];

		if (*permit <= world->now)
			*permit = 0;
	}
}

static bool tick(struct lock_world *world, int unused)
{
	(void)unused;
	if (world->now >= search.start + TICKS * TICK_MS)
		return false;
	advance(world);
	return true;
}

static const struct step {
	step_function *take;
	const char *names[4];
} steps[] = {
	{request, {"X1 asks", "Y1 asks", "X1 asks slowly", "Y1 asks slowly"}},
	{clear, {"clear X1", "clear Y1", "clear X1 slowly", "clear Y1 slowly"}},
	{report,
		{"report a", "report b", "report a slowly", "report b slowly"}},
	{move, {"X1 moves on a", "Y1 moves on a", "X1 moves on b",
		       "Y1 moves on b"}},
	{give_up, {"X1 gives up", "Y1 gives up", "X1 changes its pad",
			  "Y1 changes its pad"}},
	{declare, {"X1's emergency on a", "Y1's emergency on a",
			  "X1's emergency on b", "Y1's emergency on b"}},
	{stop_or_release, {"stop or release a", "stop or release b"}},
	{hover, {"X1 hovers", "Y1 hovers"}},
	{pass_by, {"somebody steps on or off a", "somebody steps on or off b"}},
	{arrive_late, {"the slow transaction arrives"}},
	{lose_disk, {"the disk is lost"}},
	{lag, {"the view lags, or catches up"}},
	{tick, {"30 s pass"}},
};

/* ---- checks of a state ---- */

static void check_state(struct lock_world *world)
{
	struct violation found = {0};
	struct op_context context;

	if (violation_in_state(f->memory.state, &found))
		expect(false, invariant_text(found.rule));

	for (int i = 0; i < CRAFTS; i++) {
		arena_mark mark = arena_now(&f->memory.arena);
		struct lock_message message = emergency_message(i, 0);

		if (!world->crafts[i].is_coming)
			continue;
		expect(apply(&message, &context) &&
				(leg_of(i).flags & RECORD_AIRBORNE) != 0,
			"a pilot in the air can declare an emergency");
		arena_rollback(&f->memory.arena, mark);
	}
}

static bool is_at_rest(const struct lock_world *world)
{
	return !world->crafts[0].is_coming && !world->crafts[1].is_coming &&
	       world->view.pads[0].lock == 0 && world->view.pads[1].lock == 0;
}

/* Let everybody do their part. A pilot who finds no place for a while declares
 * an emergency, and the staff carry aircraft off the pads. */
static void calm_tick(struct lock_world *world, int number)
{
	static step_function *const in_order[] = {
		report, report, report, request, clear, move, report};

	world->passer_by = NOBODY;
	for (int i = 0; i < 2; i++) {
		if (pad_record(i).stops_count > 0)
			stop_or_release(world, i);
		if (world->crafts[i].is_coming && number == CALM_TICKS / 2)
			send(world, emergency_message(i, i), false);
	}

	for (size_t i = 0; i < sizeof(in_order) / sizeof(*in_order); i++) {
		for (int which = 0; which < (in_order[i] == move ? 4 : 2);
			which++) {
			if (in_order[i](world, which))
				control(world);
		}
	}
	for (int i = 0; i < CRAFTS; i++) {
		int pad = world->crafts[i].pad;

		if (pad == NOBODY || world->view.pads[pad].lock != 0)
			continue;
		world->crafts[i].pad = NOBODY;

		/* The aircraft may have come down on a pad that its flight had
		 * left. */
		MESSAGE(owners[i], END_FLIGHT, op_end_flight, search.legs[i],
			leg_of(i).version);
		send(world, message, false);
	}
	advance(world);
	control(world);
}

static void check_way_out(struct lock_world world)
{
	arena_mark mark = arena_now(&f->memory.arena);

	for (int i = 0; i < CALM_TICKS && !is_at_rest(&world); i++)
		calm_tick(&world, i);
	expect(is_at_rest(&world), "every aircraft lands, and every lock ends");
	arena_rollback(&f->memory.arena, mark);
}

/* ---- the search ---- */

static uint64_t digest_of(const struct lock_world *world)
{
	struct hash root = state_root(f->memory.state);
	uint64_t words[sizeof(*world) / 8], sum;

	memcpy(&sum, &root, sizeof(sum));
	memcpy(words, world, sizeof(words));
	for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++)
		sum = mix(sum, words[i]);
	return sum;
}

static void explore(const struct lock_world *world)
{
	for (size_t i = 0; i < 4 * sizeof(steps) / sizeof(*steps); i++) {
		const char *name = steps[i / 4].names[i % 4];
		arena_mark mark = arena_now(&f->memory.arena);
		struct lock_world next;

		if (name == NULL || search.broken != NULL)
			continue;
		memcpy(&next, world, sizeof(next));
		CHECK(search.depth < sizeof(search.path) / sizeof(name));
		search.path[search.depth++] = name;

		if (steps[i / 4].take(&next, (int)(i % 4))) {
			control(&next);
			if (explored_add(&search.explored, digest_of(&next))) {
				check_state(&next);
				if (steps[i / 4].take == tick)
					check_way_out(next);
				explore(&next);
			}
		}
		search.depth--;
		arena_rollback(&f->memory.arena, mark);
	}
}

/* Book a flight from west/b to a pad here, and let it take off. */
static void send_in(
	struct lock_world *world, int craft, time_ms start, time_ms end)
{
	struct tx_builder *tx = new_tx(owners[craft], TX_MODE_ALL);
	struct view port = view_text("west"), pad = view_text("b");
	struct op_context context;

	add_reserve(tx, "west", "b", f->now, f->now + MINUTE,
		craft_names[craft], 1, MOVEMENT_DEPARTURE);
	add_reserve(tx, "east", pad_names[craft], start, end,
		craft_names[craft], 1, MOVEMENT_ARRIVAL);
	assert_int_equal(submit_op(), REFUSAL_GRANTED);
	struct id take_off = granted_id();
	search.legs[craft] = receipt_id(&f->result.receipt, 1);

	struct lock_message all[3];
	{
		MESSAGE(owners[craft], REQUEST_CLEARANCE, op_request_clearance,
			take_off, MOVEMENT_DEPARTURE, port, pad, 1);
		all[0] = message;
	}
	{
		MESSAGE(WEST_TOWER, CLEAR, op_clear, take_off, 1,
			MOVEMENT_DEPARTURE, (uint64_t)(f->now + TICK_MS), 2,
			name_of(craft), (uint64_t)f->now);
		all[1] = message;
	}
	MESSAGE(WEST_TOWER, DEPARTED, op_departed, port, pad,
		world->crafts[0].is_coming + 1u, 0, name_of(craft),
		(uint64_t)f->now);
	all[2] = message;
	for (size_t i = 0; i < 3; i++)
		assert_true(apply(&all[i], &context));

	world->crafts[craft].is_coming = true;
}

/* X1 has the first minute on pad a, to take off or to land. Y1 has the second
 * on pad b. Returns the rule that was broken, or NULL. */
static const char *run(
	bool takes_off, bool identifies, int troubles_max, enum lock_bug bug)
{
	static struct lock_world world;

	ledger_open();
	search = (struct lock_search){
		bug, identifies, troubles_max, f->now + 2 * MINUTE};
	memset(&world, 0, sizeof(world));
	world.now = search.start;
	world.passer_by = world.crafts[0].pad = world.crafts[1].pad = NOBODY;

	if (takes_off) {
		new_flight_tx(
			TX_MODE_ALL, search.start, search.start + HOUR, "X1");
		assert_int_equal(submit_op(), REFUSAL_GRANTED);
		search.legs[0] = granted_id();
		add_amend(new_tx(ALICE, TX_MODE_ALL), search.legs, 1, "a",
			search.start, search.start + MINUTE);
		assert_int_equal(submit_op(), REFUSAL_GRANTED);
		world.crafts[0].pad = 0;
	} else {
		send_in(&world, 0, search.start, search.start + MINUTE);
	}
	send_in(&world, 1, search.start + MINUTE, search.start + 2 * MINUTE);
	next_block(search.start - f->now);
	control(&world);

	explored_begin(&search.explored, 1 << (troubles_max > 1 ? 24 : 18));
	explore(&world);
	if (bug == BUG_NONE)
		print_message("%d troubles: %llu states\n", troubles_max,
			(unsigned long long)search.explored.count);
	for (size_t i = 0; bug == BUG_NONE && i < search.broken_depth; i++)
		print_message("  %s\n", search.path[i]);
	explored_end(&search.explored);
	ledger_close();
	return search.broken != NULL ? search.broken : "";
}

static int troubles(void)
{
	return 1 + (getenv("PERCH_LONG") != NULL);
}

TEST(a_take_off_and_a_landing_break_no_rule)
{
	assert_string_equal(run(true, true, troubles(), BUG_NONE), "");
	assert_string_equal(run(true, false, troubles(), BUG_NONE), "");
}

TEST(two_landings_break_no_rule)
{
	assert_string_equal(run(false, true, troubles(), BUG_NONE), "");
	assert_string_equal(run(false, false, troubles(), BUG_NONE), "");
}

TEST(the_search_finds_a_wrong_controller)
{
	assert_string_equal(
		run(true, true, 0, BUG_NO_SETTLING), "one at a time");
	assert_string_equal(run(false, false, 1, BUG_NAMES_ANY),
		"a pilot in the air can declare an emergency");
	assert_string_equal(run(true, true, 1, BUG_UNCOUNTED),
		"a movement is recorded once");
	assert_string_equal(run(true, true, 1, BUG_IGNORES_STOPS),
		"a stopped pad has no order");
	if (troubles() > 1)
		assert_string_equal(run(false, false, 2, BUG_NO_WAIT),
			"a cleared movement is no incursion");
}
