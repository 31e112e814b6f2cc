/* controller/controller.c -- see controller.h. */
#include "controller.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "port/core/button.h"
#include "port/core/query.h"
#include "controller/io/marks.h"

static void resume_movements(const struct controller *controller, void *device,
	const struct driver_setup *setup)
{
	const struct interlock_record *record =
		&controller->orders.interlock.record;

	for (size_t i = 0; i < record->count; i++) {
		const struct interlock_order *order = &record->orders[i];
		int pad = driver_pad(setup, order->pad);

		if (pad >= 0 && controller->driver->resume != NULL)
			controller->driver->resume(
				device, (size_t)pad, &order->movement);
	}
}

static void close_holder(struct controller *controller)
{
	if (controller->holder != NULL && controller->driver->end != NULL)
		controller->driver->end(controller->holder);
	free(controller->holder);
	controller->holder = NULL;
	controller->only_watches = controller->is_shared = false;
	controller->barred_pads = 0;
}

/* Return the setup for the time without the lease. The journal has the pads
 * that are known, in the ledger's order. */
static struct driver_setup known_setup(const struct controller *controller)
{
	const struct journal_pad *pads = controller->orders.journal.pads;
	struct driver_setup setup = controller->setup;

	setup.data = NULL;
	for (size_t i = 0; i < PERCH_PADS_MAX && pads[i].name[0] != '\0'; i++) {
		memcpy(setup.pads[i], pads[i].name, sizeof(setup.pads[i]));
		setup.pad_count = i + 1;
	}
	return setup;
}

/* Open the driver without the lease, by one of its two functions for that. */
static void open_holder(struct controller *controller,
	const struct driver_setup *setup, time_ms now,
	bool (*open)(void *, const struct driver_setup *, time_ms))
{
	void *holder = calloc(1, controller->driver->size);

	CHECK(holder != NULL);
	if (!open(holder, setup, now)) {
		free(holder);
		return;
	}
	controller->holder = holder;
	controller->held_pads = setup->pad_count;
	controller->is_shared = setup->is_shared;

	/* A landing that is under way may finish. */
	if (!setup->is_shared)
		resume_movements(controller, holder, setup);
}

void controller_open_to_hold(
	struct controller *controller, const struct port_logic *port)
{
	const struct driver *driver = controller->driver;
	const struct interlock_record *record =
		&controller->orders.interlock.record;
	struct driver_setup setup = known_setup(controller);

	if (driver->open_to_hold == NULL || port->duty.was_replaced ||
		port->duty.tenure.is_second)
		return;

	setup.data = &controller->orders.directory;
	for (size_t i = 0; i < record->count; i++) {
		setup.has_take_off |= !record->orders[i].movement.is_arrival;
		setup.has_landing |= record->orders[i].movement.is_arrival;
	}
	open_holder(controller, &setup, port->clock.now, driver->open_to_hold);
}

/* A standby reads the buttons, because the controller in service may fail
 * before it has reported a press. Any other second controller never serves. */
static bool may_watch(const struct tenure *tenure)
{
	return !tenure->is_second || tenure->is_standby;
}

/* Read the stop buttons while the nodes give no lease. Otherwise a press would
 * be lost, and an aircraft would later be cleared onto the person. */
static void watch_buttons(
	struct controller *controller, const struct port_logic *port)
{
	const struct tenure *tenure = &port->duty.tenure;
	time_ms now = port->clock.read.monotonic;

	if (controller->device != NULL || controller->holder != NULL ||
		controller->driver->open_to_watch == NULL ||
		!may_watch(tenure)) {
		controller->watch_at = 0;
		return;
	}
	if (controller->watch_at == 0)
		controller->watch_at = now + CONTROLLER_WATCH_MS;
	if (now < controller->watch_at)
		return;

	struct driver_setup setup = known_setup(controller);
	setup.is_shared = tenure->is_standby || tenure->had_standby ||
			  tenure->is_opposed || port->duty.was_replaced;
	open_holder(controller, &setup, port->clock.now,
		controller->driver->open_to_watch);
	controller->only_watches = controller->holder != NULL;
	controller->watch_at = 0;
}

/* True if the holder or the program of the buttons shows a press. All pads from
 * `known` on share one index, because their names are unknown. */
static bool is_pressed(
	const struct controller *controller, size_t pad, size_t known)
{
	size_t held = controller->held_pads;
	struct pad_state state = {0};

	if (controller->holder != NULL)
		controller->driver->pad_state(
			controller->holder, pad < held ? pad : held, &state);
	buttons_pad_state(
		&controller->buttons, pad < known ? pad : known, &state);
	return state.is_stop_pressed;
}

/* The core sends no abort without the lease, but the device may have an order
 * of an earlier process. */
static void pass_stops(struct controller *controller, const struct core *core)
{
	const struct driver *driver = controller->driver;

	for (size_t i = 0; i < controller->held_pads; i++) {
		if (!core_is_stopped(core, i) ||
			(controller->barred_pads >> i & 1) != 0)
			continue;
		controller->barred_pads |= 1u << i;
		if (driver->bar != NULL)
			driver->bar(controller->holder, i, true);
		else
			(void)driver->abort(controller->holder, i);
	}
}

/* The core stores a press of a stop button, and sends it when the nodes are
 * back. Otherwise it would then clear an aircraft onto a person. */
static void poll_without_lease(
	struct controller *controller, struct port_logic *port, time_ms now)
{
	const struct driver *driver = controller->driver;
	const struct tenure *tenure = &port->duty.tenure;
	const struct driver_setup setup = known_setup(controller);

	if (controller->holder != NULL) {
		if (setup.pad_count > controller->held_pads) {
			driver_add_pads(
				driver, controller->holder, &setup, now);
			controller->held_pads = setup.pad_count;
		}
		driver->poll(controller->holder, now);
	}
	buttons_poll(&controller->buttons, &setup, now);

	bool is_read = controller->holder != NULL || may_watch(tenure);
	for (size_t i = 0; i < PERCH_PADS_MAX; i++)
		core_on_button(&port->core, i,
			is_read && is_pressed(controller, i, setup.pad_count));

	if (controller->is_shared ? !may_watch(tenure) : tenure->is_second)
		close_holder(controller);
	if (controller->holder != NULL && !controller->is_shared)
		pass_stops(controller, &port->core);
}

/* Let the holder only read the stop buttons, or close it if it cannot. */
static void keep_watching(struct controller *controller)
{
	if (controller->holder == NULL ||
		controller->driver->keep_watching == NULL) {
		close_holder(controller);
		return;
	}
	controller->driver->keep_watching(controller->holder);
	controller->only_watches = controller->is_shared = true;
}

void controller_open(struct controller *controller, time_ms now)
{
	const struct driver *driver = controller->driver;

	controller->setup.data = &controller->orders.directory;
	if (controller->only_watches && driver->enter_service != NULL &&
		driver->enter_service(controller->holder, &controller->setup)) {
		controller->device = controller->holder;
		controller->holder = NULL;
	}
	keep_watching(controller);
	controller->opened_at = now;
	if (controller->device == NULL) {
		controller->device = calloc(1, driver->size);
		CHECK(controller->device != NULL);
		driver->open(controller->device, &controller->setup, now);
	}

	controller->orders.driver = driver;
	controller->orders.device = controller->device;
	resume_movements(controller, controller->device, &controller->setup);
	driver->poll(controller->device, now);
}

void controller_close(struct controller *controller)
{
	close_holder(controller);
	if (controller->device != NULL && controller->driver->end != NULL)
		controller->driver->end(controller->device);
	free(controller->device);
	controller->device = NULL;
	free(controller->timetable);
	controller->timetable = NULL;
}

/* A person may delete the first of these. The second must then stay. */
static const struct pad_mark second_mark = {"second", "", ""};
static const struct pad_mark replaced_mark = {"replaced", "", ""};

bool controller_was_second(struct controller *controller)
{
	controller->is_second =
		marks_has(&controller->orders.directory, second_mark);
	return controller->is_second;
}

bool controller_was_replaced(struct controller *controller)
{
	controller->was_replaced =
		marks_has(&controller->orders.directory, replaced_mark);
	return controller->was_replaced;
}

void controller_leave(struct controller *controller, struct port_logic *port)
{
	void *device = controller->device;

	controller->device = NULL;
	controller_close(controller);
	controller->holder = device;
	controller->held_pads = controller->setup.pad_count;
	keep_watching(controller);

	controller->setup.pad_count = 0;
	memset(controller->settling, 0, sizeof(controller->settling));
	orders_resume(&controller->orders, &controller->orders.saved);
	port_restart(port);
	controller->watch_at = port->clock.read.monotonic;
}

void controller_poll(struct controller *controller, time_ms now)
{
	size_t count = controller->setup.pad_count;

	controller->driver->poll(controller->device, now);
	if (controller->holder != NULL)
		controller->driver->poll(controller->holder, now);
	buttons_poll(&controller->buttons, &controller->setup, now);

	for (size_t i = 0; i < count; i++) {
		struct pad_state *state = &controller->states[i];

		controller->driver->pad_state(controller->device, i, state);
		buttons_pad_state(&controller->buttons, i, state);
		state->is_stop_pressed |= is_pressed(controller, i, count);
		driver_settle(
			controller->driver, &controller->settling[i], state);
		/* An abort ends the preparation that the state still shows. */
		if (orders_measured(&controller->orders, i, state))
			state->ready.aircraft[0] = '\0';
	}

	if (llabs(now - controller->opened_at) >= CONTROLLER_OVERLAP_MS)
		close_holder(controller);
}

static struct pad_mark unvacated_mark(
	const struct controller *controller, size_t pad)
{
	return (struct pad_mark){"unvacated", controller->setup.pads[pad], ""};
}

static void pass_timetable(
	struct controller *controller, const struct port_logic *port)
{
	const struct driver *driver = controller->driver;

	controller->timetable_at = port->clock.read.monotonic;
	driver->timetable(controller->device, controller->timetable,
		controller->timetable_count);
}

static void keep_timetable(
	struct controller *controller, const struct port_timetable *timetable)
{
	free(controller->timetable);
	controller->timetable =
		calloc(timetable->count + 1, sizeof(*timetable->list));
	CHECK(controller->timetable != NULL);
	for (size_t i = 0; i < timetable->count; i++)
		controller->timetable[i] = timetable->list[i];
	controller->timetable_count = timetable->count;
}

/* A slot begins without a change on the ledger, and so without a read. A driver
 * that expects an aircraft from then on must see the timetable again. */
static void repeat_timetable(
	struct controller *controller, const struct port_logic *port)
{
	time_ms now = port->clock.read.monotonic;

	if (controller->timetable != NULL && port->is_synced &&
		now - controller->timetable_at >= CONTROLLER_TIMETABLE_MS)
		pass_timetable(controller, port);
}

void controller_measure(struct controller *controller, struct port_logic *port,
	struct clocks clocks, struct port_actions *out)
{
	struct port_event event = {.type = PORT_TIME, .clocks = clocks};
	time_ms now = port_time(port, clocks);

	if (controller->device == NULL) {
		poll_without_lease(controller, port, now);
	} else {
		repeat_timetable(controller, port);
		controller_poll(controller, now);
		event.type = PORT_PADS;
		event.states = controller->states;
	}
	for (size_t i = 0; i < controller->setup.pad_count; i++)
		port->core.pads[i].has_order_failed =
			controller->orders.has_failed[i];
	port_step(port, &event, out);

	if (controller->was_replaced != port->duty.was_replaced) {
		controller->was_replaced = port->duty.was_replaced;
		(void)marks_put(&controller->orders.directory, replaced_mark,
			controller->was_replaced);
	}
	if (controller->is_second != port->duty.tenure.is_second) {
		controller->is_second = port->duty.tenure.is_second;
		(void)marks_put(&controller->orders.directory, second_mark,
			controller->is_second);
	}
	watch_buttons(controller, port);

	for (size_t i = 0; i < controller->setup.pad_count; i++) {
		if (controller->is_marked[i] == port->core.pads[i].is_unvacated)
			continue;
		controller->is_marked[i] = !controller->is_marked[i];
		(void)marks_put(&controller->orders.directory,
			unvacated_mark(controller, i),
			controller->is_marked[i]);
	}
}

static struct position position_of(const struct perch_pad *pad)
{
	if (pad->position_count == 0)
		return (struct position){0};
	return position_of_degrees(
		pad->position->latitude, pad->position->longitude);
}

static void move_pads(
	struct controller *controller, const struct perch_port *record)
{
	struct driver_setup *setup = &controller->setup;
	bool has_moved = false;

	for (size_t i = 0; i < setup->pad_count && i < record->pads_count;
		i++) {
		struct position position = position_of(&record->pads[i]);

		has_moved |= !position_equals(position, setup->positions[i]);
		setup->positions[i] = position;
	}
	if (has_moved && controller->driver->move_pads != NULL)
		controller->driver->move_pads(controller->device, setup);
}

static void add_pads(struct controller *controller, struct port_logic *port,
	const struct perch_port *record)
{
	struct driver_setup *setup = &controller->setup;

	for (size_t i = setup->pad_count; i < record->pads_count; i++) {
		memcpy(setup->pads[i], record->pads[i].name,
			sizeof(setup->pads[i]));
		setup->positions[i] = position_of(&record->pads[i]);
		controller->is_marked[i] =
			marks_has(&controller->orders.directory,
				unvacated_mark(controller, i));
		port->core.pads[i].is_unvacated |= controller->is_marked[i];
	}
	setup->pad_count = record->pads_count;

	if (controller->device != NULL) {
		driver_add_pads(controller->driver, controller->device, setup,
			port->clock.now);
		return;
	}
	setup->was_replaced = port->core.was_replaced;
	orders_save(&controller->orders); /* keep the locks' orders */
	controller_open(controller, port->clock.now);
}

void controller_carry_out(struct controller *controller,
	struct port_logic *port, const struct port_action *action)
{
	const struct driver *driver = controller->driver;

	if (action->type == PORT_ADD_PADS) {
		add_pads(controller, port, action->timetable.port);
	} else if (action->type == PORT_PASS_TIMETABLE &&
		   controller->device != NULL) {
		move_pads(controller, action->timetable.port);
		if (driver->timetable == NULL)
			return;
		if (driver->record != NULL)
			driver->record(
				controller->device, action->timetable.port);
		keep_timetable(controller, &action->timetable);
		pass_timetable(controller, port);
	} else if (action->type == PORT_PASS_VACATED) {
		driver->vacated(controller->device, action->pad, action->time);
	}
}
