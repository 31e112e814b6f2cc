/* sim/apron/trouble.c -- see trouble.h.
 *
 * A trouble is a function of a pad, and returns false if it does not fit the
 * moment.
 */
#include "trouble.h"

#include <string.h>

#include "disturb.h"
#include "ledger.h"
#include "flyer.h"
#include "phantom.h"
#include "plan.h"
#include "rules.h"
#include "staff.h"
#include "story.h"

enum { STAFF_LOOK_MS = 5 * SECOND_MS, READMIT_REPEAT_MS = 20 * SECOND_MS };

enum { QUIET_EVERY = 16 }; /* seeds */
enum { ROUGH_FACTOR = 6 }; /* multiplies the unprovoked troubles */

/* The ledger's "no change" in op_set_port and op_set_party. */
#define SAME_TIME UINT64_C(9007199254740991)
enum { SAME_QUOTA = 1000001 };

static struct view port_name(const struct apron_pad *pad)
{
	return view_text(pad->port->name);
}

static struct view pad_name(const struct apron_pad *pad)
{
	return view_text(apron_pad_name(pad));
}

/* ---- the staff, beside staff.c, and the authority ---- */

static void set_object(
	struct apron *apron, struct apron_pad *pad, time_ms until)
{
	struct station_pad *device = pad->device;

	pad->crate_until = until;
	pad->changed_before = device->changed_at;
	pad->troubled_at = device->changed_at = apron->now;
	device->is_occupied = until != 0;
	device->by_air = device->is_unidentified = false;
	memset(device->aircraft, 0, sizeof(device->aircraft));
	station_on_pads(&pad->port->station, apron->now);
	if (until == 0)
		return;

	flyer_guess_name(apron, pad);
	rules_on_object(apron, pad);
	apron->staff_at = earlier_of(apron->staff_at, until);
}

static bool has_room(const struct apron *apron, const struct apron_pad *pad)
{
	return !pad->device->is_occupied &&
	       apron->now >= pad->device->changed_at + 2 * STATION_SETTLE_MS;
}

static bool leave_crate(struct apron *apron, struct apron_pad *pad)
{
	if (!has_room(apron, pad))
		return false;
	story_add(apron, pad, NULL, "somebody leaves a crate on the pad");
	set_object(apron, pad, apron_some_time_later(apron));
	return true;
}

/* A sensor that cannot identify aircraft takes a person for the landing that
 * its pad has ordered. */
static bool pass_by(struct apron *apron, struct apron_pad *pad)
{
	if (!has_room(apron, pad) ||
		(apron_ordered(apron, pad) == NULL && apron_chance(apron, 80)))
		return false;
	story_add(apron, pad, NULL, "a passer-by crosses the pad");
	set_object(apron, pad, apron_later(apron, 1, 8));
	return true;
}

/* The staff report the wrong pad as empty. */
static bool deny_aircraft(struct apron *apron, struct apron_pad *pad)
{
	struct op_vacated op = {port_name(pad), pad_name(pad),
		(uint64_t)apron->now, .by_person = 1};

	if (pad->aircraft == NULL || pad->aircraft->phase != PHASE_IDLE)
		return false;
	pad->aircraft->stays_until = apron_some_time_later(apron);
	LEDGER_SEND(apron, ledger_by_staff(apron, pad->port), OP_VACATED,
		op_vacated, &op);
	return true;
}

static void set_rule(struct apron *apron, struct apron_pad *pad)
{
	struct op_set_port_rule op = {port_name(pad), view_text("storm"),
		.when = view_text(STATION_STORM_RULE),
		.text = view_text("The weather is too bad.")};

	if (pad->port->ruled_at == 0)
		LEDGER_SEND(apron, ledger_by_staff(apron, pad->port),
			OP_SET_PORT_RULE, op_set_port_rule, &op);
}

static void set_pad(struct apron *apron, const struct apron_pad *pad)
{
	const struct apron_pad *other = apron_any_pad(apron, pad->port);
	struct op_set_port op = {port_name(pad), SAME_TIME, SAME_TIME,
		SAME_TIME, SAME_TIME, SAME_TIME, SAME_TIME, .pads_count = 1,
		.pads = {{pad_name(pad),
			pad_name(apron_chance(apron, 50) ? other : pad)}}};

	LEDGER_SEND(apron, ledger_by_authority(apron), OP_SET_PORT, op_set_port,
		&op);
}

static bool add_pad(struct apron *apron, struct apron_pad *pad)
{
	if (pad->port->pad_count == STATION_PADS_MAX)
		return false;
	set_pad(apron, &pad->port->pads[pad->port->pad_count]);
	return true;
}

static bool regroup(struct apron *apron, struct apron_pad *pad)
{
	set_pad(apron, apron_any_pad(apron, pad->port));
	return true;
}

static void set_status(
	struct apron *apron, const struct apron_port *port, bool is_up)
{
	struct op_set_party op = {port->key, SAME_QUOTA, is_up};

	LEDGER_SEND(apron, ledger_by_authority(apron), OP_SET_PARTY,
		op_set_party, &op);
}

static bool suspend(struct apron *apron, struct apron_pad *pad)
{
	if (pad->port->is_suspended)
		return false;
	pad->port->readmit_at = apron_some_time_later(apron);
	set_status(apron, pad->port, false);
	apron_invite_trouble(apron, pad, 100);
	return true;
}

static void review(struct apron *apron, struct apron_port *port)
{
	if (!port->is_suspended)
		return;
	port->suspended_until = apron->now + STAFF_LOOK_MS;
	if (apron->now >= port->readmit_at) {
		port->readmit_at = apron->now + READMIT_REPEAT_MS;
		set_status(apron, port, true);
	}
}

void trouble_step_staff(struct apron *apron)
{
	apron->staff_at = apron->now + STAFF_LOOK_MS;
	for (size_t i = 0; i < APRON_PORTS; i++) {
		review(apron, &apron->ports[i]);
		for (size_t k = 0; k < apron->ports[i].pad_count; k++) {
			struct apron_pad *pad = &apron->ports[i].pads[k];

			if (pad->crate_until != 0 &&
				apron->now >= pad->crate_until) {
				story_add(apron, pad, NULL,
					"the pad is empty again");
				set_object(apron, pad, 0);
			}
			staff_tend(apron, pad);
		}
	}
}

/* ---- pilots ---- */

/* Return an aircraft that is about to leave this pad, or NULL. */
static struct apron_aircraft *find_leaving(const struct apron_pad *pad)
{
	struct apron_aircraft *aircraft = pad->aircraft;

	return aircraft != NULL && aircraft->phase != PHASE_IDLE &&
			       aircraft->flight.kind != FLIGHT_INBOUND &&
			       !aircraft->has_given_up
		       ? aircraft
		       : NULL;
}

/* Return an aircraft in the air that is bound for this pad's port, or NULL.
 * That of the pad's order comes first. */
static struct apron_aircraft *find_flying(
	struct apron *apron, const struct apron_pad *pad)
{
	struct apron_aircraft *ordered = apron_ordered(apron, pad);
	size_t first = ordered != NULL ? ordered->index
				       : (size_t)apron_draw(
						 apron, 0, APRON_AIRCRAFT - 1);

	for (size_t i = first; i < first + APRON_AIRCRAFT; i++) {
		struct apron_aircraft *aircraft =
			&apron->aircraft[i % APRON_AIRCRAFT];

		if (apron_is_in_air(aircraft) && aircraft->port == pad->port)
			return aircraft;
	}
	return NULL;
}

static void send_abort(struct apron *apron, struct apron_aircraft *aircraft)
{
	struct op_abort_take_off op = {aircraft->flight.take_off};

	aircraft->ask_at = apron_later(apron, 8, 70);
	LEDGER_SEND(apron, ledger_by_pilot(apron, aircraft), OP_ABORT_TAKE_OFF,
		op_abort_take_off, &op);
}

static bool abort_take_off(struct apron *apron, struct apron_pad *pad)
{
	struct apron_aircraft *aircraft = find_leaving(pad);

	if (aircraft == NULL)
		return false;
	send_abort(apron, aircraft);
	return true;
}

/* A phone in a dead spot has signed a request just before a colleague's abort.
 */
static bool race_abort(struct apron *apron, struct apron_pad *pad)
{
	struct apron_aircraft *aircraft = find_leaving(pad);
	const struct apron_booking *take_off =
		aircraft != NULL
			? ledger_find(apron, &aircraft->flight.take_off)
			: NULL;

	if (take_off == NULL)
		return false;

	struct apron_letter letter = flyer_request(apron, aircraft, take_off);
	letter.due = apron_later(apron, 2, 12);
	ledger_post(apron, &letter);
	send_abort(apron, aircraft);
	return true;
}

/* The pilot asks once, perhaps before the aircraft is there, and walks away. */
static bool ask_and_leave(struct apron *apron, struct apron_pad *pad)
{
	for (size_t i = 0; i < APRON_AIRCRAFT; i++) {
		struct apron_aircraft *aircraft = &apron->aircraft[i];
		const struct apron_booking *take_off =
			ledger_find(apron, &aircraft->flight.take_off);

		if (aircraft->phase != PHASE_READY || take_off == NULL ||
			aircraft->flight.kind == FLIGHT_INBOUND ||
			aircraft->flight.from->port != pad->port)
			continue;

		struct apron_letter letter =
			flyer_request(apron, aircraft, take_off);
		ledger_send(apron, &letter);
		aircraft->ask_at =
			latest(apron->now, aircraft->flight.starts_at) +
			apron_draw(apron, 20, 60) * SECOND_MS;
		if (aircraft->pad == NULL && apron_chance(apron, 50))
			aircraft->next_at =
				aircraft->ask_at; /* the crew is late */
		return true;
	}
	return false;
}

/* A person takes over only after the aircraft has waited for a while. */
static bool fly_by_program(struct apron *apron, struct apron_aircraft *aircraft)
{
	const struct apron_booking *landing =
		ledger_find(apron, &aircraft->flight.landing);

	if (landing == NULL || landing->pad != aircraft->flight.to ||
		aircraft->is_in_emergency || aircraft->fixed_until != 0 ||
		aircraft->overruled_at > aircraft->flight.booked_at)
		return false;
	story_add(apron, NULL, aircraft, "a plain program flies %s",
		aircraft->name);
	aircraft->fixed_version = landing->version;
	aircraft->fixed_until = latest(apron->now, aircraft->done_at) +
				apron_draw(apron, 30, 90) * SECOND_MS;
	return true;
}

/* The authority gives the company of an aircraft in the air a new key. A copy
 * of a letter would count as a new transaction under that key, so this needs
 * reliable mail. */
static bool replace_key(struct apron *apron, struct apron_pad *pad)
{
	const struct apron_aircraft *aircraft = find_flying(apron, pad);
	uint8_t seed[32] = {0};
	struct keypair pair;

	if (aircraft == NULL || apron->has_late_mail)
		return false;
	memcpy(seed, &apron->now, sizeof(apron->now));
	keypair_from_seed(&pair, seed);

	struct op_replace_key op = {aircraft->company, pair.key};
	LEDGER_SEND(apron, ledger_by_authority(apron), OP_REPLACE_KEY,
		op_replace_key, &op);
	return true;
}

static bool regroup_or_replace_key(struct apron *apron, struct apron_pad *pad)
{
	return apron_chance(apron, 50) ? regroup(apron, pad)
				       : replace_key(apron, pad);
}

static bool fly_fixed_route(struct apron *apron, struct apron_pad *pad)
{
	struct apron_aircraft *aircraft = find_flying(apron, pad);

	if (aircraft == NULL || !fly_by_program(apron, aircraft))
		return false;
	apron_invite_trouble(apron, aircraft->flight.to, 100);
	return true;
}

/* With this chance, the go-around names a window at the port. */
static void send_go_around(struct apron *apron, struct apron_aircraft *aircraft,
	struct apron_port *port, unsigned percent)
{
	const struct apron_booking *landing =
		ledger_find(apron, &aircraft->flight.landing);
	time_ms start = apron_later(apron, 10, 40);

	aircraft->troubled_at = apron->now;
	if (landing != NULL)
		plan_go_around(apron, aircraft, landing,
			apron_chance(apron, percent)
				? apron_any_pad(apron, port)
				: NULL,
			start, start + 3 * MINUTE_MS);
}

/* The company's office moves a landing, and its pilot's emergency may cross
 * that. Or a plain program flies the aircraft, and learns nothing of it. */
static bool move_from_office(struct apron *apron, struct apron_pad *pad)
{
	struct apron_aircraft *aircraft = find_flying(apron, pad);

	if (aircraft == NULL || aircraft->target != NULL)
		return false;
	send_go_around(apron, aircraft, pad->port, 70);
	if (apron_chance(apron, 20))
		flyer_declare(apron, aircraft, NULL);
	else
		(void)fly_by_program(apron, aircraft);
	return true;
}

static bool go_around(struct apron *apron, struct apron_pad *pad)
{
	struct apron_aircraft *aircraft = find_flying(apron, pad);

	if (aircraft == NULL || aircraft->phase == PHASE_CRUISING)
		return false;

	struct apron_pad *target = aircraft->target;
	if (!flyer_break_off(apron, aircraft))
		return false;

	/* A device does not take one aircraft's go-around for another's. */
	const struct apron_aircraft *ordered =
		target != NULL ? apron_ordered(apron, target) : NULL;
	if (target != NULL && target->port->sees_flights &&
		(ordered == NULL || ordered == aircraft)) {
		target->device->broken_off++;
		target->owed_until[aircraft->index] = 0;
		/* An emergency keeps its clearance for another approach. */
		if (!aircraft->is_in_emergency &&
			apron->now < target->bases[aircraft->index][true]
					     .cleared_until)
			target->broken_off_at = apron->now;
		station_on_pads(&target->port->station, apron->now);
	}

	aircraft->fixed_until = 0;
	aircraft->ask_at = aircraft->resumes_at = apron_later(apron, 8, 40);
	send_go_around(apron, aircraft, pad->port, 30);
	return true;
}

static bool declare(struct apron *apron, struct apron_pad *pad)
{
	struct apron_aircraft *aircraft = find_flying(apron, pad);

	if (aircraft == NULL)
		return false;
	flyer_declare(apron, aircraft, apron_chance(apron, 50) ? pad : NULL);
	return true;
}

/* An emergency wants a pad that has an order for another aircraft. */
static bool crowd(struct apron *apron, struct apron_pad *pad)
{
	const struct apron_aircraft *ordered = apron_ordered(apron, pad);

	for (size_t i = 0; ordered != NULL && i < APRON_AIRCRAFT; i++) {
		struct apron_aircraft *aircraft = &apron->aircraft[i];

		if (aircraft == ordered || !apron_is_in_air(aircraft))
			continue;
		flyer_declare(apron, aircraft, pad);
		apron_invite_trouble(apron, pad, 100);
		return true;
	}
	return false;
}

static bool move_emergency(struct apron *apron, struct apron_pad *pad)
{
	struct apron_aircraft *aircraft = find_flying(apron, pad);

	if (aircraft == NULL)
		return false;
	aircraft->emergency_moves = (unsigned)apron_draw(apron, 1, 4);
	flyer_declare(apron, aircraft, pad);
	if (aircraft->target == NULL)
		aircraft->next_at = aircraft->declare_at;
	return true;
}

/* The pilot sees smoke after the clearance, and switches the aircraft off. The
 * desk's button also aborts. Nobody thinks of the flight's landing. */
static bool declare_on_ground(struct apron *apron, struct apron_pad *pad)
{
	struct apron_aircraft *aircraft = find_leaving(pad);

	if (aircraft == NULL || apron_ordered(apron, pad) != aircraft ||
		!flyer_break_off(apron, aircraft))
		return false;
	story_add(apron, pad, aircraft, "the pilot switches %s off",
		aircraft->name);
	aircraft->has_given_up = true;
	aircraft->tidy_at = apron->now + EMERGENCY_MS;
	flyer_declare(apron, aircraft,
		apron_chance(apron, 30) ? apron_any_pad(apron, NULL) : NULL);
	send_abort(apron, aircraft);
	return true;
}

static bool end_wrong_flight(struct apron *apron, struct apron_pad *pad)
{
	struct apron_aircraft *aircraft = find_flying(apron, pad);

	if (aircraft == NULL)
		return false;
	plan_end_flight(apron, aircraft, &aircraft->flight.landing);
	return true;
}

static bool land_by_hand(struct apron *apron, struct apron_pad *pad)
{
	struct apron_aircraft *aircraft = find_flying(apron, pad);

	if (aircraft == NULL || aircraft->phase != PHASE_WAITING ||
		pad->device->is_occupied)
		return false;
	flyer_descend(apron, aircraft, pad, true);
	return true;
}

/* The aircraft has a later flight, for which its pilot has not asked yet. */
static bool test_hover(struct apron *apron, struct apron_pad *pad)
{
	struct apron_aircraft *aircraft = pad->aircraft;

	if (aircraft == NULL ||
		apron->now < pad->device->changed_at + 2 * STATION_SETTLE_MS ||
		(aircraft->phase == PHASE_IDLE
				? aircraft->next.kind == FLIGHT_NONE
				: aircraft->phase != PHASE_READY ||
					  aircraft->ask_at != 0))
		return false;
	flyer_test_hover(apron, aircraft);
	return true;
}

static bool leave_unasked(struct apron *apron, struct apron_pad *pad)
{
	struct apron_aircraft *aircraft = find_leaving(pad);

	if (aircraft == NULL || aircraft->phase != PHASE_READY ||
		aircraft->flight.kind != FLIGHT_PAIR ||
		apron->now < pad->device->changed_at + 2 * STATION_SETTLE_MS)
		return false;
	flyer_leave_unasked(apron, aircraft);
	return true;
}

static bool linger(struct apron *apron, struct apron_pad *pad)
{
	if (pad->aircraft == NULL || pad->aircraft->phase != PHASE_IDLE)
		return false;
	story_add(apron, pad, pad->aircraft, "the crew of %s takes a break",
		pad->aircraft->name);
	pad->aircraft->stays_until = apron_later(apron, 120, 400);
	return true;
}

/* A crew books its next leg only after the landing, and may get a window behind
 * another aircraft's landing. */
static bool stay_for_leg(struct apron *apron, struct apron_pad *pad)
{
	struct apron_aircraft *aircraft = pad->aircraft;

	if (aircraft == NULL || aircraft->phase != PHASE_IDLE ||
		aircraft->next.kind != FLIGHT_NONE)
		return false;

	const struct apron_booking *stay =
		ledger_find(apron, &aircraft->flight.landing);
	if (stay == NULL || stay->pad != pad ||
		stay->state != RESERVATION_OCCUPIED)
		return false;
	aircraft->next_at = apron_later(apron, 2, 3);
	return plan_book(apron, &aircraft->next, aircraft, stay);
}

/* A third port reports that an aircraft in the air has landed there. */
static bool report_falsely(struct apron *apron, struct apron_pad *pad)
{
	const struct apron_aircraft *aircraft = find_flying(apron, pad);
	const struct apron_pad *third = apron_any_pad(apron, NULL);

	if (aircraft == NULL || third->port == pad->port ||
		third->port == aircraft->flight.from->port)
		return false;

	struct op_landed op = {port_name(third), pad_name(third),
		.aircraft = view_text(aircraft->name), .identified = 1,
		.time = (uint64_t)apron->now};
	LEDGER_SEND(apron, ledger_by_staff(apron, third->port), OP_LANDED,
		op_landed, &op);
	return true;
}

/* ---- machines ---- */

static double seconds_until(const struct apron *apron, time_ms time)
{
	return (double)(time - apron->now) / SECOND_MS;
}

static bool fail_sensor(struct apron *apron, struct apron_pad *pad)
{
	time_ms *until = &pad->device->blind_until;

	*until = latest(*until, apron_some_time_later(apron));
	story_add(apron, pad, NULL, "the sensor fails for %.0f s",
		seconds_until(apron, *until));
	station_on_pads(&pad->port->station, apron->now);
	return true;
}

static bool refuse(struct apron *apron, struct apron_pad *pad)
{
	time_ms *until = &pad->device->refuses_until;

	*until = latest(*until, apron_some_time_later(apron));
	story_add(apron, pad, NULL, "the device refuses for %.0f s",
		seconds_until(apron, *until));
	station_on_pads(&pad->port->station, apron->now);
	return true;
}

static bool step_clock(struct apron *apron, struct apron_pad *pad)
{
	static const time_ms steps[] = {2000, 4000, 20000, 180000, 3600000};
	struct station *station = &pad->port->station;

	station->skew = steps[apron_draw(apron, 0, 4)] *
			(apron_chance(apron, 50) ? 1 : -1);
	story_add_port(apron, pad->port,
		"the controller's clock steps to %+d s",
		(int)(station->skew / SECOND_MS));
	return disturb_port(apron, pad->port, STATION_SKEWED, "it stays wrong");
}

/* The clock is ahead for a moment, just when the interlock must hold back an
 * emergency. */
static bool crowd_and_jump(struct apron *apron, struct apron_pad *pad)
{
	struct station *station = &pad->port->station;

	if (apron->now < station->until[STATION_SKEWED] || !crowd(apron, pad))
		return false;
	station->skew = 3 * MINUTE_MS;
	station_disturb(
		station, STATION_SKEWED, apron->now, apron_later(apron, 1, 4));
	story_add_port(apron, pad->port,
		"the controller's clock is 180 s ahead for a moment");
	return true;
}

static bool restart(struct apron *apron, struct apron_pad *pad)
{
	disturb_port(apron, pad->port, STATION_OFF, "the controller is off");
	return true;
}

void trouble_wipe(struct apron *apron, struct apron_port *port, time_ms until)
{
	station_disturb(&port->station, STATION_OFF, apron->now, until);
	station_wipe(&port->station);
	story_add_port(apron, port,
		"the controller gets an empty disk, and is off for %.0f s",
		seconds_until(apron, port->station.until[STATION_OFF]));
	staff_on_wipe(apron, port);
	rules_on_wipe(apron, port);
}

static bool replace_disk(struct apron *apron, struct apron_pad *pad)
{
	trouble_wipe(apron, pad->port, apron_some_time_later(apron));
	return true;
}

/* The disk is lost right after one of the controller's next steps, such as
 * between a measurement and its report. Steps are dense where much happens. */
static bool lose_disk(struct apron *apron, struct apron_pad *pad)
{
	pad->port->wipe_in = (unsigned)apron_draw(apron, 1, 60);
	return true;
}

/* The port of departure dies for minutes, before it can report the take-off. */
static bool die_at_take_off(struct apron *apron, struct apron_pad *pad)
{
	if (pad->mover == NULL || pad->mover->phase != PHASE_STARTING)
		return false;

	time_ms until = apron_later(apron, 150, 360);
	if (apron_chance(apron, 50)) {
		trouble_wipe(apron, pad->port, until);
		return true;
	}
	station_disturb(&pad->port->station, STATION_OFF, apron->now, until);
	story_add_port(apron, pad->port, "the controller is off for %.0f s",
		seconds_until(apron, until));
	rules_on_disturbance(apron, pad->port);
	return true;
}

static bool boot_with_wrong_clock(struct apron *apron, struct apron_pad *pad)
{
	struct station *station = &pad->port->station;

	station_disturb(
		station, STATION_OFF, apron->now, apron_later(apron, 1, 10));
	story_add_port(apron, pad->port, "the controller restarts in %.0f s",
		seconds_until(apron, station->until[STATION_OFF]));
	return step_clock(apron, pad);
}

/* True if both computers have been able to see each other for a while. */
static bool is_settled(const struct apron *apron, const struct apron_port *port)
{
	const time_ms *until = port->station.until;

	return apron->now >
	       latest(rules_healthy_since(apron, port),
		       latest(until[STATION_DEAD], until[STATION_PARTED])) +
		       LEASE_MS;
}

static bool strike_computer(struct apron *apron, struct apron_pad *pad)
{
	if (!pad->port->station.has_standby || !is_settled(apron, pad->port))
		return false;
	if (apron_chance(apron, 60))
		disturb_port(apron, pad->port, STATION_DEAD,
			"the computer in service is dead");
	else
		disturb_port(apron, pad->port, STATION_PARTED,
			"the computer in service has no link");
	rules_on_strike(apron, pad->port);
	return true;
}

/* A controller that has reached too few voters has a quorum's lease again only
 * after its next heartbeat. Until then, a spare may count as its replacement.
 */
static bool start_spare(struct apron *apron, struct apron_pad *pad)
{
	const struct station *station = &pad->port->station;

	if (station->has_standby || !is_settled(apron, pad->port) ||
		apron->now < station->until[STATION_NARROWED] + LEASE_MS)
		return false;
	station_disturb(&pad->port->station, STATION_SPARE, apron->now,
		apron_later(apron, 30, 600));
	story_add_port(apron, pad->port,
		"a spare controller is switched on in the workshop");
	return true;
}

static bool press_without_link(struct apron *apron, struct apron_pad *pad)
{
	return staff_press_button(apron, pad) && disturb_cut_link(apron, pad);
}

/* A port makes its rule about storms when the first one comes. */
static bool storm(struct apron *apron, struct apron_pad *pad)
{
	if (!pad->port->station.has_weather)
		return false;
	set_rule(apron, pad);
	return disturb_port(
		apron, pad->port, STATION_STORM, "there is a storm");
}

static bool stall(struct apron *apron, struct apron_pad *pad)
{
	bool has_leader = apron_chance(apron, 60);

	(void)pad;
	if (apron->now < apron->stalled_until + MINUTE_MS)
		return false;
	ledger_stall(
		apron, apron_some_time_later(apron), apron_chance(apron, 60));
	if (!has_leader)
		apron->archive->leaderless_until = apron->stalled_until;
	story_add(apron, NULL, NULL, "no block becomes final for %.0f s%s%s",
		seconds_until(apron, apron->stalled_until),
		apron->orders_in_stall ? "; blocks are still made" : "",
		has_leader ? "" : "; no majority answers");
	for (size_t i = 0; i < APRON_PORTS; i++)
		rules_on_disturbance(apron, &apron->ports[i]);
	return true;
}

/* ---- choosing troubles ---- */

static const struct {
	bool (*happen)(struct apron *apron, struct apron_pad *pad);
	unsigned percent; /* its chance when it is drawn */
	bool suits_missions;
} troubles[] = {
	{land_by_hand, 60}, /* the first, for land_early in flyer.c */
	{staff_close, 60, true},
	{staff_plan_closure, 15, true},
	{staff_close_twice, 15, true},
	{staff_stop, 40, true},
	{staff_stop_together, 25, true},
	{staff_return, 100, true},
	{staff_send_around, 100, true},
	{staff_sign_anything, 100, true},
	{staff_press_button, 25},
	{press_without_link, 15},
	{suspend, 25, true},
	{leave_crate, 50},
	{add_pad, 15},
	{regroup_or_replace_key, 60},
	{abort_take_off, 100},
	{race_abort, 100},
	{ask_and_leave, 60},
	{go_around, 100},
	{move_from_office, 50},
	{fly_fixed_route, 50},
	{declare, 100},
	{move_emergency, 40},
	{declare_on_ground, 80},
	{end_wrong_flight, 25},
	{report_falsely, 100},
	{fail_sensor, 40},
	{refuse, 40},
	{step_clock, 35},
	{restart, 50, true},
	{replace_disk, 20},
	{lose_disk, 40},
	{die_at_take_off, 60},
	{pass_by, 100},
	{test_hover, 100},
	{leave_unasked, 60},
	{phantom_invent, 20},
	{boot_with_wrong_clock, 15},
	{disturb_cut_link, 50, true},
	{disturb_spoil_link, 40, true},
	{disturb_delay_evaluator, 40, true},
	{disturb_lie, 100, true},
	{stall, 25, true},
	{deny_aircraft, 100},
	{crowd, 40},
	{crowd_and_jump, 100},
	{linger, 100},
	{stay_for_leg, 100},
	{disturb_restart_nodes, 40, true},
	{disturb_cheat, 40, true},
	{storm, 100},
	{disturb_move_evaluators, 20},
	{disturb_isolate_voter, 40, true},
	{disturb_narrow_link, 40, true},
	{disturb_slow_link, 40, true},
	{start_spare, 30},
	/* Few ports have a standby, so this is drawn more often. */
	{strike_computer, 100},
	{strike_computer, 100},
	{strike_computer, 100},
};
enum { TROUBLES = sizeof(troubles) / sizeof(troubles[0]) };
_Static_assert(TROUBLES <= 64, "struct apron has a bit for each");

void trouble_start(struct apron *apron)
{
	unsigned percent = (unsigned)apron_draw(apron, 20, 90);

	apron->is_quiet = apron->seed % QUIET_EVERY == 0;
	for (size_t i = 0; i < TROUBLES && !apron->is_quiet; i++) {
		if (troubles[i].suits_missions || !apron->options->has_missions)
			apron->troubles |=
				(uint64_t)apron_chance(apron, percent) << i;
	}
	apron->has_late_mail = !apron->is_quiet && apron_chance(apron, 60);
	apron->trouble_every = apron_draw(apron, 2, 10) * MINUTE_MS;
	if (apron->options->rough)
		apron->trouble_every /= ROUGH_FACTOR;
	apron->trouble_at = apron->now + apron->trouble_every;
	apron->staff_at = apron->now;
}

void trouble_step(struct apron *apron)
{
	struct apron_pad *pad = apron->trouble_pad != NULL
					? apron->trouble_pad
					: apron_any_pad(apron, NULL);

	apron->trouble_pad = NULL;
	apron->trouble_at =
		apron->now + apron_draw(apron, 1, 2 * apron->trouble_every);
	for (size_t tries = 0; tries < TROUBLES; tries++) {
		time_ms i = apron_draw(apron, 0, TROUBLES - 1);

		if ((apron->troubles >> i & 1) == 0 ||
			!apron_chance(apron, troubles[i].percent) ||
			!troubles[i].happen(apron, pad))
			continue;
		apron->tally.troubles++;
		apron_invite_trouble(
			apron, pad, 35); /* they seldom come alone */
		return;
	}
}
