/* consensus/pow/fetch.h -- request missing blocks. */
#ifndef PERCH_CONSENSUS_POW_FETCH_H
#define PERCH_CONSENSUS_POW_FETCH_H

#include "consensus/pow/state.h"

void pow_fetch(struct pow *pow, struct effects *out);
/* Give up requests that were not answered in time. */
void pow_expire(struct pow *pow, struct effects *out);
/* Ask peers for the headers between the known ones and those they announced. */
void pow_request_headers(struct pow *pow, struct effects *out);

#endif
