/* tests/unit/extras/fly/pilot/pilot_ports.c -- the pilot reads the pads'
 * positions from the ledger, which changes, through an evaluator, which may
 * lie. */
/* test: short sanitized */
#include "pilot_fixture.h"

/* The time within which a pilot reads the port of a used pad again. */
enum { SEEN_MS = 11 * SECOND };

#define BOOKINGS SENT(RESERVE)
#define LANDING_PERMIT host.permits.until[0][LEG_LANDING]

static struct position north_of(size_t pad, int metres)
{
	return (struct position){pads[pad].position.latitude + 90 * metres,
		pads[pad].position.longitude};
}

static void place(struct perch_ports *ports, size_t port, struct position at)
{
	struct perch_pad *pad = ports->ports[port].pads;

	pad->position_count = position_is_valid(at);
	pad->position->latitude = at.latitude / 1e7;
	pad->position->longitude = at.longitude / 1e7;
}

static void set_pad(size_t port, struct position at)
{
	place(&true_ports, port, at);
	listed_ports = true_ports;
	ledger.height++;
}

static void set_up_ports(void)
{
	static struct site room[2 * PAD_COUNT];

	set_up_unbooked();
	settings.sites = (struct sites){room, .room = 2 * PAD_COUNT,
		.fields = {field}, .field_count = 1};
	memset(&true_ports, 0, sizeof(true_ports));
	true_ports.ports_count = true_ports.locations_count = PAD_COUNT;

	for (size_t i = 0; i < PAD_COUNT; i++) {
		struct perch_port *port = &true_ports.ports[i];
		struct perch_location *location = &true_ports.locations[i];

		memcpy(port->name, pads[i].port, sizeof(port->name));
		port->pads_count = 1;
		port->pads->name[0] = 'A';
		memcpy(location->port, port->name, sizeof(port->name));
		location->latitude = pads[i].position.latitude / 1e7;
		location->longitude = pads[i].position.longitude / 1e7;
		set_pad(i, pads[i].position);
	}
}

AROUND_EACH(set_up_ports, stop_pilot);

static void fly_to_kansai(void)
{
	book(HANEDA, KANSAI, 0);
	leave();
	run_to(MINUTE);
}

TEST(a_mission_waits_for_its_pads_position)
{
	set_pad(KANSAI, (struct position){0});
	run_for(MINUTE);
	assert_screen("NOT cleared: kansai/A has no position");
	assert_screen("set-pad");
	assert_int_equal(BOOKINGS.count, 0);
	assert_int_equal(LANDING_PERMIT, 0);

	set_pad(KANSAI, pads[KANSAI].position);
	run_for(SEEN_MS);
	assert_string_equal(landing->port, "kansai");
}

/* The port has no location either, so nothing shows where its pad is. */
static void forget_place(size_t port)
{
	true_ports.locations[port].port[0] = '\0';
	set_pad(port, (struct position){0});
}

TEST(a_start_a_stop_or_a_landing_on_no_known_pad_is_refused)
{
	for (size_t port = HANEDA; port <= OSHIMA; port++) {
		set_up_ports();
		add_leg(KANSAI, OSHIMA);
		forget_place(port);
		run_for(MINUTE);
		assert_screen("is on no known pad");
		assert_screen(port == HANEDA ? "aircraft is" : "item");
		assert_int_equal(BOOKINGS.count, 0);
		assert_int_equal(times_shown("no clearance is needed"), 0);

		set_pad(port, pads[port].position);
		run_for(SEEN_MS);
		assert_int_equal(BOOKINGS.count, 1);
	}
}

TEST(a_pad_that_the_evaluator_leaves_out_is_no_field)
{
	listed_ports.ports_count = KANSAI;
	run_for(MINUTE);
	assert_screen("is on no known pad");
	assert_int_equal(LANDING_PERMIT, 0);
}

TEST(a_mission_in_the_air_is_held_before_an_undeclared_field)
{
	settings.sites.field_count = 0;
	lift_off();
	aircraft.mission.legs[0].to = field;
	aircraft.is_near = true;
	run_for(MINUTE);
	assert_screen("is on no known pad");
	assert_int_equal(LANDING_PERMIT, 0);
	assert_int_equal(times_shown("no clearance is needed"), 0);
}

TEST(a_new_mission_finds_a_new_port_and_new_buffers)
{
	listed_ports.ports_count = OSHIMA;
	aircraft.mission = (struct mission_plan){MISSION_EMPTY, 1};
	run_for(10 * SECOND);

	true_ports.ports[OSHIMA].after = 7 * MINUTE;
	listed_ports = true_ports;
	aircraft.mission = (struct mission_plan){MISSION_READY, 2};
	add_leg(HANEDA, OSHIMA);
	add_leg(OSHIMA, HANEDA);
	run_to_call(&BOOKINGS);
	assert_string_equal(landing->port, "oshima");
	assert_int_equal(ledger.all[2].start - landing->end, 7 * MINUTE);
}

TEST(nothing_is_a_field_before_the_list_is_read)
{
	CALLS(READ_PORTS).back_ms = NEVER;
	lift_off();
	run_for(MINUTE);
	assert_int_equal(LANDING_PERMIT, 0);
	assert_int_equal(times_shown("no answer from the ledger"), 1);
}

TEST(a_list_that_swaps_two_pads_books_no_wrong_one)
{
	place(&listed_ports, KANSAI, pads[OSHIMA].position);
	place(&listed_ports, OSHIMA, pads[KANSAI].position);
	CALLS(PROVE_PORT).back_ms = 2 * SECOND;
	run_for(MINUTE);
	assert_string_not_equal(landing->port, "oshima");
	assert_int_not_equal(LANDING_PERMIT, INT64_MAX);
}

TEST(a_clearance_counts_only_for_a_proved_position)
{
	CALLS(PROVE_PORT).refusal = "timeout";
	book(HANEDA, KANSAI, 0);
	lift_off();
	report_take_off();
	aircraft.is_near = true;
	run_to(MINUTE);
	clear(landing, 3 * MINUTE);
	run_for(10 * SECOND);
	assert_int_equal(LANDING_PERMIT, 0);

	CALLS(PROVE_PORT).refusal = NULL;
	run_for(5 * SECOND);
	assert_int_equal(LANDING_PERMIT, landing->until);
}

static void approach_kansai(void)
{
	fly_to_kansai();
	aircraft.is_near = true;
	run_for(SEEN_MS);
}

static void replay_kansai(void)
{
	static struct perch_proof old;

	old = *prove_port("kansai");
	host.replayed = &old;
}

TEST(a_proof_from_before_a_clearance_hides_no_move_of_its_pad)
{
	for (int is_silent = 0; is_silent < 2; is_silent++) {
		set_up_ports();
		approach_kansai();
		replay_kansai();
		CALLS(PROVE_PORT).back_ms = is_silent ? NEVER : 0;
		place(&true_ports, KANSAI, north_of(KANSAI, 60));
		clear(landing, 3 * MINUTE);
		run_for(30 * SECOND);
		assert_int_equal(LANDING_PERMIT, 0);
		assert_int_equal(times_shown("CLEARED to land"), 0);
	}
}

TEST(an_older_proof_does_not_move_a_pad_back)
{
	fly_to_kansai();
	replay_kansai();
	const struct perch_proof *old = host.replayed;

	host.replayed = NULL;
	set_pad(KANSAI, north_of(KANSAI, 60));
	run_for(SEEN_MS);
	host.replayed = old;
	size_t calls = CALLS(PROVE_PORT).count;
	run_for(30 * SECOND);
	assert_int_equal(settings.sites.all[KANSAI].position.latitude,
		north_of(KANSAI, 60).latitude);
	assert_in_range(CALLS(PROVE_PORT).count - calls, 1, 60);
}

TEST(an_older_proof_does_not_count_on_the_ground_either)
{
	book(HANEDA, KANSAI, 10 * MINUTE);
	run_for(SEEN_MS);
	replay_kansai();
	const struct perch_proof *old = host.replayed;

	host.replayed = NULL;
	set_pad(KANSAI, north_of(KANSAI, 60));
	run_for(SEEN_MS);
	host.replayed = old;
	run_for(2 * MINUTE);
	assert_int_equal(settings.sites.all[KANSAI].position.latitude,
		north_of(KANSAI, 60).latitude);
}

TEST(on_the_ground_the_proofs_of_a_restored_ledger_count)
{
	ledger.height += 1000;
	book(HANEDA, KANSAI, 10 * MINUTE);
	run_for(SEEN_MS);
	settings.sites.all[OSHIMA].proved_height = ledger.height;
	ledger.height -= 1000;
	ledger.restored_at = ledger.time = began + now;
	set_pad(KANSAI, north_of(KANSAI, 60));
	run_for(2 * MINUTE);
	assert_int_equal(settings.sites.all[OSHIMA].proved_height, 0);
	assert_int_equal(settings.sites.all[KANSAI].position.latitude,
		north_of(KANSAI, 60).latitude);
}

TEST(a_restored_ledger_clears_below_the_height_of_an_earlier_flight)
{
	struct perch_reservation *next = &ledger.all[2];

	settings.flies_again = true;
	ledger.height += 1000;
	approach_kansai();
	clear(landing, MINUTE);
	run_for(SEEN_MS);
	touch_down(pads[KANSAI].position);
	report_landing();
	run_for(SEEN_MS);

	ledger.height -= 900;
	ledger.restored_at = ledger.time = began + now;
	for (size_t i = 0; i < ledger.change_count; i++)
		ledger.changes[i].height %= 1000;
	run_for(2 * MINUTE);
	aircraft.mission =
		(struct mission_plan){MISSION_READY, .generation = 2};
	add_leg(KANSAI, HANEDA);
	run_for(SEEN_MS);
	run_to(next->start - began + LIFT_OFF);
	clear(next, MINUTE);
	run_for(5 * SECOND);
	assert_int_equal(host.permits.until[0][LEG_TAKE_OFF], next->until);
}

TEST(a_clearance_and_its_port_are_proved_at_the_same_time)
{
	approach_kansai();
	CALLS(PROVE_PORT).back_ms = NEVER;
	run_to_call(&CALLS(PROVE_PORT));

	CALLS(PROVE_PORT).back_ms = CALLS(READ_PROOF).back_ms = 2 * SECOND;
	clear(landing, 3 * MINUTE);
	run_for(3 * SECOND);
	assert_int_equal(CALLS(PROVE_PORT).last, CALLS(READ_PROOF).last);
	assert_int_equal(LANDING_PERMIT, landing->until);
}

TEST(a_cleared_landing_needs_no_further_proof_of_its_port)
{
	approach_kansai();
	clear(landing, 3 * MINUTE);
	run_for(SECOND);
	time_ms until = landing->until;

	CALLS(PROVE_PORT).refusal = "timeout";
	run_for(30 * SECOND);
	assert_int_equal(LANDING_PERMIT, until);

	/* Only the time that a renewal adds waits for one. */
	clear(landing, 3 * MINUTE);
	run_for(5 * SECOND);
	assert_int_equal(LANDING_PERMIT, until);
	CALLS(PROVE_PORT).refusal = NULL;
	run_for(5 * SECOND);
	assert_true(landing->until > until);
	assert_int_equal(LANDING_PERMIT, landing->until);
}

TEST(a_mission_between_fields_reads_the_list_seldom)
{
	aircraft.position = aircraft.mission.legs[0].from =
		aircraft.mission.legs[0].to = field;
	run_for(10 * SECOND);
	size_t calls = CALLS(READ_PORTS).count;

	run_for(2 * MINUTE);
	assert_int_equal(CALLS(READ_PORTS).count, calls);
}

TEST(a_corrected_position_is_a_field_again_for_the_next_mission)
{
	set_pad(OSHIMA, field);
	run_for(5 * SECOND);
	set_pad(OSHIMA, pads[OSHIMA].position);
	aircraft.mission.generation++;
	run_for(5 * SECOND);

	aircraft.mission.generation++;
	aircraft.mission.legs[0].to = field;
	run_for(5 * SECOND);
	assert_int_equal(LANDING_PERMIT, INT64_MAX);
}

TEST(a_start_beside_a_pad_is_the_fault_of_no_item)
{
	aircraft.position = north_of(HANEDA, 25);
	run_for(5 * SECOND);
	assert_screen("aircraft is beside haneda/A");
}

TEST(no_jump_makes_a_field_of_the_pad_under_an_aircraft)
{
	settings.sites.fields[0] = north_of(HANEDA, 60);
	book(HANEDA, KANSAI, 10 * MINUTE);
	run_for(5 * SECOND);
	aircraft.position = north_of(HANEDA, 60);
	run_for(MINUTE);
	assert_screen("position is off haneda/A");
	assert_int_equal(take_off->state, PERCH_CONFIRMED);
	assert_int_equal(host.permits.until[0][LEG_TAKE_OFF], 0);

	/* People have carried it there. */
	aircraft.restarts++;
	run_for(MINUTE);
	assert_int_not_equal(times_shown("no clearance is needed"), 0);
}

/* "Aa" and "BB" have the same hash. */
TEST(two_ports_in_one_bucket_keep_their_own_pads)
{
	snprintf(true_ports.ports[KANSAI].name, 3, "Aa");
	snprintf(true_ports.ports[OSHIMA].name, 3, "BB");
	listed_ports = true_ports;
	run_for(SEEN_MS);
	for (size_t i = 0; i < PAD_COUNT; i++)
		assert_true(position_equals(
			settings.sites.all[i].position, pads[i].position));
}

TEST(the_former_place_of_a_pad_is_no_field_before_the_take_off)
{
	book(HANEDA, KANSAI, 0);
	run_for(5 * SECOND);
	set_pad(KANSAI, north_of(KANSAI, 60));
	run_for(SEEN_MS);
	assert_int_equal(times_shown("kansai/A has moved by 60 m"), 1);

	set_pad(KANSAI, north_of(KANSAI, 900));
	clear(take_off, MINUTE);
	run_for(SEEN_MS);
	assert_screen("is on no known pad");
	assert_int_equal(
		host.permits.until[0][LEG_TAKE_OFF] + LANDING_PERMIT, 0);
}

TEST(a_pad_that_moves_or_loses_its_position_in_flight_is_no_field)
{
	for (int i = 0; i < 4; i++) {
		bool is_removed = i % 2, restarts = i / 2;

		set_up_ports();
		fly_to_kansai();
		if (restarts)
			stop_pilot();
		set_pad(KANSAI, is_removed ? (struct position){0}
					   : north_of(KANSAI, 60));
		run_for(SEEN_MS);
		assert_screen(is_removed ? "kansai/A has no position"
					 : "is on no known pad");

		aircraft.is_near = true;
		clear(landing, 3 * MINUTE);
		run_for(SEEN_MS);
		assert_int_equal(LANDING_PERMIT, 0);
	}
}

TEST(a_small_correction_in_flight_changes_nothing)
{
	fly_to_kansai();
	set_pad(KANSAI, north_of(KANSAI, 2));
	aircraft.is_near = true;
	run_for(SEEN_MS);
	clear(landing, 3 * MINUTE);
	run_for(SECOND);
	assert_int_equal(LANDING_PERMIT, landing->until);
}

TEST(a_declared_field_needs_no_clearance)
{
	fly_to_kansai();
	aircraft.mission.generation++;
	aircraft.mission.legs[0].to = field;
	run_for(SECOND);
	assert_int_equal(LANDING_PERMIT, INT64_MAX);
}

TEST(the_crew_is_warned_once_of_a_wrong_elevation)
{
	true_ports.ports[HANEDA].pads->position->elevation = 5;
	aircraft.home_m = 29;
	run_for(10 * SECOND);
	assert_int_equal(times_shown("above the sea"), 0);

	aircraft.home_m = 41;
	run_for(MINUTE);
	assert_int_equal(times_shown("haneda/A is 5 m above the sea, but the "
				     "aircraft says 41 m"),
		1);
}
