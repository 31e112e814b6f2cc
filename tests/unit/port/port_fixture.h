/* tests/unit/port/port_fixture.h -- nodes and an evaluator for tests of
 * the controller's view (shared/port/port.h). They answer each query in
 * the next step, as the test has set them up. */
#ifndef PERCH_TESTS_UNIT_PORT_PORT_FIXTURE_H
#define PERCH_TESTS_UNIT_PORT_PORT_FIXTURE_H

#include "unit/unit.h"

#include <string.h>

#include "client/convert.h"
#include "contract/refusal.h"
#include "port/core/query.h"
#include "port/port.h"

enum { STEP_MS = 50, SECOND = 1000, MINUTE = 60000, HOUR = 60 * MINUTE };
enum { HEIGHT = 10000, BOOKED_MAX = 600, KINDS_MAX = 32, VOTERS = 4 };
enum { ALL = (1 << VOTERS) - 1 }; /* voters, one bit each */

#define BEGIN INT64_C(1800000000000)

/* How a voter falsifies the heights in its answers. */
enum lie {
	LIE_NONE,
	LIE_HIGH,   /* a height and a change that do not exist */
	LIE_CHANGE, /* each block concerns the port */
	LIE_LOW,    /* no block has concerned the port since it connected */
	LIE_STALE,  /* its height is 1 */
};

static struct port_logic port;
static struct port_actions actions; /* the last step's */

static struct port_world {
	struct port_config config;
	struct interlock interlock;
	struct journal journal;
	time_ms elapsed, wall_error;
	time_ms drift; /* the monotonic clock's error */

	struct port_block head;
	uint64_t changed; /* the last block that concerned the port */
	struct perch_port record;
	size_t count;
	struct perch_reservation booked[BOOKED_MAX];
	struct lease_book books[VOTERS];
	time_ms voter_errors[VOTERS]; /* how far their clocks are ahead */
	struct voters_quorum quorum;
	enum lie lies[VOTERS];
	uint64_t connections[VOTERS];
	unsigned silent_voters;      /* one bit each */
	unsigned unconfirmed_voters; /* the same: they reach no majority */
	bool is_cut_off, is_evaluator_silent, are_pads_silent;
	const char *aircraft;    /* on each pad; NULL: they are empty */
	bool is_aircraft_silent; /* as the cause of `are_pads_silent` */
	bool is_position_off;    /* another cause */
	bool is_unwired;         /* the voters record no heartbeat of its key */
	bool do_pads_refuse, are_pads_bound, has_rival;
	bool is_deaf; /* the port's radio is dead */
	double wind;  /* that the pads measure; 0: they have no sensor */
	unsigned weather_fields;     /* that the port's rules read */
	struct core_weather weather; /* its last report */
	struct port_block
		frozen; /* the evaluator's block; height 0: the head */
	/* Takes a step in place of port_step, or NULL. */
	void (*step)(const struct port_event *event);

	/* For each type of action and of note: how many came, and the last. */
	size_t counts[KINDS_MAX], note_counts[KINDS_MAX];
	struct port_action last[KINDS_MAX], last_note[KINDS_MAX];
	bool is_open[KINDS_MAX];
	size_t core_counts[KINDS_MAX];
	struct core_action last_core[KINDS_MAX];
} world;

static inline time_ms true_time(void)
{
	return BEGIN + world.elapsed;
}

static inline struct clocks clocks(void)
{
	return (struct clocks){true_time() + world.wall_error,
		HOUR + world.elapsed + world.drift};
}

static inline void record_actions(void)
{
	for (size_t i = 0; i < actions.core.count; i++) {
		const struct core_action *action = &actions.core.items[i];

		world.core_counts[action->type]++;
		world.last_core[action->type] = *action;
	}

	for (size_t i = 0; i < actions.count; i++) {
		const struct port_action *action = &actions.items[i];

		world.counts[action->type]++;
		world.last[action->type] = *action;
		world.is_open[action->type] = true;
		if (action->type == PORT_LOG) {
			world.note_counts[action->note]++;
			world.last_note[action->note] = *action;
		}
	}
}

static inline void send_event(struct port_event event)
{
	event.clocks = clocks();
	if (world.step != NULL)
		world.step(&event);
	else
		port_step(&port, &event, &actions);
	record_actions();
}

/* True once for each query of this type. */
static inline bool take(enum port_action_type type)
{
	bool was_open = world.is_open[type];

	world.is_open[type] = false;
	return was_open;
}

static inline struct port_block evaluators_block(void)
{
	return world.frozen.height != 0 ? world.frozen : world.head;
}

static inline void send_timetable(void)
{
	const struct port_action *query = &world.last[PORT_READ_TIMETABLE];
	size_t count = query->count < world.count ? query->count : world.count;

	if (query->count == 0) /* the query asks for all reservations */
		count = world.count;
	while (count < world.count &&
		world.booked[count - 1].start <= query->time)
		count++;
	send_event((struct port_event){.type = PORT_TIMETABLE,
		.read = PORT_READ_PROVED,
		.block = evaluators_block(),
		.timetable = {&world.record, world.booked, count,
			count < world.count}});
}

static inline void name_heights(struct perch_lease *out, enum lie lie)
{
	out->height = world.head.height;
	out->changed =
		world.changed < out->height ? world.changed : out->height;
	if (lie == LIE_HIGH)
		out->height = out->changed = 1000 * world.head.height;
	if (lie == LIE_CHANGE)
		out->changed = out->height;
	if (lie == LIE_LOW)
		out->changed = 0;
	if (lie == LIE_STALE)
		out->height = out->changed = 1;
}

/* Let a voter record the heartbeat now, and return its answer. */
static inline struct port_lease_answer answer_of(
	uint8_t voter, struct heartbeat beat)
{
	struct lease_book *book = &world.books[voter];
	bool is_granted = !world.is_unwired &&
			  lease_book_record(book, &beat, true_time());
	struct lease lease =
		lease_book_answer(book, &beat, is_granted, true_time());
	struct port_lease_answer answer = {{{voter}}, 1, world.quorum,
		(time_ms)beat.sequence, .connection = world.connections[voter]};

	lease.time = (uint64_t)(true_time() + world.voter_errors[voter]);
	lease_export(&answer.lease, &lease);
	if ((world.unconfirmed_voters >> voter & 1) == 0)
		name_heights(&answer.lease, world.lies[voter]);
	return answer;
}

static inline void answer_heartbeat(struct heartbeat beat)
{
	for (uint8_t i = 0; i < VOTERS; i++) {
		if ((world.silent_voters >> i & 1) != 0)
			continue;

		struct port_lease_answer answer = answer_of(i, beat);
		send_event((struct port_event){PORT_LEASE, .lease = &answer});
	}
}

static inline struct pad_state measure(void)
{
	struct pad_state state = {.is = PAD_EMPTY,
		.is_silent = world.is_aircraft_silent,
		.is_position_off = world.is_position_off,
		.is_bound = world.are_pads_bound,
		.has_rival = world.has_rival,
		.is_deaf = world.is_deaf,
		.measured = port_time(&port, clocks())};

	state.refusal[0] = world.do_pads_refuse ? 'x' : '\0';
	if (world.wind != 0)
		state.weather[WEATHER_WIND] =
			(struct weather_reading){world.wind, state.measured};
	if (world.are_pads_silent || world.has_rival) {
		state.is = PAD_UNKNOWN;
	} else if (world.aircraft != NULL) {
		state.is = PAD_OCCUPIED;
		memcpy(state.aircraft, world.aircraft, strlen(world.aircraft));
	}
	return state;
}

static inline void answer_queries(void)
{
	if (world.is_cut_off)
		return;

	if (take(PORT_SEND_HEARTBEAT))
		answer_heartbeat(*world.last[PORT_SEND_HEARTBEAT].heartbeat);
	if (!world.is_evaluator_silent && take(PORT_PROBE_EVALUATOR))
		send_event((struct port_event){
			PORT_PROBE, .block.height = evaluators_block().height});
	if (!world.is_evaluator_silent && take(PORT_READ_TIMETABLE))
		send_timetable();
	if (take(PORT_READ_RULES))
		send_event((struct port_event){PORT_RULES, .block = world.head,
			.weather_fields = world.weather_fields,
			.weather = world.weather});
}

static inline void pass_time(time_ms how_long)
{
	struct pad_state states[PERCH_PADS_MAX] = {0};

	for (time_ms end = world.elapsed + how_long; world.elapsed < end;) {
		world.elapsed += STEP_MS;
		for (size_t i = 0; i < port.pad_count; i++)
			states[i] = measure();
		send_event((struct port_event){
			port.pad_count > 0 ? PORT_PADS : PORT_TIME,
			.states = states});
		answer_queries();
	}
}

/* Add blocks that concern only other ports. */
static inline struct port_block add_other_blocks(uint64_t count)
{
	world.head.height += count;
	world.head.time = true_time();
	return world.head;
}

/* Add blocks, the last of which concerns this port. No feed brings them. */
static inline struct port_block add_blocks(uint64_t count)
{
	world.changed = add_other_blocks(count).height;
	return world.head;
}

/* Other ports fly: a block in each step. */
static inline void pass_busy_time(time_ms how_long)
{
	for (time_ms time = 0; time < how_long; time += STEP_MS) {
		add_other_blocks(1);
		pass_time(STEP_MS);
	}
}

/* Pass the time until the next heartbeat is sent, and return that. The voters
 * answer in the same step, if they do at all. */
static inline struct heartbeat next_heartbeat(void)
{
	size_t count = world.counts[PORT_SEND_HEARTBEAT];

	for (time_ms i = 0; world.counts[PORT_SEND_HEARTBEAT] == count;
		i += STEP_MS) {
		assert_true(i < LEASE_HEARTBEAT_MS);
		pass_time(STEP_MS);
	}
	return *world.last[PORT_SEND_HEARTBEAT].heartbeat;
}

static inline bool is_current(void)
{
	return core_is_synced(&port.core);
}

static inline uint64_t state_at_voter(void)
{
	return lease_book_read(&world.books[0], view_text(""), true_time())
		.state;
}

/* Deliver a block with one operation. */
static inline void deliver(struct port_event event, struct perch_op op,
	struct perch_outcome outcome)
{
	event.type = PORT_OP;
	event.op = &op;
	event.outcome = &outcome;
	send_event(event);
	event.type = PORT_BLOCK;
	send_event(event);
}

/* Put an operation into a new block of the feed. */
static inline void publish(struct perch_op op, struct perch_outcome outcome)
{
	deliver((struct port_event){.block = add_blocks(1)}, op, outcome);
}

/* Append a landing on pad A. Its id begins with its index plus 1. */
static inline struct perch_reservation *book(time_ms after)
{
	struct perch_reservation *r = &world.booked[world.count++];

	*r = (struct perch_reservation){
		.id = {{(uint8_t)world.count, (uint8_t)(world.count >> 8)}},
		.port = "haneda",
		.pad = "A",
		.aircraft = "JA01",
		.movement = PERCH_ARRIVAL,
		.state = PERCH_CONFIRMED,
		.start = true_time() + after,
		.end = true_time() + after + MINUTE};
	return r;
}

/* Give the reservation a clearance of one minute, and pad A its lock. */
static inline struct perch_lock *lock_pad(struct perch_reservation *r)
{
	struct perch_pad *pad = &world.record.pads[0];

	r->state = PERCH_CLEARED;
	r->until = true_time() + MINUTE;
	pad->lock_count = 1;
	pad->lock[0] = (struct perch_lock){.number = 1,
		.first = 1,
		.reservation = r->id,
		.aircraft = "JA01",
		.movement = r->movement,
		.from = true_time(),
		.until = r->until};
	return pad->lock;
}

static inline void set_feed(enum perch_err err)
{
	send_event((struct port_event){PORT_FEED_STATE, .err = err});
}

/* Start the controller, and let it read its first timetable. */
static inline void start(void)
{
	port_end(&port);
	world.interlock.pad_count = 0;
	port_start(&port, &world.config, clocks());
	pass_time(2 * STEP_MS);
}

static inline void start_with_feed(void)
{
	start();
	set_feed(PERCH_OK);
	pass_time(SECOND);
	assert_true(port.is_synced);
}

/* New connections cause one more read, after the next block of any port. */
static inline void pass_first_block(void)
{
	add_other_blocks(1);
	next_heartbeat();
	assert_int_equal(port.core.read_height, world.head.height);
}

/* Start with a feed, but only two voters answer, and their clocks are too far
 * apart to bound the port's. */
static inline void start_without_quorum(void)
{
	world.silent_voters = 12;
	world.voter_errors[0] = -10 * HOUR;
	world.voter_errors[1] = 10 * HOUR;
	start_with_feed();
	pass_time(TENURE_ALONE_MS);
}

static inline void set_up(void)
{
	memset(&world, 0, sizeof(world));
	world.config =
		(struct port_config){.core = {.port = "haneda",
					     .clearance_ms = MINUTE,
					     .weather_ms = MINUTE,
					     .interlock = &world.interlock,
					     .journal = &world.journal},
			.interlock = &world.interlock,
			.evaluator_count = 2};
	world.record = (struct perch_port){.name = "haneda",
		.next_number = 1,
		.version = 4,
		.pads_count = 1,
		.pads = {{.name = "A", .open = true}}};
	world.quorum = (struct voters_quorum){2, 3};
	add_blocks(HEIGHT);
}

static inline void tear_down(void)
{
	port_end(&port);
}

AROUND_EACH(set_up, tear_down);

#endif
