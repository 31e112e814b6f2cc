/* controller/core/stop.h -- the staff's stop of a pad.
 *
 * The staff stop a pad with `report_unusable` or `revoke`, and release it with
 * an empty report. The ledger's report lapses after ten minutes, and the
 * controller's own reports replace it. So the stop is in the journal, and the
 * controller keeps a report with the reason "stop: ..." on the ledger. Either
 * is enough to continue the stop: a new disk does not end it.
 *
 * The controller's repetition of a stop can overtake the release, and must not
 * stop the pad again. So after a release, a report in the timetable is ignored
 * if the repetition can have written it. A true stop of that time still comes
 * as an operation, unless blocks are skipped; then every report counts.
 */
#ifndef PERCH_CONTROLLER_CORE_STOP_H
#define PERCH_CONTROLLER_CORE_STOP_H

#include "core.h"

/* True if the reason of a report is that of a stop. */
bool core_is_stop_reason(const char *reason);
/* Stop a pad because of the block at `height`, unless a later block has stopped
 * or released it. */
void core_stop_pad(
	struct core *core, size_t pad, const char *reason, uint64_t height);
/* Process the CORE_OP with the staff's release. */
void core_release_pad(
	struct core *core, size_t pad, const struct core_event *event);
/* Call this with each request. After the authority's `set_time`, a release can
 * be dated far ahead, and would bar all take-offs until then. */
void core_redate_releases(struct core *core, const struct core_event *event);
/* Take over a stop from the timetable that was just read. */
void core_read_stop(struct core *core, size_t pad);
/* Change journal_pad.repeated_until. */
void core_set_repetition(struct core *core, size_t pad, int64_t valid_until);
/* Process CORE_SKIPPED: the staff may have stopped a released pad again. */
void core_forget_repetitions(struct core *core);

#endif
