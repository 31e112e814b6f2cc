/* tests/unit/port/core_fixture.h -- a simulated port for tests of the
 * controller's core (shared/port/core/core.h). Pads A and B form one
 * group, pad C another. The test sets the ledger and the measurements. The
 * fixture keeps the pads' locks, and applies what the test grants. */
#ifndef PERCH_TESTS_UNIT_PORT_CORE_FIXTURE_H
#define PERCH_TESTS_UNIT_PORT_CORE_FIXTURE_H

#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "contract/refusal.h"
#include "contract/state/pad.h"
#include "port/core/core.h"
#include "port/core/query.h"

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
} fixture;

/* ---- sending events ---- */

static inline void send_event(struct core_event event);

/* Carry out an action of the core. The interlock must not refuse an order. */
static inline void act(const struct core_action *action)
{
	bool is_new;

	if (action->type == ACTION_MOVE)
		assert_true(interlock_order(&fixture.interlock, action->pad,
			&action->movement, fixture.now, &is_new));
	if (action->type == ACTION_ABORT)
		interlock_aborted(&fixture.interlock, action->pad, fixture.now);
	if (action->type == ACTION_SAVE)
		fixture.saved = fixture.journal;
}

static inline void send_event(struct core_event event)
{
	struct core_actions out;

	event.now = fixture.now;
	out.count = 0;
	core_update(&fixture.core, &event, &out);
	if (fixture.core.has_ledger && !fixture.core.is_in_service)
		core_enter_service(&fixture.core, &fixture.interlock, false);
	core_confirm_locks(&fixture.core, &fixture.interlock);
	core_decide(&fixture.core, fixture.now, &out);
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

/* Pass a granted operation of the block at `height`. */
static inline void send_op_at(
	uint64_t height, struct perch_op op, struct perch_outcome outcome)
{
	send_event((struct core_event){.type = CORE_OP,
		.height = height,
		.op = &op,
		.outcome = &outcome});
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

static inline struct perch_reservation *find_reservation(
	const struct perch_id *id)
{
	for (size_t i = 0; i < fixture.count; i++) {
		if (core_same_id(&fixture.reservations[i].id, id))
			return &fixture.reservations[i];
	}
	return NULL;
}

static inline struct perch_lock *lock_at(size_t pad)
{
	return fixture.port.pads[pad].lock;
}

/* Clear a reservation on the ledger, as anybody's `clear` does. */
static inline void set_lock(struct perch_reservation *r, int64_t until)
{
	struct perch_pad *pad = &fixture.port.pads[r->pad[0] - 'A'];
	unsigned number = ++pad->last_lock;

	*pad->lock = (struct perch_lock){.number = number,
		.first = pad->lock_count > 0 ? pad->lock->first : number,
		.reservation = r->id,
		.operator_key = r->operator_key,
		.movement = r->movement,
		.from = fixture.now,
		.until = until,
		.unseen = (r->flags & (PERCH_EMERGENCY | PERCH_SEEN)) ==
			  PERCH_EMERGENCY};
	memcpy(pad->lock->aircraft, r->aircraft, sizeof(r->aircraft));
	pad->lock_count = 1;

	r->state = PERCH_CLEARED;
	r->until = until;
	r->version++;
	if (r->movement == PERCH_DEPARTURE)
		r->flags |= PERCH_UNREPORTED;
	if ((r->flags & PERCH_EMERGENCY) == 0)
		r->asked = 0;
}

static inline void unclear(struct perch_reservation *r)
{
	r->state = (r->flags & PERCH_EMERGENCY) != 0 ? PERCH_CONTINGENT
						     : PERCH_CONFIRMED;
	if (r->until > fixture.now)
		r->until = fixture.now;
}

/* Withdraw a lock whose clearance has run out, or whose reservation the test
 * has changed. */
static inline void update_lock(size_t pad)
{
	struct perch_lock *lock = lock_at(pad);
	struct perch_reservation *r = find_reservation(&lock->reservation);
	bool is_cleared = r != NULL && r->state == PERCH_CLEARED &&
			  r->pad[0] == fixture.port.pads[pad].name[0];

	if (fixture.port.pads[pad].lock_count == 0 || lock->withdrawn != 0 ||
		(is_cleared && fixture.now < lock->until))
		return;
	if (is_cleared)
		unclear(r);
	lock->withdrawn = fixture.now < lock->until ? fixture.now : lock->until;
}

static inline void send_ledger(void)
{
	for (size_t i = 0; i < PADS; i++)
		update_lock(i);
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

/* Restart on a new computer. */
static inline void lose_disk(void)
{
	memset(&fixture.saved, 0, sizeof(fixture.saved));
	fixture.interlock.record.count = 0;
	fixture.actions.count = 0;
	restart_core();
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
	fixture.port.version = 4;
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
	const struct perch_pad *pad = &fixture.port.pads[r->pad[0] - 'A'];

	if (r->state != PERCH_CLEARED || r->movement != PERCH_ARRIVAL ||
		pad->lock_count == 0)
		r->state = PERCH_CONTINGENT;
	r->flags &= ~(unsigned)(PERCH_INSISTS | PERCH_UNREPORTED);
	r->flags |= PERCH_AIRBORNE | PERCH_EMERGENCY |
		    (insists ? PERCH_INSISTS : 0);
	r->movement = PERCH_ARRIVAL;
	r->start = r->asked = fixture.now;
	r->end = fixture.now + 15 * MINUTE;
	r->nonce++;
	r->version++;
	send_op((struct perch_op){PERCH_OP_DECLARE_EMERGENCY}, r);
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

/* Let the device of pad A refuse for this reason. "": the device works. */
static inline void set_refusal(const char *reason)
{
	snprintf(fixture.pads[PAD_A].refusal, DRIVER_REASON_SIZE, "%s", reason);
	send_pads();
}

/* Let the pad's device report an aircraft above the pad. */
static inline void set_overhead(size_t pad, const char *aircraft)
{
	struct pad_state *state = &fixture.pads[pad];

	snprintf(state->overhead, DRIVER_NAME_SIZE, "%s", aircraft);
	snprintf(state->settled_overhead, DRIVER_NAME_SIZE, "%s", aircraft);
	send_pads();
}

/* Correct the port's clock by `step` ms. No time passes. */
static inline void step_clock(int64_t step)
{
	core_correct_clock(&fixture.core, step);
	fixture.now += step;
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

static inline bool is_ordered(void)
{
	return has_action(ACTION_MOVE, CORE_TX_NONE);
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

/* ---- results of transactions ---- */

static inline void remove_reservation(struct perch_reservation *r)
{
	r->state = PERCH_RELEASED;
	r->flags = 0;
	r->pad[0] = r->port[0] = 'Z'; /* the core ignores other ports */
}

static inline void apply_movement(const struct core_tx *tx)
{
	struct perch_pad *pad = &fixture.port.pads[tx->pad];
	struct perch_reservation *r = find_reservation(&pad->lock->reservation);

	assert_int_equal(tx->sequence, ++pad->reports);
	if (pad->lock_count == 0 || tx->lock < pad->lock->first) {
		pad->blocked = true;
		return;
	}

	if (tx->kind == CORE_TX_DEPARTED || tx->is_identified)
		pad->lock_count = 0;
	if (r != NULL && tx->kind == CORE_TX_DEPARTED) {
		remove_reservation(r);
	} else if (r != NULL) {
		r->state = PERCH_OCCUPIED;
		r->flags = tx->is_identified ? 0 : PERCH_UNIDENTIFIED;
		r->asked = r->until = 0;
	}
}

static inline void apply_vacated(struct perch_pad *pad)
{
	pad->blocked = false;
	pad->standing_count = 0;
	for (size_t i = 0; i < fixture.count; i++) {
		struct perch_reservation *r = &fixture.reservations[i];

		if (r->pad[0] == pad->name[0] &&
			(r->state == PERCH_OCCUPIED ||
				r->state == PERCH_OVERSTAY ||
				(r->flags & PERCH_ON_PAD) != 0))
			remove_reservation(r);
	}
}

/* Change the ledger roughly as the contract does. */
static inline void apply(const struct core_tx *tx)
{
	struct perch_pad *pad = &fixture.port.pads[tx->pad];
	struct perch_reservation *r = find_reservation(&tx->reservation);
	enum core_tx_kind kind = tx->kind;

	if (kind == CORE_TX_CLEAR)
		set_lock(r, tx->until);
	if (kind == CORE_TX_REVOKE)
		unclear(r);
	if (kind == CORE_TX_DEPARTED || kind == CORE_TX_LANDED)
		apply_movement(tx);
	if (kind == CORE_TX_VACATED)
		apply_vacated(pad);
	if (kind == CORE_TX_PARKED)
		r->until = CLOSED_FOR_EVER;
	if (kind == CORE_TX_UNUSED)
		pad->lock_count = 0;
	if ((kind == CORE_TX_UNUSED || kind == CORE_TX_STAYED) && r != NULL &&
		tx->aircraft[0] != '\0')
		r->flags &= ~(unsigned)PERCH_UNREPORTED;
	if (kind == CORE_TX_UNUSABLE || kind == CORE_TX_USABLE) {
		memcpy(pad->unusable, tx->state.refusal, sizeof(pad->unusable));
		pad->unusable_until = fixture.now + 10 * MINUTE;
	}
}

/* Send only the receipt of a transaction that a new block has granted. */
static inline void send_receipt(
	const struct core_tx *tx, const struct perch_outcome *outcome)
{
	fixture.actions.count = 0;
	send_event((struct core_event){.type = CORE_TX_STATUS,
		.height = ++fixture.height,
		.is_certified = !fixture.no_certificates,
		.id = tx->id,
		.is_granted = true,
		.outcome = outcome});
}

/* Grant the transaction, and let the core read the timetable that has it. */
static inline void grant(
	const struct core_tx *tx, const struct perch_outcome *outcome)
{
	apply(tx);
	send_receipt(tx, outcome);
	send_ledger();
}

/* Grant the first transaction of this kind among the actions, and return it. */
static inline struct core_tx grant_next(enum core_tx_kind kind)
{
	struct core_tx tx = submitted_tx(kind);

	grant(&tx, NULL);
	return tx;
}

/* Let time pass until the core submits this transaction. False: it does not. */
static inline bool comes_within(enum core_tx_kind kind, int64_t how_long)
{
	for (int64_t end = fixture.now + how_long; fixture.now < end;) {
		if (has_action(ACTION_SUBMIT, kind))
			return true;
		fixture.actions.count = 0;
		pass_time(500);
	}
	return has_action(ACTION_SUBMIT, kind);
}

/* Grant the `clear` that the core has submitted. Its order must follow. */
static inline void grant_clear(void)
{
	grant_next(CORE_TX_CLEAR);
	assert_true(has_action(ACTION_MOVE, CORE_TX_NONE));
	fixture.actions.count = 0;
}

/* Get a clearance for this reservation, and its order. */
static inline void clear(struct perch_reservation *r)
{
	request_clearance(r);
	grant_clear();
}

/* The same for an emergency. */
static inline void clear_emergency(struct perch_reservation *r, bool insists)
{
	declare_emergency(r, insists);
	grant_clear();
}

/* Begin a test in which JA01 is cleared to land on pad A. */
static inline struct perch_reservation *begin_cleared(void)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	clear(r);
	return r;
}

/* Begin a test in which JA01 stands on pad A, and is ordered to take off. */
static inline struct perch_reservation *begin_take_off(void)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	set_pad(PAD_A, "JA01", false);
	clear(r);
	return r;
}

#endif
