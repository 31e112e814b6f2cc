/* port/attendant/progress.h -- how far a program's answers have come. These
 * functions change nothing. */
#ifndef PERCH_PORT_ATTENDANT_PROGRESS_H
#define PERCH_PORT_ATTENDANT_PROGRESS_H

#include "attendant.h"

/* True if the core has an order for the pad, and nothing speaks against it. */
bool attendant_may_go_on(const struct attendant *self, size_t pad);
/* True if the program must still see this pad's clearance. */
bool attendant_has_order(const struct attendant *self, size_t pad);
/* True if an answer `clear` has no outcome yet. */
bool attendant_is_clearing(const struct attendant *self, size_t pad);
/* True if the timetable may still lack an answer about this pad. */
bool attendant_is_reporting(const struct attendant *self, size_t pad);
/* True if the ledger has all answers and stops. */
bool attendant_is_settled(const struct attendant *self);

#endif
