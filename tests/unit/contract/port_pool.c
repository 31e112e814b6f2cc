/* tests/unit/contract/port_pool.c -- the memory of pads and policies: growth,
 * rollback, and the room for the largest port.
 */
/* test: short */
#include "unit/fixtures/policy_ops.h"

#include "contract/policy/clauses.h"
#include "contract/policy/usage.h"
#include "contract/state/port.h"
#include "contract/state/port_pool.h"

AROUND_EACH(ledger_open, ledger_close);

static uint32_t number_of(const char *name)
{
	uint32_t number;

	assert_true(port_find(f->memory.state, view_text(name), &number));
	return number;
}

/* Add a pad in a group of its own, in the present block. */
static void add_pad_to(const char *port, const char *pad)
{
	struct op_set_port op = unchanged_port(port);

	op.pads_count = 1;
	op.pads[0] = (struct register_pad){view_text(pad), view_text(pad)};
	assert_int_equal(set_port(&op), REFUSAL_GRANTED);
}

/* A loaded snapshot has all hashes computed again, so this also detects damage
 * to a record whose hash is cached. */
static void assert_root(struct hash expected)
{
	struct hash root = state_root(f->memory.state);
	struct state_memory copy;

	assert_true(hash_equal(&root, &expected));
	ledger_copy(&copy);
	state_memory_close(&copy);
}

TEST(a_growing_port_keeps_its_reservations)
{
	struct state *state = f->memory.state;
	const struct port *east = &state->ports[number_of("east")];
	time_ms start = f->now + HOUR, end = start + MINUTE;

	assert_int_equal(reserve(ALICE, "east", "c", start, end), 0);
	while (east->pad_count < PADS_MAX) {
		const char pad[] = {(char)('a' + east->pad_count), '\0'};

		next_block(1);
		struct hash root = state_root(state);
		arena_mark mark = arena_now(state->arena);
		size_t used = state->port_pool_used;

		/* The second round must find no trace of the first. */
		for (int round = 0; round < 2; round++) {
			arena_rollback(state->arena, mark);
			assert_int_equal(state->port_pool_used, used);
			assert_root(root);

			add_pad_to("east", pad);
			assert_int_equal(
				reserve(ALICE, "east", pad, start, end), 0);
			assert_int_equal(reserve(BOB, "east", "c", start, end),
				REFUSAL_SLOT_TAKEN);
		}
	}
}

static void set_policy(const char *port, const char *hours)
{
	struct state *state = f->memory.state;
	struct reservation ended = {.state = RESERVATION_NO_SHOW,
		.port = number_of(port),
		.start = f->now,
		.end = f->now + HOUR};
	uint64_t year = (uint64_t)state_local_date(state, 0, f->now).year;

	assert_int_equal(set_price(AUTHORITY, port, "p", "20 * length"), 0);
	assert_int_equal(set_rule(AUTHORITY, port, "r", "week_hours > 3"), 0);
	assert_int_equal(set_hours(AUTHORITY, port, "h", hours), 0);
	assert_int_equal(
		set_holiday(AUTHORITY, port, 10000 * year + 1231, 0), 0);
	usage_count(state, &ended);
}

TEST(another_port_can_use_what_a_rollback_frees)
{
	struct state *state = f->memory.state;
	time_ms night =
		local_day(state_local_time(state, 0), f->now).until + DAY;

	assert_int_equal(set_notice(TOWER, "east", HOUR), 0);
	struct hash root = state_root(state);
	arena_mark mark = arena_now(state->arena);
	size_t used = state->port_pool_used;

	set_policy("east", "08:00-20:00");
	arena_rollback(state->arena, mark);
	assert_int_equal(state->port_pool_used, used);
	assert_root(root);

	set_policy("west", "00:00-20:00");
	set_policy("east", "08:00-20:00");
	assert_root(state_root(state));
	assert_int_equal(
		reserve(ALICE, "west", "b", night + HOUR, night + 2 * HOUR), 0);
	assert_int_equal(
		reserve(ALICE, "east", "a", night + HOUR, night + 2 * HOUR),
		REFUSAL_PORT_RULE);
}

/* Fill all lists of a policy, and empty them again. */
static void use_all_slots(struct state *state, struct policy *policy)
{
	struct port_clause clause = {.source = "24/7", .source_size = 4};

	for (unsigned use = 0; use < CLAUSE_LISTS; use++) {
		clause.is_hours = use == EXPRESSION_HOURS;
		while (policy_put(state, policy, use, &clause))
			continue;
		while (policy->lists[use].count > 0)
			policy_drop(state, policy, use, 0);
	}
}

TEST(the_largest_port_takes_exactly_its_part_of_the_pool)
{
	struct state *state = f->memory.state;
	size_t before = state->port_pool_used;
	struct port grown = {0};

	for (; grown.pad_count < PADS_MAX; grown.pad_count++)
		port_make_room(state, &grown, grown.pad_count + 1u);

	for (int round = 0; round < 2; round++) {
		struct policy *policy = policy_edit(state, number_of("east"));

		use_all_slots(state, policy);
		policy_edit_holidays(state, policy, false);
		policy_edit_holidays(state, policy, true);
		usage_users(state, &policy->usage);
	}
	assert_int_equal(state->port_pool_used - before,
		port_pool_bytes(&state->limits) / state->limits.ports_max);
}
