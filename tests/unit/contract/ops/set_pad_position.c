/* tests/unit/contract/ops/set_pad_position.c -- a pad is near its port, and
 * alone on its spot. */
#include "contract/upgrade.h"
#include "unit/contract/pads_fixture.h"
#include "unit/fixtures/policy_ops.h"

/* Haneda. A metre north is 89.93 units. */
#define LATITUDE UINT64_C(1255494000)
#define LONGITUDE UINT64_C(3197798000)

static uint64_t north(double metres)
{
	return (uint64_t)((double)LATITUDE + metres * 89.932);
}

static struct op_set_pad_position position_op(
	const char *port, const char *pad, double north_m)
{
	return (struct op_set_pad_position){view_text(port), view_text(pad),
		north(north_m), LONGITUDE, 10050};
}

static uint64_t position_with(
	enum who who, const struct op_set_pad_position *op)
{
	ADD_OP(new_tx(who, TX_MODE_ALL), op_set_pad_position, op);
	return submit_authority_op();
}

static uint64_t put_pad(
	enum who who, const char *port, const char *pad, double north_m)
{
	struct op_set_pad_position op = position_op(port, pad, north_m);

	return position_with(who, &op);
}

static uint64_t remove_position(enum who who, const char *port, const char *pad)
{
	struct op_set_pad_position op = position_op(port, pad, 9999);

	op.remove = 1;
	return position_with(who, &op);
}

static uint64_t put_port(enum who who, const char *port, double north_m)
{
	return set_location(who, port, north(north_m), LONGITUDE);
}

/* Check the pad and the position that the last receipt has. */
static void assert_names(const char *port, const char *pad, double north_m)
{
	struct op_set_pad_position op;
	struct detail_former detail;

	assert_int_equal(
		detail_former_decode(&detail, f->result.receipt.ops[0].details),
		ERR_OK);
	assert_int_equal(detail.former.kind, OP_SET_PAD_POSITION);
	assert_int_equal(
		op_set_pad_position_decode(&op, detail.former.body), ERR_OK);
	assert_true(view_equal(op.port, view_text(port)));
	assert_true(view_equal(op.pad, view_text(pad)));
	assert_int_equal(op.latitude, north(north_m));
}

static void locate_east(void)
{
	needs_version_3();
	GRANT(put_port(TOWER, "east", 0));
}

TEST(a_position_is_for_the_own_port)
{
	needs_version_3();
	assert_int_equal(put_pad(TOWER, "east", "z", 0), REFUSAL_UNKNOWN_PAD);
	assert_int_equal(
		put_pad(WEST_TOWER, "east", "a", 0), REFUSAL_NOT_CONTROLLER);
	assert_int_equal(put_pad(TOWER, "east", "a", 0), REFUSAL_NO_LOCATION);
	GRANT(remove_position(TOWER, "east", "a"));
}

TEST(a_position_outlasts_a_snapshot)
{
	locate_east();
	GRANT(put_pad(TOWER, "east", "a", 10));
	assert_int_equal(f->result.receipt.ops[0].details.size, 0);
	GRANT(put_pad(TOWER, "east", "a", 20));
	assert_names("east", "a", 10);

	reload();
	struct record_pad pad = pad_named("east", "a");
	assert_int_equal(pad.position_count, 1);
	assert_int_equal(pad.position->latitude, north(20));
	assert_int_equal(pad.position->longitude, LONGITUDE);
	assert_int_equal(pad.position->elevation, 10050);
	assert_int_equal(pad_named("east", "b").position_count, 0);

	GRANT(remove_position(TOWER, "east", "a"));
	assert_names("east", "a", 20);
	assert_int_equal(pad_named("east", "a").position_count, 0);
}

TEST(a_pad_is_within_400_m_of_its_port)
{
	locate_east();
	assert_int_equal(
		put_pad(TOWER, "east", "a", 400.1), REFUSAL_FAR_FROM_PORT);
	assert_int_equal(
		put_pad(AUTHORITY, "east", "a", -400.1), REFUSAL_FAR_FROM_PORT);
	GRANT(put_pad(TOWER, "east", "a", 399.9));

	/* The location cannot leave the pad behind. */
	assert_int_equal(
		put_port(AUTHORITY, "east", -1), REFUSAL_FAR_FROM_PORT);
	assert_names("east", "a", 399.9);
	GRANT(put_port(TOWER, "east", 799));
	GRANT(remove_position(TOWER, "east", "a"));
	GRANT(put_port(TOWER, "east", 9000));
}

TEST(two_pads_of_a_port_are_1_m_apart)
{
	locate_east();
	GRANT(put_pad(TOWER, "east", "a", 0));
	assert_int_equal(
		put_pad(AUTHORITY, "east", "b", 0.9), REFUSAL_POSITION_TAKEN);
	assert_names("east", "a", 0);
	GRANT(put_pad(TOWER, "east", "b", 1.1));
	GRANT(put_pad(TOWER, "east", "a", -0.5));
}

/* Check the port and the location that the last receipt has. */
static void assert_names_port(const char *port, double north_m)
{
	struct op_set_location op;
	struct detail_former detail;

	assert_int_equal(
		detail_former_decode(&detail, f->result.receipt.ops[0].details),
		ERR_OK);
	assert_int_equal(detail.former.kind, OP_SET_LOCATION);
	assert_int_equal(
		op_set_location_decode(&op, detail.former.body), ERR_OK);
	assert_true(view_equal(op.port, view_text(port)));
	assert_int_equal(op.latitude, north(north_m));
}

/* East has no positions yet, as after an upgrade. */
TEST(only_the_authority_puts_a_port_beside_another_one)
{
	locate_east();
	assert_int_equal(
		put_port(WEST_TOWER, "west", 0), REFUSAL_POSITION_TAKEN);
	assert_int_equal(
		put_port(WEST_TOWER, "west", 899.9), REFUSAL_POSITION_TAKEN);
	assert_names_port("east", 0);

	/* Ports that are far enough apart can use their whole areas. */
	GRANT(put_port(WEST_TOWER, "west", 900.2));
	GRANT(put_pad(WEST_TOWER, "west", "b", 500.3));
	GRANT(put_pad(TOWER, "east", "a", 399.9));

	GRANT(put_port(AUTHORITY, "west", 200));
	GRANT(put_port(WEST_TOWER, "west", 200));
	assert_int_equal(
		put_port(WEST_TOWER, "west", 201), REFUSAL_POSITION_TAKEN);
}

TEST(only_the_authority_puts_a_pad_beside_another_port)
{
	locate_east();
	GRANT(put_port(AUTHORITY, "west", 200));

	assert_int_equal(
		put_pad(WEST_TOWER, "west", "b", 0), REFUSAL_POSITION_TAKEN);
	assert_int_equal(put_pad(WEST_TOWER, "west", "b", 499.9),
		REFUSAL_POSITION_TAKEN);
	assert_names_port("east", 0);
	GRANT(put_pad(WEST_TOWER, "west", "b", 500.1));
	GRANT(put_pad(AUTHORITY, "west", "b", 200));

	/* The owner keeps that spot, and can correct its elevation. */
	struct op_set_pad_position op = position_op("west", "b", 200);
	op.elevation++;
	GRANT(position_with(WEST_TOWER, &op));
	assert_int_equal(pad_named("west", "b").position->elevation, 10051);
	assert_int_equal(put_pad(WEST_TOWER, "west", "b", 199.9),
		REFUSAL_POSITION_TAKEN);
}

TEST(version_4_waits_until_the_pads_of_two_ports_are_apart)
{
	struct upgrade_pads close;

	needs_version_3();
	f->genesis->protocol_version = 3;
	ledger_restart(&state_limits_small);
	locate_east();
	GRANT(put_pad(TOWER, "east", "a", 0));
	GRANT(put_pad(TOWER, "east", "b", -2));
	GRANT(put_port(AUTHORITY, "west", 200));
	assert_false(upgrade_has_close_pads(f->memory.state));
	GRANT(put_pad(AUTHORITY, "west", "b", 9.8));
	assert_true(upgrade_has_close_pads(f->memory.state));
	assert_false(upgrade_find_close_pads(f->memory.state, &close));

	for (int i = 0; i < NODES; i++)
		GRANT(signal_version(i, 4));
	GRANT(upgrade(4, f->height + 1));
	next_block(HOUR);
	assert_int_equal(state_protocol(f->memory.state).version, 3);
	assert_true(upgrade_find_close_pads(f->memory.state, &close));
	size_t east = view_equal(close.ports[1], view_text("east"));
	expect_text(close.pads[east], "a");
	expect_text(close.ports[!east], "west");
	expect_text(close.pads[!east], "b");

	GRANT(put_pad(AUTHORITY, "west", "b", 10.2));
	next_block(1);
	assert_int_equal(state_protocol(f->memory.state).version, 4);
}

TEST(nobody_puts_a_pad_beside_the_pad_of_another_port)
{
	locate_east();
	GRANT(put_pad(TOWER, "east", "a", 0));
	GRANT(put_port(AUTHORITY, "west", 200));

	assert_int_equal(put_pad(AUTHORITY, "west", "b", 9.8),
		test_protocol() >= 4 ? REFUSAL_POSITION_TAKEN
				     : REFUSAL_GRANTED);
	GRANT(put_pad(AUTHORITY, "west", "b", 10.2));
}

/* A port that has moved there before the upgrade gains no pad by that. */
TEST(a_port_can_move_beside_another_one_before_version_3)
{
	restart_in_version_2();
	GRANT(put_port(TOWER, "east", 0));
	GRANT(put_port(WEST_TOWER, "west", 10));
	raise_to_version_3();
	assert_int_equal(
		put_pad(WEST_TOWER, "west", "b", 10), REFUSAL_POSITION_TAKEN);
	GRANT(put_port(AUTHORITY, "west", 9000));
	GRANT(put_pad(TOWER, "east", "a", 10));
}

TEST(a_locked_pad_does_not_move)
{
	locate_east();
	GRANT(put_pad(TOWER, "east", "a", 0));
	struct id landing = approach_east();
	struct op_set_pad_position higher = position_op("east", "a", 0);

	higher.elevation++;
	GRANT(put_pad(TOWER, "east", "a", 0));
	GRANT(put_pad(TOWER, "east", "b", 30));
	assert_int_equal(position_with(TOWER, &higher), REFUSAL_LOCKED);
	assert_int_equal(remove_position(TOWER, "east", "a"), REFUSAL_LOCKED);
	assert_int_equal(put_pad(AUTHORITY, "east", "a", 5), REFUSAL_LOCKED);

	/* A port that never reports cannot keep a false position. */
	GRANT(revoke_clearance(AUTHORITY, &landing));
	assert_int_equal(put_pad(TOWER, "east", "a", 5), REFUSAL_LOCKED);
	GRANT(put_pad(AUTHORITY, "east", "a", 5));

	GRANT(unused(TOWER, "east", "a", ""));
	GRANT(put_pad(TOWER, "east", "a", 0));
}

TEST(no_pad_has_a_position_before_version_3)
{
	restart_in_version_2();
	GRANT(put_port(TOWER, "east", 0));
	assert_int_equal(put_pad(TOWER, "east", "a", 0), REFUSAL_MALFORMED);
	raise_to_version_3();
	GRANT(put_pad(TOWER, "east", "a", 0));
}
