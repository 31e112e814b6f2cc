/* sim/flights/sky_check.c -- compares the ledger with the truth.
 *
 * The checks trust no flag of a reservation and no count of a party. To learn
 * whether somebody has a right, they try the operation, and undo it.
 */
#include "sky_check.h"

#include <stdarg.h>
#include <string.h>

#include "contract/policy/policy.h"
#include "sky_mail.h"
#include "sky_price.h"
#include "lab/world/world.h"

enum {
	/* The allowance: a go-around or an emergency needs no quota, and gets a
	 * window of this length at most, which ends so soon. */
	EXCEPTION_MS_MAX = 15 * MINUTE_MS,
	EXCEPTION_AHEAD_MS_MAX = 30 * MINUTE_MS,
	/* No aircraft can be on its way to a window that is so far ahead. */
	FAR_MS = 3 * SKY_DAY_MS,
	/* A report of a take-off without a clearance counts if it is so fresh,
	 * and the booked take-off so near. */
	FRESH_MS = MINUTE_MS,
	NEAR_MS = 15 * MINUTE_MS,
	DRY_RUNS_PERCENT = 10, /* share of the blocks with dry runs */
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
		(double)(sky->apron.now - sky->apron.began_at) / 1e3, text);
}

static bool is_suspended(const struct sky *sky, const struct key *key)
{
	struct record_party party;
	return state_party(sky->apron.state, key, &party) && !party.up;
}

/* ---- an aircraft in the air ---- */

/* The aircraft's operator can go around, and declare an emergency. */
static void try_landing(struct sky *sky, const struct apron_aircraft *aircraft,
	const struct record_reservation *landing)
{
	struct apron_letter letter = sky_letter(sky, &aircraft->company);
	struct op_go_around around = {landing->id, landing->version};
	struct op_declare_emergency emergency = {
		.reservation = aircraft->flight.landing};

	LEDGER_OP(&letter, OP_GO_AROUND, op_go_around, &around);
	enum refusal code = sky_try(sky, &letter);
	if (code != REFUSAL_GRANTED)
		sky_fail(sky,
			"%s is in the air, and is refused a go-around (%d)",
			aircraft->name, code);

	letter = sky_letter(sky, &aircraft->company);
	LEDGER_OP(&letter, OP_DECLARE_EMERGENCY, op_declare_emergency,
		&emergency);
	code = sky_try(sky, &letter);
	if (code != REFUSAL_GRANTED)
		sky_fail(sky,
			"%s is in the air, and is refused an emergency (%d)",
			aircraft->name, code);
}

bool sky_is_known_to_fly(
	const struct sky *sky, const struct apron_aircraft *aircraft)
{
	const struct sky_flight *flight = &sky->flights[aircraft->index];

	return apron_is_in_air(aircraft) &&
	       id_equal(&aircraft->flight.landing, aircraft->was_cleared_off
							   ? &flight->cleared
							   : &flight->asked);
}

/* An aircraft that was cleared or seen to leave has a landing place until it is
 * down: the reservation that its operator was granted for this flight. */
static void check_landing(struct sky *sky,
	const struct apron_aircraft *aircraft, bool with_dry_runs)
{
	struct record_reservation landing;

	if (!state_reservation(
		    sky->apron.state, &aircraft->flight.landing, &landing))
		sky_fail(sky, "%s is in the air, and has no landing place",
			aircraft->name);
	else if (with_dry_runs)
		try_landing(sky, aircraft, &landing);
}

/* True if the aircraft's flight is booked, near, and the first of its plans. */
static bool is_next_flight(
	const struct sky *sky, const struct apron_aircraft *aircraft)
{
	struct record_reservation take_off, landing;

	if (!state_reservation(
		    sky->apron.state, &aircraft->flight.take_off, &take_off) ||
		!state_reservation(
			sky->apron.state, &aircraft->flight.landing, &landing))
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
	       (time_ms)take_off.start <= sky->apron.now + NEAR_MS;
}

static void expect_from_report(struct sky *sky, const struct tx *tx)
{
	struct op_departed op;

	if (op_departed_decode(&op, tx->ops[0].body) != ERR_OK ||
		(time_ms)op.time + FRESH_MS <= sky->apron.now)
		return;

	for (size_t i = 0; i < APRON_REAL_AIRCRAFT; i++) {
		const struct apron_aircraft *one = &sky->apron.aircraft[i];

		if (apron_is_in_air(one) &&
			one->stands_since == (time_ms)op.time &&
			view_equal(op.aircraft, view_text(one->name)) &&
			key_equal(&tx->wallet, &one->flight.from->port->key) &&
			is_next_flight(sky, one))
			sky->flights[i].claimed = one->flight.landing;
	}
}

/* A take-off without a clearance changes no flight until its pilot asks to
 * land. */
static void expect_from_request(struct sky *sky, const struct tx *tx)
{
	struct op_request_clearance op;
	struct record_reservation landing;

	if (op_request_clearance_decode(&op, tx->ops[0].body) != ERR_OK ||
		!state_reservation(
			sky->apron.state, &op.reservation, &landing) ||
		landing.state != RESERVATION_CONFIRMED ||
		!view_equal(op.port, landing.port) ||
		!view_equal(op.pad, landing.pad))
		return;

	for (size_t i = 0; i < APRON_REAL_AIRCRAFT; i++) {
		const struct apron_aircraft *one = &sky->apron.aircraft[i];

		if (id_equal(&landing.id, &sky->flights[i].reported) &&
			id_equal(&landing.id, &one->flight.landing) &&
			key_equal(&tx->wallet, &one->company) &&
			is_next_flight(sky, one))
			sky->flights[i].asked = landing.id;
	}
}

void sky_expect(struct sky *sky, const struct tx *tx)
{
	for (size_t i = 0; i < APRON_REAL_AIRCRAFT; i++)
		sky->flights[i].claimed = sky->flights[i].reported;
	if (!sky->is_day ||
		(time_ms)tx->valid_until <= state_time(sky->apron.state))
		return;

	if (tx->ops[0].kind == OP_DEPARTED)
		expect_from_report(sky, tx);
	if (tx->ops[0].kind == OP_REQUEST_CLEARANCE)
		expect_from_request(sky, tx);
}

/* True if the aircraft has a slot that belongs to neither of its flights. */
static bool has_spare_slot(
	const struct sky *sky, const struct apron_aircraft *aircraft)
{
	const struct apron_flight *flight = &aircraft->flight,
				  *next = &aircraft->next;

	for (size_t i = 0; i < sky->record_count; i++) {
		const struct record_reservation *at = &sky->records[i];
		bool is_next = next->kind != FLIGHT_NONE &&
			       (id_equal(&at->id, &next->take_off) ||
				       id_equal(&at->id, &next->landing));

		if (sky_is_of(at, aircraft) && !sky_is_stay(at) && !is_next &&
			!id_equal(&at->id, &flight->take_off) &&
			!id_equal(&at->id, &flight->landing))
			return true;
	}
	return false;
}

/* The ledger may take a spare slot for the landing of a single take-off, and a
 * new one for the replacement of a lost landing. */
static void on_cleared(struct sky *sky, const struct apron_aircraft *aircraft,
	struct view body)
{
	struct sky_flight *flight = &sky->flights[aircraft->index];
	struct op_clear op;

	if (op_clear_decode(&op, body) != ERR_OK ||
		op.movement != MOVEMENT_DEPARTURE)
		return;

	const struct id *landing = &aircraft->flight.landing;
	bool is_unclear = id_equal(&flight->replaced, landing) ||
			  (aircraft->flight.kind == FLIGHT_SINGLES &&
				  has_spare_slot(sky, aircraft));
	flight->cleared = is_unclear ? (struct id){{0}} : *landing;
	if (id_equal(&flight->aborted, landing) &&
		op.nonce <= flight->aborted_nonce)
		sky_fail(sky, "%s is cleared after its pilot has aborted",
			aircraft->name);
}

static void on_aborted(struct sky *sky, const struct apron_aircraft *aircraft)
{
	struct sky_flight *flight = &sky->flights[aircraft->index];
	struct apron_booking take_off =
		ledger_read(&sky->apron, &aircraft->flight.take_off);

	/* The controller reads the abort itself, and would hide this fault. */
	if (take_off.state == RESERVATION_CONFIRMED && take_off.asked != 0)
		sky_fail(sky, "the request of %s stays open after its abort",
			aircraft->name);
	flight->aborted = aircraft->flight.landing;
	flight->aborted_nonce = take_off.nonce;
}

/* Note a granted operation, if it names the aircraft's present flight. */
static void follow_flight(struct sky *sky,
	const struct apron_aircraft *aircraft, const struct op *op)
{
	struct sky_flight *flight = &sky->flights[aircraft->index];
	struct op_reserve reserve;
	struct id id;

	if (op->kind == OP_RESERVE &&
		op_reserve_decode(&reserve, op->body) == ERR_OK &&
		view_equal(reserve.aircraft, view_text(aircraft->name)) &&
		!ledger_read(&sky->apron, &aircraft->flight.landing).pad)
		flight->replaced = aircraft->flight.landing;
	if (op->kind == OP_DEPARTED)
		flight->reported = flight->claimed;
	if (!op_read_reservation(op, &id))
		return;
	if (op->kind == OP_CLEAR && id_equal(&id, &aircraft->flight.take_off))
		on_cleared(sky, aircraft, op->body);
	if (op->kind == OP_ABORT_TAKE_OFF &&
		id_equal(&id, &aircraft->flight.take_off))
		on_aborted(sky, aircraft);
	/* A pilot who ends the wrong flight has given up its landing place. */
	if (op->kind == OP_END_FLIGHT &&
		id_equal(&id, &aircraft->flight.landing))
		flight->cleared = flight->reported = flight->asked =
			(struct id){{0}};
	/* A late `end_flight` leaves the authority nothing to end. */
	if (op->kind == OP_END_FLIGHT && id_equal(&id, &flight->lost))
		flight->lost = (struct id){{0}};
}

/* An aircraft cannot take off elsewhere in the middle of a booked flight. */
static void try_second_flight(
	struct sky *sky, const struct apron_aircraft *aircraft)
{
	struct apron_letter letter = sky_letter(sky, &aircraft->company);
	struct record_reservation take_off;

	if (aircraft->flight.kind != FLIGHT_PAIR ||
		aircraft->flight.lands_at < aircraft->flight.ends_at ||
		!state_reservation(sky->apron.state, &aircraft->flight.take_off,
			&take_off) ||
		(time_ms)take_off.start <= sky->apron.now)
		return;

	for (size_t i = 0; i < 2; i++) {
		struct op_reserve op = {
			.port = sky_port_name(sky, 0),
			.pad = sky_any_pad(sky, 0),
			.start = take_off.end + i * MINUTE_MS,
			.end = take_off.end + (i + 1) * MINUTE_MS,
			.aircraft = take_off.aircraft,
			.movement =
				i == 0 ? MOVEMENT_DEPARTURE : MOVEMENT_ARRIVAL,
			.pair = 1,
		};
		LEDGER_OP(&letter, OP_RESERVE, op_reserve, &op);
	}
	sky_sign_prices(sky, &letter);
	if (sky_try(sky, &letter) == REFUSAL_GRANTED)
		sky_fail(sky, "%s gets two flights at once", aircraft->name);
}

/* Only an aircraft in the air keeps its place whatever people say. */
static void try_cancel(struct sky *sky, const struct record_reservation *record)
{
	struct apron_letter letter = sky_letter(sky, &record->operator_key);
	struct op_cancel op = {record->id};

	LEDGER_OP(&letter, OP_CANCEL, op_cancel, &op);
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
	const struct key *key = sky_present_key(sky, &party->key);
	uint64_t now = (uint64_t)state_time(sky->apron.state), held = 0,
		 count = 0;

	for (size_t i = 0; i < sky->record_count; i++) {
		const struct record_reservation *at = &sky->records[i];
		if (!key_equal(&at->operator_key, key))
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
	uint64_t now = (uint64_t)state_time(sky->apron.state);

	if (op_go_around_decode(&op, body) == ERR_OK &&
		state_reservation(sky->apron.state, &op.reservation, &record) &&
		record.start == op.start && record.end == op.end &&
		(op.end - op.start > EXCEPTION_MS_MAX ||
			op.end > now + EXCEPTION_AHEAD_MS_MAX))
		sky_fail(sky, "a go-around takes %u minutes, and ends in %u",
			(unsigned)((op.end - op.start) / MINUTE_MS),
			(unsigned)((op.end - now) / MINUTE_MS));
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
	for (size_t i = 0; i < APRON_REAL_AIRCRAFT; i++) {
		const struct apron_aircraft *aircraft = &sky->apron.aircraft[i];
		if (is_spelling(name, aircraft->name) &&
			!key_equal(signer, &aircraft->company))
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
		!state_reservation(sky->apron.state, &op.reservation, &record))
		return;

	if (is_suspended(sky, &record.operator_key))
		sky_fail(sky, "the authority cannot end a reservation of a "
			      "suspended operator");
	for (size_t i = 0; i < APRON_REAL_AIRCRAFT; i++) {
		const struct apron_aircraft *aircraft = &sky->apron.aircraft[i];
		if (id_equal(&sky->flights[i].lost, &record.id))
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
		    sky->apron.state, view_text(SKY_WEIGHED), &description) ||
		description.mass != SKY_SIGNED_MASS)
		sky_fail(sky, "the mass that the authority has signed is gone");
}

static void check_granted(
	struct sky *sky, const struct op *op, const struct key *signer)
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
	for (size_t i = 0; i < APRON_REAL_AIRCRAFT; i++)
		follow_flight(sky, &sky->apron.aircraft[i], op);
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
	bool with_dry_runs = apron_chance(&sky->apron, DRY_RUNS_PERCENT);
	time_ms far = sky->apron.now + FAR_MS;

	for (size_t i = 0; i < APRON_REAL_AIRCRAFT; i++) {
		const struct apron_aircraft *one = &sky->apron.aircraft[i];
		if (sky_is_known_to_fly(sky, one))
			check_landing(sky, one, with_dry_runs);
		if (one->phase == PHASE_READY && sky->is_day && with_dry_runs)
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
