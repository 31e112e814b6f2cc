/* controller/drivers/mavlink/pad_settings.c -- see pad_settings.h.
 */
#include "pad_settings.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "service/log.h"
#include "text/number.h"

/* Read the positions of the pads, such as "A@35.5494:139.7798". The port may
 * get a pad later. */
static void read_positions(
	struct fleet *fleet, const struct driver_setup *setup)
{
	const char *at = options_text(setup->options, "mavlink-pads");

	while (at != NULL && *at != '\0') {
		const char *item = at;
		char pad[DRIVER_NAME_SIZE] = "";
		struct position position = {0};
		struct view name;

		if (position_read(&position, &name, &at) == ERR_OK &&
			name.size < sizeof(pad))
			memcpy(pad, name.data, name.size);

		if (pad[0] == '\0')
			driver_refuse(setup, "mavlink-pads", item,
				"expected pad@latitude:longitude, like "
				"A@35.5494:139.7798");

		int index = driver_pad(setup, pad);
		if (index < 0) {
			driver_warn_of_pad("mavlink-pads", pad);
			continue;
		}
		fleet->pads[index].position = position;
		fleet->pads[index].has_position = true;
	}
}

/* Warn if one position can fit this pad and an earlier one. */
static void check_distance(
	const struct fleet *fleet, const struct driver_setup *setup, size_t pad)
{
	for (size_t i = 0; i < pad && fleet->pads[pad].has_position; i++) {
		double distance = position_distance(
			fleet->pads[i].position, fleet->pads[pad].position);

		if (fleet->pads[i].has_position &&
			distance <= 2 * fleet->radius)
			log_warn("mavlink",
				"pads %s and %s are %.1f m apart, so positions "
				"cannot tell them apart: neither is empty "
				"while an aircraft stands within %g m of both. "
				"If your aircraft land and measure more "
				"exactly, set mavlink-radius below half that "
				"distance",
				setup->pads[i], setup->pads[pad], distance,
				fleet->radius);
	}
}

static double read_radius(const struct options *options)
{
	double radius;

	if (!number_parse(&radius, options_text(options, "mavlink-radius")) ||
		radius <= 0 || radius > 1000)
		options_refuse(options, "mavlink-radius",
			"expected a distance in metres, above 0 and up to "
			"1000");
	return radius;
}

void pad_settings_read(struct fleet *fleet, const struct driver_setup *setup)
{
	fleet->radius = read_radius(setup->options);
	read_positions(fleet, setup);
	for (size_t i = fleet->pad_count; i < setup->pad_count; i++)
		check_distance(fleet, setup, i);
	fleet_grow(fleet, setup->pad_count);
}
