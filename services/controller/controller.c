/* controller/controller.c -- see controller.h. */
#include "controller.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "print.h"

static void resume_movements(struct controller *controller)
{
	const struct interlock_record *record =
		&controller->orders.interlock.record;

	for (size_t i = 0; i < record->count; i++) {
		const struct interlock_order *order = &record->orders[i];
		int pad = driver_pad(&controller->setup, order->pad);

		if (pad >= 0 && controller->driver->resume != NULL)
			controller->driver->resume(controller->device,
				(size_t)pad, &order->movement);
	}
}

void controller_open(struct controller *controller)
{
	controller->device = calloc(1, controller->driver->size);
	CHECK(controller->device != NULL);
	controller->orders.driver = controller->driver;
	controller->orders.device = controller->device;
	controller->setup.data = &controller->orders.directory;
	controller->driver->open(
		controller->device, &controller->setup, clock_wall());
	resume_movements(controller);
	controller->driver->poll(controller->device, clock_wall());
}

void controller_close(struct controller *controller)
{
	if (controller->driver->end != NULL)
		controller->driver->end(controller->device);
	free(controller->device);
}

static bool has_changed(const struct pad_state *a, const struct pad_state *b)
{
	return a->is != b->is || a->by_air != b->by_air ||
	       a->broken_off != b->broken_off ||
	       strcmp(a->refusal, b->refusal) != 0 ||
	       (a->is == PAD_OCCUPIED && strcmp(a->aircraft, b->aircraft) != 0);
}

void controller_measure(struct controller *controller)
{
	time_ms now = clock_wall();

	controller->driver->poll(controller->device, now);
	for (size_t i = 0; i < controller->setup.pad_count; i++) {
		struct pad_state *state = &controller->states[i], old = *state;

		controller->driver->pad_state(controller->device, i, state);
		driver_settle(controller->driver, &controller->settling[i],
			state, now);
		orders_measured(&controller->orders, i, state);
		if (!controller->was_measured || has_changed(&old, state))
			print_pad(controller, i);
	}
	controller->was_measured = true;
}
