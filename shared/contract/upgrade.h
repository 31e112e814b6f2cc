/* contract/upgrade.h -- what a planned protocol version waits for.
 *
 * Versions 3 and 4 each need the pilots and controllers of their own release.
 * An aircraft that flew across the change to such a version could be
 * left without a clearance, and without the means to declare an emergency.
 *
 * Version 4 also waits until the pads of different ports are 10 m apart. It
 * refuses closer positions, and so can rely on that distance.
 */
#ifndef PERCH_CONTRACT_UPGRADE_H
#define PERCH_CONTRACT_UPGRADE_H

#include "contract/state.h"

/* The views point into the state. */
struct upgrade_flight {
	struct view operator_name, aircraft;
	bool has_reservation; /* false: it has left without a landing */
	struct id reservation;
};

/* Two pads of different ports. The views point into the state. */
struct upgrade_pads {
	struct view ports[2], pads[2];
};

/* Find two pads that are too close for the planned version. Before the planned
 * height, it waits for none. This can visit every pair of ports. */
bool upgrade_find_close_pads(
	const struct state *state, struct upgrade_pads *out);
/* True if version 4 would have to wait for two such pads, planned or not. */
bool upgrade_has_close_pads(const struct state *state);
/* Write up to `max` flights that the planned version waits for, in no order,
 * and return their count. Before the planned height, it waits for none. This
 * can visit every reservation. */
size_t upgrade_list_flights(
	const struct state *state, struct upgrade_flight *out, size_t max);
/* True if a new version would have to wait at this time, planned or not. This
 * can visit every reservation, too. */
bool upgrade_would_wait(const struct state *state, time_ms now);

#endif
