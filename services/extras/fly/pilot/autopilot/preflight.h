/* fly/pilot/autopilot/preflight.h -- names each parameter, mission item and
 * kind of aircraft that the wallet cannot protect.
 *
 * A hold lasts if this program dies, so a battery failsafe must end it. It must
 * not look like a failsafe, and must not change what one does.
 */
#ifndef PERCH_FLY_PILOT_AUTOPILOT_PREFLIGHT_H
#define PERCH_FLY_PILOT_AUTOPILOT_PREFLIGHT_H

#include "download.h"

enum { FINDINGS_MAX = 16 }; /* more are named when these are corrected */

struct preflight_findings {
	size_t count;
	struct preflight_finding {
		char text[REFUSAL_TEXT_SIZE];
		const char *note; /* the reason, marked with N_ */
		bool is_refusal, is_shown;
	} all[FINDINGS_MAX];
};

/* All zero at first. */
struct preflight {
	struct preflight_findings findings;
	unsigned revision;       /* identifies the facts that were checked */
	struct path_start start; /* the aircraft at that check */
	size_t leg;
	bool was_armed;
};

/* Update can_hold, is_checking, refusal and habits of the status, and show the
 * findings that are new. */
void preflight_step(struct preflight *preflight, struct autopilot_outbox *out,
	struct autopilot_reports *reports,
	const struct mission_download *download, bool may_hold);

#endif
