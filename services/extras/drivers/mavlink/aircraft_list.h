/* drivers/mavlink/aircraft_list.h -- the aircraft that a port
 * serves, from the setting mavlink-vehicles and the file of mavlink-aircraft.
 *
 * A system id identifies nobody: each new autopilot has 1, and a sender can
 * choose any. So each aircraft in the file has a key or a UDP port of its own.
 * Without a key, that port accepts only this machine, or one given address.
 */
#ifndef PERCH_DRIVERS_MAVLINK_AIRCRAFT_LIST_H
#define PERCH_DRIVERS_MAVLINK_AIRCRAFT_LIST_H

#include "config/zpl.h"
#include "fleet.h"
#include "inet/endpoint.h"

struct listed_aircraft {
	char serial[DRIVER_NAME_SIZE];
	uint8_t system;
	int home; /* index of its own pad; -1: none */
	bool has_key;
	struct hash key;
	struct endpoint listen; /* port 0: it sends to mavlink-listen */
	struct ip from; /* the only address of its messages; "::": any */
};

struct aircraft_list {
	size_t count;
	size_t fixed_count; /* the first ones, from mavlink-vehicles */
	struct listed_aircraft items[FLEET_VEHICLES_MAX];
};

/* Read mavlink-vehicles and mavlink-key. A wrong setting ends the program. */
void aircraft_list_read_settings(
	struct aircraft_list *out, const struct driver_setup *setup);
/* Replace all but the fixed aircraft by those in the text of the file `path`.
 * ERR_CONFIG: `why` has the place, the cause and the fix, but never a key. */
MUST_CHECK enum err aircraft_list_parse(struct aircraft_list *list,
	char why[ZPL_WHY], const struct driver_setup *setup, const char *path,
	struct view text);
/* Return the aircraft with this serial, or NULL. */
const struct listed_aircraft *aircraft_list_find(
	const struct aircraft_list *list, const char *serial);

#endif
