/* lab/naive/bill.h -- the naive contract (naive.h): what is due for a window
 * that is left.
 */
#ifndef PERCH_LAB_NAIVE_BILL_H
#define PERCH_LAB_NAIVE_BILL_H

#include "naive.h"

/* Bill a window that is left for `next`, or for none. False: it is free. */
bool naive_bill_window(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *next);
/* Bill a reservation that ends. */
void naive_bill_end(struct naive *naive, struct naive_entry *entry);
/* True for a stay whose overstay only measurements can change. */
bool naive_is_measured(
	const struct naive *naive, const struct naive_entry *entry);
void naive_note_request(struct naive *naive, struct naive_entry *entry);
/* The open request waives no fee, unless the port has failed already. */
void naive_note_void(const struct naive *naive, struct naive_entry *entry);
/* The port has kept the flight from its window. */
void naive_note_hindrance(struct naive *naive, struct naive_entry *entry);
void naive_note_claim(const struct naive *naive, struct naive_entry *entry);
/* The reservation's aircraft was not on its pad after `time`. */
void naive_note_gone(
	const struct naive *naive, struct naive_entry *entry, time_ms time);
/* An aircraft is at this place at `time`, so it has left any other pad. It has
 * left this one at `time_here`, unless that is 0. */
void naive_note_seen(struct naive *naive, struct view aircraft, size_t port,
	size_t pad, time_ms time_here, time_ms time);
bool naive_terms_differ(struct naive *naive, const struct naive_entry *entry,
	const struct record_reservation *record);
/* Compare the sum of the lines that the present block has settled. */
bool naive_dues_differ(
	struct naive *naive, const struct transitions *transitions);

#endif
