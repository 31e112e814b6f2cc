/* lab/cluster/client.h -- simulated wallets, which send requests to any node.
 *
 * If no answer comes, a client asks another node with the same transaction id.
 * Granted reservations go into a common list, so that all clients can try to
 * change them.
 */
#ifndef PERCH_LAB_CLUSTER_CLIENT_H
#define PERCH_LAB_CLUSTER_CLIENT_H

#include "block_store.h"
#include "net.h"

enum {
	CLIENT_REQUESTS = 100, /* maximum of open requests of all clients */
	CLIENT_GRANTS = 32,    /* size of the common list of reservations */
};

/* A node's answer to a client. */
enum answer_status {
	ANSWER_REFUSED,
	ANSWER_RECEIVED,
	ANSWER_FINAL,
	ANSWER_READ
};

/* A transaction that a client signed. */
struct sim_tx {
	uint32_t index; /* index in txs, and part of the id */
	uint32_t owner; /* signing operator's index; OPERATORS: another key */
	struct tx_view view;
	struct sim_tx *twin; /* other transaction with the same id, or NULL */
	struct sim_tx *next; /* next in its list of `struct clients` */
	/* Highest final height that any node had reported to a client when this
	 * transaction was sent. */
	uint64_t floor;
	const struct sim_block *final; /* final block with this transaction */
	uint16_t final_index;
	/* A node answered "received" and the client stopped asking, so the
	 * transaction must become final without a retry. */
	bool promised;
	uint32_t promised_by;
};

struct sim_request {
	bool busy;
	bool read;
	bool awaits_final; /* the client retries until the transaction is final
			    */
	uint64_t number;
	struct sim_tx *tx;
	unsigned attempt;
};

/* A granted reservation that clients try to amend or cancel. */
struct sim_grant {
	struct id id;
	uint32_t owner;
	uint64_t version;
	uint32_t port;
};

struct clients {
	struct sim_tx *node_txs; /* newest transaction that a node signed */
	struct sim_tx *controller_txs; /* newest one with a controller's id */
	uint64_t last_number;          /* number of the newest request */
	uint32_t slots;                /* number of request slots in this run */
	struct sim_request requests[CLIENT_REQUESTS];
	size_t grant_count;
	struct sim_grant grants[CLIENT_GRANTS];
	size_t tx_count, tx_room;
	struct sim_tx **txs; /* all transactions, by index */
	unsigned eagerness;  /* chance to start a new request, permille */
};

struct sim_node;
struct sim_plan;
struct sim_world;

void client_clear(struct clients *clients);
/* Plan random requests. */
void client_begin(struct sim_world *world);
void client_free(struct clients *clients);
/* Retry the request of a slot or, if the slot is free, start a new one. */
void client_on_plan(struct sim_world *world, const struct sim_plan *plan);
void client_packet(struct sim_world *world, const struct packet *packet);

/* True if the transaction was signed before a `set_time` took the ledger's time
 * back: it is valid too far ahead now, and no block can have it. */
bool client_is_far_ahead(
	const struct sim_world *world, const struct sim_tx *tx);
bool client_is_waiting(const struct sim_world *world);
/* True if a request slot is free, and clients still begin requests. */
bool client_may_submit(const struct sim_world *world);
/* True if a client sends this transaction, or waits for its answer. */
bool client_is_sending(const struct sim_world *world, const struct sim_tx *tx);

/* Send a transaction to a random node, once. The answer comes to this slot. */
void client_ask(struct sim_world *world, uint32_t slot, struct sim_tx *tx);
/* Send a transaction to a node, and retry until it is final. Do nothing if all
 * request slots are in use. */
void client_submit(struct sim_world *world, struct sim_tx *tx);

#endif
