/* web/api/parties.h -- the party that has a key. */
#ifndef PERCH_WEB_PARTIES_H
#define PERCH_WEB_PARTIES_H

#include "web/web.h"

void serve_party(struct exchange *exchange);

#endif
