/* contract/policy/rights.h -- the settings on which the hours, rules and prices
 * of a port depend: its local time, location and holidays.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_POLICY_RIGHTS_H
#define PERCH_CONTRACT_POLICY_RIGHTS_H

#include "contract/state/former.h"
#include "contract/state/policy_layout.h"

/* Find a port whose policy the signer may change. Refusals: UNKNOWN_PAD,
 * NOT_CONTROLLER. */
enum refusal policy_find_port(
	const struct op_context *context, struct view name, uint32_t *port);
/* True if the authority has a clause that has not ended, and that reads one of
 * these fields (0: any clause). */
bool authority_reads(
	const struct state *state, const struct port *port, uint32_t fields);
/* Check that a port with a policy has the settings that a clause reads from
 * `start` on. Refusals: NO_LOCATION, NO_HOLIDAYS, PORT_SETTING (with details).
 */
enum refusal policy_check_settings(struct op_context *context,
	const struct port *port, const struct port_clause *clause,
	time_ms start);
/* Return the body of the `set_local_time` that gives a port this clock. */
struct view former_local_time(uint8_t room[FORMER_BYTES_MAX], struct view port,
	const struct local_time *local);

#endif
