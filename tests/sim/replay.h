/* sim/replay.h -- runs a link of the laboratory without a browser. */
#ifndef PERCH_SIM_REPLAY_H
#define PERCH_SIM_REPLAY_H

#include "lab/link.h"

/* Run the link with each of its engines, and print a summary or, with
 * `as_view`, the page's view as JSON. `trace`: print every event, too. Return
 * the exit code (enum sim_result). */
int lab_replay(struct lab_link *link, bool trace, bool as_view);

#endif
