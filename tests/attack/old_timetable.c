/* attack/old_timetable.c -- an evaluator that ignores all new blocks after its
 * start: its answers have valid proofs, but they are old.
 *
 * The linker replaces the evaluator's execute_block by the one below (--wrap).
 */
/* test: links=perch_evaluator */
#include <stdbool.h>

#include "base/view.h"

struct evaluator;

bool __wrap_execute_block(struct evaluator *evaluator, struct view bytes);

bool __wrap_execute_block(struct evaluator *evaluator, struct view bytes)
{
	(void)evaluator;
	(void)bytes;
	return true;
}
