/* controller/core/stop.c -- see stop.h. */
#include "stop.h"

#include <stdio.h>
#include <string.h>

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
	core->pads[pad].is_stop_outdated = false;
	core->is_unsaved = true;
}

void core_release_pad(
	struct core *core, size_t pad, const struct core_event *event)
{
	struct journal_pad *kept = core_journal(core, pad);
	struct core_pad *p = &core->pads[pad];
	const struct pending_submit *own = &p->outage.pending;

	if (event->height < kept->stop_height)
		return;

	/* The controller's repetition of the stop may overtake the release. */
	p->is_stop_outdated =
		core_is_stop_reason(own->tx.state.refusal) &&
		(own->is_sent || p->outage.height >= event->height);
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

void core_read_stop(struct core *core, size_t pad)
{
	struct core_pad *p = &core->pads[pad];

	if (core_is_stop_reason(p->ledger.unusable)) {
		if (!core_is_stopped(core, pad) && !p->is_stop_outdated)
			core_stop_pad(core, pad, p->ledger.unusable,
				core->read_height);
	} else if (!p->outage.pending.is_sent &&
		   core->read_height >= p->outage.height) {
		p->is_stop_outdated = false;
	}
}
