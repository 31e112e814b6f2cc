/* port/port.c -- see port.h. */
#include "port.h"

#include <string.h>

enum { REST_MS_MAX = 2000 };

void port_start(struct port_logic *port, const struct port_config *config,
	struct clocks clocks)
{
	const struct interlock_record *record = &config->interlock->record;
	struct view_config view = {config->evaluator_count,
		config->takes_timetable ? DRIVER_AHEAD_MS + READING_MS
					: READING_AHEAD_MS,
		config->core.journal->seen_height};

	port->config = *config;
	port->pad_count = 0;
	port->is_synced = port->clock_differs = false;
	port->duty = (struct duty){
		.tenure = {config->id, config->is_standby, config->is_second,
			.paused_until = clocks.monotonic + config->pause_ms,
			.other_at = INT64_MIN},
		.was_replaced = config->was_replaced};
	core_start(&port->core, &config->core);
	view_start(&port->view, &view, clocks.monotonic);

	port_clock_start(&port->clock, clocks);
	for (size_t i = 0; i < record->count; i++)
		port_clock_resume(&port->clock, record->orders[i].counted_at);
}

void port_end(struct port_logic *port)
{
	core_end(&port->core);
}

void port_restart(struct port_logic *port)
{
	const struct port_config config = port->config;
	const struct port_clock clock = port->clock;
	const struct duty duty = {port->duty.tenure, .fault = port->duty.fault,
		.was_replaced = port->duty.was_replaced,
		.company = port->duty.company};
	bool can_switch = port->view.reading.can_switch;

	port_end(port);
	port_start(port, &config, clock.read);
	port->view.reading.can_switch = can_switch;
	port->clock = clock;
	port->duty = duty;
	port->duty.tenure.has_left = true;
}

time_ms port_time(struct port_logic *port, struct clocks clocks)
{
	time_ms step = port_clock_read(&port->clock, clocks);

	if (step != 0)
		core_correct_clock(&port->core, step);
	interlock_prove_time(
		port->config.interlock, port_clock_proved(&port->clock));
	return port->clock.now;
}

time_ms port_rests_until(const struct port_logic *port)
{
	time_ms until = view_rests_until(&port->view, &port->core);
	time_ms latest = port->clock.read.monotonic + REST_MS_MAX;

	if (until == 0)
		return 0;
	if (latest > port->duty.tenure.due_at)
		latest = port->duty.tenure.due_at;
	return (until < latest ? until : latest) + port->clock.offset;
}

/* ---- a step ---- */

static void log_clock(struct port_logic *port, const struct step *step)
{
	bool differs = port_clock_differs(&port->clock);

	if (differs && !port->clock_differs)
		step_log(step, NOTE_CLOCK)->time =
			port->clock.read.wall - port->clock.now;
	port->clock_differs = differs;
}

/* Let the interlock have the pads and groups of the core's timetable. */
static void update_pads(struct port_logic *port)
{
	struct interlock *interlock = port->config.interlock;
	const struct perch_port *record = &port->core.port;

	for (size_t i = 0; i < record->pads_count; i++) {
		const struct perch_pad *pad = &record->pads[i];

		if (i == interlock->pad_count) {
			interlock_add_pad(interlock, pad->name, pad->group);
			port->vacating[i] = (struct vacating){0};
		} else if (strcmp(pad->group, interlock->pads[i].group) != 0) {
			interlock_regroup(interlock, i, pad->group);
		}
	}
	port->pad_count = interlock->pad_count;
}

/* Process an event that the view need not judge. */
static void update(const struct step *step, const struct port_event *event)
{
	if (event->type == PORT_PADS)
		step_to_core(step, (struct core_event){.type = CORE_PADS,
					   .states = event->states});
	else if (event->type == PORT_DESTINATION)
		step_to_core(step, (struct core_event){.type = CORE_DESTINATION,
					   .pad = event->pad,
					   .verdict = event->verdict});
}

static void update_vacating(struct port_logic *port, const struct step *step)
{
	for (size_t i = 0; i < port->core.port.pads_count; i++)
		vacating_on_pad(step, &port->vacating[i], i);
}

static bool adds_pads(const struct port_actions *actions)
{
	for (size_t i = 0; i < actions->count; i++) {
		if (actions->items[i].type == PORT_ADD_PADS)
			return true;
	}
	return false;
}

void port_step(struct port_logic *port, const struct port_event *event,
	struct port_actions *out)
{
	const struct step step = {&port->view, &port->core, &port->clock, out,
		event->clocks.monotonic};
	bool has_driver = port->pad_count > 0;

	out->count = out->core.count = 0;
	out->must_leave = false;
	port_time(port, event->clocks);
	log_clock(port, &step);

	duty_update(&step, &port->duty, event);
	update(&step, event);
	view_update(&step, event);

	bool enters = !has_driver && adds_pads(out);
	if (enters || (has_driver && event->type == PORT_TIMETABLE))
		update_pads(port);
	if (enters)
		duty_enter(&step, &port->duty, port->config.interlock);
	if (has_driver && port->config.takes_vacated &&
		event->type == PORT_PADS)
		update_vacating(port, &step);
	if (event->type == PORT_OP)
		return; /* a later one of its block may undo it */

	if (has_driver) {
		core_confirm_locks(&port->core, port->config.interlock);
		core_decide(&port->core, port->clock.now, &out->core);
	} else if (!enters) {
		core_wait(&port->core, port->clock.now, &out->core);
	}
	view_ask(&step);
	duty_finish(&step, &port->duty);
	port->is_synced = port->view.is_synced;
}

/* ---- transactions ---- */

static enum perch_err add_weather(struct perch_tx *tx, const char *port,
	const struct core_weather *weather)
{
	struct perch_report_weather report = {port, weather->measured,
		weather->has, weather->values[WEATHER_WIND],
		weather->values[WEATHER_GUST], weather->values[WEATHER_RAIN],
		weather->values[WEATHER_VISIBILITY]};

	return weather->measured == 0 ? PERCH_OK
				      : perch_tx_report_weather(tx, &report);
}

/* Add a `clear`, and the weather before it. */
static enum perch_err add_clear(
	struct perch_tx *tx, const char *port, const struct core_tx *core_tx)
{
	const struct pad_state *state = &core_tx->state;
	struct perch_clear clear = {
		.reservation = &core_tx->reservation,
		.nonce = core_tx->nonce,
		.movement = core_tx->movement,
		.until = core_tx->until,
		.pad_state = (unsigned)state->is,
		.on_pad = state->is == PAD_OCCUPIED ? state->aircraft : NULL,
		.measured = state->measured,
	};
	enum perch_err err = add_weather(tx, port, &core_tx->weather);
	return err == PERCH_OK ? perch_tx_clear(tx, &clear) : err;
}

static enum perch_err add_op(struct perch_tx *tx, const struct core *core,
	const struct core_tx *core_tx)
{
	const char *port = core->config.port;
	const char *pad = core->port.pads[core_tx->pad].name;
	const struct perch_id *reservation =
		core_tx->has_reservation ? &core_tx->reservation : NULL;

	switch (core_tx->kind) {
	case CORE_TX_CLEAR:
		return add_clear(tx, port, core_tx);
	case CORE_TX_REVOKE:
		return perch_tx_revoke(tx, reservation);
	case CORE_TX_STOP:
		return perch_tx_stop_by_button(
			tx, port, pad, core_tx->state.refusal);
	case CORE_TX_DEPARTED:
		return perch_tx_departed(
			tx, &(struct perch_departed){port, pad, core_tx->lock,
				    core_tx->sequence, core_tx->aircraft,
				    core_tx->time});
	case CORE_TX_STAYED:
		return perch_tx_stayed(tx, port, pad, reservation,
			core_tx->aircraft, core_tx->time);
	case CORE_TX_LANDED:
		return perch_tx_landed(
			tx, &(struct perch_landed){port, pad, core_tx->lock,
				    core_tx->sequence, core_tx->aircraft,
				    core_tx->is_identified, core_tx->time});
	case CORE_TX_UNUSED:
		return perch_tx_unused(tx, port, pad, core_tx->lock,
			core_tx->aircraft, core_tx->time);
	case CORE_TX_END_EMERGENCY:
		return perch_tx_end_emergency(tx, reservation, core_tx->nonce);
	case CORE_TX_VACATED:
		return perch_tx_vacated(tx, port, pad, core_tx->time,
			core_tx->by_person, core_tx->occupied);
	case CORE_TX_PLACED:
		return perch_tx_placed(tx, port, pad, core_tx->aircraft, false);
	case CORE_TX_DOUBT:
		return perch_tx_report_doubt(
			tx, port, pad, core_tx->aircraft, core_tx->time);
	case CORE_TX_END_DOUBTS:
		return perch_tx_end_doubts(tx, port, pad, core_tx->time);
	case CORE_TX_PARKED:
		return perch_tx_parked(tx, port, pad, core_tx->aircraft);
	case CORE_TX_WEATHER:
		return add_weather(tx, port, &core_tx->weather);
	case CORE_TX_UNUSABLE:
	case CORE_TX_USABLE:
		return perch_tx_report_unusable(
			tx, port, pad, core_tx->state.refusal);
	case CORE_TX_NONE:
		break;
	}
	return PERCH_ERR_TYPE;
}

enum perch_err port_make_tx(struct perch_tx *out, const struct port_logic *port,
	const struct core_tx *tx)
{
	/* The weather and the `clear` each count if the other is refused. */
	perch_tx_start(out, tx->weather.measured != 0 ? PERCH_EACH : PERCH_ALL);
	out->id = tx->id;
	out->valid_until = tx->valid_until;
	return add_op(out, &port->core, tx);
}
