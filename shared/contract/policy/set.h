/* contract/policy/set.h -- sets and removes a rule, a price or hours for a
 * time.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_POLICY_SET_H
#define PERCH_CONTRACT_POLICY_SET_H

#include "contract/contract.h"

/* Execute `set_port_rule`, `set_price` or `set_hours`. */
enum refusal policy_set_clause(struct op_context *context, struct view port,
	enum expression_use use, const struct clause *record);

#endif
