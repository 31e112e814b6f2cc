/* wallet/ledger/suspension.h -- suspends and readmits a controller's ports.
 *
 * The ledger clears no take-off to a suspended port, but still grants bookings
 * there. So the same transaction gives the port a rule of the authority that
 * refuses them. Every client shows that rule.
 */
#ifndef PERCH_WALLET_LEDGER_SUSPENSION_H
#define PERCH_WALLET_LEDGER_SUSPENSION_H

#include "wallet/wallet.h"

enum suspension_change {
	SUSPENSION_BEGIN, /* refused while an aircraft needs the port */
	SUSPENSION_FORCE,
	SUSPENSION_END,
};

/* Add the operations for this party's ports, if it has any. Without an
 * evaluator, only warn: nothing may keep the authority from suspending a thief.
 * Return EXIT_GRANTED, or the exit code after printing the error. */
int suspension_write_ports(struct wallet *wallet, struct perch_tx *tx,
	const struct perch_key *party, enum suspension_change change);

/* Refuse another key's proposal as suspension_write_ports would now. */
int suspension_check_proposal(struct wallet *wallet, const struct perch_tx *tx);

#endif
