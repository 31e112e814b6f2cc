/* tests/unit/plan/plan_uncleared.c -- why a flight has no clearance.
 *
 * JA1 waits for pad A of a port whose pads A and B form one group.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include <stdio.h>

#include "contract/refusal.h"
#include "plan/landing_pad.h"
#include "plan/locked.h"
#include "plan/uncleared.h"

enum { NOW = 1000000 };

static struct perch_port port, far_port;
static struct perch_reservation flight, other;
static struct uncleared_question question;
static struct perch_pad *const pad = &port.pads[0];

static void set_up(void)
{
	far_port = port = (struct perch_port){.pads_count = 3,
		.pads = {{"A", "G", true}, {"B", "G", true}, {"C", "H", true}}};
	flight = (struct perch_reservation){{{1}}, "p", "A", NOW - 100,
		NOW + 100, .aircraft = "JA1", .state = PERCH_CONFIRMED,
		.movement = PERCH_ARRIVAL, .asked = NOW - 50,
		.flags = PERCH_AIRBORNE};
	other = flight;
	question = (struct uncleared_question){&flight, NOW, &port};
}

AROUND_EACH(set_up, NULL);

static void wait_for_take_off(void)
{
	flight.movement = PERCH_DEPARTURE;
	flight.flags = other.flags = 0;
	question.other = &other;
	question.other_port = &far_port;
}

static const char *why(void)
{
	return uncleared_name(uncleared_why(&question).cause);
}

static unsigned refusal(void)
{
	struct uncleared_reason reason = uncleared_why(&question);

	return uncleared_refusal(&reason);
}

static void lock(struct perch_pad *at, const char *aircraft)
{
	at->lock_count = 1;
	*at->lock =
		(struct perch_lock){.movement = PERCH_ARRIVAL, .until = NOW};
	snprintf(
		at->lock->aircraft, sizeof(at->lock->aircraft), "%s", aircraft);
}

TEST(each_cause_hides_the_later_ones)
{
	struct perch_reservation parked = {.pad = "A", .state = PERCH_OVERSTAY};

	assert_string_equal(why(), "none");
	question.refusal = &(struct perch_outcome){REFUSAL_PORT_RULE};
	assert_int_equal(refusal(), REFUSAL_PORT_RULE);
	lock(&port.pads[1], "JA2");
	assert_string_equal(why(), "locked");
	assert_ptr_equal(uncleared_why(&question).pad, &port.pads[1]);
	port.pads[1].lock->until = NOW - LOCKED_REPORT_MS;
	assert_string_equal(why(), "lock_overdue");
	question.readiness = PERCH_PORT_SILENT;
	assert_string_equal(why(), "unready");

	question.reservations = &parked;
	question.count = 1;
	assert_ptr_equal(uncleared_why(&question).occupant, &parked);
	pad->blocked = true;
	assert_string_equal(why(), "blocked");
	pad->unusable_until = NOW + 1;
	assert_string_equal(why(), "unusable");
	pad->standing_count = pad->standing->by_person = true;
	assert_string_equal(why(), "standing");
	pad->open = false;
	assert_string_equal(why(), "closed");
	pad->stops_count = 1;
	assert_int_equal(refusal(), REFUSAL_PAD_STOPPED);

	flight.start = NOW + 1;
	assert_string_equal(why(), "not_free");
	assert_int_equal(
		uncleared_obstacle(&question).cause, UNCLEARED_STOPPED);
	flight.flags = 0;
	assert_string_equal(why(), "early");
	question.other = &other;
	assert_string_equal(why(), "not_left");
}

TEST(an_emergency_ignores_a_fault_and_may_insist)
{
	pad->unusable_until = NOW + 1;
	flight.flags |= PERCH_EMERGENCY;
	assert_string_equal(why(), "none");

	pad->closures_count = 1;
	*pad->closures = (struct perch_closure){
		.from = flight.asked - 1, .until = NOW + 1};
	assert_ptr_equal(uncleared_why(&question).closure, pad->closures);
	flight.flags |= PERCH_INSISTS;
	assert_string_equal(why(), "none");
	pad->closures->from = flight.asked;
	assert_string_equal(why(), "closed");
}

TEST(only_a_planned_closure_waits_for_the_readers_clock)
{
	pad->closures_count = 1;
	*pad->closures =
		(struct perch_closure){.from = NOW + 1, .until = NOW + 9};
	assert_string_equal(why(), "closed");
	pad->closures->planned = true;
	assert_string_equal(why(), "none");
}

TEST(an_aircraft_on_a_pad_prevents_no_take_off)
{
	wait_for_take_off();
	pad->blocked = true;
	pad->standing_count = pad->standing->by_person = true;
	far_port.pads[0].standing_count = 1;
	far_port.pads[0].standing->by_person = true;
	assert_string_equal(why(), "none");
}

TEST(a_closure_that_ends_before_the_landing_prevents_no_take_off)
{
	wait_for_take_off();
	far_port.pads[0].closures_count = 1;
	far_port.pads[0].closures->until = NOW + 50;
	assert_string_equal(why(), "closed");
	other.start = NOW + 50;
	assert_string_equal(why(), "none");
}

TEST(a_take_off_waits_for_its_destination)
{
	wait_for_take_off();
	question.destination =
		&(struct perch_port_verdict){PERCH_PORT_DISK, true};
	assert_int_equal(uncleared_why(&question).readiness, PERCH_PORT_DISK);

	far_port.pads[0].stops_count = 1;
	assert_string_equal(why(), "stopped");
	assert_ptr_equal(uncleared_why(&question).port, &far_port);
	assert_int_equal(refusal(), REFUSAL_DESTINATION);
	assert_int_equal(uncleared_pad(&question).cause, UNCLEARED_NONE);

	flight.flags = PERCH_STRANDED;
	assert_string_equal(why(), "stranded");
}

TEST(a_flight_renews_its_lock_although_its_operator_has_a_new_key)
{
	lock(pad, "JA1");
	pad->lock->operator_key.bytes[0] = 7;
	assert_string_equal(why(), "locked");
	pad->lock->reservation = flight.id;
	assert_string_equal(why(), "none");
}

TEST(a_company_has_one_group_for_unseen_emergencies)
{
	lock(&port.pads[2], "JA2");
	port.pads[2].lock->unseen = true;
	assert_string_equal(why(), "none");
	flight.flags |= PERCH_EMERGENCY;
	assert_string_equal(why(), "unseen_emergency");
}

TEST(the_record_shows_that_a_refusal_for_a_lock_is_outdated)
{
	question.refusal = &(struct perch_outcome){REFUSAL_LOCKED};
	assert_string_equal(why(), "none");
	question.port = NULL;
	assert_string_equal(why(), "refused");
	assert_false(uncleared_is_answer(REFUSAL_NOT_CONTROLLER));
}

TEST(an_emergency_is_a_request_until_its_aircraft_has_landed)
{
	assert_true(uncleared_is_asking(&flight));
	flight.state = PERCH_CONTINGENT;
	assert_false(uncleared_is_asking(&flight));
	flight.flags |= PERCH_EMERGENCY;
	assert_true(uncleared_is_asking(&flight));
	flight.flags |= PERCH_ON_PAD;
	assert_false(uncleared_is_asking(&flight));
}

static const char *why_lost(void)
{
	return uncleared_name(landing_pad_trouble(&question).cause);
}

TEST(a_landing_needs_its_pad_when_it_is_due)
{
	pad->standing_count = 1;
	pad->standing->by_person = true;
	assert_string_equal(why_lost(), "standing");

	flight.start = NOW + 50;
	pad->closures_count = 1;
	*pad->closures = (struct perch_closure){.until = flight.start};
	assert_string_equal(why_lost(), "none");

	pad->unusable_until = NOW + 1;
	assert_string_equal(why_lost(), "unusable");
	*pad->closures = (struct perch_closure){
		.planned = true, .from = NOW + 1, .until = flight.start + 1};
	assert_string_equal(why_lost(), "closed");
	assert_false(landing_pad_trouble(&question).is_at_destination);

	flight.flags |= PERCH_EMERGENCY | PERCH_INSISTS;
	flight.asked = NOW + 2;
	assert_string_equal(why_lost(), "none");
}
