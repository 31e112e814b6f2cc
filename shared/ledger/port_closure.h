/* ledger/port_closure.h -- tells a whole port's closure from a pad's own.
 *
 * The ledger keeps one immediate closure of a pad: the latest start, and the
 * latest end. A whole port's closure gives several pads the same start, and an
 * end in full seconds. A pad that is closed again gets another start. One that
 * was closed before ends 1 ms earlier, or else later. Such pads keep their
 * common start, so no closure is the port's while a pad is open. The rule is in
 * wallet/closure.c, and for the desk in port/closures.js.
 */
#ifndef PERCH_LEDGER_PORT_CLOSURE_H
#define PERCH_LEDGER_PORT_CLOSURE_H

#include <stdint.h>

/* A whole port's closure "without an end" ends a second before the ledger's
 * last time, so that a pad's own can outlast it. */
#define PORT_CLOSURE_NO_END INT64_C(4102444799000)

#endif
