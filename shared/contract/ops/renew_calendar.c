/* contract/ops/renew_calendar.c -- `renew_calendar`: change the address of an
 * operator's calendar.
 *
 * The ledger has no secrets. It only counts, and each web server derives the
 * address from this number and its own key.
 */
#include "contract/state/mark.h"
#include "contract/state/party.h"
#include "gen/operations.h"

enum refusal op_renew_calendar_apply(
	struct op_context *context, const struct op_renew_calendar *op)
{
	struct party *party = state_party_at(context->state, context->party);

	(void)op;
	set_u32(context->state, &party->calendar, party->calendar + 1);
	mark_fleet(context->state, context->party);
	return REFUSAL_GRANTED;
}
