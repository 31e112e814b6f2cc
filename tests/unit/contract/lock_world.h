/* tests/unit/contract/lock_world.h -- the world of lock_exhaustive.c: its
 * state, its ledger, and a controller that has no memory. */
#ifndef PERCH_TESTS_UNIT_CONTRACT_LOCK_WORLD_H
#define PERCH_TESTS_UNIT_CONTRACT_LOCK_WORLD_H

#include "unit/fixtures/explored.h"
#include "unit/fixtures/ledger_fixture.h"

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
enum lock_bug {
	BUG_NONE,
	BUG_NO_SETTLING,   /* ends a lock as soon as that is withdrawn */
	BUG_NAMES_ANY,     /* takes any object for the aircraft */
	BUG_UNCOUNTED,     /* its reports have no sequence */
	BUG_IGNORES_STOPS, /* gives orders under a withdrawn lock */
	BUG_NO_WAIT,       /* forgets that a lost report may be on its way */
};

struct lock_craft {
	int pad;               /* NOBODY: it is on none of these pads */
	bool is_coming;        /* the aircraft flies, with its landing here */
	time_ms permits[PADS]; /* until when an order can still move it */
};

struct kept_report {
	bool is_arrival, is_identified, was_cleared;
	int craft; /* NOBODY: the sensor has no name for it */
	uint32_t lock, sequence;
	time_ms time;
};

struct lock_message {
	enum who who;
	uint8_t kind; /* 0: there is none */
	uint8_t size;
	uint8_t body[72];
	bool was_cleared; /* a report of a movement that had a clearance */
};

/* The controller's copy of the port's state. */
struct lock_port_view {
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
struct lock_world {
	time_ms now;
	int troubles;
	struct lock_craft crafts[CRAFTS];
	int passer_by; /* the pad that somebody crosses, or NOBODY */
	struct lock_journal {
		int count;
		struct kept_report reports[JOURNAL_MAX];
	} journals[PADS];
	int unrecorded[PADS]; /* measured, and not on the ledger */
	int new_for; /* ticks until all that a lost disk has sent is expired */
	bool view_lags;
	struct lock_port_view view;
	struct lock_message delayed;
	bool is_old;       /* the message expires with the next tick */
	bool is_overtaken; /* its sender has said stop since */
};

static const char *const pad_names[] = {"a", "b"};
static const char *const craft_names[] = {"X1", "Y1"};
static const enum who owners[] = {ALICE, BOB};

static struct lock_search {
	enum lock_bug bug;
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
	struct lock_message message = {signer, OP_##NAME};                     \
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
static bool apply(
	const struct lock_message *message, struct op_context *context)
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

static void check_report(struct lock_world *world,
	const struct lock_message *message, const struct op_context *context)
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

static bool deliver(
	struct lock_world *world, const struct lock_message *message)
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

static int object_on(const struct lock_world *world, int pad)
{
	for (int i = 0; i < CRAFTS; i++) {
		if (world->crafts[i].pad == pad)
			return i;
	}
	return world->passer_by == pad ? PASSER_BY : NOBODY;
}

static void read_port(struct lock_port_view *view)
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

static bool pad_fits(
	const struct lock_world *world, int pad, int craft, bool lands)
{
	return world->journals[pad].count == 0 &&
	       object_on(world, pad) == (lands ? NOBODY : craft);
}

static void give_order(struct lock_world *world, int pad)
{
	const struct pad_view *seen = &world->view.pads[pad];

	if (seen->lock == 0 || world->now >= seen->until ||
		(seen->is_withdrawn && search.bug != BUG_IGNORES_STOPS) ||
		!pad_fits(world, pad, seen->craft, seen->is_arrival))
		return;

	expect(!seen->is_stopped, "a stopped pad has no order");
	const struct lock_craft *other = &world->crafts[1 - seen->craft];
	for (int i = 0; i < PADS; i++)
		expect(other->permits[i] <= world->now, "one at a time");

	struct lock_craft *craft = &world->crafts[seen->craft];
	if (craft->is_coming == seen->is_arrival)
		craft->permits[pad] = seen->until + SETTLE_MS;
}

/* The controller's step after any event. */
static void control(struct lock_world *world)
{
	if (!world->view_lags)
		read_port(&world->view);

	for (int pad = 0; pad < PADS; pad++) {
		struct lock_journal *journal = &world->journals[pad];
		struct kept_report *oldest = journal->reports;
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
static void measure(
	struct lock_world *world, int pad, int object, bool is_arrival)
{
	struct lock_journal *journal = &world->journals[pad];
	const struct pad_view *seen = &world->view.pads[pad];
	struct record_pad truth = pad_record(pad);
	bool has_name =
		object != PASSER_BY && (search.identifies || !is_arrival);

	assert_true(journal->count < JOURNAL_MAX);
	struct kept_report *report = &journal->reports[journal->count++];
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

static struct lock_message report_message(
	int pad, const struct kept_report *report)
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
static struct lock_message pad_message(const struct lock_world *world, int pad)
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
			pad, &(struct kept_report){seen->is_arrival, true,
				     false, seen->craft, seen->lock,
				     seen->reports + 1, world->now});

	if (object == NOBODY && seen->is_taken) {
		MESSAGE(TOWER, VACATED, op_vacated, port, name,
			(uint64_t)world->now);
		return message;
	}

	bool is_over = search.bug == BUG_NO_SETTLING ||
		       world->now >= seen->until + SETTLE_MS;
	bool may_be_reported = seen->is_arrival && object != NOBODY &&
			       world->new_for > 0 && search.bug != BUG_NO_WAIT;
	if (seen->lock == 0 || !seen->is_withdrawn || !is_over ||
		may_be_reported)
		return (struct lock_message){.kind = 0};
	MESSAGE(TOWER, UNUSED, op_unused, port, name, seen->lock,
		name_of(object), (uint64_t)world->now);
	return message;
}

static struct lock_message clear_message(
	const struct lock_world *world, int craft)
{
	const struct request_view *request = &world->view.requests[craft];
	bool lands = request->is_arrival;

	if (!request->is_open || !pad_fits(world, request->pad, craft, lands))
		return (struct lock_message){.kind = 0};

	MESSAGE(TOWER, CLEAR, op_clear, search.legs[craft], request->nonce,
		lands ? MOVEMENT_ARRIVAL : MOVEMENT_DEPARTURE,
		(uint64_t)earlier_of(world->now + TICK_MS, request->end),
		lands ? 1 : 2, name_of(lands ? NOBODY : craft),
		(uint64_t)world->now);
	return message;
}

#endif
