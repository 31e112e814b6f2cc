/* port/core/unusable.c -- reports to the ledger that a pad cannot be used
 * now, and that it can be used again.
 *
 * The report ends no reservation. The core compares the pad with the ledger, so
 * it also withdraws a report that an earlier process has left there. Each new
 * trouble doubles the time for which the pad must be in order again. So a
 * device that flickers, or refuses each take-off, causes few blocks.
 */
#include "unusable.h"

#include <stdio.h>
#include <string.h>

#include "actions.h"
#include "contract/state.h"
#include "query.h"

enum {
	REPEAT_MS = 60000, /* least time between two reports of one trouble */
	CALM_MS = 10 * 60000, /* a trouble after this long is a first one */
	DOUBLINGS_MAX = 5,    /* a delay grows to 32 times at most */
};

static int64_t doubled(int64_t time, unsigned count)
{
	return time << (count < DOUBLINGS_MAX ? count : DOUBLINGS_MAX);
}

/* Send the report. After refusals by the ledger, wait longer each time. */
static void submit(struct core *core, size_t pad, const char *reason,
	struct core_actions *out)
{
	struct outage *outage = &core->pads[pad].outage;
	struct core_tx tx = {.pad = pad,
		.kind = reason[0] != '\0' ? CORE_TX_UNUSABLE : CORE_TX_USABLE};
	int64_t wait = doubled(CORE_RETRY_MS, outage->pending.refusals);

	if (!core_is_synced(core) ||
		(core->now >= outage->sent_at &&
			core->now - outage->sent_at < wait))
		return;
	snprintf(tx.state.refusal, sizeof(tx.state.refusal), "%s", reason);
	if (core_submit(core, &outage->pending, &tx, out))
		outage->sent_at = core->now;
}

/* True if the ledger lacks this reason, or its report will lapse soon. */
static bool is_outdated(
	const struct core *core, const struct core_pad *p, const char *reason)
{
	if (!core_is_reported(p))
		return true;
	return core->now - p->outage.sent_at >= REPEAT_MS &&
	       (strcmp(p->ledger.unusable, reason) != 0 ||
		       p->ledger.unusable_until - core->now < UNUSABLE_MS / 2);
}

/* True if an aircraft waits for this pad, which must then recover without extra
 * delay. A waiting landing counts also if the ledger does not have it in the
 * air, as when it comes from a field. A take-off counts only if its own
 * aircraft's silence has made the pad unknown, which is no fault of the pad. */
static bool is_awaited(const struct core *core, size_t pad)
{
	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *r = &core->reservations[i];

		if (r->pad == pad &&
			(r->ledger.movement == PERCH_ARRIVAL ||
				core_unheard_at(
					core, pad, r->ledger.aircraft) != 0) &&
			core_is_waiting(core, r))
			return true;
	}
	return false;
}

/* True if the device sees an aircraft on a pad that the staff have reported as
 * empty. Only a take-off ends that trouble, and the trouble returns each time a
 * slot expires unused. If each return doubled the delay, the aircraft would
 * stay on the pad for ever. */
static bool is_denied(struct core *core, size_t pad)
{
	return core->pads[pad].is_unvacated && core_occupant(core, pad) == NULL;
}

static void withdraw(struct core *core, size_t pad, struct core_actions *out)
{
	const struct outage *outage = &core->pads[pad].outage;
	unsigned doublings = is_awaited(core, pad) || is_denied(core, pad)
				     ? 0
				     : outage->relapses;

	if (core->now - outage->seen_at >= doubled(CORE_RECOVER_MS, doublings))
		submit(core, pad, "", out);
}

void core_report_trouble(struct core *core, size_t pad, const char *reason,
	struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	struct outage *outage = &p->outage;

	if (reason != NULL) {
		if (is_outdated(core, p, reason))
			submit(core, pad, reason, out);
		outage->seen_at = core->now;
	} else if (p->unknown_since != 0 || p->refused_since != 0) {
		/* The report stays until the pad is in order, or it lapses. */
		outage->seen_at = core->now;
	} else if (core_is_reported(p)) {
		withdraw(core, pad, out);
	}
}

void core_on_report(struct core *core, const struct core_tx *tx)
{
	struct outage *outage = &core->pads[tx->pad].outage;

	if (tx->kind == CORE_TX_USABLE)
		outage->ended_at = core->now;
	else if (outage->ended_at != 0) {
		bool is_calm = core->now - outage->ended_at >= CALM_MS;

		outage->relapses = is_calm ? 0 : outage->relapses + 1;
		outage->ended_at = 0;
	}
}

void core_on_vouched(struct core *core, size_t pad)
{
	core->pads[pad].outage.relapses = 0;
}
