/* tests/unit/contract/aircraft.c -- which operator an aircraft belongs to:
 * reservations for somebody else's are refused, and the authority settles a
 * dispute. */
/* test: short version_1 version_2 version_3 */
#include "unit/fixtures/ledger_ops.h"

#include "contract/state/aircraft.h"
#include "contract/state/timetable.h"
#include "contract/invariants.h"
#include "wire/aircraft_id.h"

AROUND_EACH(ledger_open, ledger_close);

enum { TAKEN = REFUSAL_AIRCRAFT_TAKEN };

/* Reserve pad c of the port `east`, a day ahead: an hour for each number. */
static uint64_t reserve_hour(enum who who, int hour, const char *aircraft)
{
	time_ms start = f->now + (24 + hour) * HOUR;

	add_reserve(new_tx(who, TX_MODE_ALL), "east", "c", start, start + HOUR,
		aircraft, 0, MOVEMENT_ANY);
	return submit_op();
}

static bool is_live(const struct id *id)
{
	return reservation_find(f->memory.state, id) != TABLE_NONE;
}

/* True if the aircraft belongs to this party. NOBODY: to none. */
static bool is_of(int who, const char *aircraft, bool registered)
{
	struct record_party party;
	bool is_registered;

	if (!state_aircraft_party(f->memory.state, view_text(aircraft), &party,
		    &is_registered))
		return who == NOBODY;
	return who != NOBODY && is_registered == registered &&
	       key_equal(&party.key, &keys_of((enum who)who)->key);
}

TEST(who_uses_it_first)
{
	assert_true(is_of(NOBODY, "X1", false));
	assert_int_equal(reserve_hour(ALICE, 0, "X1"), 0);
	struct id id = granted_id();
	assert_true(is_of(ALICE, "X1", false));
	assert_int_equal(reserve_hour(BOB, 5, "X1"), TAKEN);
	assert_int_equal(register_aircraft(BOB, "X1", BOB), TAKEN);
	assert_int_equal(reserve_hour(ALICE, 5, "X1"), 0);
	assert_int_equal(cancel(ALICE, &id), 0);
	id = granted_id();
	assert_int_equal(reserve_hour(BOB, 7, "X1"), TAKEN);

	/* A request for a clearance can name the aircraft, too. */
	assert_int_equal(reserve_hour(BOB, 7, ""), 0);
	id = granted_id();
	assert_int_equal(request_naming(BOB, &id, "X1"), TAKEN);
}

/* Each row has the ledger's form, then other spellings of the same id. */
static const char *const spellings[][8] = {
	{"JU1234567890", "ju1234567890", "JA.JU1234567890", "ＪＵ1234567890",
		"JU1234567890 ", "ja-ju 12345\u300067890",
		"ＪＡ．ｊｕ１２３４５ー６７８９０"},
	{"1581F6Q8D245P00EKS87", "1581f6q8d245p00eks87", "1581F6Q8D245POOEKS87",
		"i58If6q8d245poOeks87"},
	{"ABCD10", "ABCDIO"},
	{"0F8FAD5BD9CB469FA16570867728950E",
		"0f8fad5b-d9cb-469f-a165-70867728950e"},
	{"JA01", "ja01", "JA.01"},
	{"JA01XY", "JA_01XY\r\n"},
	{"LATE123X0"},
	{"PILOT1", "pilot-1"},
	{"JAJU123"},
};
enum { IDS = sizeof(spellings) / sizeof(spellings[0]) };

TEST(each_spelling_gives_one_id)
{
	struct aircraft_id id;

	for (size_t i = 0; i < IDS; i++) {
		for (size_t k = 0; spellings[i][k] != NULL; k++) {
			struct view text = view_text(spellings[i][k]);

			assert_int_equal(aircraft_id_read(&id, text), ERR_OK);
			assert_string_equal(id.text, spellings[i][0]);
			assert_int_equal(
				aircraft_id_is_canonical(text), k == 0);
		}
	}

	assert_int_equal(aircraft_id_read(&id, view_of("X1\0\0", 4)), ERR_OK);
	assert_string_equal(id.text, "X1");
}

TEST(texts_that_are_no_id)
{
	/* The third has a Cyrillic letter, the fourth a space of no width. */
	static const char *const texts[] = {
		" ", "ドローン1", "J\u041001", "JA\u200b01", "JA/01", "JA\xff"};
	struct aircraft_id id;

	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
		assert_int_equal(aircraft_id_read(&id, view_text(texts[i])),
			ERR_ENCODING);
	assert_int_equal(
		aircraft_id_read(
			&id, view_text("123456789012345678901234567890123")),
		ERR_LENGTH);
}

TEST(no_twin_is_registered_or_booked)
{
	for (size_t i = 0; i < IDS; i++) {
		assert_int_equal(
			register_aircraft(ALICE, spellings[i][0], ALICE), 0);

		for (size_t k = 1; spellings[i][k] != NULL; k++) {
			const char *twin = spellings[i][k];

			if (strlen(twin) > AIRCRAFT_ID_MAX)
				continue; /* no operation can hold it */
			assert_int_equal(register_aircraft(BOB, twin, BOB),
				REFUSAL_AIRCRAFT_ID);
			assert_int_equal(
				register_aircraft(AUTHORITY, twin, BOB),
				REFUSAL_AIRCRAFT_ID);
			assert_int_equal(reserve_hour(ALICE, 0, twin),
				REFUSAL_AIRCRAFT_ID);
		}
	}
}

TEST(a_twin_in_a_report_is_the_same_aircraft)
{
	struct flight_plan flight = plan_flight(HOUR);

	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, &flight.departure, 1), 0);
	struct op_clear op = good_clear(&flight.departure, MOVEMENT_DEPARTURE);
	op.on_pad = view_text("x1");
	assert_int_equal(clear_with(TOWER, &op), 0);

	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "Ｘ-1 "), 0);
	assert_false(fact_detail().incursion);
	assert_true(view_equal(fact_detail().aircraft, view_text("X1")));
	assert_false(is_live(&flight.departure));

	/* The receipt names the landing place that this report disputes. */
	assert_int_equal(landed(TOWER, "east", "b", NULL, "x1"), 0);
	assert_true(view_equal(f->result.receipt.ops[0].reservation,
		view_of(&flight.arrival, ID_SIZE)));

	assert_int_equal(landed(TOWER, "east", "a", NULL, "凧"), 0);
	assert_true(fact_detail().incursion && fact_detail().blocked);
}

TEST(registered)
{
	assert_int_equal(register_aircraft(ALICE, "X1", ALICE), 0);
	assert_true(is_of(ALICE, "X1", true));
	assert_int_equal(register_aircraft(BOB, "X1", BOB), TAKEN);
	assert_int_equal(register_aircraft(BOB, "X1", NOBODY), TAKEN);
	assert_int_equal(register_aircraft(BOB, "X2", ALICE), REFUSAL_ROLE);
	assert_int_equal(reserve_hour(BOB, 0, "X1"), TAKEN);
	assert_int_equal(reserve_hour(BOB, 0, "X11"), 0);
	assert_int_equal(reserve_hour(ALICE, 1, "X1"), 0);
	assert_int_equal(register_aircraft(ALICE, "X1", NOBODY), 0);
	assert_true(is_of(ALICE, "X1", false));
}

/* The authority can say whose an aircraft is. The other operator's reservations
 * for it are cancelled, as whole flights. */
TEST(a_dispute)
{
	struct flight_plan flight = plan_flight(10 * HOUR);

	assert_int_equal(reserve_hour(ALICE, 0, "X1"), 0);
	struct id id = granted_id();
	assert_int_equal(reserve_hour(ALICE, 1, "X2"), 0);
	struct id other = granted_id();
	assert_int_equal(
		register_aircraft(AUTHORITY, "X1", TOWER), REFUSAL_ROLE);
	assert_int_equal(register_aircraft(AUTHORITY, "X1", UNKNOWN_KEY),
		REFUSAL_UNKNOWN_PARTY);
	assert_true(is_live(&id));
	assert_int_equal(register_aircraft(AUTHORITY, "X1", BOB), 0);
	assert_true(is_of(BOB, "X1", true));
	assert_false(is_live(&id) || is_live(&flight.departure) ||
		     is_live(&flight.arrival));
	assert_true(is_live(&other));
	assert_int_equal(reserve_hour(ALICE, 0, "X1"), TAKEN);
	assert_int_equal(reserve_hour(BOB, 0, "X1"), 0);
	assert_int_equal(register_aircraft(AUTHORITY, "X1", NOBODY), 0);
	assert_true(is_of(BOB, "X1", false));
}

/* An aircraft in the air keeps its landing place, and can land. It is not in
 * the way of the operator that has the aircraft now. */
TEST(a_dispute_in_the_air)
{
	struct flight_plan flight = take_off();

	assert_int_equal(register_aircraft(AUTHORITY, "X1", BOB), 0);
	assert_true(is_live(&flight.arrival));
	struct op_reserve op =
		reserve_op("east", "c", flight.lands, flight.lands + HOUR);
	op.aircraft = view_text("X1");
	assert_int_equal(reserve_as(BOB, &op), 0);
	next_block(flight.lands - f->now);
	assert_int_equal(request_clearance(ALICE, &flight.arrival, 1), 0);
	assert_int_equal(
		clear(WEST_TOWER, &flight.arrival, MOVEMENT_ARRIVAL), 0);
	struct violation found = {0};
	assert_false(violation_in_state(f->memory.state, &found));
}

/* A cleared reservation stays. If the clearance lapses, the aircraft may still
 * be on its way, so its operator can ask again. */
TEST(a_dispute_after_the_clearance)
{
	time_ms at = f->now + HOUR;
	struct op_reserve op = reserve_op("east", "c", at, at + HOUR);

	op.aircraft = view_text("X1");
	op.movement = MOVEMENT_ARRIVAL;
	assert_int_equal(reserve_as(ALICE, &op), 0);
	struct id id = granted_id();
	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, &id, 1), 0);
	assert_int_equal(clear(TOWER, &id, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(register_aircraft(AUTHORITY, "X1", BOB), 0);
	next_block(2 * MINUTE);
	assert_int_equal(request_clearance(ALICE, &id, 2), 0);
}

TEST(a_loan)
{
	assert_int_equal(lend_aircraft(ALICE, "X1", BOB), REFUSAL_UNREGISTERED);
	assert_int_equal(register_aircraft(ALICE, "X1", ALICE), 0);
	assert_int_equal(lend_aircraft(BOB, "X1", BOB), TAKEN);
	assert_int_equal(lend_aircraft(ALICE, "X1", TOWER), REFUSAL_ROLE);
	assert_int_equal(
		lend_aircraft(ALICE, "X1", UNKNOWN_KEY), REFUSAL_UNKNOWN_PARTY);
	assert_int_equal(reserve_hour(BOB, 0, "X1"), TAKEN);

	/* The hirer flies it, but gets none of the owner's rights. */
	assert_int_equal(lend_aircraft(ALICE, "X1", BOB), 0);
	assert_int_equal(reserve_hour(BOB, 0, "X1"), 0);
	struct id hired = granted_id();
	assert_true(is_of(ALICE, "X1", true));
	assert_int_equal(register_aircraft(BOB, "X1", BOB), TAKEN);
	assert_int_equal(register_aircraft(BOB, "X1", NOBODY), TAKEN);
	assert_int_equal(lend_aircraft(BOB, "X1", NOBODY), TAKEN);

	/* The aircraft is in one place at a time. */
	add_reserve(new_tx(ALICE, TX_MODE_ALL), "east", "a", f->now + 24 * HOUR,
		f->now + 25 * HOUR, "X1", 0, MOVEMENT_ANY);
	assert_int_equal(submit_op(), REFUSAL_AIRCRAFT_BUSY);
	assert_int_equal(reserve_hour(ALICE, 2, "X1"), 0);
	struct id own = granted_id();
	add_reserve(new_tx(BOB, TX_MODE_ALL), "east", "a", f->now + 26 * HOUR,
		f->now + 27 * HOUR, "X1", 0, MOVEMENT_ANY);
	assert_int_equal(submit_op(), REFUSAL_AIRCRAFT_BUSY);

	/* The loan lasts until the owner ends it. */
	assert_int_equal(register_aircraft(ALICE, "X1", NOBODY), TAKEN);
	assert_int_equal(register_aircraft(AUTHORITY, "X1", ALICE), 0);
	assert_int_equal(lend_aircraft(ALICE, "X1", BOB), 0);
	assert_true(is_live(&hired));
	assert_int_equal(lend_aircraft(ALICE, "X1", NOBODY), 0);
	assert_true(is_live(&own) && !is_live(&hired));
	assert_int_equal(reserve_hour(BOB, 0, "X1"), TAKEN);
}

/* The end of a loan does not take the landing place of a flight. */
TEST(a_loan_ends_after_the_clearance)
{
	time_ms at = f->now + HOUR;

	assert_int_equal(register_aircraft(ALICE, "X1", ALICE), 0);
	assert_int_equal(lend_aircraft(ALICE, "X1", BOB), 0);
	add_reserve(new_tx(BOB, TX_MODE_ALL), "east", "c", at, at + HOUR, "X1",
		0, MOVEMENT_ARRIVAL);
	assert_int_equal(submit_op(), 0);
	struct id id = granted_id();
	next_block(HOUR);
	assert_int_equal(request_clearance(BOB, &id, 1), 0);
	assert_int_equal(clear(TOWER, &id, MOVEMENT_ARRIVAL), 0);

	assert_int_equal(lend_aircraft(ALICE, "X1", NOBODY), 0);
	next_block(2 * MINUTE);
	assert_int_equal(request_clearance(BOB, &id, 2), 0);
}

/* The owner's leaf of the state root has the hirer's key. A snapshot loads only
 * if its root is right. */
TEST(a_hirer_gets_a_new_key)
{
	struct op_replace_key op = {.by = keys_of(BOB)->key};
	struct state_memory copy;
	struct keypair fresh;

	assert_int_equal(register_aircraft(ALICE, "X1", ALICE), 0);
	assert_int_equal(lend_aircraft(ALICE, "X1", BOB), 0);

	/* Some new keys move the owner's leaf, which renews it in any case. */
	for (uint8_t i = 0; i < 16; i++) {
		keypair_from_seed(&fresh, (uint8_t[32]){i, 0xa5, 0x5a});
		op = (struct op_replace_key){op.by, fresh.key};
		next_block(MINUTE);
		ADD_OP(new_tx(AUTHORITY, TX_MODE_ALL), op_replace_key, &op);
		assert_int_equal(submit_op(), 0);

		ledger_copy(&copy);
		assert_true(state_aircraft_is_usable(
			copy.state, view_text("X1"), &op.by));
		assert_false(state_aircraft_is_usable(
			copy.state, view_text("X1"), &op.party));
		state_memory_close(&copy);
	}
}

/* A party that has reserved more often than one block can cancel gets no
 * clearance with what is left. */
TEST(many_reservations)
{
	struct state_limits limits = state_limits_small;
	struct id ids[300], lowest = {{0}};
	size_t left = 0;

	limits.group_max = 512;
	f->genesis->parties[0].quota = 1000;
	ledger_restart(&limits);
	for (int i = 0; i < 300; i++) {
		time_ms start = f->now + HOUR + i * MINUTE;

		add_reserve(new_tx(ALICE, TX_MODE_ALL), "east", "c", start,
			start + MINUTE, "X1", 0, MOVEMENT_ANY);
		assert_int_equal(submit_op(), 0);
		ids[i] = granted_id();
	}
	assert_int_equal(register_aircraft(AUTHORITY, "X1", BOB), 0);
	for (size_t i = 0; i < 300; i++) {
		if (!is_live(&ids[i]))
			continue;
		if (left++ == 0 || memcmp(&ids[i], &lowest, ID_SIZE) < 0)
			lowest = ids[i];
	}
	assert_int_equal(left, 300 - 256);
	/* Each node must keep the same ones: those with the highest ids. */
	for (size_t i = 0; i < 300; i++)
		assert_true(is_live(&ids[i]) ||
			    memcmp(&ids[i], &lowest, ID_SIZE) < 0);
	assert_int_equal(request_clearance(ALICE, &lowest, 1), TAKEN);
	assert_int_equal(register_aircraft(AUTHORITY, "X1", BOB), 0);
	assert_false(is_live(&lowest));
}

/* A reservation that waits for a pad gets none if somebody else has the
 * aircraft by then. */
TEST(waiting)
{
	assert_int_equal(reserve_hour(BOB, 0, ""), 0);
	struct id taken = granted_id();
	struct op_reserve op =
		reserve_op("east", "c", f->now + 24 * HOUR, f->now + 25 * HOUR);
	op.aircraft = view_text("X1");
	op.wait = 1;
	assert_int_equal(reserve_as(BOB, &op), 0);
	struct id waits = granted_id();
	assert_int_equal(register_aircraft(ALICE, "X1", ALICE), 0);
	assert_int_equal(cancel(BOB, &taken), 0);
	struct record_reservation record;
	assert_true(state_reservation(f->memory.state, &waits, &record));
	assert_int_equal(record.state, RESERVATION_WAITLISTED);
}

/* Nobody can register more than a share, and each party has one: the state has
 * room for all of them. */
TEST(shares)
{
	struct key fresh = node_keys(9)->key;
	struct state_memory copy;
	char serial[8];

	for (int who = ALICE; who <= BOB; who++) {
		for (int i = 0; i <= AIRCRAFT_MAX; i++) {
			/* Do not register them in order. */
			snprintf(serial, sizeof(serial), "%c%03d",
				who == ALICE ? 'A' : 'B', i * 7 % 257);
			assert_int_equal(
				register_aircraft((enum who)who, serial, who),
				i < AIRCRAFT_MAX ? 0
						 : REFUSAL_TOO_MANY_AIRCRAFT);
			if (i % 50 == 0)
				next_block(MINUTE);
		}
	}
	assert_int_equal(register_aircraft(AUTHORITY, "X1", ALICE),
		REFUSAL_TOO_MANY_AIRCRAFT);
	assert_int_equal(register_aircraft(ALICE, "A007", ALICE), 0);
	assert_int_equal(register_aircraft(ALICE, "A007", NOBODY), 0);
	assert_int_equal(register_aircraft(AUTHORITY, "X1", ALICE), 0);

	/* A new key keeps the aircraft, and so does a snapshot. */
	assert_int_equal(replace_key(&keys_of(ALICE)->key, &fresh), 0);
	ledger_copy(&copy);
	struct record_party party;
	bool registered;
	assert_true(state_aircraft_party(
		copy.state, view_text("A014"), &party, &registered));
	assert_true(registered && key_equal(&party.key, &fresh));
	state_memory_close(&copy);
}

/* The state root covers who has registered an aircraft. */
TEST(state_root_and_snapshot)
{
	struct state *state = f->memory.state;
	arena_mark mark = arena_now(&f->memory.arena);
	struct hash root = state_root(state);

	uint32_t alice = table_find(&state->parties, &keys_of(ALICE)->key);
	uint32_t bob = table_find(&state->parties, &keys_of(BOB)->key);
	aircraft_register(state, view_text("X1"), alice);
	struct hash with = state_root(state);
	assert_false(hash_equal(&root, &with));
	aircraft_register(state, view_text("X1"), bob);
	struct hash moved = state_root(state);
	assert_false(hash_equal(&moved, &with) || hash_equal(&moved, &root));
	aircraft_register(state, view_text("X1"), TABLE_NONE);
	struct hash without = state_root(state);
	assert_true(hash_equal(&root, &without));
	aircraft_register(state, view_text("X1"), alice);
	arena_rollback(&f->memory.arena, mark);
	without = state_root(state);
	assert_true(hash_equal(&root, &without));
}

/* A snapshot names each aircraft once, in order. */
TEST(hostile_snapshot)
{
	struct record_registered record = {
		.aircraft_count = 2,
		.aircraft = {view_text("X1"), view_text("X2")},
	};
	struct state *state = f->memory.state;

	assert_int_equal(state_add_registered(state, 0, &record), ERR_OK);
	assert_int_equal(state_add_registered(state, 1, &record), ERR_ENCODING);
	record.aircraft[0] = view_text("X4");
	record.aircraft[1] = view_text("X3");
	assert_int_equal(state_add_registered(state, 1, &record), ERR_ENCODING);
	record.aircraft[0] = view_text("X3");
	assert_int_equal(state_add_registered(state, 1, &record), ERR_ENCODING);
	record.aircraft_count = 1;
	record.aircraft[0] = view_text("");
	assert_int_equal(state_add_registered(state, 1, &record), ERR_ENCODING);
}
