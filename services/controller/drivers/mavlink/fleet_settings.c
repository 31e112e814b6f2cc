/* controller/drivers/mavlink/fleet_settings.c -- read the aircraft and the pads
 * of the settings mavlink-vehicles, mavlink-pads and mavlink-radius.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "fleet.h"

#include "service/log.h"
#include "wire/aircraft_id.h"

/* Read an aircraft such as "1:JA01XY:A": system id, serial number, own pad. */
static bool read_vehicle(struct fleet *fleet, const struct driver_setup *setup,
	const char *item, size_t size)
{
	char serial[128] = "", pad[DRIVER_NAME_SIZE] = "";
	struct aircraft_id id;
	unsigned system = 0;
	int used = 0;

	sscanf(item, "%3u:%127[^:,]%n:%32[^,]%n", &system, serial, &used, pad,
		&used);
	enum err err = aircraft_id_read(&id, view_text(serial));
	if (err != ERR_OK)
		driver_refuse(setup, "mavlink-vehicles", serial,
			aircraft_id_advice(err, false));
	if (fleet_find(fleet, id.text) != NULL && id.text[0] != '\0')
		driver_refuse(setup, "mavlink-vehicles", serial,
			"this aircraft is in the list twice; name it once");

	struct vehicle *vehicle = fleet_add(fleet, setup, id.text,
		pad[0] == '\0' ? -1 : driver_pad(setup, pad));
	if (vehicle == NULL)
		driver_refuse(
			setup, "mavlink-vehicles", item, "64 aircraft at most");
	vehicle->system = (uint8_t)system;
	return (size_t)used == size && system >= 1 && system <= 255 &&
	       (pad[0] == '\0' || vehicle->home >= 0);
}

static void read_vehicles(struct fleet *fleet, const struct driver_setup *setup)
{
	const char *at = options_text(setup->options, "mavlink-vehicles");

	if (at == NULL || *at == '\0')
		options_refuse(setup->options, "mavlink-vehicles",
			"list the aircraft, like 1:JA01XY:A");
	while (*at != '\0') {
		size_t size = strcspn(at, ",");

		if (!read_vehicle(fleet, setup, at, size))
			driver_refuse(setup, "mavlink-vehicles", at,
				"expected system:serial:pad, with a pad of "
				"this port, like 1:JA01XY:A");
		at += size + (at[size] == ',');
	}
}

/* Read the positions of the pads, such as "A@35.5494:139.7798". */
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

		int index = driver_pad(setup, pad);
		if (index < 0)
			driver_refuse(setup, "mavlink-pads", item,
				"expected pad@latitude:longitude, like "
				"A@35.5494:139.7798");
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
	char *rest;
	double radius = strtod(options_text(options, "mavlink-radius"), &rest);

	if (!(radius > 0 && radius <= 1000) || *rest != '\0')
		options_refuse(options, "mavlink-radius", "metres, up to 1000");
	return radius;
}

void fleet_read_settings(struct fleet *fleet, const struct driver_setup *setup)
{
	fleet->pad_count = setup->pad_count;
	fleet->japanese = setup->japanese;
	fleet->radius = read_radius(setup->options);
	fleet_load(fleet, setup);
	read_vehicles(fleet, setup);
	read_positions(fleet, setup);
	for (size_t i = 0; i < fleet->pad_count; i++)
		check_distance(fleet, setup, i);
}
