/* fly/pilot/autopilot/parameters.c -- see parameters.h.
 */
#include "parameters.h"

#include <math.h>
#include <string.h>

enum {
	/* After so many rounds, only one round in SLOW_ROUNDS sends
	 * requests. */
	FAST_ROUNDS = 10,
	SLOW_ROUNDS = 3,
	OPTIONAL_ROUNDS = 20,
};
_Static_assert(PARAMETER_COUNT < 64, "each parameter has a bit");

/* clang-format off */
#define ROW(name, airframes, required) [name] = {#name, airframes, required}
#define BATTERY(prefix) \
	{prefix "_FS_LOW_ACT", ARDUPILOT, ARDUPILOT}, \
	{prefix "_FS_CRT_ACT", ARDUPILOT, ARDUPILOT}
/* clang-format on */

static const struct parameter_row {
	const char *name;
	unsigned airframes; /* the airframes that are asked for the parameter */
	unsigned required;  /* the airframes that need it for a hold */
} rows[PARAMETER_COUNT] = {
	BATTERY("BATT"),
	BATTERY("BATT2"),
	BATTERY("BATT3"),
	BATTERY("BATT4"),
	BATTERY("BATT5"),
	BATTERY("BATT6"),
	BATTERY("BATT7"),
	BATTERY("BATT8"),
	BATTERY("BATT9"),
	ROW(BATT_LOW_VOLT, ARDUPILOT, 0),
	ROW(BATT_LOW_MAH, ARDUPILOT, 0),
	ROW(BATT_CRT_VOLT, ARDUPILOT, 0),
	ROW(BATT_CRT_MAH, ARDUPILOT, 0),
	ROW(MIS_RESTART, ARDUPILOT, ARDUPILOT),
	ROW(MIS_OPTIONS, ARDUPILOT, ARDUPLANE),
	ROW(FENCE_ACTION, ARDUPILOT, 0),
	ROW(FENCE_ENABLE, ARDUPILOT, 0),
	ROW(FENCE_AUTOENABLE, ARDUPILOT, 0),
	ROW(FENCE_TYPE, ARDUPILOT, 0),
	ROW(FENCE_RADIUS, ARDUPILOT, 0),
	ROW(FENCE_ALT_MAX, ARDUPILOT, 0),
	ROW(FENCE_ALT_MAX_TP, ARDUPILOT, 0),
	ROW(FENCE_OPTIONS, ARDUPILOT, 0),
	ROW(OA_TYPE, ARDUCOPTER, 0),
	ROW(RALLY_LIMIT_KM, ARDUPILOT, 0),
	ROW(RALLY_INCL_HOME, ARDUPILOT, 0),
	ROW(FS_THR_ENABLE, ARDUCOPTER, ARDUCOPTER),
	ROW(FS_GCS_ENABLE, ARDUCOPTER, ARDUCOPTER),
	ROW(FS_OPTIONS, ARDUCOPTER, ARDUCOPTER),
	ROW(THR_FAILSAFE, ARDUPLANE, ARDUPLANE),
	ROW(FS_GCS_ENABL, ARDUPLANE, ARDUPLANE),
	ROW(FS_LONG_ACTN, ARDUPLANE, ARDUPLANE),
	ROW(WP_LOITER_RAD, ARDUPLANE, ARDUPLANE),
	ROW(Q_OPTIONS, ARDUPLANE, ARDUPLANE),
	ROW(Q_GUIDED_MODE, ARDUPLANE, ARDUPLANE),
	ROW(Q_ENABLE, ARDUPLANE, 0),
	ROW(Q_RTL_MODE, ARDUPLANE, 0),
	ROW(Q_TRANS_DECEL, ARDUPLANE, 0),
	ROW(COM_LOW_BAT_ACT, PX4_COPTER, PX4_COPTER),
	ROW(COM_FAIL_ACT_T, PX4_COPTER, PX4_COPTER),
	ROW(COM_RCL_EXCEPT, PX4_COPTER, PX4_COPTER),
	ROW(COM_DLL_EXCEPT, PX4_COPTER, 0),
	ROW(NAV_DLL_ACT, PX4_COPTER, 0),
	ROW(GF_ACTION, PX4, 0),
	ROW(GF_MAX_HOR_DIST, PX4, 0),
	ROW(GF_MAX_VER_DIST, PX4, 0),
	ROW(WPNAV_SPEED, ARDUCOPTER, 0),
	ROW(WP_SPD, ARDUCOPTER, 0),
	ROW(AIRSPEED_CRUISE, ARDUPLANE, 0),
	ROW(MPC_XY_CRUISE, PX4_COPTER, 0),
	ROW(FW_AIRSPD_TRIM, PX4_PLANE, 0),
};

static bool has_bit(uint64_t bits, size_t index)
{
	return (bits >> index & 1) != 0;
}

static bool applies(const struct autopilot_parameters *parameters, size_t row,
	bool with_optional)
{
	unsigned airframes =
		with_optional ? rows[row].airframes : rows[row].required;

	return (airframes & parameters->airframe) != 0 &&
	       (row >= BATT_LOW_VOLT ||
		       has_bit(parameters->batteries | 1u, row / 2));
}

/* PX4 sends an integer's bytes, and ArduPilot converts it to a float. */
static float value_of(
	enum airframe airframe, const struct mavlink_param_value *report)
{
	enum { TYPE_REAL32 = 9 };
	int32_t whole;

	if ((airframe & ARDUPILOT) != 0 || report->param_type == TYPE_REAL32)
		return isfinite(report->param_value) ? report->param_value : 0;
	memcpy(&whole, &report->param_value, sizeof(whole));
	return (float)whole;
}

bool parameters_read(struct autopilot_parameters *parameters,
	const struct mavlink_param_value *report)
{
	for (size_t i = 0; i < PARAMETER_COUNT; i++) {
		if (!applies(parameters, i, true) ||
			strncmp(report->param_id, rows[i].name,
				sizeof(report->param_id)) != 0)
			continue;

		float value = value_of(parameters->airframe, report);
		bool is_new = !has_bit(parameters->known, i) ||
			      value != parameters->values[i];

		parameters->values[i] = value;
		parameters->known |= UINT64_C(1) << i;
		parameters->fresh |= UINT64_C(1) << i;
		return is_new;
	}
	return false;
}

void parameters_request(struct autopilot_parameters *parameters,
	struct autopilot_outbox *out, uint8_t system)
{
	unsigned round = parameters->rounds++;

	if (round % SLOW_ROUNDS == 0)
		parameters->fresh &= ~parameters->watched;
	else if (round >= FAST_ROUNDS)
		return;

	for (size_t i = 0; i < PARAMETER_COUNT; i++) {
		if (!has_bit(parameters->fresh, i) &&
			applies(parameters, i,
				round < OPTIONAL_ROUNDS ||
					has_bit(parameters->known |
							parameters->watched,
						i)))
			outbox_parameter(out, system, rows[i].name);
	}
}

void parameters_refresh(struct autopilot_parameters *parameters)
{
	parameters->fresh = parameters->rounds = 0;
}

bool parameters_are_known(
	const struct autopilot_parameters *parameters, bool with_optional)
{
	for (size_t i = 0; i < PARAMETER_COUNT; i++) {
		if (applies(parameters, i, with_optional) &&
			!has_bit(parameters->known, i))
			return false;
	}
	return true;
}

int parameters_get(
	const struct autopilot_parameters *parameters, enum parameter which)
{
	if (!has_bit(parameters->known, which))
		return -1;
	return (int)ceilf(fminf(fmaxf(parameters->values[which], 0), 1e9f));
}

double parameters_cruise_m_s(const struct autopilot_parameters *parameters)
{
	enum { COPTER_M_S = 5, PLANE_M_S = 20 };

	for (size_t i = WPNAV_SPEED; i <= FW_AIRSPD_TRIM; i++) {
		double speed =
			parameters->values[i] * (i == WPNAV_SPEED ? 0.01 : 1);

		if (speed >= 0.1 && speed <= 100)
			return speed;
	}
	return (parameters->airframe & (ARDUPLANE | PX4_PLANE)) != 0
		       ? PLANE_M_S
		       : COPTER_M_S;
}

const char *parameters_name(enum parameter which)
{
	return rows[which].name;
}
