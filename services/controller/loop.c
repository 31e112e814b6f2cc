/* controller/loop.c -- see loop.h. */
#include "loop.h"

#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "clock/clock.h"
#include "print.h"
#include "service/process.h"

enum { HEALTH_MS = 1000 };

/* ---- carrying out actions ---- */

static void on_action(void *context, const struct port_action *action)
{
	struct loop *loop = context;

	if (action->type == PORT_TAKE_OVER)
		print_service(loop->controller, true);
	else if (action->type == PORT_LOG)
		print_note(loop->controller, loop->link.client, action);
	controller_carry_out(loop->controller, &loop->link.port, action);
}

static void on_core_action(void *context, const struct core_action *action)
{
	struct loop *loop = context;
	struct controller *controller = loop->controller;
	char why[ORDERS_WHY];

	orders_carry_out(
		&controller->orders, action, loop->link.port.clock.now, why);
	if (why[0] == '\0')
		print_action(controller, action);
	else
		print_event(controller,
			action->type == ACTION_MOVE ? "not_ordered"
						    : "not_saved",
			why);
}

static void on_notice(void *context, const char *topic, const char *text)
{
	const struct loop *loop = context;

	print_event(loop->controller, topic, text);
}

static void list_aircraft(void *context, struct aircraft_tags *out)
{
	const struct loop *loop = context;
	const struct controller *controller = loop->controller;

	if (controller->device != NULL &&
		controller->driver->list_aircraft != NULL)
		controller->driver->list_aircraft(controller->device, out);
}

const struct port_host loop_host = {
	on_action, on_core_action, on_notice, list_aircraft};

static void measure(struct loop *loop)
{
	struct clocks clocks = port_link_clocks();

	loop->poll_at = clocks.monotonic + POLL_MS;
	controller_measure(loop->controller, &loop->link.port, clocks,
		&loop->link.actions);
	print_pads(loop->controller, &loop->printed);
	port_link_carry_out(&loop->link);
}

static void leave(struct loop *loop)
{
	print_service(loop->controller, false);
	controller_leave(loop->controller, &loop->link.port);
	port_link_forget(&loop->link);
	other_halves_forget(&loop->other_halves);
	if (loop->rest_fd != 0)
		close(loop->rest_fd);
	loop->rest_fd = 0;
}

/* ---- the key and the health ---- */

static void find_fault(struct loop *loop)
{
	struct key_watch *watch = &loop->link.key_watch;
	enum readiness_state fault = port_link_check_key(&loop->link);
	time_ms now = loop->link.port.clock.read.monotonic;

	if (key_watch_must_warn(watch, loop->link.port.clock.now))
		print_key_end(loop->controller, watch->until);

	if (now >= loop->disk_at) {
		loop->disk_at = now + LEASE_HEARTBEAT_MS;
		loop->has_disk_fault =
			!orders_can_save(&loop->controller->orders);
	}

	if (fault == 0 && loop->has_disk_fault)
		fault = READINESS_DISK;
	loop->link.port.duty.fault = fault;
}

/* Renew the time of the health file, which stays old while the port is not
 * ready. */
static void show_health(struct loop *loop)
{
	time_ms now = loop->link.port.clock.read.monotonic;

	if (loop->link.port.duty.state != READINESS_READY ||
		loop->health_fd < 0 || now < loop->health_at)
		return;
	loop->health_at = now + HEALTH_MS;
	(void)futimens(loop->health_fd, NULL);
}

/* ---- main loop ---- */

/* Return how long the pads need no poll unless the device has news, in ms. 0 or
 * less: poll every POLL_MS. */
static time_ms rest_ms(struct loop *loop)
{
	const struct controller *controller = loop->controller;
	int fd = -1;

	if (controller->driver->rest == NULL || controller->device == NULL ||
		controller->holder != NULL ||
		controller->buttons.options != NULL)
		return 0;
	time_ms port_until = port_rests_until(&loop->link.port);
	if (port_until == 0)
		return 0;

	time_ms until = controller->driver->rest(controller->device, &fd);
	if (until != 0 && loop->rest_fd == 0)
		loop->rest_fd = signals_join(controller->signals, fd);
	return (until < port_until ? until : port_until) -
	       loop->link.port.clock.now;
}

static void wait_for_event(struct loop *loop)
{
	struct perch_event event;
	time_ms wait_ms = rest_ms(loop);
	bool rests = wait_ms > 0;

	if (!rests)
		wait_ms = loop->poll_at - clock_uptime();
	perch_wake_on(loop->link.client,
		rests ? loop->rest_fd : loop->controller->signals);
	bool has_event = perch_next(
		loop->link.client, &event, wait_ms > 0 ? wait_ms : 0);

	/* After a rest, measure before any decision. */
	if (rests && (clock_uptime() >= loop->poll_at || !has_event ||
			     event.type == PERCH_EVENT_WAKE))
		measure(loop);
	if (has_event && !other_halves_on_event(&loop->other_halves,
				 loop->link.client, &event, loop->controller))
		port_link_on_event(&loop->link, &event);
}

int loop_run(struct loop *loop)
{
	while (signals_take(loop->controller->signals) == 0 &&
		!ferror(stdout)) {
		if (clock_uptime() >= loop->poll_at)
			measure(loop);
		port_link_flush(&loop->link);
		if (loop->link.must_leave)
			leave(loop);
		if (loop->controller->device != NULL)
			other_halves_step(&loop->other_halves,
				loop->link.client, &loop->link.port.core,
				loop->controller);

		find_fault(loop);
		show_health(loop);
		wait_for_event(loop);
	}
	controller_close(loop->controller);
	return 0;
}
