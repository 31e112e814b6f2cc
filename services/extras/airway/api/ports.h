/* airway/api/ports.h -- read ports. */
#ifndef PERCH_AIRWAY_PORTS_H
#define PERCH_AIRWAY_PORTS_H

#include "airway/ledger/names.h"

/* Return the port that the request's path names, if the company may see it.
 * NULL: the request is refused or waits. */
cJSON *pad_read(struct airway_request *request);
/* Find a pad that may be reserved. Otherwise the request is refused or waits.
 */
bool pad_find_usable(
	struct airway_request *request, const char *id, struct named_pad *out);

#endif
