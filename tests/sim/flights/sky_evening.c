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
#include "lab/world/world.h"

enum {
	PLACES = APRON_PORTS * STATION_PADS_MAX,
	WINDOW_MS = 2 * MINUTE_MS,
	FLIGHT_MS = 5 * MINUTE_MS, /* between the starts of two windows */
	MARGIN_MS = 20 * 1000,     /* more than any port's buffers */
	CLOSURE_MS = 12 * MINUTE_MS,
	/* After this, no clearance and no report of a device is in force. */
	QUIET_MS = 12 * MINUTE_MS,
};

enum { NO_LOCK = 0, UNCOUNTED = 0, IDENTIFIED = 1 }; /* fields of a report */
enum { SEEN_EMPTY = 1, SEEN_OCCUPIED = 2 };          /* op_clear.pad_state */

struct booked_leg {
	struct apron_pad *to;
	time_ms start;
	struct id take_off, landing;
};

/* Execute one operation now. TRY accepts a refusal, and MUST does not. */
#define TRY(sky, signer, number, rule, ...)                                    \
	do {                                                                   \
		struct apron_letter letter_ = sky_letter(sky, signer);         \
		struct rule in_ = {__VA_ARGS__};                               \
		LEDGER_OP(&letter_, number, rule, &in_);                       \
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

/* Return one of PLACES, or NULL if its port has no such pad. */
static struct apron_pad *place_at(struct sky *sky, size_t index)
{
	struct apron_port *port = &sky->apron.ports[index / STATION_PADS_MAX];

	index %= STATION_PADS_MAX;
	return index < port->pad_count ? &port->pads[index] : NULL;
}

/* Draw an empty pad that has staff. There are more such pads than aircraft. */
static struct apron_pad *empty_place(struct sky *sky)
{
	for (;;) {
		struct apron_pad *at = apron_any_pad(&sky->apron, NULL);
		if (!at->aircraft && !at->device->is_home)
			return at;
	}
}

static bool is_in_group(
	const struct apron_booking *booking, const struct apron_pad *at)
{
	return booking->pad->port == at->port &&
	       booking->pad->group == at->group;
}

/* Wait until the aircraft, its pad and its destination have no booked window
 * for `length`. The rogues keep their reservations. */
static void wait_for_room(struct sky *sky, const struct apron_aircraft *self,
	struct apron_pad *to, time_ms length)
{
	time_ms from = sky->apron.now, before;

	do {
		before = from;
		for (size_t i = 0; i < sky->apron.booking_count; i++) {
			const struct apron_booking *at =
				&sky->apron.bookings[i];
			if (at->start < from + length && at->end > from &&
				(at->aircraft == self || is_in_group(at, to) ||
					is_in_group(at, self->pad)))
				from = at->end;
		}
	} while (from != before);
	sky_wait(sky, from);
}

/* ---- the steps of a flight ---- */

static struct op_reserve slot(const struct apron_aircraft *self,
	struct apron_pad *at, time_ms start, uint64_t movement)
{
	return (struct op_reserve){APRON_NAMES(at), .start = (uint64_t)start,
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
	struct sky *sky, const struct apron_aircraft *self, struct id id)
{
	struct record_reservation record;

	if (state_reservation(sky->apron.state, &id, &record) &&
		record.state == RESERVATION_HELD)
		MUST(sky, &self->company, OP_CONFIRM, op_confirm, id,
			record.version);
}

static void try_slot(struct sky *sky, const struct apron_aircraft *self,
	struct op_reserve op)
{
	struct apron_letter letter = sky_letter(sky, &self->company);

	LEDGER_OP(&letter, OP_RESERVE, op_reserve, &op);
	sky_execute(sky, &letter);
}

static struct id book_slot(struct sky *sky, const struct apron_aircraft *self,
	struct op_reserve op)
{
	try_slot(sky, self, op);
	require_grant(sky, OP_RESERVE);

	struct id id = granted_id(sky, 0);
	confirm(sky, self, id);
	return id;
}

static struct booked_leg book(struct sky *sky,
	const struct apron_aircraft *self, struct apron_pad *to, time_ms start)
{
	struct apron_letter letter = sky_letter(sky, &self->company);
	struct op_reserve halves[] = {
		slot(self, self->pad, start, MOVEMENT_DEPARTURE),
		slot(self, to, start + FLIGHT_MS, MOVEMENT_ARRIVAL)};

	for (size_t i = 0; i < 2; i++) {
		halves[i].pair = 1;
		LEDGER_OP(&letter, OP_RESERVE, op_reserve, &halves[i]);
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

	return state_reservation(sky->apron.state, &id, &record)
		       ? record
		       : (struct record_reservation){.version = 0};
}

static void try_request(struct sky *sky, const struct apron_aircraft *self,
	struct id id, struct apron_pad *at)
{
	TRY(sky, &self->company, OP_REQUEST_CLEARANCE, op_request_clearance, id,
		self->pad ? MOVEMENT_DEPARTURE : MOVEMENT_ARRIVAL,
		APRON_NAMES(at), look_up(sky, id).version);
}

static void get_clearance(struct sky *sky, const struct apron_aircraft *self,
	struct id id, struct apron_pad *at)
{
	const struct apron_aircraft *on_pad = at->aircraft;

	try_request(sky, self, id, at);
	require_grant(sky, OP_REQUEST_CLEARANCE);
	MUST(sky, &at->port->key, OP_CLEAR, op_clear, id,
		look_up(sky, id).nonce,
		self->pad ? MOVEMENT_DEPARTURE : MOVEMENT_ARRIVAL,
		(uint64_t)(sky->apron.now + MARGIN_MS),
		on_pad ? SEEN_OCCUPIED : SEEN_EMPTY,
		view_text(on_pad ? on_pad->name : ""),
		(uint64_t)sky->apron.now);
}

static void report_empty(struct sky *sky, struct apron_pad *at)
{
	MUST(sky, &at->port->key, OP_VACATED, op_vacated, APRON_NAMES(at),
		(uint64_t)sky->apron.now, .by_person = 1);
}

static void take_off(struct sky *sky, struct apron_aircraft *self,
	const struct booked_leg *leg)
{
	struct apron_pad *from = self->pad;

	sky_wait(sky, leg->start);
	get_clearance(sky, self, leg->take_off, from);
	from->aircraft = NULL;
	self->pad = NULL;
	MUST(sky, &from->port->key, OP_DEPARTED, op_departed, APRON_NAMES(from),
		from->lock.number, UNCOUNTED, view_text(self->name),
		(uint64_t)sky->apron.now);
	report_empty(sky, from);
	sky_wait(sky, sky->apron.now + MINUTE_MS);
}

static void put_on(struct apron_aircraft *self, struct apron_pad *at)
{
	self->pad = at;
	at->aircraft = self;
}

static void land(struct sky *sky, struct apron_aircraft *self,
	const struct booked_leg *leg)
{
	get_clearance(sky, self, leg->landing, leg->to);
	put_on(self, leg->to);
	self->flight.landing = leg->landing;
	MUST(sky, &leg->to->port->key, OP_LANDED, op_landed,
		APRON_NAMES(leg->to), leg->to->lock.number, UNCOUNTED,
		view_text(self->name), IDENTIFIED, (uint64_t)sky->apron.now);
	sky->world->totals.evening_flights++;
}

static void fly_leg(struct sky *sky, struct apron_aircraft *self,
	const struct booked_leg *leg)
{
	take_off(sky, self, leg);
	sky_wait(sky, leg->start + FLIGHT_MS);
	land(sky, self, leg);
}

static struct booked_leg book_soon(struct sky *sky,
	const struct apron_aircraft *self, struct apron_pad *to)
{
	wait_for_room(sky, self, to, 2 * FLIGHT_MS);
	return book(sky, self, to, sky->apron.now + MARGIN_MS);
}

static void fly(
	struct sky *sky, struct apron_aircraft *self, struct apron_pad *to)
{
	if (!self->pad)
		put_on(self, empty_place(sky));

	struct booked_leg leg = book_soon(sky, self, to);
	fly_leg(sky, self, &leg);
}

/* ---- each aircraft and each pad ---- */

/* Give back what is left of the aircraft's plans. The operator need not know
 * which of the three operations a reservation needs. */
static void give_back(struct sky *sky, const struct apron_aircraft *self)
{
	struct id ids[SKY_RECORDS_MAX];
	size_t count = 0;

	for (size_t i = 0; i < sky->record_count; i++) {
		if (sky_is_of(&sky->records[i], self))
			ids[count++] = sky->records[i].id;
	}

	for (size_t i = 0; i < count; i++)
		TRY(sky, &self->company, OP_ABORT_TAKE_OFF, op_abort_take_off,
			ids[i]);
	for (size_t i = 0; i < count; i++) {
		TRY(sky, &self->company, OP_END_FLIGHT, op_end_flight, ids[i],
			look_up(sky, ids[i]).version);
		TRY(sky, &self->company, OP_CANCEL, op_cancel, ids[i]);
	}
}

/* True if a person has reported another aircraft than the one on the pad. The
 * ledger then clears no landing there, and so no round trip. */
static bool is_misreported(const struct sky *sky, struct apron_pad *at)
{
	struct record_pad pad = sky_read_pad(sky, APRON_NAMES(at));

	return pad.standing_count > 0 && pad.standing[0].by_person &&
	       !view_equal(
		       pad.standing[0].aircraft, view_text(at->aircraft->name));
}

/* The port may have missed that one aircraft left before the next one came, or
 * reported one that never came. Its staff correct that afterwards, which needs
 * no visit. */
static void report_gone(struct sky *sky, struct apron_pad *at)
{
	const struct apron_aircraft *on_pad = at->aircraft;
	bool is_needed = !on_pad || is_misreported(sky, at);

	for (size_t i = 0; !is_needed && i < sky->record_count; i++) {
		const struct record_reservation *stay = &sky->records[i];
		is_needed = sky_is_stay(stay) && !sky_is_of(stay, on_pad) &&
			    apron_pad_named(
				    &sky->apron, stay->port, stay->pad) == at;
	}
	if (is_needed)
		report_empty(sky, at);
}

/* A lock does not lapse. Its clearance is long over. */
static void end_lock(struct sky *sky, struct apron_pad *at)
{
	const struct apron_aircraft *on_pad = at->aircraft;
	uint64_t lock = at->lock.number;

	if (lock != NO_LOCK)
		MUST(sky, &at->port->key, OP_UNUSED, op_unused, APRON_NAMES(at),
			lock, view_text(on_pad ? on_pad->name : ""),
			(uint64_t)sky->apron.now);
}

/* A stop does not lapse, and a closure need not. */
static void release(struct sky *sky, struct apron_pad *at)
{
	struct record_pad pad = sky_read_pad(sky, APRON_NAMES(at));

	for (size_t i = 0; i < pad.stops_count; i++)
		MUST(sky, &at->port->key, OP_RELEASE_STOP, op_release_stop,
			APRON_NAMES(at), pad.stops[i].number, .override = 1);
	for (size_t i = 0; i < pad.closures_count; i++) {
		if ((time_ms)pad.closures[i].until > sky->apron.now + QUIET_MS)
			MUST(sky, &at->port->key, OP_OPEN_PAD, op_open_pad,
				APRON_NAMES(at), pad.closures[i].number);
	}
}

static void tend_pads(
	struct sky *sky, void (*tend)(struct sky *, struct apron_pad *))
{
	for (size_t i = 0; i < PLACES; i++) {
		if (place_at(sky, i))
			tend(sky, place_at(sky, i));
	}
}

static void use_everything(struct sky *sky)
{
	sky->step = "each aircraft flies again";
	for (size_t i = 0; i < APRON_REAL_AIRCRAFT; i++) {
		struct apron_aircraft *self = &sky->apron.aircraft[i];
		bool returns = self->pad && apron_chance(&sky->apron, 50);
		fly(sky, self, returns ? self->pad : empty_place(sky));
	}

	/* An aircraft that stands on a pad now has just landed there. */
	sky->step = "each pad is used again";
	for (size_t i = 0; i < PLACES; i++) {
		struct apron_pad *to = place_at(sky, i);
		if (to && !to->aircraft)
			fly(sky, &sky->apron.aircraft[i % APRON_REAL_AIRCRAFT],
				to);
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
	       sky->apron.now <= (time_ms)record->end + 3 * SKY_HOUR_MS;
}

/* A reservation that never ends takes its operator's quota for ever. */
static void check_nothing_is_left(struct sky *sky)
{
	sky->step = "nothing is left over";
	for (size_t i = 0; i < sky->record_count; i++) {
		const struct record_reservation *at = &sky->records[i];
		for (size_t k = 0; k < APRON_REAL_AIRCRAFT; k++) {
			const struct apron_aircraft *one =
				&sky->apron.aircraft[k];
			if (sky_is_of(at, one) &&
				!id_equal(&at->id, &one->flight.landing) &&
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

static void check_no_overstay(
	struct sky *sky, const struct apron_aircraft *self)
{
	struct record_reservation stay;

	if (!state_reservation(
		    sky->apron.state, &self->flight.landing, &stay) ||
		stay.state != RESERVATION_OCCUPIED)
		sky_fail(sky, "%s may stay, and is not `occupied`", self->name);
}

/* Ask for the leg's take-off again: no free slot may be within the flight. */
static void check_offers(struct sky *sky, const struct apron_aircraft *self,
	const struct booked_leg *leg)
{
	struct detail_slot_taken taken;

	try_slot(sky, self,
		slot(self, self->pad, leg->start, MOVEMENT_DEPARTURE));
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
	struct sky *sky, struct apron_aircraft *self, struct apron_pad *to)
{
	const struct apron_aircraft *rival =
		&sky->apron.aircraft[self == sky->apron.aircraft];
	time_ms start = sky->apron.now + 3 * FLIGHT_MS;

	sky->step = "a turnaround";
	MUST(sky, &self->company, OP_EXTEND, op_extend, self->flight.landing,
		(uint64_t)start - (uint64_t)self->pad->port->buffers);
	struct booked_leg leg = book(sky, self, to, start);
	check_offers(sky, self, &leg);

	try_slot(sky, rival,
		slot(rival, self->pad, start - FLIGHT_MS, MOVEMENT_ARRIVAL));
	if (sky_code_of(&sky->receipt) == REFUSAL_GRANTED)
		sky_fail(sky, "%s gets the pad of %s", rival->name, self->name);
	return leg;
}

static void deliver(
	struct sky *sky, struct apron_aircraft *self, bool leaves_early)
{
	struct apron_pad *dock = self->pad, *to = empty_place(sky);

	sky->step = "an early arrival";
	wait_for_room(sky, self, to, SKY_HOUR_MS);
	struct booked_leg leg = book_soon(sky, self, to);
	take_off(sky, self, &leg);
	land(sky, self, &leg);

	leg = turn_around(sky, self, dock);
	if (leaves_early) {
		sky->step = "an early departure";
		sky_wait(sky, sky->apron.now + MARGIN_MS);
		MUST(sky, &self->company, OP_LEAVE_EARLY, op_leave_early,
			leg.take_off);
		leg.start = sky->apron.now;
	} else {
		sky_wait(sky, leg.start + MARGIN_MS);
		check_no_overstay(sky, self);
	}
	fly_leg(sky, self, &leg);

	sky->step = "a rest in the dock";
	MUST(sky, &dock->port->key, OP_PARKED, op_parked, APRON_NAMES(dock),
		view_text(self->name));
	sky_wait(sky, sky->apron.now + SKY_HOUR_MS);
	check_no_overstay(sky, self);
}

static void return_by_failsafe(struct sky *sky, struct apron_aircraft *self)
{
	struct apron_pad *dock = self->pad;

	sky->step = "a failsafe return";
	struct booked_leg leg = book_soon(sky, self, empty_place(sky));
	take_off(sky, self, &leg);
	put_on(self, dock);
	MUST(sky, &dock->port->key, OP_LANDED, op_landed, APRON_NAMES(dock),
		NO_LOCK, UNCOUNTED, view_text(self->name), IDENTIFIED,
		(uint64_t)sky->apron.now);
	MUST(sky, &self->company, OP_END_FLIGHT, op_end_flight, leg.landing,
		look_up(sky, leg.landing).version);
	fly(sky, self, dock);
}

/* A closure displaces a slot, and the operator books an earlier take-off. That
 * is cleared, unless its request is refused with the reason. */
static void replace_displaced(struct sky *sky, struct apron_aircraft *self)
{
	struct apron_pad *dock = self->pad, *closed = empty_place(sky);

	sky->step = "a replacement for a displaced slot";
	wait_for_room(sky, self, closed, SKY_HOUR_MS);
	book_slot(sky, self,
		slot(self, closed, sky->apron.now + FLIGHT_MS, MOVEMENT_ANY));
	MUST(sky, &closed->port->key, OP_CLOSE_PAD, op_close_pad,
		APRON_NAMES(closed),
		.until = (uint64_t)(sky->apron.now + CLOSURE_MS),
		.reason = view_text("a crane"));

	struct booked_leg leg = {dock, sky->apron.now + MARGIN_MS};
	leg.take_off = book_slot(
		sky, self, slot(self, dock, leg.start, MOVEMENT_DEPARTURE));
	try_request(sky, self, leg.take_off, dock);
	if (sky_code_of(&sky->receipt) != REFUSAL_LANDING_LOST) {
		take_off(sky, self, &leg);
		return;
	}

	leg.landing = book_slot(sky, self,
		slot(self, dock, leg.start + FLIGHT_MS, MOVEMENT_ARRIVAL));
	fly_leg(sky, self, &leg);
}

static struct apron_aircraft *bring_to_dock(struct sky *sky)
{
	struct apron_pad *dock;

	do
		dock = apron_any_pad(&sky->apron, NULL);
	while (!dock->device->is_home);

	if (!dock->aircraft)
		fly(sky, &sky->apron.aircraft[0], dock);
	return dock->aircraft;
}

void sky_run_evening(struct sky *sky)
{
	sky->step = "people tidy up";
	for (size_t i = 0; i < APRON_REAL_AIRCRAFT; i++)
		give_back(sky, &sky->apron.aircraft[i]);
	tend_pads(sky, report_gone);
	tend_pads(sky, release);
	sky_wait(sky, sky->apron.now + QUIET_MS);

	/* A take-off that has stayed is an ordinary reservation again. */
	tend_pads(sky, end_lock);
	for (size_t i = 0; i < APRON_REAL_AIRCRAFT; i++)
		give_back(sky, &sky->apron.aircraft[i]);
	use_everything(sky);

	struct apron_aircraft *self = bring_to_dock(sky);
	deliver(sky, self, true);
	deliver(sky, self, false);
	return_by_failsafe(sky, self);
	replace_displaced(sky, self);
	check_nothing_is_left(sky);
}
