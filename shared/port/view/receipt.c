/* port/view/receipt.c -- see receipt.h. */
#include "receipt.h"

#include "contract/refusal.h"
#include "view.h"

static struct core_event event_of_receipt(const struct perch_tx_status *status)
{
	struct core_event event = {.type = CORE_TX_STATUS,
		.id = status->id,
		.height = status->height,
		/* Any other receipt may be the claim of a single node. */
		.is_certified = status->proved,
		.code = status->code};

	/* The last operation decides, unless an earlier one has reverted it. */
	if (status->op_count > 0) {
		size_t last = status->op_count - 1;

		while (last > 0 &&
			status->ops[last].code == REFUSAL_ROLLED_BACK)
			last--;
		event.outcome = &status->ops[last];
		if (event.code == 0)
			event.code = event.outcome->code;
	}
	event.is_granted = event.code == 0;
	return event;
}

void receipt_on_status(const struct step *step, const struct port_event *event)
{
	const struct perch_tx_status *status = event->tx_status;
	struct port_view *view = step->view;

	if (status->status == PERCH_FINAL && status->has_receipt) {
		step_to_core(step, event_of_receipt(status));
		if (status->proved && status->height > view->newest)
			view->newest = status->height;
		reading_want(step, step->core->awaited_height);
	} else if (status->refused) {
		if (event->text != NULL)
			step_log(step, NOTE_REFUSED)->text = event->text;
		step_to_core(step,
			(struct core_event){.type = CORE_TX_STATUS,
				.id = status->id,
				.is_expired = event->err == PERCH_ERR_EXPIRED});
	}
}
