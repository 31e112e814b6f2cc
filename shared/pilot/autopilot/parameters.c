/* pilot/autopilot/parameters.c -- see parameters.h. Values: ArduCopter's
 * events.cpp and fence.cpp, and PX4's failsafe.cpp.
 */
#include "parameters.h"

#include <math.h>
#include <string.h>

#include "po/po.h"

enum { OPTIONAL_ROUNDS = 10 };

static const char no_answer[] =
	N_("--hold has no effect, because the autopilot does not send its "
	   "parameters. Check that the router forwards in both directions.");
static const char restarts[] =
	N_("--hold has no effect, because the mission would start again after "
	   "a hold. Set the autopilot's MIS_RESTART to 0.");
static const char hovers[] =
	N_("--hold has no effect, because no battery failsafe would end a "
	   "hold. Choose a return or a landing in COM_LOW_BAT_ACT (PX4), or in "
	   "BATT_FS_LOW_ACT and BATT_FS_CRT_ACT of each battery (ArduCopter).");
static const char no_threshold[] =
	N_("--hold has no effect, because the battery failsafe has no "
	   "threshold. Set BATT_LOW_VOLT or BATT_LOW_MAH for your battery.");
static const char brakes[] =
	N_("--hold has no effect, because the action Brake looks like a hold. "
	   "Choose another in FS_THR_ENABLE, FS_GCS_ENABLE and FENCE_ACTION.");
static const char continues[] = N_(
	"--hold has no effect, because the autopilot would continue a mission "
	"without its link, but not a hold. Clear bits 0 and 1 of FS_OPTIONS "
	"(ArduCopter), or bit 0 of COM_RCL_EXCEPT and COM_DLL_EXCEPT (PX4).");
static const char waits[] = N_(
	"--hold has no effect, because it could cancel a failsafe that still "
	"waits for its action. Set the autopilot's COM_FAIL_ACT_T to 0.");

/* The actions 0 and 7 are "None" and "Brake or Land". */
#define ACTION(name, id)                                                       \
	{                                                                      \
		AUTOPILOT_ARDUPILOT, name, "07", hovers, id                    \
	}
#define BATTERY(prefix, id)                                                    \
	ACTION(prefix "_FS_LOW_ACT", id), ACTION(prefix "_FS_CRT_ACT", id)
#define THRESHOLD(name)                                                        \
	{                                                                      \
		AUTOPILOT_ARDUPILOT, name, NULL, no_threshold,                 \
			.is_optional = true                                    \
	}

static const struct parameter_rule {
	uint8_t autopilot;
	const char *name;
	const char *refused; /* values of the lowest three bits; NULL: 0 */
	const char *note;
	uint8_t battery;  /* above 0: only if the aircraft has this one */
	bool is_optional; /* no answer is no fault */
} rules[] = {
	{AUTOPILOT_ARDUPILOT, "MIS_RESTART", "1234567", restarts},
	BATTERY("BATT", 0),
	THRESHOLD("BATT_LOW_VOLT"),
	THRESHOLD("BATT_LOW_MAH"),
	THRESHOLD("BATT_CRT_VOLT"),
	THRESHOLD("BATT_CRT_MAH"),
	BATTERY("BATT2", 1),
	BATTERY("BATT3", 2),
	BATTERY("BATT4", 3),
	BATTERY("BATT5", 4),
	BATTERY("BATT6", 5),
	BATTERY("BATT7", 6),
	BATTERY("BATT8", 7),
	BATTERY("BATT9", 8),
	{AUTOPILOT_ARDUPILOT, "FS_THR_ENABLE", "7", brakes},
	{AUTOPILOT_ARDUPILOT, "FS_GCS_ENABLE", "7", brakes},
	{AUTOPILOT_ARDUPILOT, "FENCE_ACTION", "4", brakes, .is_optional = true},
	{AUTOPILOT_ARDUPILOT, "FS_OPTIONS", "123567", continues},
	{AUTOPILOT_PX4, "COM_LOW_BAT_ACT", "0", hovers},
	/* During this delay, the heartbeat does not show the failsafe's mode.
	 */
	{AUTOPILOT_PX4, "COM_FAIL_ACT_T", "1234567", waits},
	/* Bit 0 excepts the mission, and bit 1 the mode Hold. */
	{AUTOPILOT_PX4, "COM_RCL_EXCEPT", "15", continues},
	{AUTOPILOT_PX4, "COM_DLL_EXCEPT", "15", continues, .is_optional = true},
};
enum { RULE_COUNT = sizeof(rules) / sizeof(*rules) };
_Static_assert(RULE_COUNT <= 32, "each rule has a bit");

static bool has_bit(uint32_t bits, size_t index)
{
	return (bits >> index & 1) != 0;
}

static bool applies(const struct hold_parameters *parameters, size_t rule)
{
	return rules[rule].autopilot == parameters->autopilot &&
	       has_bit(parameters->batteries | 1u, rules[rule].battery);
}

/* Return a bit for each broken rule. One of the thresholds is enough. */
static uint32_t broken_rules(const struct hold_parameters *parameters)
{
	uint32_t thresholds = 0, wrong = parameters->wrong;

	for (size_t i = 0; i < RULE_COUNT; i++) {
		if (rules[i].note == no_threshold)
			thresholds |= 1u << i;
	}
	return (wrong & thresholds) == thresholds ? wrong : wrong & ~thresholds;
}

/* PX4 sends an integer's bytes, and ArduPilot converts it to a float. Of a real
 * number of PX4, only "is it 0?" matters. */
static int value_of(
	const struct hold_parameters *parameters, const uint8_t *payload)
{
	enum { TYPE_REAL32 = 9 };

	if (parameters->autopilot != AUTOPILOT_PX4)
		return (int)fminf(fmaxf(mavlink_float(payload), 0), 1e9f);
	return payload[24] == TYPE_REAL32 ? mavlink_float(payload) > 0
					  : payload[0];
}

void parameters_read(struct hold_parameters *parameters, const uint8_t *payload)
{
	int value = value_of(parameters, payload);

	for (size_t i = 0; i < RULE_COUNT; i++) {
		if (strncmp((const char *)payload + 8, rules[i].name,
			    PARAMETER_NAME_SIZE) != 0)
			continue;

		parameters->known |= 1u << i;
		parameters->fresh |= 1u << i;
		parameters->wrong &= ~(1u << i);
		if (rules[i].refused == NULL ? value == 0
					     : strchr(rules[i].refused,
						       '0' + value % 8) != NULL)
			parameters->wrong |= 1u << i;
	}
}

void parameters_request(struct hold_parameters *parameters,
	struct autopilot_outbox *out, uint8_t system)
{
	for (size_t i = 0; i < RULE_COUNT; i++) {
		bool is_absent = rules[i].is_optional &&
				 !has_bit(parameters->known, i) &&
				 parameters->rounds >= OPTIONAL_ROUNDS;

		if (applies(parameters, i) && !is_absent &&
			!has_bit(parameters->fresh & ~broken_rules(parameters),
				i))
			outbox_parameter(out, system, rules[i].name);
	}
	parameters->rounds++;
}

void parameters_refresh(struct hold_parameters *parameters)
{
	parameters->fresh = parameters->rounds = 0;
}

struct hold_fault parameters_fault(const struct hold_parameters *parameters)
{
	for (size_t i = 0; i < RULE_COUNT; i++) {
		if (!applies(parameters, i))
			continue;
		if (has_bit(broken_rules(parameters), i))
			return (struct hold_fault){
				rules[i].name, rules[i].note, true};
		if (!has_bit(parameters->known, i) && !rules[i].is_optional)
			return (struct hold_fault){"the link", no_answer};
	}
	return (struct hold_fault){0};
}

bool parameters_restart_mission(const struct hold_parameters *parameters)
{
	return parameters_fault(parameters).note == restarts;
}
