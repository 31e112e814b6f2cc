/* calls/free_pad.h -- chooses a pad for a booking. The evaluator's answers have
 * no proof, because the ledger refuses a wrong choice.
 */
#ifndef PERCH_CALLS_FREE_PAD_H
#define PERCH_CALLS_FREE_PAD_H

#include <perch/call.h>

/* True if the evaluator reports that a port has rules or hours of its own. */
bool port_has_rules(struct perch_call *call, const char *port);

/* Choose a pad of a port that is free in this window. `pick`: index into the
 * free pads, modulo their number. If no pad is free, choose a reserved one or
 * one that a rule forbids, and set `is_free` to false: the ledger's refusal
 * then gives the cause, and lists the next free slots. */
bool free_pad_choose(struct perch_call *call, const char *port, int64_t start,
	int64_t end, uint64_t pick, char pad[PERCH_NAME_MAX + 1],
	bool *is_free);

#endif
