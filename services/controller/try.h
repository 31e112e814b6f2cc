/* controller/try.h -- orders that a person types (--try). */
#ifndef PERCH_CONTROLLER_TRY_H
#define PERCH_CONTROLLER_TRY_H

#include "controller.h"

/* Control the pads without a ledger: read orders from standard input, and print
 * each change of a pad. Return the exit code. */
int controller_try(struct controller *controller);

#endif
