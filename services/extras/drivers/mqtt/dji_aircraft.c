/* drivers/mqtt/dji_aircraft.c -- follows the aircraft of a DJI dock.
 *
 * An aircraft reports under its own serial number. The controller subscribes to
 * one aircraft for each dock: the one that flies in from another dock, or else
 * the paired one. So it reads nothing of other aircraft at the broker.
 */
#include "dji_aircraft.h"

#include <assert.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "dji_read.h"

static const char *const kinds[] = {"osd", "state", "events"};

enum {
	KINDS = sizeof(kinds) / sizeof(kinds[0]),
	MODE_LAST = 21, /* the M4D's; the M3D's codes end with 20 */
	REASON_LAST = 23,
};

static_assert(KINDS * PERCH_PADS_MAX <= BROKER_PLACES, "topics of aircraft");

bool dji_aircraft_may_come(const struct dji_dock *dock)
{
	return !dji_is_final(&dock->progress) && dock->landing[0] != '\0' &&
	       strcmp(dock->progress.flight, dock->landing) == 0;
}

bool dji_aircraft_is_coming(const struct dji_dock *dock)
{
	return dji_aircraft_may_come(dock) && !dock->is_unbooked;
}

static struct position read_position(const cJSON *object)
{
	struct message_reader reader = {.object = object};
	double north, east;

	if (message_read_number(&reader, &north, "latitude") != VALUE_READ ||
		message_read_number(&reader, &east, "longitude") !=
			VALUE_READ ||
		fabs(north) > 90 || fabs(east) > 180)
		return (struct position){0};
	return position_of_degrees(north, east);
}

double dji_aircraft_distance(
	const struct dji_aircraft *aircraft, const struct dji_dock *dock)
{
	struct position place = read_position(dock->properties);

	return position_is_valid(aircraft->position) && position_is_valid(place)
		       ? position_distance(aircraft->position, place)
		       : INFINITY;
}

void dji_aircraft_follow(struct mqtt *m, size_t pad)
{
	struct dji_dock *dock = dji_dock(m, pad);
	const char *serial =
		dock->guest[0] != '\0' ? dock->guest : dock->aircraft;

	/* A dock that has lost the radio link may name no aircraft. */
	if (strcmp(serial, dock->followed.serial) == 0 ||
		(serial[0] == '\0' && !dji_is_final(&dock->progress)))
		return;

	dock->followed = (struct dji_aircraft){.missed_at = m->now};
	memcpy(dock->followed.serial, serial, DIALECT_ID_SIZE);
	for (size_t i = 0; i < KINDS; i++) {
		char topic[BROKER_TOPIC_SIZE] = "";
		if (serial[0] != '\0')
			snprintf(topic, sizeof(topic), DJI_TOPIC, serial,
				kinds[i]);
		broker_follow(m->broker, pad * KINDS + i, topic);
	}
}

static enum dji_phase phase_of(int64_t mode)
{
	switch (mode) {
	case 0:  /* standby */
	case 1:  /* preparing the take-off */
	case 2:  /* prepared */
	case 13: /* upgrading */
		return DJI_ON_GROUND;
	case 4:  /* taking off */
	case 5:  /* on its route */
	case 21: /* on a route of departure or approach */
		return DJI_ON_ROUTE;
	case 9:
		return DJI_RETURNS;
	case 10:
		return DJI_LANDS;
	case 11: /* forced */
	case 12: /* with three propellers */
		return DJI_MUST_LAND;
	case -1:
	case 14: /* not connected */
		return DJI_SILENT;
	default:
		return DJI_IN_AIR;
	}
}

/* An aircraft that has gone to another dock says nothing of this pad. */
static void note_unclear(const struct mqtt *m, struct dji_dock *dock,
	const struct message_reader *reader)
{
	if (dock->fields[DJI_INSIDE].value == 1 || dji_aircraft_is_coming(dock))
		dji_note_unclear(m, dock, reader);
}

/* True if the battery has no more charge than the return needs. On the ground,
 * an aircraft reports that it needs 0. */
static bool has_low_battery(const cJSON *osd)
{
	int64_t charge = message_integer(osd, "data.battery.capacity_percent");

	return charge > 0 &&
	       charge <= message_integer(osd, "data.battery.return_home_power");
}

void dji_aircraft_read_osd(struct mqtt *m, size_t pad, const cJSON *json)
{
	struct dji_dock *dock = dji_dock(m, pad);
	struct dji_aircraft *aircraft = &dock->followed;
	struct message_reader reader = {.object = json};
	time_ms stamp = dji_read_time(m, &reader);
	enum dji_phase phase =
		phase_of(dji_read_code(&reader, "data.mode_code", MODE_LAST));

	note_unclear(m, dock, &reader);

	/* A late report counts, and one that is dated ahead hides no other. */
	if (stamp > m->now)
		stamp = m->now;
	if (stamp == 0 || (stamp < aircraft->at && aircraft->at <= m->now))
		return;
	/* A mode that is not understood may be one of flight. */
	if (phase == DJI_SILENT &&
		(reader.unclear == NULL || dji_aircraft_flies(m, pad)))
		return;

	aircraft->phase = phase;
	aircraft->position = read_position(message_at(json, "data"));
	aircraft->at = stamp;
	if ((phase == DJI_ON_GROUND || phase == DJI_ON_ROUTE) &&
		stamp > dock->urged_at + DIALECT_FRESH_MS)
		dock->urged_at = 0;
	/* An aircraft sends the reason for its return only once, and the
	 * controller may have been down then. */
	if (phase == DJI_RETURNS && dock->urged_at == 0 &&
		has_low_battery(json))
		dock->urged_at = m->now;
}

static bool is_urgent(int64_t reason)
{
	switch (reason) {
	case 1:  /* low battery */
	case 2:  /* low voltage */
	case 3:  /* very low voltage */
	case 15: /* other traffic */
	case 16: /* failed control of the height */
	case 17: /* landing after a return for a low battery */
	case 19: /* failed hardware */
	case 23: /* strong wind */
		return true;
	default:
		return false;
	}
}

void dji_aircraft_read_state(struct mqtt *m, size_t pad, const cJSON *json)
{
	struct dji_dock *dock = dji_dock(m, pad);
	struct message_reader reader = {.object = json};

	if (is_urgent(dji_read_code(
		    &reader, "data.mode_code_reason", REASON_LAST)))
		dock->urged_at = m->now;
	note_unclear(m, dock, &reader);
}

enum dji_phase dji_aircraft_phase(const struct mqtt *m, size_t pad)
{
	const struct dji_progress *task = &dji_dock(m, pad)->progress;
	const struct dji_aircraft *aircraft = &dji_dock(m, pad)->followed;
	enum dji_phase last =
		aircraft->at > task->began_at ? aircraft->phase : DJI_SILENT;

	if (aircraft->phase != DJI_SILENT &&
		mqtt_is_recent(m, aircraft->at, DIALECT_FRESH_MS))
		return aircraft->phase;
	if (last == DJI_RETURNS)
		return last;

	/* The route says nothing of an aircraft that has left it. */
	if (last != DJI_SILENT && last != DJI_ON_ROUTE &&
		(last != DJI_ON_GROUND || aircraft->at > task->route_ended_at))
		return DJI_SILENT;
	if (task->route_ended_at != 0)
		return DJI_RETURNS;
	return task->is_on_route && strcmp(task->status, "in_progress") == 0
		       ? DJI_ON_ROUTE
		       : DJI_SILENT;
}

bool dji_aircraft_flies(const struct mqtt *m, size_t pad)
{
	const struct dji_dock *dock = dji_dock(m, pad);
	const struct dji_reading *inside = &dock->fields[DJI_INSIDE];
	const struct dji_aircraft *aircraft = &dock->followed;

	if (inside->value == 1 && inside->at > aircraft->at + DIALECT_FRESH_MS)
		return false;
	return aircraft->phase != DJI_ON_GROUND &&
	       mqtt_is_recent(m, aircraft->at, DJI_FLIGHT_MS_MAX);
}
