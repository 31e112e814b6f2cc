/* sim/flights/sky.c -- the sky's copy of the ledger, and who makes its blocks.
 */
#include "sky.h"

#include <stdlib.h>

#include "base/check.h"
#include "contract/invariants.h"
#include "contract/rule_changes.h"
#include "sim/cluster/client.h"
#include "sim/registry.h"
#include "sky_block.h"
#include "sky_evening.h"
#include "sky_flight.h"
#include "sky_mail.h"
#include "sky_port.h"
#include "sky_price.h"
#include "sky_rogue.h"
#include "sky_station.h"
#include "sim/world.h"

enum {
	JOURNAL_BYTES = 1 << 20,
	CLUSTER_PACE_MS = 1500,
	STEP_MS_MAX = 6000,  /* between two steps of a day */
	RESTART_EVERY = 256, /* blocks of a day between two snapshots */
};

static const struct state_limits day_limits = {
	.ports_max = ALL_PORTS,
	.parties_max = 24,
	.operators_max = 8,
	.nodes_max = SIM_NODES_MAX,
	.reservations_max = 256,
	.group_max = 64,
	.port_max = 256,
	.replay_cache_max = 2048,
};

/* ---- the beginning ---- */

void sky_free(struct sky *sky)
{
	if (sky) {
		sky_close_stations(sky);
		free(sky->arena.memory);
		free(sky->arena.journal);
	}
	free(sky);
}

static struct sky *begin(struct sim_world *world, bool is_day)
{
	static const char *const names[SKY_AIRCRAFT] = {"JU1234567890",
		"JU1234567891", "JU1234567892", "1581F6Q8D245P00EKS87",
		"1581F6Q8D245P00EKS88", "1581F6Q8D245P00EKS89"};
	const struct state_limits *limits =
		is_day ? &day_limits : world->limits.state;

	sky_free(world->sky);
	struct sky *sky = world->sky = calloc(1, sizeof(*sky));
	void *memory = calloc(1, state_bytes(limits));
	void *journal = malloc(JOURNAL_BYTES);
	CHECK(sky && memory && journal);
	arena_init(&sky->arena, memory, state_bytes(limits), journal,
		JOURNAL_BYTES);
	enum err err = state_init(
		&sky->state, &sky->arena, limits, world->setup->genesis);
	CHECK(err == ERR_OK);
	state_set_chain(sky->state, world->options->engine->chain);

	sky->world = world;
	sky->setup = world->setup;
	sky->is_day = is_day;
	sky->now = world->setup->start;
	sky->pace_ms = is_day ? SKY_MINUTE_MS : CLUSTER_PACE_MS;
	random_seed(&sky->random, ~(2 * world->seed + is_day));
	for (size_t i = 0; i < SKY_AIRCRAFT; i++)
		sky->aircraft[i] = (struct sky_aircraft){
			.name = names[i],
			.owner = &world->setup->pilots[i % PILOTS],
			.port = sky_honest_port(sky),
		};
	sky_open_stations(sky);
	return sky;
}

static void let_all_act(struct sky *sky)
{
	for (size_t i = 0; i < SKY_AIRCRAFT; i++)
		sky_fly(sky, &sky->aircraft[i]);
	for (size_t port = SIM_PORTS; port < ALL_PORTS; port++)
		sky_staff_act(sky, port);
	sky_cheat(sky);
	if (sky->is_day)
		sky_govern(sky);
}

/* ---- the sky of a cluster ---- */

void sky_begin(struct sim_world *world)
{
	begin(world, false);
}

void sky_follow(struct sim_world *world)
{
	struct sky *sky = world->sky;

	sky->now = world_wall(world);
	while (world->result == RESULT_PASSED &&
		state_height(sky->state) < world->checker.final_tip) {
		const struct sim_block *block =
			world->checker.final[state_height(sky->state) + 1];
		sky_begin_block(sky, (time_ms)block->ref.header.time);
		for (size_t i = 0; i < block->tx_count; i++)
			sky_execute_tx(sky, &block->txs[i]->view, i);
		sky_end_block(sky);
	}
}

static void submit(struct sky *sky, const struct sky_letter *letter)
{
	struct sim_world *world = sky->world;
	struct tx body = {
		.valid_until = (uint64_t)(letter->due + SKY_VALID_MS)};

	sky_fill_body(&body, letter);
	struct sim_tx *tx =
		letter->is_of_station
			? registry_sign_with_id(world, letter->signer, &body)
			: registry_sign(world, letter->signer, OPERATORS, &body,
				  NULL);
	if (!tx->final && !client_is_sending(world, tx))
		client_submit(world, tx);
}

void sky_step(struct sim_world *world)
{
	struct sky *sky = world->sky;
	struct sky_letter letter;

	if (sky->now == world_wall(world))
		return;
	sky_follow(world);
	if (state_protocol(sky->state).version == PROTOCOL_NEWEST)
		let_all_act(sky);
	sky_step_stations(sky);
	while (client_may_submit(world) && sky_take(sky, &letter))
		submit(sky, &letter);
}

/* ---- a day ---- */

/* Two keys of the authority must sign from now on. */
static void require_votes(struct sky *sky)
{
	struct sky_letter letter = {&sky->setup->authority, .count = 2};
	struct op_register_aircraft whose = {view_text(SKY_WEIGHED),
		view_of(&sky->setup->rogue.key, KEY_SIZE)};
	struct op_describe_aircraft mass = {
		.aircraft = whose.aircraft, .mass = SKY_SIGNED_MASS};
	struct op_set_approvals approvals = {.needed = 2};

	sky_begin_block(sky, sky->now);
	SKY_OP(&letter.ops[0], OP_REGISTER_AIRCRAFT, op_register_aircraft,
		&whose);
	SKY_OP(&letter.ops[1], OP_DESCRIBE_AIRCRAFT, op_describe_aircraft,
		&mass);
	enum refusal code = sky_execute_letter(sky, &letter);
	CHECK(code == REFUSAL_GRANTED);

	letter.count = 1;
	SKY_OP(&letter.ops[0], OP_SET_APPROVALS, op_set_approvals, &approvals);
	code = sky_execute_letter(sky, &letter);
	CHECK(code == REFUSAL_GRANTED);
	sky_end_block(sky);
}

/* Check the contract's own invariants, and go on from a snapshot. */
static void restart(struct sky *sky)
{
	struct violation violation = {0};
	if (violation_in_state(sky->state, &violation))
		world_fail(sky->world, RESULT_WRONG, "day: rule %d: %s",
			violation.rule, violation.what);

	struct hash root = state_root(sky->state);
	uint8_t *bytes = malloc(state_save_bytes(sky->state));
	CHECK(bytes);
	size_t size = state_save(sky->state, bytes);
	if (state_load(sky->state, sky->setup->genesis, view_of(bytes, size),
		    &root) != ERR_OK)
		world_fail(sky->world, RESULT_WRONG,
			"day: a snapshot cannot be loaded");
	free(bytes);
}

static void change_prices(struct sky *sky)
{
	struct sky_price_change change;

	if (sky_draw_prices(sky, &change) &&
		sky_execute_letter(sky, &change.letter) == REFUSAL_GRANTED)
		sky->prices.tariffs[change.port] = change.tariff;
}

/* Make a block if a transaction or a deadline needs one. */
static void make_block(struct sky *sky)
{
	if (sky->now < sky->archive.leaderless_until ||
		sky->now == state_time(sky->state))
		return;

	struct sky_letter letter;
	bool has_letter = sky_take(sky, &letter);
	if (!has_letter && sky->now < state_block_due(sky->state))
		return;

	/* Only the truth may find a planted bug. */
	if (state_height(sky->state) % RESTART_EVERY == 0 &&
		sky->world->options->bug == BUG_NONE)
		restart(sky);

	sky_begin_block(sky, sky->now);
	change_prices(sky);
	for (; has_letter; has_letter = sky_take(sky, &letter)) {
		if (!letter.is_of_station)
			sky_sign_prices(sky, &letter);
		sky_execute_letter(sky, &letter);
		sky->world->totals.day_txs++;
	}
	sky_end_block(sky);
}

/* Let the stations act until then. A `clear` cannot wait for the people's next
 * step: its measurement would be too old. */
static void run_stations(struct sky *sky, time_ms until)
{
	time_ms due;

	while ((due = sky_stations_due(sky)) < until) {
		if (due > sky->now)
			sky->now = due;
		if (sky_has_station_mail(sky))
			make_block(sky);
		sky_step_stations(sky);
	}
	sky->now = until;
}

static void run_for(struct sky *sky, time_ms length)
{
	time_ms end = sky->now + length;

	while (sky->now < end && sky->world->result == RESULT_PASSED) {
		run_stations(sky,
			sky->now + 1 + (time_ms)sky_random(sky, STEP_MS_MAX));
		if (sky_chance(sky, 1))
			sky->archive.leaderless_until = sky_later(sky, 2, 70);
		make_block(sky);
		let_all_act(sky);
	}
}

/* The day stops at any moment: aircraft in the air land in fields, the
 * controllers are switched off, and the transactions that are on their way
 * never arrive. */
static void end_day(struct sky *sky)
{
	sky_close_stations(sky);
	for (size_t i = 0; i < SKY_AIRCRAFT; i++)
		sky->aircraft[i].phase = SKY_HANGAR;
	sky_end_suspension(sky);

	sky_run_evening(sky);
	sky->world->totals.evenings++;
	if (sky->world->options->bug == BUG_NONE)
		restart(sky);
}

void sky_run_day(struct sim_world *world)
{
	struct sky *sky = begin(world, true);
	time_ms length = (time_ms)world->options->hours * SKY_HOUR_MS;

	sky->prices.is_on = world->options->bug == BUG_NONE;
	random_seed(&sky->prices.random, world->seed);
	require_votes(sky);
	if (length == 0)
		return;

	if (state_protocol(sky->state).version < PROTOCOL_NEWEST)
		sky_upgrade(sky);
	run_for(sky, length);
	if (world->result == RESULT_PASSED)
		end_day(sky);
}
