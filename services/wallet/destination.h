/* wallet/destination.h -- asks the nodes whether a flight's destination is
 * ready. The answer explains a wait, and permits no movement.
 */
#ifndef PERCH_WALLET_DESTINATION_H
#define PERCH_WALLET_DESTINATION_H

#include "client/voters.h"
#include "wallet.h"

/* Wait for a reading. False: it has not ended in time, or a signal came. */
bool destination_await(struct wallet *wallet, struct readiness_reader *reader);

/* Write why a take-off waits for its destination. False: it does not, or the
 * nodes have not answered within 2 s. */
bool destination_explain(struct wallet *wallet,
	const struct perch_reservation *take_off, char *out, size_t size);
/* Warn on standard error if the destination of a take-off or landing is not
 * ready, or does not report that. With --json, do nothing. `height`: a block
 * that has the reservation. */
void destination_warn(
	struct wallet *wallet, const struct perch_id *id, uint64_t height);

#endif
