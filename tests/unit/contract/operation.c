/* tests/unit/contract/operation.c -- operations that are granted, and the
 * changes that time alone causes. */
/* test: short sanitized version_1 version_2 version_3 */
#include "unit/fixtures/ledger_fixture.h"

#include "contract/booking/deadline.h"
#include "contract/booking/reservation.h"
#include "contract/booking/transitions.h"
#include "contract/state/party.h"
#include "contract/state/timetable.h"

AROUND_EACH(ledger_open, ledger_close);

TEST(granted)
{
	struct record_reservation record;
	struct record_party party;
	struct detail_granted detail;

	time_ms start = f->now + HOUR;
	assert_int_equal(reserve(ALICE, "east", "b", start, start + HOUR),
		REFUSAL_GRANTED);
	struct id id = granted_id();
	assert_true(state_reservation(f->memory.state, &id, &record));
	assert_true(view_equal(record.port, view_text("east")));
	assert_true(view_equal(record.pad, view_text("b")));
	assert_true(key_equal(&keys_of(ALICE)->key, &record.operator_key));
	assert_int_equal(record.start, start);
	assert_int_equal(record.end, start + HOUR);
	assert_int_equal(record.state, RESERVATION_CONFIRMED);
	assert_int_equal(record.version, 1);
	assert_int_equal(record.height, f->height);
	assert_int_equal(detail_granted_decode(
				 &detail, f->result.receipt.ops[0].details),
		ERR_OK);
	assert_int_equal(detail.start, start);
	assert_int_equal(detail.version, 1);
	assert_true(state_party(f->memory.state, &keys_of(ALICE)->key, &party));
	assert_int_equal(party.live, 1);
	assert_int_equal(f->transitions->count, 1);
	assert_int_equal(f->transitions->items[0].from, RESERVATION_NONE);
	assert_int_equal(f->transitions->items[0].to, RESERVATION_CONFIRMED);
	assert_int_equal(f->transitions->items[0].cause, OP_RESERVE);
	assert_int_equal(f->transitions->items[0].tx_index, 3);
	assert_int_equal(state_deadline(f->memory.state), start + HOUR);
}

/* A reservation's id is the beginning of
 * BLAKE2b-256("perch/reservation" || wallet || tx id || op index). */
TEST(id)
{
	uint8_t bytes[17 + KEY_SIZE + ID_SIZE + 1] = "perch/reservation";

	start_tx(&f->builder, ALICE, 77, f->now + MINUTE, TX_MODE_EACH);
	add_cancel(&f->builder, &(struct id){{1}});
	add_reserve(&f->builder, "east", "a", f->now, f->now + HOUR, "", 0, 0);
	submit();
	memcpy(bytes + 17, &keys_of(ALICE)->key, KEY_SIZE);
	memcpy(bytes + 17 + KEY_SIZE, &f->builder.tx.id, ID_SIZE);
	bytes[sizeof(bytes) - 1] = 1;
	struct hash hash = hash_bytes(view_of(bytes, sizeof(bytes)));
	struct id id = receipt_id(&f->result.receipt, 1);
	assert_memory_equal(&id, &hash, sizeof(id));
}

/* Port north keeps 2 minutes before and 1 minute after each slot free, so 3
 * minutes must lie between two slots. */
TEST(buffers)
{
	time_ms start = f->now + HOUR, end = start + HOUR;
	assert_int_equal(reserve(ALICE, "north", "a", start, end), 0);
	assert_int_equal(
		reserve(BOB, "north", "a", end + 3 * MINUTE - 1, end + HOUR),
		REFUSAL_SLOT_TAKEN);
	assert_int_equal(reserve(BOB, "north", "a", start - 30 * MINUTE,
				 start - 3 * MINUTE + 1),
		REFUSAL_SLOT_TAKEN);
	assert_int_equal(
		reserve(BOB, "north", "a", end + 3 * MINUTE, end + HOUR),
		REFUSAL_GRANTED);
	assert_int_equal(reserve(BOB, "north", "a", start - 30 * MINUTE,
				 start - 3 * MINUTE),
		REFUSAL_GRANTED);
}

TEST(modes)
{
	time_ms at = f->now + HOUR;

	for (uint64_t mode = TX_MODE_ALL; mode <= TX_MODE_EACH; mode++) {
		struct tx_builder *builder = new_tx(ALICE, mode);
		add_reserve(builder, "east", "a", at, at + HOUR, "", 0, 0);
		add_reserve(builder, "east", "b", at, at + HOUR, "", 0, 0);
		add_reserve(builder, "east", "c", at, at + HOUR, "", 0, 0);
		f->transitions->count = 0;
		assert_int_equal(submit(), REFUSAL_GRANTED);
		const struct op_receipt *ops = f->result.receipt.ops;
		uint64_t others = mode == TX_MODE_ALL ? REFUSAL_ROLLED_BACK
						      : REFUSAL_GRANTED;
		size_t kept = mode == TX_MODE_ALL ? 0 : 2;
		assert_int_equal(ops[0].code, others);
		assert_int_equal(ops[1].code, REFUSAL_SLOT_TAKEN);
		assert_int_equal(ops[2].code, others);
		assert_true(ops[1].details.size > 0);
		assert_int_equal(ops[0].details.size > 0, kept > 0);
		assert_int_equal(ops[0].reservation.size > 0, kept > 0);
		assert_int_equal(state_live_count(f->memory.state), kept);
		assert_int_equal(f->transitions->count, kept);
	}
}

TEST(reservation)
{
	struct detail_granted granted;
	struct detail_slot_taken taken;

	/* Pads a and b share an approach, so the second reservation gets pad
	 * c. */
	for (int i = 0; i < 2; i++) {
		add_reservation(new_tx(ALICE, TX_MODE_ALL), "east");
		assert_int_equal(submit_op(), REFUSAL_GRANTED);
		assert_int_equal(detail_granted_decode(&granted,
					 f->result.receipt.ops[0].details),
			ERR_OK);
		assert_true(
			view_equal(granted.pad, view_text(i == 0 ? "a" : "c")));
		assert_int_equal(granted.start, f->now);
		assert_int_equal(granted.end, f->now + 10 * MINUTE);
	}

	add_reservation(new_tx(BOB, TX_MODE_ALL), "east");
	assert_int_equal(submit_op(), REFUSAL_SLOT_TAKEN);
	assert_int_equal(detail_slot_taken_decode(
				 &taken, f->result.receipt.ops[0].details),
		ERR_OK);
	assert_int_equal(taken.conflicts_count, 2);
	assert_int_equal(taken.free_count, 3);
	assert_int_equal(taken.free[0].start, f->now + 10 * MINUTE);

	add_reservation(new_tx(BOB, TX_MODE_ALL), "north");
	assert_int_equal(submit_op(), REFUSAL_GRANTED);
	assert_int_equal(detail_granted_decode(
				 &granted, f->result.receipt.ops[0].details),
		ERR_OK);
	assert_int_equal(granted.start, f->now + 5 * MINUTE);

	add_reservation(new_tx(BOB, TX_MODE_ALL), "south");
	assert_int_equal(submit_op(), REFUSAL_UNKNOWN_PAD);

	/* Pad a of port west is closed, so the reservation gets pad b. */
	add_reservation(new_tx(BOB, TX_MODE_ALL), "west");
	assert_int_equal(submit_op(), REFUSAL_GRANTED);
}

/* Reserve and cancel each free slot that the last refusal offered. */
static void take_each(void)
{
	struct detail_slot_taken offer;
	struct view details = f->result.receipt.ops[0].details;
	uint8_t copy[512];

	assert_true(details.size <= sizeof(copy));
	memcpy(copy, details.data, details.size);
	assert_int_equal(
		detail_slot_taken_decode(&offer, view_of(copy, details.size)),
		ERR_OK);
	assert_int_equal(offer.free_count, 3);
	for (size_t i = 0; i < offer.free_count; i++) {
		struct op_reserve op = {
			.port = view_text("east"),
			.pad = offer.free[i].pad,
			.start = offer.free[i].start,
			.end = offer.free[i].end,
		};

		ADD_OP(new_tx(BOB, TX_MODE_ALL), op_reserve, &op);
		assert_int_equal(submit_op(), REFUSAL_GRANTED);
		struct id id = granted_id();
		assert_int_equal(cancel(BOB, &id), REFUSAL_GRANTED);
	}
}

TEST(offered_slots)
{
	time_ms at = f->now + HOUR;
	struct op_reserve op = {
		.port = view_text("east"),
		.pad = view_text("a"),
		.start = (uint64_t)at,
		.end = (uint64_t)(at + HOUR),
	};

	assert_int_equal(reserve(ALICE, "east", "a", at, at + HOUR), 0);
	assert_int_equal(reserve(ALICE, "east", "b", at + 2 * HOUR,
				 at + 2 * HOUR + MINUTE),
		0);
	assert_int_equal(
		reserve(ALICE, "east", "a", at, at + HOUR), REFUSAL_SLOT_TAKEN);
	take_each();
	/* A refusal also offers free slots if a reservation of the same or a
	 * higher tier is in the way, or if the operation was `reservation`. */
	state_party_at(f->memory.state,
		table_find(&f->memory.state->parties, &keys_of(ALICE)->key))
		->tier = 1;
	op.tier = 1;
	op.pad = view_text("c");
	for (int i = 0; i < 2; i++) {
		ADD_OP(new_tx(ALICE, TX_MODE_ALL), op_reserve, &op);
		assert_int_equal(submit_op(), i == 0 ? 0 : REFUSAL_PRIORITY);
	}
	take_each();
	for (int i = 0; i < 3; i++) {
		add_reservation(new_tx(ALICE, TX_MODE_ALL), "east");
		assert_int_equal(submit_op(), i < 2 ? 0 : REFUSAL_SLOT_TAKEN);
	}
	take_each();
}

TEST(reservation_guards)
{
	add_port(f->genesis, "shut", "AB", 0, 0, 0);
	add_port(f->genesis, "slow", "a", 0, 0, 0);
	f->genesis->ports[4].duration = (uint64_t)(25 * HOUR);
	add_port(f->genesis, "far", "a", 31 * 24 * HOUR, 0, 0);
	ledger_restart(&state_limits_small);
	add_reservation(new_tx(BOB, TX_MODE_ALL), "shut");
	assert_int_equal(submit_op(), REFUSAL_PAD_CLOSED);
	add_reservation(new_tx(BOB, TX_MODE_ALL), "slow");
	assert_int_equal(submit_op(), REFUSAL_BAD_WINDOW);
	add_reservation(new_tx(BOB, TX_MODE_ALL), "far");
	assert_int_equal(submit_op(), REFUSAL_HORIZON);
}

TEST(time)
{
	time_ms at = f->now + HOUR;

	new_flight_tx(TX_MODE_ALL, at, at + HOUR, "X1");
	assert_int_equal(submit_op(), REFUSAL_GRANTED);
	assert_int_equal(reserve(BOB, "east", "c", at, at + 2 * HOUR), 0);
	assert_int_equal(state_deadline(f->memory.state), at + 5 * MINUTE);
	next_block(at + 5 * MINUTE - 1 - f->now);
	assert_int_equal(f->transitions->count, 0);
	assert_int_equal(state_live_count(f->memory.state), 3);
	/* The flight did not begin, so its landing slot is free, too. */
	next_block(1);
	assert_int_equal(f->transitions->count, 2);
	for (int i = 0; i < 2; i++) {
		assert_int_equal(
			f->transitions->items[i].to, RESERVATION_NO_SHOW);
		assert_int_equal(f->transitions->items[i].cause, 0);
	}
	assert_int_equal(state_live_count(f->memory.state), 1);
	next_block(12 * HOUR);
	assert_int_equal(state_live_count(f->memory.state), 0);
}

/* Time alone never frees a pad with an aircraft on it. */
TEST(time_and_aircraft)
{
	time_ms at = f->now + HOUR;

	assert_int_equal(reserve(BOB, "east", "c", at, at + HOUR), 0);
	struct id id = granted_id();
	uint32_t index = reservation_find(f->memory.state, &id);
	struct cause cause = {.transitions = NULL};
	reservation_set_state(
		f->memory.state, index, RESERVATION_CLEARED, &cause);
	reservation_set_state(
		f->memory.state, index, RESERVATION_OCCUPIED, &cause);
	next_block(3 * HOUR);
	assert_int_equal(f->transitions->count, 1);
	assert_int_equal(f->transitions->items[0].to, RESERVATION_OVERSTAY);
	assert_int_equal(state_live_count(f->memory.state), 1);
	assert_int_equal(state_deadline(f->memory.state), INT64_MAX);
	next_block(30 * HOUR);
	assert_int_equal(f->transitions->count, 0);
	cause.transitions = f->transitions;
	reservation_end(f->memory.state, index, RESERVATION_RELEASED, &cause);
	assert_int_equal(f->transitions->count, 1);
}

static void leave_table(void *argument)
{
	(void)argument;
	struct cause cause = {.transitions = NULL};

	reservation_end(f->memory.state, deadline_first(f->memory.state),
		RESERVATION_RELEASED, &cause);
}

TEST(table_of_states)
{
	/* A reservation with an aircraft near its pad never ends early. */
	for (int from = RESERVATION_NONE; from <= RESERVATION_REVOKED; from++) {
		bool near = from == RESERVATION_CLEARED ||
			    from == RESERVATION_OCCUPIED ||
			    from == RESERVATION_OVERSTAY ||
			    from == RESERVATION_CONTINGENT;
		for (int to = RESERVATION_CANCELLED; to <= RESERVATION_REVOKED;
			to++) {
			if (near || from >= RESERVATION_RELEASED)
				assert_false(transition_allowed(from, to));
		}
		assert_false(transition_allowed(from, RESERVATION_NONE));
		enum reservation_state end = transition_at_deadline(from);
		if (end != RESERVATION_NONE)
			assert_true(transition_allowed(from, end));
	}
	assert_int_equal(reserve(BOB, "east", "c", f->now, f->now + HOUR), 0);
	assert_true(unit_aborts(leave_table, NULL));
}

/* contract_free_slots accepts any time and length, and returns only slots that
 * can be reserved. */
TEST(free_slots)
{
	const struct state *state = f->memory.state;
	time_ms month = 30 * 24 * HOUR;
	struct free_slot slots[4];
	size_t north, east;

	assert_true(state_port_find(state, view_text("north"), &north));
	assert_true(state_port_find(state, view_text("east"), &east));

	/* No slot starts before the port's lead time. */
	assert_int_equal(contract_free_slots(state, north, view_text("a"), 0,
				 MINUTE, slots, 1),
		1);
	assert_int_equal(slots[0].start, f->now + 5 * MINUTE);

	/* No slot ends beyond the horizon of 30 days. */
	time_ms last = f->now + month - HOUR;
	assert_int_equal(contract_free_slots(state, east, view_text("a"), last,
				 HOUR, slots, 4),
		1);
	assert_int_equal(slots[0].end, f->now + month);
	assert_int_equal(contract_free_slots(state, east, view_text("a"),
				 last + 1, HOUR, slots, 4),
		0);

	/* The slots of all pads are sorted by start, then by pad. */
	assert_int_equal(reserve(ALICE, "east", "b", f->now, f->now + HOUR),
		REFUSAL_GRANTED);
	assert_int_equal(contract_free_slots(state, east, view_text(""), f->now,
				 HOUR, slots, 3),
		3);
	assert_string_equal(slots[0].pad, "c");
	assert_int_equal(slots[0].start, f->now);
	assert_string_equal(slots[1].pad, "a");
	assert_int_equal(slots[1].start, f->now + HOUR);
	assert_string_equal(slots[2].pad, "b");

	/* No free slot: unknown pad, a length over a day, a length of 0. */
	assert_int_equal(contract_free_slots(state, east, view_text("z"),
				 f->now, HOUR, slots, 4),
		0);
	assert_int_equal(contract_free_slots(state, east, view_text("a"),
				 f->now, 24 * HOUR + 1, slots, 4),
		0);
	assert_int_equal(contract_free_slots(state, east, view_text("a"),
				 f->now, 0, slots, 4),
		0);
}

TEST(a_receipt_has_no_details_of_the_operation_before)
{
	const struct op_receipt *ops = f->result.receipt.ops;
	struct tx_builder *tx = new_tx(ALICE, TX_MODE_EACH);

	add_reserve(tx, "east", "a", f->now, f->now + MINUTE, "", 0, 0);
	add_cancel(tx, &(struct id){});
	assert_int_equal(submit(), 0);

	assert_true(ops[0].details.size > 0);
	assert_int_equal(ops[1].code, REFUSAL_UNKNOWN_RESERVATION);
	assert_int_equal(ops[1].details.size, 0);
}
