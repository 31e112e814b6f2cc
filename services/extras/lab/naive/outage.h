/* lab/naive/outage.h -- the naive contract (naive.h): when time alone changes a
 * reservation, and outages, in which the ledger made no block.
 */
#ifndef PERCH_LAB_NAIVE_OUTAGE_H
#define PERCH_LAB_NAIVE_OUTAGE_H

#include "naive.h"

/* True if a pad of the flight was stopped or unusable shortly before its
 * deadline. */
bool naive_was_hindered(
	const struct naive *naive, const struct naive_entry *entry);
/* The same for another deadline than its own. */
bool naive_was_hindered_at(const struct naive *naive,
	const struct naive_entry *entry, time_ms end);
/* Return the time at which a reservation ends or changes without a
 * transaction. */
time_ms naive_deadline(
	const struct naive *naive, const struct naive_entry *entry);

/* Return the state in which a reservation ends at its deadline. */
enum reservation_state naive_last_state(
	const struct naive *naive, const struct naive_entry *entry);

/* Notice an outage, before a block with this time begins. */
void naive_outage(struct naive *naive, time_ms now);
/* Return when the next block is due. */
time_ms naive_block_due(const struct naive *naive);
/* True if time changes `a` before `b`. Those that an outage has put off keep
 * their order. */
bool naive_is_sooner(const struct naive *naive, const struct naive_entry *a,
	const struct naive_entry *b);

#endif
