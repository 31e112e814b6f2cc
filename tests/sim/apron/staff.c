/* sim/apron/staff.c -- see staff.h. */
#include "staff.h"

#include "contract/keys.h"
#include "ledger.h"
#include "rules.h"
#include "story.h"

enum {
	REPEAT_MS = 20 * SECOND_MS, /* a release or an opening without effect */
	UNLOCK_MS = 2 * MINUTE_MS,  /* after a lock's clearance */
	MANAGERS =
		2, /* the first workers; the others have the role `control` */
	PRESS_MS = 3 * SECOND_MS, /* a driver shows a short press for so long */
};

void staff_make_keys(
	struct keypair *out, const struct apron_port *port, size_t worker)
{
	const uint8_t seed[32] = {(uint8_t)port->index, (uint8_t)worker, 1};

	keypair_from_seed(out, seed);
}

void staff_hire(struct apron *apron, struct apron_port *port)
{
	for (size_t i = 0; i < APRON_WORKERS; i++) {
		struct apron_letter letter = ledger_by_staff(apron, port);
		struct signature consent;
		struct keypair pair;

		staff_make_keys(&pair, port, i);
		consent_sign(&consent, &pair, &apron->network,
			view_text(port->name));
		port->workers[i] = pair.key;

		struct op_add_device op = {pair.key,
			i < MANAGERS ? DEVICE_MANAGE : DEVICE_CONTROL,
			.label = view_text("worker"),
			.consent = view_of(&consent, sizeof(consent))};
		LEDGER_OP(&letter, OP_ADD_DEVICE, op_add_device, &op);
		letter.due = apron->now;
		ledger_post(apron, &letter);
	}
}

static size_t any_worker(struct apron *apron)
{
	return (size_t)apron_draw(apron, 0, APRON_WORKERS - 1);
}

static size_t any_manager(struct apron *apron)
{
	return (size_t)apron_draw(apron, 0, MANAGERS - 1);
}

static struct apron_letter by_worker(
	struct apron *apron, const struct apron_pad *pad, size_t worker)
{
	struct apron_letter letter = ledger_by_staff(apron, pad->port);

	letter.tx.wallet = pad->port->workers[worker];
	letter.worker = worker;
	return letter;
}

/* ---- stops ---- */

static void send_stop(struct apron *apron, const struct apron_pad *pad,
	size_t worker, bool is_of_port)
{
	struct op_stop_pad op = {APRON_NAMES(pad), view_text("a person")};

	if (is_of_port)
		op.pad = view_text("");
	LEDGER_SEND(apron, by_worker(apron, pad, worker), OP_STOP_PAD,
		op_stop_pad, &op);
}

bool staff_stop(struct apron *apron, struct apron_pad *pad)
{
	send_stop(apron, pad, any_worker(apron), apron_chance(apron, 10));
	return true;
}

bool staff_stop_together(struct apron *apron, struct apron_pad *pad)
{
	size_t first = any_worker(apron);

	send_stop(apron, pad, first, false);
	send_stop(apron, pad, (first + 1) % APRON_WORKERS, false);
	return true;
}

/* A worker leaves, and signs the release in a dead spot. Then the worker
 * remembers a tool, and stops the pad again before that release has arrived. */
bool staff_return(struct apron *apron, struct apron_pad *pad)
{
	for (size_t i = 0; i < APRON_WORKERS; i++) {
		struct apron_stop *stop = &pad->stops[i];
		struct apron_letter late = by_worker(apron, pad, i);
		struct op_release_stop op = {APRON_NAMES(pad), stop->number};

		if (stop->number == 0)
			continue;
		stop->leaves_at = apron->now;
		LEDGER_OP(&late, OP_RELEASE_STOP, op_release_stop, &op);
		late.due = apron_later(apron, 2, 12);
		ledger_post(apron, &late);
		send_stop(apron, pad, i, false);
		return true;
	}
	return false;
}

/* The staff see a danger during a movement. Wallet and desk send a stop for
 * that, and another program may send `revoke`. */
bool staff_send_around(struct apron *apron, struct apron_pad *pad)
{
	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *booking = &apron->bookings[i];
		struct op_revoke op = {booking->id};

		if (booking->pad != pad ||
			(booking->state != RESERVATION_CLEARED &&
				booking->state != RESERVATION_CONTINGENT))
			continue;
		if (apron_chance(apron, 30))
			send_stop(apron, pad, any_worker(apron), false);
		else
			LEDGER_SEND(apron,
				by_worker(apron, pad, any_manager(apron)),
				OP_REVOKE, op_revoke, &op);

		/* The wallet's `fly` asks again at once. */
		booking->aircraft->ask_at = apron->now + SECOND_MS;
		return true;
	}
	return false;
}

static void note_stops(const struct apron *apron, struct apron_pad *pad)
{
	time_ms first = 0;

	for (size_t i = 0; i < APRON_STOPS; i++) {
		time_ms since = pad->stops[i].since;

		if (since != 0 && (first == 0 || since < first))
			first = since;
	}

	if (first == 0 && pad->stopped_at != 0)
		pad->released_at = apron->now;
	if (first == 0 || pad->stopped_at == 0)
		pad->stopped_at = first;
	pad->troubled_at = pad->faulty_at = apron->now;
}

/* Nobody sees a short press while the controller is off. So people use the
 * latch unless one controller runs, and it may have no link. */
bool staff_press_button(struct apron *apron, struct apron_pad *pad)
{
	struct station *station = &pad->port->station;
	bool is_short = apron_chance(apron, 60) && !station->has_standby &&
			apron->now > pad->port->awake_at;

	if (pad->stops[APRON_BUTTON].since != 0)
		return false;

	time_ms leaves_at = apron_later(apron, 10, 90);
	pad->stops[APRON_BUTTON] = (struct apron_stop){
		apron->now, apron->now, leaves_at, leaves_at};
	pad->device->pressed_until =
		is_short ? apron->now + PRESS_MS : leaves_at;
	note_stops(apron, pad);
	story_add(apron, pad, NULL, "somebody %s the stop button",
		is_short ? "presses" : "latches");
	station_on_pads(station, apron->now);
	return true;
}

/* Only the disk has a short press until its stop is final. */
void staff_on_wipe(struct apron *apron, struct apron_port *port)
{
	for (size_t i = 0; i < port->pad_count; i++) {
		struct apron_pad *pad = &port->pads[i];
		struct apron_stop *stop = &pad->stops[APRON_BUTTON];

		if (stop->since == 0 || stop->number != 0 ||
			pad->device->pressed_until == stop->leaves_at)
			continue;
		story_judge(apron, EXCUSE_DISK_LOST, 3, pad, NULL,
			"a short press of the stop button is lost");
		*stop = (struct apron_stop){0};
		note_stops(apron, pad);
	}
}

/* A manager looks at the pad before an override, so only an absent colleague's
 * stop gets one. The button's stop belongs to no key. */
static void send_release(struct apron *apron, struct apron_pad *pad, size_t who)
{
	struct apron_stop *stop = &pad->stops[who];
	bool is_override = who == APRON_BUTTON || stop->is_forgotten;
	struct op_release_stop op = {
		APRON_NAMES(pad), stop->number, is_override};

	if (apron_chance(apron, 30))
		op.pad = view_text("");
	stop->release_at = apron->now + REPEAT_MS;
	LEDGER_SEND(apron,
		by_worker(apron, pad, is_override ? any_manager(apron) : who),
		OP_RELEASE_STOP, op_release_stop, &op);
}

/* Return the number that the wallet shows for a key's stop, or 0. */
static uint64_t read_number(const struct record_pad *pad, const struct key *key)
{
	for (size_t i = 0; i < pad->stops_count; i++) {
		if (key_equal(&pad->stops[i].key, key))
			return pad->stops[i].number;
	}
	return 0;
}

/* A person who has said stop relies on that, also if the ledger refuses it.
 * `name` is empty for all pads. */
static void enter(struct apron *apron, const struct apron_letter *letter,
	struct apron_port *port, struct view name)
{
	bool is_long = apron_chance(apron, 5), is_lax = apron_chance(apron, 10);
	time_ms leaves_at = is_long ? apron_later(apron, 600, 900)
				    : apron_some_time_later(apron);
	time_ms release_at = leaves_at + (is_lax ? MINUTE_MS : 0);
	struct record_port record;

	state_port_at(apron->state, port->number, &record);
	for (size_t i = 0; i < record.pads_count; i++) {
		struct apron_pad *pad = &port->pads[i];
		struct apron_stop *stop = &pad->stops[letter->worker];

		if (name.size > 0 && !view_equal(name, record.pads[i].name))
			continue;
		*stop = (struct apron_stop){
			stop->since != 0 ? stop->since : apron->now, apron->now,
			leaves_at, release_at,
			read_number(&record.pads[i], &letter->tx.wallet),
			is_lax};
		note_stops(apron, pad);
		story_add(apron, pad, NULL,
			"ledger: worker %zu has said stop, and walks onto the "
			"pad",
			letter->worker + 1);
	}
}

/* The controller's stop can come after the person has left. */
static void on_button(struct apron *apron, const struct op_stop_pad *op)
{
	struct apron_pad *pad = apron_pad_named(apron, op->port, op->pad);
	struct apron_stop *stop = &pad->stops[APRON_BUTTON];
	struct record_port record;

	story_add(apron, pad, NULL, "ledger: the controller stops the pad");
	if (pad->device->pressed_until == 0)
		story_fail(apron, 3, pad, NULL,
			"nobody has pressed the pad's stop button");

	state_port_at(apron->state, pad->port->number, &record);
	if (stop->since == 0)
		stop->since = apron->now;
	stop->renewed_at = apron->now;
	stop->number = read_number(&record.pads[pad->index], &(struct key){});
	note_stops(apron, pad);
}

static void on_stop(struct apron *apron, const struct apron_fact *fact)
{
	struct op_stop_pad op;

	FACT_DECODE(op_stop_pad, &op, fact);
	if (fact->letter->by == BY_CONTROLLER)
		on_button(apron, &op);
	else
		enter(apron, fact->letter, apron_port_named(apron, op.port),
			op.pad);
}

/* Only a release that its owner or a manager has meant for this stop ends it in
 * the world. Any other one ends none, whatever the ledger answers. */
static void on_release(struct apron *apron, const struct apron_fact *fact)
{
	const struct apron_letter *letter = fact->letter;
	struct op_release_stop op;

	FACT_DECODE(op_release_stop, &op, fact);
	struct apron_port *port = apron_port_named(apron, op.port);
	const struct apron_pad *named = apron_pad_named(apron, op.port, op.pad);
	bool overrides = op.override != 0 && letter->worker < MANAGERS;

	for (size_t i = 0; i < port->pad_count * APRON_STOPS; i++) {
		struct apron_pad *pad = &port->pads[i / APRON_STOPS];
		size_t who = i % APRON_STOPS;
		struct apron_stop *stop = &pad->stops[who];

		if ((named != NULL && pad != named) || stop->since == 0 ||
			stop->number != op.number ||
			letter->made_at < stop->renewed_at ||
			(who != letter->worker && !overrides))
			continue;
		*stop = (struct apron_stop){0};
		note_stops(apron, pad);
		pad->released_step = apron->step;
		story_add(apron, pad, NULL, "ledger: worker %zu has %s",
			letter->worker + 1,
			who == letter->worker ? "left, and released the pad"
					      : "overridden a stop");
	}
}

/* ---- closures ---- */

static void send_closure(struct apron *apron, const struct apron_pad *pad,
	const struct op_close_pad *op)
{
	LEDGER_SEND(apron, by_worker(apron, pad, any_worker(apron)),
		OP_CLOSE_PAD, op_close_pad, op);
}

static struct op_close_pad draw_repair(
	struct apron *apron, const struct apron_pad *pad)
{
	struct op_close_pad op = {
		APRON_NAMES(pad), .reason = view_text("a repair")};

	if (apron_chance(apron, 30))
		op.until = (uint64_t)apron_some_time_later(apron);
	return op;
}

bool staff_close(struct apron *apron, struct apron_pad *pad)
{
	struct op_close_pad op = draw_repair(apron, pad);

	send_closure(apron, pad, &op);
	return true;
}

bool staff_plan_closure(struct apron *apron, struct apron_pad *pad)
{
	time_ms from = apron_later(apron, 630, 700);
	struct op_close_pad op = {APRON_NAMES(pad), (uint64_t)from,
		(uint64_t)(from + apron_draw(apron, 60, 240) * SECOND_MS)};

	send_closure(apron, pad, &op);
	return true;
}

/* Wind closes the port during a repair. The mail decides their order, and they
 * may have the same end. */
bool staff_close_twice(struct apron *apron, struct apron_pad *pad)
{
	struct op_close_pad repair = draw_repair(apron, pad);
	struct op_close_pad wind =
		apron_chance(apron, 50) ? repair : draw_repair(apron, pad);

	wind.pad = view_text("");
	wind.reason = view_text("wind");
	send_closure(apron, pad, &repair);
	send_closure(apron, pad, &wind);
	return true;
}

static void add_closure(struct apron *apron, struct apron_pad *pad,
	const struct apron_closure *closure)
{
	struct apron_closure *place = pad->closures;

	for (size_t i = 1; i < APRON_CLOSURES_MAX; i++) {
		if (pad->closures[i].until < place->until)
			place = &pad->closures[i];
	}
	*place = *closure;
	pad->troubled_at = pad->overruled_at = apron->now;
	story_add(apron, pad, NULL, "ledger: closure %u begins in %.0f s",
		(unsigned)closure->number,
		(double)(latest(closure->from, apron->now) - apron->now) /
			SECOND_MS);
}

static void on_closed(struct apron *apron, const struct apron_fact *fact)
{
	struct detail_closure detail;
	struct record_port record;
	struct op_close_pad op;

	FACT_DECODE(op_close_pad, &op, fact);
	enum err err = detail_closure_decode(&detail, fact->receipt->details);
	CHECK(err == ERR_OK);
	struct apron_port *port = apron_port_named(apron, op.port);
	struct apron_closure closure = {detail.closure.number, apron->step,
		apron->now, (time_ms)op.from,
		op.until != 0 ? (time_ms)op.until : APRON_NEVER,
		op.from != 0 ? APRON_NEVER : apron_some_time_later(apron)};

	state_port_at(apron->state, port->number, &record);
	for (size_t i = 0; i < record.pads_count; i++) {
		if (op.pad.size == 0 || view_equal(op.pad, record.pads[i].name))
			add_closure(apron, &port->pads[i], &closure);
	}
}

static void send_opening(struct apron *apron, const struct apron_pad *pad,
	struct apron_closure *closure)
{
	struct op_open_pad op = {APRON_NAMES(pad), closure->number};

	if (apron_chance(apron, 50))
		op.pad = view_text("");
	closure->open_at = apron->now + REPEAT_MS;
	LEDGER_SEND(apron, by_worker(apron, pad, any_worker(apron)),
		OP_OPEN_PAD, op_open_pad, &op);
}

static void on_opened(struct apron *apron, const struct apron_fact *fact)
{
	struct op_open_pad op;

	FACT_DECODE(op_open_pad, &op, fact);
	struct apron_port *port = apron_port_named(apron, op.port);
	const struct apron_pad *named = apron_pad_named(apron, op.port, op.pad);

	for (size_t i = 0; i < STATION_PADS_MAX * APRON_CLOSURES_MAX; i++) {
		struct apron_pad *pad = &port->pads[i / APRON_CLOSURES_MAX];
		struct apron_closure *closure =
			&pad->closures[i % APRON_CLOSURES_MAX];

		if ((named != NULL && pad != named) || closure->until == 0 ||
			closure->number != op.number)
			continue;
		*closure = (struct apron_closure){0};
		story_add(apron, pad, NULL, "ledger: closure %u is opened",
			(unsigned)op.number);
	}
}

/* ---- whatever a key may sign ---- */

/* A worker takes a colleague's stop for a forgotten one. */
static bool release_other(struct apron *apron, struct apron_pad *pad)
{
	size_t worker = any_worker(apron);

	for (size_t i = 0; i < APRON_STOPS; i++) {
		struct op_release_stop op = {APRON_NAMES(pad),
			pad->stops[i].number, worker >= MANAGERS};

		if (i == worker || op.number == 0)
			continue;
		LEDGER_SEND(apron, by_worker(apron, pad, worker),
			OP_RELEASE_STOP, op_release_stop, &op);
		return true;
	}
	return false;
}

/* The port tries to move a landing, and the last worker withdraws clearances.
 */
static bool meddle(struct apron *apron, struct apron_pad *pad)
{
	const struct apron_pad *other = apron_any_pad(apron, pad->port);
	time_ms start = apron_later(apron, 10, 40);

	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *booking = &apron->bookings[i];
		struct op_revoke revoke = {booking->id};
		struct op_go_around around = {booking->id, booking->version,
			APRON_NAMES(other), (uint64_t)start,
			(uint64_t)(start + 3 * MINUTE_MS)};

		if (booking->pad != pad || !apron_is_in_air(booking->aircraft))
			continue;
		if (apron_chance(apron, 60))
			LEDGER_SEND(apron, by_worker(apron, pad, 0),
				OP_GO_AROUND, op_go_around, &around);
		else
			LEDGER_SEND(apron, by_worker(apron, pad, MANAGERS),
				OP_REVOKE, op_revoke, &revoke);
		return true;
	}
	return false;
}

/* A device's report has no effect on a stop, whatever its text says. */
static bool report_fault(struct apron *apron, struct apron_pad *pad)
{
	struct op_report_unusable op = {APRON_NAMES(pad),
		view_text(apron_chance(apron, 50) ? "" : "stop: a person")};

	LEDGER_SEND(apron, by_worker(apron, pad, any_worker(apron)),
		OP_REPORT_UNUSABLE, op_report_unusable, &op);
	return true;
}

bool staff_sign_anything(struct apron *apron, struct apron_pad *pad)
{
	if (apron_chance(apron, 70) &&
		(release_other(apron, pad) || meddle(apron, pad)))
		return true;
	return apron_chance(apron, 30) && report_fault(apron, pad);
}

/* ---- steps ---- */

/* A manager sees that nothing moves at the pad, and ends a lock that its
 * controller has not ended: that is dead or cut off, or its sensor is silent.
 */
static void unlock(struct apron *apron, struct apron_pad *pad)
{
	const struct apron_lock *lock = &pad->lock;

	if (lock->aircraft == NULL || pad->mover != NULL ||
		apron->now < latest(lock->until + UNLOCK_MS, pad->unlock_at))
		return;

	struct op_unused op = {APRON_NAMES(pad), lock->number,
		view_text(pad->aircraft != NULL ? pad->aircraft->name : ""),
		(uint64_t)apron->now};
	pad->unlock_at = apron->now + REPEAT_MS;
	LEDGER_SEND(apron, by_worker(apron, pad, any_manager(apron)), OP_UNUSED,
		op_unused, &op);
}

/* No sensor can end the staff's report of an aircraft that it has never seen.
 * So they look again, and take a false report back. */
static void correct_report(struct apron *apron, struct apron_pad *pad)
{
	if (pad->misreported_at == 0)
		return;
	pad->troubled_at = pad->overruled_at = apron->now;
	if (pad->device->is_occupied ||
		apron->now < latest(pad->misreported_at + REPEAT_MS,
				     pad->correct_at))
		return;

	struct op_vacated op = {
		APRON_NAMES(pad), (uint64_t)apron->now, .by_person = 1};
	pad->correct_at = apron->now + REPEAT_MS;
	LEDGER_SEND(apron, ledger_by_staff(apron, pad->port), OP_VACATED,
		op_vacated, &op);
}

void staff_tend(struct apron *apron, struct apron_pad *pad)
{
	for (size_t i = 0; i < APRON_STOPS; i++) {
		struct apron_stop *stop = &pad->stops[i];

		if (stop->since == 0 || apron->now < stop->release_at)
			continue;
		if (stop->number != 0) {
			send_release(apron, pad, i);
			continue;
		}
		/* The ledger has no such stop, so nothing is left to do. */
		*stop = (struct apron_stop){0};
		note_stops(apron, pad);
	}

	for (size_t i = 0; i < APRON_CLOSURES_MAX; i++) {
		struct apron_closure *closure = &pad->closures[i];

		if (closure->open_at <= apron->now &&
			apron->now < closure->until)
			send_opening(apron, pad, closure);
	}
	unlock(apron, pad);
	correct_report(apron, pad);
}

void staff_on_op(struct apron *apron, const struct apron_fact *fact)
{
	const struct apron_booking *before = &fact->before;
	uint64_t kind = fact->op->kind, code = fact->receipt->code;

	if (kind == OP_STOP_PAD &&
		(code == REFUSAL_GRANTED || fact->letter->by == BY_STAFF))
		on_stop(apron, fact);
	if (kind == OP_CLOSE_PAD && code == REFUSAL_SUSPENDED)
		story_fail(apron, 3, NULL, NULL,
			"a suspended port cannot close its pad");
	if (code != REFUSAL_GRANTED)
		return;

	if (kind == OP_RELEASE_STOP)
		on_release(apron, fact);
	else if (kind == OP_CLOSE_PAD)
		on_closed(apron, fact);
	else if (kind == OP_OPEN_PAD)
		on_opened(apron, fact);
	else if (kind == OP_REVOKE && fact->letter->by == BY_STAFF &&
		 fact->letter->worker < MANAGERS &&
		 before->state == RESERVATION_CLEARED)
		enter(apron, fact->letter, before->pad->port,
			view_text(apron_pad_name(before->pad)));
}
