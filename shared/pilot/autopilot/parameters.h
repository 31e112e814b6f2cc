/* pilot/autopilot/parameters.h -- reads the autopilot's parameters that decide
 * whether a hold is safe.
 *
 * A hold lasts if this program dies, so a battery failsafe must end it. It must
 * not look like a failsafe, and must not change what one does.
 */
#ifndef PERCH_WALLET_MAVLINK_PARAMETERS_H
#define PERCH_WALLET_MAVLINK_PARAMETERS_H

#include "outbox.h"

enum { PARAMETER_NAME_SIZE = 16 };

/* All zero at first. */
struct hold_parameters {
	uint8_t autopilot;            /* MAV_AUTOPILOT */
	uint16_t batteries;           /* a bit for each id in BATTERY_STATUS */
	uint32_t known, fresh, wrong; /* a bit for each rule */
	unsigned rounds;              /* requests since the last refresh */
};

/* Why an aircraft cannot be held. Both are constants, or NULL if it can. */
struct hold_fault {
	const char *name; /* the pilot should check this */
	const char *note; /* cause and remedy, marked with N_ */
	bool is_certain;  /* no report that is on its way will end it */
};

/* Read the payload of PARAM_VALUE. */
void parameters_read(
	struct hold_parameters *parameters, const uint8_t *payload);
/* Request those that are missing or wrong. */
void parameters_request(struct hold_parameters *parameters,
	struct autopilot_outbox *out, uint8_t system);
/* Have all requested again. Their old values count until then. */
void parameters_refresh(struct hold_parameters *parameters);
struct hold_fault parameters_fault(const struct hold_parameters *parameters);
/* True if a resumed mission would begin at its first item. */
bool parameters_restart_mission(const struct hold_parameters *parameters);

#endif
