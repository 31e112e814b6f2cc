/* tests/unit/contract/refusal.c -- every refusal code, reproduced; the last
 * test checks that none is missing. */
/* test: short sanitized version_1 version_2 version_3 sources=unit/contract/ops
 */
#include "unit/fixtures/policy_ops.h"

#include "contract/booking/reservation.h"
#include "contract/state/timetable.h"

AROUND_EACH(ledger_open, ledger_close);

TEST(words)
{
	for (int code = REFUSAL_GRANTED; code <= REFUSAL_LAST; code++) {
		const char *english = refusal_text(code, "en");
		const char *japanese = refusal_text(code, "ja");

		assert_true(strlen(refusal_name(code)) > 0);
		/* Each text names the cause of the refusal, then the remedy. */
		assert_true(code == REFUSAL_GRANTED ||
			    (strstr(english, "; ") != NULL &&
				    strstr(japanese, "。") != NULL));
		assert_string_not_equal(english, japanese);
		assert_true(text_is_utf8(view_text(japanese)));
		assert_true((unsigned char)japanese[0] >= 0xe3);
		for (int other = 0; other < code; other++)
			assert_string_not_equal(
				refusal_name(code), refusal_name(other));
	}
	assert_string_equal(refusal_name(REFUSAL_SLOT_TAKEN), "slot_taken");
	assert_string_equal(refusal_text(REFUSAL_GRANTED, "fr"), "granted");
}

/* An old wallet reads the blocks of newer nodes. */
TEST(a_code_of_a_later_release)
{
	assert_string_equal(refusal_name((enum refusal)255), "unknown");
	assert_non_null(strstr(refusal_text((enum refusal)255, "en"), "newer"));
}

/* The refusal lists the reservations in the way, and the next free slots. */
TEST(slot_taken)
{
	struct detail_slot_taken detail;

	time_ms start = f->now + HOUR;
	/* Pads a and b share an approach, c has its own. */
	assert_int_equal(reserve(ALICE, "east", "a", start, start + HOUR),
		REFUSAL_GRANTED);
	struct id first = granted_id();

	assert_int_equal(
		reserve(BOB, "east", "b", start + HOUR - 1, start + 2 * HOUR),
		REFUSAL_SLOT_TAKEN);
	assert_int_equal(detail_slot_taken_decode(
				 &detail, f->result.receipt.ops[0].details),
		ERR_OK);

	assert_int_equal(f->result.receipt.ops[0].reservation.size, 0);
	assert_int_equal(detail.conflicts_count, 1);
	assert_true(id_equal(&detail.conflicts[0].reservation, &first));
	assert_int_equal(detail.conflicts[0].start, start);

	assert_int_equal(detail.free_count, 3);
	assert_true(view_equal(detail.free[0].pad, view_text("b")));
	assert_int_equal(detail.free[0].start, start + HOUR);
	assert_int_equal(detail.free[0].end, start + 2 * HOUR + 1);
	assert_int_equal(detail.free[1].start, detail.free[0].end);

	assert_int_equal(reserve(BOB, "east", "c", start, start + HOUR),
		REFUSAL_GRANTED);
	assert_int_equal(
		reserve(BOB, "east", "b", start + HOUR, start + 2 * HOUR),
		REFUSAL_GRANTED);
	assert_int_equal(reserve(BOB, "east", "b", start - HOUR, start),
		REFUSAL_GRANTED);

	assert_int_equal(
		reserve(BOB, "east", "a", start - HOUR, start + 3 * HOUR),
		REFUSAL_SLOT_TAKEN);
	assert_int_equal(detail_slot_taken_decode(
				 &detail, f->result.receipt.ops[0].details),
		ERR_OK);
	assert_int_equal(detail.conflicts_count, 3);
}

TEST(pad_out_of_use)
{
	struct flight_plan flight = plan_flight(0);

	assert_int_equal(request_clearance(ALICE, &flight.departure, 1), 0);
	assert_int_equal(report_unusable(TOWER, "east", "a", "bird"), 0);
	assert_int_equal(clear(TOWER, &flight.departure, MOVEMENT_DEPARTURE),
		REFUSAL_PAD_UNUSABLE);
	assert_int_equal(close_pad(AUTHORITY, "east", "a", 0, 0, "ice"), 0);
	assert_int_equal(open_pad(TOWER, "east", "a"), REFUSAL_OTHER_CLOSURE);
}

TEST(window_guards)
{
	time_ms now = f->now, month = 30 * 24 * HOUR;

	assert_int_equal(reserve(ALICE, "west", "a", now, now + HOUR),
		REFUSAL_PAD_CLOSED);
	assert_int_equal(reserve(ALICE, "east", "z", now, now + HOUR),
		REFUSAL_UNKNOWN_PAD);
	assert_int_equal(reserve(ALICE, "south", "a", now, now + HOUR),
		REFUSAL_UNKNOWN_PAD);
	assert_int_equal(
		reserve(ALICE, "east", "a", now - 1, now + HOUR), REFUSAL_PAST);
	assert_int_equal(
		reserve(ALICE, "north", "a", now + 5 * MINUTE - 1, now + HOUR),
		REFUSAL_PAST);
	assert_int_equal(reserve(ALICE, "east", "a", now + 1, now + 1),
		REFUSAL_BAD_WINDOW);
	assert_int_equal(reserve(ALICE, "east", "a", now + 2, now + 1),
		REFUSAL_BAD_WINDOW);
	assert_int_equal(reserve(ALICE, "east", "a", now, now + 24 * HOUR + 1),
		REFUSAL_BAD_WINDOW);
	assert_int_equal(reserve(ALICE, "east", "a", now + month - HOUR,
				 now + month + 1),
		REFUSAL_HORIZON);
	assert_int_equal(reserve(ALICE, "east", "a", now, now + 24 * HOUR),
		REFUSAL_GRANTED);
	assert_int_equal(
		reserve(ALICE, "east", "a", now + month - HOUR, now + month),
		REFUSAL_GRANTED);
}

TEST(quota)
{
	time_ms at = f->now + HOUR;
	assert_int_equal(reserve(CAROL, "east", "a", at, at + 1000), 0);
	struct id id = granted_id();
	assert_int_equal(reserve(CAROL, "east", "a", at + 1000, at + 2000), 0);
	assert_int_equal(reserve(CAROL, "east", "a", at + 2000, at + 3000),
		REFUSAL_QUOTA);
	assert_int_equal(cancel(CAROL, &id), REFUSAL_GRANTED);
	assert_int_equal(reserve(CAROL, "east", "a", at + 2000, at + 3000), 0);
}

static uint64_t reserve_for(
	const char *port, time_ms start, time_ms end, const char *aircraft)
{
	add_reserve(new_tx(ALICE, TX_MODE_ALL), port, "b", start, end, aircraft,
		0, MOVEMENT_ANY);
	return submit_op();
}

TEST(aircraft_busy)
{
	time_ms at = f->now + HOUR;
	assert_int_equal(reserve_for("east", at, at + HOUR, "X1"), 0);
	struct id id = granted_id();
	assert_int_equal(
		reserve_for("west", at + HOUR - 1, at + 2 * HOUR, "X1"),
		REFUSAL_AIRCRAFT_BUSY);
	assert_int_equal(reserve_for("west", at, at + HOUR, "X2"), 0);
	assert_int_equal(
		reserve_for("west", at + HOUR, at + 2 * HOUR, "X1"), 0);
	/* An amended reservation conflicts with others, but not with itself. */
	assert_int_equal(amend(ALICE, &id, 1, "b", at + MINUTE, at + HOUR),
		REFUSAL_GRANTED);
	assert_int_equal(amend(ALICE, &id, 2, "b", at, at + HOUR + 1),
		REFUSAL_AIRCRAFT_BUSY);
}

TEST(whole_transaction)
{
	struct record_executed_tx executed;

	add_reservation(new_tx(DOWN, TX_MODE_ALL), "east");
	assert_int_equal(submit(), REFUSAL_SUSPENDED);
	assert_int_equal(f->result.receipt.ops_count, 0);
	/* The ledger also stores the id of a refused transaction. */
	assert_true(state_executed_tx(f->memory.state, &keys_of(DOWN)->key,
		&f->builder.tx.id, &executed));
	assert_int_equal(executed.height, f->height);
	assert_int_equal(executed.index, 3);
	execute_tx(f->memory.state, &f->builder, 4, &f->member_free, &f->result,
		NULL);
	assert_false(f->result.fresh);
	add_reservation(new_tx(UNKNOWN_KEY, TX_MODE_ALL), "east");
	assert_int_equal(submit(), REFUSAL_ROLE);
	/* A transaction with a used id but other content is refused. */
	start_tx(&f->builder, UNKNOWN_KEY, f->number, f->now + MINUTE,
		TX_MODE_ALL);
	add_reservation(&f->builder, "west");
	assert_int_equal(submit(), REFUSAL_REPLAY);
	start_tx(&f->builder, ALICE, 900, f->now, TX_MODE_ALL);
	add_reservation(&f->builder, "east");
	assert_int_equal(submit(), REFUSAL_EXPIRED);
	start_tx(&f->builder, ALICE, 900, f->now + TX_VALID_MS_MAX + 1,
		TX_MODE_ALL);
	add_reservation(&f->builder, "east");
	assert_int_equal(submit(), REFUSAL_EXPIRED);
	assert_false(state_executed_tx(f->memory.state, &keys_of(ALICE)->key,
		&f->builder.tx.id, &executed));
	start_tx(
		&f->builder, ALICE, 900, f->now + TX_VALID_MS_MAX, TX_MODE_ALL);
	add_reservation(&f->builder, "east");
	assert_int_equal(submit_op(), REFUSAL_GRANTED);
}

TEST(roles)
{
	struct id id = {{1}};

	for (enum who who = AUTHORITY; who <= OBSERVER; who++) {
		assert_int_equal(
			reserve(who, "east", "a", f->now, f->now + HOUR),
			REFUSAL_ROLE);
		assert_int_equal(amend(who, &id, 1, "a", f->now, f->now + HOUR),
			REFUSAL_ROLE);
		add_reservation(new_tx(who, TX_MODE_ALL), "east");
		assert_int_equal(submit_op(), REFUSAL_ROLE);
	}
	assert_int_equal(cancel(OBSERVER, &id), REFUSAL_ROLE);
	add_set_node(new_tx(ALICE, TX_MODE_ALL), 1, "two", 1);
	assert_int_equal(submit_op(), REFUSAL_ROLE);
}

TEST(malformed)
{
	for (uint64_t kind = 0; kind <= OP_LAST + 1; kind++) {
		const struct op_kind *op = op_find(kind);
		enum who who = ALICE;

		if (op != NULL && (op->roles >> ROLE_OPERATOR & 1) == 0)
			who = op->roles >> ROLE_AUTHORITY & 1 ? AUTHORITY
							      : TOWER;
		struct tx_builder *builder = new_tx(who, TX_MODE_ALL);

		if (op != NULL && op->roles == 1u << ROLE_NODE)
			builder->tx.wallet = node_keys(0)->key;
		memset(builder->bodies[0], 0xc0, 4);
		add_encoded_op(builder, kind, 4);
		assert_int_equal(submit_op(), REFUSAL_MALFORMED);
	}
	/* A node's name or key is refused if it is invalid. */
	add_set_node(new_tx(AUTHORITY, TX_MODE_ALL), 9, "N o", 1);
	assert_int_equal(submit_op(), REFUSAL_MALFORMED);
	struct op_set_node op = {
		.name = view_text("no"),
		.role = 1,
		.request = view_text(""),
		.publish = view_text(""),
		.peer = view_text(""),
	};
	ADD_OP(new_tx(AUTHORITY, TX_MODE_ALL), op_set_node, &op);
	assert_int_equal(submit_op(), REFUSAL_MALFORMED);
}

TEST(pair_time)
{
	time_ms at = f->now + HOUR;

	new_flight_tx(TX_MODE_ALL, at, at + MINUTE - 1, "X1");
	assert_int_equal(submit_op(), REFUSAL_PAIR_TIME);
	assert_int_equal(f->result.receipt.ops[1].code, REFUSAL_ROLLED_BACK);
	new_flight_tx(TX_MODE_EACH, at, at + HOUR, "X1");
	assert_int_equal(submit_op(), REFUSAL_PAIR_TIME);
	assert_int_equal(f->result.receipt.ops[1].code, REFUSAL_PAIR_TIME);
	new_flight_tx(TX_MODE_ALL, at, at + HOUR, "X2");
	assert_int_equal(submit_op(), REFUSAL_PAIR_TIME);
	/* A pair has exactly two operations. One or three are refused. */
	add_reserve(new_tx(ALICE, TX_MODE_ALL), "east", "a", at, at + HOUR, "",
		1, MOVEMENT_DEPARTURE);
	assert_int_equal(submit_op(), REFUSAL_PAIR_TIME);
	new_flight_tx(TX_MODE_ALL, at, at + HOUR, "X1");
	add_reserve(&f->builder, "east", "c", at, at + HOUR, "X1", 1,
		MOVEMENT_ARRIVAL);
	assert_int_equal(submit_op(), REFUSAL_PAIR_TIME);
	/* Two departures are no pair. In a pair, the departure comes first. */
	struct tx_builder *builder = new_tx(ALICE, TX_MODE_ALL);
	for (int i = 0; i < 2; i++)
		add_reserve(builder, i == 0 ? "east" : "west", "b",
			at + i * HOUR, at + (i + 1) * HOUR, "", 1,
			MOVEMENT_DEPARTURE);
	assert_int_equal(submit_op(), REFUSAL_PAIR_TIME);
	builder = new_tx(ALICE, TX_MODE_ALL);
	add_reserve(builder, "west", "b", at + HOUR, at + 2 * HOUR, "", 1,
		MOVEMENT_ARRIVAL);
	add_reserve(
		builder, "east", "b", at, at + HOUR, "", 1, MOVEMENT_DEPARTURE);
	assert_int_equal(submit_op(), REFUSAL_PAIR_TIME);
	assert_int_equal(state_live_count(f->memory.state), 0);

	/* A flight's take-off and landing windows are allowed to overlap. */
	new_flight_tx(TX_MODE_ALL, at, at + MINUTE, "X1");
	assert_int_equal(submit_op(), REFUSAL_GRANTED);
	struct id first = receipt_id(&f->result.receipt, 0);
	struct id second = receipt_id(&f->result.receipt, 1);
	struct record_reservation record;
	assert_true(state_reservation(f->memory.state, &first, &record));
	assert_true(view_equal(record.pair, view_of(&second, ID_SIZE)));
	assert_true(state_reservation(f->memory.state, &second, &record));
	assert_true(view_equal(record.pair, view_of(&first, ID_SIZE)));

	/* An amended reservation must still fit the other one of its flight. */
	assert_int_equal(amend(ALICE, &first, 1, "a", at + 1, at + HOUR),
		REFUSAL_PAIR_TIME);
	assert_int_equal(
		amend(ALICE, &second, 1, "b", at + MINUTE - 1, at + HOUR),
		REFUSAL_PAIR_TIME);
	assert_int_equal(
		amend(ALICE, &second, 1, "b", at + HOUR, at + 2 * HOUR),
		REFUSAL_GRANTED);
}

TEST(amend)
{
	time_ms at = f->now + HOUR;
	struct record_reservation record;

	assert_int_equal(reserve(ALICE, "east", "a", at, at + HOUR), 0);
	struct id id = granted_id(), none = {{9}};
	assert_int_equal(
		reserve(BOB, "east", "a", at + HOUR, at + 2 * HOUR), 0);

	assert_int_equal(amend(ALICE, &none, 1, "a", at, at + 1000),
		REFUSAL_UNKNOWN_RESERVATION);
	assert_int_equal(
		amend(BOB, &id, 1, "a", at, at + 1000), REFUSAL_NOT_OWNER);
	assert_int_equal(
		amend(ALICE, &id, 2, "a", at, at + 1000), REFUSAL_VERSION);
	assert_int_equal(
		amend(ALICE, &id, 1, "z", at, at + 1000), REFUSAL_UNKNOWN_PAD);
	assert_int_equal(amend(ALICE, &id, 1, "a", at, at + HOUR + 1),
		REFUSAL_SLOT_TAKEN);
	/* After a refused change, the reservation is as before. */
	assert_true(state_reservation(f->memory.state, &id, &record));
	assert_int_equal(record.start, at);
	assert_int_equal(record.end, at + HOUR);
	assert_int_equal(record.version, 1);

	f->transitions->count = 0;
	assert_int_equal(amend(ALICE, &id, 1, "c", at + MINUTE, at + 2 * HOUR),
		REFUSAL_GRANTED);
	assert_true(state_reservation(f->memory.state, &id, &record));
	assert_true(view_equal(record.pad, view_text("c")));
	assert_int_equal(record.version, 2);
	assert_int_equal(f->transitions->items[0].from, RESERVATION_CONFIRMED);
	assert_int_equal(f->transitions->items[0].to, RESERVATION_CONFIRMED);
	assert_int_equal(reserve(BOB, "east", "b", at, at + HOUR), 0);

	uint32_t index = reservation_find(f->memory.state, &id);
	arena_mark mark = arena_now(&f->memory.arena);
	struct cause cause = {.transitions = NULL};
	reservation_set_state(
		f->memory.state, index, RESERVATION_CLEARED, &cause);
	assert_int_equal(
		amend(ALICE, &id, 3, "c", at, at + 1000), REFUSAL_STATE);
	arena_rollback(&f->memory.arena, mark);
	reservation_at(f->memory.state, index)->version = UINT32_MAX;
	assert_int_equal(amend(ALICE, &id, UINT32_MAX, "c", at, at + 1000),
		REFUSAL_FULL);
}

TEST(cancel)
{
	time_ms at = f->now + HOUR;
	struct id none = {{9}};

	new_flight_tx(TX_MODE_ALL, at, at + HOUR, "X1");
	assert_int_equal(submit_op(), REFUSAL_GRANTED);
	struct id first = receipt_id(&f->result.receipt, 0);
	struct id second = receipt_id(&f->result.receipt, 1);
	uint32_t departure = reservation_find(f->memory.state, &first);

	assert_int_equal(cancel(ALICE, &none), REFUSAL_UNKNOWN_RESERVATION);
	assert_int_equal(cancel(BOB, &first), REFUSAL_NOT_OWNER);
	/* A cleared flight can no longer be cancelled by its operator. */
	arena_mark before = arena_now(&f->memory.arena);
	struct cause cause = {.transitions = NULL};
	reservation_set_state(
		f->memory.state, departure, RESERVATION_CLEARED, &cause);
	assert_int_equal(cancel(ALICE, &first), REFUSAL_STATE);
	assert_int_equal(cancel(ALICE, &second), REFUSAL_STATE);
	/* The aircraft has left, so it keeps the slot of its landing. */
	reservation_end(
		f->memory.state, departure, RESERVATION_RELEASED, &cause);
	reservation_at(
		f->memory.state, reservation_find(f->memory.state, &second))
		->flags |= FLAG_AIRBORNE;
	assert_int_equal(cancel(ALICE, &second), REFUSAL_AIRBORNE);
	reservation_at(
		f->memory.state, reservation_find(f->memory.state, &second))
		->flags = 0;
	arena_rollback(&f->memory.arena, before);

	/* The authority may cancel a flight: both of its reservations end. */
	f->transitions->count = 0;
	assert_int_equal(cancel(AUTHORITY, &second), REFUSAL_GRANTED);
	assert_int_equal(state_live_count(f->memory.state), 0);
	assert_int_equal(f->transitions->count, 2);
	for (int i = 0; i < 2; i++) {
		assert_int_equal(
			f->transitions->items[i].to, RESERVATION_CANCELLED);
		assert_int_equal(f->transitions->items[i].record.state,
			RESERVATION_CANCELLED);
		assert_int_equal(f->transitions->items[i].record.version, 2);
	}
	assert_true(view_equal(f->transitions->items[1].record.pair,
		view_of(&second, ID_SIZE)));
	struct id answered = receipt_id(&f->result.receipt, 0);
	assert_true(id_equal(&answered, &second));
	assert_int_equal(state_deadline(f->memory.state), INT64_MAX);
}

TEST(limit)
{
	f->genesis->limits = (struct record_limits){100, 3, 4};
	ledger_restart(&state_limits_small);
	assert_int_equal(register_party(AUTHORITY, &keys_of(UNKNOWN_KEY)->key,
				 "fifth", ROLE_OPERATOR),
		REFUSAL_LIMIT);
	assert_int_equal(set_limits(AUTHORITY, 99, 0, 0), REFUSAL_BAD_LIMIT);
}

TEST(full)
{
	struct state_limits limits = state_limits_small;

	limits.reservations_max = 3;
	limits.group_max = 2;
	limits.replay_cache_max = 14;
	ledger_restart(&limits);
	time_ms at = f->now + HOUR;
	assert_int_equal(reserve(ALICE, "east", "a", at, at + 1000), 0);
	assert_int_equal(reserve(ALICE, "east", "b", at + 1000, at + 2000), 0);
	assert_int_equal(reserve(ALICE, "east", "b", at + 2000, at + 3000),
		REFUSAL_FULL);
	assert_int_equal(reserve(ALICE, "east", "c", at, at + 1000), 0);
	struct id id = granted_id();
	assert_int_equal(
		reserve(ALICE, "west", "b", at, at + 1000), REFUSAL_FULL);
	assert_int_equal(
		amend(ALICE, &id, 1, "a", at + 2000, at + 3000), REFUSAL_FULL);
	assert_int_equal(amend(ALICE, &id, 1, "c", at + 2000, at + 3000),
		REFUSAL_GRANTED);
	/* The ledger can store 14 transaction ids, and one wallet gets half of
	 * them: it refuses the eighth transaction. */
	add_cancel(new_tx(ALICE, TX_MODE_ALL), &id);
	assert_int_equal(submit(), REFUSAL_FULL);
	assert_int_equal(state_live_count(f->memory.state), 3);
	next_block(2 * MINUTE);
	assert_int_equal(cancel(ALICE, &id), REFUSAL_GRANTED);
}

/* A wallet may reuse a transaction id that the ledger has dropped. But the new
 * transaction makes the same reservation ids, which may still be in use. */
TEST(id_in_use)
{
	time_ms at = f->now + HOUR;
	assert_int_equal(reserve(ALICE, "east", "a", at, at + HOUR), 0);
	next_block(2 * MINUTE);
	f->number--;
	assert_int_equal(
		reserve(ALICE, "east", "c", at, at + HOUR), REFUSAL_REPLAY);
}

/* The authority can make one node the only voter. */
TEST(reset_nodes)
{
	struct record_node node;

	assert_int_equal(reset_nodes(&node_keys(9)->key), REFUSAL_UNKNOWN_NODE);
	f->member_free = true;
	add_set_node(new_tx(AUTHORITY, TX_MODE_ALL), 9, "ten", 1);
	assert_int_equal(submit_op(), REFUSAL_GRANTED);
	f->member_free = true;
	assert_int_equal(reset_nodes(&node_keys(9)->key), REFUSAL_UNKNOWN_NODE);
	f->member_free = false;
	assert_int_equal(reset_nodes(&node_keys(1)->key), REFUSAL_MEMBERSHIP);
	f->member_free = true;
	assert_int_equal(reset_nodes(&node_keys(1)->key), 0);
	assert_false(f->member_free);
	assert_int_equal(state_node_count(f->memory.state), 1);
	assert_true(state_node(f->memory.state, &node_keys(1)->key, &node));
	assert_int_equal(node.role, 2);
}

TEST(membership)
{
	struct record_node node;

	add_set_node(new_tx(AUTHORITY, TX_MODE_ALL), 9, "ten", 0);
	assert_int_equal(submit_op(), REFUSAL_UNKNOWN_NODE);
	f->member_free = false;
	add_set_node(new_tx(AUTHORITY, TX_MODE_ALL), 9, "ten", 1);
	assert_int_equal(submit_op(), REFUSAL_MEMBERSHIP);
	f->member_free = true;
	add_set_node(new_tx(AUTHORITY, TX_MODE_ALL), 9, "ten", 1);
	assert_int_equal(submit_op(), REFUSAL_GRANTED);
	assert_false(f->member_free);
	assert_true(state_node(f->memory.state, &node_keys(9)->key, &node));
	assert_int_equal(node.role, 1);
	assert_true(view_equal(node.peer, view_text("tcp://127.0.0.1:9")));
	assert_int_equal(state_node_count(f->memory.state), 4);

	/* One transaction cannot change two nodes: both changes are refused. */
	f->member_free = true;
	add_set_node(new_tx(AUTHORITY, TX_MODE_ALL), 0, "one", 1);
	add_set_node(&f->builder, 1, "two", 1);
	assert_int_equal(submit_op(), REFUSAL_ROLLED_BACK);
	assert_int_equal(f->result.receipt.ops[1].code, REFUSAL_MEMBERSHIP);
	assert_true(f->member_free);
	assert_true(state_node(f->memory.state, &node_keys(0)->key, &node));
	assert_int_equal(node.role, 2);

	/* The last voter cannot be removed. */
	for (int i = 0; i < NODES; i++) {
		f->member_free = true;
		add_set_node(new_tx(AUTHORITY, TX_MODE_ALL), i, "gone",
			i == 1 ? 1 : 0);
		assert_int_equal(submit_op(),
			i == NODES - 1 ? REFUSAL_MEMBERSHIP : REFUSAL_GRANTED);
	}
	assert_int_equal(state_node_count(f->memory.state), 3);
	assert_false(state_node(f->memory.state, &node_keys(0)->key, &node));
	for (int i = 10; i < 24; i++) {
		f->member_free = true;
		add_set_node(new_tx(AUTHORITY, TX_MODE_ALL), i, "more", 1);
		assert_int_equal(
			submit_op(), i < 23 ? REFUSAL_GRANTED : REFUSAL_FULL);
	}
}

TEST(weights)
{
	assert_int_equal(set_weight(0, 2), REFUSAL_ONE_VOTE);
	state_set_chain(f->memory.state, CHAIN_BFT);
	for (int i = 0; i < NODES; i++)
		assert_int_equal(set_weight(i, 0),
			i == NODES - 1 ? REFUSAL_UNBALANCED : REFUSAL_GRANTED);
	assert_int_equal(slash(1, 0, &(struct vote_statement){.round = 1}),
		REFUSAL_EVIDENCE);
	assert_int_equal(set_engine(CHAIN_POW, 9), REFUSAL_ENGINE);
}

/* The next three tests reproduce the refusals of clearances, closures, tiers
 * and the registry once. Other files test them in detail. */
TEST(flight)
{
	struct flight_plan flight = plan_flight(HOUR);
	const struct id *id = &flight.departure;

	assert_int_equal(clear(TOWER, id, 1), REFUSAL_NONCE);
	assert_int_equal(request_clearance(ALICE, id, 1), 0);
	assert_int_equal(clear(TOWER, id, 1), REFUSAL_WINDOW);
	assert_int_equal(clear(WEST_TOWER, id, 1), REFUSAL_NOT_CONTROLLER);
	next_block(HOUR);
	struct op_clear op = good_clear(id, 1);
	op.pad_state = PAD_UNKNOWN;
	assert_int_equal(clear_with(TOWER, &op), REFUSAL_PAD_STALE);
	op.pad_state = PAD_OCCUPIED;
	op.on_pad = view_text("X2");
	assert_int_equal(clear_with(TOWER, &op), REFUSAL_PAD_BUSY);
	assert_int_equal(
		close_pad(AUTHORITY, "west", "b", f->now + MINUTE, 0, ""),
		REFUSAL_NOTICE);
	assert_int_equal(close_pad(AUTHORITY, "west", "b",
				 flight.lands + 4 * MINUTE, 0, ""),
		0);
	assert_int_equal(clear(TOWER, id, 1), REFUSAL_UNKNOWN_RESERVATION);
	assert_int_equal(reserve(ALICE, "east", "c", f->now, f->now + HOUR), 0);
	struct id other = granted_id();
	assert_int_equal(request_clearance(ALICE, &other, 1), REFUSAL_AIRCRAFT);
}

TEST(destination)
{
	ledger_restart_hold(0, 30 * MINUTE);
	struct flight_plan flight = plan_flight(10 * MINUTE);

	assert_int_equal(confirm(ALICE, &flight.arrival, 1), 0);
	next_block(10 * MINUTE);
	assert_int_equal(request_clearance(ALICE, &flight.departure, 1), 0);
	assert_int_equal(emergency(ALICE, &flight.arrival, NULL, NULL),
		REFUSAL_GROUNDED);

	/* A take-off clearance must end before the landing slot does. */
	ledger_restart_hold(0, 0);
	time_ms at = f->now + HOUR;
	add_reserve(new_tx(ALICE, TX_MODE_ALL), "east", "a", at, at + HOUR,
		"X1", 1, MOVEMENT_DEPARTURE);
	add_reserve(&f->builder, "west", "b", at + MINUTE, at + 2 * MINUTE,
		"X1", 1, MOVEMENT_ARRIVAL);
	assert_int_equal(submit_op(), 0);
	struct id id = granted_id();
	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, &id, 1), 0);
	struct op_clear op = good_clear(&id, 1);
	op.until = (uint64_t)(at + 2 * MINUTE);
	assert_int_equal(clear_with(TOWER, &op), REFUSAL_DESTINATION);
	op.until--;
	assert_int_equal(clear_with(TOWER, &op), 0);
}

TEST(priority)
{
	time_ms at = f->now + HOUR;
	struct key nobody = keys_of(UNKNOWN_KEY)->key;

	assert_int_equal(reserve(ALICE, "east", "a", at, at + HOUR), 0);
	assert_int_equal(reserve_tier(BOB, "east", "a", at, at + HOUR, 1),
		REFUSAL_TIER_NOT_GRANTED);
	assert_int_equal(
		grant_tier(AUTHORITY, &nobody, 1), REFUSAL_UNKNOWN_PARTY);
	assert_int_equal(grant_tier(AUTHORITY, &keys_of(BOB)->key, 1), 0);
	assert_int_equal(reserve_tier(BOB, "east", "a", at, at + HOUR, 1), 0);
	assert_int_equal(reserve_tier(BOB, "east", "a", at, at + HOUR, 1),
		REFUSAL_PRIORITY);
	for (int i = 0; i < 9; i++)
		assert_int_equal(
			reserve_wait(ALICE, "east", "a", at, at + HOUR),
			i < 8 ? 0 : REFUSAL_WAITLIST_FULL);
	assert_int_equal(register_party(AUTHORITY, &keys_of(BOB)->key, "bob2",
				 ROLE_OPERATOR),
		REFUSAL_EXISTS);
	assert_int_equal(signal_version(0, 3), 0);
	assert_int_equal(upgrade(3, 9), REFUSAL_PROTOCOL_VERSION);
	assert_int_equal(set_approvals(AUTHORITY, 2), REFUSAL_TOO_FEW_KEYS);
	assert_int_equal(set_time(f->now), REFUSAL_NO_JUMP);
}

/* The authority has two keys, and both must sign. */
TEST(approvals)
{
	ledger_restart_two_keys();
	for (uint64_t needed = 1; needed <= 3; needed++) {
		ADD_OP(new_tx(AUTHORITY, TX_MODE_ALL), op_set_approvals,
			&(struct op_set_approvals){needed});
		assert_int_equal(submit(),
			needed < 3 ? REFUSAL_APPROVALS : REFUSAL_PROPOSALS);
	}
}

/* unit_aircraft has more about them. */
TEST(aircraft)
{
	char serial[16];

	for (int i = 0; i <= AIRCRAFT_MAX; i++) {
		snprintf(serial, sizeof(serial), "X%d", i);
		assert_int_equal(register_aircraft(BOB, serial, BOB),
			i < AIRCRAFT_MAX ? 0 : REFUSAL_TOO_MANY_AIRCRAFT);
	}
	assert_int_equal(
		register_aircraft(ALICE, "X1", ALICE), REFUSAL_AIRCRAFT_TAKEN);
	assert_int_equal(
		register_aircraft(ALICE, "x1", ALICE), REFUSAL_AIRCRAFT_ID);
}

/* unit_policy has more about them. */
TEST(policies)
{
	refuse_policies();
}

TEST(take_off_is_not_ready)
{
	if (test_protocol() < 2)
		skip();

	struct id id = lone_take_off();
	assert_int_equal(leave_early(ALICE, &id), REFUSAL_TOO_EARLY);
	assert_int_equal(
		request_clearance(ALICE, &id, 1), REFUSAL_LANDING_LOST);
}

TEST_LAST(all_reproduced)
{
	for (int code = REFUSAL_GRANTED; code <= last_refusal(); code++) {
		if (!reproduced[code])
			fail_msg("no test reproduces %s", refusal_name(code));
	}
}
