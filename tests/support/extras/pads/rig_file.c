/* tests/support/extras/pads/rig_file.c -- simulates the docking station of
 * driver_file.c. It writes a file for each pad, and lets aircraft move as the
 * orders allow.
 */
#include "support/extras/pads/rig.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"

struct file_rig {
	struct {
		char name[DRIVER_NAME_SIZE], aircraft[DRIVER_NAME_SIZE];
		bool by_air;
	} pads[RIG_PADS];
};

static void path_of(
	const struct rig *rig, size_t pad, const char *ending, char path[128])
{
	const struct file_rig *own = rig->own;

	snprintf(path, 128, "%s/%s%s", rig->directory, own->pads[pad].name,
		ending);
}

static void begin(struct rig *rig, const struct driver_setup *setup)
{
	struct file_rig *own = calloc(1, sizeof(*own));

	rig->own = own;
	rig_set(rig, "file-folder", rig->directory);
	for (size_t i = 0; i < RIG_PADS; i++)
		memcpy(own->pads[i].name, setup->pads[i], DRIVER_NAME_SIZE);
}

static void end(struct rig *rig)
{
	char path[128];

	for (size_t i = 0; i < RIG_PADS; i++) {
		path_of(rig, i, "", path);
		remove(path);
		path_of(rig, i, ".order", path);
		remove(path);
	}
	free(rig->own);
}

static void send_reports(struct rig *rig)
{
	const struct file_rig *own = rig->own;
	char path[128];

	for (size_t i = 0; i < RIG_PADS && !rig->is_silent; i++) {
		const char *aircraft = own->pads[i].aircraft;
		FILE *file;

		path_of(rig, i, "", path);
		file = fopen(path, "w");
		CHECK(file != NULL);
		fprintf(file, "%s %s %s %lld\n",
			*aircraft == '\0' ? "empty" : "occupied",
			*aircraft == '\0' ? "-" : aircraft,
			own->pads[i].by_air ? "air" : "wheels",
			(long long)rig->now);
		CHECK(fclose(file) == 0);
	}
}

static void put(struct rig *rig, size_t pad, const char *aircraft, bool by_air)
{
	struct file_rig *own = rig->own;

	snprintf(own->pads[pad].aircraft, DRIVER_NAME_SIZE, "%s", aircraft);
	own->pads[pad].by_air = by_air;
}

static void roll_in(struct rig *rig, size_t pad, const char *aircraft)
{
	put(rig, pad, aircraft, false);
}

/* True if an order allows this aircraft to move now. Each order is used
 * once. */
static bool is_allowed(struct rig *rig, size_t pad, const char *aircraft)
{
	char path[128], line[80], who[DRIVER_NAME_SIZE] = "";
	long long until = 0;
	FILE *file;

	path_of(rig, pad, ".order", path);
	file = fopen(path, "r");
	if (file == NULL)
		return false;
	if (fgets(line, sizeof(line), file) == NULL ||
		sscanf(line, "%32s %lld", who, &until) != 2)
		until = 0;
	fclose(file);
	remove(path);
	return strcmp(who, aircraft) == 0 && rig->now < until;
}

static void depart(struct rig *rig, size_t pad, const char *aircraft)
{
	if (is_allowed(rig, pad, aircraft))
		put(rig, pad, "", true);
}

static void fly_here(struct rig *rig, const char *aircraft)
{
	(void)rig;
	(void)aircraft;
}

static void land(struct rig *rig, size_t pad, const char *aircraft)
{
	if (is_allowed(rig, pad, aircraft))
		put(rig, pad, aircraft, true);
}

static void intrude(struct rig *rig, size_t pad, const char *aircraft)
{
	put(rig, pad, aircraft, true);
}

static void press(struct rig *rig, size_t pad)
{
	char path[128];

	path_of(rig, pad, ".stop", path);
	FILE *file = fopen(path, "w");
	CHECK(file != NULL && fclose(file) == 0);
}

/* An order is a name and a time. The station knows no other command. */
static bool spares_motors(struct rig *rig)
{
	bool is_safe = true;

	for (size_t i = 0; i < RIG_PADS; i++) {
		char path[128], line[80], rest;
		long long until;

		path_of(rig, i, ".order", path);
		FILE *file = fopen(path, "r");
		if (file == NULL)
			continue;
		while (fgets(line, sizeof(line), file) != NULL)
			is_safe &=
				sscanf(line, "%*s %lld %c", &until, &rest) == 1;
		fclose(file);
	}
	return is_safe;
}

/* The station reads only the present order. */
static struct rig_wire wire(struct rig *rig, bool is_arrival)
{
	char path[128], line[80], who[DRIVER_NAME_SIZE] = "-";
	long long until = 0;

	(void)is_arrival;
	path_of(rig, 0, ".order", path);
	FILE *file = fopen(path, "r");
	if (file == NULL)
		return (struct rig_wire){0};
	CHECK(fgets(line, sizeof(line), file) != NULL &&
		sscanf(line, "%32s %lld", who, &until) == 2);
	fclose(file);

	return (struct rig_wire){.is_permitted = rig->now < until,
		.stops = strcmp(who, "-") == 0};
}

extern const struct driver driver_file;

const struct rig_ops rig_file = {
	.driver = &driver_file,
	.begin = begin,
	.end = end,
	.send_reports = send_reports,
	.roll_in = roll_in,
	.depart = depart,
	.fly_here = fly_here,
	.land = land,
	.intrude = intrude,
	.press = press,
	.wire = wire,
	.spares_motors = spares_motors,
};
