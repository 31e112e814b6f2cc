/* client/schedule_port.c -- see schedule_port.h. */
#include "client/schedule_port.h"

struct local_time policy_local_time(const struct perch_policy *policy)
{
	struct offset_change changes[OFFSET_CHANGES_MAX];
	struct local_time local = {.is_set = false};

	for (size_t i = 0; i < policy->changes_count; i++)
		changes[i] =
			(struct offset_change){(uint64_t)policy->changes[i].at,
				policy->changes[i].offset};
	(void)local_time_set(
		&local, policy->offset, changes, policy->changes_count);
	return local;
}
