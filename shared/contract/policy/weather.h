/* contract/policy/weather.h -- the weather that a port's rules read.
 *
 * A port has two reports: that of its devices, and that of a person. Neither
 * replaces the other. A sensor can be iced or sheltered, a person can misjudge
 * the wind, and often each of them has values that the other lacks.
 */
#ifndef PERCH_CONTRACT_POLICY_WEATHER_H
#define PERCH_CONTRACT_POLICY_WEATHER_H

#include "contract/policy/expression.h"
#include "contract/state.h"

/* Write the fields FIELD_WIND to FIELD_WEATHER_AGE of `out`. Each is the worse
 * value of the reports that count now, or NO_VALUE. The age is that of the
 * newer report, unless only the older report has a value that is in the set of
 * fields `read`: those that the port's clauses read. */
void weather_fill_fields(int64_t out[FIELD_COUNT],
	const struct weather *measured, const struct weather *by_hand,
	uint32_t read, time_ms now);

#endif
