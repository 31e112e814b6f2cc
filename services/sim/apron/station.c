/* sim/apron/station.c -- runs a station's controller, as loop.c does. */
#include "station.h"

#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "station_state.h"

/* The real loop measures every 50 ms. A station does so when a pad changes,
 * soon after news, and otherwise just often enough for fresh measurements. */
enum {
	STEP_SOON_MS = 150,
	STEP_MS = 1000,
	REST_MS_MAX = 3000,
	BOOT_MS = 1000000, /* the monotonic clock when a process starts */
};

static struct clocks clocks_of(const struct station *station)
{
	bool is_skewed = station->now < station->until[STATION_SKEWED];

	return (struct clocks){station->now + (is_skewed ? station->skew : 0),
		station->now - station->process->started_at + BOOT_MS};
}

/* ---- the controller's log ---- */

__attribute__((format(printf, 2, 3))) static void write_log(
	const struct station *station, const char *format, ...)
{
	const struct station_host *host = &station->config.host;
	char text[ORDERS_WHY + 100];
	va_list list;

	if (host->on_log == NULL)
		return;
	va_start(list, format);
	vsnprintf(text, sizeof(text), format, list);
	va_end(list);
	host->on_log(host->self, station, text);
}

static void log_action(
	const struct station *station, const struct core_action *action)
{
	const char *pad = station->process->controller.setup.pads[action->pad];
	const struct core_tx *tx = &action->tx;

	if (action->type == ACTION_SUBMIT)
		write_log(station, "sends `%s` for pad %s %s",
			core_tx_name(tx->kind), pad, tx->aircraft);
	else if (action->type == ACTION_REFUSED)
		write_log(station, "learns that `%s` for pad %s is refused: %s",
			core_tx_name(tx->kind), pad,
			action->code == 0
				? "by a node"
				: refusal_name((enum refusal)action->code));
	else if (action->type == ACTION_OBSTACLE)
		write_log(station, "does not clear %s on pad %s: %s",
			tx->aircraft, pad,
			core_obstacle_name(action->obstacle));
}

static void log_note(
	const struct station *station, const struct port_action *action)
{
	if (action->note == NOTE_SYNCED)
		write_log(station, "has a current view");
	else if (action->note == NOTE_CUT_OFF)
		write_log(station, "has no current view");
	else if (action->note == NOTE_CLOCK)
		write_log(station, "finds its clock %lld ms ahead",
			(long long)action->time);
}

/* ---- steps ---- */

static void carry_out(struct station *station, const struct port_event *event,
	const struct port_actions *out)
{
	struct station_process *process = station->process;
	char why[ORDERS_WHY];

	if (process->audit != NULL)
		audit_step(process->audit, event, out);

	for (size_t i = 0; i < out->count; i++) {
		controller_carry_out(
			&process->controller, &process->port, &out->items[i]);
		station_link_ask(station, &out->items[i]);
		if (out->items[i].type == PORT_LOG)
			log_note(station, &out->items[i]);
	}

	for (size_t i = 0; i < out->core.count; i++) {
		const struct core_action *action = &out->core.items[i];

		log_action(station, action);
		orders_carry_out(&process->controller.orders, action,
			process->port.clock.now, why);
		if (why[0] != '\0')
			write_log(station, "gives no order: %s", why);
		station_link_send(station, action);
	}
}

/* The real loop steps ten times a second. That matters only while a current
 * view is about to lapse. */
static bool is_ageing(const struct station_process *process)
{
	const struct port_logic *port = &process->port;
	time_ms age = port->clock.now - port->core.synced_at;

	return port->view.heads.count > 0 && age > CORE_SYNCED_MS / 2 &&
	       age <= CORE_SYNCED_MS;
}

static void deliver(struct station *station, struct port_event *event)
{
	struct station_process *process = station->process;
	struct port_actions actions;

	event->clocks = clocks_of(station);
	port_step(&process->port, event, &actions);
	carry_out(station, event, &actions);

	bool is_news = event->type == PORT_BLOCK ||
		       event->type == PORT_TX_STATUS ||
		       event->type == PORT_LINK || is_ageing(process);
	if (is_news && process->poll_at > station->now + STEP_SOON_MS)
		process->poll_at = station->now + STEP_SOON_MS;
}

static void measure(struct station *station)
{
	struct station_process *process = station->process;
	struct port_event event = {
		process->controller.device != NULL ? PORT_PADS : PORT_TIME,
		clocks_of(station), .states = process->controller.states};
	struct port_actions actions;

	controller_measure(
		&process->controller, &process->port, event.clocks, &actions);
	carry_out(station, &event, &actions);

	time_ms wait =
		port_rests_until(&process->port) - process->port.clock.now;
	if (wait < STEP_MS || station->now < station->process->settles_at)
		wait = STEP_MS;
	if (is_ageing(process))
		wait = STEP_SOON_MS;
	process->poll_at =
		station->now + (wait < REST_MS_MAX ? wait : REST_MS_MAX);
}

/* ---- the process ---- */

static void start(struct station *station)
{
	struct station_process *process = station->process;
	struct controller *controller = &process->controller;
	struct port_config config = {
		.core = {.clearance_ms = STATION_CLEARANCE_MS,
			.weather_ms = STATION_WEATHER_MS,
			.interlock = &controller->orders.interlock,
			.journal = &controller->orders.journal,
			.device = &controller->device},
		.interlock = &controller->orders.interlock,
		.max_faulty = STATION_FEEDS - 1,
		.evaluator_count = 2,
		.takes_vacated = true,
	};
	char why[ORDERS_WHY];

	memset(controller, 0, sizeof(*controller));
	controller->driver = &station_driver;
	controller->setup.port = station->config.port;
	enum err err = orders_open(
		&controller->orders, NULL, station->config.port, why);
	CHECK(err == ERR_OK);
	orders_resume(&controller->orders, &process->disk);

	process->link = (struct station_link){.deliver = deliver};
	process->is_running = true;
	process->started_at = process->poll_at = station->now;
	snprintf(config.core.port, sizeof(config.core.port), "%s",
		station->config.port);
	port_start(&process->port, &config, clocks_of(station));
	if (station->config.host.on_breach != NULL)
		process->audit = audit_new(station, &process->port);
}

/* Only what the process has saved is left. */
static void kill_process(struct station_process *process)
{
	if (!process->is_running)
		return;
	process->is_running = false;
	process->disk = process->controller.orders.saved;
	free(process->audit);
	port_end(&process->port);
	controller_close(&process->controller);
}

static void schedule(struct station *station)
{
	const struct station_process *process = station->process;

	if (!process->is_running) {
		station->next_at = station->until[STATION_OFF];
		return;
	}
	time_ms due = station_link_due(station);
	station->next_at = due < process->poll_at ? due : process->poll_at;
}

void station_open(struct station *station, const struct station_config *config,
	time_ms now)
{
	*station = (struct station){.config = *config, .now = now};
	random_seed(&station->random, config->seed);
	station->process = calloc(1, sizeof(*station->process));
	CHECK(station->process != NULL);
	station->process->station = station;
	station->process->evaluator.is_outdated = true;
	station->until[STATION_OFF] = station->next_at = now;
}

void station_close(struct station *station)
{
	kill_process(station->process);
	free(station->process);
	station->process = NULL;
}

void station_step(struct station *station, time_ms now)
{
	struct station_process *process = station->process;

	station->now = now;
	if (now < station->until[STATION_OFF])
		return;
	if (!process->is_running)
		start(station);

	if (now >= process->poll_at)
		measure(station);
	station_link_step(station);
	schedule(station);
}

void station_on_block(struct station *station, time_ms now)
{
	station->now = now;
	station_link_on_block(station);
	schedule(station);
}

void station_on_pads(struct station *station, time_ms now)
{
	station->process->poll_at = now;
	station->process->settles_at = now + STATION_SETTLE_MS;
	schedule(station);
}

void station_disturb(struct station *station, enum station_trouble trouble,
	time_ms now, time_ms until)
{
	station->now = now;
	if (trouble == STATION_LAGGING)
		station_link_evaluate(station);
	if (trouble == STATION_OFF)
		kill_process(station->process);
	if (until > station->until[trouble])
		station->until[trouble] = until;
	station_on_pads(station, now);
}
