/* contract/policy/calendar.h -- daylight, holidays and opening hours at a port,
 * for its rules.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_POLICY_CALENDAR_H
#define PERCH_CONTRACT_POLICY_CALENDAR_H

#include "contract/policy/booking_request.h"

/* Return `daylight` at the start of a range. It stays so until *until at least,
 * which is after that start. */
int64_t policy_check_daylight(
	struct policy_check *check, struct period range, time_ms *until);
/* Return in the same way if hours are closed: 1, 0, or NO_VALUE if that depends
 * on holidays that are not known. */
int64_t policy_check_closed(struct policy_check *check,
	const struct port_clause *clause, struct period range, time_ms *until);
/* Return the field `holiday` for a clause of the port or of the authority. */
int64_t policy_holiday(const struct policy *policy, bool for_authority,
	const struct local_date *date);

#endif
