/* sim/apron/run.c -- builds the world of a seed, and steps it. */
#include "run.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "facts.h"
#include "ledger.h"
#include "flyer.h"
#include "phantom.h"
#include "rules.h"
#include "staff.h"
#include "story.h"
#include "trouble.h"

/* A seed is void if its flights take longer, or if fewer land on an order. */
enum { HOURS_MAX = 12, ORDERED_PERCENT_MIN = 50 };

#define BEGIN_MS INT64_C(1800000000000)

/* ---- the host of the stations ---- */

/* Add an action and its time to the tally's hash (FNV-1a). */
static void note_action(struct apron *apron, struct view action)
{
	uint64_t hash = apron->tally.actions ^ (uint64_t)apron->now;

	for (size_t i = 0; i < action.size; i++) {
		/* The analyzer loses track of the bytes of wider numbers. */
		/* NOLINTNEXTLINE(clang-analyzer-core.UndefinedBinaryOperatorResult) */
		hash = (hash ^ action.data[i]) * UINT64_C(0x100000001b3);
	}
	apron->tally.actions = hash;
}

static struct apron_port *port_of(
	struct apron *apron, const struct station *station)
{
	return apron_port_named(apron, view_text(station->config.port));
}

static void on_tx(void *self, const struct station *station,
	const struct station_tx *tx, time_ms due)
{
	struct apron *apron = self;

	(void)station;
	apron->tally.sent++;
	for (size_t i = 0; i < tx->count; i++)
		note_action(apron, view_of(tx->ops[i].body, tx->ops[i].size));
	ledger_post(apron,
		&(struct apron_letter){*tx, apron->now, due, BY_CONTROLLER});
}

static void on_order(void *self, const struct station *station, size_t index,
	enum station_change change)
{
	struct apron *apron = self;
	struct apron_pad *pad = &port_of(apron, station)->pads[index];
	const struct station_order *order = &pad->device->order;
	struct apron_aircraft *aircraft = apron_ordered(apron, pad);
	time_ms action[] = {station->config.number, (time_ms)index, change,
		order->is_arrival, order->until};

	note_action(apron, view_of(action, sizeof(action)));
	if (change == STATION_STOPPED)
		story_add(apron, pad, aircraft, "ORDER stop");
	else
		story_add(apron, pad, aircraft, "ORDER %s %s, for %d s%s",
			order->is_arrival ? "land" : "depart", aircraft->name,
			(int)((order->until - apron->now) / SECOND_MS),
			change == STATION_RENEWED ? " from now" : "");

	rules_on_order(apron, pad, change);
	if (!apron->options->has_missions)
		flyer_on_order(apron, pad, change);
	if (change == STATION_ORDERED)
		apron_invite_trouble(apron, pad, 12);
}

static void on_log(void *self, const struct station *station, const char *text)
{
	story_trace(self, port_of(self, station), "controller %s", text);
}

/* ---- the beginning ---- */

static void build_port(struct apron *apron, size_t index)
{
	static const char *const names[APRON_PORTS] = {"ash", "birch", "cedar"};
	struct apron_port *port = &apron->ports[index];

	port->name = names[index];
	port->index = index;
	port->number = (uint32_t)index;
	port->sees_flights = apron_chance(apron, 50);
	port->buffers = apron_chance(apron, 30) ? 10 * SECOND_MS : 0;
	port->pad_count =
		(size_t)(apron->options->has_missions
				 ? apron_draw(apron, 1, 2)
				 : apron_draw(apron, index == 0 ? 1 : 2, 3));
	for (size_t i = 0; i < STATION_PADS_MAX; i++) {
		struct apron_pad *pad = &port->pads[i];
		bool is_shared = i == 1 && apron_chance(apron, 35);

		pad->port = port;
		pad->index = i;
		pad->device = &port->station.pads[i];
		pad->group = (char)('A' + (is_shared ? 0 : i));
		for (size_t k = 0; k < 2 * APRON_AIRCRAFT; k++)
			pad->bases[k / 2][k % 2].lost_at = apron->now;
	}
}

static void equip(struct apron *apron, struct apron_port *port)
{
	struct op_set_price price = {view_text(port->name), view_text("fee"),
		.formula = view_text("100 + 10 * length"),
		.currency = APRON_CURRENCY};

	port->station.has_docks = apron_chance(apron, 20);
	port->station.has_weather = apron_chance(apron, 20);
	port->station.has_standby = apron_chance(apron, 15);
	if (apron_chance(apron, 25))
		port->sensor = apron_chance(apron, 50) ? SENSOR_GUESSES
						       : SENSOR_NAMELESS;
	port->has_price = apron_chance(apron, 25);
	if (port->has_price)
		LEDGER_SEND(apron, ledger_by_staff(apron, port), OP_SET_PRICE,
			op_set_price, &price);
}

void apron_draw_world(struct apron *apron, time_ms now, time_ms haste)
{
	apron->on_op = facts_on_op;
	apron->on_block = facts_on_block;

	random_seed(&apron->random, apron->seed);
	apron->began_at = apron->now = apron->check_at = now;
	apron->haste = haste;

	for (size_t i = 0; i < APRON_PORTS; i++)
		build_port(apron, i);
	for (size_t i = 0; i < APRON_AIRCRAFT; i++) {
		struct apron_aircraft *aircraft = &apron->aircraft[i];

		snprintf(aircraft->name, sizeof(aircraft->name),
			"JU000000000%zu", i + 1);
		aircraft->index = i;
		aircraft->is_phantom = i >= APRON_REAL_AIRCRAFT;
		aircraft->next_at = aircraft->is_phantom
					    ? APRON_NEVER
					    : apron_later(apron, 5, 60);
	}
}

void apron_open_ports(struct apron *apron, const struct driver *driver)
{
	const struct apron_options *options = apron->options;

	trouble_start(apron);
	for (size_t i = 0; i < APRON_PORTS; i++) {
		struct apron_port *port = &apron->ports[i];
		struct station_config config = {port->name, port->number,
			port->key, apron->archive,
			{apron, on_tx, on_order,
				options->trace ? on_log : NULL},
			random_next(&apron->random), driver};

		station_open(&port->station, &config, apron->now);
		staff_hire(apron, port);
		if (driver == NULL && !options->has_rogues)
			equip(apron, port);
		port->awake_at = apron->now + 5 * SECOND_MS;
	}
}

void apron_build(struct apron *apron, const struct driver *driver)
{
	apron_draw_world(apron, BEGIN_MS, 1);
	ledger_open(apron);
	apron_open_ports(apron, driver);
}

/* ---- steps ---- */

static void check(struct apron *apron)
{
	apron->check_at = apron->now + RULES_EVERY_MS;
	for (size_t i = 0; i < APRON_PORTS; i++) {
		rules_check_controllers(apron, &apron->ports[i]);
		rules_check_view(apron, &apron->ports[i]);
		for (size_t k = 0; k < apron->ports[i].pad_count; k++) {
			struct apron_pad *pad = &apron->ports[i].pads[k];

			rules_check_orders(apron, pad);
			rules_check_records(apron, pad);
			rules_check_held(apron, pad);
			rules_check_lock(apron, pad);
			rules_check_duties(apron, pad);
		}
	}
	for (size_t i = 0; i < APRON_REAL_AIRCRAFT; i++)
		rules_check_wait(apron, &apron->aircraft[i]);
}

time_ms apron_next_time(const struct apron *apron)
{
	time_ms next = earlier_of(apron->block_at,
		earlier_of(apron->trouble_at, apron->staff_at));

	for (size_t i = 0; i < APRON_PORTS; i++)
		next = earlier_of(next, apron->ports[i].station.next_at);
	return next;
}

static void step_troubles(struct apron *apron)
{
	if (apron->now >= apron->trouble_at)
		trouble_step(apron);
	if (apron->now >= apron->staff_at)
		trouble_step_staff(apron);
}

void apron_step_ledger(struct apron *apron)
{
	if (apron->now >= apron->block_at)
		ledger_step(apron);
	step_troubles(apron);
}

void apron_step_stations(struct apron *apron)
{
	for (size_t i = 0; i < APRON_PORTS; i++) {
		struct apron_port *port = &apron->ports[i];

		if (apron->now < port->station.next_at)
			continue;
		station_step(&port->station, apron->now);
		if (port->wipe_in != 0 && --port->wipe_in == 0)
			trouble_wipe(apron, port, apron_later(apron, 0, 3) + 1);
	}
}

time_ms apron_flights_due(const struct apron *apron)
{
	time_ms next = earlier_of(apron_next_time(apron), apron->check_at);

	for (size_t i = 0; i < APRON_AIRCRAFT; i++)
		next = earlier_of(next, apron->aircraft[i].next_at);
	return latest(next, apron->now);
}

void apron_step_flights(struct apron *apron)
{
	step_troubles(apron);
	for (size_t i = 0; i < APRON_AIRCRAFT; i++) {
		struct apron_aircraft *aircraft = &apron->aircraft[i];

		if (apron->now < aircraft->next_at)
			continue;
		if (aircraft->is_phantom)
			phantom_step(apron, aircraft);
		else
			flyer_step(apron, aircraft);
	}
	apron_step_stations(apron);
	if (apron->now >= apron->check_at)
		check(apron);
}

static uint64_t count_landed(const struct apron_tally *tally)
{
	return tally->as_planned + tally->diverted + tally->by_hand +
	       tally->in_field;
}

bool apron_goes_on(const struct apron *apron, uint64_t flown)
{
	return flown < APRON_SEED_FLIGHTS &&
	       apron->now <
		       apron->began_at + (time_ms)HOURS_MAX * 60 * MINUTE_MS &&
	       (apron->tally.failed_seeds == 0 || apron->options->go_on);
}

struct apron_tally apron_finish(struct apron *apron)
{
	struct apron_tally tally = apron->tally;

	tally.seeds = 1;
	tally.wait_seed = apron->seed;
	tally.flights = count_landed(&tally);
	tally.simulated_ms = (uint64_t)(apron->now - apron->began_at);
	tally.voids = tally.failed_seeds == 0 &&
		      (tally.flights < APRON_SEED_FLIGHTS ||
			      100 * (tally.as_planned + tally.diverted) <
				      ORDERED_PERCENT_MIN * tally.flights);

	for (size_t i = 0; i < APRON_PORTS; i++) {
		struct station *station = &apron->ports[i].station;
		unsigned controllers = station->has_standby ? 2 : 1;

		tally.queries += station->queries / controllers / APRON_PORTS;
		station_close(station);
	}
	ledger_close(apron);
	return tally;
}

struct apron_tally apron_run(const struct apron_options *options, uint64_t seed)
{
	struct apron *apron = calloc(1, sizeof(*apron));

	CHECK(apron != NULL);
	apron->options = options;
	apron->seed = seed;
	apron_build(apron, NULL);
	while (apron_goes_on(apron, count_landed(&apron->tally))) {
		apron->now = apron_flights_due(apron);
		if (apron->now >= apron->block_at)
			ledger_step(apron);
		apron_step_flights(apron);
	}

	struct apron_tally tally = apron_finish(apron);
	free(apron);
	return tally;
}
