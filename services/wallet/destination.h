/* wallet/destination.h -- asks the nodes whether a flight's destination is
 * ready. The answer explains a wait, and permits no movement.
 */
#ifndef PERCH_WALLET_DESTINATION_H
#define PERCH_WALLET_DESTINATION_H

#include <perch/controller.h>

#include "wallet.h"

/* Read the verdict about the destination of a take-off or landing. `height`: a
 * block that has the reservation. False: the nodes have not answered in 2 s. */
bool destination_read(struct wallet *wallet, const struct perch_id *id,
	uint64_t height, struct perch_port_verdict *out);
/* Write why a flight waits for a destination in this state. */
void destination_text(const struct wallet *wallet, enum perch_port_state state,
	char *out, size_t size);
/* Warn on standard error if the destination of a take-off or landing is not
 * ready, or does not report that. With --json, do nothing. */
void destination_warn(
	struct wallet *wallet, const struct perch_id *id, uint64_t height);

#endif
