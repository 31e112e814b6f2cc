/* sim/apron/station.c -- runs a station's controller, as loop.c does. */
#include "station.h"

#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "port/core/query.h"
#include "station_state.h"

/* The real loop measures every 50 ms. A station does so when a pad changes,
 * soon after news, when a heartbeat is due, and otherwise just often enough for
 * fresh measurements. */
enum {
	STEP_SOON_MS = 150,
	STEP_MS = 1000,
	REST_MS_MAX = 3000,
	MEET_MS = 20000, /* a spare sees the other controller within this */
};

/* The monotonic clock must not look like the time of day. */
#define YEAR_MS INT64_C(31536000000)

static struct clocks clocks_of(const struct station *station)
{
	bool is_skewed = station->now < station->until[STATION_SKEWED];

	return (struct clocks){station->now + (is_skewed ? station->skew : 0),
		station->now % YEAR_MS};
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
	int used = snprintf(text, sizeof(text), "%s",
		station->process == station->processes ? "" : "no. 2 ");
	va_start(list, format);
	vsnprintf(text + used, sizeof(text) - (size_t)used, format, list);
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
	else if (action->note == NOTE_READINESS)
		write_log(station, "reports `%s`",
			readiness_name((enum readiness_state)action->count));
	else if (action->note == NOTE_CLOCK)
		write_log(station, "finds its clock %lld ms ahead",
			(long long)action->time);
}

/* ---- steps ---- */

/* Return the true time for a reading of the monotonic clock. */
static time_ms true_time(const struct station *station, time_ms monotonic)
{
	return monotonic + station->now - clocks_of(station).monotonic;
}

/* The view names a time at which its timetable was current. While the core acts
 * on the view, that time must also be recent. */
static void check_view(struct station *station)
{
	const struct sim_archive *archive = station->config.archive;
	const struct port_logic *port = &station->process->port;
	uint32_t number = station->config.number;
	time_ms at = true_time(station, port->view.synced_at);

	if (port->core.read_height >= archive->changed[number] ||
		port->view.synced_at == 0 || !core_is_synced(&port->core))
		return;
	if (at < station->now - STATION_VIEW_MS)
		at = station->now - STATION_VIEW_MS;

	uint64_t changed = archive_last_change(
		archive, number, archive_height_at(archive, at - 1));
	if (changed > port->core.read_height)
		station->missed = changed;
}

static void carry_out(struct station *station, const struct port_actions *out)
{
	struct station_process *process = station->process;
	time_ms beat_at = true_time(station, process->port.duty.tenure.due_at);
	char why[ORDERS_WHY];

	process->must_leave = out->must_leave;
	process->beat_at = beat_at > station->now ? beat_at : INT64_MAX;
	check_view(station);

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

	return port->view.synced_at < port->view.beats.sent_at &&
	       age > CORE_SYNCED_MS / 2 && age <= CORE_SYNCED_MS;
}

static void deliver(struct station *station, struct port_event *event)
{
	struct station_process *process = station->process;
	struct port_actions actions;

	event->clocks = clocks_of(station);
	port_step(&process->port, event, &actions);
	carry_out(station, &actions);

	bool is_news = event->type == PORT_BLOCK ||
		       event->type == PORT_TX_STATUS ||
		       event->type == PORT_LINK || is_ageing(process);
	if (is_news && process->poll_at > station->now + STEP_SOON_MS)
		process->poll_at = station->now + STEP_SOON_MS;
}

static void measure(struct station *station)
{
	struct station_process *process = station->process;
	struct port_actions actions;

	controller_measure(&process->controller, &process->port,
		clocks_of(station), &actions);
	carry_out(station, &actions);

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
		.evaluator_count = 2,
		.takes_vacated = true,
		.takes_timetable = station->config.driver != NULL,
		.id = {{(uint8_t)(process == station->processes ? 40 : 200),
			process->boots}},
		.is_standby = station->has_standby,
		.is_second = process->is_second,
		.was_replaced = process->was_replaced,
	};
	char why[ORDERS_WHY];

	memset(controller, 0, sizeof(*controller));
	controller->driver = station->config.driver != NULL
				     ? station->config.driver
				     : &station_driver;
	config.core.check_aircraft = controller->driver->check_aircraft;
	config.core.landing_ms = controller->driver->landing_ms;
	controller->setup.port = station->config.port;
	enum err err = orders_open(
		&controller->orders, NULL, station->config.port, why);
	CHECK(err == ERR_OK);
	orders_resume(&controller->orders, &process->disk);

	process->link = (struct station_link){.deliver = deliver};
	process->is_running = true;
	process->poll_at = station->now;
	snprintf(config.core.port, sizeof(config.core.port), "%s",
		station->config.port);
	port_start(&process->port, &config, clocks_of(station));
}

/* Only what the process has saved is left. */
static void kill_process(struct station_process *process)
{
	if (!process->is_running)
		return;
	process->is_running = false;
	process->disk = process->controller.orders.saved;
	process->is_second = process->port.duty.tenure.is_second;
	process->was_replaced = process->port.duty.was_replaced;
	port_end(&process->port);
	controller_close(&process->controller);
}

static void leave(struct station *station)
{
	struct station_process *process = station->process;

	write_log(station, "leaves the pads");
	controller_leave(&process->controller, &process->port);
	process->link = (struct station_link){.deliver = deliver};
	process->poll_at = station->now;
}

/* ---- the computers ---- */

static bool is_spare(const struct station *station, size_t index)
{
	return index > 0 && !station->has_standby;
}

/* Return from when this computer runs its controller; INT64_MAX: it is off. */
static time_ms runs_from(const struct station *station, size_t index)
{
	const time_ms *until = station->until;

	if (is_spare(station, index))
		return station->now < until[STATION_SPARE] ? station->now
							   : INT64_MAX;
	return station->processes[index].is_struck &&
			       until[STATION_DEAD] > until[STATION_OFF]
		       ? until[STATION_DEAD]
		       : until[STATION_OFF];
}

static time_ms measures_at(const struct station_process *process)
{
	return earlier_of(process->poll_at, process->beat_at);
}

/* The host calls this in the middle of a step, too. */
static void schedule(struct station *station)
{
	struct station_process *stepping = station->process;

	station->next_at = INT64_MAX;
	for (size_t i = 0; i < STATION_COMPUTERS; i++) {
		const struct station_process *process = station->process =
			&station->processes[i];
		time_ms due = process->is_running
				      ? earlier_of(station_link_due(station),
						measures_at(process))
				      : runs_from(station, i);

		station->next_at = earlier_of(station->next_at, due);
	}
	station->process = stepping;
}

void station_open(struct station *station, const struct station_config *config,
	time_ms now)
{
	*station = (struct station){.config = *config, .now = now};
	random_seed(&station->random, config->seed);
	station->processes =
		calloc(STATION_COMPUTERS, sizeof(*station->processes));
	CHECK(station->processes != NULL && config->number < ARCHIVE_PORTS_MAX);
	for (size_t i = 0; i < STATION_COMPUTERS; i++) {
		station->processes[i].station = station;
		station->processes[i].evaluator.is_outdated = true;
	}
	station->until[STATION_OFF] = station->next_at = now;
}

void station_close(struct station *station)
{
	for (size_t i = 0; i < STATION_COMPUTERS; i++)
		kill_process(&station->processes[i]);
	free(station->processes);
	station->processes = station->process = NULL;
}

static void step_computer(struct station *station, size_t index)
{
	struct station_process *process = station->process =
		&station->processes[index];

	if (station->now < runs_from(station, index)) {
		kill_process(process);
		return;
	}
	if (!process->is_running)
		start(station);

	process->must_leave = false;
	if (station->now >= measures_at(process))
		measure(station);
	station_link_step(station);
	if (process->must_leave)
		leave(station);
}

void station_step(struct station *station, time_ms now)
{
	station->now = now;
	for (size_t i = 0; i < STATION_COMPUTERS; i++)
		step_computer(station, i);
	schedule(station);
}

void station_on_block(struct station *station, time_ms now)
{
	station->now = now;
	for (size_t i = 0; i < STATION_COMPUTERS; i++) {
		station->process = &station->processes[i];
		station_link_on_block(station);
	}
	schedule(station);
}

void station_on_pads(struct station *station, time_ms now)
{
	for (size_t i = 0; i < STATION_COMPUTERS; i++) {
		station->processes[i].poll_at = now;
		station->processes[i].settles_at = now + STATION_SETTLE_MS;
	}
	schedule(station);
}

void station_wipe(struct station *station)
{
	for (size_t i = 0; i < STATION_COMPUTERS && !is_spare(station, i);
		i++) {
		struct station_process *process = &station->processes[i];

		memset(&process->disk, 0, sizeof(process->disk));
		process->is_second = process->was_replaced = false;
		process->boots++;
	}
}

static bool is_serving(const struct station_process *process)
{
	const struct port_logic *port = &process->port;

	return process->is_running && port->core.is_in_service &&
	       port->is_synced && !port->core.lacks_lease;
}

unsigned station_count_serving(const struct station *station)
{
	return (unsigned)is_serving(&station->processes[0]) +
	       (unsigned)is_serving(&station->processes[1]);
}

bool station_spare_serves(const struct station *station)
{
	return !station->has_standby &&
	       station->processes[1].controller.device != NULL;
}

bool station_is_unknown(const struct station *station, size_t pad)
{
	const struct controller *controller = &station->processes->controller;

	return controller->device != NULL &&
	       controller->states[pad].is == PAD_UNKNOWN;
}

static void disturb_computer(
	struct station *station, size_t index, enum station_trouble trouble)
{
	struct station_process *process = station->process =
		&station->processes[index];

	if (trouble == STATION_DEAD || trouble == STATION_PARTED)
		process->is_struck = is_serving(process);
	if (trouble == STATION_CHEATED)
		process->link.is_deceived = false;
	if (trouble == STATION_LAGGING)
		station_link_evaluate(station);

	bool dies = trouble == STATION_DEAD && process->is_struck;
	if (dies)
		process->boots++;
	if (dies || trouble == STATION_OFF)
		kill_process(process);
}

/* A spare with a copied key that has never seen the first controller is the
 * same as a replacement. So people switch it off at a trouble in its first
 * moments. */
void station_disturb(struct station *station, enum station_trouble trouble,
	time_ms now, time_ms until)
{
	struct station_process *spare = &station->processes[1];

	station->now = now;
	if (trouble == STATION_SKEWED)
		station->skewed_at = now;
	if (trouble == STATION_SPARE) {
		kill_process(spare);
		spare->is_second = spare->was_replaced = false;
		spare->has_copied_key = until % 4 != 0;
		spare->unpacked_at = now;
	} else if (spare->has_copied_key &&
		   now < spare->unpacked_at + MEET_MS) {
		station->until[STATION_SPARE] = now;
	}

	for (size_t i = 0; i < STATION_COMPUTERS; i++)
		disturb_computer(station, i, trouble);
	if (until > station->until[trouble])
		station->until[trouble] = until;
	station_voters_disturb(station, trouble);
	station_on_pads(station, now);
}
