/* lab/faults/lie.h -- voters that lie in the packets that they send.
 *
 * Their replicas are honest, so that the true values are always at hand. The
 * lies are made when a packet leaves. The checkers ignore what these voters
 * report about themselves.
 */
#ifndef PERCH_LAB_FAULTS_LIE_H
#define PERCH_LAB_FAULTS_LIE_H

#include "lab/cluster/net.h"

enum { LIE_OLD_MAX = 32, LIE_FORGED_MAX = 64 };

/* The lies that a person can choose for a node (lie_chosen.c). */
enum lie_way {
	LIE_NO,
	LIE_SILENT, /* sends nothing */
	LIE_TWO,    /* gives half of the others a second block, or signature */
	LIE_STATE,  /* names a false state in its blocks and signatures */
	LIE_CENSOR, /* drops the requests of the first operator */
};

/* A block of a Byzantine node, and the one that it sends instead. */
struct forgery {
	enum lie_way way;
	struct hash original;
	const struct sim_block *block;
};

struct lies {
	uint32_t count; /* number of Byzantine nodes */
	uint32_t mask;  /* bit i: node i lies */
	/* The Byzantine nodes want to lead: they start elections early, and
	 * seldom lie in other ways than by an invalid signature under their own
	 * blocks. */
	bool are_eager;
	unsigned permille; /* share of changed packets, permille */
	size_t old_count;
	struct packet old[LIE_OLD_MAX]; /* packets that may be sent again */
	enum lie_way ways[SIM_NODES_MAX];
	size_t forged_count;
	struct forgery forged[LIE_FORGED_MAX]; /* the newest ones, as a ring */
	struct second_chain *second; /* builds second blocks; may be NULL */
};

struct sim_node;
struct sim_world;

/* Choose the Byzantine nodes among the voters, and how often they lie. */
void lie_begin(struct sim_world *world, size_t voters);
/* Change a packet of a Byzantine node. Return false if it must not be sent. */
bool lie_change_packet(struct sim_world *world, struct packet *packet);
/* Answer a signature that a Byzantine node received: sign the same statement
 * for the sender, even if the Byzantine node signed another one for other
 * nodes. */
void lie_countersign(struct sim_world *world, const struct packet *received);

#endif
