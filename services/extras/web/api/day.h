/* web/api/day.h -- one local day of a port, for its owner. */
#ifndef PERCH_WEB_DAY_H
#define PERCH_WEB_DAY_H

#include "web/web.h"

/* True if `close_pad` would still end or move this reservation of its pad. */
bool awaits_closure(const struct record_reservation *reservation,
	const struct record_closure *closure);

#endif
