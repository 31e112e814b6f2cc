/* sim/lie.h -- voters that lie in the packets that they send.
 *
 * Their replicas are honest, so that the true values are always at hand. The
 * lies are made when a packet leaves. The checkers ignore what these voters
 * report about themselves.
 */
#ifndef PERCH_SIM_LIE_H
#define PERCH_SIM_LIE_H

#include "net.h"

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

/* End all lies, and free their memory. */
void lie_clear(struct lies *lies);
/* Choose the Byzantine nodes among the voters, and how often they lie. */
void lie_begin(struct sim_world *world, size_t voters);
bool is_byzantine(const struct sim_world *world, uint32_t node);
/* Change a packet of a Byzantine node. Return false if it must not be sent. */
bool lie_change_packet(struct sim_world *world, struct packet *packet);
/* Answer a signature that a Byzantine node received: sign the same statement
 * for the sender, even if the Byzantine node signed another one for other
 * nodes. */
void lie_countersign(struct sim_world *world, const struct packet *received);
/* Return a block with this header and body, signed by the Byzantine node. With
 * `must_mine`, search a new nonce first. The store does not list the block. */
const struct sim_block *lie_seal(struct sim_world *world,
	const struct keypair *byzantine, const struct header *header,
	struct block *body, bool must_mine);
/* Replace the signed statement in a packet by this one, signed by its sender.
 */
void lie_sign(struct sim_world *world, struct packet *packet,
	const struct vote_statement *statement);

/* ---- lie_chosen.c ---- */

/* Let a node lie in this way from now on. The checkers never trust it again. */
void lie_choose(struct sim_world *world, uint32_t node, enum lie_way way);
/* Like lie_change_packet, in the chosen way. */
bool lie_send(struct sim_world *world, struct packet *packet);
/* Change a packet that arrives at a node. Return false if it is dropped. */
bool lie_receive(struct sim_world *world, struct packet *packet);
/* Return the block that a Byzantine node sends in place of this one, which may
 * be the same. */
const struct sim_block *lie_chosen_block(struct sim_world *world,
	uint32_t byzantine, const struct sim_block *block);
bool lie_has_forged(const struct lies *lies, const struct hash *hash);

#endif
