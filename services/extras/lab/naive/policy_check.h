/* lab/naive/policy_check.h -- compares what the ledger says about rules, prices
 * and free slots with the naive contract.
 */
#ifndef PERCH_LAB_NAIVE_POLICY_CHECK_H
#define PERCH_LAB_NAIVE_POLICY_CHECK_H

#include "naive.h"

bool naive_policies_differ(struct naive *naive, const struct state *state);
/* Compare the details of a receipt with the verdict. */
bool naive_price_differs(struct naive *naive, const struct detail_priced *got);
bool naive_rule_differs(
	struct naive *naive, const struct detail_port_rule *got);
bool naive_fault_differs(struct naive *naive, struct view details);
/* Compare the free slots for naive.wanted and naive.request. */
bool naive_slots_differ(
	struct naive *naive, const struct slot *slots, size_t count);
/* Compare contract_free_slots, state_forbidden and state_try_rule. The pad of a
 * window is NAIVE_PADS for all pads. */
bool naive_inquiry_differs(struct naive *naive, const struct state *state,
	const struct naive_window *window);
bool naive_forbidden_differs(struct naive *naive, const struct state *state,
	const struct naive_window *range);
bool naive_dry_run_differs(struct naive *naive, const struct state *state,
	const struct naive_window *range, struct view when);

#endif
