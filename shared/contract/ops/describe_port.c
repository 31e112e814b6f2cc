/* contract/ops/describe_port.c -- `describe_port`: set a port's display name
 * and telephone number.
 */
#include "contract/policy/rights.h"
#include "contract/state/former.h"
#include "contract/state/mark.h"
#include "contract/state/profile.h"
#include "gen/operations.h"

enum refusal op_describe_port_apply(
	struct op_context *context, const struct op_describe_port *op)
{
	struct state *state = context->state;
	uint32_t port;

	RETURN_IF_REFUSED(policy_find_port(context, op->port, &port));
	if (!is_telephone(op->telephone))
		return REFUSAL_TELEPHONE;

	struct profile *profile = &state->ports[port].profile;
	struct record_profile old = record_of_profile(profile);
	if (!profile_is_empty(profile))
		FORMER(context, op_describe_port, op->port, old.display_name,
			old.telephone);
	profile_set(state, profile,
		&(struct record_profile){op->display_name, op->telephone});
	mark_port_profile(state, port);
	return REFUSAL_GRANTED;
}
