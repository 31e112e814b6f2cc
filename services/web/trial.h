/* web/trial.h -- try a transaction before it is signed, and find free slots. */
#ifndef PERCH_WEB_TRIAL_H
#define PERCH_WEB_TRIAL_H

#include "web.h"

void serve_simulate(struct exchange *exchange);
void serve_free_slots(struct exchange *exchange);

#endif
