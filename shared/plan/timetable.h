/* plan/timetable.h -- which pads are free, with the draft's changes so far.
 *
 * For shared/plan only.
 */
#ifndef PERCH_PLAN_TIMETABLE_H
#define PERCH_PLAN_TIMETABLE_H

#include "plan/internal.h"

struct pad_question {
	const struct half
		*half; /* this half and its partner are not in the way */
	time_ms start, end;
	unsigned pads;
	bool skips_aircraft;      /* nor is another half of its aircraft */
	bool only_landings;       /* nor is a take-off, or a closed time */
	bool displaces;           /* nor is a lower tier */
	struct known_block block; /* out: the first thing in the way */
};

/* Return those of the pads that are open, or that are also free. */
unsigned pads_open(struct plan_draft *draft, struct pad_question *question);
unsigned pads_free(struct plan_draft *draft, struct pad_question *question);
/* Let a note name the closure that keeps a half from all pads that it may
 * take, or else from `time.pad`. A closure that ends later stays in the note.
 */
void pads_explain(struct plan_draft *draft, struct plan_note *note,
	const struct half *half, struct pad_time time);
/* Return the one of some free pads on which the aircraft is least likely to
 * meet another, from the start of `first` to the end of `last`. */
int pads_best(struct plan_draft *draft, const struct half *first,
	const struct half *last, unsigned pads);

#endif
