/* tests/unit/extras/fly/missions_fixture.h -- `fly --mavlink` with a
 * simulated clock.
 *
 * The options, the pilot, the tracker, the price limits and the file of
 * bookings are real, and missions_ledger.h has the real contract. The aircraft
 * is the simulator's ArduCopter, which flies its mission by itself. This file
 * takes the place of fly/loop.c and the sockets: the radio loses nothing, and
 * each call is answered in the next step.
 *
 * A test plays the crew, who read only the ground station.
 */
#ifndef PERCH_TESTS_UNIT_WALLET_MISSIONS_FIXTURE_H
#define PERCH_TESTS_UNIT_WALLET_MISSIONS_FIXTURE_H

#include "missions_ledger.h"
#include "unit/fixtures/directory.h"

#include "fly/pilot/autopilot/tracker.h"
#include "sim/island/craft.h"
#include "fly/command.h"
#include "fly/fly.h"

enum mission_place {
	HANEDA_A,
	HANEDA_B,
	KANSAI_A,
	KANSAI_B,
	FIELD,
	PADS = FIELD
};
enum { STEP_MS = 50, CALLS_MAX = 24, TEXTS_MAX = 256, WORDS_MAX = 16 };

#define PATIENCE (10 * MINUTE)

/* A flight between the ports takes about 100 s. */
static const struct spot spots[] = {
	{0, 0}, {50, 0}, {0, 450}, {50, 450}, [FIELD] = {-200, 225}};
static const struct site sites[PADS] = {{"haneda", "A", "haneda/A"},
	{"haneda", "B", "haneda/B"}, {"kansai", "A", "kansai/A"},
	{"kansai", "B", "kansai/B"}};
static struct craft craft;

/* The test sets the first group. */
static struct mission_world {
	struct perch_key key;
	int stop_s;           /* the mission's wait at each stop */
	bool is_still;        /* the aircraft only sends its telemetry */
	bool hides_mission;   /* the aircraft does not send its mission */
	bool is_frozen;       /* the wallet's process */
	bool are_nodes_down;  /* the evaluator still answers */
	bool loses_receipts;  /* the ledger takes bookings, but does not answer
			       */
	const char *keyboard; /* answers each question; NULL: no terminal */

	size_t incursions, questions;
	const struct site *pad; /* the aircraft stands there, or NULL */
	const char *ending;     /* the word of a mission that has just ended */
	size_t text_count, read_count;
	struct station_text {
		time_ms at;
		char text[PILOT_TEXT_SIZE];
	} texts[TEXTS_MAX];
} world;

/* A run of the wallet. Only its files outlast it. */
static struct mission_run {
	char line[2 * PATH_SIZE]; /* the options point into this */
	struct wallet wallet;
	struct fly fly;
	struct site sites[PADS]; /* as the pilot has read them */
	struct flight_tracker tracker;
	struct open_call {
		bool is_open, is_lost;
		time_ms due;
		struct pilot_action action;
		struct perch_tx tx;
	} calls[CALLS_MAX];
} run;

/* ---- the story so far ---- */

static inline void show(const char *text, size_t size)
{
	assert_true(world.text_count < TEXTS_MAX);
	struct station_text *line = &world.texts[world.text_count++];

	line->at = now;
	snprintf(line->text, sizeof(line->text), "%.*s", (int)size, text);
}

static inline void print_story(void)
{
	for (size_t i = 0; i < world.text_count; i++)
		fprintf(stderr, "%5d s  %s\n",
			(int)((world.texts[i].at - T0) / SECOND),
			world.texts[i].text);
	for (size_t i = 0; i < archive.change_count; i++) {
		const struct perch_transition *change = &archive.changes[i];
		const struct perch_reservation *r = &change->reservation;

		fprintf(stderr, "%5d s  %s/%s from %d to %d s is %s\n",
			(int)((change->time - T0) / SECOND), r->port, r->pad,
			(int)((r->start - T0) / SECOND),
			(int)((r->end - T0) / SECOND),
			perch_state_name(r->state));
	}
}

/* Like assert_true, but a failure prints all texts and transitions. */
#define EXPECT(condition, ...)                                                 \
	do {                                                                   \
		if (!(condition)) {                                            \
			print_story();                                         \
			fail_msg(__VA_ARGS__);                                 \
		}                                                              \
	} while (0)

/* ---- the wallet's calls ---- */

static inline void begin_call(const struct pilot_action *action)
{
	struct open_call *call = run.calls;
	bool is_for_nodes = action->kind == PILOT_READ_HEAD ||
			    action->kind == PILOT_READ_PROOF ||
			    action->kind == PILOT_SUBMIT;

	while (call->is_open)
		assert_true(++call < run.calls + CALLS_MAX);
	call->is_open = true;
	call->is_lost = is_for_nodes && world.are_nodes_down;
	call->due = now + (call->is_lost ? run.wallet.timeout_ms : STEP_MS);
	call->action = *action;

	if (action->tx != NULL) {
		struct id id = id_of(++f->number);

		call->tx = *action->tx;
		convert_id(&call->tx.id, &id);
	}
}

static inline struct pilot_answer answer_tx(struct open_call *call)
{
	struct result result = wallet_result_of(
		&run.wallet, execute(&call->tx, &world.key,
				     call->action.kind == PILOT_DRY_RUN));

	return (struct pilot_answer){.outcome = result.exit_code == EXIT_GRANTED
							? PILOT_GRANTED
							: PILOT_REFUSED,
		.reason = result.reason,
		.status = result.tx_status};
}

static inline struct pilot_answer answer_call(struct open_call *call)
{
	const struct pilot_action *action = &call->action;
	struct pilot_answer answer = {.outcome = PILOT_GRANTED};

	if (call->is_lost)
		return (struct pilot_answer){.reason = "timeout"};

	switch ((unsigned)action->kind) {
	case PILOT_READ_HEAD:
		answer.number = final_height();
		break;
	case PILOT_READ_PARTY:
		answer.party = read_party(&world.key);
		break;
	case PILOT_READ_LOG:
		answer.log = read_log();
		break;
	case PILOT_READ_HISTORY:
		answer.history = read_history(&action->id, action->number);
		break;
	case PILOT_READ_TIMETABLE:
		answer.timetable = read_timetable(action->port, action->from);
		break;
	case PILOT_READ_PORTS:
		answer.ports = read_ports();
		break;
	case PILOT_PROVE_PORT:
		answer.record = prove_port(action->port);
		break;
	case PILOT_READ_QUOTE:
		answer.quote = read_quote(&call->tx, &world.key);
		break;
	case PILOT_READ_PROOF:
		answer.clearance = read_proof(&action->id, action->number);
		break;
	case PILOT_READ_PLACES:
		answer.places = read_places(&action->reservation, &world.key);
		break;
	case PILOT_READ_REASON:
		break;
	case PILOT_BOOK:
		return fly_do_job(&run.fly,
			&(struct fly_call){.action = *action, .tx = &call->tx});
	default:
		return answer_tx(call);
	}
	return answer;
}

/* ---- the wallet's steps ---- */

/* Send the tracker's frames, and give it the aircraft's answers. */
static inline void exchange_frames(void)
{
	struct autopilot_outbox sent = run.tracker.out;
	struct mavlink_frame answers[CRAFT_ANSWERS_MAX];

	run.tracker.out.frame_count = run.tracker.out.note_count = 0;
	for (size_t i = 0; i < sent.frame_count && craft.is_on; i++) {
		struct mavlink_frame *frame = &sent.frames[i];

		frame->system = run.tracker.reports.status.system;
		frame->component = COMPONENT_WALLET;
		if (frame->message == MAVLINK_STATUSTEXT)
			show(mavlink_unpack_statustext(frame).text,
				MAVLINK_TEXT_MAX);
		if (frame->message == MAVLINK_MISSION_REQUEST_LIST &&
			world.hides_mission)
			continue;

		size_t count = craft_answer(&craft, answers, frame);
		for (size_t k = 0; k < count; k++)
			tracker_read(&run.tracker, &answers[k], now);
	}
}

static inline void permit(const struct pilot_permits *permits)
{
	for (size_t i = 0; i < 2 * permits->leg_count; i++)
		tracker_clear(&run.tracker, permits->generation, i / 2,
			(enum leg_end)(i % 2), permits->until[i / 2][i % 2],
			now);
	run.tracker.pad = permits->pad;
}

/* As `kill -9` does. */
static inline void kill_wallet(void)
{
	pilot_close(&run.fly.pilot);
}

static inline void step_pilot(struct pilot_event event)
{
	struct pilot_actions *actions = &run.fly.actions;

	event.now = now;
	pilot_step(run.fly.pilot, actions, &event);
	for (size_t i = 0; i < actions->count; i++) {
		const struct pilot_action *action = &actions->all[i];

		if (action->ticket != 0) {
			begin_call(action);
		} else if (action->kind == PILOT_PERMIT) {
			permit(&action->permits);
		} else if (action->kind == PILOT_SHOW_TEXT &&
			   action->text.station[0] != '\0') {
			show(action->text.station, PILOT_TEXT_SIZE);
		} else if (action->kind == PILOT_END) {
			world.ending = action->ending.word;
			fly_reset_limits(&run.fly);
			if (action->ending.is_final)
				kill_wallet();
		}
	}
}

static inline bool wallet_runs(void)
{
	return run.fly.pilot != NULL && !world.is_frozen;
}

static inline void step_wallet(void)
{
	if (now % PILOT_TICK_MS == 0) {
		tracker_step(&run.tracker, now);
		exchange_frames();
		step_pilot((struct pilot_event){
			PILOT_TICK, .aircraft = &run.tracker.reports.status});
	}

	for (size_t i = 0; i < CALLS_MAX && wallet_runs(); i++) {
		struct open_call *call = &run.calls[i];

		if (!call->is_open || now < call->due)
			continue;
		struct pilot_answer answer = answer_call(call);
		answer.ticket = call->action.ticket;
		call->is_open = false;
		step_pilot(
			(struct pilot_event){PILOT_ANSWER, .answer = answer});
	}
}

/* ---- time ---- */

static inline const struct site *pad_below(void)
{
	for (size_t i = 0; i < PADS; i++) {
		if (spot_distance(craft.place, spots[i]) < 1)
			return &sites[i];
	}
	return NULL;
}

static inline void step_aircraft(void)
{
	struct mavlink_frame reports[CRAFT_REPORTS_MAX];

	if (world.is_still)
		craft.uptime_s++;
	else
		craft_step(&craft);

	size_t count = craft.is_on ? craft_report(&craft, reports) : 0;
	for (size_t i = 0; i < count && wallet_runs(); i++)
		tracker_read(&run.tracker, &reports[i], now);
}

static inline void step_ports(bool was_on_ground)
{
	bool is_on_ground = craft.landed == ON_GROUND;

	if (is_on_ground && !was_on_ground)
		world.pad = pad_below();
	if (is_on_ground != was_on_ground && world.pad != NULL)
		world.incursions += report_movement(world.pad, is_on_ground);
	if (!is_on_ground)
		world.pad = NULL;
	if (world.are_nodes_down)
		return;

	clear_requests();
	for (size_t i = 0; i < PADS; i++)
		end_unused_lock(
			&sites[i], world.pad == &sites[i], craft.is_armed);
}

static inline void step(void)
{
	now += STEP_MS;
	finish_blocks();
	if (now % SECOND == 0) {
		bool was_on_ground = craft.landed == ON_GROUND;

		step_aircraft();
		step_ports(was_on_ground);
		finish_blocks();
	}
	if (wallet_runs())
		step_wallet();
}

static inline void run_for(time_ms duration)
{
	for (time_ms end = now + duration; now < end;)
		step();
}

#define RUN_UNTIL(condition)                                                   \
	for (time_ms limit = now + PATIENCE; !(condition); step())             \
	EXPECT(now < limit, "never: %s", #condition)

/* ---- the crew ---- */

/* Leg n takes off with item 3n + 1, and lands with the next one. */
static inline void upload_landings(
	const enum mission_place *landings, size_t count)
{
	struct craft_item items[CRAFT_ITEMS_MAX], *item = items;

	for (size_t i = 0; i < count; i++) {
		*item++ = (struct craft_item){CRAFT_TAKE_OFF, .height_m = 20};
		*item++ =
			(struct craft_item){CRAFT_LANDING, spots[landings[i]]};
		*item++ = (struct craft_item){
			CRAFT_DELAY, .seconds = world.stop_s};
	}
	craft_upload(&craft, items, 3 * count - 1);
}

#define upload(...)                                                            \
	upload_landings((enum mission_place[]){__VA_ARGS__},                   \
		sizeof((enum mission_place[]){__VA_ARGS__}) /                  \
			sizeof(enum mission_place))

static inline void carry_to(enum mission_place place)
{
	craft.place = spots[place];
	world.pad = pad_below();
}

/* Switch the aircraft on at a place, with a mission to the other places. */
#define prepare_mission(from, ...)                                             \
	(carry_to(from), craft_boot(&craft), upload(__VA_ARGS__))

/* Start `perch-wallet fly` with these further options, in place of the last. */
static inline void start_wallet(const char *options)
{
	struct position field = spot_position(spots[FIELD]);
	char *words[WORDS_MAX], *rest;
	int count = 0;

	kill_wallet();
	memset(&run, 0, sizeof(run));
	snprintf(run.line, sizeof(run.line),
		"fly --json --aircraft=" AIRCRAFT " --key=%s/alice.key "
		"--field=1,1 --field=%.6f,%.6f %s",
		top, field.latitude / 1e7, field.longitude / 1e7, options);
	for (char *word = strtok_r(run.line, " ", &rest); word != NULL;
		word = strtok_r(NULL, " ", &rest))
		words[count++] = word;
	run.wallet.command = &fly_command;
	wallet_read(&run.wallet, count, words);

	fly_prepare_missions(&run.fly, &run.wallet);
	/* A program keeps the joined values of a repeated option until it ends.
	 */
	free((void *)(uintptr_t)wallet_text(&run.wallet, "field"));
	fly_load_bookings(&run.fly);
	fly_reset_limits(&run.fly);
	run.fly.settings.sites.all = run.sites;
	run.fly.settings.sites.room = PADS;
	run.tracker.may_hold = true;
	run.fly.pilot = pilot_open(&run.fly.settings);
	world.ending = NULL;
}

/* Return how often a text was shown. */
static inline size_t times_shown(const char *text)
{
	size_t count = 0;

	for (size_t i = 0; i < world.text_count; i++)
		count += strstr(world.texts[i].text, text) != NULL;
	return count;
}

/* Wait for a text that comes after the last one that was read. */
static inline void reads(const char *text)
{
	time_ms limit = now + PATIENCE;

	do {
		for (; world.read_count == world.text_count; step())
			EXPECT(now < limit, "never shown: %s", text);
	} while (strstr(world.texts[world.read_count++].text, text) == NULL);
}

/* Wait for the end of a mission. */
static inline void ends(const char *word)
{
	RUN_UNTIL(world.ending != NULL);
	EXPECT(strcmp(world.ending, word) == 0, "it ends as %s", world.ending);
	world.ending = NULL;
}

/* Start the mission, and wait until the climb is over. */
static inline void launch(void)
{
	craft_set_mode(&craft, CRAFT_AUTO);
	if (!craft.is_armed)
		craft_arm(&craft);
	RUN_UNTIL(craft.landed == IN_AIR);
}

static inline void reads_about(const char *words, enum mission_place pad)
{
	char text[PILOT_TEXT_SIZE];

	snprintf(text, sizeof(text), "%s %s", words, sites[pad].name);
	reads(text);
}

static inline void takes_off(enum mission_place pad)
{
	reads_about("CLEARED take-off", pad);
	launch();
}

static inline void lands(enum mission_place pad)
{
	reads_about("CLEARED to land", pad);
	reads_about("landed on", pad);
}

/* Compare the states of the aircraft's reservations, in order of booking. One
 * that was ever contingent, as in an emergency, counts as that. */
static inline void expect_states(const char *expected)
{
	char found[BOOKED_MAX * 16] = "";
	size_t size = 0;

	finish_blocks();
	for (size_t i = 0; i < archive.booked_count; i++) {
		const struct mission_booking *booking = &archive.booked[i];
		unsigned state = booking->was_contingent ? PERCH_CONTINGENT
							 : booking->last.state;

		size += (size_t)snprintf(found + size, sizeof(found) - size,
			"%s%s", i > 0 ? " " : "", perch_state_name(state));
	}
	EXPECT(strcmp(found, expected) == 0, "the states are: %s", found);
}

static inline void expect_bill(uint64_t least, uint64_t most)
{
	finish_blocks();
	EXPECT(bill() >= least && bill() <= most, "the bill is %d",
		(int)bill());
}

/* ---- other people ---- */

#define GRANTED(operation) assert_int_equal(operation, REFUSAL_GRANTED)

/* Return the id of the aircraft's reservation with this number, from 0. */
static inline const struct id *booking(size_t number)
{
	static struct id id;

	finish_blocks();
	assert_true(number < archive.booked_count);
	id = write_id(&archive.booked[number].last.id);
	return &id;
}

/* Let the desk book a flight, with the company's key. Times count from now. */
static inline void desk_books(enum mission_place from, time_ms leaves,
	enum mission_place to, time_ms arrives, time_ms length)
{
	struct tx_builder *tx = new_tx(ALICE, TX_MODE_ALL);

	if (from != FIELD)
		add_reserve(tx, sites[from].port, sites[from].pad, now + leaves,
			now + leaves + length, AIRCRAFT, 1, MOVEMENT_DEPARTURE);
	add_reserve(tx, sites[to].port, sites[to].pad, now + arrives,
		now + arrives + length, AIRCRAFT, from != FIELD,
		MOVEMENT_ARRIVAL);
	GRANTED(submit_op());
}

/* Let another company take a pad. Return the id of its reservation. */
static inline struct id rival_takes(
	enum mission_place pad, time_ms from, time_ms length)
{
	GRANTED(reserve(BOB, sites[pad].port, sites[pad].pad, now + from,
		now + from + length));
	return granted_id();
}

/* Time that is given back within `notice` before its start stays due. */
static inline void port_charges(
	const char *port, const char *formula, time_ms notice)
{
	GRANTED(set_price(TOWER, port, "base", formula));
	GRANTED(set_notice(TOWER, port, notice));
}

/* ---- each test ---- */

static inline void set_up(void)
{
	make_top();
	open_two_ports();
	now += SECOND - now % SECOND;
	for (size_t i = 0; i < PADS; i++)
		place_pad(&sites[i], spot_position(spots[i]));

	world = (struct mission_world){.stop_s = 30};
	convert_key(&world.key, &keys_of(ALICE)->key);
	craft = (struct craft){.cruise_m_s = 10,
		.endurance_s = 3600,
		.battery_action = CRAFT_RETURN};
}

/* The ports must have cleared each movement of each story. */
static inline void tear_down(void)
{
	kill_wallet();
	ledger_close();
	remove_top();
	EXPECT(world.incursions == 0, "%zu incursions", world.incursions);
}

#endif
