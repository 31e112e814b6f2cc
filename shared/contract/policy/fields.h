/* contract/policy/fields.h -- computes the fields that a port's rules read.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_POLICY_FIELDS_H
#define PERCH_CONTRACT_POLICY_FIELDS_H

#include "contract/policy/booking_request.h"

void policy_check_begin(struct policy_check *check, const struct state *state,
	const struct booking_request *request);
/* Check another window of the same port and length. */
void policy_check_move(struct policy_check *check, uint8_t pad, time_ms start);
/* Compute the fields of this set that are not known yet. Those of the calendar
 * are about the moment `at`. */
void policy_check_fill(struct policy_check *check, uint32_t fields, time_ms at);
/* The same for the fields of a clause, with the holidays that it reads. */
void policy_check_fill_for(struct policy_check *check,
	const struct port_clause *clause, time_ms at);

#endif
