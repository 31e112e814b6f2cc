/* web/model/week.h -- seven days of a pad, hour by hour: when it is open, and
 * what a slot costs.
 */
#ifndef PERCH_WEB_WEEK_H
#define PERCH_WEB_WEEK_H

#include "contract/policy/policy.h"
#include "text/json.h"

/* Add an object with the port's policy and the hours of seven local days.
 * `slot` gives the pad, the first day, and the length and movement to price. */
void put_week(struct json *json, const char *name, const struct state *state,
	const struct price_question *slot);

#endif
