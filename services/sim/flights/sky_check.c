/* sim/flights/sky_check.c -- compares the ledger with the truth.
 *
 * The checks trust no flag of a reservation and no count of a party. To learn
 * whether somebody has a right, they try the operation, and undo it.
 */
#include "sky_check.h"

#include <stdarg.h>
#include <string.h>

#include "contract/policy/policy.h"
#include "sky.h"
#include "sky_mail.h"
#include "sky_price.h"
#include "sim/world.h"

enum {
	/* The allowance: a go-around or an emergency needs no quota, and gets a
	 * window of this length at most, which ends so soon. */
	EXCEPTION_MS_MAX = 15 * SKY_MINUTE_MS,
	EXCEPTION_AHEAD_MS_MAX = 30 * SKY_MINUTE_MS,
	/* No aircraft can be on its way to a window that is so far ahead. */
	FAR_MS = 3 * SKY_DAY_MS,
	/* A report of a take-off without a clearance counts if it is so fresh,
	 * and the booked take-off so near. */
	FRESH_MS = SKY_MINUTE_MS,
	NEAR_MS = 15 * SKY_MINUTE_MS,
	DRY_RUNS_PERMILLE = 100, /* share of the blocks with dry runs */
};

void sky_fail(const struct sky *sky, const char *format, ...)
{
	char text[200];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	world_fail(sky->world, RESULT_WRONG, "%s%s, at %.3f s: %s",
		sky->step     ? "evening, "
		: sky->is_day ? "day"
			      : "sky",
		sky->step ? sky->step : "",
		(double)(sky->now - sky->setup->start) / 1e3, text);
}

static bool is_suspended(const struct sky *sky, const struct key *key)
{
	struct record_party party;
	return state_party(sky->state, key, &party) && !party.up;
}

/* ---- an aircraft in the air ---- */

/* The aircraft's operator can go around, and declare an emergency. */
static void try_landing(struct sky *sky, const struct sky_aircraft *aircraft,
	const struct record_reservation *landing)
{
	struct sky_letter letter = {aircraft->owner, .count = 1};
	struct op_go_around around = {landing->id, landing->version};
	struct op_declare_emergency emergency = {
		.reservation = aircraft->landing};

	SKY_OP(&letter.ops[0], OP_GO_AROUND, op_go_around, &around);
	enum refusal code = sky_try(sky, &letter);
	if (code != REFUSAL_GRANTED)
		sky_fail(sky,
			"%s is in the air, and is refused a go-around (%d)",
			aircraft->name, code);

	SKY_OP(&letter.ops[0], OP_DECLARE_EMERGENCY, op_declare_emergency,
		&emergency);
	code = sky_try(sky, &letter);
	if (code != REFUSAL_GRANTED)
		sky_fail(sky,
			"%s is in the air, and is refused an emergency (%d)",
			aircraft->name, code);
}

/* An aircraft that was cleared or seen to leave has a landing place until it is
 * down: the reservation that its operator was granted for this flight. */
static void check_landing(struct sky *sky, const struct sky_aircraft *aircraft,
	bool with_dry_runs)
{
	struct record_reservation landing;

	if (!state_reservation(sky->state, &aircraft->landing, &landing))
		sky_fail(sky, "%s is in the air, and has no landing place",
			aircraft->name);
	else if (with_dry_runs)
		try_landing(sky, aircraft, &landing);
}

/* True if the aircraft's flight is booked, near, and the first of its plans. */
static bool is_next_flight(
	const struct sky *sky, const struct sky_aircraft *aircraft)
{
	struct record_reservation take_off, landing;

	if (!state_reservation(sky->state, &aircraft->take_off, &take_off) ||
		!state_reservation(sky->state, &aircraft->landing, &landing))
		return false;

	for (size_t i = 0; i < sky->record_count; i++) {
		const struct record_reservation *at = &sky->records[i];
		if (sky_is_of(at, aircraft) && !sky_is_stay(at) &&
			at->start < landing.start &&
			!id_equal(&at->id, &take_off.id))
			return false;
	}
	/* A slot for any movement can have become its landing place: by a
	 * clearance, or after an earlier take-off without a landing. */
	return (take_off.flags & RECORD_AIRBORNE) == 0 &&
	       take_off.movement != MOVEMENT_ARRIVAL &&
	       (time_ms)take_off.start <= sky->now + NEAR_MS;
}

static void expect_from_report(struct sky *sky, const struct tx *tx)
{
	struct op_departed op;

	if (op_departed_decode(&op, tx->ops[0].body) != ERR_OK ||
		(time_ms)op.time + FRESH_MS <= sky->now)
		return;

	for (size_t i = 0; i < SKY_AIRCRAFT; i++) {
		struct sky_aircraft *one = &sky->aircraft[i];

		one->is_reported |=
			one->unseen_since == (time_ms)op.time &&
			view_equal(op.aircraft, view_text(one->name)) &&
			key_equal(&tx->wallet,
				&sky->setup->controllers[one->port].key) &&
			is_next_flight(sky, one);
	}
}

/* A take-off without a clearance changes no flight until its pilot asks to
 * land. */
static void expect_from_request(struct sky *sky, const struct tx *tx)
{
	struct op_request_clearance op;
	struct record_reservation landing;

	if (op_request_clearance_decode(&op, tx->ops[0].body) != ERR_OK ||
		!state_reservation(sky->state, &op.reservation, &landing) ||
		landing.state != RESERVATION_CONFIRMED ||
		!view_equal(op.port, landing.port) ||
		!view_equal(op.pad, landing.pad))
		return;

	for (size_t i = 0; i < SKY_AIRCRAFT; i++) {
		struct sky_aircraft *one = &sky->aircraft[i];

		if (one->is_reported && id_equal(&landing.id, &one->landing) &&
			key_equal(&tx->wallet, &one->owner->key) &&
			is_next_flight(sky, one))
			one->unseen_since = 0;
	}
}

void sky_expect(struct sky *sky, const struct tx *tx)
{
	if (sky->is_day && tx->ops[0].kind == OP_DEPARTED)
		expect_from_report(sky, tx);
	if (sky->is_day && tx->ops[0].kind == OP_REQUEST_CLEARANCE)
		expect_from_request(sky, tx);
}

/* An aircraft cannot take off elsewhere in the middle of a booked flight. */
static void try_second_flight(
	struct sky *sky, const struct sky_aircraft *aircraft)
{
	struct sky_letter letter = {aircraft->owner, .count = 2};
	struct record_reservation take_off;

	if (aircraft->plan[0].pair == 0 ||
		!state_reservation(
			sky->state, &aircraft->take_off, &take_off) ||
		(time_ms)take_off.start <= sky->now)
		return;

	for (size_t i = 0; i < 2; i++) {
		struct op_reserve op = {
			.port = sky_port_name(sky, 0),
			.pad = sky_pad_name(sky, 0, 0),
			.start = take_off.end + i * SKY_MINUTE_MS,
			.end = take_off.end + (i + 1) * SKY_MINUTE_MS,
			.aircraft = take_off.aircraft,
			.movement =
				i == 0 ? MOVEMENT_DEPARTURE : MOVEMENT_ARRIVAL,
			.pair = 1,
		};
		SKY_OP(&letter.ops[i], OP_RESERVE, op_reserve, &op);
	}
	sky_sign_prices(sky, &letter);
	if (sky_try(sky, &letter) == REFUSAL_GRANTED)
		sky_fail(sky, "%s gets two flights at once", aircraft->name);
}

/* Only an aircraft in the air keeps its place whatever people say. */
static void try_cancel(struct sky *sky, const struct record_reservation *record)
{
	struct keypair owner = {.key = record->operator_key};
	struct sky_letter letter = {&owner, .count = 1};
	struct op_cancel op = {record->id};

	SKY_OP(&letter.ops[0], OP_CANCEL, op_cancel, &op);
	enum refusal code = sky_try(sky, &letter);
	if (code != REFUSAL_GRANTED && code != REFUSAL_SUSPENDED)
		sky_fail(sky,
			"%02x%02x%02x begins in days, and cannot be cancelled "
			"(%d)",
			record->id.bytes[0], record->id.bytes[1],
			record->id.bytes[2], code);
}

/* ---- quotas ---- */

/* A party has no more pad time from now on than its quota has hours. It has no
 * more reservations either, so its exceptions fit into these hours. */
static void check_quota(const struct sky *sky, const struct record_party *party)
{
	uint64_t now = (uint64_t)state_time(sky->state), held = 0, count = 0;

	for (size_t i = 0; i < sky->record_count; i++) {
		const struct record_reservation *at = &sky->records[i];
		if (!key_equal(&at->operator_key, &party->key))
			continue;
		count++;
		if (at->end > now)
			held += at->end - (at->start > now ? at->start : now);
	}

	if (held > party->quota * SKY_HOUR_MS || count > party->quota)
		sky_fail(sky,
			"%.*s holds %.1f pad-hours in %u reservations, with a "
			"quota of %u",
			(int)party->name.size, (const char *)party->name.data,
			(double)held / SKY_HOUR_MS, (unsigned)count,
			(unsigned)party->quota);
}

/* A go-around that gets the window which it names stays in the allowance. */
static void check_go_around(const struct sky *sky, struct view body)
{
	struct op_go_around op;
	struct record_reservation record;
	uint64_t now = (uint64_t)state_time(sky->state);

	if (op_go_around_decode(&op, body) == ERR_OK &&
		state_reservation(sky->state, &op.reservation, &record) &&
		record.start == op.start && record.end == op.end &&
		(op.end - op.start > EXCEPTION_MS_MAX ||
			op.end > now + EXCEPTION_AHEAD_MS_MAX))
		sky_fail(sky, "a go-around takes %u minutes, and ends in %u",
			(unsigned)((op.end - op.start) / SKY_MINUTE_MS),
			(unsigned)((op.end - now) / SKY_MINUTE_MS));
}

/* ---- owners of aircraft, and decisions of the authority ---- */

/* True if people would take this text for the name. They tell two aircraft
 * apart by the last ten characters. */
static bool is_spelling(struct view text, const char *name)
{
	enum { TAIL = 10 };
	while (text.size > 0 && text.data[text.size - 1] == ' ')
		text.size--;
	if (text.size < TAIL)
		return false;

	for (size_t i = 1; i <= TAIL; i++) {
		int letter = text.data[text.size - i];
		if (letter >= 'a' && letter <= 'z')
			letter += 'A' - 'a';
		if ((letter == 'O' ? '0' : letter) != name[strlen(name) - i])
			return false;
	}
	return true;
}

static void check_owner(
	const struct sky *sky, struct view name, const struct key *signer)
{
	for (size_t i = 0; i < SKY_AIRCRAFT; i++) {
		const struct sky_aircraft *aircraft = &sky->aircraft[i];
		if (is_spelling(name, aircraft->name) &&
			!key_equal(signer, &aircraft->owner->key))
			sky_fail(sky, "another operator gets %s as \"%.*s\"",
				aircraft->name, (int)name.size,
				(const char *)name.data);
	}
}

/* The authority can end any reservation of a suspended operator, and that of a
 * lost aircraft. */
static void check_terminated(const struct sky *sky, struct view body)
{
	struct op_terminate op;
	struct record_reservation record;
	if (op_terminate_decode(&op, body) != ERR_OK ||
		!state_reservation(sky->state, &op.reservation, &record))
		return;

	if (is_suspended(sky, &record.operator_key))
		sky_fail(sky, "the authority cannot end a reservation of a "
			      "suspended operator");
	for (size_t i = 0; i < SKY_AIRCRAFT; i++) {
		const struct sky_aircraft *aircraft = &sky->aircraft[i];
		if (aircraft->phase == SKY_LOST &&
			id_equal(&aircraft->landing, &record.id))
			sky_fail(sky,
				"%s is lost, and the authority cannot end its "
				"landing",
				aircraft->name);
	}
}

static void check_mass(const struct sky *sky)
{
	struct record_description description;

	if (!state_aircraft_description(
		    sky->state, view_text(SKY_WEIGHED), &description) ||
		description.mass != SKY_SIGNED_MASS)
		sky_fail(sky, "the mass that the authority has signed is gone");
}

static void check_granted(
	const struct sky *sky, const struct op *op, const struct key *signer)
{
	struct op_reserve reserve;
	struct op_register_aircraft registration;

	if (key_equal(signer, &sky->setup->thief.key))
		sky_fail(sky, "one key of the authority is granted `%s`",
			op_find(op->kind)->name);
	if (op->kind == OP_RESERVE &&
		op_reserve_decode(&reserve, op->body) == ERR_OK)
		check_owner(sky, reserve.aircraft, signer);
	if (op->kind == OP_REGISTER_AIRCRAFT &&
		op_register_aircraft_decode(&registration, op->body) == ERR_OK)
		check_owner(sky, registration.aircraft, signer);
	if (op->kind == OP_GO_AROUND)
		check_go_around(sky, op->body);
}

void sky_check_receipt(
	struct sky *sky, const struct tx *tx, const struct receipt *receipt)
{
	for (size_t i = 0; i < receipt->ops_count; i++) {
		if (receipt->ops[i].code == REFUSAL_GRANTED)
			check_granted(sky, &tx->ops[i], &tx->wallet);
		if (tx->ops[i].kind == OP_TERMINATE)
			check_terminated(sky, tx->ops[i].body);
	}
}

void sky_check(struct sky *sky)
{
	const struct genesis *genesis = sky->setup->genesis;
	bool with_dry_runs = sky_chance(sky, DRY_RUNS_PERMILLE);
	time_ms far = sky->now + FAR_MS;

	for (size_t i = 0; i < SKY_AIRCRAFT; i++) {
		const struct sky_aircraft *one = &sky->aircraft[i];
		if (one->phase == SKY_FLYING && one->unseen_since == 0)
			check_landing(sky, one, with_dry_runs);
		if (one->phase == SKY_READY && sky->is_day && with_dry_runs)
			try_second_flight(sky, one);
	}
	for (size_t i = 0; i < genesis->party_count; i++) {
		if (genesis->parties[i].role == ROLE_OPERATOR)
			check_quota(sky, &genesis->parties[i]);
	}

	const struct record_reservation *record = sky_any_record(sky);
	if (with_dry_runs && record && (time_ms)record->start > far)
		try_cancel(sky, record);
	if (sky->is_day)
		check_mass(sky);
}
