/* perch/tx.h -- build a transaction, which a wallet signs.
 *
 * A transaction is a plain value of fixed size. Start it, add 1 to 64
 * operations, and pass it to perch_submit, which signs it once as a whole:
 *
 *	struct perch_tx tx;
 *	struct perch_reserve landing = {
 *		.port = "haneda", .pad = "a",
 *		.start = perch_now() + 600000, .end = perch_now() + 900000,
 *	};
 *	perch_tx_start(&tx, PERCH_ALL);
 *	if (perch_tx_reserve(&tx, &landing) != PERCH_OK)
 *		...
 *
 * perch_tx_start draws a random id. A transaction is identified by this id and
 * the wallet's key: if it is sent twice, it takes effect once, and any node can
 * be asked for its outcome.
 */
#ifndef PERCH_TX_H
#define PERCH_TX_H

#include <perch/records.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Whether a transaction is atomic. */
enum perch_mode {
	PERCH_ALL,  /* all operations take effect, or none */
	PERCH_EACH, /* each operation alone: a refusal affects no other */
};

/* A transaction's default validity in ms, and an operation's largest size. */
enum { PERCH_VALID_MS = 60000, PERCH_OP_BYTES_MAX = 1280 };

/* For a request to take off, set `valid_until` to perch_now() plus this time: a
 * request that arrives late must not start an aircraft. */
enum { PERCH_REQUEST_VALID_MS = 10000 };

/* As a highest price: any price, in any currency. 0 permits only what is free.
 */
#define PERCH_PRICE_ANY UINT64_C(1000000000000)

/* An unsigned transaction. Begin it with perch_tx_start. */
struct perch_tx {
	struct perch_id id;   /* with the signer, identifies the transaction */
	int64_t valid_until;  /* at most 5 min ahead; 0: 60 s after signing */
	enum perch_mode mode; /* whether the operations are atomic */
	unsigned pairs;       /* number of calls of perch_tx_pair */
	size_t op_count;      /* length of `ops` */
	struct {
		uint8_t kind;  /* the operation's number, PERCH_OP_NAME */
		uint16_t size; /* length of `body` */
		uint8_t body[PERCH_OP_BYTES_MAX]; /* the encoded operation */
	} ops[PERCH_OPS_MAX];                     /* the operations, in order */
};

/* Three functions that add an operation are here, the others in perch/ops.h.
 * They return PERCH_ERR_FULL after 64 operations, PERCH_ERR_LENGTH for a
 * missing or too long name, PERCH_ERR_ENCODING for a name outside [a-zA-Z0-9_-]
 * or a number out of range, and PERCH_ERR_TIME for a time
 * outside 1970 to 2100. On an error the transaction is unchanged. They convert
 * an aircraft's id as perch_aircraft_id does. */

/* Start an empty transaction with a random id. */
void perch_tx_start(struct perch_tx *tx, enum perch_mode mode);

/* The purpose of a reservation: unspecified, a take-off, or a landing. */
enum perch_movement { PERCH_ANY, PERCH_DEPARTURE, PERCH_ARRIVAL };
/* A node is removed, only replicates the ledger, or counts for a quorum. */
enum perch_node_role { PERCH_NODE_NONE, PERCH_NODE_LEARNER, PERCH_NODE_VOTER };
/* If a pad was not measured, report it as unknown, never as empty. */
enum perch_pad_state {
	PERCH_PAD_UNKNOWN,  /* no valid measurement */
	PERCH_PAD_EMPTY,    /* measured as empty */
	PERCH_PAD_OCCUPIED, /* measured as occupied */
};
/* The role of a key. Each key has exactly one role. */
enum perch_role {
	PERCH_ROLE_NONE,       /* not enrolled */
	PERCH_ROLE_OPERATOR,   /* reserves pads, and requests clearances */
	PERCH_ROLE_CONTROLLER, /* clears and reports movements at its port */
	PERCH_ROLE_AUTHORITY,  /* enrols parties, and changes the network */
	PERCH_ROLE_OBSERVER,   /* only reads */
	PERCH_ROLE_NODE,       /* orders, executes and signs blocks */
};

/* Reserve a take-off and its landing together: both are granted or neither, and
 * they stay linked. The function sets `movement` and `pair`. */
struct perch_reserve;
enum perch_err perch_tx_pair(struct perch_tx *tx,
	const struct perch_reserve *departure,
	const struct perch_reserve *arrival);
/* Register a port, whose pads are then open. Register its controller first. */
enum perch_err perch_tx_register_port(
	struct perch_tx *tx, const struct perch_port *port);
/* Change a port. A time below 0 stays as it is. `pads`: only new pads, and pads
 * that change their group. Refused if reservations would conflict. */
enum perch_err perch_tx_set_port(
	struct perch_tx *tx, const struct perch_port *port);

/* Like perch_tx_stop_pad, for a press of a stop button. The stop belongs to no
 * key, so only a manager's override ends it. Needs protocol version 4. */
enum perch_err perch_tx_stop_by_button(struct perch_tx *tx, const char *port,
	const char *pad, const char *reason);

/* Return a random id, for programs that set perch_tx.id themselves. */
struct perch_id perch_id_random(void);
/* Return this machine's time in ms UTC, for example to compute a start. */
int64_t perch_now(void);

#ifdef __cplusplus
}
#endif

#endif
