/* contract/state/profile.h -- the display name and the telephone number of a
 * party or a port.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_STATE_PROFILE_H
#define PERCH_CONTRACT_STATE_PROFILE_H

#include "contract/state/layout.h"

static inline bool profile_is_empty(const struct profile *profile)
{
	return profile->name_size == 0 && profile->telephone_size == 0;
}

struct record_profile record_of_profile(const struct profile *profile);
/* The caller marks the profile's owner. */
void profile_set(struct state *state, struct profile *profile,
	const struct record_profile *record);

/* True for a `telephone` of contract.cddl. */
bool is_telephone(struct view text);

#endif
