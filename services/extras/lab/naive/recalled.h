/* lab/naive/recalled.h -- the naive contract (naive.h): the bill that a
 * recalled landing leaves on its pad, from protocol version 4 on.
 */
#ifndef PERCH_LAB_NAIVE_RECALLED_H
#define PERCH_LAB_NAIVE_RECALLED_H

#include "naive.h"

/* This landing is about to be recalled. */
void naive_recalled_open(struct naive *naive, const struct naive_entry *entry);
/* True if the landing's own bill is on its pad, with an unknown object. */
bool naive_recalled_is_doubt(
	const struct naive *naive, const struct naive_entry *entry);
/* This window is billed as its terms now say. */
void naive_recalled_paid(struct naive *naive, const struct naive_entry *entry);
void naive_recalled_measure(
	struct naive *naive, size_t port, size_t pad, time_ms time);
void naive_recalled_settle(struct naive *naive, size_t port, size_t pad);

#endif
