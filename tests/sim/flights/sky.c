/* sim/flights/sky.c -- builds a sky, and steps it through a day or beside a
 * cluster. */
#include "sky.h"

#include <stdio.h>
#include <stdlib.h>

#include "contract/invariants.h"
#include "contract/rule_changes.h"
#include "sim/apron/run.h"
#include "sim/apron/staff.h"
#include "sim/apron/story.h"
#include "lab/world/grow.h"
#include "lab/world/registry.h"
#include "lab/world/world.h"
#include "sky_authority.h"
#include "sky_block.h"
#include "sky_check.h"
#include "sky_evening.h"
#include "sky_mail.h"
#include "sky_people.h"
#include "sky_price.h"
#include "sky_rogue.h"

enum {
	CLUSTER_HASTE = 15,
	RESTART_EVERY = 256, /* blocks of a day between two snapshots */
	/* Bit n: a sky checks rule n. The others ask for a reason or a report
	 * that rogues and late reports by hand can take away. */
	RULES_CHECKED = 1 << 1 | 1 << 2 | 1 << 3 | 1 << 4 | 1 << 5 | 1 << 10,
};

static const struct state_limits day_limits = {
	.ports_max = ALL_PORTS,
	.parties_max = 24,
	.operators_max = 8,
	.nodes_max = SIM_NODES_MAX,
	.reservations_max = 256,
	.group_max = 64,
	.port_max = 256,
	.replay_cache_max = 8192,
};

/* ---- the beginning and the end ---- */

static void on_broken(struct apron *apron, unsigned rule, const char *text)
{
	if (RULES_CHECKED >> rule & 1)
		sky_fail((struct sky *)apron, "%s: %s", story_rule_name(rule),
			text);
}

static void adopt_port(struct sky *sky, struct apron_port *port)
{
	port->number = (uint32_t)(SIM_PORTS + port->index);

	const struct record_port *record =
		&sky->setup->genesis->ports[port->number];
	port->name = (const char *)record->name.data; /* from a literal */
	port->key = record->controller;
	port->buffers = (time_ms)(record->before + record->after);
	port->pad_count = record->pads_count;
	for (size_t i = 0; i < record->pads_count; i++)
		port->pads[i].group = (char)record->pads[i].group.data[0];
}

/* Each rogue operator has one of the phantoms. */
static void adopt_aircraft(struct sky *sky, struct apron_aircraft *aircraft)
{
	static const char *const names[APRON_AIRCRAFT] = {"JU1234567891",
		"JU1234567892", "JU1234567893", "1581F6Q8D245P00EKS84",
		"1581F6Q8D245P00EKS85", "1581F6Q8D245P00EKS86", "JU9000000007",
		"JU9000000008"};
	const struct setup *setup = sky->setup;

	snprintf(aircraft->name, sizeof(aircraft->name), "%s",
		names[aircraft->index]);
	if (!aircraft->is_phantom)
		aircraft->company = setup->pilots[aircraft->index % PILOTS].key;
	else if (aircraft->index == APRON_REAL_AIRCRAFT)
		aircraft->company = setup->rogue.key;
	else
		aircraft->company = setup->operators[0].key;
}

static void register_aircraft(
	struct apron *apron, struct apron_aircraft *aircraft)
{
	struct apron_letter letter = ledger_by_pilot(apron, aircraft);
	struct op_register_aircraft op = {view_text(aircraft->name),
		view_of(&aircraft->company, KEY_SIZE)};

	LEDGER_OP(&letter, OP_REGISTER_AIRCRAFT, op_register_aircraft, &op);
	letter.due = apron->now;
	ledger_post(apron, &letter);
}

static struct sky *begin(struct sim_world *world, bool is_day)
{
	struct sky *sky = world->sky = calloc(1, sizeof(*sky));
	CHECK(sky);
	struct apron *apron = &sky->apron;

	sky->world = world;
	sky->setup = world->setup;
	sky->is_day = is_day;
	sky->options = (struct apron_options){.trace = world->trace.out != NULL,
		.has_rogues = true,
		.rough = true};
	apron->options = &sky->options;
	apron->seed = ~(2 * world->seed + is_day);
	apron->on_broken = on_broken;

	apron_draw_world(apron, world_wall(world), is_day ? 1 : CLUSTER_HASTE);
	apron->authority = sky->setup->authority.key;
	for (size_t i = 0; i < APRON_PORTS; i++)
		adopt_port(sky, &apron->ports[i]);
	for (size_t i = 0; i < APRON_AIRCRAFT; i++)
		adopt_aircraft(sky, &apron->aircraft[i]);

	ledger_open_with(apron, sky->setup->genesis,
		is_day ? &day_limits : world->limits.state);
	state_set_chain(apron->state, world->options->engine->chain);
	apron_open_ports(apron, NULL);
	for (size_t i = 0; i < APRON_REAL_AIRCRAFT; i++)
		register_aircraft(apron, &apron->aircraft[i]);
	return sky;
}

void sky_end(struct sim_world *world)
{
	struct sky *sky = world->sky;

	if (!sky)
		return;
	(void)apron_finish(&sky->apron);
	free(sky->sent);
	free(sky);
	world->sky = NULL;
}

static void let_all_act(struct sky *sky)
{
	if (sky->apron.now >= apron_flights_due(&sky->apron))
		apron_step_flights(&sky->apron);
	sky_people_act(sky);
	sky_cheat(sky);
	if (sky->is_day)
		sky_govern(sky);
}

/* ---- the sky of a cluster ---- */

/* Nobody knows when a cluster makes its next block final. So the rules take all
 * its time for a stall, and expect no port to be prompt. */
static void begin_beside_cluster(struct sim_world *world)
{
	struct apron *apron = &begin(world, false)->apron;

	ledger_stall(apron, apron->now + HORIZON_MS, true);
}

static void execute_final(struct sky *sky, const struct sim_tx *tx)
{
	static const struct apron_letter other = {.by = BY_OTHER};
	const struct apron_letter *letter = &other;

	for (size_t i = 0; i < sky->sent_count; i++) {
		if (sky->sent[i].tx == tx)
			letter = &sky->sent[i].letter;
	}
	sky_execute_tx(sky, letter, &tx->view);
}

void sky_follow(struct sim_world *world)
{
	if (!world->sky)
		begin_beside_cluster(world);

	struct sky *sky = world->sky;
	struct apron *apron = &sky->apron;

	apron->now = world_wall(world);
	while (world->result == RESULT_PASSED &&
		state_height(apron->state) < world->checker.final_tip) {
		const struct sim_block *block =
			world->checker.final[state_height(apron->state) + 1];

		sky_begin_block(sky, (time_ms)block->ref.header.time);
		for (size_t i = 0; i < block->tx_count; i++)
			execute_final(sky, block->txs[i]);
		sky_end_block(sky);
	}
}

static struct keypair signer_of(const struct sky *sky, const struct key *key)
{
	struct keypair pair = {0};
	const struct keypair *party = setup_find_keys(sky->setup, key);

	if (party)
		return *party;
	for (size_t i = 0; !key_equal(&pair.key, key); i++) {
		const struct apron_port *port =
			&sky->apron.ports[i / APRON_WORKERS];

		CHECK(i < APRON_PORTS * APRON_WORKERS);
		if (key_equal(&port->workers[i % APRON_WORKERS], key))
			staff_make_keys(&pair, port, i % APRON_WORKERS);
	}
	return pair;
}

static void submit(struct sky *sky, const struct apron_letter *letter)
{
	struct sim_world *world = sky->world;
	struct keypair signer = signer_of(sky, &letter->tx.wallet);
	struct tx_view view;

	station_tx_open(&view, &letter->tx);
	struct sim_tx *tx = registry_sign_with_id(world, &signer, &view.body);
	if (tx->final || client_is_sending(world, tx))
		return;

	sky->sent = grow(sky->sent, &sky->sent_room, sky->sent_count + 1,
		sizeof(*sky->sent));
	sky->sent[sky->sent_count++] = (struct sky_sent){tx, *letter};
	client_submit(world, tx);
}

void sky_step(struct sim_world *world)
{
	struct apron_letter letter;

	if (check_protocol(world) < PROTOCOL_NEWEST ||
		(world->sky && world->sky->apron.now == world_wall(world)))
		return;
	sky_follow(world);

	struct sky *sky = world->sky;
	let_all_act(sky);
	while (client_may_submit(world) &&
		ledger_take(&sky->apron, &letter, sky->apron.now)) {
		/* Only the day has the authority's changes of a port. */
		if (sky->apron.now < letter.tx.valid_until &&
			letter.by != BY_AUTHORITY)
			submit(sky, &letter);
	}
}

/* ---- a day ---- */

/* Check the contract's own invariants, and go on from a snapshot. */
static void restart(struct sky *sky)
{
	struct violation violation = {0};
	if (violation_in_state(sky->apron.state, &violation))
		world_fail(sky->world, RESULT_WRONG, "day: rule %d: %s",
			violation.rule, violation.what);

	struct hash root = state_root(sky->apron.state);
	uint8_t *bytes = malloc(state_save_bytes(sky->apron.state));
	CHECK(bytes);
	size_t size = state_save(sky->apron.state, bytes);
	if (state_load(sky->apron.state, sky->setup->genesis,
		    view_of(bytes, size), &root) != ERR_OK)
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

static void make_block(struct sky *sky, time_ms time)
{
	struct apron *apron = &sky->apron;
	struct apron_letter letter;

	/* Only the truth may find a planted bug. */
	if (state_height(apron->state) % RESTART_EVERY == 0 &&
		sky->world->options->bug == BUG_NONE)
		restart(sky);

	sky_begin_block(sky, time);
	change_prices(sky);
	while (apron->archive->next.count < BLOCK_TXS_MAX &&
		ledger_take(apron, &letter, time)) {
		if (sky_execute_letter(sky, &letter) == REFUSAL_APPROVALS)
			sky_second(sky, &letter);
		sky->world->totals.day_txs++;
	}
	sky_end_block(sky);
}

static void run_for(struct sky *sky, time_ms length)
{
	struct apron *apron = &sky->apron;
	time_ms end = apron->now + length;

	while (apron->now < end && sky->world->result == RESULT_PASSED) {
		apron->now = apron_flights_due(apron);
		while (apron->now >= apron->block_at && ledger_is_due(apron))
			make_block(sky, apron->block_at);
		let_all_act(sky);
	}
}

/* The day stops at any moment: aircraft in the air land in fields, the
 * controllers are switched off, and the transactions that are on their way
 * never arrive. */
static void end_day(struct sky *sky)
{
	struct apron *apron = &sky->apron;

	sky->world->totals.day_events[SKY_FIELD_LANDING] =
		apron->tally.in_field;
	for (size_t i = 0; i < APRON_PORTS; i++)
		station_disturb(&apron->ports[i].station, STATION_OFF,
			apron->now, APRON_NEVER);
	for (size_t i = 0; i < APRON_AIRCRAFT; i++)
		apron->aircraft[i].phase = PHASE_IDLE;
	sky_end_suspensions(sky);

	sky_run_evening(sky);
	sky->world->totals.evenings++;
	if (sky->world->options->bug == BUG_NONE)
		restart(sky);
}

void sky_run_day(struct sim_world *world)
{
	struct sky *sky = begin(world, true);

	/* One dock shares its approach, and the other one's port has buffers.
	 */
	sky->apron.ports[0].pads[2].device->is_home = true;
	sky->apron.ports[1].pads[2].device->is_home = true;
	sky->prices.is_on = world->options->bug == BUG_NONE;
	random_seed(&sky->prices.random, world->seed);
	sky_begin_governing(sky);

	run_for(sky, (time_ms)world->options->hours * SKY_HOUR_MS);
	if (world->result == RESULT_PASSED)
		end_day(sky);
	sky_end(world);
}
