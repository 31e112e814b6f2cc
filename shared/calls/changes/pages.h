/* calls/changes/pages.h -- reads the history of a stream's subject from an
 * evaluator, page by page.
 */
#ifndef PERCH_CALLS_CHANGES_PAGES_H
#define PERCH_CALLS_CHANGES_PAGES_H

#include "calls/changes/tracker.h"
#include "calls/evaluators.h"

/* A stream holds about so many entries at most, and never twice as many. */
enum { PAGES_ENTRIES_MAX = 16384 };

/* A place in one evaluator's history. Each evaluator has its own numbers. */
struct pages {
	int evaluator; /* -1: the place must be found again */
	struct perch_transition
		last; /* the last entry read; sequence 0: none */
};

/* Like asking_is_current. Also refuse an evaluator of another chain. */
bool pages_is_current(struct asking *asking, const struct perch_as_of *as_of);

/* Find the first entry after the block tracker->done. Replace the tracker's
 * entries by those from there on, as far as pages_read goes. */
bool pages_start(struct pages *self, struct asking *asking,
	struct tracker *tracker, uint64_t needed);
/* Append entries up to the history's end, which is not below asking->least.
 * Stop earlier if the list is full, and has all of the block `needed`. If
 * another history answers, the try is postponed, and the place is lost. */
bool pages_read(struct pages *self, struct asking *asking,
	struct tracker *tracker, uint64_t needed);

#endif
