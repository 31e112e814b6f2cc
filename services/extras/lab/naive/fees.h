/* lab/naive/fees.h -- the naive contract (naive.h): the four rules for fees of
 * protocol version 2. bill.h has version 1, and chooses.
 */
#ifndef PERCH_LAB_NAIVE_FEES_H
#define PERCH_LAB_NAIVE_FEES_H

#include "naive.h"

/* Bill a window that is given back for `next`, or for none. False: it is free.
 */
bool naive_fees_give_back(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *next);
/* Change the terms for an end that a closure or a higher tier has set. */
void naive_fees_shorten(
	struct naive *naive, struct naive_entry *entry, time_ms end);
/* True if the present operation is another operator's booking, and so disputes
 * the fees of what it displaces. */
bool naive_is_outranked(
	const struct naive *naive, const struct naive_entry *entry);
/* Free the delays of a reservation that leaves its rate for another one, if it
 * has to. */
void naive_fees_leave_rate(struct naive *naive, struct naive_entry entry);
/* Bill the overstay that the port has measured. */
void naive_fees_overstay(
	struct naive *naive, const struct naive_entry *stay, bool is_disputed);
/* Bill a reservation that ends. */
void naive_fees_end(struct naive *naive, struct naive_entry *entry);
/* The port has measured the aircraft of a stay at `time`. */
void naive_fees_measure(
	struct naive *naive, struct naive_entry *stay, time_ms time);
/* Change the terms for an earlier start. `stay`: that of a take-off, or NULL.
 */
void naive_fees_advance(struct naive *naive, struct naive_entry *entry,
	struct naive_entry *stay, const struct naive_window *to);
/* Credit the time that a moved take-off has paid for to its turnaround. */
void naive_fees_delay(struct naive *naive, const struct naive_entry *left,
	const struct naive_window *to);
/* Return until when a landing that goes around now has no overstay. */
time_ms naive_fees_covered(const struct naive *naive,
	const struct naive_entry *entry, bool is_paid);

#endif
