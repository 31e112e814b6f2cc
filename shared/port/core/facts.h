/* port/core/facts.h -- brings the ledger up to date about a pad.
 *
 * Take-offs and landings come first (movements.h). Every other report follows
 * from a difference between the timetable and the present measurement. A pad
 * has one report on its way at a time, so the ledger gets them in order.
 */
#ifndef PERCH_PORT_CORE_FACTS_H
#define PERCH_PORT_CORE_FACTS_H

#include "core.h"

/* Send the pad's next report, if one is due. */
void core_facts(struct core *core, size_t pad, struct core_actions *out);

#endif
