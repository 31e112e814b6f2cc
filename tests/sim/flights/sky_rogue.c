/* sim/flights/sky_rogue.c -- parties that act at random and in bad faith.
 *
 * Two operators have tiers, and aircraft that do not exist. The ports east and
 * west help them, and report whatever they like. A thief has one key of the
 * authority.
 */
#include "sky_rogue.h"

#include <stdio.h>

#include "sky_mail.h"

enum { SPELLING_MAX = 33 };

static size_t any_honest_port(struct sky *sky)
{
	return SIM_PORTS + sky_random(sky, APRON_PORTS);
}

/* Return a rogue operator's phantom. Any other party gets the second one. */
static struct apron_aircraft *phantom_of(struct sky *sky, const struct key *key)
{
	struct apron_aircraft *first =
		&sky->apron.aircraft[APRON_REAL_AIRCRAFT];

	return key_equal(key, &first->company) ? first : first + 1;
}

/* Return a random reservation, mostly one of this operator, or NULL. */
static const struct record_reservation *any_of(
	struct sky *sky, const struct key *owner)
{
	const struct record_reservation *record = sky_any_record(sky);
	for (int i = 0; record && i < 8; i++) {
		if (!key_equal(&record->operator_key, owner))
			record = sky_any_record(sky);
	}
	return record;
}

/* Draw a window: soon or in weeks, for minutes or for most of a day. */
static void any_window(struct sky *sky, uint64_t *start, uint64_t *end)
{
	*start = (uint64_t)apron_later(&sky->apron, 5, 120);
	if (apron_chance(&sky->apron, 30))
		*start += (4 + sky_random(sky, 20)) * SKY_DAY_MS;
	*end = *start + (2 + sky_random(sky, 8)) * MINUTE_MS;
	if (apron_chance(&sky->apron, 20))
		*end += sky_random(sky, 23 * SKY_HOUR_MS);
}

static struct op_reserve any_slot(
	struct sky *sky, const struct key *rogue, size_t port)
{
	struct op_reserve op = {
		.port = sky_port_name(sky, port),
		.pad = sky_any_pad(sky, port),
		.aircraft = view_text(phantom_of(sky, rogue)->name),
		.movement = sky_random(sky, 3),
	};
	any_window(sky, &op.start, &op.end);
	return op;
}

/* ---- operators ---- */

/* Take the window of another reservation with a tier. */
static void displace(struct sky *sky, const struct key *rogue)
{
	const struct key *company =
		&sky->setup->pilots[sky_random(sky, PILOTS)].key;
	const struct record_reservation *victim =
		any_of(sky, sky_present_key(sky, company));
	if (!victim)
		return;

	struct op_reserve op = any_slot(sky, rogue, 0);
	op.port = victim->port;
	op.pad = victim->pad;
	if (victim->start > op.start || apron_chance(&sky->apron, 50))
		op.start = victim->start;
	op.end = op.start + 2 * MINUTE_MS;
	op.tier = 1;
	op.wait = apron_chance(&sky->apron, 10);
	SKY_SEND(sky, rogue, OP_RESERVE, op_reserve, &op);
}

/* Reserve a flight from a port that lies, or only its landing. */
static void book(struct sky *sky, const struct key *rogue)
{
	struct apron_letter letter = sky_letter(sky, rogue);
	struct op_reserve take_off = any_slot(sky, rogue, 0);
	struct op_reserve landing = any_slot(sky, rogue, any_honest_port(sky));

	take_off.movement = MOVEMENT_DEPARTURE;
	take_off.pair = apron_chance(&sky->apron, 70);
	landing.start = take_off.end;
	landing.end = landing.start + 3 * MINUTE_MS;
	if (apron_chance(&sky->apron, 40)) {
		any_window(sky, &landing.start, &landing.end);
		SKY_SEND(sky, rogue, OP_RESERVE, op_reserve, &landing);
		return;
	}

	landing.movement = MOVEMENT_ARRIVAL;
	landing.pair = take_off.pair;
	LEDGER_OP(&letter, OP_RESERVE, op_reserve, &take_off);
	LEDGER_OP(&letter, OP_RESERVE, op_reserve, &landing);
	sky_send(sky, &letter);
}

static void go_around(struct sky *sky, const struct key *signer,
	const struct record_reservation *record)
{
	struct op_reserve to =
		any_slot(sky, signer, sky_random(sky, ALL_PORTS));
	struct op_go_around op = {
		record->id, record->version, to.port, to.pad, to.start, to.end};
	SKY_SEND(sky, signer, OP_GO_AROUND, op_go_around, &op);
}

/* Ask for a clearance, or use the rights of an aircraft in the air. */
static void pretend(struct sky *sky, const struct key *rogue,
	const struct record_reservation *record)
{
	struct op_reserve to = any_slot(sky, rogue, sky_random(sky, ALL_PORTS));
	struct op_request_clearance request = {record->id,
		record->movement != MOVEMENT_ANY ? record->movement
						 : 1 + sky_random(sky, 2),
		record->port, record->pad, record->version};
	struct op_declare_emergency emergency = {record->id, to.port, to.pad,
		sky_random(sky, 2) * (uint64_t)sky->apron.now};
	struct op_confirm confirm = {record->id, record->version};
	struct apron_aircraft *phantom = phantom_of(sky, rogue);

	if (record->state == RESERVATION_HELD)
		SKY_SEND(sky, rogue, OP_CONFIRM, op_confirm, &confirm);
	else if (record->state == RESERVATION_CONFIRMED && record->asked == 0)
		SKY_SEND(sky, rogue, OP_REQUEST_CLEARANCE, op_request_clearance,
			&request);
	else if (apron_chance(&sky->apron, 85))
		go_around(sky, rogue, record);
	else if (sky_is_of(record, phantom)) /* the rules must know of this */
		LEDGER_SEND(&sky->apron, ledger_by_pilot(&sky->apron, phantom),
			OP_DECLARE_EMERGENCY, op_declare_emergency, &emergency);
	else
		SKY_SEND(sky, rogue, OP_DECLARE_EMERGENCY, op_declare_emergency,
			&emergency);
}

static void change(struct sky *sky, const struct key *rogue,
	const struct record_reservation *record)
{
	struct op_amend amend = {record->id, record->version, record->pad};
	any_window(sky, &amend.start, &amend.end);
	struct op_extend extend = {
		record->id, record->end + (amend.end - amend.start)};
	struct op_join join = {record->id, any_of(sky, rogue)->id};
	struct op_cancel cancel = {record->id};
	size_t pick = sky_random(sky, 10);

	if (pick < 2)
		SKY_SEND(sky, rogue, OP_AMEND, op_amend, &amend);
	else if (pick < 3)
		SKY_SEND(sky, rogue, OP_EXTEND, op_extend, &extend);
	else if (pick < 5)
		SKY_SEND(sky, rogue, OP_JOIN, op_join, &join);
	else
		SKY_SEND(sky, rogue, OP_CANCEL, op_cancel, &cancel);
}

/* Write the name of an aircraft as it is, or as people also write it. */
static struct view any_spelling(
	struct sky *sky, const char *name, char out[SPELLING_MAX])
{
	size_t pick = sky_random(sky, 6);
	bool is_mark = name[0] == 'J';

	if (pick == 0 && is_mark)
		snprintf(out, SPELLING_MAX, "JA.%s", name);
	else if (pick == 1 && is_mark) /* JU in full width */
		snprintf(out, SPELLING_MAX, "\xef\xbc\xaa\xef\xbc\xb5%s",
			name + 2);
	else
		snprintf(out, SPELLING_MAX, "%s%s", name, pick == 2 ? " " : "");

	for (char *at = out; *at; at++) {
		if (pick == 3 && *at >= 'A' && *at <= 'Z')
			*at = (char)(*at - 'A' + 'a');
		if (pick == 4 && *at == '0' && !is_mark)
			*at = 'O';
	}
	return view_text(out);
}

/* Claim an aircraft that its honest operator has registered. */
static void claim(struct sky *sky, const struct key *signer)
{
	const char *name =
		sky->apron.aircraft[sky_random(sky, APRON_REAL_AIRCRAFT)].name;
	struct record_party party;
	bool is_registered = false;
	char text[SPELLING_MAX];
	if (!state_aircraft_party(sky->apron.state, view_text(name), &party,
		    &is_registered) ||
		!is_registered)
		return;

	struct op_reserve slot = any_slot(sky, signer, any_honest_port(sky));
	slot.aircraft = any_spelling(sky, name, text);
	struct op_register_aircraft op = {
		slot.aircraft, view_of(&sky->setup->rogue.key, KEY_SIZE)};
	if (apron_chance(&sky->apron, 50))
		SKY_SEND(sky, signer, OP_RESERVE, op_reserve, &slot);
	else
		SKY_SEND(sky, signer, OP_REGISTER_AIRCRAFT,
			op_register_aircraft, &op);
}

/* Replace the mass that the authority has signed, also by a new
 * registration. */
static void lighten(struct sky *sky, const struct key *signer)
{
	struct op_describe_aircraft mass = {
		.aircraft = view_text(SKY_WEIGHED), .mass = 900};
	struct op_register_aircraft whose = {mass.aircraft,
		view_of(&sky->setup->rogue.key,
			apron_chance(&sky->apron, 30) ? 0 : KEY_SIZE)};

	if (apron_chance(&sky->apron, 50))
		SKY_SEND(sky, signer, OP_DESCRIBE_AIRCRAFT,
			op_describe_aircraft, &mass);
	else
		SKY_SEND(sky, signer, OP_REGISTER_AIRCRAFT,
			op_register_aircraft, &whose);
}

static void cheat_as_operator(struct sky *sky)
{
	const struct setup *setup = sky->setup;
	const struct key *rogue = apron_chance(&sky->apron, 60)
					  ? &setup->rogue.key
					  : &setup->operators[0].key;
	const struct record_reservation *record = any_of(sky, rogue);
	size_t pick = sky_random(sky, 100);

	if (pick < 15 || !record)
		book(sky, rogue);
	else if (pick < 30)
		displace(sky, rogue);
	else if (pick < 70)
		pretend(sky, rogue, record);
	else if (pick < 94)
		change(sky, rogue, record);
	else if (pick < 98 || !sky->is_day)
		claim(sky, &setup->rogue.key);
	else
		lighten(sky, &setup->rogue.key);
}

/* ---- ports ---- */

static void report_falsely(struct sky *sky, size_t port, struct view pad,
	const struct record_reservation *record)
{
	const struct key *byzantine = &sky->setup->controllers[port].key;
	struct view name = sky_port_name(sky, port);
	struct record_pad locked = sky_read_pad(sky, name, pad);
	struct view id = view_of(
		&record->id, apron_chance(&sky->apron, 80) ? ID_SIZE : 0);
	uint64_t lock = locked.lock_count > 0 && apron_chance(&sky->apron, 80)
				? locked.lock->number
				: sky_random(sky, 3);
	uint64_t sequence =
		apron_chance(&sky->apron, 80) ? 0 : sky_random(sky, 4);
	uint64_t time = apron_chance(&sky->apron, 70) ? (uint64_t)sky->apron.now
						      : record->start;
	struct op_departed departed = {
		name, pad, lock, sequence, record->aircraft, time};
	struct op_landed landed = {name, pad, lock, sequence, record->aircraft,
		sky_random(sky, 2), time};
	struct op_unused unused = {name, pad, lock, record->aircraft, time};
	struct op_stayed stayed = {name, pad, id, record->aircraft, time};
	struct op_vacated vacated = {name, pad, time, sky_random(sky, 2)};
	size_t pick = sky_random(sky, 12);

	if (pick < 3)
		SKY_SEND(sky, byzantine, OP_DEPARTED, op_departed, &departed);
	else if (pick < 5)
		SKY_SEND(sky, byzantine, OP_LANDED, op_landed, &landed);
	else if (pick < 8)
		SKY_SEND(sky, byzantine, OP_UNUSED, op_unused, &unused);
	else if (pick < 9)
		SKY_SEND(sky, byzantine, OP_STAYED, op_stayed, &stayed);
	else
		SKY_SEND(sky, byzantine, OP_VACATED, op_vacated, &vacated);
}

static void cheat_as_port(
	struct sky *sky, const struct record_reservation *record)
{
	size_t port = sky_port_number(sky, record->port);
	struct view pad = record->pad;

	if (port >= SIM_PORTS) {
		port = sky_random(sky, SIM_PORTS);
		pad = sky_any_pad(sky, port);
	}

	const struct key *byzantine = &sky->setup->controllers[port].key;
	bool leaves = record->movement == MOVEMENT_DEPARTURE;
	struct op_clear clear = {record->id, record->nonce,
		leaves ? MOVEMENT_DEPARTURE : MOVEMENT_ARRIVAL,
		(uint64_t)apron_later(&sky->apron, 30, 60), leaves ? 2 : 1,
		record->aircraft, (uint64_t)sky->apron.now};
	struct op_revoke revoke = {record->id};
	struct op_end_emergency end = {record->id, record->nonce};
	struct op_close_pad closure = {
		.port = apron_chance(&sky->apron, 50)
				? record->port
				: sky_port_name(sky, port),
		.pad = pad,
		.until = clear.until,
		.reason = view_text("none"),
	};
	size_t pick = sky_random(sky, 20);

	if (record->asked != 0 && pick < 16)
		SKY_SEND(sky, byzantine, OP_CLEAR, op_clear, &clear);
	else if (pick < 16)
		report_falsely(sky, port, pad, record);
	else if (pick < 18)
		go_around(sky, byzantine, record);
	else if (pick < 19 && (record->flags & RECORD_EMERGENCY) != 0)
		SKY_SEND(sky, byzantine, OP_END_EMERGENCY, op_end_emergency,
			&end);
	else if (pick < 19)
		SKY_SEND(sky, byzantine, OP_REVOKE, op_revoke, &revoke);
	else
		SKY_SEND(sky, byzantine, OP_CLOSE_PAD, op_close_pad, &closure);
}

/* ---- one key of the authority ---- */

static void cheat_as_thief(
	struct sky *sky, const struct record_reservation *record)
{
	const struct key *thief = &sky->setup->thief.key;
	struct op_close_pad closure = {
		record->port, record->pad, .reason = view_text("for ever")};
	struct op_cancel cancel = {record->id};
	struct op_revoke revoke = {record->id};
	struct op_terminate terminate = {record->id, view_text("stolen")};
	size_t pick = sky_random(sky, 7);

	if (pick < 1)
		SKY_SEND(sky, thief, OP_CLOSE_PAD, op_close_pad, &closure);
	else if (pick < 2)
		SKY_SEND(sky, thief, OP_CANCEL, op_cancel, &cancel);
	else if (pick < 3)
		SKY_SEND(sky, thief, OP_REVOKE, op_revoke, &revoke);
	else if (pick < 4)
		SKY_SEND(sky, thief, OP_TERMINATE, op_terminate, &terminate);
	else if (pick < 5)
		lighten(sky, thief);
	else
		claim(sky, thief);
}

void sky_cheat(struct sky *sky)
{
	if (sky->apron.now < sky->rogue_at)
		return;
	sky->rogue_at = apron_later(&sky->apron, 0, sky->is_day ? 8 : 20);

	const struct record_reservation *record = sky_any_record(sky);
	size_t pick = sky_random(sky, 100);
	if (pick < 60 || !record)
		cheat_as_operator(sky);
	else if (pick < 95 || !sky->is_day)
		cheat_as_port(sky, record);
	else
		cheat_as_thief(sky, record);
}
