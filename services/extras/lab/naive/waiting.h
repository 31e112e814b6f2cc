/* lab/naive/waiting.h -- the naive contract (naive.h): the waiting lists, and
 * which of them are to be served.
 */
#ifndef PERCH_LAB_NAIVE_WAITING_H
#define PERCH_LAB_NAIVE_WAITING_H

#include "naive.h"

/* Record that a pad has become free, for reservations that wait for its
 * group. */
void naive_pad_freed(struct naive *naive, size_t port, size_t pad);
/* Do so for all pads of a port whose policy has changed. */
void naive_port_freed(struct naive *naive, size_t port);
/* True if 8 reservations wait for the pad group that `new` asks for. */
bool naive_list_is_full(
	const struct naive *naive, const struct naive_entry *new);
/* Return the one of them that would give its place to `new`, or NULL. */
struct naive_entry *naive_surplus(
	struct naive *naive, const struct naive_entry *new);
/* Note the lists of the party that a granted operation may have helped. */
void naive_op_done(
	struct naive *naive, const struct op *op, const struct key *signer);
bool naive_goes_before(
	const struct naive_entry *a, const struct naive_entry *b);
bool naive_waits_at(
	const struct naive_entry *at, const struct naive_pads *pads);

#endif
