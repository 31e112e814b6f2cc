/* controller/core/stop.c -- see stop.h. */
#include "stop.h"

#include <stdio.h>
#include <string.h>

#include "contract/state.h"
#include "query.h"

static const char PREFIX[] = "stop: ";
enum { PREFIX_LENGTH = sizeof(PREFIX) - 1 };

bool core_is_stop_reason(const char *reason)
{
	return strncmp(reason, PREFIX, PREFIX_LENGTH) == 0;
}

void core_stop_pad(
	struct core *core, size_t pad, const char *reason, uint64_t height)
{
	struct journal_pad *kept = core_journal(core, pad);
	char text[2 * DRIVER_REASON_SIZE];

	if (height < kept->stop_height) {
		/* Its release has come first. */
		core->is_unsaved |= kept->released_at != kept->release_at;
		kept->released_at = kept->release_at;
		return;
	}

	snprintf(text, sizeof(text), "%s%s",
		core_is_stop_reason(reason) ? "" : PREFIX, reason);
	driver_copy_reason(kept->stop, view_text(text));
	kept->stop_height = height;
	core->pads[pad].stopped_at = core->now;
	core->is_unsaved = true;
}

void core_set_repetition(struct core *core, size_t pad, int64_t valid_until)
{
	struct journal_pad *kept = core_journal(core, pad);

	core->is_unsaved |= kept->repeated_until != valid_until;
	kept->repeated_until = valid_until;
}

/* True if no report of the controller can be in a block after this one. The
 * outcome of an earlier process's report is not known. */
static bool is_settled(const struct outage *outage, uint64_t height)
{
	return outage->pending.tx.kind != CORE_TX_NONE &&
	       !outage->pending.is_sent && outage->height <= height;
}

void core_release_pad(
	struct core *core, size_t pad, const struct core_event *event)
{
	struct journal_pad *kept = core_journal(core, pad);
	struct core_pad *p = &core->pads[pad];
	const struct pending_submit *own = &p->outage.pending;

	if (event->height < kept->stop_height)
		return;

	if (is_settled(&p->outage, event->height - 1))
		core_set_repetition(core, pad, 0);
	else if (core_is_stop_reason(own->tx.state.refusal))
		core_set_repetition(core, pad, own->tx.valid_until);

	if (kept->stop[0] != '\0')
		kept->released_at = event->as_of;
	kept->release_at = event->as_of;
	kept->stop[0] = '\0';
	kept->stop_height = event->height;
	core->is_unsaved = true;
}

void core_redate_releases(struct core *core, const struct core_event *event)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		struct journal_pad *kept = core_journal(core, i);

		if (event->height > kept->stop_height &&
			event->as_of < kept->released_at &&
			core->now + CORE_REQUEST_MS < kept->released_at) {
			kept->released_at = kept->release_at = event->as_of - 1;
			core->is_unsaved = true;
		}
	}
}

static bool may_be_repetition(struct core *core, size_t pad)
{
	int64_t valid_until = core_journal(core, pad)->repeated_until;
	int64_t written_at =
		core->pads[pad].ledger.unusable_until - UNUSABLE_MS;

	return valid_until != 0 && written_at <= valid_until;
}

void core_read_stop(struct core *core, size_t pad)
{
	struct core_pad *p = &core->pads[pad];

	if (core_is_stop_reason(p->ledger.unusable)) {
		if (!core_is_stopped(core, pad) &&
			!may_be_repetition(core, pad))
			core_stop_pad(core, pad, p->ledger.unusable,
				core->read_height);
	} else if (is_settled(&p->outage, core->read_height)) {
		core_set_repetition(core, pad, 0);
	}
}

void core_forget_repetitions(struct core *core)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		if (core_journal(core, i)->repeated_until == 0)
			continue;
		core_set_repetition(core, i, 0);
		if (!core->is_waiting)
			core_read_stop(core, i);
	}
}
