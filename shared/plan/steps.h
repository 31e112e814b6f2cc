/* plan/steps.h -- the operations of one transaction, and their order.
 *
 * For shared/plan only.
 */
#ifndef PERCH_PLAN_STEPS_H
#define PERCH_PLAN_STEPS_H

#include "plan/internal.h"

bool steps_are_left(const struct half *half, struct pad_time goal);
/* True if a flight moves so far that it must be split meanwhile. */
bool steps_split(const struct half *half);
/* True if a half cannot take a window while another half is as it is now. */
bool steps_wait_for(const struct half *half, struct pad_time time,
	const struct half *other);
/* True if a swap may let this flight pass through its stand-in. */
bool steps_can_step_aside(
	const struct plan_draft *draft, const struct half *half);
/* True if a half waits for another, and need not if that steps aside. */
bool steps_pass(const struct plan_draft *draft, const struct half *half,
	struct pad_time time, const struct half *other);
/* Compare so that a window moves before the one that follows it into its time.
 */
int steps_by_direction(const void *a, const void *b);
/* Add the transaction that brings halves to their goals, and the flights of
 * `aside` to the stand-in. Return a half for which no order does that, or NULL.
 */
struct half *steps_write(struct plan_draft *draft, struct halves *tx,
	const struct halves *aside);

#endif
