/* tests/unit/policy_ops.h -- functions that each run one operation about a
 * port's policy on a test's ledger. T0 is Tuesday, 2023-11-14, 22:13:20 UTC.
 */
#ifndef PERCH_TESTS_UNIT_POLICY_OPS_H
#define PERCH_TESTS_UNIT_POLICY_OPS_H

#include "contract/policy/policy.h"
#include "ledger_ops.h"

#define DAY (24 * HOUR)
#define WEDNESDAY (T0 / DAY * DAY + DAY) /* the first midnight, in UTC */

UNUSED static struct op_set_port_rule rule_op(
	const char *port, const char *name, const char *when)
{
	return (struct op_set_port_rule){
		.port = view_text(port),
		.name = view_text(name),
		.when = view_text(when),
		.text = view_text("not now"),
		.text_ja = view_text("今は不可"),
	};
}

UNUSED static uint64_t set_rule_as(
	enum who who, const struct op_set_port_rule *op)
{
	ADD_OP(new_tx(who, TX_MODE_ALL), op_set_port_rule, op);
	return submit_authority_op();
}

UNUSED static uint64_t set_rule(
	enum who who, const char *port, const char *name, const char *when)
{
	struct op_set_port_rule op = rule_op(port, name, when);
	return set_rule_as(who, &op);
}

UNUSED static struct op_set_price price_op(
	const char *port, const char *name, const char *formula)
{
	return (struct op_set_price){
		.port = view_text(port),
		.name = view_text(name),
		.formula = view_text(formula),
		.currency = view_text("JPY"),
	};
}

UNUSED static uint64_t set_price_as(enum who who, const struct op_set_price *op)
{
	ADD_OP(new_tx(who, TX_MODE_ALL), op_set_price, op);
	return submit_authority_op();
}

UNUSED static uint64_t set_price(
	enum who who, const char *port, const char *name, const char *formula)
{
	struct op_set_price op = price_op(port, name, formula);
	return set_price_as(who, &op);
}

/* Set an offset in hours, and another one from the time `change` on (0: none).
 */
UNUSED static uint64_t set_local_time(
	enum who who, const char *port, int hours, time_ms change, int then)
{
	struct op_set_local_time op = {
		.port = view_text(port),
		.offset = (uint64_t)(OFFSET_UTC + 60 * hours),
		.changes_count = change != 0,
		.changes = {{(uint64_t)change,
			(uint64_t)(OFFSET_UTC + 60 * then)}},
	};
	ADD_OP(new_tx(who, TX_MODE_ALL), op_set_local_time, &op);
	return submit_authority_op();
}

UNUSED static struct op_set_hours hours_op(
	const char *port, const char *name, const char *hours)
{
	return (struct op_set_hours){view_text(port), view_text(name),
		.hours = view_text(hours), .text = view_text("closed")};
}

UNUSED static uint64_t set_hours_as(enum who who, const struct op_set_hours *op)
{
	ADD_OP(new_tx(who, TX_MODE_ALL), op_set_hours, op);
	return submit_authority_op();
}

UNUSED static uint64_t set_hours(
	enum who who, const char *port, const char *name, const char *hours)
{
	struct op_set_hours op = hours_op(port, name, hours);
	return set_hours_as(who, &op);
}

/* Add a holiday and remove one; 0: none. */
UNUSED static uint64_t set_holiday(
	enum who who, const char *port, uint64_t added, uint64_t removed)
{
	struct op_set_holidays op = {
		.port = view_text(port),
		.added_count = added != 0,
		.added = {added},
		.removed_count = removed != 0,
		.removed = {removed},
	};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_set_holidays, &op);
	return submit_authority_op();
}

UNUSED static uint64_t set_location(
	enum who who, const char *port, uint64_t latitude, uint64_t longitude)
{
	struct op_set_location op = {view_text(port), latitude, longitude};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_set_location, &op);
	return submit_authority_op();
}

UNUSED static uint64_t report_wind(
	enum who who, const char *port, uint64_t wind, time_ms measured)
{
	struct op_report_weather op = {
		view_text(port), (uint64_t)measured, .has = 1, .wind = wind};
	ADD_OP(new_tx(who, TX_MODE_ALL), op_report_weather, &op);
	return submit_op();
}

UNUSED static uint64_t describe_aircraft(
	enum who who, const char *aircraft, uint64_t class, uint64_t mass)
{
	struct op_describe_aircraft op = {view_text(aircraft), class, mass};
	ADD_OP(new_tx(who, TX_MODE_ALL), op_describe_aircraft, &op);
	return submit_op();
}

UNUSED static uint64_t set_notice(
	enum who who, const char *port, time_ms notice)
{
	struct op_set_notice op = {view_text(port), (uint64_t)notice};
	ADD_OP(new_tx(who, TX_MODE_ALL), op_set_notice, &op);
	return submit_authority_op();
}

/* Let each operation that names a highest price name too low a one. */
UNUSED static void refuse_prices(void)
{
	time_ms start = WEDNESDAY + DAY;
	struct op_reserve op = reserve_op("north", "a", start, start + HOUR);
	struct op_reservation now = {op.port};

	assert_int_equal(set_notice(TOWER, "south", 1), REFUSAL_UNKNOWN_PAD);
	assert_int_equal(set_notice(TOWER, "west", 1), REFUSAL_NOT_CONTROLLER);
	assert_int_equal(set_price(AUTHORITY, "north", "p", "length"), 0);
	assert_int_equal(reserve_as(BOB, &op), 0);

	struct op_extend longer = {granted_id(), op.end + 60000};
	struct op_amend later = {granted_id(), 1, op.pad, op.start + 1, op.end};
	ADD_OP(new_tx(BOB, TX_MODE_ALL), op_extend, &longer);
	assert_int_equal(submit_op(), REFUSAL_PRICE);
	ADD_OP(new_tx(BOB, TX_MODE_ALL), op_amend, &later);
	assert_int_equal(submit_op(), REFUSAL_PRICE);
	ADD_OP(new_tx(BOB, TX_MODE_ALL), op_reservation, &now);
	assert_int_equal(submit_op(), REFUSAL_PRICE);

	assert_int_equal(cancel(BOB, &later.reservation), 0);
	op.price_max = 0;
	assert_int_equal(reserve_as(BOB, &op), REFUSAL_PRICE);
	assert_int_equal(set_price(AUTHORITY, "north", "p", ""), 0);
}

/* Let rules, prices and hours lack the settings on which they depend. */
UNUSED static void refuse_settings(void)
{
	uint64_t (*const sets[])(enum who, const char *, const char *,
		const char *) = {set_rule, set_price, set_hours};

	for (int i = 0; i < 3; i++) {
		assert_int_equal(sets[i](TOWER, "east", "r",
					 i < 2 ? "daylight" : "sunrise-18:00"),
			REFUSAL_NO_LOCATION);
		assert_int_equal(
			sets[i](TOWER, "east", "r", i < 2 ? "holiday" : "PH"),
			REFUSAL_NO_HOLIDAYS);
	}

	assert_int_equal(set_location(TOWER, "east", 1, 1), 0);
	for (int i = 0; i < 3; i++)
		assert_int_equal(sets[i](AUTHORITY, "east", "r",
					 i < 2 ? "daylight" : "sunrise-18:00"),
			REFUSAL_PORT_SETTING);

	assert_int_equal(set_location(AUTHORITY, "east", 1, 1), 0);
	assert_int_equal(set_rule(AUTHORITY, "east", "r", "daylight"), 0);
	assert_int_equal(
		set_location(TOWER, "east", 1, 2), REFUSAL_AUTHORITY_RULE);
	assert_int_equal(set_rule(AUTHORITY, "east", "r", ""), 0);
}

UNUSED static void refuse_hours(void)
{
	struct op_set_hours past = hours_op("east", "0", "24/7");

	assert_int_equal(
		set_hours(TOWER, "south", "0", "Mo"), REFUSAL_UNKNOWN_PAD);
	assert_int_equal(
		set_hours(TOWER, "west", "0", "Mo"), REFUSAL_NOT_CONTROLLER);
	assert_int_equal(
		set_hours(TOWER, "east", "0", "Mo 9-17"), REFUSAL_BAD_RULE);
	assert_int_equal(
		set_hours(TOWER, "east", "0", ""), REFUSAL_UNKNOWN_RULE);
	past.until = (uint64_t)f->now;
	assert_int_equal(set_hours_as(TOWER, &past), REFUSAL_BAD_WINDOW);

	assert_int_equal(set_hours(TOWER, "east", "0", "24/7"), 0);
	assert_int_equal(
		set_hours(TOWER, "east", "1", "Mo"), REFUSAL_OTHER_HOURS);
	for (char name[2] = "1"; name[0] <= '8'; name[0]++)
		assert_int_equal(
			set_hours(TOWER, "east", name, "Mo if tier == 7"),
			name[0] < '8' ? 0 : REFUSAL_TOO_MANY_RULES);

	assert_int_equal(
		set_holiday(TOWER, "south", 20240101, 0), REFUSAL_UNKNOWN_PAD);
	assert_int_equal(set_holiday(TOWER, "west", 20240101, 0),
		REFUSAL_NOT_CONTROLLER);
	assert_int_equal(
		set_holiday(TOWER, "east", 20230229, 0), REFUSAL_HOLIDAY_DATE);
}

/* Let each operation of policy.cddl meet each of its refusals. */
UNUSED static void refuse_policies(void)
{
	refuse_prices();
	refuse_settings();
	refuse_hours();

	for (int i = 0; i < 2; i++) {
		uint64_t (*set)(enum who, const char *, const char *,
			const char *) = i == 0 ? set_rule : set_price;
		assert_int_equal(set(TOWER, "south", "r", "day > 1"),
			REFUSAL_UNKNOWN_PAD);
		assert_int_equal(set(TOWER, "west", "r", "day > 1"),
			REFUSAL_NOT_CONTROLLER);
		assert_int_equal(
			set(TOWER, "east", "r", "day > 31"), REFUSAL_BAD_RULE);
		assert_int_equal(
			set(TOWER, "east", "r", ""), REFUSAL_UNKNOWN_RULE);

		assert_int_equal(set(AUTHORITY, "east", "r", "day > 1"), 0);
		assert_int_equal(
			set(TOWER, "east", "r", ""), REFUSAL_AUTHORITY_RULE);
		for (char name[2] = "1"; name[0] <= "84"[i]; name[0]++)
			assert_int_equal(
				set(TOWER, "east", name, "day > 1"), 0);
		assert_int_equal(set(TOWER, "east", "s", "day > 1"),
			REFUSAL_TOO_MANY_RULES);
	}

	struct op_set_port_rule rule = rule_op("east", "1", "day > 1");
	struct op_set_price price = price_op("east", "1", "5");
	price.currency = view_text("EUR");
	assert_int_equal(set_price_as(TOWER, &price), REFUSAL_CURRENCY);
	rule.until = price.until = (uint64_t)f->now;
	assert_int_equal(set_rule_as(TOWER, &rule), REFUSAL_BAD_WINDOW);
	assert_int_equal(set_price_as(TOWER, &price), REFUSAL_BAD_WINDOW);

	assert_int_equal(
		set_local_time(TOWER, "south", 9, 0, 0), REFUSAL_UNKNOWN_PAD);
	assert_int_equal(
		set_local_time(TOWER, "west", 9, 0, 0), REFUSAL_NOT_CONTROLLER);
	assert_int_equal(
		set_local_time(TOWER, "east", 9, 0, 0), REFUSAL_AUTHORITY_RULE);

	assert_int_equal(
		report_wind(TOWER, "south", 1, f->now), REFUSAL_UNKNOWN_PAD);
	assert_int_equal(
		report_wind(TOWER, "west", 1, f->now), REFUSAL_NOT_CONTROLLER);
	assert_int_equal(
		report_wind(TOWER, "east", 1, f->now + 5001), REFUSAL_MEASURED);

	assert_int_equal(
		withdraw(AUTHORITY, &(struct hash){{1}}), REFUSAL_NO_PROPOSAL);

	assert_int_equal(
		describe_aircraft(ALICE, "X9", 1, 1), REFUSAL_UNREGISTERED);
	assert_int_equal(register_aircraft(BOB, "X9", BOB), 0);
	assert_int_equal(
		describe_aircraft(ALICE, "X9", 1, 1), REFUSAL_AIRCRAFT_TAKEN);
	assert_int_equal(describe_aircraft(AUTHORITY, "X9", 1, 2), 0);
	assert_int_equal(
		describe_aircraft(BOB, "X9", 1, 1), REFUSAL_AUTHORITY_MASS);
	assert_int_equal(
		register_aircraft(BOB, "X9", NOBODY), REFUSAL_AUTHORITY_MASS);
	assert_int_equal(
		reserve(ALICE, "east", "a", WEDNESDAY, WEDNESDAY + 1000),
		REFUSAL_PORT_RULE);
}

/* ---- requests, and their receipts ---- */

#define CURFEW "tier < 6 and (minute >= 1320 or minute < 360)"
#define REFUSED REFUSAL_PORT_RULE

/* Reserve east/a from so many minutes after Wednesday's midnight, in UTC. */
UNUSED static uint64_t book(enum who who, time_ms minute, time_ms length)
{
	time_ms start = WEDNESDAY + minute * MINUTE;
	return reserve(who, "east", "a", start, start + length * MINUTE);
}

UNUSED static struct detail_port_rule refusal(void)
{
	struct detail_port_rule detail;
	assert_int_equal(detail_port_rule_decode(
				 &detail, f->result.receipt.ops[0].details),
		ERR_OK);
	return detail;
}

/* Return the start of the refusal's first free slot, as `book` counts it. */
UNUSED static time_ms first_free(void)
{
	assert_true(refusal().free_count > 0);
	return ((time_ms)refusal().free[0].start - WEDNESDAY) / MINUTE;
}

UNUSED static void expect_text(struct view text, const char *expected)
{
	if (!view_equal(text, view_text(expected)))
		fail_msg("%.*s is not %s", (int)text.size, text.data, expected);
}

UNUSED static uint64_t price(void)
{
	struct detail_priced detail;
	assert_int_equal(
		detail_priced_decode(&detail, f->result.receipt.ops[0].details),
		ERR_OK);
	expect_text(detail.currency, "JPY");
	return detail.price;
}

/* Go on with a state that was loaded from a snapshot. */
UNUSED static void reload(void)
{
	struct state *state = f->memory.state;
	struct hash root = state_root(state);
	uint8_t *bytes = malloc(state_save_bytes(state));
	size_t size = state_save(state, bytes);
	assert_int_equal(
		state_load(state, f->genesis, view_of(bytes, size), &root),
		ERR_OK);
	free(bytes);
}

UNUSED static void leave(const struct flight_plan *flight)
{
	next_block(flight->leaves - f->now);
	assert_int_equal(request_clearance(ALICE, &flight->departure, 1), 0);
	assert_int_equal(
		clear(TOWER, &flight->departure, MOVEMENT_DEPARTURE), 0);
	assert_int_equal(
		departed(TOWER, "east", "a", &flight->departure, "X1"), 0);
	assert_int_equal(state_of(&flight->departure), RESERVATION_NONE);
}

#endif
