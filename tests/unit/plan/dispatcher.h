/* tests/unit/plan/dispatcher.h -- plan alice's requests, and execute them on
 * the real contract.
 *
 * Each request is planned three times: with all of alice's reservations, with
 * the facts that a server reads from its state, and with those that a wallet
 * gets from an evaluator. All must give one plan, the check before signing must
 * accept it, and the ledger must grant it at its stated cost.
 */
#ifndef PERCH_TESTS_UNIT_PLAN_DISPATCHER_H
#define PERCH_TESTS_UNIT_PLAN_DISPATCHER_H

#include "unit/fixtures/flight_ops.h"
#include "unit/fixtures/policy_ops.h"

#include "client/convert.h"
#include "plan/bounds.h"
#include "plan/facts_state.h"
#include "plan/ledger.h"
#include "plan/proof.h"
#include "plan/stop.h"

#define DAY_MS (24 * HOUR)
#define MONDAY INT64_C(1700438400000) /* 2023-11-20, in UTC */

enum {
	BOOKINGS_MAX = 4096,
	CHANGES_MAX = 16384,
	BILL_LINES_MAX = 16384,
	ROUNDS_MAX = 256
};

/* The evaluator's archive, for alice. */
static struct {
	struct archived {
		struct perch_reservation now, planned;
		bool has_setback; /* the ledger has moved it to another pad */
	} bookings[BOOKINGS_MAX];
	struct perch_transition changes[CHANGES_MAX];
	struct due lines[BILL_LINES_MAX];
	size_t count, change_count, line_count;
	bool has_history;
} archive;

/* The last request's results. */
static struct plan plan;
static struct plan_trial trial;
static int64_t cost;

static bool is_id(const void *a, const void *b)
{
	return memcmp(a, b, ID_SIZE) == 0;
}

static struct perch_reservation *find_booking(const struct perch_id *id)
{
	for (size_t i = 0; i < archive.count; i++) {
		if (is_id(&archive.bookings[i].now.id, id))
			return &archive.bookings[i].now;
	}
	return NULL;
}

static void archive_change(const struct transition *change)
{
	assert_true(archive.change_count < CHANGES_MAX &&
		    archive.count < BOOKINGS_MAX);
	struct perch_transition *kept =
		&archive.changes[archive.change_count++];

	*kept = (struct perch_transition){.height = f->height,
		.from = change->from,
		.to = change->to,
		.cause = change->cause};
	record_reservation_export(&kept->reservation, &change->record);

	struct archived *one =
		(struct archived *)find_booking(&kept->reservation.id);
	if (one == NULL)
		one = &archive.bookings[archive.count++];
	one->now = kept->reservation;
	if (change->from == RESERVATION_NONE || change->cause == OP_AMEND)
		one->planned = one->now;
	one->has_setback =
		(one->has_setback && change->from != RESERVATION_NONE) ||
		strcmp(one->now.port, one->planned.port) != 0 ||
		strcmp(one->now.pad, one->planned.pad) != 0;
}

static void archive_line(const struct due *line)
{
	size_t at = 0;

	while (at < archive.line_count &&
		!(is_id(&archive.lines[at].reservation, &line->reservation) &&
			archive.lines[at].window == line->window &&
			archive.lines[at].kind == line->kind))
		at++;
	assert_true(at < BILL_LINES_MAX);
	archive.line_count += at == archive.line_count;
	archive.lines[at] = *line;
}

/* Move the block's changes to the archive. Flags and terms can change without a
 * transition. */
static void archive_block(void)
{
	const struct key *alice = &keys_of(ALICE)->key;
	struct record_reservation record;

	for (size_t i = 0; i < f->transitions->count; i++) {
		if (key_equal(&f->transitions->items[i].record.operator_key,
			    alice))
			archive_change(&f->transitions->items[i]);
	}
	for (size_t i = 0; i < f->transitions->due_count; i++) {
		if (key_equal(&f->transitions->dues[i].operator_key, alice))
			archive_line(&f->transitions->dues[i]);
	}
	for (size_t i = 0; f->transitions->count > 0 && i < archive.count;
		i++) {
		struct id id = write_id(&archive.bookings[i].now.id);

		if (state_reservation(f->memory.state, &id, &record))
			record_reservation_export(
				&archive.bookings[i].now, &record);
	}
	transitions_rollback(f->transitions, (struct transitions_mark){0});
}

static void go_to(time_ms time)
{
	archive_block();
	do {
		time_ms next =
			earlier_of(time, state_block_due(f->memory.state));

		begin_block(next > f->now ? next : f->now + 1);
		archive_block();
	} while (f->now < time);
}

static int64_t bill(void)
{
	int64_t sum = 0;

	for (size_t i = 0; i < archive.line_count; i++)
		sum += (int64_t)archive.lines[i].amount;
	return sum;
}

/* Begin on Monday at 05:00, with haneda (pads A, B), kansai (A, B, C) and naha
 * (A). */
static void dispatcher_open(time_ms buffer_ms)
{
	static const char *const ports[] = {"haneda", "kansai", "naha"},
				 *const groups[] = {"ab", "abc", "a"},
				 *const pads[] = {"A", "B", "C"};
	struct state_limits limits = state_limits_small;

	f->genesis->protocol_version = PROTOCOL_NEWEST;
	f->genesis->port_count = 0;
	f->genesis->parties[ALICE].quota = f->genesis->parties[BOB].quota =
		100000;
	for (size_t i = 0; i < 3; i++) {
		struct record_port *port = &f->genesis->ports[i];

		add_port(f->genesis, ports[i], groups[i], 0, buffer_ms,
			buffer_ms);
		port->duration = 5 * MINUTE;
		for (size_t k = 0; k < port->pads_count; k++)
			port->pads[k].name = port->pads[k].group =
				view_text(pads[k]);
	}

	limits.reservations_max = limits.group_max = limits.port_max =
		4 * BOOKINGS_MAX;
	limits.replay_cache_max = 16384;
	f->now = f->genesis->time = MONDAY + 5 * HOUR;
	ledger_restart(&limits);
	archive.count = archive.change_count = archive.line_count = 0;
	archive.has_history = true;
	assert_int_equal(set_price(TOWER, "kansai", "base", "10 * length"), 0);
}

/* ---- facts ---- */

static void add_log_line(struct plan_facts *facts, const struct archived *one)
{
	const struct perch_reservation *now = &one->now;
	bool has_moved = stop_is_on_pad(now) || now->state == PERCH_RELEASED;
	struct perch_logged_flight line = {true, now->id, now->has_pair,
		now->pair, now->movement, .planned_start = one->planned.start,
		.start = now->start, .end = now->end, .state = now->state,
		.departed = has_moved && now->movement == PERCH_DEPARTURE,
		.landed = has_moved && now->movement != PERCH_DEPARTURE};

	memcpy(line.aircraft, now->aircraft, PLAN_NAME_SIZE);
	memcpy(line.port, now->port, PLAN_NAME_SIZE);
	memcpy(line.pad, now->pad, PLAN_NAME_SIZE);
	memcpy(line.planned_port, one->planned.port, PLAN_NAME_SIZE);
	memcpy(line.planned_pad, one->planned.pad, PLAN_NAME_SIZE);
	plan_add_line(facts, &line);
}

static void fetch(
	struct plan_facts *facts, const struct plan_need *need, bool is_wallet)
{
	if (need->kind == PLAN_NEED_PORT || need->kind == PLAN_NEED_TIMETABLE)
		plan_read_state(facts, f->memory.state, need, false);
	for (size_t i = 0; need->kind == PLAN_NEED_HISTORY &&
			   archive.has_history && i < archive.change_count;
		i++) {
		if (is_id(&archive.changes[i].reservation.id, &need->id))
			plan_add_change(facts, &archive.changes[i]);
	}

	/* The two programs get their rows in different orders. */
	for (size_t i = 0; i < archive.count; i++) {
		const struct archived *one =
			&archive.bookings[is_wallet ? i
						    : archive.count - 1 - i];
		const struct perch_reservation *now = &one->now;
		bool is_listed =
			(need->kind == PLAN_NEED_FLIGHTS ||
				need->kind == PLAN_NEED_LOG) &&
			(need->name[0] == '\0' ||
				strcmp(need->name, now->aircraft) == 0) &&
			now->start < need->period.until;
		/* A wallet's page goes on after the period, so it can have a
		 * later landing without its take-off. */
		bool is_in_timetable =
			need->kind == PLAN_NEED_TIMETABLE &&
			strcmp(need->name, now->port) == 0 &&
			now->state < PERCH_WAITLISTED &&
			(now->start < need->period.until ||
				(is_wallet && i % 3 == 0)) &&
			(now->end > need->period.from || stop_is_on_pad(now));

		if (is_in_timetable && is_wallet)
			plan_add_taken(facts, now, "alice");
		if (is_listed && (is_wallet || need->kind == PLAN_NEED_LOG))
			add_log_line(facts, one);
		else if (is_listed || is_in_timetable ||
			 (need->kind == PLAN_NEED_RESERVATION &&
				 is_id(&need->id, &now->id)))
			plan_add_own(facts, now, 0);
	}
	plan_need_done(facts, need);
}

/* Prove plan.unproved. False: one of them is not live. */
static bool prove(struct plan_facts *facts, const struct plan *made)
{
	size_t count = 0;

	for (size_t i = 0; i < made->unproved_count; i++) {
		for (size_t k = 0; k < archive.count; k++) {
			const struct perch_reservation *now =
				&archive.bookings[k].now;

			if (now->state < PERCH_WAITLISTED &&
				is_id(&now->id, &made->unproved[i].id)) {
				plan_add_proved(facts, now,
					&known_find_port(facts, now->port)
						 ->record);
				count++;
			}
		}
	}
	return count == made->unproved_count;
}

/* ---- planning ---- */

/* Unless NULL, this changes the facts of a wallet after each answer. */
static void (*lie)(struct plan_facts *facts);

/* Go round the loop of plan.h. Return the facts, which the caller frees. */
static struct plan_facts *make_plan_from(struct plan_facts *facts,
	struct plan *out, const struct plan_request *request, bool is_wallet)
{
	struct state *state = f->memory.state;

	for (size_t round = 0;; round++) {
		enum err err = plan_make(out, facts, request, f->now, SIZE_MAX);

		assert_true(round < ROUNDS_MAX && err != ERR_FULL);
		for (size_t i = 0; i < out->need_count; i++)
			fetch(facts, &out->needs[i], is_wallet);
		if (is_wallet && lie != NULL)
			lie(facts);
		if (is_wallet)
			assert_true(prove(facts, out));
		if (err != ERR_OK || (is_wallet && out->unproved_count > 0))
			continue;

		arena_mark mark = arena_now(state_arena(state));
		assert_int_equal(
			plan_try(&trial, out, state, &keys_of(ALICE)->key,
				&(struct id){{1}}, SIZE_MAX),
			ERR_OK);
		arena_rollback(state_arena(state), mark);
		/* The planner foresees all other refusals. */
		if (out->obstacle_count > 0 ||
			trial.refusal.code != REFUSAL_PORT_RULE ||
			!plan_avoid(facts, &out->steps[trial.refused_step],
				&trial.refusal))
			return facts;
	}
}

static struct plan_facts *make_plan(
	struct plan *out, const struct plan_request *request, bool is_wallet)
{
	return make_plan_from(plan_facts_new(), out, request, is_wallet);
}

static struct plan_facts *all_flights(void)
{
	struct plan_facts *facts = plan_facts_new();
	struct plan_need need = {PLAN_NEED_FLIGHTS, .period = {0, INT64_MAX}};

	fetch(facts, &need, false);
	need.kind = PLAN_NEED_LOG;
	fetch(facts, &need, false);
	return facts;
}

/* Return a plan's notes and steps as lines, which the caller frees. */
static char *plan_lines(const struct plan *made, const struct plan_facts *facts)
{
	char *lines, texts[2][PLAN_TEXT_SIZE];
	size_t size;
	FILE *file = open_memstream(&lines, &size);

	for (size_t i = 0; i < made->note_count; i++) {
		const struct plan_note *note = &made->notes[i];

		fprintf(file, "level %d, %s %s: %s\n", note->level,
			note->subject.aircraft,
			plan_window_text(
				texts[0], &note->subject, facts, false),
			plan_note_text(texts[1], note, facts, false));
	}
	for (size_t i = 0, tx = 0; i < made->step_count; i++) {
		const struct plan_step *step = &made->steps[i];

		tx += tx < made->tx_count && made->txs[tx].first == i;
		fprintf(file, "%zu in %zu: %s %s %s -> %s %s, %d JPY\n", i, tx,
			op_find(step->kind)->name, step->before.aircraft,
			plan_window_text(texts[0], &step->before, facts, false),
			step->after.aircraft,
			plan_window_text(texts[1], &step->after, facts, false),
			(int)step->price.price);
	}
	fclose(file);
	return lines;
}

static char *last_lines;     /* those of the last plan */
static char test_place[200]; /* the scene or the seed */

#define EXPECT(condition, ...)                                                 \
	do {                                                                   \
		if (!(condition)) {                                            \
			fprintf(stderr, "%s%s: ", last_lines, test_place);     \
			fprintf(stderr, __VA_ARGS__);                          \
			fail();                                                \
		}                                                              \
	} while (0)

/* A wallet has no lines of statements, but quotes and the terms. */
static int64_t wallet_cost(const struct plan_facts *facts)
{
	struct plan_cost sum;

	assert_int_equal(plan_cost(&sum, &plan, facts, f->now), ERR_OK);
	return sum.sums[0].more;
}

/* ---- the check before signing ---- */

static size_t list_ops(struct bounds_op *ops)
{
	static uint8_t bodies[4 * BOOKINGS_MAX][OP_RESERVE_BYTES_MAX];
	size_t count = 0;

	for (size_t tx = 0; tx < plan.tx_count; tx++) {
		perch_tx_start(&trial.tx, PERCH_ALL);
		assert_int_equal(
			plan_write(&trial.tx, &plan, tx, false), PERCH_OK);
		for (size_t i = 0; i < trial.tx.op_count; i++, count++) {
			size_t size = trial.tx.ops[i].size;

			memcpy(bodies[count], trial.tx.ops[i].body, size);
			ops[count] =
				(struct bounds_op){tx, trial.tx.ops[i].kind,
					view_of(bodies[count], size)};
		}
	}
	return count;
}

/* List the archive as perch-web does: an ended half keeps its flight. */
static void list_rows(struct bounds_row *rows)
{
	for (size_t i = 0; i < archive.count; i++) {
		const struct archived *one = &archive.bookings[i];

		rows[i] = bounds_row_of(&one->now);
		rows[i].has_history = true;
		rows[i].has_setback = rows[i].was_moved = one->has_setback;
	}
	for (size_t i = 0; i < archive.count; i++) {
		const struct archived *other =
			(struct archived *)find_booking(&rows[i].pair);

		if (rows[i].has_pair && other != NULL && !other->now.has_pair) {
			rows[other - archive.bookings].has_pair = true;
			rows[other - archive.bookings].pair = rows[i].window.id;
		}
	}
}

/* The check must accept each plan that can be signed, at its stated cost. */
static void expect_within_bounds(
	const struct plan_request *asked, const struct plan_facts *facts)
{
	static const char *const names[] = {"haneda", "kansai", "naha"};
	static struct bounds_op ops[4 * BOOKINGS_MAX];
	static struct bounds_row rows[BOOKINGS_MAX];
	struct bounds_port ports[3] = {};
	struct plan_request request = *asked;

	for (size_t i = 0; i < 3; i++) {
		const struct known_port *port =
			known_find_port(facts, names[i]);

		if (port != NULL)
			ports[i] = (struct bounds_port){"", port->clock,
				port->record.before, port->record.after,
				port->record.duration};
		snprintf(ports[i].name, PLAN_NAME_SIZE, "%s", names[i]);
	}
	/* A client names the stand-in, which the planner has chosen here. */
	for (size_t i = 0; i < plan.step_count && request.swaps; i++) {
		const char *aircraft = plan.steps[i].after.aircraft;

		if (aircraft[0] != '\0' && strncmp(aircraft, "JA", 2) != 0)
			memcpy(request.stand_in, aircraft, PLAN_NAME_SIZE);
	}
	list_rows(rows);

	struct bounds_input input = {
		&request, ops, rows, ports, list_ops(ops), archive.count, 3};
	struct bounds *bounds = bounds_new(&input);
	enum bounds_verdict verdict = bounds_check(bounds);
	EXPECT(verdict == BOUNDS_KEPT, "action %d: the plan %s", request.action,
		bounds_text(verdict));
	EXPECT(bounds_keeps_cost(bounds, &trial.cost),
		"the limits exceed the cost");
	bounds_free(&bounds);
}

/* Plan a request. True: the plan can be signed. */
static bool dispatcher_plan(const struct plan_request *request)
{
	go_to(f->now);
	struct plan_facts *facts =
		make_plan_from(all_flights(), &plan, request, false);
	free(last_lines);
	last_lines = plan_lines(&plan, facts);

	for (int is_wallet = 0; is_wallet < 2; is_wallet++) {
		plan_facts_free(&facts);
		facts = make_plan(&plan, request, is_wallet);

		char *lines = plan_lines(&plan, facts);
		EXPECT(strcmp(lines, last_lines) == 0, "a %s plans:\n%s",
			is_wallet ? "wallet" : "server", lines);
		free(lines);
	}
	EXPECT(plan_check_proved(&plan, facts, request) != PLAN_CONTRADICTED,
		"true facts contradict each other");

	bool is_ready = plan.obstacle_count == 0 && trial.refusal.code == 0;
	cost = trial.cost.sums[0].more;
	EXPECT(!plan.is_refusable || trial.refusal.code != 0,
		"the ledger sees no obstacle");
	EXPECT(!is_ready || wallet_cost(facts) == cost,
		"it costs %d, but a wallet says %d", (int)cost,
		(int)wallet_cost(facts));
	if (is_ready)
		expect_within_bounds(request, facts);
	plan_facts_free(&facts);
	return is_ready;
}

/* Execute a transaction of the plan, with its limits. */
static void dispatcher_send(size_t index)
{
	struct tx_builder *builder = new_tx(ALICE, TX_MODE_ALL);

	perch_tx_start(&trial.tx, PERCH_ALL);
	assert_int_equal(plan_write(&trial.tx, &plan, index, false), PERCH_OK);
	for (size_t i = 0; i < trial.tx.op_count; i++) {
		memcpy(builder->bodies[i], trial.tx.ops[i].body,
			trial.tx.ops[i].size);
		add_encoded_op(
			builder, trial.tx.ops[i].kind, trial.tx.ops[i].size);
	}
	EXPECT(submit_op() == REFUSAL_GRANTED, "transaction %zu is refused",
		index + 1);
	go_to(f->now);
}

/* Execute the plan. `check`, if not NULL, runs after each transaction. */
static void dispatcher_sign(void (*check)(void))
{
	int64_t before = bill();

	for (size_t i = 0; i < plan.tx_count; i++) {
		dispatcher_send(i);
		if (check != NULL)
			check();
	}
	EXPECT(bill() - before == cost, "the bill grows by %d, not by %d",
		(int)(bill() - before), (int)cost);
}

static bool dispatcher_ask(
	const struct perch_reservation *half, unsigned movement)
{
	struct op_request_clearance ask = {write_id(&half->id), movement,
		view_text(half->port), view_text(half->pad), half->version,
		view_text(half->aircraft)};

	ADD_OP(new_tx(ALICE, TX_MODE_ALL), op_request_clearance, &ask);
	return submit_op() == 0;
}

/* Let an aircraft take off or land now. False: the ledger does not clear it. */
static bool dispatcher_move(const struct perch_reservation *half)
{
	struct id id = write_id(&half->id);

	if (!dispatcher_ask(half, half->movement) ||
		clear(TOWER, &id, half->movement) != 0)
		return false;
	assert_int_equal(
		(half->movement == PERCH_DEPARTURE ? departed : landed)(
			TOWER, half->port, half->pad, &id, half->aircraft),
		0);
	go_to(f->now);
	return true;
}

static int by_start(const void *a, const void *b)
{
	const struct perch_reservation
		*one = *(struct perch_reservation *const *)a,
		*other = *(struct perch_reservation *const *)b;

	return (one->start > other->start) - (one->start < other->start);
}

/* List an aircraft's live reservations in order of start, and return their
 * number. */
static size_t list_day(
	const struct perch_reservation **out, const char *aircraft)
{
	size_t count = 0;

	for (size_t i = 0; i < archive.count; i++) {
		const struct perch_reservation *one = &archive.bookings[i].now;

		if (one->state < PERCH_WAITLISTED &&
			strcmp(one->aircraft, aircraft) == 0)
			out[count++] = one;
	}
	qsort(out, count, sizeof(*out), by_start);
	return count;
}

#endif
