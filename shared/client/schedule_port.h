/* client/schedule_port.h -- a port with its local time, as a schedule of
 * flights needs it. This header is not installed.
 */
#ifndef PERCH_CLIENT_SCHEDULE_PORT_H
#define PERCH_CLIENT_SCHEDULE_PORT_H

#include <perch/policy.h>

#include "contract/policy/local_time.h"

struct schedule_port {
	struct perch_port record;
	struct local_time clock;
};

struct local_time policy_local_time(const struct perch_policy *policy);

#endif
