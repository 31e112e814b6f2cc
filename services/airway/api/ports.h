/* airway/api/ports.h -- read ports. */
#ifndef PERCH_AIRWAY_PORTS_H
#define PERCH_AIRWAY_PORTS_H

#include "airway/ledger/names.h"

/* Return the port that the call's path names, if the company may see it. NULL:
 * the call is refused or waits. */
cJSON *pad_read(struct api_call *call);
/* Find a pad that may be reserved. Otherwise the call is refused or waits. */
bool pad_find_usable(
	struct api_call *call, const char *id, struct named_pad *out);
void serve_pads(struct api_call *call);
void serve_pad(struct api_call *call);

#endif
