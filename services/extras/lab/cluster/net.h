/* lab/cluster/net.h -- packets between nodes and clients, and the faults of
 * links.
 *
 * Links are worse than the sockets of a real node: any link may lose, double,
 * delay and reorder packets. But the sender of a packet is always authentic, as
 * with CURVE.
 */
#ifndef PERCH_LAB_CLUSTER_NET_H
#define PERCH_LAB_CLUSTER_NET_H

#include "block_store.h"
#include "consensus/engine.h"

enum { SIM_NODES_MAX = 16, SIM_CLIENT = 1000 /* first address of a client */ };

enum packet_kind {
	PACKET_RELAY,           /* an engine's message, with blocks */
	PACKET_FORWARD,         /* a transaction for the leader's mempool */
	PACKET_PRECOMMIT,       /* a signature for a block's certificate */
	PACKET_PREVOTE,         /* pow: signature of the first voting round */
	PACKET_PRECOMMIT_QUERY, /* asks for the signatures at a height */
	PACKET_ASK_STATE,       /* asks for the snapshot at a height */
	PACKET_STATE,           /* the snapshot at a height */
	PACKET_SUBMIT,          /* a client's transaction */
	PACKET_READ,            /* a client's read */
	PACKET_ANSWER,          /* a node's answer to a client */
};

struct sim_tx;
struct sim_world;

struct packet {
	enum packet_kind kind;
	uint32_t from, to;
	uint64_t number; /* number of a client's request, or a height */
	uint8_t status;
	uint32_t lost_disks; /* an answer: as in struct sim_node */
	enum err err;
	struct sim_tx *tx;
	struct view receipt; /* receipt of a final transaction */
	const struct sim_snapshot *state;
	bool headers;  /* blocks are sent without their bodies */
	bool is_copy;  /* the network has doubled a packet */
	bool is_false; /* a lie that a person has chosen (lie_chosen.c) */
	size_t block_count;
	const struct sim_block *blocks[ENGINE_ATTACH_MAX];
	size_t message_size;
	uint8_t message[ENGINE_MESSAGE_MAX];
	struct packet *next; /* next free packet */
};

struct link {
	bool cut;
	int64_t latency_us, jitter_us;
	int64_t clogged_us; /* nothing arrives before this time */
	/* Chances, in permille, that a packet is lost, is doubled, or arrives
	 * late. */
	unsigned loss, twice, late;
};

struct sim_net {
	struct link links[SIM_NODES_MAX][SIM_NODES_MAX]; /* indices: from, to */
	struct link client; /* all links to and from clients */
	struct packet *free;
};

void net_clear(struct sim_net *net);
void net_free(struct sim_net *net);

/* Return an empty packet. Pass it to net_send or packet_drop. */
struct packet *packet_new(
	struct sim_net *net, enum packet_kind kind, uint32_t from, uint32_t to);
void packet_drop(struct sim_net *net, struct packet *packet);
/* Send a packet, which the network then owns. */
void net_send(struct sim_world *world, struct packet *packet);
/* Draw how long a message takes on this link, in microseconds. */
int64_t net_latency(struct sim_world *world, const struct link *link);
/* True if a packet that has arrived may be delivered: its link is not cut. */
bool net_passes(const struct sim_world *world, const struct packet *packet);

#endif
