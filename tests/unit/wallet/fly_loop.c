/* tests/unit/wallet/fly_loop.c -- the loops of `fly`, in flights that go wrong.
 *
 * The linker replaces the clock, the autopilot and the ledger. A test gives a
 * story, which is told once in each round, and then reads what the wallet sent.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include <stdlib.h>
#include <string.h>

#include "service/log.h"
#include "wallet/devices.h"
#include "wallet/names.h"
#include "wallet/trip/trip.h"
#include "wallet/turnaround.h"

enum { SECOND = 1000, MINUTE = 60 * SECOND, FLIGHT_MS = 100 * SECOND };
enum { LIFT_OFF = 10 * SECOND, KINDS = 256, INTERRUPTED = -2 };
enum { HOUR = 60 * MINUTE, PARTY_REQUEST = 2 };

extern const struct command command_fly;

static const time_ms began = 1800000000000;
static const struct site pads[] = {
	{"haneda", "A", "haneda/A", {355494000, 1397798000}, true},
	{"kansai", "A", "kansai/A", {355594000, 1397798000}, true},
};
static const struct position field = {355544000, 1397798000};
static struct wallet wallet;

/* Times count from `began`. */
static struct fake_world {
	time_ms now, end;
	void (*story)(void);
	struct aircraft_status aircraft;
	struct perch_reservation ledger[2]; /* indexed by enum leg_end */
	bool is_own;                        /* or booked by the desk */
	bool is_silent;                     /* about single reservations */
	int answers[KINDS];                 /* exit codes, by operation */
	struct sent {
		size_t count;
		time_ms first, last;
	} sent[KINDS];
	unsigned causes[2];    /* the next history entry of each leg */
	bool is_own_go_around; /* or that of the port */
	uint64_t nonce;        /* the last request to take off */
	struct perch_tx_status receipt;
	const char *result;
	size_t short_clearances;
	struct perch_party_info company; /* the wallet's key is all zero */
	size_t party_queries;
	const char *refusal;        /* word of a refused transaction */
	char shown[TRIP_TEXT_SIZE]; /* the ground station's last text */
} fake;

static struct perch_reservation *const take_off = &fake.ledger[LEG_TAKE_OFF];
static struct perch_reservation *const landing = &fake.ledger[LEG_LANDING];
static const struct sent *const requests =
	&fake.sent[PERCH_OP_REQUEST_CLEARANCE];

#define WRAP(type, name, ...)                                                  \
	type __wrap_##name(__VA_ARGS__);                                       \
	type __wrap_##name(__VA_ARGS__)

/* ---- the program ---- */

WRAP(int64_t, perch_now, void)
{
	return began + fake.now;
}

WRAP(bool, flight_pause_for, struct flight *flight, int64_t how_long)
{
	fake.now += how_long;
	fake.story();
	flight->interrupted = fake.now > fake.end;
	return !flight->interrupted;
}

WRAP(int, flight_end_by_signal, struct flight *flight)
{
	return INTERRUPTED;
}

WRAP(int, flight_print_end, const struct flight *flight, int code,
	const char *word)
{
	fake.result = word;
	return code;
}

WRAP(int, wallet_print_result, const struct wallet *self,
	const struct result *result)
{
	return result->exit_code;
}

WRAP(int, wallet_close, struct wallet *self, int code)
{
	return code;
}

/* All calls of trip_run share one trip. */
WRAP(void, trip_load_own, struct trip *trip)
{
	*trip = (struct trip){.wallet = &wallet,
		.flight = {.wallet = &wallet, .aircraft = "JA01"}};
}

WRAP(bool, trip_is_own, const struct trip *trip, const struct perch_id *id)
{
	return fake.is_own;
}

WRAP(int, sites_load, struct wallet *self, struct sites *out)
{
	*out = (struct sites){malloc(sizeof(pads)), 2};
	memcpy(out->all, pads, sizeof(pads));
	return EXIT_GRANTED;
}

/* ---- the autopilot ---- */

WRAP(void, autopilot_status, struct autopilot *self,
	struct aircraft_status *out)
{
	*out = fake.aircraft;
}

WRAP(void, autopilot_show, struct autopilot *self, enum mav_severity severity,
	const char *text)
{
	fake.short_clearances += strstr(text, "may end before") != NULL;
	snprintf(fake.shown, sizeof(fake.shown), "%s", text);
}

/* ---- the ledger ---- */

static struct perch_reservation *find(const struct perch_id *id)
{
	return &fake.ledger[id->bytes[0]];
}

WRAP(bool, stops_reservation, struct wallet *self, const struct perch_id *id,
	struct perch_reservation *out)
{
	if (!fake.is_silent)
		*out = *find(id);
	return !fake.is_silent;
}

WRAP(bool, flight_read_history, struct flight *flight, struct leg *leg)
{
	const struct perch_reservation *r = find(&leg->reservation.id);
	unsigned *cause = &fake.causes[leg->is_arrival];

	if (*cause != 0)
		flight_apply(flight, leg,
			&(struct perch_transition){.time = began + fake.now,
				.to = r->state,
				.cause = *cause,
				.reservation = *r});
	*cause = 0;
	fake.nonce = flight->legs[LEG_TAKE_OFF].sent_nonce;

	if (r->state == PERCH_CLEARED && leg->reservation.state != r->state)
		leg->cleared_height = 1;
	leg->was_on_pad |= r->state == PERCH_OCCUPIED;
	leg->reservation = *r;
	return true;
}

WRAP(bool, lookup_is_own_go_around, struct wallet *self,
	const struct perch_transition *transition)
{
	return fake.is_own_go_around;
}

WRAP(bool, clearance_verify, struct wallet *self, struct perch_clearance *out,
	uint64_t height, const struct perch_id *id,
	const struct perch_expected *expected)
{
	*out = (struct perch_clearance){.height = height,
		.nonce = UINT64_MAX,
		.until = find(id)->until};
	return true;
}

WRAP(struct perch_key, perch_self, const struct perch *client)
{
	return (struct perch_key){0};
}

WRAP(enum perch_err, perch_ask_flight_log, struct perch *client,
	const struct perch_key *key, const char *aircraft, const char *port,
	int64_t from, int64_t until, struct perch_bytes next, uint64_t *request)
{
	*request = 1;
	return PERCH_OK;
}

WRAP(enum perch_err, perch_ask_party, struct perch *client,
	const struct perch_key *key, uint64_t *request)
{
	fake.party_queries++;
	*request = PARTY_REQUEST;
	return PERCH_OK;
}

WRAP(bool, wallet_wait, struct wallet *self, uint64_t request,
	struct perch_event *event)
{
	static struct perch_flight_log log = {.flights_count = 2};

	if (request == PARTY_REQUEST) {
		event->type = PERCH_EVENT_PARTY;
		event->party = &fake.company;
		return true;
	}

	for (size_t i = 0; i < 2; i++) {
		log.flights[i].operator_key = fake.company.party;
		log.flights[i].reservation = fake.ledger[i].id;
		log.flights[i].state = fake.ledger[i].state;
	}
	event->type = PERCH_EVENT_FLIGHT_LOG;
	event->flight_log = &log;
	return true;
}

WRAP(struct result, wallet_simulate, struct wallet *self, struct perch_tx *tx)
{
	return (struct result){.exit_code = EXIT_GRANTED};
}

WRAP(struct result, wallet_send, struct wallet *self, struct perch_tx *tx,
	uint64_t *request)
{
	struct sent *sent = &fake.sent[tx->ops[0].kind];
	int code = fake.answers[tx->ops[0].kind];

	if (sent->count++ == 0)
		sent->first = fake.now;
	sent->last = fake.now;
	return (struct result){.exit_code = code,
		.reason = fake.refusal,
		.tx_status = code == EXIT_GRANTED ? &fake.receipt : NULL,
		.valid_until = began + fake.now + MINUTE};
}

WRAP(struct result, quotes_send, struct wallet *self, struct quotes *quotes,
	struct perch_tx *tx, uint64_t *request)
{
	return __wrap_wallet_send(self, tx, request);
}

WRAP(struct result, turnaround_send, struct wallet *self, struct quotes *quotes,
	struct perch_tx *tx, uint64_t *request)
{
	tx->op_count = fake.receipt.op_count = 2;
	for (size_t i = 0; i < 2; i++) {
		fake.receipt.ops[i].has_reservation = true;
		fake.receipt.ops[i].reservation = fake.ledger[i].id;
	}
	return (struct result){.reason = "granted", .tx_status = &fake.receipt};
}

WRAP(struct quotes, quotes_read, const struct wallet *self)
{
	return (struct quotes){.has_max_price = true};
}

/* ---- calls that play no part ---- */

#define WRAP_CONSTANT(type, name, value, ...)                                  \
	WRAP(type, name, __VA_ARGS__)                                          \
	{                                                                      \
		return value;                                                  \
	}

/* clang-format off */
WRAP_CONSTANT(void, autopilot_clear, ,
	struct autopilot *self, unsigned generation,
	size_t leg, enum leg_end end, time_ms until)
WRAP_CONSTANT(void, autopilot_close, , struct autopilot **self)
WRAP_CONSTANT(struct autopilot *, autopilot_open, NULL,
	const struct options *options)
WRAP_CONSTANT(void, autopilot_set_pad_occupied, ,
	struct autopilot *self, bool is)
WRAP_CONSTANT(bool, autopilot_take_note, false,
	struct autopilot *self, char *out)
WRAP_CONSTANT(int, flight_check_history, EXIT_GRANTED, struct wallet *self)
WRAP_CONSTANT(void, flight_explain_wait, ,
	struct flight *flight, struct leg *leg)
WRAP_CONSTANT(bool, flight_refresh_head, true, struct flight *flight)
WRAP_CONSTANT(void, log_start, , enum log_level level, bool is_json)
WRAP_CONSTANT(const struct genesis *, names_genesis, NULL,
	const struct wallet *self)
WRAP_CONSTANT(void, output_in_background, , bool is_json)
WRAP_CONSTANT(void, perch_set_timeout, ,
	struct perch *client, int64_t timeout_ms)
WRAP_CONSTANT(enum perch_err, perch_timetable, PERCH_ERR_FULL,
	struct perch *client,
	const char *port, int64_t from, uint64_t *request)
WRAP_CONSTANT(bool, stops_find, false, struct wallet *self, struct stops *out,
	const char *aircraft, int64_t from, int64_t until,
	const struct perch_id *own)
WRAP_CONSTANT(int, trip_save_own, 0, const struct trip *trip)
WRAP_CONSTANT(int, turnaround_book, EXIT_GRANTED, struct wallet *self,
	struct perch_tx *tx, struct planned_flight *flight)
WRAP_CONSTANT(bool, turnaround_explain, false, struct wallet *self,
	struct result *result)
WRAP_CONSTANT(bool, turnaround_is_version_1, false, struct wallet *self)
WRAP_CONSTANT(void, wallet_await_evaluator, , struct wallet *self)
WRAP_CONSTANT(bool, wallet_check_evaluator, true, struct wallet *self)
WRAP_CONSTANT(void, wallet_open, , struct wallet *self, unsigned needs)
WRAP_CONSTANT(int, wallet_print_error, code,
	const struct wallet *self, int code,
	const char *word, const char *text)
/* clang-format on */

/* ---- stories ---- */

/* The aircraft stands at haneda, and has a booked flight to kansai. */
static void set_up(void)
{
	wallet = (struct wallet){
		.options.settings = wallet.settings, .timeout_ms = 10 * SECOND};
	for (size_t i = 0; command_fly.settings[i].name != NULL; i++)
		wallet.settings[i] = command_fly.settings[i];

	fake = (struct fake_world){
		.is_own = true, .refusal = "test", .company.has_party = true};
	fake.aircraft = (struct aircraft_status){.is_connected = true,
		.landed = ON_GROUND,
		.position = pads[0].position,
		.mode = FLIGHT_MISSION,
		.remaining_ms = FLIGHT_MS,
		.mission = {MISSION_READY, .generation = 1, .leg_count = 1,
			.legs = {{pads[0].position, pads[1].position,
				.flight_ms = FLIGHT_MS}}}};
	for (uint8_t i = 0; i < 2; i++) {
		fake.ledger[i] = (struct perch_reservation){.id = {{i}},
			.pad = "A",
			.aircraft = "JA01",
			.start = began + i * MINUTE,
			.end = began + (i == 0 ? 1 : 10) * MINUTE,
			.state = PERCH_CONFIRMED,
			.has_pair = true,
			.pair = {{1 - i}},
			.movement = i == 0 ? PERCH_DEPARTURE : PERCH_ARRIVAL};
		memcpy(fake.ledger[i].port, pads[i].port, sizeof(pads[i].port));
	}
}
AROUND_EACH(set_up, NULL);

static void set_option(const char *name, const char *value)
{
	struct setting *setting = wallet.settings;

	while (strcmp(setting->name, name) != 0)
		setting++;
	setting->value = value;
}

static int run_until(time_ms end, void (*story)(void))
{
	fake.end = end;
	fake.story = story;
	return command_fly.run(&wallet);
}

static int fly_mission(time_ms end, void (*story)(void))
{
	set_option("mavlink", "127.0.0.1:14551");
	set_option("aircraft", "JA01");
	return run_until(end, story);
}

static void lift_off(void)
{
	fake.aircraft.is_armed = true;
	fake.aircraft.landed = IN_AIR;
	fake.aircraft.position = field;
}

static void report_take_off(void)
{
	take_off->state = PERCH_RELEASED;
	landing->flags |= PERCH_AIRBORNE;
}

static void touch_down(struct position at)
{
	fake.aircraft.is_armed = false;
	fake.aircraft.landed = ON_GROUND;
	fake.aircraft.position = at;
}

static void nothing(void)
{
}

static void leave(void)
{
	if (fake.now == LIFT_OFF) {
		lift_off();
		report_take_off();
	}
}

/* ---- a lost link ---- */

static void lose_link_in_air(void)
{
	leave();
	fake.aircraft.is_connected = fake.now <= LIFT_OFF;
}

static void lose_link_on_pad(void)
{
	fake.aircraft.is_connected = fake.now <= LIFT_OFF;
}

static void leave_unheard(void)
{
	lose_link_on_pad();
	if (fake.now == 2 * LIFT_OFF)
		report_take_off();
}

/* The first request is that of the take-off. */
static void assert_requests_landing_blindly(void (*story)(void))
{
	assert_int_equal(fly_mission(3 * MINUTE, story), INTERRUPTED);
	assert_int_equal(requests->count, 2);
	assert_int_equal(requests->last, LIFT_OFF + FLIGHT_MS - 45 * SECOND);
}

TEST(an_unheard_aircraft_gets_its_landing_requested_by_the_last_estimate)
{
	assert_requests_landing_blindly(lose_link_in_air);
}

TEST(so_does_one_whose_take_off_only_the_port_has_seen)
{
	assert_requests_landing_blindly(leave_unheard);
}

TEST(no_landing_is_requested_for_an_unheard_aircraft_on_its_pad)
{
	assert_int_equal(
		fly_mission(3 * MINUTE, lose_link_on_pad), INTERRUPTED);
	assert_int_equal(fake.sent[PERCH_OP_REQUEST_CLEARANCE].count, 1);
}

/* ---- surprises in the air ---- */

static void clear_landing(void)
{
	leave();
	if (fake.now == 2 * LIFT_OFF)
		landing->state = PERCH_CLEARED;
}

TEST(the_pilot_is_warned_once_of_a_clearance_that_ends_before_the_touchdown)
{
	for (time_ms lack = 0; lack < 2; lack++) {
		set_up();
		landing->until = began + 2 * LIFT_OFF + FLIGHT_MS - lack;
		fly_mission(MINUTE, clear_landing);
		assert_int_equal(fake.short_clearances, lack);
	}
}

static void touch_and_go(void)
{
	leave();
	if (fake.now == MINUTE) {
		landing->state = PERCH_OCCUPIED;
		landing->flags = 0;
	}
}

TEST(an_aircraft_that_flies_on_after_its_reported_landing_books_another)
{
	fly_mission(2 * MINUTE, touch_and_go);
	assert_in_range(fake.sent[PERCH_OP_RESERVE].first, MINUTE,
		MINUTE + 10 * SECOND);
}

/* ---- after the landing ---- */

static void land_unreported(void)
{
	leave();
	if (fake.now == MINUTE)
		touch_down(pads[1].position);
}

TEST(a_landing_that_its_port_never_reports_is_kept_and_has_no_known_result)
{
	assert_int_equal(
		fly_mission(5 * MINUTE, land_unreported), EXIT_UNKNOWN);
	assert_string_equal(fake.result, "unreported");
	assert_in_range(fake.now, 3 * MINUTE - SECOND, 3 * MINUTE + 4 * SECOND);
	assert_int_equal(fake.sent[PERCH_OP_END_FLIGHT].count, 0);
	assert_int_equal(fake.sent[PERCH_OP_CANCEL].count, 0);
}

/* No port sees this flight. */
static void hop_into_field(void)
{
	if (fake.now == LIFT_OFF)
		lift_off();
	if (fake.now == LIFT_OFF + SECOND)
		touch_down(field);
}

TEST(a_landing_whose_flight_cannot_be_ended_is_cancelled)
{
	fake.answers[PERCH_OP_END_FLIGHT] = EXIT_REFUSED;
	assert_int_equal(fly_mission(MINUTE, hop_into_field), EXIT_REFUSED);
	assert_string_equal(fake.result, "landed_elsewhere");
	assert_int_equal(fake.sent[PERCH_OP_END_FLIGHT].count, 1);
	assert_int_equal(fake.sent[PERCH_OP_CANCEL].count, 1);
}

TEST(a_hop_gives_back_a_later_flight_only_if_it_is_not_the_desks)
{
	for (size_t is_own = 0; is_own < 2; is_own++) {
		set_up();
		fake.is_own = is_own;
		take_off->start = began + 50 * SECOND;
		assert_int_equal(
			fly_mission(MINUTE, hop_into_field), EXIT_REFUSED);
		assert_int_equal(fake.sent[PERCH_OP_END_FLIGHT].count, is_own);
		assert_int_equal(fake.sent[PERCH_OP_CANCEL].count, 0);
	}
}

/* ---- booking ---- */

static void lose_slot(void)
{
	if (fake.now == LIFT_OFF)
		take_off->state = landing->state = PERCH_PREEMPTED;
}

TEST(a_lost_slot_is_booked_again_only_for_an_armed_aircraft)
{
	assert_int_equal(fly_mission(MINUTE, lose_slot), EXIT_REFUSED);
	assert_int_equal(fake.sent[PERCH_OP_RESERVE].count, 0);

	set_up();
	fake.aircraft.is_armed = true;
	assert_int_equal(fly_mission(MINUTE, lose_slot), INTERRUPTED);
	assert_int_not_equal(fake.sent[PERCH_OP_RESERVE].count, 0);
}

static void lose_slot_and_evaluator(void)
{
	lose_slot();
	fake.is_silent = fake.now > LIFT_OFF && fake.now < MINUTE;
}

TEST(nothing_is_booked_while_the_price_of_the_mission_is_unknown)
{
	fake.aircraft.is_armed = true;
	fly_mission(2 * MINUTE, lose_slot_and_evaluator);
	assert_in_range(fake.sent[PERCH_OP_RESERVE].first, MINUTE,
		MINUTE + FLIGHT_ASK_AGAIN_MS);
}

TEST(no_booking_follows_an_unanswered_one_while_that_is_valid)
{
	const struct sent *bookings = &fake.sent[PERCH_OP_RESERVE];

	take_off->state = landing->state = PERCH_CANCELLED;
	fake.answers[PERCH_OP_RESERVE] = EXIT_UNKNOWN;
	fly_mission(90 * SECOND, nothing);
	assert_int_equal(bookings->count, 2);
	assert_true(bookings->last >= bookings->first + MINUTE);
}

/* ---- --emergency ---- */

static void fly_emergency(void (*story)(void))
{
	set_option("from", "haneda");
	set_option("to", "kansai");
	set_option("emergency", "100");
	assert_int_equal(run_until(2 * MINUTE, story), INTERRUPTED);
}

TEST(an_emergency_is_declared_once_in_the_air_and_in_the_landings_window)
{
	const struct sent *emergencies = &fake.sent[PERCH_OP_DECLARE_EMERGENCY];

	fly_emergency(nothing);
	assert_int_equal(emergencies->count, 0);

	set_up();
	fly_emergency(leave);
	assert_int_equal(emergencies->count, 1);
	assert_int_equal(emergencies->first, MINUTE);
}

TEST(an_unanswered_emergency_is_declared_again_after_a_pause)
{
	fake.answers[PERCH_OP_DECLARE_EMERGENCY] = EXIT_UNKNOWN;
	fly_emergency(leave);
	assert_int_equal(fake.sent[PERCH_OP_DECLARE_EMERGENCY].count,
		1 + MINUTE / FLIGHT_ASK_AGAIN_MS);
}

TEST(a_refused_emergency_does_not_keep_the_landing_from_being_requested)
{
	fake.answers[PERCH_OP_DECLARE_EMERGENCY] = EXIT_REFUSED;
	fly_emergency(leave);
	assert_int_equal(fake.sent[PERCH_OP_REQUEST_CLEARANCE].last,
		MINUTE + FLIGHT_ASK_AGAIN_MS);
}

/* ---- the wallet's key is a device ---- */

static struct perch_party_key *const device = &fake.company.keys[0];

static void be_device(time_ms until)
{
	fake.company.party = (struct perch_key){{1}};
	fake.company.keys_count = 1;
	*device = (struct perch_party_key){
		.role = PERCH_DEVICE_BOOK, .until = until};
}

static int fly_plain(time_ms end, void (*story)(void))
{
	set_option("from", "haneda");
	set_option("to", "kansai");
	return run_until(end, story);
}

static int (*const modes[])(time_ms, void (*)(void)) = {fly_plain, fly_mission};

TEST(an_own_key_asks_for_its_company_once)
{
	take_off->start = began + MINUTE / 2;
	fly_mission(45 * SECOND, nothing);
	assert_int_equal(requests->count, 1);
	assert_int_equal(fake.party_queries, 1);
}

TEST(a_device_takes_off_only_if_it_lasts_an_hour_after_the_landings_window)
{
	for (time_ms lack = 0; lack <= 1; lack++) {
		set_up();
		be_device(landing->end + HOUR - lack);
		assert_int_equal(fly_plain(10 * SECOND, nothing),
			lack ? EXIT_REFUSED : INTERRUPTED);
		assert_int_equal(requests->count, !lack);
	}
	assert_string_equal(fake.result, "device_ends");

	set_up();
	be_device(began + HOUR);
	assert_int_equal(fly_plain(MINUTE, nothing), EXIT_REFUSED);
	assert_string_equal(fake.result, "not_reserved");
}

static void extend_device(void)
{
	if (fake.now == MINUTE / 2) {
		assert_non_null(strstr(fake.shown, "device ends too soon"));
		device->until = 0;
	}
}

TEST(a_mission_of_the_desk_waits_until_its_device_is_extended)
{
	fake.is_own = false;
	be_device(landing->end + HOUR - 1);
	fly_mission(45 * SECOND, extend_device);
	assert_int_equal(requests->count, 1);
	assert_true(requests->first >= MINUTE / 2);
}

static void replace_key_in_air(void)
{
	leave();
	if (fake.now == LIFT_OFF) {
		fake.company.party = (struct perch_key){{2}};
		fake.party_queries = 0;
	}
	fake.aircraft.is_near = fake.now >= MINUTE;
}

TEST(a_device_asks_to_land_after_a_new_key_of_its_company_without_a_query)
{
	for (size_t i = 0; i < 2; i++) {
		set_up();
		be_device(0);
		modes[i](MINUTE + SECOND, replace_key_in_air);
		assert_int_equal(requests->last, MINUTE);
		assert_int_equal(fake.party_queries, 0);
	}
}

static void remove_device_in_air(void)
{
	replace_key_in_air();
	if (fake.now == LIFT_OFF) {
		fake.answers[PERCH_OP_REQUEST_CLEARANCE] = EXIT_REFUSED;
		fake.refusal = "role";
	}
}

/* A single node may have lied, so the requests go on. */
TEST(the_pilot_learns_that_the_device_was_removed)
{
	be_device(0);
	fly_mission(MINUTE + FLIGHT_ASK_AGAIN_MS, remove_device_in_air);
	assert_non_null(strstr(fake.shown, "device removed"));
	assert_int_equal(requests->last, MINUTE + FLIGHT_ASK_AGAIN_MS);
}

/* ---- asking again ---- */

static void change(enum leg_end end, unsigned cause, unsigned state)
{
	fake.causes[end] = cause;
	fake.ledger[end].state = state;
	fake.ledger[end].version++;
}

TEST(a_request_to_take_off_is_renewed_within_its_window_and_counts_on)
{
	for (size_t i = 0; i < 2; i++) {
		set_up();
		fake.is_own = false;
		take_off->start = began + MINUTE;
		take_off->end = began + 2 * MINUTE;
		modes[i](3 * MINUTE, nothing);
		assert_int_equal(requests->first, MINUTE);
		assert_int_equal(requests->last, MINUTE + 40 * SECOND);
		/* A later abort has a higher nonce than each renewal. */
		assert_int_equal(fake.nonce, began + 2);
	}
}

static void abort_too_late(void)
{
	if (fake.now == LIFT_OFF) {
		take_off->flags = PERCH_UNREPORTED;
		take_off->until = began + LIFT_OFF;
		change(LEG_TAKE_OFF, PERCH_OP_ABORT_TAKE_OFF, PERCH_CONFIRMED);
	}
}

static void revoke_take_off(void)
{
	if (fake.now == LIFT_OFF)
		change(LEG_TAKE_OFF, PERCH_OP_REVOKE, PERCH_CONFIRMED);
	if (fake.now == 2 * LIFT_OFF)
		change(LEG_TAKE_OFF, PERCH_OP_STAYED, PERCH_CONFIRMED);
}

TEST(no_request_follows_an_abort_or_a_revoked_take_off)
{
	for (size_t i = 0; i < 4; i++) {
		set_up();
		modes[i % 2](MINUTE - SECOND,
			i < 2 ? abort_too_late : revoke_take_off);
		assert_int_equal(requests->count, 1);
	}
}

static void revoke_and_expire(void)
{
	if (fake.now == MINUTE / 2 && fake.shown[0] != '\0')
		assert_non_null(strstr(fake.shown, "revoked; call the port"));
	fake.aircraft.is_armed = true;
	revoke_take_off();
	if (fake.now == MINUTE)
		take_off->state = landing->state = PERCH_EXPIRED;
}

TEST(a_revoked_take_off_is_not_booked_again)
{
	fly_mission(2 * MINUTE, revoke_and_expire);
	assert_int_equal(fake.sent[PERCH_OP_RESERVE].count, 0);

	set_up();
	set_option("again", "1");
	assert_int_equal(
		fly_plain(2 * MINUTE, revoke_and_expire), EXIT_REFUSED);
	assert_int_equal(fake.now, MINUTE);
}

/* The port answers the go-around with a new window. */
static void go_around(void)
{
	leave();
	fake.aircraft.is_near = fake.now >= MINUTE;
	if (fake.now == 70 * SECOND)
		change(LEG_LANDING, PERCH_OP_GO_AROUND, PERCH_CONTINGENT);
	if (fake.now == 71 * SECOND) {
		fake.is_own_go_around = false;
		change(LEG_LANDING, PERCH_OP_GO_AROUND, PERCH_CONFIRMED);
	}
}

TEST(a_landing_is_requested_again_only_after_the_ports_go_around)
{
	for (size_t i = 0; i < 4; i++) {
		set_up();
		fake.is_own_go_around = i < 2;
		modes[i % 2](2 * MINUTE, go_around);
		assert_int_equal(requests->last, i < 2 ? MINUTE : 71 * SECOND);
	}
}

static void go_around_and_ask(void)
{
	go_around();
	if (fake.now == 90 * SECOND) {
		landing->nonce = (uint64_t)began + 80 * SECOND;
		change(LEG_LANDING, PERCH_OP_GO_AROUND, PERCH_CONFIRMED);
	}
}

TEST(after_the_pilots_new_request_a_moved_landing_is_requested_again)
{
	fake.is_own_go_around = true;
	fly_plain(2 * MINUTE, go_around_and_ask);
	assert_int_equal(requests->last, 90 * SECOND);
}
