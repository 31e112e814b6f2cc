/* tests/unit/plan/plan_places.c -- the places to land, on the real contract.
 *
 * JA1 leaves haneda at 06:00, to land on kansai's pad A at 06:10. PERCH_SEEDS=N
 * tries more random days.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include "base/random.h"
#include "dispatcher.h"
#include "plan/locked.h"

#define LEAVES (MONDAY + 6 * HOUR)

static const char *const ports[] = {"naha", "haneda", "kansai"};
static const char *const pads[] = {"A", "B", "C"};

static struct place_list list;
static struct perch_id take_off_id, landing_id;
static const char *silent_port;
static const char *port_without_controller = "";

AROUND_EACH(ledger_open, ledger_close);

static struct plan_slot slot_at(
	const char *port, const char *pad, time_ms minute)
{
	struct plan_slot slot = {.start = LEAVES + minute * MINUTE};

	snprintf(slot.port, sizeof(slot.port), "%s", port);
	snprintf(slot.pad, sizeof(slot.pad), "%s", pad);
	return slot;
}

static bool book_wish(struct plan_wish wish)
{
	struct plan_request request = {
		PLAN_BOOK, &wish, 1, .is_carried = true, .allows_jumps = true};
	bool is_ready = dispatcher_plan(&request);

	if (is_ready)
		dispatcher_sign(NULL);
	return is_ready;
}

/* The ports are on a meridian: haneda, after 6 km kansai, after 2 km naha. */
static void open_flight(time_ms buffer_ms, bool has_alternate)
{
	static const uint64_t metres[] = {8000, 0, 6000};
	struct plan_wish wish = {
		"JA1", {slot_at("haneda", "A", 0), slot_at("kansai", "A", 10)}};
	const struct perch_reservation *day[2];

	dispatcher_open(buffer_ms);
	for (size_t i = 0; i < 3; i++)
		assert_int_equal(
			set_location(AUTHORITY, ports[i],
				1250000000 + metres[i] * 90, 3190000000),
			0);
	assert_int_equal(
		set_price(TOWER, "naha", "base", "300 + 20 * length"), 0);

	snprintf(wish.alternate_port, PLAN_NAME_SIZE, "%s",
		has_alternate ? "naha" : "");
	assert_true(book_wish(wish));
	assert_int_equal(list_day(day, "JA1"), 2);
	take_off_id = day[0]->id;
	landing_id = day[1]->id;
	silent_port = "";
}

static void fly_until(time_ms minute)
{
	go_to(LEAVES);
	assert_true(dispatcher_move(find_booking(&take_off_id)));
	go_to(LEAVES + minute * MINUTE);
}

static void make_list(enum who signer)
{
	struct state *state = f->memory.state;
	struct plan_facts *facts = plan_facts_new();

	archive_block();
	struct place_question question = {.now = f->now};
	assert_true(places_set_flight(&question, find_booking(&take_off_id),
		find_booking(&landing_id)));

	for (size_t i = 0; i < archive.change_count; i++) {
		const struct perch_transition *change = &archive.changes[i];

		if (is_id(&change->reservation.id, &landing_id))
			places_follow(&question.past, change->cause,
				change->reservation.start);
	}

	places_read_state(&list, facts, state, &question);
	for (size_t i = 0; i < list.port_count; i++)
		list.ports[i].readiness =
			strcmp(list.ports[i].name, silent_port) == 0
				? READINESS_SILENT
			: strcmp(list.ports[i].name, port_without_controller) ==
					0
				? READINESS_UNKNOWN
				: READINESS_READY;
	places_find(&list, facts);
	places_try(
		&trial, &list, state, &keys_of(signer)->key, &(struct id){{1}});
	plan_facts_free(&facts);
}

/* Each place has its slot in minutes after 06:00, or its status. The best one
 * has a star. */
static void expect_list(enum who signer, const char *expected)
{
	static const char *const words[] = {"free", "refused", "taken",
		"locked", "occupied", "unusable", "closed", "stopped"};
	char text[512] = "";
	FILE *file = fmemopen(text, sizeof(text), "w");

	make_list(signer);
	for (size_t i = 0; i < list.count; i++) {
		const struct landing_place *place = list.places[i];

		fprintf(file, "%s%s%s/%s ", i > 0 ? ", " : "",
			place == list.best ? "*" : "", place->port->name,
			place->pad);
		if (place->status == PLACE_FREE)
			fprintf(file, "%g-%g",
				(double)(place->start - LEAVES) / MINUTE,
				(double)(place->end - LEAVES) / MINUTE);
		else
			fputs(words[place->status], file);
	}
	fclose(file);
	assert_string_equal(text, expected);
}

static void expect_remark(size_t index, const char *part)
{
	char text[PLAN_TEXT_SIZE];

	if (strstr(place_remark_text(text, &list, list.places[index]), part) ==
		NULL)
		fail_msg("the remark is: %s", text);
}

static void sign_place(const struct landing_place *place)
{
	struct tx_builder *builder = new_tx(ALICE, TX_MODE_ALL);

	perch_tx_start(&trial.tx, PERCH_ALL);
	assert_int_equal(places_write(&trial.tx, &list, place), PERCH_OK);
	memcpy(builder->bodies[0], trial.tx.ops[0].body, trial.tx.ops[0].size);
	add_encoded_op(builder, trial.tx.ops[0].kind, trial.tx.ops[0].size);
	assert_int_equal(submit_op(), 0);
	archive_block();
}

TEST(a_closed_pad_leads_to_the_next_one)
{
	open_flight(0, false);
	fly_until(3);
	assert_int_equal(close_pad(TOWER, "kansai", "A", 0, 0, "lid"), 0);
	expect_list(ALICE, "kansai/A closed, *kansai/B 10-15, kansai/C 10-15, "
			   "haneda/A 6-11, naha/A 13.5-18.5");
	expect_remark(0, "lid");
	assert_int_equal(list.places[3]->kind, PLACE_BACK);
	assert_in_range(list.places[4]->port->distance_m, 1990, 2010);
	assert_int_equal(list.places[4]->price.price, 400);
}

TEST(a_placed_aircraft_occupies_its_pad_until_its_take_off)
{
	struct op_placed op = {
		view_text("kansai"), view_text("A"), view_text("JA9"), 1};

	open_flight(0, false);
	ADD_OP(new_tx(TOWER, TX_MODE_ALL), op_placed, &op);
	assert_int_equal(submit_op(), 0);
	assert_true(book_wish((struct plan_wish){
		"JA9", {slot_at("kansai", "A", 4), slot_at("naha", "A", 40)}}));
	op.pad = view_text("B");
	op.aircraft = view_text("JA8");
	ADD_OP(new_tx(TOWER, TX_MODE_ALL), op_placed, &op);
	assert_int_equal(submit_op(), 0);
	fly_until(3);
	make_list(ALICE);
	assert_int_equal(list.places[0]->now, PLACE_OCCUPIED);
	assert_int_equal(list.places[0]->status, PLACE_FREE);
	assert_int_equal(list.places[1]->status, PLACE_OCCUPIED);
}

TEST(a_pad_that_opens_soon_is_still_closed_for_an_emergency)
{
	open_flight(0, false);
	fly_until(3);
	assert_int_equal(
		close_pad(TOWER, "kansai", "A", 0, LEAVES + 11 * MINUTE, "lid"),
		0);
	make_list(ALICE);
	assert_int_equal(list.places[0]->start, LEAVES + 12 * MINUTE);
	assert_int_equal(list.places[0]->now, PLACE_CLOSED);
	assert_int_equal(list.places[0]->closed_until, LEAVES + 11 * MINUTE);
}

static void expect_rows(const char *expected)
{
	const struct landing_place *rows[PLACES_MAX];
	char text[256] = "";
	size_t used = 0;

	make_list(ALICE);
	for (size_t i = 0, count = places_arrange(rows, &list); i < count; i++)
		used += (size_t)snprintf(text + used, sizeof(text) - used,
			"%s%s/%s", i > 0 ? " " : "", rows[i]->port->name,
			rows[i]->pad);
	assert_string_equal(text, expected);
}

TEST(a_closed_port_is_one_row_after_the_usable_places)
{
	open_flight(0, false);
	assert_int_equal(landed(TOWER, "kansai", "B", NULL, "JA9"), 0);
	fly_until(3);
	expect_rows("kansai/C kansai/A haneda/A naha/A kansai/B");

	for (size_t i = 0; i < 3; i++)
		assert_int_equal(close_pad(TOWER, "kansai", pads[i], 0,
					 LEAVES + 90 * MINUTE, "wind"),
			0);
	expect_rows("haneda/A naha/A kansai/A");
	for (size_t i = 0; i < 3; i++) {
		const struct landing_place *place = list.places[i];

		assert_string_equal(place->closed_for, "wind");
		assert_int_equal(place->closed_until, LEAVES + 90 * MINUTE);
		assert_int_equal(place->is_blocked, i == 1);
	}
}

TEST(a_slot_that_would_get_no_clearance_is_not_free)
{
	open_flight(0, true);
	assert_int_equal(landed(TOWER, "kansai", "B", NULL, "JA9"), 0);
	fly_until(3);
	assert_int_equal(report_unusable(TOWER, "kansai", "C", "cover\n"), 0);
	expect_list(ALICE,
		"*kansai/A 12-17, kansai/B occupied, kansai/C unusable, "
		"naha/A 13.5-18.5, haneda/A 6-11");
	expect_remark(2, "cover?");
}

TEST(a_silent_or_windy_port_is_not_the_best)
{
	open_flight(0, true);
	fly_until(9);
	silent_port = "kansai";
	make_list(ALICE);
	assert_string_equal(list.best->port->name, "naha");

	assert_int_equal(set_rule(TOWER, "naha", "wind", "wind > 10"), 0);
	make_list(ALICE);
	expect_remark(3, "weather"); /* unknown wind is not calm */
	for (unsigned wind = 10; wind <= 11; wind++) {
		go_to(f->now + 1000);
		assert_int_equal(report_wind(TOWER, "naha", wind, f->now), 0);
		make_list(ALICE);
		assert_string_equal(
			list.best->port->name, wind == 10 ? "naha" : "haneda");
	}
}

TEST(a_slot_fits_between_bookings_and_may_overlap_the_next_leg)
{
	open_flight(0, false);
	assert_true(book_wish(
		(struct plan_wish){"JA2", {slot_at("kansai", "B", 9)}}));
	assert_true(book_wish((struct plan_wish){"JA3",
		{slot_at("kansai", "C", 13), slot_at("haneda", "B", 50)}}));
	assert_true(book_wish((struct plan_wish){"JA1",
		{slot_at("kansai", "A", 17), slot_at("haneda", "A", 40)}}));
	fly_until(3);
	expect_list(ALICE, "*kansai/A 12-17, kansai/B 14-19, kansai/C 10-13, "
			   "haneda/A 6-11, naha/A 13.5-18.5");
	expect_remark(2, "may be on the pad");
}

TEST(a_curfew_does_not_keep_an_aircraft_without_a_pad_in_the_air)
{
	open_flight(0, false);
	fly_until(9);
	assert_int_equal(
		set_rule(TOWER, "kansai", "quiet", "minute >= 06:00"), 0);
	make_list(ALICE);
	assert_int_equal(list.places[1]->status, PLACE_REFUSED);

	assert_int_equal(close_pad(TOWER, "kansai", "A", 0, 0, "lid"), 0);
	go_to(LEAVES + 16 * MINUTE); /* its window is over */
	make_list(ALICE);
	assert_ptr_equal(list.best, list.places[1]);
}

TEST(the_dry_run_finds_all_other_rules)
{
	static const char none[] =
		"kansai/A refused, kansai/B refused, kansai/C refused, "
		"haneda/A refused, naha/A refused";
	struct op_set_port_rule light =
		rule_op("haneda", "light", "mass > 1000");

	open_flight(0, false);
	expect_list(ALICE, none);
	expect_remark(1, "in the air");
	fly_until(3);
	expect_list(BOB, none);

	light.pad = view_text("A");
	assert_int_equal(set_rule_as(TOWER, &light), 0);
	make_list(ALICE);
	assert_string_equal(list.places[3]->pad, "B");

	sign_place(list.places[1]);
	expect_list(ALICE,
		"*kansai/B 12-17, kansai/A refused, kansai/C refused, "
		"haneda/A refused, naha/A refused");
}

TEST(an_aircraft_that_lands_first_may_stay)
{
	const struct perch_reservation *other[2];

	open_flight(0, false);
	assert_true(book_wish((struct plan_wish){
		"JA5", {slot_at("naha", "A", -5), slot_at("kansai", "B", 4)}}));
	list_day(other, "JA5");
	go_to(other[0]->start);
	assert_true(dispatcher_move(other[0]));
	fly_until(4);
	make_list(ALICE);
	assert_string_equal(list.best->pad, "C");
	expect_remark(1, "may stay");

	assert_true(dispatcher_move(other[1]));
	go_to(LEAVES + 10 * MINUTE);
	make_list(ALICE);
	assert_int_equal(list.places[1]->status, PLACE_OCCUPIED);
	assert_int_equal(close_pad(TOWER, "kansai", "B", 0, 0, "lid"), 0);
	make_list(ALICE);
	expect_remark(1, "even for an emergency");
}

TEST(a_pad_whose_port_has_missed_the_take_off_is_occupied)
{
	const struct perch_reservation *day[4];

	open_flight(0, false);
	assert_true(book_wish((struct plan_wish){"JA1",
		{slot_at("naha", "A", -20), slot_at("haneda", "A", -10)}}));
	list_day(day, "JA1");
	for (size_t i = 0; i < 2; i++) {
		go_to(day[i]->start);
		assert_true(dispatcher_move(day[i]));
	}

	struct id take_off = write_id(&take_off_id);
	struct id landing = write_id(&landing_id);
	go_to(LEAVES);
	assert_true(dispatcher_ask(day[2], PERCH_DEPARTURE));
	assert_int_equal(clear(TOWER, &take_off, PERCH_DEPARTURE), 0);
	go_to(LEAVES + 3 * MINUTE);
	assert_int_equal(emergency(ALICE, &landing, "haneda", "A"), 0);
	make_list(ALICE);
	assert_string_equal(list.places[0]->port->name, "haneda");
	assert_int_equal(list.places[0]->now, PLACE_OCCUPIED);
	assert_int_equal(list.places[0]->status, PLACE_OCCUPIED);
}

TEST(no_go_around_is_suggested_in_an_emergency_or_far_out)
{
	open_flight(0, false);
	fly_until(1);
	struct id id = write_id(&landing_id);
	assert_int_equal(emergency(ALICE, &id, "kansai", "B"), 0);
	expect_list(ALICE, "kansai/B 1.5-6.5, kansai/A refused, kansai/C "
			   "refused, haneda/A refused, naha/A refused");

	open_flight(0, false);
	struct plan_selected landing = {landing_id};
	assert_true(dispatcher_plan(&(struct plan_request){PLAN_AMEND,
		.selected = &landing, .selected_count = 1, .by_ms = HOUR}));
	dispatcher_sign(NULL);
	fly_until(5);
	make_list(ALICE);
	assert_null(list.best);
}

/* JA5 is cleared to land on kansai's pad B. */
static void clear_other(void)
{
	const struct perch_reservation *other[2];

	assert_true(book_wish((struct plan_wish){
		"JA5", {slot_at("naha", "A", -5), slot_at("kansai", "B", 4)}}));
	list_day(other, "JA5");
	go_to(other[0]->start);
	assert_true(dispatcher_move(other[0]));
	fly_until(4);
	struct id id = write_id(&other[1]->id);
	assert_true(dispatcher_ask(other[1], PERCH_ARRIVAL));
	assert_int_equal(clear(TOWER, &id, PERCH_ARRIVAL), 0);
}

TEST(a_lock_outlasts_its_window_until_the_port_reports)
{
	open_flight(0, false);
	clear_other();
	make_list(ALICE);
	assert_int_equal(list.places[1]->now, PLACE_LOCKED);
	assert_int_equal(list.places[1]->status, PLACE_FREE);
	expect_remark(1, "may be moving");

	go_to(LEAVES + 12 * MINUTE);
	make_list(ALICE);
	assert_int_equal(list.places[1]->status, PLACE_LOCKED);
	expect_remark(1, "Call the port");

	assert_int_equal(unused(TOWER, "kansai", "B", ""), 0);
	make_list(ALICE);
	assert_int_equal(list.places[1]->now, PLACE_FREE);
}

TEST(the_lock_of_an_earlier_flight_is_in_the_way_only_of_a_take_off)
{
	static struct perch_port port = {
		.pads_count = 1, .pads = {{.name = "A", .lock_count = 1}}};
	struct perch_reservation next = {.id = {{1}}};

	next.movement = port.pads->lock->movement = PERCH_ARRIVAL;
	assert_null(locked_in_way(&port, "A", &next));
	next.movement = port.pads->lock->movement = PERCH_DEPARTURE;
	assert_non_null(locked_in_way(&port, "A", &next));
}

/* No port has reported either aircraft leave. */
TEST(an_unseen_emergency_is_shown_the_share_of_its_operator)
{
	const struct perch_reservation *other[2];

	open_flight(0, false);
	assert_true(book_wish(
		(struct plan_wish){"JA5", {slot_at("kansai", "B", 0)}}));
	list_day(other, "JA5");
	struct id first = write_id(&other[0]->id), own = write_id(&landing_id);

	go_to(LEAVES);
	assert_true(dispatcher_ask(other[0], PERCH_ARRIVAL));
	assert_int_equal(emergency(ALICE, &first, "kansai", "B"), 0);
	assert_int_equal(clear(TOWER, &first, PERCH_ARRIVAL), 0);
	assert_true(dispatcher_ask(find_booking(&landing_id), PERCH_ARRIVAL));
	assert_int_equal(emergency(ALICE, &own, "kansai", "A"), 0);

	assert_int_equal(
		clear(TOWER, &own, PERCH_ARRIVAL), REFUSAL_UNSEEN_EMERGENCY);
	make_list(ALICE);
	assert_int_equal(list.places[0]->now, PLACE_LOCKED);
	expect_remark(0, "No port has reported");
}

TEST(an_unseen_emergency_takes_no_slot_but_other_pads_come_first)
{
	const struct perch_reservation *other[2];

	open_flight(0, false);
	assert_true(book_wish(
		(struct plan_wish){"JA5", {slot_at("kansai", "B", 0)}}));
	list_day(other, "JA5");
	struct id made_up = write_id(&other[0]->id);

	fly_until(3);
	assert_true(dispatcher_ask(other[0], PERCH_ARRIVAL));
	assert_int_equal(emergency(ALICE, &made_up, "kansai", "B"), 0);
	assert_int_equal(close_pad(TOWER, "kansai", "A", 0, 0, "lid"), 0);
	expect_list(ALICE, "kansai/A closed, kansai/B 10-15, *kansai/C 10-15, "
			   "haneda/A 6-11, naha/A 13.5-18.5");
}

TEST(a_postponed_slot_hides_no_earlier_one)
{
	open_flight(0, false);
	fly_until(11);
	struct id id = write_id(&landing_id);
	assert_int_equal(go_around(ALICE, &id, "kansai", "A",
				 LEAVES + 30 * MINUTE, LEAVES + 35 * MINUTE),
		0);
	assert_int_equal(set_rule(TOWER, "naha", "short", "length > 3"), 0);
	expect_list(ALICE, "*kansai/A 11.5-16.5, kansai/B 11.5-16.5, kansai/C "
			   "11.5-16.5, haneda/A 21-26, naha/A 14.5-16.5");
}

/* ---- a policy's choice ---- */

static void stop_at_kansai(const char *pad, const char *reason)
{
	assert_int_equal(
		stop_pad_in(new_tx(TOWER, TX_MODE_ALL), "kansai", pad, reason),
		0);
}

static void expect_choice(struct place_wishes wishes, const char *expected)
{
	char text[80] = "none";

	make_list(ALICE);
	const struct landing_place *place = places_choose(&list, &wishes);
	if (place != NULL)
		snprintf(text, sizeof(text), "%s/%s", place->port->name,
			place->pad);
	assert_string_equal(text, expected);
}

TEST(a_policy_takes_the_same_port_then_the_alternate_then_the_earliest_slot)
{
	const struct place_wishes any = {0};

	open_flight(0, true);
	fly_until(11);
	stop_at_kansai("A", "a gull");
	expect_choice(any, "kansai/B");
	assert_int_equal(list.places[0]->status, PLACE_STOPPED);
	expect_remark(0, "a gull");
	expect_choice((struct place_wishes){.last = 1 << 1}, "kansai/C");

	stop_at_kansai("B", "");
	assert_int_equal(
		close_pad(TOWER, "kansai", "C", 0, LEAVES + 12 * MINUTE, "lid"),
		0);
	expect_choice(any, "naha/A");
	expect_choice((struct place_wishes){true, 399, 10000}, "kansai/C");
	expect_choice(
		(struct place_wishes){true, 10000, 10000, "USD"}, "haneda/A");

	assert_int_equal(set_rule(TOWER, "naha", "wind", "wind > 10"), 0);
	expect_choice(any, "kansai/C");
	silent_port = "kansai";
	expect_choice(any, "haneda/A");

	port_without_controller = "haneda";
	make_list(ALICE);
	port_without_controller = "";
	assert_null(places_choose(&list, &any));
}

TEST(a_policy_keeps_a_slot_that_is_still_the_earliest)
{
	open_flight(0, false);
	fly_until(10);
	for (size_t i = 1; i < 3; i++)
		stop_at_kansai(pads[i], "");

	/* No obstacle explains the wait, so the same pad would not help. */
	expect_choice((struct place_wishes){0}, "naha/A");
	assert_int_equal(
		close_pad(TOWER, "kansai", "A", 0, LEAVES + 11 * MINUTE, "lid"),
		0);
	expect_choice((struct place_wishes){0}, "none");
}

TEST(a_take_off_is_planned_into_the_window_of_an_aircraft_that_waits)
{
	open_flight(0, false);
	fly_until(3);
	struct plan_wish wish = {
		"JA2", {slot_at("kansai", "A", 11), slot_at("naha", "A", 30)}};
	assert_false(book_wish(wish));

	go_to(LEAVES + 10 * MINUTE);
	assert_true(book_wish(wish));
	assert_int_equal(find_booking(&landing_id)->state, PERCH_CONFIRMED);
}

TEST(a_port_out_of_reach_is_not_the_best)
{
	open_flight(0, false);
	assert_int_equal(
		set_location(AUTHORITY, "naha", 1260000000, 3190000000), 0);
	fly_until(3);
	silent_port = "kansai";
	for (size_t i = 0; i < 2; i++)
		assert_int_equal(
			close_pad(TOWER, "haneda", pads[i], 0, 0, "fire"), 0);
	make_list(ALICE);
	assert_null(list.best);
	expect_remark(4, "may end before");
}

TEST(the_nearest_ports_are_near_the_aircraft_or_its_destination)
{
	static const struct perch_location all[] = {{"far", -17, 0},
		{"from", -17, 179.8}, {"behind", -17, 179.81},
		{"e", -17, 179.99}, {"d", -17, -179.99}, {"to", -17, -179.8},
		{"c", -17, -179.77}, {"a", -17, -179.79}, {"b", -17, -179.82}};
	const struct place_question halfway = {{.port = "to", .start = HOUR},
		.origin = "from", .now = HOUR / 2};

	places_begin(&list, &halfway, all, sizeof(all) / sizeof(*all));
	assert_int_equal(list.port_count, 7);
	for (size_t i = 0; i < 5; i++)
		assert_string_equal(
			list.ports[2 + i].name, ((char[]){(char)('a' + i), 0}));
	assert_in_range(list.ports[6].arrival - HOUR / 2, 85000, 95000);
}

/* ---- random days ---- */

static struct random dice;

static time_ms below(size_t bound)
{
	return (time_ms)random_below(&dice, bound);
}

static void make_trouble(size_t number)
{
	size_t at = (size_t)below(3);
	const char *port = ports[at], *pad = pads[below(at + 1)];
	struct plan_wish wish = {.halves = {slot_at(port, pad, 2 + below(40))}};

	snprintf(wish.aircraft, PLAN_NAME_SIZE, "JB%zu", number);
	wish.halves[0].start += below(60) * 1000;
	if (below(5) > 0)
		(void)book_wish(wish);
	else if (below(3) > 0)
		(void)close_pad(TOWER, port, pad, 0,
			f->now + (1 + below(50)) * MINUTE, "lid");
	else
		(void)landed(TOWER, port, pad, NULL, wish.aircraft);
}

static void divert_and_land(const struct landing_place *place)
{
	const struct perch_reservation *landing = find_booking(&landing_id);
	struct record_party party;

	go_to(f->now + below(PLACES_LEAD_MS));
	/* A slot that has begun may be paid for a minute more by now. */
	int64_t minute = strcmp(landing->port, "naha") == 0 ? 20 : 10;
	int64_t before = bill() + (f->now > landing->start ? minute : 0);
	sign_place(place);
	EXPECT(landing->state == PERCH_CONFIRMED &&
			landing->start == place->start &&
			strcmp(landing->port, place->port->name) == 0 &&
			strcmp(landing->pad, place->pad) == 0,
		"the landing gets another slot");

	assert_true(state_party(f->memory.state, &keys_of(ALICE)->key, &party));
	EXPECT(party.emergencies == 0, "the signed price is too low");
	EXPECT(place->has_price &&
			bill() - before <= (int64_t)place->price.price,
		"it costs %d, not %d", (int)(bill() - before),
		(int)place->price.price);

	go_to(place->start);
	EXPECT(dispatcher_move(landing), "the landing gets no clearance");
}

TEST(each_free_place_is_granted_at_its_price_and_cleared)
{
	const char *wanted = getenv("PERCH_SEEDS");
	size_t seeds = wanted != NULL ? strtoul(wanted, NULL, 10) : 100,
	       landings = 0;

	for (size_t seed = 0; seed < seeds; seed++) {
		snprintf(test_place, sizeof(test_place), "seed %zu", seed);
		random_seed(&dice, seed);
		open_flight(below(3) * 20000, below(2) == 0);
		fly_until(1);
		for (size_t i = (size_t)below(25); i > 0; i--)
			make_trouble(i);
		go_to(f->now + below(20 * MINUTE));

		/* No port has a rule, so the dry runs must find nothing new. */
		make_list(ALICE);
		for (size_t i = 0; i < list.count; i++)
			EXPECT(list.places[i]->status != PLACE_REFUSED,
				"place %zu is refused", i);

		const struct landing_place *place =
			list.places[below(list.count)];
		if (place->status == PLACE_FREE) {
			divert_and_land(place);
			landings++;
		}
	}
	print_message("%zu landings\n", landings);
	assert_true(landings > seeds / 2);
}
