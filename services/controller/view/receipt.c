/* controller/view/receipt.c -- see receipt.h. */
#include "receipt.h"

#include <string.h>

#include "contract/refusal.h"
#include "controller/core/query.h"
#include "port_clock.h"

static struct core_event event_of(const struct port_event *from)
{
	const struct perch_tx_status *status = from->tx_status;
	struct core_event event = {
		.type = CORE_TX_STATUS,
		.id = status->id,
		.height = status->status == PERCH_FINAL ? status->height : 0,
	};
	bool was_executed = status->has_receipt && status->op_count > 0;

	/* The last operation decides, unless an earlier one has reverted it. */
	size_t last = was_executed ? status->op_count - 1 : 0;
	while (last > 0 && status->ops[last].code == REFUSAL_ROLLED_BACK)
		last--;

	/* Any other receipt may be the claim of a single node. */
	event.is_certified = status->proved;

	if (status->status == PERCH_FINAL && status->has_receipt) {
		event.code = status->code != 0 ? status->code
			     : was_executed    ? status->ops[last].code
					       : 0;
		event.tx_status =
			event.code == 0 ? TX_STATUS_GRANTED : TX_STATUS_REFUSED;
		event.outcome = was_executed ? &status->ops[last] : NULL;
		event.id_was_used = event.code == REFUSAL_REPLAY;
	} else if (status->refused) {
		event.tx_status = TX_STATUS_REFUSED;
		event.id_was_used = from->err == PERCH_ERR_REPLAY;
		event.is_expired = from->err == PERCH_ERR_EXPIRED;
	} else if (status->status == PERCH_UNKNOWN && from->err == PERCH_OK &&
		   from->text == NULL) {
		event.height = status->as_of;
		event.as_of = status->as_of_time;
		event.since = status->since;
	}
	return event;
}

/* Let the former key's `clear` stand in for one that the ledger has refused
 * with `state` (former_key.h). False: the core must wait for that. It repeats
 * its transaction if no answer comes. */
static bool take_over(const struct step *step, struct core_event *event,
	const struct perch_key *wallet, const struct former_key *former)
{
	bool has_cleared =
		event->tx_status == TX_STATUS_GRANTED &&
		event->outcome != NULL && event->outcome->has_clearance &&
		strcmp(event->outcome->port, step->core->config.port) == 0;

	if (former->until != 0 &&
		memcmp(wallet, &former->key, sizeof(*wallet)) == 0) {
		if (!has_cleared)
			*event = (struct core_event){.type = CORE_TX_STATUS,
				.id = event->id,
				.tx_status = TX_STATUS_REFUSED,
				.code = REFUSAL_STATE};
		return true;
	}

	if (has_cleared)
		step_add(step, PORT_KEEP_KEY);
	if (event->code != REFUSAL_STATE || step->clock->now >= former->until)
		return true;
	step_add(step, PORT_ASK_FORMER_TX)->tx = event->id;
	return false;
}

bool receipt_to_event(const struct step *step, struct core_event *out,
	const struct port_event *event, const struct former_key *former)
{
	*out = event_of(event);
	if (out->tx_status == TX_STATUS_REFUSED && event->text != NULL)
		step_log(step, NOTE_REFUSED)->text = event->text;
	return former == NULL ||
	       core_report_signer(step->core, &out->id) != NULL ||
	       take_over(step, out, &event->tx_status->wallet, former);
}
