/* calls/changes/pages.h -- reads the history of a stream's subject from an
 * evaluator, page by page.
 */
#ifndef PERCH_CALLS_CHANGES_PAGES_H
#define PERCH_CALLS_CHANGES_PAGES_H

#include "calls/changes/tracker.h"
#include "calls/evaluators.h"

/* A proof checks only a history that reaches its height, so a stream holds all
 * entries that it has not delivered. This limit is about 240 MB of them. */
enum { PAGES_ENTRIES_MAX = 1 << 18 };

/* A place in one evaluator's history. Each evaluator has its own numbers. */
struct history_place {
	int evaluator; /* -1: the place must be found again */
	struct perch_transition
		last; /* the last entry read; sequence 0: none */
};

/* Zero this, and set place.evaluator to -1. */
struct pages {
	struct history_place place; /* the end of the tracker's entries */
	/* What each evaluator has sent before a try of pages_start timed out.
	 * So a slow evaluator cannot undo the progress of another one. */
	struct history_backlog {
		struct history_place place;
		struct entry_list entries; /* none: no download has begun */
	} backlogs[PERCH_EVALUATORS_MAX];
};

void pages_drop_backlogs(struct pages *self);
/* Discard the smallest backlogs until the others have 2 * PAGES_ENTRIES_MAX
 * entries at most. The two largest always stay, so one faulty evaluator cannot
 * keep all others from finishing. */
void pages_trim(struct pages *self);

/* Like asking_is_current. Also refuse an evaluator of another chain. */
bool pages_is_current(struct asking *asking, const struct perch_as_of *as_of);

/* Find the first entry after the block tracker->done. Replace the tracker's
 * entries by those from there on. After a timeout, the next try with the same
 * evaluator continues the download. */
bool pages_start(
	struct pages *self, struct asking *asking, struct tracker *tracker);
/* Append entries up to the history's end, which is not below asking->least. If
 * another history answers, the try is postponed, and the place is lost. */
bool pages_read(
	struct pages *self, struct asking *asking, struct tracker *tracker);

#endif
