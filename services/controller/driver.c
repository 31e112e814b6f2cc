/* controller/driver.c -- functions for all pad drivers.
 */
#include "driver.h"

#include <stdio.h>
#include <string.h>

#include "service/log.h"

/* After a longer gap, the pad's clearance is withdrawn anyway. */
enum { FLICKER_MS = 10000 };

const struct driver *driver_find(const char *name)
{
	for (size_t i = 0; drivers[i] != NULL; i++) {
		if (strcmp(drivers[i]->name, name) == 0)
			return drivers[i];
	}
	return NULL;
}

void driver_add_pads(const struct driver *driver, void *device,
	const struct driver_setup *setup, time_ms now)
{
	if (driver->add_pads != NULL)
		driver->add_pads(device, setup, now);
}

enum err driver_prepare(const struct driver *driver, void *device, size_t pad,
	const struct movement *movement)
{
	return driver->prepare == NULL ? ERR_OK
				       : driver->prepare(device, pad, movement);
}

static bool is_same(const struct pad_state *a, const struct pad_state *b)
{
	return a->is == b->is && strcmp(a->aircraft, b->aircraft) == 0;
}

/* True if the state has only flickered. An aircraft can land in a longer gap,
 * while the device restarts. */
static bool goes_on(const struct pad_state *state, const struct pad_state *last)
{
	return is_same(state, last) &&
	       (state->is != PAD_EMPTY ||
		       state->measured - last->measured <= FLICKER_MS);
}

/* Only a later measurement confirms a state, and the clock does not. A device
 * that restarts may report its default "empty" once, and then be silent. */
void driver_settle(const struct driver *driver, struct settling *settling,
	struct pad_state *state)
{
	if (state->is == PAD_UNKNOWN) {
		settling->next = *state;
		return;
	}
	if (!is_same(state, &settling->next) ||
		state->measured < settling->since) {
		settling->next = *state;
		settling->since = state->measured;
	}
	if (goes_on(state, &settling->last) ||
		state->measured - settling->since >= driver->settle_ms)
		settling->last = *state;
	else
		state->is = PAD_UNKNOWN;
}

void driver_set_moved(struct pad_state *state, time_ms at)
{
	state->lifted_at = state->is == PAD_EMPTY ? at : 0;
	state->landed_at = state->is == PAD_OCCUPIED ? at : 0;
}

bool driver_shows_press(time_ms pressed_at, time_ms now)
{
	return pressed_at != 0 && pressed_at <= now &&
	       now - pressed_at < DRIVER_PRESS_MS;
}

bool driver_is_in_the_way(
	const struct pad_state *state, const struct movement *movement)
{
	return movement->is_arrival && state->is == PAD_OCCUPIED &&
	       strcmp(state->aircraft, movement->aircraft) != 0;
}

bool driver_same_movement(const struct movement *a, const struct movement *b)
{
	return strcmp(a->aircraft, b->aircraft) == 0 &&
	       a->is_arrival == b->is_arrival && a->until == b->until;
}

int driver_pad(const struct driver_setup *setup, const char *name)
{
	for (size_t i = 0; i < setup->pad_count; i++) {
		if (strcmp(setup->pads[i], name) == 0)
			return (int)i;
	}
	return -1;
}

void driver_refuse(const struct driver_setup *setup, const char *setting,
	const char *value, const char *why)
{
	char text[300];

	snprintf(text, sizeof(text), "\"%.100s\": %s", value, why);
	options_refuse(setup->options, setting, text);
}

void driver_warn_of_pad(const char *setting, const char *pad)
{
	log_warn("driver",
		"%s contains pad %s, which the port does not have. Correct the "
		"name, or ask the authority to add the pad",
		setting, pad);
}

const char *pad_is_name(enum pad_is is)
{
	static const char *const names[] = {"unknown", "empty", "occupied"};

	return names[is];
}
