/* contract/policy/slots.h -- finds the next free windows, for a refused wallet.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_POLICY_SLOTS_H
#define PERCH_CONTRACT_POLICY_SLOTS_H

#include "contract/policy/booking_request.h"

/* Write the next free windows that the port's rules permit, as
 * contract_free_slots finds them, to the details of a receipt. They borrow from
 * the state. Returns how many. */
enum { FREE_SLOTS_MAX = DETAIL_SLOT_TAKEN_FREE_MAX };
size_t slots_find(struct state *state, const struct booking_request *request,
	bool on_any_pad, struct slot out[FREE_SLOTS_MAX]);

#endif
