/* controller/drivers/mavlink/fleet_settings.c -- read the aircraft and the pads
 * of the settings mavlink-vehicles, mavlink-pads and mavlink-radius.
 */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "fleet.h"

#include "wire/aircraft_id.h"

/* Read an aircraft such as "1:JA01XY:A": system id, serial number, own pad. */
static bool read_vehicle(struct fleet *fleet, const struct driver_setup *setup,
	const char *item, size_t size)
{
	struct vehicle *vehicle = &fleet->vehicles[fleet->vehicle_count++];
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

	memcpy(vehicle->aircraft, id.text, sizeof(id.text));
	vehicle->system = (uint8_t)system;
	vehicle->home = pad[0] == '\0' ? -1 : driver_pad(setup, pad);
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

		if (fleet->vehicle_count == FLEET_VEHICLES_MAX)
			driver_refuse(setup, "mavlink-vehicles", at,
				"64 aircraft at most");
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
		char name[DRIVER_NAME_SIZE] = "";
		double latitude = 0, longitude = 0;
		int size = 0, index;

		sscanf(at, "%32[^@]@%lf:%lf%n", name, &latitude, &longitude,
			&size);
		index = driver_pad(setup, name);
		if (size == 0 || (at[size] != ',' && at[size] != '\0') ||
			index < 0 || !(fabs(latitude) <= 90) ||
			!(fabs(longitude) <= 180))
			driver_refuse(setup, "mavlink-pads", at,
				"expected pad@latitude:longitude, like "
				"A@35.5494:139.7798");
		fleet->pads[index].latitude = (int32_t)(latitude * 1e7);
		fleet->pads[index].longitude = (int32_t)(longitude * 1e7);
		fleet->pads[index].has_position = true;
		at += size + (at[size] == ',');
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
	read_vehicles(fleet, setup);
	read_positions(fleet, setup);
}
