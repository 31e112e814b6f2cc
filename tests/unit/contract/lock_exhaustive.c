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
#include "unit/fixtures/explored.h"
#include "unit/fixtures/ledger_fixture.h"

#include "contract/invariants.h"
#include "contract/keys.h"

enum {
	PADS = 2,
	CRAFTS = 2,
	TICK_MS = 30000, /* also a clearance's length */
	SETTLE_MS = TICK_MS,
	TICKS = 3,
	CALM_TICKS = 12, /* for every aircraft to come down afterwards */
	JOURNAL_MAX = 3,
	NOBODY = -1,
	PASSER_BY = CRAFTS,
};

/* Mistakes of a controller. The search must find each. */
enum bug {
	BUG_NONE,
	BUG_NO_SETTLING,   /* ends a lock as soon as that is withdrawn */
	BUG_NAMES_ANY,     /* takes any object for the aircraft */
	BUG_UNCOUNTED,     /* its reports have no sequence */
	BUG_IGNORES_STOPS, /* gives orders under a withdrawn lock */
};

struct craft {
	int pad;               /* NOBODY: it is on none of these pads */
	bool is_coming;        /* the aircraft flies, with its landing here */
	time_ms permits[PADS]; /* until when an order can still move it */
};

struct report {
	bool is_arrival, is_identified, was_cleared;
	int craft; /* NOBODY: the sensor has no name for it */
	uint32_t lock, sequence;
	time_ms time;
};

struct message {
	enum who who;
	uint8_t kind; /* 0: there is none */
	uint8_t size;
	uint8_t body[72];
	bool was_cleared; /* a report of a movement that had a clearance */
};

/* The controller's copy of the port's state. */
struct port_view {
	struct pad_view {
		uint32_t lock, reports;
		int craft;
		bool is_arrival, is_withdrawn, is_taken, is_stopped;
		time_ms until;
	} pads[PADS];
	struct request_view {
		int pad;
		bool is_open, is_arrival;
		uint64_t nonce;
		time_ms end;
	} requests[CRAFTS];
};

/* Everything but the ledger. It is compared byte by byte, so it is changed only
 * member by member. */
struct world {
	time_ms now;
	int troubles;
	struct craft crafts[CRAFTS];
	int passer_by; /* the pad that somebody crosses, or NOBODY */
	struct journal {
		int count;
		struct report reports[JOURNAL_MAX];
	} journals[PADS];
	int unrecorded[PADS]; /* measured, and not on the ledger */
	bool view_lags;
	struct port_view view;
	struct message delayed;
	bool is_old;       /* the message expires with the next tick */
	bool is_overtaken; /* its sender has said stop since */
};

static const char *const pad_names[] = {"a", "b"};
static const char *const craft_names[] = {"X1", "Y1"};
static const enum who owners[] = {ALICE, BOB};

static struct search {
	enum bug bug;
	bool identifies; /* the sensors read an aircraft's id */
	int troubles_max;
	time_ms start;
	struct id legs[CRAFTS];
	struct explored explored;
	const char *broken; /* the first rule that was broken */
	size_t depth, broken_depth;
	const char *path[256];
} search;

static void expect(bool holds, const char *rule)
{
	if (holds || search.broken != NULL)
		return;
	search.broken = rule;
	search.broken_depth = search.depth;
}

/* ---- the ledger ---- */

#define MESSAGE(signer, NAME, rule, ...)                                       \
	struct message message = {signer, OP_##NAME};                          \
	message.size = (uint8_t)rule##_encode(message.body,                    \
		sizeof(message.body), &(struct rule){__VA_ARGS__})

static struct record_pad pad_record(int pad)
{
	static struct record_port port;
	size_t index;

	assert_true(
		state_port_find(f->memory.state, view_text("east"), &index));
	state_port_at(f->memory.state, index, &port);
	return port.pads[pad];
}

/* An ended reservation has the state 0. */
static struct record_reservation leg_of(int craft)
{
	struct record_reservation record = {.state = 0};

	(void)state_reservation(f->memory.state, &search.legs[craft], &record);
	return record;
}

static int pad_of(const struct record_reservation *leg)
{
	return view_equal(leg->pad, view_text("a")) ? 0 : 1;
}

static bool is_on_pad(const struct record_reservation *leg)
{
	return leg->state == RESERVATION_OCCUPIED ||
	       leg->state == RESERVATION_OVERSTAY ||
	       (leg->flags & RECORD_ON_PAD) != 0;
}

/* Apply an operation without a transaction around it, whose id would make equal
 * states differ. */
static bool apply(const struct message *message, struct op_context *context)
{
	static struct tx_view tx;
	struct state *state = f->memory.state;
	arena_mark mark = arena_now(&f->memory.arena);

	assert_true(message->size > 0);
	tx.body.wallet = keys_of(message->who)->key;
	*context = (struct op_context){
		.state = state, .now = state_time(state), .tx = &tx};
	assert_true(state_key(state, &tx.body.wallet, &context->party, NULL));
	context->cause =
		(struct cause){.kind = message->kind, .signer = context->party};

	struct op op = {message->kind, view_of(message->body, message->size)};
	if (op_apply(context, &op) == REFUSAL_GRANTED)
		return true;
	arena_rollback(&f->memory.arena, mark);
	return false;
}

static void check_report(struct world *world, const struct message *message,
	const struct op_context *context)
{
	struct detail_fact fact;

	assert_int_equal(
		detail_fact_decode(&fact,
			view_of(context->details, context->details_size)),
		ERR_OK);
	int pad = view_equal(fact.pad, view_text("a")) ? 0 : 1;

	expect(world->unrecorded[pad]-- > 0, "a movement is recorded once");
	expect(!message->was_cleared || fact.incursion == 0,
		"a cleared movement is no incursion");
}

static bool deliver(struct world *world, const struct message *message)
{
	bool is_report =
		message->kind == OP_DEPARTED || message->kind == OP_LANDED;
	uint64_t versions[CRAFTS];
	bool is_locked[CRAFTS] = {false};
	struct op_context context;

	for (int i = 0; is_report && i < CRAFTS; i++) {
		versions[i] = leg_of(i).version;
		for (int pad = 0; pad < PADS; pad++) {
			struct record_pad record = pad_record(pad);

			is_locked[i] |= record.lock_count > 0 &&
					id_equal(&record.lock->reservation,
						&search.legs[i]);
		}
	}
	if (!apply(message, &context))
		return false;

	if (is_report)
		check_report(world, message, &context);
	for (int i = 0; is_report && i < CRAFTS; i++)
		expect(is_locked[i] || leg_of(i).version == versions[i],
			"a report changes no flight without a lock");

	if (world->delayed.kind == OP_REQUEST_CLEARANCE &&
		world->delayed.who == message->who)
		world->is_overtaken |= message->kind == OP_ABORT_TAKE_OFF ||
				       message->kind == OP_GO_AROUND;
	return true;
}

/* ---- the controller ---- */

static int object_on(const struct world *world, int pad)
{
	for (int i = 0; i < CRAFTS; i++) {
		if (world->crafts[i].pad == pad)
			return i;
	}
	return world->passer_by == pad ? PASSER_BY : NOBODY;
}

static void read_port(struct port_view *view)
{
	memset(view, 0, sizeof(*view));
	for (int pad = 0; pad < PADS; pad++) {
		struct record_pad record = pad_record(pad);
		struct pad_view *seen = &view->pads[pad];

		seen->reports = (uint32_t)record.reports;
		seen->is_taken = record.blocked != 0;
		seen->is_stopped = record.stops_count > 0;
		if (record.lock_count == 0)
			continue;
		seen->lock = (uint32_t)record.lock->number;
		seen->craft = !id_equal(&record.lock->reservation, search.legs);
		seen->is_arrival = record.lock->movement == MOVEMENT_ARRIVAL;
		seen->is_withdrawn = record.lock->withdrawn != 0;
		seen->until = (time_ms)record.lock->until;
	}

	for (int i = 0; i < CRAFTS; i++) {
		struct record_reservation leg = leg_of(i);
		struct request_view *request = &view->requests[i];

		request->pad = pad_of(&leg);
		request->is_open =
			leg.asked != 0 && leg.state != RESERVATION_CLEARED;
		request->is_arrival = leg.movement == MOVEMENT_ARRIVAL;
		request->nonce = leg.nonce;
		request->end = (time_ms)leg.end;
		view->pads[request->pad].is_taken |= is_on_pad(&leg);
	}
}

static bool pad_fits(const struct world *world, int pad, int craft, bool lands)
{
	return world->journals[pad].count == 0 &&
	       object_on(world, pad) == (lands ? NOBODY : craft);
}

static void give_order(struct world *world, int pad)
{
	const struct pad_view *seen = &world->view.pads[pad];

	if (seen->lock == 0 || world->now >= seen->until ||
		(seen->is_withdrawn && search.bug != BUG_IGNORES_STOPS) ||
		!pad_fits(world, pad, seen->craft, seen->is_arrival))
		return;

	expect(!seen->is_stopped, "a stopped pad has no order");
	const struct craft *other = &world->crafts[1 - seen->craft];
	for (int i = 0; i < PADS; i++)
		expect(other->permits[i] <= world->now, "one at a time");

	struct craft *craft = &world->crafts[seen->craft];
	if (craft->is_coming == seen->is_arrival)
		craft->permits[pad] = seen->until + SETTLE_MS;
}

/* The controller's step after any event. */
static void control(struct world *world)
{
	if (!world->view_lags)
		read_port(&world->view);

	for (int pad = 0; pad < PADS; pad++) {
		struct journal *journal = &world->journals[pad];
		struct report *oldest = journal->reports;
		uint32_t reports = world->view.pads[pad].reports;

		if (journal->count > 0 && oldest->sequence != 0 &&
			oldest->sequence <= reports) {
			memmove(oldest, oldest + 1,
				(JOURNAL_MAX - 1) * sizeof(*oldest));
			memset(&oldest[--journal->count], 0, sizeof(*oldest));
		}
		if (journal->count > 0 && oldest->sequence == 0)
			oldest->sequence = reports + 1;
		give_order(world, pad);
	}
}

/* A movement under a lock in force is dated before this tick's operations. */
static void measure(struct world *world, int pad, int object, bool is_arrival)
{
	struct journal *journal = &world->journals[pad];
	const struct pad_view *seen = &world->view.pads[pad];
	struct record_pad truth = pad_record(pad);
	bool has_name =
		object != PASSER_BY && (search.identifies || !is_arrival);

	assert_true(journal->count < JOURNAL_MAX);
	struct report *report = &journal->reports[journal->count++];
	report->is_arrival = is_arrival;
	report->is_identified = has_name || search.bug == BUG_NAMES_ANY;
	report->craft = has_name ? object : NOBODY;
	report->lock = seen->lock;
	report->was_cleared =
		seen->lock != 0 && seen->craft == object &&
		seen->is_arrival == is_arrival && truth.lock_count > 0 &&
		truth.lock->withdrawn == 0 && truth.lock->first <= seen->lock;
	report->time = world->now - report->was_cleared;
	world->unrecorded[pad]++;
}

static struct view name_of(int craft)
{
	return view_text(craft == NOBODY || craft == PASSER_BY
				 ? ""
				 : craft_names[craft]);
}

static struct message report_message(int pad, const struct report *report)
{
	struct view port = view_text("east"), name = view_text(pad_names[pad]);
	uint32_t sequence = search.bug == BUG_UNCOUNTED ? 0 : report->sequence;

	if (report->is_arrival) {
		MESSAGE(TOWER, LANDED, op_landed, port, name, report->lock,
			sequence, name_of(report->craft), report->is_identified,
			(uint64_t)report->time);
		message.was_cleared = report->was_cleared;
		return message;
	}

	MESSAGE(TOWER, DEPARTED, op_departed, port, name, report->lock,
		sequence, name_of(report->craft), (uint64_t)report->time);
	message.was_cleared = report->was_cleared;
	return message;
}

/* Return what the controller sends about a pad. Without its journal, it finds a
 * movement only by the difference between the lock and the pad. */
static struct message pad_message(const struct world *world, int pad)
{
	const struct pad_view *seen = &world->view.pads[pad];
	struct view port = view_text("east"), name = view_text(pad_names[pad]);
	int object = object_on(world, pad);

	if (world->journals[pad].count > 0)
		return report_message(pad, world->journals[pad].reports);

	bool has_moved = seen->is_arrival
				 ? object == seen->craft && search.identifies
				 : object == NOBODY;
	if (seen->lock != 0 && has_moved)
		return report_message(
			pad, &(struct report){seen->is_arrival, true, false,
				     seen->craft, seen->lock, seen->reports + 1,
				     world->now});

	if (object == NOBODY && seen->is_taken) {
		MESSAGE(TOWER, VACATED, op_vacated, port, name,
			(uint64_t)world->now);
		return message;
	}

	bool is_over = search.bug == BUG_NO_SETTLING ||
		       world->now >= seen->until + SETTLE_MS;
	if (seen->lock == 0 || !seen->is_withdrawn || !is_over)
		return (struct message){.kind = 0};
	MESSAGE(TOWER, UNUSED, op_unused, port, name, seen->lock,
		name_of(object), (uint64_t)world->now);
	return message;
}

static struct message clear_message(const struct world *world, int craft)
{
	const struct request_view *request = &world->view.requests[craft];
	bool lands = request->is_arrival;

	if (!request->is_open || !pad_fits(world, request->pad, craft, lands))
		return (struct message){.kind = 0};

	MESSAGE(TOWER, CLEAR, op_clear, search.legs[craft], request->nonce,
		lands ? MOVEMENT_ARRIVAL : MOVEMENT_DEPARTURE,
		(uint64_t)earlier_of(world->now + TICK_MS, request->end),
		lands ? 1 : 2, name_of(lands ? NOBODY : craft),
		(uint64_t)world->now);
	return message;
}

/* ---- people's transactions ---- */

static struct message request_message(const struct world *world, int craft)
{
	struct record_reservation leg = leg_of(craft);
	const struct craft *self = &world->crafts[craft];
	bool wants = leg.movement == MOVEMENT_ARRIVAL ? self->is_coming
						      : self->pad != NOBODY;

	if (!wants || leg.state == 0 || leg.asked != 0)
		return (struct message){.kind = 0};
	MESSAGE(owners[craft], REQUEST_CLEARANCE, op_request_clearance, leg.id,
		leg.movement, leg.port, leg.pad, leg.version);
	return message;
}

/* Go around to a pad, or abort a take-off. The first pad is the flight's own,
 * and no window is named for it. */
static struct message give_up_message(
	const struct world *world, int craft, int beside)
{
	struct record_reservation leg = leg_of(craft);
	time_ms start = world->now + (time_ms)beside * TICK_MS;

	if (!world->crafts[craft].is_coming) {
		MESSAGE(owners[craft], ABORT_TAKE_OFF, op_abort_take_off,
			search.legs[craft]);
		return beside ? (struct message){.kind = 0} : message;
	}

	MESSAGE(owners[craft], GO_AROUND, op_go_around, search.legs[craft],
		leg.version, view_text(beside ? "east" : ""),
		view_text(beside ? pad_names[1 - pad_of(&leg)] : ""),
		(uint64_t)start, (uint64_t)(start + 2 * TICK_MS));
	return message;
}

static struct message emergency_message(int craft, int pad)
{
	MESSAGE(owners[craft], DECLARE_EMERGENCY, op_declare_emergency,
		search.legs[craft], view_text("east"),
		view_text(pad_names[pad]));
	return message;
}

/* Stop a pad, or release it. */
static struct message staff_message(int pad)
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
typedef bool step_function(struct world *world, int which);

static bool spend(struct world *world)
{
	return world->troubles++ < search.troubles_max;
}

static bool send(struct world *world, struct message message, bool is_delayed)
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

static bool request(struct world *world, int which)
{
	return send(world, request_message(world, which % 2), which / 2);
}

static bool clear(struct world *world, int which)
{
	struct record_reservation leg = leg_of(which % 2);

	/* A view that lags could renew an emergency's clearance for ever. */
	if (leg.state == RESERVATION_CLEARED && which / 2 == 0)
		return false;
	return send(world, clear_message(world, which % 2), which / 2);
}

static bool report(struct world *world, int which)
{
	return send(world, pad_message(world, which % 2), which / 2);
}

static bool give_up(struct world *world, int which)
{
	return spend(world) &&
	       send(world, give_up_message(world, which % 2, which / 2), false);
}

static bool declare(struct world *world, int which)
{
	return world->crafts[which % 2].is_coming && spend(world) &&
	       send(world, emergency_message(which % 2, which / 2), false);
}

static bool stop_or_release(struct world *world, int pad)
{
	struct message message = staff_message(pad);

	return (message.kind == OP_RELEASE_STOP || spend(world)) &&
	       send(world, message, false);
}

static void drop_delayed(struct world *world)
{
	memset(&world->delayed, 0, sizeof(world->delayed));
	world->is_old = world->is_overtaken = false;
}

static bool arrive_late(struct world *world, int unused)
{
	struct message message = world->delayed;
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

static void leave(struct world *world, int craft)
{
	struct craft *self = &world->crafts[craft];
	int pad = self->pad;

	self->pad = NOBODY;
	memset(self->permits, 0, sizeof(self->permits));
	measure(world, pad, craft, false);
}

static bool move(struct world *world, int which)
{
	int craft = which % 2, pad = which / 2;
	struct craft *self = &world->crafts[craft];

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
static bool hover(struct world *world, int craft)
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
static bool pass_by(struct world *world, int pad)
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

static bool lose_disk(struct world *world, int unused)
{
	(void)unused;
	if (world->journals[0].count + world->journals[1].count == 0)
		return false;
	memset(world->journals, 0, sizeof(world->journals));
	return spend(world);
}

/* A view is never older than a tick. */
static bool lag(struct world *world, int unused)
{
	(void)unused;
	world->view_lags = !world->view_lags;
	return !world->view_lags || spend(world);
}

static void advance(struct world *world)
{
	struct state *state = f->memory.state;
	time_ms due;

	world->now += TICK_MS;
	world->view_lags = false;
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

static bool tick(struct world *world, int unused)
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

static void check_state(struct world *world)
{
	struct violation found = {0};
	struct op_context context;

	if (violation_in_state(f->memory.state, &found))
		expect(false, invariant_text(found.rule));

	for (int i = 0; i < CRAFTS; i++) {
		arena_mark mark = arena_now(&f->memory.arena);
		struct message message = emergency_message(i, 0);

		if (!world->crafts[i].is_coming)
			continue;
		expect(apply(&message, &context) &&
				(leg_of(i).flags & RECORD_AIRBORNE) != 0,
			"a pilot in the air can declare an emergency");
		arena_rollback(&f->memory.arena, mark);
	}
}

static bool is_at_rest(const struct world *world)
{
	return !world->crafts[0].is_coming && !world->crafts[1].is_coming &&
	       world->view.pads[0].lock == 0 && world->view.pads[1].lock == 0;
}

/* Let everybody do their part. A pilot who finds no place for a while declares
 * an emergency, and the staff carry aircraft off the pads. */
static void calm_tick(struct world *world, int number)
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

static void check_way_out(struct world world)
{
	arena_mark mark = arena_now(&f->memory.arena);

	for (int i = 0; i < CALM_TICKS && !is_at_rest(&world); i++)
		calm_tick(&world, i);
	expect(is_at_rest(&world), "every aircraft lands, and every lock ends");
	arena_rollback(&f->memory.arena, mark);
}

/* ---- the search ---- */

static uint64_t digest_of(const struct world *world)
{
	struct hash root = state_root(f->memory.state);
	uint64_t words[sizeof(*world) / 8], sum;

	memcpy(&sum, &root, sizeof(sum));
	memcpy(words, world, sizeof(words));
	for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++)
		sum = mix(sum, words[i]);
	return sum;
}

static void explore(const struct world *world)
{
	for (size_t i = 0; i < 4 * sizeof(steps) / sizeof(*steps); i++) {
		const char *name = steps[i / 4].names[i % 4];
		arena_mark mark = arena_now(&f->memory.arena);
		struct world next;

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
static void send_in(struct world *world, int craft, time_ms start, time_ms end)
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

	struct message all[3];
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
	bool takes_off, bool identifies, int troubles_max, enum bug bug)
{
	static struct world world;

	ledger_open();
	search = (struct search){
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
	assert_string_equal(run(true, true, 0, BUG_UNCOUNTED),
		"a movement is recorded once");
	assert_string_equal(run(true, true, 1, BUG_IGNORES_STOPS),
		"a stopped pad has no order");
}
