/* tests/unit/service/parties.c -- the bus gets each key of the ledger, only
 * once, and only for as long as the ledger has it. */
/* test: short sanitized */
#include "bus/internal.h"
#include "contract/state/fill.h"
#include "unit/fixtures/device_ops.h"
#include "unit/fixtures/flight_ops.h"
#include "service/parties.h"

enum { COUNT = 300 }; /* more new keys than one call takes */

static struct bus *bus;
static struct parties parties;

static void open_all(void)
{
	struct state_limits limits = state_limits_small;

	ledger_open();
	limits.operators_max = 2 * COUNT;
	limits.parties_max = 3 * COUNT;
	ledger_restart(&limits);
	assert_int_equal(bus_open(&bus, keys_of(ALICE)), ERR_OK);
}

static void close_all(void)
{
	parties_free(&parties);
	bus_close(&bus);
	ledger_close();
}

AROUND_EACH(open_all, close_all);

static struct key numbered_key(int number)
{
	uint8_t seed[32] = {98, (uint8_t)number, (uint8_t)(number >> 8)};
	struct keypair pair;

	keypair_from_seed(&pair, seed);
	return pair.key;
}

static void enrol(int number)
{
	struct record_party party = {.key = numbered_key(number),
		.name = view_text("new"),
		.role = ROLE_OPERATOR,
		.up = 1};

	assert_int_equal(state_add_party(f->memory.state, &party), ERR_OK);
}

static const struct bus_key *find(const struct key *key)
{
	uint8_t curve[KEY_SIZE];

	assert_int_equal(curve_from_key(curve, key), ERR_OK);
	return key_table_find(&bus->keys, curve);
}

static bool is_valid(const struct key *key)
{
	return find(key) != NULL && find(key)->is_valid;
}

static bool is_admitted(int number)
{
	struct key key = numbered_key(number);

	return is_valid(&key);
}

static bool add_keys(void)
{
	return parties_update(&parties, bus, f->memory.state, f->now);
}

static void add_all_keys(void)
{
	while (add_keys())
		continue;
}

static void assert_refused(const struct key *key, const char *cause)
{
	const char *text =
		parties_refusal(&parties, f->memory.state, key, f->now).text;

	assert_false(is_valid(key));
	assert_non_null(text);
	assert_non_null(strstr(text, cause));
}

TEST(a_change_costs_one_call)
{
	struct state *state = f->memory.state;
	int calls = 1;

	for (int i = 0; i < COUNT; i++)
		enrol(i);
	while (add_keys())
		calls++;
	assert_true(calls > COUNT / 64);
	assert_int_equal(bus->keys.map.count, state_party_count(state));

	enrol(COUNT);
	assert_false(add_keys());
	assert_true(is_admitted(COUNT));

	struct key key = numbered_key(COUNT + 1);
	state_replace_key(state, COUNT / 2, &key);
	assert_false(add_keys());
	assert_true(is_admitted(COUNT + 1));
}

TEST(another_party_takes_the_number_of_a_reverted_one)
{
	struct arena *arena = state_arena(f->memory.state);
	arena_mark mark = arena_now(arena);

	enrol(0);
	enrol(1);
	assert_false(add_keys());
	arena_rollback(arena, mark);
	enrol(2);
	assert_false(add_keys());
	assert_true(is_admitted(2));
	assert_false(is_admitted(0) || is_admitted(1));

	enrol(3);
	assert_false(add_keys());
	assert_true(is_admitted(3));
}

TEST(a_device_comes_and_goes)
{
	struct arena *arena = state_arena(f->memory.state);
	const struct key *key = &phone(1)->key;

	add_all_keys();
	assert_int_equal(add_device(ALICE, 1, DEVICE_FLY), 0);
	assert_int_equal(add_device(ALICE, 2, DEVICE_FLY), 0);
	assert_false(add_keys());
	assert_true(is_valid(key));
	assert_true(key_equal(&find(key)->share.party,
		&find(&keys_of(ALICE)->key)->share.party));
	assert_false(key_equal(&find(key)->share.party,
		&find(&keys_of(BOB)->key)->share.party));

	arena_mark mark = arena_now(arena);
	assert_int_equal(remove_device(ALICE, key), 0);
	assert_false(add_keys());
	assert_refused(key, "removed");
	assert_true(is_valid(&phone(2)->key));
	assert_int_equal(parties.revoked, 1);

	arena_rollback(arena, mark);
	assert_false(add_keys());
	assert_true(is_valid(key));
}

TEST(a_device_ends_without_a_block)
{
	assert_int_equal(add_device_named(new_tx(ALICE, TX_MODE_ALL), phone(1),
				 "alice", DEVICE_FLY, f->now + MINUTE),
		0);
	f->now += MINUTE - 1;
	add_all_keys();
	assert_true(is_valid(&phone(1)->key));
	f->now++;
	assert_false(add_keys());
	assert_refused(&phone(1)->key, "expired");
}

TEST(the_bus_forgets_what_the_ledger_forgets)
{
	for (int i = 0; i < 2 * DEVICES_MAX; i++) {
		assert_int_equal(add_device(ALICE, i, DEVICE_FLY), 0);
		assert_int_equal(remove_device(ALICE, &phone(i)->key), 0);
		add_all_keys();
	}
	assert_int_equal(bus->keys.map.count,
		state_party_count(f->memory.state) + DEVICES_MAX);

	/* Another party gets a key in the block in which Alice forgets it. */
	assert_int_equal(add_device(ALICE, 0, DEVICE_FLY), 0);
	assert_int_equal(add_device(TOWER, DEVICES_MAX, DEVICE_MANAGE), 0);
	add_all_keys();
	assert_true(is_valid(&phone(DEVICES_MAX)->key));
}

/* The state of protocol version 1 does not remember a replaced key. */
TEST(the_last_replaced_key_is_kept)
{
	struct state *state = f->memory.state;
	uint32_t party = state_party_count(state);
	struct key keys[3] = {
		numbered_key(0), numbered_key(1), numbered_key(2)};

	enrol(0);
	for (int i = 0; i < 2; i++) {
		add_all_keys();
		state_replace_key(state, party, &keys[i + 1]);
		assert_false(add_keys());
		assert_refused(&keys[i], "replaced");
	}
	assert_refused(&keys[0], "not enrolled");
	assert_int_equal(bus->keys.map.count, state_party_count(state) + 1);
	assert_int_equal(parties.replaced.count, 1);
}

/* The genesis makes each node a party. Its peers would no longer hear it. */
TEST(a_node_keeps_its_key_when_that_of_its_party_is_replaced)
{
	struct state *state = f->memory.state;
	struct record_node node = {
		.key = numbered_key(0), .name = view_text("new"), .role = 2};
	struct key key = node.key;

	enrol(0);
	assert_int_equal(state_add_node(state, &node), ERR_OK);
	add_all_keys();
	for (int i = 1; i <= 2; i++) {
		assert_int_equal(replace_key(&key, &phone(i)->key), 0);
		key = phone(i)->key;
		add_all_keys();
		assert_true(is_valid(&node.key));
		assert_null(parties_refusal(&parties, state, &node.key, f->now)
				    .text);
	}
}

static void set_up(enum who who, bool up)
{
	assert_int_equal(set_party(AUTHORITY, &keys_of(who)->key, 9, up), 0);
	add_all_keys();
}

static void book_in_an_hour(enum who who)
{
	add_reserve(new_tx(who, TX_MODE_ALL), "east", "a", f->now + HOUR,
		f->now + HOUR + MINUTE, "X7", 0, MOVEMENT_ARRIVAL);
	assert_int_equal(submit_op(), 0);
}

TEST(a_suspension_locks_out_each_key)
{
	assert_int_equal(add_device(ALICE, 1, DEVICE_FLY), 0);
	book_in_an_hour(ALICE);
	add_all_keys();

	set_up(ALICE, false);
	assert_refused(&keys_of(ALICE)->key, "suspended");
	assert_refused(&phone(1)->key, "suspended");

	set_up(ALICE, true);
	assert_true(is_valid(&keys_of(ALICE)->key) && is_valid(&phone(1)->key));

	parties.is_open = true;
	set_up(ALICE, false);
	assert_true(is_valid(&keys_of(ALICE)->key));
}

/* An emergency can come at any time, and must find the staff's stop. */
TEST(a_suspended_port_can_still_stop_its_pads)
{
	const struct key *worker = &phone(1)->key;

	assert_int_equal(add_device(TOWER, 1, DEVICE_MANAGE), 0);
	set_up(TOWER, false);
	assert_true(is_valid(&keys_of(TOWER)->key) && is_valid(worker));
	assert_null(parties_refusal(&parties, f->memory.state, worker, f->now)
			    .text);
}

TEST(a_pilot_reads_until_the_landing)
{
	const struct key *pilot = &keys_of(ALICE)->key;
	struct flight_plan flight = take_off();

	book_in_an_hour(BOB);
	set_up(ALICE, false);
	set_up(BOB, false);
	assert_refused(&keys_of(BOB)->key, "suspended");

	next_block(10 * MINUTE);
	add_all_keys();
	assert_true(is_valid(pilot));

	/* From version 3 on, only a landing with a lock ends the flight. */
	if (!ledger_is_v2()) {
		assert_int_equal(
			request_clearance(ALICE, &flight.arrival, 1), 0);
		assert_int_equal(
			clear(WEST_TOWER, &flight.arrival, MOVEMENT_ARRIVAL),
			0);
	}
	assert_int_equal(
		landed(WEST_TOWER, "west", "b", &flight.arrival, "X1"), 0);
	f->now += SUSPENSION_SEARCH_MS;
	add_all_keys();
	assert_true(is_valid(pilot));

	f->now += SUSPENSION_GRACE_MS;
	add_all_keys();
	assert_refused(pilot, "suspended");
}

TEST(a_pilot_from_a_field_reads_before_asking_to_land)
{
	const struct key *pilot = &keys_of(ALICE)->key;

	if (ledger_is_v2())
		return;
	book_in_an_hour(ALICE);
	set_up(ALICE, false);
	assert_refused(pilot, "suspended");

	next_block(30 * MINUTE);
	add_all_keys();
	assert_true(is_valid(pilot));

	next_block(HOUR);
	add_all_keys();
	assert_refused(pilot, "suspended");
}

/* The operator's office can be wrong, and its pilot has an emergency then. */
TEST(a_pilot_reads_on_after_an_ended_flight)
{
	struct flight_plan flight = take_off();

	assert_int_equal(end_flight(ALICE, &flight.arrival), 0);
	set_up(ALICE, false);
	assert_int_equal(is_valid(&keys_of(ALICE)->key), !ledger_is_v2());
}

TEST(go_arounds_do_not_keep_a_reader_for_ever)
{
	const struct key *pilot = &keys_of(ALICE)->key;
	struct flight_plan flight = take_off();

	set_up(ALICE, false);
	for (int i = 0; i < SUSPENSION_FLIGHT_MS / HOUR; i++) {
		assert_true(is_valid(pilot));
		next_block(HOUR);
		assert_int_equal(go_around(ALICE, &flight.arrival, "west", "b",
					 f->now + MINUTE, f->now + 9 * MINUTE),
			0);
		add_all_keys();
	}
	assert_refused(pilot, "suspended");
}
