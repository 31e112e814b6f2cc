/* contract/policy/usage.h -- counts the reservations of a port that have ended.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_POLICY_USAGE_H
#define PERCH_CONTRACT_POLICY_USAGE_H

#include "contract/state/policy_layout.h"

/* Count a reservation that has just ended, if the port's policy needs that. */
void usage_count(struct state *state, const struct reservation *self);
/* Return the ended reservations of a pad (or PAD_ANY) in an hour or a day. */
int64_t tally_of(
	const struct pad_tally *tally, struct period period, uint8_t pad);
/* Return how long the ended reservations of an operator lasted in a week. */
time_ms week_time_of(
	const struct usage *usage, struct period week, uint32_t party);
/* Return the table of a port's operators, which this creates if necessary. */
struct week_user *usage_users(struct state *state, struct usage *usage);

#endif
