/* sim/flights/sky_port.c -- the honest ports and the authority.
 *
 * A port says only what it has measured. But it cannot see what is in the air,
 * so it clears the landing of any aircraft that asks. It also closes pads,
 * withdraws clearances and sends aircraft around, at any moment.
 */
#include "sky_port.h"

#include "sky.h"
#include "sky_block.h"
#include "sky_check.h"
#include "sky_mail.h"
#include "sim/world.h"

enum { VOTES_MAX = 3 };

static void clear(struct sky *sky, size_t port,
	const struct record_reservation *record,
	const struct sky_aircraft *on_pad)
{
	time_ms until = sky_later(sky, sky->is_day ? 5 : 20, 40);
	bool leaves = record->movement == MOVEMENT_ANY
			      ? on_pad != NULL
			      : record->movement == MOVEMENT_DEPARTURE;
	struct op_clear op = {
		.reservation = record->id,
		.nonce = record->nonce,
		.movement = leaves ? MOVEMENT_DEPARTURE : MOVEMENT_ARRIVAL,
		.until = until < (time_ms)record->end ? (uint64_t)until
						      : record->end,
		.pad_state = on_pad ? SKY_PAD_OCCUPIED : SKY_PAD_EMPTY,
		.on_pad = view_text(on_pad ? on_pad->name : ""),
		.measured = (uint64_t)sky->now,
	};
	if (leaves == (on_pad != NULL))
		SKY_SEND(sky, &sky->setup->controllers[port], OP_CLEAR,
			op_clear, &op);
}

/* Report an aircraft that has not used its clearance, and cannot any more. */
static void report_stay(struct sky *sky, size_t port,
	const struct record_reservation *record,
	const struct sky_aircraft *on_pad)
{
	struct op_stayed op = {
		.port = record->port,
		.pad = record->pad,
		.reservation = view_of(&record->id, ID_SIZE),
		.aircraft = record->aircraft,
		.time = (uint64_t)sky->now,
	};
	if (on_pad && view_equal(view_text(on_pad->name), record->aircraft) &&
		on_pad->cleared_until <= sky->now)
		SKY_SEND(sky, &sky->setup->controllers[port], OP_STAYED,
			op_stayed, &op);
}

static void report_empty(struct sky *sky, size_t port, size_t pad)
{
	struct op_vacated op = {sky_port_name(sky, port),
		sky_pad_name(sky, port, pad), (uint64_t)sky->now};
	if (!sky_on_pad(sky, port, pad) && sky->now >= sky->staff_at[port][pad])
		SKY_SEND(sky, &sky->setup->controllers[port], OP_VACATED,
			op_vacated, &op);
}

static void report_parked(struct sky *sky, size_t port,
	const struct record_reservation *stay,
	const struct sky_aircraft *on_pad)
{
	struct op_parked op = {stay->port, stay->pad, stay->aircraft};
	if (sky_is_of(stay, on_pad) &&
		(time_ms)stay->until < sky->now + SKY_DAY_MS)
		SKY_SEND(sky, &sky->setup->controllers[port], OP_PARKED,
			op_parked, &op);
}

/* Withdraw a clearance, or send the aircraft around. */
static void interrupt(
	struct sky *sky, size_t port, const struct record_reservation *record)
{
	const struct keypair *controller = &sky->setup->controllers[port];
	struct op_revoke revoke = {record->id};
	struct op_go_around around = {.reservation = record->id};

	if (record->movement == MOVEMENT_DEPARTURE || sky_chance(sky, 500))
		SKY_SEND(sky, controller, OP_REVOKE, op_revoke, &revoke);
	else
		SKY_SEND(sky, controller, OP_GO_AROUND, op_go_around, &around);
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

/* A pad cannot be used for a moment, now and then. */
static void report_trouble(
	struct sky *sky, size_t port, const struct record_pad *pad)
{
	bool is_unusable = (time_ms)pad->unusable_until > sky->now;
	struct op_report_unusable op = {sky_port_name(sky, port), pad->name,
		view_text(is_unusable ? "" : "a bird")};
	if (sky_chance(sky, is_unusable ? 300 : 5))
		SKY_SEND(sky, &sky->setup->controllers[port],
			OP_REPORT_UNUSABLE, op_report_unusable, &op);
}

static void attend(
	struct sky *sky, size_t port, const struct record_reservation *record)
{
	size_t pad;
	sky_locate(sky, record->port, record->pad, &port, &pad);
	const struct sky_aircraft *on_pad = sky_on_pad(sky, port, pad);
	bool is_lapsed =
		record->state == RESERVATION_CONFIRMED && record->until != 0;
	bool ends_soon = (time_ms)record->until < sky_later(sky, 2, 2);

	if (is_lapsed && record->movement == MOVEMENT_DEPARTURE &&
		sky_chance(sky, 500))
		report_stay(sky, port, record, on_pad);
	else if (record->state == RESERVATION_CONFIRMED && record->asked != 0 &&
		 (time_ms)record->start <= sky->now &&
		 sky->now < (time_ms)record->end)
		clear(sky, port, record, on_pad);
	else if (record->state == RESERVATION_CLEARED &&
		 sky_chance(sky, ends_soon ? 300 : 40))
		interrupt(sky, port, record);
	else if (sky_is_stay(record) && on_pad && sky_is_dock(sky, port, pad))
		report_parked(sky, port, record, on_pad);
	else if (sky_is_stay(record))
		report_empty(sky, port, pad);

	/* A closure does most harm around a movement. */
	if (sky_chance(sky, record->state == RESERVATION_CLEARED ? 20 : 2))
		close_pad(sky, port, record->pad);
}

void sky_control(struct sky *sky, size_t port)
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
	for (size_t pad = 0; pad < SKY_PADS; pad++) {
		if (record.pads[pad].blocked)
			report_empty(sky, port, pad);
		report_trouble(sky, port, &record.pads[pad]);
	}
}

/* ---- the authority ---- */

static void vote(struct sky *sky, struct sky_letter *letter)
{
	letter->count = 1;
	letter->signer = &sky->setup->authority;
	sky_send(sky, letter);
	letter->signer = &sky->setup->deputy;
	sky_send(sky, letter);
}

static void terminate(struct sky *sky, const struct id *id)
{
	struct sky_letter letter;
	struct op_terminate op = {*id, view_text("by order")};
	SKY_OP(&letter.ops[0], OP_TERMINATE, op_terminate, &op);
	vote(sky, &letter);
}

/* Suspend a party now and then, and let it come back soon. */
static void review(struct sky *sky, const struct keypair *pair, unsigned chance)
{
	struct record_party party;
	struct sky_letter letter;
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
	sky_fail(sky, "the authority is refused `%s` (%d)",
		op_find(letter->ops[0].kind)->name, sky_code_of(&sky->receipt));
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
	struct op_upgrade op = {sky->setup->last_protocol,
		state_height(sky->state) + VOTES_MAX + 1};
	SKY_OP(&letter.ops[0], OP_UPGRADE, op_upgrade, &op);
	decide_now(sky, &letter);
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
