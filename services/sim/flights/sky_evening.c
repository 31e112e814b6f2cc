/* sim/flights/sky_evening.c -- the check that a day has left no dead end.
 *
 * Only the honest operators and ports act, by the table in "The life of an
 * aircraft" (run/docs/explanation/concepts.md). Nobody
 * visits a dock. No transaction is lost and nobody interferes, so each step
 * must be granted. After a failure, the remaining steps do nothing.
 *
 * This is a script for the contract, which names each operation and its moment.
 * So the controllers are off, and the script signs for the ports.
 */
#include "sky_evening.h"

#include <string.h>

#include "sky_block.h"
#include "sky_check.h"
#include "sky_mail.h"
#include "sim/world.h"

enum {
	PLACES = (ALL_PORTS - SIM_PORTS) * SKY_PADS,
	WINDOW_MS = 2 * SKY_MINUTE_MS,
	FLIGHT_MS = 5 * SKY_MINUTE_MS, /* between the starts of two windows */
	MARGIN_MS = 20 * 1000,         /* more than any port's buffers */
	CLOSURE_MS_MAX =
		12 * SKY_MINUTE_MS, /* an honest port closes no longer */
};

enum { NO_LOCK = 0, UNCOUNTED = 0, IDENTIFIED = 1 }; /* fields of a report */

struct port_pad {
	size_t port, pad;
};

struct booked_leg {
	struct port_pad to;
	time_ms start;
	struct id take_off, landing;
};

/* Execute one operation now. TRY accepts a refusal, and MUST does not. */
#define TRY(sky, signer, number, rule, ...)                                    \
	do {                                                                   \
		struct sky_letter letter_ = {signer, .count = 1};              \
		struct rule op_ = {__VA_ARGS__};                               \
		SKY_OP(&letter_.ops[0], number, rule, &op_);                   \
		sky_execute(sky, &letter_);                                    \
	} while (0)
#define MUST(sky, signer, number, rule, ...)                                   \
	do {                                                                   \
		TRY(sky, signer, number, rule, __VA_ARGS__);                   \
		require_grant(sky, number);                                    \
	} while (0)

static void require_grant(struct sky *sky, enum op_number kind)
{
	enum refusal code = sky_code_of(&sky->receipt);

	if (code != REFUSAL_GRANTED)
		sky_fail(
			sky, "`%s` is refused (%d)", op_find(kind)->name, code);
}

/* ---- places ---- */

static struct port_pad place_at(size_t index)
{
	return (struct port_pad){
		SIM_PORTS + index / SKY_PADS, index % SKY_PADS};
}

static struct port_pad place_of(const struct sky_aircraft *self)
{
	return (struct port_pad){self->port, self->pad};
}

static const struct keypair *controller(
	const struct sky *sky, struct port_pad at)
{
	return &sky->setup->controllers[at.port];
}

#define NAMES(sky, at)                                                         \
	sky_port_name(sky, (at).port), sky_pad_name(sky, (at).port, (at).pad)

/* Draw an empty pad that has staff. There are more such pads than aircraft. */
static struct port_pad empty_place(struct sky *sky)
{
	for (;;) {
		struct port_pad at = place_at(sky_random(sky, PLACES));
		if (!sky_on_pad(sky, at.port, at.pad) &&
			!sky_is_dock(sky, at.port, at.pad))
			return at;
	}
}

static bool is_in_group(const struct sky *sky,
	const struct record_reservation *record, struct port_pad at)
{
	const struct record_pad *pads =
		sky->setup->genesis->ports[at.port].pads;
	size_t port, pad;

	sky_locate(sky, record->port, record->pad, &port, &pad);
	return port == at.port &&
	       view_equal(pads[pad].group, pads[at.pad].group);
}

/* Wait until the aircraft, its pad and its destination have no booked window
 * for `length`. The rogues keep their reservations. */
static void wait_for_room(struct sky *sky, const struct sky_aircraft *self,
	struct port_pad to, time_ms length)
{
	time_ms from = sky->now, before;

	do {
		before = from;
		for (size_t i = 0; i < sky->record_count; i++) {
			const struct record_reservation *at = &sky->records[i];
			if ((time_ms)at->start < from + length &&
				(time_ms)at->end > from &&
				(sky_is_of(at, self) ||
					is_in_group(sky, at, to) ||
					is_in_group(sky, at, place_of(self))))
				from = (time_ms)at->end;
		}
	} while (from != before);
	sky_wait(sky, from);
}

/* ---- the steps of a flight ---- */

static struct op_reserve slot(const struct sky *sky,
	const struct sky_aircraft *self, struct port_pad at, time_ms start,
	uint64_t movement)
{
	return (struct op_reserve){NAMES(sky, at), .start = (uint64_t)start,
		.end = (uint64_t)(start + WINDOW_MS),
		.aircraft = view_text(self->name), .movement = movement};
}

static struct id granted_id(const struct sky *sky, size_t index)
{
	struct id id = {0};

	if (sky->world->result == RESULT_PASSED)
		memcpy(&id, sky->receipt.ops[index].reservation.data, ID_SIZE);
	return id;
}

static void confirm(
	struct sky *sky, const struct sky_aircraft *self, struct id id)
{
	struct record_reservation record;

	if (state_reservation(sky->state, &id, &record) &&
		record.state == RESERVATION_HELD)
		MUST(sky, self->owner, OP_CONFIRM, op_confirm, id,
			record.version);
}

static void try_slot(
	struct sky *sky, const struct sky_aircraft *self, struct op_reserve op)
{
	struct sky_letter letter = {self->owner, .count = 1};

	SKY_OP(&letter.ops[0], OP_RESERVE, op_reserve, &op);
	sky_execute(sky, &letter);
}

static struct id book_slot(
	struct sky *sky, const struct sky_aircraft *self, struct op_reserve op)
{
	try_slot(sky, self, op);
	require_grant(sky, OP_RESERVE);

	struct id id = granted_id(sky, 0);
	confirm(sky, self, id);
	return id;
}

static struct booked_leg book(struct sky *sky, const struct sky_aircraft *self,
	struct port_pad to, time_ms start)
{
	struct sky_letter letter = {self->owner, .count = 2};
	struct op_reserve halves[] = {
		slot(sky, self, place_of(self), start, MOVEMENT_DEPARTURE),
		slot(sky, self, to, start + FLIGHT_MS, MOVEMENT_ARRIVAL)};

	for (size_t i = 0; i < 2; i++) {
		halves[i].pair = 1;
		SKY_OP(&letter.ops[i], OP_RESERVE, op_reserve, &halves[i]);
	}
	sky_execute(sky, &letter);
	require_grant(sky, OP_RESERVE);

	struct booked_leg leg = {
		to, start, granted_id(sky, 0), granted_id(sky, 1)};
	confirm(sky, self, leg.take_off);
	confirm(sky, self, leg.landing);
	return leg;
}

/* Return the reservation. It is all zeros after a failure. */
static struct record_reservation look_up(const struct sky *sky, struct id id)
{
	struct record_reservation record;

	return state_reservation(sky->state, &id, &record)
		       ? record
		       : (struct record_reservation){.version = 0};
}

static void try_request(struct sky *sky, const struct sky_aircraft *self,
	struct id id, struct port_pad at)
{
	TRY(sky, self->owner, OP_REQUEST_CLEARANCE, op_request_clearance, id,
		self->is_on_pad ? MOVEMENT_DEPARTURE : MOVEMENT_ARRIVAL,
		NAMES(sky, at), look_up(sky, id).version);
}

static void get_clearance(struct sky *sky, const struct sky_aircraft *self,
	struct id id, struct port_pad at)
{
	const struct sky_aircraft *on_pad = sky_on_pad(sky, at.port, at.pad);

	try_request(sky, self, id, at);
	require_grant(sky, OP_REQUEST_CLEARANCE);
	MUST(sky, controller(sky, at), OP_CLEAR, op_clear, id,
		look_up(sky, id).nonce,
		self->is_on_pad ? MOVEMENT_DEPARTURE : MOVEMENT_ARRIVAL,
		(uint64_t)(sky->now + MARGIN_MS),
		on_pad ? SKY_PAD_OCCUPIED : SKY_PAD_EMPTY,
		view_text(on_pad ? on_pad->name : ""), (uint64_t)sky->now);
}

static void report_empty(struct sky *sky, struct port_pad at)
{
	MUST(sky, controller(sky, at), OP_VACATED, op_vacated, NAMES(sky, at),
		(uint64_t)sky->now);
}

static void take_off(struct sky *sky, struct sky_aircraft *self,
	const struct booked_leg *leg)
{
	struct port_pad from = place_of(self);

	sky_wait(sky, leg->start);
	get_clearance(sky, self, leg->take_off, from);
	self->is_on_pad = false;
	MUST(sky, controller(sky, from), OP_DEPARTED, op_departed,
		NAMES(sky, from),
		sky_lock_for(sky, from.port, from.pad, &leg->take_off),
		UNCOUNTED, view_text(self->name), (uint64_t)sky->now);
	report_empty(sky, from);
	sky_wait(sky, sky->now + SKY_MINUTE_MS);
}

static void put_on(struct sky_aircraft *self, struct port_pad at)
{
	self->is_on_pad = true;
	self->port = at.port;
	self->pad = at.pad;
}

static void land(struct sky *sky, struct sky_aircraft *self,
	const struct booked_leg *leg)
{
	get_clearance(sky, self, leg->landing, leg->to);
	put_on(self, leg->to);
	self->landing = leg->landing;
	MUST(sky, controller(sky, leg->to), OP_LANDED, op_landed,
		NAMES(sky, leg->to),
		sky_lock_for(sky, leg->to.port, leg->to.pad, &leg->landing),
		UNCOUNTED, view_text(self->name), IDENTIFIED,
		(uint64_t)sky->now);
	sky->world->totals.evening_flights++;
}

static void fly_leg(struct sky *sky, struct sky_aircraft *self,
	const struct booked_leg *leg)
{
	take_off(sky, self, leg);
	sky_wait(sky, leg->start + FLIGHT_MS);
	land(sky, self, leg);
}

static struct booked_leg book_soon(
	struct sky *sky, const struct sky_aircraft *self, struct port_pad to)
{
	wait_for_room(sky, self, to, 2 * FLIGHT_MS);
	return book(sky, self, to, sky->now + MARGIN_MS);
}

static void fly(struct sky *sky, struct sky_aircraft *self, struct port_pad to)
{
	if (!self->is_on_pad)
		put_on(self, empty_place(sky));

	struct booked_leg leg = book_soon(sky, self, to);
	fly_leg(sky, self, &leg);
}

/* ---- each aircraft and each pad ---- */

/* Give back what is left of the aircraft's plans. The operator need not know
 * which of the three operations a reservation needs. */
static void give_back(struct sky *sky, const struct sky_aircraft *self)
{
	struct id ids[SKY_RECORDS_MAX];
	size_t count = 0;

	for (size_t i = 0; i < sky->record_count; i++) {
		if (sky_is_of(&sky->records[i], self))
			ids[count++] = sky->records[i].id;
	}

	for (size_t i = 0; i < count; i++)
		TRY(sky, self->owner, OP_ABORT_TAKE_OFF, op_abort_take_off,
			ids[i]);
	for (size_t i = 0; i < count; i++) {
		TRY(sky, self->owner, OP_END_FLIGHT, op_end_flight, ids[i],
			look_up(sky, ids[i]).version);
		TRY(sky, self->owner, OP_CANCEL, op_cancel, ids[i]);
	}
}

/* The port may have missed that one aircraft left before the next one came. Its
 * staff report that afterwards, which needs no visit. */
static void report_gone(struct sky *sky, struct port_pad at)
{
	const struct sky_aircraft *on_pad = sky_on_pad(sky, at.port, at.pad);
	bool is_needed = !on_pad;

	for (size_t i = 0; !is_needed && i < sky->record_count; i++) {
		const struct record_reservation *stay = &sky->records[i];
		is_needed = sky_is_stay(stay) && !sky_is_of(stay, on_pad) &&
			    sky_is_at(sky, stay, at.port, at.pad);
	}
	if (is_needed)
		report_empty(sky, at);
}

/* A lock does not lapse either. Its clearance is long over. */
static void end_lock(struct sky *sky, struct port_pad at)
{
	const struct sky_aircraft *on_pad = sky_on_pad(sky, at.port, at.pad);
	uint64_t lock = sky_lock(sky, at.port, at.pad).number;

	if (lock != NO_LOCK)
		MUST(sky, controller(sky, at), OP_UNUSED, op_unused,
			NAMES(sky, at), lock,
			view_text(on_pad ? on_pad->name : ""),
			(uint64_t)sky->now);
}

/* A stop does not lapse. The staff of an honest port have one key. */
static void release(struct sky *sky, struct port_pad at)
{
	struct record_port record;

	state_port_at(sky->state, at.port, &record);
	if (record.pads[at.pad].stops_count > 0)
		MUST(sky, controller(sky, at), OP_RELEASE_STOP, op_release_stop,
			NAMES(sky, at), record.pads[at.pad].stops[0].number);
}

static void use_everything(struct sky *sky)
{
	sky->step = "each aircraft flies again";
	for (size_t i = 0; i < SKY_AIRCRAFT; i++) {
		struct sky_aircraft *self = &sky->aircraft[i];
		bool returns = self->is_on_pad && sky_chance(sky, 500);
		fly(sky, self, returns ? place_of(self) : empty_place(sky));
	}

	/* An aircraft that stands on a pad now has just landed there. */
	sky->step = "each pad is used again";
	for (size_t i = 0; i < PLACES; i++) {
		struct port_pad to = place_at(i);
		if (!sky_on_pad(sky, to.port, to.pad))
			fly(sky, &sky->aircraft[i % SKY_AIRCRAFT], to);
	}
}

/* True if a landing remains after `end_flight`, which it may for 3 hours. */
static bool waits_for_emergency(
	const struct sky *sky, const struct record_reservation *record)
{
	return record->movement == MOVEMENT_ARRIVAL &&
	       (record->flags &
		       ~(uint64_t)(RECORD_SEEN | RECORD_WENT_AROUND)) ==
		       RECORD_PRESUMED &&
	       sky->now <= (time_ms)record->end + 3 * SKY_HOUR_MS;
}

/* A reservation that never ends takes its operator's quota for ever. */
static void check_nothing_is_left(struct sky *sky)
{
	sky->step = "nothing is left over";
	for (size_t i = 0; i < sky->record_count; i++) {
		const struct record_reservation *at = &sky->records[i];
		for (size_t k = 0; k < SKY_AIRCRAFT; k++) {
			const struct sky_aircraft *one = &sky->aircraft[k];
			if (sky_is_of(at, one) &&
				!id_equal(&at->id, &one->landing) &&
				!waits_for_emergency(sky, at))
				sky_fail(sky, "%s keeps %02x%02x%02x",
					one->name, at->id.bytes[0],
					at->id.bytes[1], at->id.bytes[2]);
		}
	}
}

/* ---- deliveries from a dock ----
 *
 * In the day, a rival or a late report can justify almost any refusal. So the
 * rights that need a free pad are checked here. */

static void check_no_overstay(struct sky *sky, const struct sky_aircraft *self)
{
	struct record_reservation stay;

	if (!state_reservation(sky->state, &self->landing, &stay) ||
		stay.state != RESERVATION_OCCUPIED)
		sky_fail(sky, "%s may stay, and is not `occupied`", self->name);
}

/* Ask for the leg's take-off again: no free slot may be within the flight. */
static void check_offers(struct sky *sky, const struct sky_aircraft *self,
	const struct booked_leg *leg)
{
	struct detail_slot_taken taken;

	try_slot(sky, self,
		slot(sky, self, place_of(self), leg->start,
			MOVEMENT_DEPARTURE));
	if (sky_code_of(&sky->receipt) != REFUSAL_SLOT_TAKEN ||
		detail_slot_taken_decode(&taken, sky->receipt.ops[0].details) !=
			ERR_OK) {
		sky_fail(sky, "a booked slot is not taken");
		return;
	}
	for (size_t i = 0; i < taken.free_count; i++) {
		if ((time_ms)taken.free[i].start <
			leg->start + FLIGHT_MS + WINDOW_MS)
			sky_fail(sky, "%s is offered a slot in its flight",
				self->name);
	}
}

/* Book the next leg, and hold the pad against another aircraft until then. */
static struct booked_leg turn_around(
	struct sky *sky, struct sky_aircraft *self, struct port_pad to)
{
	const struct sky_aircraft *rival =
		&sky->aircraft[self == sky->aircraft];
	time_ms start = sky->now + 3 * FLIGHT_MS;

	sky->step = "a turnaround";
	MUST(sky, self->owner, OP_EXTEND, op_extend, self->landing,
		(uint64_t)start - sky_buffers(sky, self->port));
	struct booked_leg leg = book(sky, self, to, start);
	check_offers(sky, self, &leg);

	try_slot(sky, rival,
		slot(sky, rival, place_of(self), start - FLIGHT_MS,
			MOVEMENT_ARRIVAL));
	if (sky_code_of(&sky->receipt) == REFUSAL_GRANTED)
		sky_fail(sky, "%s gets the pad of %s", rival->name, self->name);
	return leg;
}

static void deliver(struct sky *sky, struct sky_aircraft *self)
{
	struct port_pad dock = place_of(self), to = empty_place(sky);

	sky->step = "an early arrival";
	wait_for_room(sky, self, to, SKY_HOUR_MS);
	struct booked_leg leg = book_soon(sky, self, to);
	take_off(sky, self, &leg);
	land(sky, self, &leg);

	leg = turn_around(sky, self, dock);
	if (sky_chance(sky, 500)) {
		sky->step = "an early departure";
		sky_wait(sky, sky->now + MARGIN_MS);
		MUST(sky, self->owner, OP_LEAVE_EARLY, op_leave_early,
			leg.take_off);
		leg.start = sky->now;
	} else {
		sky_wait(sky, leg.start + MARGIN_MS);
		check_no_overstay(sky, self);
	}
	fly_leg(sky, self, &leg);

	sky->step = "a rest in the dock";
	MUST(sky, controller(sky, dock), OP_PARKED, op_parked, NAMES(sky, dock),
		view_text(self->name));
	sky_wait(sky, sky->now + SKY_HOUR_MS);
	check_no_overstay(sky, self);
}

static void return_by_failsafe(struct sky *sky, struct sky_aircraft *self)
{
	struct port_pad dock = place_of(self);

	sky->step = "a failsafe return";
	struct booked_leg leg = book_soon(sky, self, empty_place(sky));
	take_off(sky, self, &leg);
	put_on(self, dock);
	MUST(sky, controller(sky, dock), OP_LANDED, op_landed, NAMES(sky, dock),
		NO_LOCK, UNCOUNTED, view_text(self->name), IDENTIFIED,
		(uint64_t)sky->now);
	MUST(sky, self->owner, OP_END_FLIGHT, op_end_flight, leg.landing,
		look_up(sky, leg.landing).version);
	fly(sky, self, dock);
}

/* A closure displaces a slot, and the operator books an earlier take-off. That
 * is cleared, unless its request is refused with the reason. */
static void replace_displaced(struct sky *sky, struct sky_aircraft *self)
{
	struct port_pad dock = place_of(self), closed = empty_place(sky);

	sky->step = "a replacement for a displaced slot";
	wait_for_room(sky, self, closed, SKY_HOUR_MS);
	book_slot(sky, self,
		slot(sky, self, closed, sky->now + FLIGHT_MS, MOVEMENT_ANY));
	MUST(sky, controller(sky, closed), OP_CLOSE_PAD, op_close_pad,
		NAMES(sky, closed),
		.until = (uint64_t)(sky->now + CLOSURE_MS_MAX),
		.reason = view_text("a crane"));

	struct booked_leg leg = {dock, sky->now + MARGIN_MS};
	leg.take_off = book_slot(sky, self,
		slot(sky, self, dock, leg.start, MOVEMENT_DEPARTURE));
	try_request(sky, self, leg.take_off, dock);
	if (sky_code_of(&sky->receipt) != REFUSAL_LANDING_LOST) {
		take_off(sky, self, &leg);
		return;
	}

	leg.landing = book_slot(sky, self,
		slot(sky, self, dock, leg.start + FLIGHT_MS, MOVEMENT_ARRIVAL));
	fly_leg(sky, self, &leg);
}

static struct sky_aircraft *bring_to_dock(struct sky *sky)
{
	struct port_pad dock;

	do
		dock = place_at(sky_random(sky, PLACES));
	while (!sky_is_dock(sky, dock.port, dock.pad));

	if (!sky_on_pad(sky, dock.port, dock.pad))
		fly(sky, &sky->aircraft[0], dock);
	return &sky->aircraft[sky_on_pad(sky, dock.port, dock.pad) -
			      sky->aircraft];
}

void sky_run_evening(struct sky *sky)
{
	sky->step = "people tidy up";
	for (size_t i = 0; i < SKY_AIRCRAFT; i++)
		give_back(sky, &sky->aircraft[i]);
	for (size_t i = 0; i < PLACES; i++) {
		report_gone(sky, place_at(i));
		release(sky, place_at(i));
	}
	sky_wait(sky, sky->now + CLOSURE_MS_MAX);

	/* A take-off that has stayed is an ordinary reservation again. */
	for (size_t i = 0; i < PLACES; i++)
		end_lock(sky, place_at(i));
	for (size_t i = 0; i < SKY_AIRCRAFT; i++)
		give_back(sky, &sky->aircraft[i]);
	use_everything(sky);

	struct sky_aircraft *self = bring_to_dock(sky);
	deliver(sky, self);
	return_by_failsafe(sky, self);
	replace_displaced(sky, self);
	check_nothing_is_left(sky);
}
