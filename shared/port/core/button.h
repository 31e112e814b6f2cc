/* port/core/button.h -- the stop button beside a pad.
 *
 * A press stops its pad at once, without the ledger. The journal keeps it until
 * the ledger has the controller's own `stop_pad`. From then on only a person's
 * override ends the stop, because it belongs to no key.
 *
 * No stop in a timetable can stand in for that transaction. Another person's
 * stop may be released while the one who has pressed is still on the pad.
 */
#ifndef PERCH_PORT_CORE_BUTTON_H
#define PERCH_PORT_CORE_BUTTON_H

#include "core.h"

/* Process the measured state of a pad's button. */
void core_on_button(struct core *core, size_t pad, bool is_pressed);
/* Stop the pad as a press does. `reason`: English, and marked with N_. */
void core_press(struct core *core, size_t pad, const char *reason);
/* Send the pad's stop while the ledger may lack it. */
void core_report_press(struct core *core, size_t pad, struct core_actions *out);
/* Process a granted CORE_TX_STOP. */
void core_on_stop_granted(struct core *core, const struct core_tx *tx,
	const struct core_event *event);

#endif
