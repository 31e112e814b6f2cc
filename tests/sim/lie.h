/* sim/lie.h -- voters that lie in the packets that they send.
 *
 * Their replicas are honest, so that the true values are always at hand. The
 * lies are made when a packet leaves. The checkers ignore what these voters
 * report about themselves.
 */
#ifndef PERCH_SIM_LIE_H
#define PERCH_SIM_LIE_H

#include "net.h"

enum { LIE_OLD_MAX = 32 };

struct lies {
	uint32_t count; /* number of liars */
	uint32_t mask;  /* bit i: node i lies */
	/* The liars want to lead: they start elections early, and seldom lie
	 * in other ways than by a false signature under their own blocks. */
	bool are_eager;
	unsigned permille; /* share of changed packets, permille */
	size_t old_count;
	struct packet old[LIE_OLD_MAX]; /* packets that may be sent again */
};

struct sim_node;
struct sim_world;

/* Choose the liars among the voters, and how often they lie. */
void lie_begin(struct sim_world *world, size_t voters);
bool is_liar(const struct sim_world *world, uint32_t node);
/* Change a packet of a liar. Return false if it must not be sent. */
bool lie_change_packet(struct sim_world *world, struct packet *packet);
/* Answer a signature that a liar received: sign the same statement for the
 * sender, even if the liar signed another one for other nodes. */
void lie_countersign(struct sim_world *world, const struct packet *received);

#endif
