/* plan/locked.h -- why a lock keeps a flight from its clearance.
 *
 * A controller sends no `clear` that it knows to be in vain, so no refusal need
 * be in a block. These functions apply the ledger's rules to a port's record
 * (contract/state/lock.h, contract/booking/emergency.h).
 */
#ifndef PERCH_PLAN_LOCKED_H
#define PERCH_PLAN_LOCKED_H

#include "plan/request.h"

/* A working port reports a lock's end within this time after its clearance. */
enum { LOCKED_REPORT_MS = 120000 };

/* Return the pad whose lock keeps `flight` from a clearance on the pad with
 * this name, or NULL. The ledger's refusal is `locked`. */
const struct perch_pad *locked_in_way(const struct perch_port *port,
	const char *pad, const struct perch_reservation *flight);
/* True if the port's report of this lock is overdue. The lock may then stay
 * until the staff have looked at the pad. */
bool locked_is_overdue(const struct perch_lock *lock, time_ms now);
/* If `flight` is an emergency that no port has seen leave: return the pad in
 * another group that such an emergency of its operator holds. Otherwise NULL.
 * The ledger's refusal is `unseen_emergency`. */
const struct perch_pad *locked_share(const struct perch_port *port,
	const char *pad, const struct perch_reservation *flight, time_ms now);

#endif
