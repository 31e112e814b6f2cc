/* fly/pilot/overflight.h -- find where a mission uses a pad without landing on
 * it: it is low above the pad, or lets a load down there.
 *
 * The aircraft reports no landing then. So the port could neither record that
 * use, nor see its end, and no hold would keep the aircraft away.
 */
#ifndef PERCH_FLY_PILOT_OVERFLIGHT_H
#define PERCH_FLY_PILOT_OVERFLIGHT_H

#include "route.h"

/* Return the first use in the rest of the mission, from this leg and the
 * aircraft's place. */
struct pad_use overflight_find(const struct sites *sites,
	const struct aircraft_status *aircraft, size_t leg);

#endif
