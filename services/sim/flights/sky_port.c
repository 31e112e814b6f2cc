/* sim/flights/sky_port.c -- the staff of honest ports, and the authority.
 *
 * The controller clears and reports (sky_station.h). The staff sign with the
 * same key. They close and stop pads, and withdraw clearances, at any moment.
 * Now and then they report by hand what they see.
 */
#include "sky_port.h"

#include "sky.h"
#include "sky_block.h"
#include "sky_check.h"
#include "sky_mail.h"
#include "sky_pad.h"
#include "sim/world.h"

enum { VOTES_MAX = 3 };

/* ---- reports by hand ---- */

/* Walk to the pad of a reservation, and report an empty pad, or an aircraft
 * that has not used its clearance and cannot any more. */
static void look(struct sky *sky, const struct record_reservation *record)
{
	size_t port, pad;
	sky_locate(sky, record->port, record->pad, &port, &pad);
	const struct keypair *key = &sky->setup->controllers[port];
	const struct sky_aircraft *on_pad = sky_on_pad(sky, port, pad);
	struct op_vacated vacated = {
		record->port, record->pad, (uint64_t)sky->now};
	struct op_stayed stayed = {record->port, record->pad,
		view_of(&record->id, ID_SIZE), record->aircraft, vacated.time};
	struct op_unused unused = {record->port, record->pad,
		sky_lock_for(sky, port, pad, &record->id), record->aircraft,
		vacated.time};
	bool has_stayed =
		on_pad && !sky_is_stay(record) && sky_is_of(record, on_pad) &&
		sky_station(sky, port)->pads[pad].order.until <= sky->now;

	if (!on_pad)
		SKY_SEND(sky, key, OP_VACATED, op_vacated, &vacated);
	else if (has_stayed && unused.lock != 0)
		SKY_SEND(sky, key, OP_UNUSED, op_unused, &unused);
	else if (has_stayed)
		SKY_SEND(sky, key, OP_STAYED, op_stayed, &stayed);
}

/* ---- interventions ---- */

/* Withdraw a clearance, or stop its pad. */
static void interrupt(
	struct sky *sky, size_t port, const struct record_reservation *record)
{
	const struct keypair *controller = &sky->setup->controllers[port];
	struct op_revoke revoke = {record->id};
	struct op_stop_pad stop = {record->port, record->pad};

	if (sky_chance(sky, 700))
		SKY_SEND(sky, controller, OP_REVOKE, op_revoke, &revoke);
	else
		SKY_SEND(sky, controller, OP_STOP_PAD, op_stop_pad, &stop);
}

static void close_pad(struct sky *sky, size_t port, struct view pad)
{
	struct op_close_pad op = {
		.port = sky_port_name(sky, port),
		.pad = pad,
		.until = (uint64_t)sky_later(sky, 10, 120),
		.reason = view_text("a crane"),
	};
	SKY_SEND(sky, &sky->setup->controllers[port], OP_CLOSE_PAD,
		op_close_pad, &op);
}

/* Stop a pad now and then, and release a stopped one soon. */
static void stop_or_release(
	struct sky *sky, size_t port, const struct record_pad *pad)
{
	const struct keypair *controller = &sky->setup->controllers[port];
	struct op_stop_pad stop = {
		sky_port_name(sky, port), pad->name, view_text("a bird")};

	if (pad->stops_count > 0 && sky_chance(sky, 300)) {
		struct op_release_stop release = {
			stop.port, stop.pad, pad->stops[0].number};

		SKY_SEND(sky, controller, OP_RELEASE_STOP, op_release_stop,
			&release);
	} else if (sky_chance(sky, 5)) {
		SKY_SEND(sky, controller, OP_STOP_PAD, op_stop_pad, &stop);
	}
}

static void attend(
	struct sky *sky, size_t port, const struct record_reservation *record)
{
	bool is_lapsed = record->state == RESERVATION_CONFIRMED &&
			 record->until != 0 &&
			 record->movement == MOVEMENT_DEPARTURE;
	bool ends_soon = (time_ms)record->until < sky_later(sky, 2, 2);

	if (record->state == RESERVATION_CLEARED &&
		sky_chance(sky, ends_soon ? 300 : 40))
		interrupt(sky, port, record);
	else if ((is_lapsed || sky_is_stay(record)) &&
		 sky_chance(sky, is_lapsed ? 500 : 50))
		look(sky, record);

	/* A closure does most harm around a movement. */
	if (sky_chance(sky, record->state == RESERVATION_CLEARED ? 20 : 2))
		close_pad(sky, port, record->pad);
}

void sky_staff_act(struct sky *sky, size_t port)
{
	struct record_port record;
	if (sky->now < sky->port_at[port])
		return;
	sky->port_at[port] = sky_later(sky, sky->is_day ? 1 : 5, 6);

	for (size_t i = 0; i < sky->record_count; i++) {
		if (view_equal(sky->records[i].port, sky_port_name(sky, port)))
			attend(sky, port, &sky->records[i]);
	}

	state_port_at(sky->state, port, &record);
	for (size_t pad = 0; pad < SKY_PADS; pad++)
		stop_or_release(sky, port, &record.pads[pad]);
}

/* ---- the authority ---- */

static void vote(struct sky *sky, struct sky_letter *letter)
{
	letter->signer = &sky->setup->authority;
	sky_send(sky, letter);
	letter->signer = &sky->setup->deputy;
	sky_send(sky, letter);
}

static void terminate(struct sky *sky, const struct id *id)
{
	struct sky_letter letter = {.count = 1};
	struct op_terminate op = {*id, view_text("by order")};
	SKY_OP(&letter.ops[0], OP_TERMINATE, op_terminate, &op);
	vote(sky, &letter);
}

/* Suspend a party now and then, and let it come back soon. */
static void review(struct sky *sky, const struct keypair *pair, unsigned chance)
{
	struct record_party party;
	struct sky_letter letter = {.count = 1};
	if (!state_party(sky->state, &pair->key, &party) ||
		!sky_chance(sky, party.up ? chance : 100))
		return;
	struct op_set_party op = {party.key, party.quota, !party.up};
	SKY_OP(&letter.ops[0], OP_SET_PARTY, op_set_party, &op);
	vote(sky, &letter);
}

void sky_govern(struct sky *sky)
{
	const struct setup *setup = sky->setup;
	if (sky->now < sky->authority_at)
		return;
	sky->authority_at = sky_later(sky, 5, 15);

	review(sky, &setup->rogue, 15);
	review(sky, &setup->operators[0], 15);
	review(sky, &setup->controllers[0], 15);
	review(sky, &setup->pilots[0], 3);

	for (size_t i = 0; i < SKY_AIRCRAFT; i++) {
		if (sky->aircraft[i].phase == SKY_LOST)
			terminate(sky, &sky->aircraft[i].landing);
	}
	for (size_t i = 0; i < sky->record_count; i++) {
		const struct record_reservation *at = &sky->records[i];
		struct record_party party;
		if (!key_equal(&at->operator_key, &setup->pilots[0].key) &&
			state_party(sky->state, &at->operator_key, &party) &&
			!party.up && sky_chance(sky, 200))
			terminate(sky, &at->id);
	}
}

/* A key with too many open proposals can still sign that of the other key. */
static void decide_now(struct sky *sky, struct sky_letter *letter)
{
	for (int i = 0; i < VOTES_MAX; i++) {
		letter->signer =
			i == 1 ? &sky->setup->deputy : &sky->setup->authority;
		sky_execute(sky, letter);
		if (sky_code_of(&sky->receipt) == REFUSAL_GRANTED)
			return;
	}
	/* Votes that never met have used up the proposals of both keys. */
	if (sky_code_of(&sky->receipt) == REFUSAL_PROPOSALS)
		world_fail(sky->world, RESULT_VOID, "the authority must wait");
	else
		sky_fail(sky, "the authority is refused `%s` (%d)",
			op_find(letter->ops[0].kind)->name,
			sky_code_of(&sky->receipt));
}

void sky_upgrade(struct sky *sky)
{
	struct sky_letter letter = {.count = 1};
	struct op_signal_version signal = {protocol_supported()};

	SKY_OP(&letter.ops[0], OP_SIGNAL_VERSION, op_signal_version, &signal);
	for (size_t i = 0; i < sky->setup->genesis->node_count; i++) {
		letter.signer = &sky->setup->nodes[i];
		sky_execute(sky, &letter);
	}

	/* The votes take a block each. */
	struct op_upgrade op = {
		protocol_supported(), state_height(sky->state) + VOTES_MAX + 1};
	SKY_OP(&letter.ops[0], OP_UPGRADE, op_upgrade, &op);
	decide_now(sky, &letter);
	while (state_height(sky->state) < op.height &&
		sky->world->result == RESULT_PASSED)
		sky_wait(sky, sky->now + 1);
}

void sky_end_suspension(struct sky *sky)
{
	struct sky_letter letter = {.count = 1};
	struct record_party party;

	if (!state_party(sky->state, &sky->setup->pilots[0].key, &party) ||
		party.up)
		return;
	struct op_set_party op = {party.key, party.quota, true};
	SKY_OP(&letter.ops[0], OP_SET_PARTY, op_set_party, &op);
	decide_now(sky, &letter);
}
