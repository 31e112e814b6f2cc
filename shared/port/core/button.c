/* port/core/button.c -- see button.h. */
#include "button.h"

#include <string.h>

#include "actions.h"
#include "po/po.h"
#include "query.h"

static const char PRESSED[] = N_("the stop button was pressed");

void core_press(struct core *core, size_t pad, const char *reason)
{
	struct stop_button *button = &core->pads[pad].button;
	struct journal_pad *kept = core_journal(core, pad);

	if (kept->press[0] == '\0') {
		driver_copy_reason(kept->press,
			view_text(po_text(core->config.japanese, reason)));
		core->is_unsaved = true;
	}
	button->presses++;
	button->height = 0;
}

void core_on_button(struct core *core, size_t pad, bool is_pressed)
{
	struct stop_button *button = &core->pads[pad].button;

	if (is_pressed && !button->is_pressed)
		core_press(core, pad, PRESSED);
	button->is_pressed = is_pressed;
}

/* Only the certified receipt for the last press lets the journal drop it. A
 * stop for an earlier press may have been released before the person pressed
 * again. And a receipt without a certificate is the claim of a single node. */
void core_on_stop_granted(struct core *core, const struct core_tx *tx,
	const struct core_event *event)
{
	struct stop_button *button = &core->pads[tx->pad].button;

	if (tx->nonce == button->presses && event->is_certified)
		button->height = event->height;
}

/* The common stop has a key of zeros, and only an override ends it. */
static bool has_common_stop(const struct core *core, size_t pad)
{
	static const struct perch_key common;
	const struct perch_pad *record = &core->pads[pad].ledger;

	for (size_t i = 0; i < record->stops_count; i++) {
		if (core_same_key(&record->stops[i].key, &common))
			return true;
	}
	return false;
}

static void send_stop(struct core *core, size_t pad, struct core_actions *out)
{
	struct stop_button *button = &core->pads[pad].button;
	struct core_tx tx = {
		.kind = CORE_TX_STOP, .pad = pad, .nonce = button->presses};

	memcpy(tx.state.refusal, core_journal(core, pad)->press,
		sizeof(tx.state.refusal));
	core_submit(core, &button->pending, &tx, out);
}

void core_report_press(struct core *core, size_t pad, struct core_actions *out)
{
	struct stop_button *button = &core->pads[pad].button;
	struct journal_pad *kept = core_journal(core, pad);

	/* The timetable has the stop, or a person has released it already. */
	if (button->height != 0 && core->read_height >= button->height) {
		button->height = 0;
		kept->press[0] = '\0';
		core->is_unsaved = true;
	}

	if (button->is_pressed && kept->press[0] == '\0' &&
		!has_common_stop(core, pad))
		core_press(core, pad, PRESSED);
	if (kept->press[0] != '\0' && button->height == 0 &&
		!core_is_old_network(core))
		send_stop(core, pad, out);
}
