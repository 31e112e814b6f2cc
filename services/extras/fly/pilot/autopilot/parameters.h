/* fly/pilot/autopilot/parameters.h -- keeps a copy of the autopilot's
 * parameters that matter for estimates, holds and the preflight check.
 */
#ifndef PERCH_FLY_PILOT_AUTOPILOT_PARAMETERS_H
#define PERCH_FLY_PILOT_AUTOPILOT_PARAMETERS_H

#include "outbox.h"

/* Each is a bit, so that a table can name several. */
enum airframe {
	AIRFRAME_OTHER = 0,
	ARDUCOPTER = 1,
	ARDUPLANE = 2, /* with or without rotors, like PX4_PLANE */
	PX4_COPTER = 4,
	PX4_PLANE = 8,
	ARDUPILOT = ARDUCOPTER | ARDUPLANE,
	PX4 = PX4_COPTER | PX4_PLANE,
};

enum { BATTERIES_MAX = 9 };

/* These have the autopilots' own names. */
enum parameter {
	BATT_FS_ACT, /* BATT_FS_LOW_ACT, BATT_FS_CRT_ACT, BATT2_FS_LOW_ACT... */
	BATT_LOW_VOLT = 2 * BATTERIES_MAX,
	BATT_LOW_MAH,
	BATT_CRT_VOLT,
	BATT_CRT_MAH,
	MIS_RESTART,
	MIS_OPTIONS,
	FENCE_ACTION,
	FENCE_ENABLE,
	FENCE_AUTOENABLE,
	FENCE_TYPE,
	FENCE_RADIUS,
	FENCE_ALT_MAX,
	FENCE_ALT_MAX_TP,
	FENCE_OPTIONS,
	OA_TYPE,
	RALLY_LIMIT_KM,
	RALLY_INCL_HOME,
	FS_THR_ENABLE,
	FS_GCS_ENABLE,
	FS_OPTIONS,
	THR_FAILSAFE,
	FS_GCS_ENABL,
	FS_LONG_ACTN,
	WP_LOITER_RAD,
	Q_OPTIONS,
	Q_GUIDED_MODE,
	Q_ENABLE,
	Q_RTL_MODE,
	Q_TRANS_DECEL,
	COM_LOW_BAT_ACT,
	COM_FAIL_ACT_T,
	COM_RCL_EXCEPT,
	COM_DLL_EXCEPT,
	NAV_DLL_ACT,
	GF_ACTION,
	GF_MAX_HOR_DIST,
	GF_MAX_VER_DIST,
	WPNAV_SPEED, /* the speeds begin here; this one is in cm/s */
	WP_SPD,      /* its name since 4.7 */
	AIRSPEED_CRUISE,
	MPC_XY_CRUISE,
	FW_AIRSPD_TRIM,
	PARAMETER_COUNT
};

/* All zero at first. */
struct autopilot_parameters {
	enum airframe airframe;
	uint16_t batteries;            /* a bit for each id in BATTERY_STATUS */
	float values[PARAMETER_COUNT]; /* 0 while unknown */
	uint64_t known, fresh;         /* a bit for each parameter */
	uint64_t watched;              /* the pilot was asked to change these */
	unsigned rounds;               /* requests since the last refresh */
};

/* Store a reported parameter. True if its value is new. */
bool parameters_read(struct autopilot_parameters *parameters,
	const struct mavlink_param_value *report);
/* Request the parameters that are missing or watched. Call this once a
 * second. */
void parameters_request(struct autopilot_parameters *parameters,
	struct autopilot_outbox *out, uint8_t system);
/* Mark all parameters to be requested again. Their old values count until the
 * answers arrive. */
void parameters_refresh(struct autopilot_parameters *parameters);
/* True if no parameter is missing. Some releases lack the optional
 * parameters. */
bool parameters_are_known(
	const struct autopilot_parameters *parameters, bool with_optional);
/* Return a value as a whole number of 0 or more, or -1 while it is unknown. */
int parameters_get(
	const struct autopilot_parameters *parameters, enum parameter which);
/* Return the default speed of a mission, or a usual one while it is unknown. */
double parameters_cruise_m_s(const struct autopilot_parameters *parameters);
const char *parameters_name(enum parameter which);

#endif
