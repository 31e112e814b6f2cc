/* controller/dji_aircraft.c -- follows the aircraft of a DJI dock.
 *
 * An aircraft reports under its own serial number. The controller subscribes to
 * one aircraft for each dock: the one that flies in from another dock, or else
 * the paired one. So it reads nothing of other aircraft at the broker.
 */
#include "dji.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

static const char *const kinds[] = {"osd", "state", "events"};

enum {
	KINDS = sizeof(kinds) / sizeof(kinds[0]),
	MODE_LAST = 21, /* the M4D's; the M3D's codes end with 20 */
};

static_assert(KINDS * PERCH_PADS_MAX <= BROKER_PLACES, "topics of aircraft");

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

void dji_aircraft_read_osd(struct mqtt *m, size_t pad, const cJSON *json)
{
	struct dji_dock *dock = dji_dock(m, pad);
	struct dji_aircraft *aircraft = &dock->followed;
	struct message_reader reader = {.object = json};
	time_ms stamp = dji_read_time(&reader);
	enum dji_phase phase =
		phase_of(dji_read_code(&reader, "data.mode_code", MODE_LAST));

	/* An aircraft that has gone to another dock says nothing of this pad.
	 */
	if (dock->fields[DJI_INSIDE].value == 1 || dji_landing_is_coming(dock))
		dji_note_unclear(m, dock, &reader);

	if (phase == DJI_SILENT ||
		!mqtt_is_recent(m, stamp, DIALECT_FRESH_MS) ||
		(stamp <= aircraft->at &&
			mqtt_is_recent(m, aircraft->at, DIALECT_FRESH_MS)))
		return;
	aircraft->phase = phase;
	aircraft->at = stamp;
}

enum dji_phase dji_aircraft_phase(const struct mqtt *m, size_t pad)
{
	const struct dji_aircraft *aircraft = &dji_dock(m, pad)->followed;

	return mqtt_is_recent(m, aircraft->at, DIALECT_FRESH_MS)
		       ? aircraft->phase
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
