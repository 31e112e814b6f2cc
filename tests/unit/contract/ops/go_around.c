/* tests/unit/contract/ops/go_around.c -- a go-around that crosses an emergency.
 */
#include "ledger/seen_version.h"
#include "unit/fixtures/ledger_ops.h"

#define GRANT(operation) assert_int_equal(operation, REFUSAL_GRANTED)

static struct record_reservation record_of(const struct id *id)
{
	struct record_reservation record;

	assert_true(state_reservation(f->memory.state, id, &record));
	return record;
}

static struct id approach(void)
{
	add_reserve(new_tx(ALICE, TX_MODE_ALL), "east", "a", f->now,
		f->now + HOUR, "X7", 0, MOVEMENT_ARRIVAL);
	GRANT(submit_op());

	struct id id = granted_id();
	GRANT(request_clearance(ALICE, &id, 1));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
	return id;
}

static uint64_t go_around_from(enum who who, const struct id *id, uint64_t seen)
{
	struct op_go_around op = {*id, view_text("east"), view_text("a"),
		(uint64_t)f->now + MINUTE, (uint64_t)f->now + 5 * MINUTE};
	struct tx_builder *builder = new_tx(who, TX_MODE_ALL);

	seen_version_mark(builder->tx.id.bytes, seen);
	ADD_OP(builder, op_go_around, &op);
	return submit_op();
}

TEST(a_go_around_ends_only_an_emergency_that_it_has_seen)
{
	struct id id = approach();
	struct detail_granted shown;

	for (int is_own = 0; is_own < 2; is_own++) {
		enum who who = is_own ? ALICE : TOWER;
		uint64_t seen = record_of(&id).version;

		GRANT(emergency(ALICE, &id, "east", "a"));
		assert_int_equal(go_around_from(who, &id, seen),
			test_protocol() >= 3 ? REFUSAL_VERSION
					     : REFUSAL_GRANTED);
		assert_int_equal(record_of(&id).state == RESERVATION_CONTINGENT,
			test_protocol() >= 3);

		assert_int_equal(detail_granted_decode(&shown,
					 f->result.receipt.ops[0].details),
			ERR_OK);
		GRANT(go_around_from(who, &id, shown.version));
		assert_int_equal(record_of(&id).state, RESERVATION_CONFIRMED);
	}
}

TEST(an_old_view_is_no_obstacle_without_an_emergency)
{
	struct id id = approach();

	GRANT(go_around_from(ALICE, &id, 0));
	GRANT(close_pad(TOWER, "east", "a", 0, 0, "ice"));
	GRANT(go_around_from(ALICE, &id, 0));

	GRANT(emergency(ALICE, &id, "east", "a"));
	next_block(EMERGENCY_MS + MINUTE);
	GRANT(go_around_from(ALICE, &id, 0));
}
