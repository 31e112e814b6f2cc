/* controller/try.c -- `--try`: a person types the orders to the pads' devices.
 *
 * No ledger is needed. This is for people who write a driver or install a pad.
 */
#include "try.h"

#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "clock/clock.h"
#include "config/duration.h"
#include "print.h"
#include "service/process.h"
#include "wire/aircraft_id.h"

enum { LINE_MAX_BYTES = 256 };

struct console {
	struct controller *controller;
	char line[LINE_MAX_BYTES];
	size_t used;
};

/* Order a movement. If the interlock refuses it or the disk fails, print the
 * reason. */
static enum err order(struct controller *controller, size_t pad,
	const struct movement *movement)
{
	char why[ORDERS_WHY];
	enum err err = orders_submit(
		&controller->orders, pad, movement, clock_wall(), why);

	if (why[0] != '\0')
		fprintf(stderr, "%s\n", why);
	return err;
}

/* Carry out an order such as "depart A JA01XY 30s". Return the name of its
 * result or, if it is no valid order, how to write one. */
static const char *dispatch(struct controller *controller, const char *line)
{
	const char *usage = print_localize(controller,
		"expected prepare, expect, depart, land, stop or close, then "
		"PAD, AIRCRAFT and a duration (default: 30s)");
	char command[16] = "", name[DRIVER_NAME_SIZE] = "",
	     how_long[16] = "30s";
	char aircraft[128] = "";
	struct movement movement = {0};
	int words = sscanf(line, "%15s %32s %127s %15s", command, name,
		aircraft, how_long);
	int pad = driver_pad(&controller->setup, name);

	if (pad < 0 || duration_parse(how_long, &movement.until) != ERR_OK)
		return usage;
	movement.until += clock_wall();
	movement.is_arrival =
		strcmp(command, "land") == 0 || strcmp(command, "expect") == 0;
	if (strcmp(command, "stop") == 0)
		return err_name(orders_abort(
			&controller->orders, (size_t)pad, clock_wall()));
	if (strcmp(command, "close") == 0)
		return err_name(controller->driver->close(
			controller->device, (size_t)pad));
	if (words < 3)
		return usage;
	enum perch_err err = perch_aircraft_id(movement.aircraft, aircraft);
	if (err != PERCH_OK)
		return aircraft_id_advice(
			(enum err)err, controller->setup.japanese);
	if (controller->states[pad].is_stop_pressed)
		return print_localize(controller,
			"the pad's stop button is pressed; reset it first");
	if (strcmp(command, "prepare") == 0 || strcmp(command, "expect") == 0)
		return err_name(driver_prepare(controller->driver,
			controller->device, (size_t)pad, &movement));
	if (strcmp(command, "depart") == 0 || strcmp(command, "land") == 0)
		return err_name(order(controller, (size_t)pad, &movement));
	return usage;
}

/* Carry out new lines of standard input. Return false at the end of input. */
static bool read_lines(struct console *console)
{
	ssize_t got = read(STDIN_FILENO, console->line + console->used,
		sizeof(console->line) - 1 - console->used);
	char *end;

	if (got <= 0)
		return false;
	console->used += (size_t)got;
	console->line[console->used] = '\0';
	while ((end = memchr(console->line, '\n', console->used)) != NULL) {
		size_t size = (size_t)(end - console->line) + 1;

		*end = '\0';
		if (console->line[strspn(console->line, " \t")] != '\0')
			print_result(console->controller, console->line,
				dispatch(console->controller, console->line));
		console->used -= size;
		memmove(console->line, end + 1, console->used);
	}
	if (console->used == sizeof(console->line) - 1)
		console->used = 0; /* drop the line: no order is that long */
	return true;
}

/* A new press of a stop button ends the pad's order, as it does on a network.
 */
static void obey_buttons(
	struct controller *controller, const struct printed_pads *before)
{
	for (size_t i = 0; i < controller->setup.pad_count; i++) {
		if (controller->states[i].is_stop_pressed &&
			!before->states[i].is_stop_pressed)
			(void)orders_abort(
				&controller->orders, i, clock_wall());
	}
}

int controller_try(struct controller *controller)
{
	struct console console = {.controller = controller};
	struct printed_pads printed = {0};
	struct pollfd fds[] = {{.fd = controller->signals, .events = POLLIN},
		{.fd = STDIN_FILENO, .events = POLLIN}};

	/* Only the ledger has the pads' groups. Without it, all pads are one
	 * group. */
	for (size_t i = 0; i < controller->setup.pad_count; i++)
		interlock_add_pad(&controller->orders.interlock,
			controller->setup.pads[i], "");
	for (;;) {
		controller_poll(controller, clock_wall());
		obey_buttons(controller, &printed);
		print_pads(controller, &printed);
		if (ferror(stdout) || poll(fds, 2, POLL_MS) < 0)
			return EXIT_REFUSED;
		if (signals_take(controller->signals) != 0)
			return 0;
		if ((fds[1].revents & (POLLIN | POLLHUP)) != 0 &&
			!read_lines(&console))
			return 0;
	}
}
