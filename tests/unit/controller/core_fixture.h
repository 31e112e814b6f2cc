/* tests/unit/controller/core_fixture.h -- a simulated port for tests of the
 * controller's core (services/controller/core/core.h). Pads A and B form one
 * group, pad C another. The test sets the ledger and the measurements. */
#ifndef PERCH_TESTS_UNIT_CONTROLLER_CORE_FIXTURE_H
#define PERCH_TESTS_UNIT_CONTROLLER_CORE_FIXTURE_H

#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "contract/refusal.h"
#include "controller/core/core.h"
#include "controller/core/query.h"

enum { PAD_A, PAD_B, PAD_C, PADS, RESERVATIONS_MAX = 8, MINUTE = 60000 };

#define BEGIN INT64_C(1800000000000)

static struct {
	struct core core;
	int64_t now;
	uint64_t height;
	struct perch_port port;
	struct pad_state pads[PADS];
	size_t count;
	struct perch_reservation reservations[RESERVATIONS_MAX];
	struct core_actions actions; /* the core's actions; tests clear them */
	enum readiness_state destination; /* 0 stands for READINESS_READY */
	bool no_certificates;             /* the nodes certify no block */
	bool expects_landing; /* also one that is too far ahead for the core */
	struct interlock interlock;
	struct journal journal, saved;
	struct perch_key key; /* the next process signs with it */
	struct perch_key op_signer;
	bool hides_blocks; /* no feed confirms that the operations are complete
			    */
} fixture;

/* ---- sending events ---- */

static inline void send_event(struct core_event event);

/* Carry out an action of the core. The interlock must not refuse an order,
 * unless another order is open, as with two simultaneous emergencies. A
 * requested certificate arrives at once. */
static inline void act(const struct core_action *action)
{
	bool is_new;

	if (action->type == ACTION_MOVE &&
		!interlock_order(&fixture.interlock, action->pad,
			&action->movement, fixture.now, &is_new))
		assert_non_null(interlock_find_blocking(&fixture.interlock,
			action->pad, action->movement.aircraft));
	if (action->type == ACTION_ABORT)
		interlock_aborted(&fixture.interlock, action->pad, fixture.now);
	if (action->type == ACTION_SAVE)
		fixture.saved = fixture.journal;
}

static inline void send_event(struct core_event event)
{
	struct core_actions out;

	event.now = fixture.now;
	core_step(&fixture.core, &event, &out);
	for (size_t i = 0; i < out.count; i++) {
		if (out.items[i].type == ACTION_ASK_DESTINATION)
			continue;
		assert_true(fixture.actions.count < CORE_ACTIONS_MAX);
		fixture.actions.items[fixture.actions.count++] = out.items[i];
		act(&out.items[i]);
	}

	for (size_t i = 0; i < out.count; i++) {
		if (out.items[i].type == ACTION_ASK_DESTINATION)
			send_event((struct core_event){CORE_DESTINATION,
				.pad = out.items[i].pad,
				.verdict = {true, fixture.destination != 0
							  ? fixture.destination
							  : READINESS_READY}});
	}
}

static inline void send_pads(void)
{
	for (size_t i = 0; i < PADS; i++) {
		if (fixture.pads[i].is != PAD_UNKNOWN)
			fixture.pads[i].measured = fixture.now;
		interlock_measured(&fixture.interlock, i, &fixture.pads[i]);
	}
	send_event(
		(struct core_event){.type = CORE_PADS, .states = fixture.pads});
}

static inline void send_covered(uint64_t height)
{
	if (!fixture.hides_blocks)
		send_event((struct core_event){
			.type = CORE_COVERED, .height = height});
}

/* Pass a granted operation of the block at `height`, which a person has signed.
 */
static inline void send_op_at(
	uint64_t height, struct perch_op op, struct perch_outcome outcome)
{
	send_event((struct core_event){.type = CORE_OP,
		.height = height,
		.as_of = fixture.now,
		.signer = fixture.op_signer,
		.op = &op,
		.outcome = &outcome});
	send_covered(height);
}

/* Pass an operation about a reservation, in a new block. The receipt shows the
 * reservation as it is. */
static inline void send_op(
	struct perch_op op, const struct perch_reservation *r)
{
	struct perch_outcome outcome = {.reservation = r->id,
		.has_slot = op.kind == PERCH_OP_DECLARE_EMERGENCY ||
			    op.kind == PERCH_OP_GO_AROUND,
		.start = r->start,
		.end = r->end,
		.state = r->state};

	op.reservation = r->id;
	memcpy(outcome.port, r->port, sizeof(r->port));
	memcpy(outcome.pad, r->pad, sizeof(r->pad));
	send_op_at(++fixture.height, op, outcome);
}

static inline void send_ledger(void)
{
	send_event((struct core_event){.type = CORE_LEDGER,
		.height = ++fixture.height,
		.port = &fixture.port,
		.reservations = fixture.reservations,
		.count = fixture.count,
		.expects_landing = fixture.expects_landing});
}

static inline void send_sync(void)
{
	send_event(
		(struct core_event){.type = CORE_SYNC, .as_of = fixture.now});
}

/* Let time pass, with measurements but without other events. */
static inline void pass_time(int64_t how_long)
{
	for (int64_t end = fixture.now + how_long; fixture.now < end;) {
		fixture.now += 500;
		send_sync();
		send_pads();
	}
}

/* Start a new process, which has no current view yet. */
static inline void start_core(void)
{
	struct core_config config = {.port = "haneda",
		.clearance_ms = MINUTE,
		.weather_ms = 2 * MINUTE,
		.key = fixture.key,
		.interlock = &fixture.interlock,
		.journal = &fixture.journal};

	fixture.journal = fixture.saved;
	core_end(&fixture.core);
	core_start(&fixture.core, &config);
	send_ledger();
	send_pads();
}

static inline void restart_core(void)
{
	start_core();
	send_sync();
}

static inline void begin(void)
{
	static const char *const names[PADS][2] = {
		{"A", "near"}, {"B", "near"}, {"C", "far"}};

	core_end(&fixture.core);
	memset(&fixture, 0, sizeof(fixture));
	fixture.now = BEGIN;
	snprintf(fixture.port.name, sizeof(fixture.port.name), "haneda");
	fixture.port.pads_count = PADS;
	fixture.port.next_number = 1;
	for (size_t i = 0; i < PADS; i++) {
		struct perch_pad *pad = &fixture.port.pads[i];

		snprintf(pad->name, sizeof(pad->name), "%s", names[i][0]);
		snprintf(pad->group, sizeof(pad->group), "%s", names[i][1]);
		pad->open = true;
		fixture.pads[i].is = PAD_EMPTY;
		interlock_add_pad(&fixture.interlock, names[i][0], names[i][1]);
	}
	restart_core();
	fixture.actions.count = 0;
}

static inline struct perch_reservation *add_reservation(
	size_t pad, const char *aircraft, enum perch_movement movement)
{
	struct perch_reservation *r = &fixture.reservations[fixture.count++];

	*r = (struct perch_reservation){
		.start = fixture.now - 1000,
		.end = fixture.now + 5 * MINUTE,
		.state = PERCH_CONFIRMED,
		.movement = movement,
	};
	r->id.bytes[0] = (uint8_t)fixture.count;
	snprintf(r->port, sizeof(r->port), "haneda");
	memcpy(r->pad, fixture.port.pads[pad].name, sizeof(r->pad));
	snprintf(r->aircraft, sizeof(r->aircraft), "%s", aircraft);
	return r;
}

/* Begin a test with a reservation of pad A for the aircraft JA01. */
static inline struct perch_reservation *begin_with(enum perch_movement movement)
{
	begin();
	return add_reservation(PAD_A, "JA01", movement);
}

/* Do the same as begin_with, and let the core read the reservation from the
 * ledger. */
static inline struct perch_reservation *begin_reserved(
	enum perch_movement movement)
{
	struct perch_reservation *r = begin_with(movement);

	send_ledger();
	return r;
}

/* Request a clearance, and let the core read the timetable that shows it. */
static inline void request_clearance(struct perch_reservation *r)
{
	r->nonce++;
	r->asked = fixture.now;
	send_op((struct perch_op){PERCH_OP_REQUEST_CLEARANCE}, r);
	send_ledger();
}

/* Change the ledger as `declare_emergency` does for an aircraft in the air. */
static inline void declare_emergency(struct perch_reservation *r, bool insists)
{
	struct perch_op op = {PERCH_OP_DECLARE_EMERGENCY, .insists = insists};

	r->state = PERCH_CONTINGENT;
	r->flags |= PERCH_AIRBORNE;
	r->movement = PERCH_ARRIVAL;
	r->start = fixture.now;
	r->end = fixture.now + 15 * MINUTE;
	r->asked = r->until = 0;
	r->version++;
	memcpy(op.port, r->port, sizeof(op.port));
	memcpy(op.pad, r->pad, sizeof(op.pad));
	send_op(op, r);
	send_ledger();
}

static inline void close_pad(size_t pad, int64_t from, int64_t until)
{
	struct perch_pad *p = &fixture.port.pads[pad];

	p->closures[p->closures_count++] = (struct perch_closure){
		.planned = from > fixture.now, .from = from, .until = until};
}

/* Add a stop to the pad's record. `key`: the first byte of its signer's key. */
static inline void add_stop(size_t pad, uint8_t key)
{
	struct perch_pad *p = &fixture.port.pads[pad];

	p->stops[p->stops_count++] =
		(struct perch_stop){.number = fixture.port.next_number++,
			.key = {{key}},
			.since = fixture.now};
}

static inline void set_pad(size_t pad, const char *aircraft, bool by_air)
{
	fixture.pads[pad].is = aircraft == NULL ? PAD_EMPTY : PAD_OCCUPIED;
	fixture.pads[pad].by_air = by_air;
	snprintf(fixture.pads[pad].aircraft, DRIVER_NAME_SIZE, "%s",
		aircraft == NULL ? "" : aircraft);
	send_pads();
}

/* ---- checking the actions ---- */

static inline const struct core_action *find_action(
	enum core_action_type type, enum core_tx_kind kind)
{
	for (size_t i = 0; i < fixture.actions.count; i++) {
		const struct core_action *action = &fixture.actions.items[i];

		if (action->type == type &&
			(kind == CORE_TX_NONE || action->tx.kind == kind))
			return action;
	}
	return NULL;
}

static inline bool has_action(
	enum core_action_type type, enum core_tx_kind kind)
{
	return find_action(type, kind) != NULL;
}

static inline struct core_tx submitted_tx(enum core_tx_kind kind)
{
	const struct core_action *action = find_action(ACTION_SUBMIT, kind);

	assert_non_null(action);
	return action->tx;
}

/* Request a clearance, and return the `clear` that the controller submits. */
static inline struct core_tx request_clear(struct perch_reservation *r)
{
	request_clearance(r);
	return submitted_tx(CORE_TX_CLEAR);
}

static inline enum core_obstacle found_obstacle(void)
{
	const struct core_action *action =
		find_action(ACTION_OBSTACLE, CORE_TX_NONE);

	return action == NULL ? OBSTACLE_NONE : action->obstacle;
}

/* Return the receipt of a `clear`, as the contract writes it. */
static inline struct perch_outcome clear_outcome(const struct core_tx *tx)
{
	struct perch_outcome outcome = {
		.has_clearance = true,
		.port = "haneda",
		.movement = tx->movement,
		.nonce = tx->nonce,
		.from = fixture.now,
		.until = tx->until,
	};

	memcpy(outcome.pad, fixture.port.pads[tx->pad].name,
		sizeof(outcome.pad));
	memcpy(outcome.aircraft, tx->aircraft, sizeof(outcome.aircraft));
	return outcome;
}

/* Report to the core that this block has granted its transaction. If `outcome`
 * is NULL, a `clear` gets its usual receipt, and others get none. */
static inline void grant_at(uint64_t height, const struct core_tx *tx,
	const struct perch_outcome *outcome)
{
	struct perch_outcome clearance = clear_outcome(tx);

	if (outcome == NULL && tx->kind == CORE_TX_CLEAR)
		outcome = &clearance;
	if (tx->kind == CORE_TX_UNUSABLE || tx->kind == CORE_TX_USABLE) {
		struct perch_pad *pad = &fixture.port.pads[tx->pad];

		memcpy(pad->unusable, tx->state.refusal, sizeof(pad->unusable));
		pad->unusable_until = fixture.now + 10 * MINUTE;
	}
	fixture.actions.count = 0;
	send_event((struct core_event){.type = CORE_TX_STATUS,
		.height = height,
		.is_certified = !fixture.no_certificates,
		.id = tx->id,
		.tx_status = TX_STATUS_GRANTED,
		.outcome = outcome});
}

/* Grant the transaction in a new block. */
static inline void grant(
	const struct core_tx *tx, const struct perch_outcome *outcome)
{
	grant_at(++fixture.height, tx, outcome);
}

/* Get a clearance for this reservation, and put it into the ledger. */
static inline void clear(struct perch_reservation *r)
{
	struct core_tx tx = request_clear(r);

	r->state = PERCH_CLEARED;
	r->until = tx.until;
	r->asked = 0;
	r->version++;
	grant(&tx, NULL);
	assert_true(has_action(ACTION_MOVE, CORE_TX_NONE));
	send_ledger();
	fixture.actions.count = 0;
}

/* Begin a test in which JA01 is cleared to land on pad A. */
static inline struct perch_reservation *begin_cleared(void)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	clear(r);
	return r;
}

#endif
