/* tests/unit/wallet/trip_link.c -- `fly --mavlink` with a slow or silent
 * evaluator.
 *
 * The linker replaces the clock and the wallet's requests, so no test waits.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include "wallet/trip/trip.h"

enum { NOW = 1000000, TIMEOUT_MS = 30000, DRY_RUNS_MAX = 8, MAX_PRICE = 1000 };

static struct site site = {"kansai", "A", "", {355494000, 1397798000}, true};
static struct trip trip;
static struct perch_reservation *const landing =
	&trip.flight.legs[LEG_LANDING].reservation;

static struct fake_link {
	time_ms now;
	time_ms dry_run_ms[DRY_RUNS_MAX], send_ms, price_ms, quote_ms;
	size_t dry_runs, sent, granted;
	size_t taken; /* so many dry runs find their window taken */
	bool is_silent;
	uint64_t price;              /* per reservation */
	time_ms stay_end;            /* not 0: the landing is occupied */
	struct perch_go_around move; /* the last one that was written */
	struct perch_timetable timetable;
} fake;

#define WRAP(type, name, ...)                                                  \
	type __wrap_##name(__VA_ARGS__);                                       \
	type __wrap_##name(__VA_ARGS__)

WRAP(int64_t, perch_now, void)
{
	return fake.now;
}

WRAP(struct quotes, quotes_read, const struct wallet *wallet)
{
	return (struct quotes){.has_max_price = true, .max_price = MAX_PRICE};
}

WRAP(bool, quote_request, struct wallet *wallet, const struct perch_tx *tx,
	size_t index, struct perch_outcome *out)
{
	fake.now += fake.quote_ms;
	return false;
}

WRAP(bool, stops_reservation, struct wallet *wallet, const struct perch_id *id,
	struct perch_reservation *out)
{
	fake.now += fake.price_ms;
	if (!fake.is_silent)
		*out = (struct perch_reservation){
			.state = fake.stay_end != 0 ? PERCH_OCCUPIED
						    : PERCH_CONFIRMED,
			.start = landing->start,
			.end = fake.stay_end,
			.terms_count = 1,
			.terms = {{.due = fake.price}}};
	return !fake.is_silent;
}

WRAP(enum perch_err, perch_timetable, struct perch *client, const char *port,
	int64_t from, uint64_t *request)
{
	*request = 1;
	return PERCH_OK;
}

WRAP(bool, wallet_wait, struct wallet *wallet, uint64_t request,
	struct perch_event *event)
{
	event->type = PERCH_EVENT_TIMETABLE;
	event->timetable = &fake.timetable;
	return true;
}

WRAP(enum perch_err, perch_tx_go_around, struct perch_tx *tx,
	const struct perch_go_around *move)
{
	fake.move = *move;
	tx->op_count++;
	return PERCH_OK;
}

WRAP(struct result, wallet_simulate, struct wallet *wallet, struct perch_tx *tx)
{
	static struct perch_tx_status status;

	assert_true(fake.dry_runs < DRY_RUNS_MAX);
	time_ms took = fake.dry_run_ms[fake.dry_runs++];
	fake.now += took;
	if (took == TIMEOUT_MS)
		return (struct result){.exit_code = EXIT_UNKNOWN};

	bool is_free = fake.dry_runs > fake.taken && fake.now < fake.move.start;
	status.ops[tx->op_count - 1].start = is_free ? fake.move.start : 0;
	return (struct result){.tx_status = &status};
}

WRAP(struct result, wallet_send, struct wallet *wallet, struct perch_tx *tx,
	uint64_t *request)
{
	fake.now += fake.send_ms;
	fake.sent++;
	if (fake.send_ms == TIMEOUT_MS)
		return (struct result){
			.exit_code = EXIT_UNKNOWN, .reason = "timeout"};
	if (tx->valid_until != 0 && fake.now > tx->valid_until)
		return (struct result){
			.exit_code = EXIT_REFUSED, .reason = "expired"};

	fake.granted++;
	return (struct result){.exit_code = EXIT_GRANTED};
}

WRAP(bool, wallet_check_evaluator, struct wallet *wallet)
{
	return true;
}

WRAP(void, trip_report, struct trip *self, const char *code, const char *format,
	...)
{
}

WRAP(void, trip_show_clearance, struct trip *self, enum leg_end end,
	const struct site *pad)
{
}

WRAP(void, flight_explain_wait, struct flight *flight, struct leg *leg)
{
}

/* The aircraft is near pad A. It has booked pad B, and one more flight. */
static void set_up(void)
{
	static struct wallet wallet = {.timeout_ms = TIMEOUT_MS};

	fake = (struct fake_link){.now = NOW,
		.timetable.port = {.pads_count = 1, .pads = {{.name = "A"}}}};
	trip = (struct trip){
		.wallet = &wallet,
		.sites = {&site, 1},
		.aircraft = {.landed = IN_AIR,
			.mode = FLIGHT_RETURNING,
			.position = site.position,
			.home = site.position},
		.stage.goal = {.site = &site, .since = 1},
		.booked_count = 2,
	};
	*landing = (struct perch_reservation){.port = "kansai",
		.pad = "B",
		.start = NOW + 100000,
		.end = NOW + 300000,
		.state = PERCH_CONFIRMED,
		.flags = PERCH_AIRBORNE,
		.terms_count = 1,
		.terms = {{.due = 300}}};
}
AROUND_EACH(set_up, NULL);

TEST(a_move_arrives_before_its_window_on_a_slow_link)
{
	for (time_ms delay = 0; delay <= 8000; delay += 500) {
		set_up();
		fake.dry_run_ms[0] = fake.dry_run_ms[1] = fake.send_ms = delay;
		trip_serve_landing(&trip);
		assert_int_equal(fake.sent, 1);
		assert_true(fake.now < fake.move.start);
	}
}

TEST(the_allowance_for_a_slow_link_shrinks_again)
{
	trip.latency_ms = 20000;
	trip_serve_landing(&trip);
	fake.now += FLIGHT_ASK_AGAIN_MS;
	trip_serve_landing(&trip);
	assert_int_equal(fake.move.start, fake.now + TRIP_SOON_MS);
}

TEST(a_move_on_the_booked_pad_does_not_put_off_the_emergency)
{
	landing->pad[0] = 'A';
	trip.aircraft.is_battery_low = true;
	trip.stage.goal.urgent_since = NOW - 9000;
	trip_serve_landing(&trip);
	assert_int_equal(fake.sent, 1);
	assert_int_equal(trip.stage.goal.urgent_since, NOW - 9000);

	fake.now += FLIGHT_ASK_AGAIN_MS;
	trip_serve_landing(&trip);
	assert_true(trip.flight.legs[LEG_LANDING].is_emergency);
}

TEST(nothing_is_paid_while_the_evaluator_is_stale)
{
	assert_true(trip_can_afford(&trip, MAX_PRICE));
	assert_false(trip_can_afford(&trip, MAX_PRICE + 1));

	trip.stage.is_stale = true;
	assert_false(trip_can_afford(&trip, 1));
	assert_true(trip_can_afford(&trip, 0));
}

TEST(nothing_is_paid_if_the_query_for_the_price_gets_no_answer)
{
	trip.budget.count = 1;
	fake.price = MAX_PRICE - 100;
	fake.is_silent = true;
	assert_false(trip_can_afford(&trip, 101));

	fake.is_silent = false;
	assert_false(trip_can_afford(&trip, 101));
	assert_true(trip_can_afford(&trip, 100));
}

TEST(later_flights_are_given_back_if_both_windows_are_taken)
{
	fake.taken = 2;
	trip_serve_landing(&trip);
	assert_int_equal(trip.booked_count, 1);
}

TEST(a_slow_dry_run_costs_no_later_flight)
{
	fake.taken = 1;
	fake.dry_run_ms[1] = 1100;
	trip_serve_landing(&trip);
	assert_int_equal(fake.sent, 1);
	assert_int_equal(trip.booked_count, 2);
}

TEST(an_emergency_waits_for_one_unanswered_dry_run_at_most)
{
	for (size_t i = 0; i < DRY_RUNS_MAX; i++)
		fake.dry_run_ms[i] = TIMEOUT_MS;
	trip.aircraft.is_battery_low = true;
	trip.stage.goal.urgent_since = NOW - 12000;
	trip_serve_landing(&trip);
	assert_true(trip.flight.legs[LEG_LANDING].is_emergency);
	assert_int_equal(fake.dry_runs, 1);
}

TEST(no_other_move_follows_one_without_an_answer)
{
	fake.send_ms = TIMEOUT_MS;
	trip_serve_landing(&trip);
	assert_int_equal(fake.sent, 1);
}

TEST(no_other_extension_follows_one_without_an_answer)
{
	landing->pad[0] = 'A';
	landing->end = NOW;
	trip.aircraft.position = (struct position){355584000, 1397798000};
	fake.send_ms = TIMEOUT_MS;
	trip_serve_landing(&trip);
	assert_int_equal(fake.sent, 1);
}

TEST(an_emergency_waits_for_one_unanswered_price_or_quote_at_most)
{
	for (size_t prices = 0; prices < 2; prices++) {
		set_up();
		trip.budget.count = prices;
		fake.is_silent = true;
		fake.price_ms = fake.quote_ms = fake.dry_run_ms[0] = TIMEOUT_MS;
		trip.aircraft.is_battery_low = true;
		trip.stage.goal.urgent_since = NOW - 12000;
		trip_serve_landing(&trip);
		assert_true(trip.flight.legs[LEG_LANDING].is_emergency);
		assert_int_equal(fake.now, NOW + TIMEOUT_MS);
	}
}

TEST(a_landing_moves_at_an_unknown_price_and_bids_nothing)
{
	trip.budget.count = 1;
	fake.is_silent = true;
	trip_serve_landing(&trip);
	assert_int_equal(fake.sent, 1);
	assert_int_equal(fake.move.price_max, 0);
	assert_int_equal(trip.budget.settled, 300);
}

static void assert_spent(uint64_t expected)
{
	uint64_t spent;

	assert_true(trip_spent(&trip, &spent));
	assert_int_equal(spent, expected);
}

static void assert_counts_once_when_granted(void)
{
	trip.budget.count = 1;
	fake.send_ms = TIMEOUT_MS;
	for (int i = 0; i < 3; i++)
		trip_serve_landing(&trip);
	assert_int_equal(fake.sent, 3);
	assert_spent(0);

	landing->start = fake.now;
	assert_spent(300);
	assert_spent(300);
}

TEST(unanswered_moves_count_once_when_the_ledger_shows_one)
{
	assert_counts_once_when_granted();
}

TEST(unanswered_emergencies_count_once_when_the_ledger_shows_one)
{
	trip.stage.is_stale = trip.aircraft.is_battery_low = true;
	trip.stage.goal.urgent_since = NOW - 12000;
	assert_counts_once_when_granted();
}

TEST(a_late_move_expires_and_the_next_one_gets_more_time)
{
	fake.send_ms = 5000;
	while (fake.granted == 0)
		trip_serve_landing(&trip);
	assert_true(fake.now < fake.move.start);
	assert_int_equal(trip.booked_count, 2);
}

static void extend_stay_at(time_ms now)
{
	fake.now = now;
	trip_extend_stay(&trip);
}

TEST(an_unanswered_longer_stay_is_sent_again_only_until_the_ledger_has_it)
{
	fake.stay_end = NOW + 50000;
	trip.stay = (struct perch_reservation){
		.state = PERCH_OCCUPIED, .end = fake.stay_end};
	fake.send_ms = TIMEOUT_MS;
	extend_stay_at(NOW);
	extend_stay_at(fake.now);
	assert_int_equal(fake.sent, 2);

	fake.stay_end += 16 * 60000;
	extend_stay_at(fake.now);
	extend_stay_at(fake.stay_end - 1000);
	assert_int_equal(fake.sent, 2);
}

/* The port answers the first emergency with a window on its pad B. */
TEST(an_aircraft_that_waits_before_an_occupied_pad_keeps_the_ports_offer)
{
	struct leg *leg = &trip.flight.legs[LEG_LANDING];

	trip.stage.occupied_pad = &site;
	trip.stage.is_stale = true; /* no move is tried */
	trip.aircraft.is_battery_low = trip.aircraft.is_held = true;
	trip.stage.goal.urgent_since = NOW - 12000;
	for (int i = 0; i < 3; i++) {
		trip_serve_landing(&trip);
		leg->is_emergency = false;
		fake.now += 10000;
	}
	assert_int_equal(fake.sent, 1);

	trip.aircraft.is_held = false; /* the mission goes on after all */
	trip_serve_landing(&trip);
	assert_true(leg->is_emergency);
}

static bool sees_occupant(void)
{
	fake.now += FLIGHT_ASK_AGAIN_MS;
	trip.stage.goal.is_near = true;
	trip_watch_pad(&trip);
	return trip.stage.occupied_pad == &site;
}

TEST(a_pad_is_occupied_by_a_landing_a_clearance_or_a_take_off_that_is_due)
{
	struct perch_reservation *other = fake.timetable.reservations;

	fake.timetable.reservations_count = 1;
	*other = (struct perch_reservation){.port = "kansai",
		.pad = "A",
		.aircraft = "JA02",
		.state = PERCH_CONFIRMED,
		.movement = PERCH_ARRIVAL,
		.start = NOW - 2000,
		.end = NOW - 1000};
	assert_false(sees_occupant());
	other->state = PERCH_CLEARED;
	assert_true(sees_occupant());
	other->state = PERCH_OCCUPIED;
	assert_true(sees_occupant());

	other->state = PERCH_CONFIRMED;
	other->movement = PERCH_DEPARTURE;
	assert_true(sees_occupant());
	other->pad[0] = 'B';
	assert_false(sees_occupant());
	fake.timetable.port.pads[0].blocked = true;
	assert_true(sees_occupant());
}
