/* port/core/transaction.h -- the transactions that the core sends. */
#ifndef PERCH_PORT_CORE_TRANSACTION_H
#define PERCH_PORT_CORE_TRANSACTION_H

#include <perch/client.h>

#include "port/pad.h"
#include "weather.h"

/* Operations that the core sends to the ledger. */
enum core_tx_kind {
	CORE_TX_NONE,
	CORE_TX_CLEAR,
	CORE_TX_REVOKE,
	CORE_TX_STOP, /* only for a stop button */
	CORE_TX_DEPARTED,
	CORE_TX_STAYED,
	CORE_TX_LANDED,
	CORE_TX_VACATED,
	CORE_TX_WEATHER,
	CORE_TX_UNUSABLE,
	CORE_TX_USABLE,
	CORE_TX_PARKED,
	CORE_TX_UNUSED,
	CORE_TX_END_EMERGENCY,
	CORE_TX_PLACED,
	CORE_TX_DOUBT,
	CORE_TX_END_DOUBTS,
};

/* A transaction about one event. Its id means nothing. */
struct core_tx {
	enum core_tx_kind kind;
	struct perch_id id;
	int64_t valid_until;
	size_t pad; /* index into port.pads */
	bool has_reservation;
	struct perch_id reservation;
	char aircraft[DRIVER_NAME_SIZE];
	enum perch_movement movement;
	uint64_t nonce;          /* the number of a request, or of a press */
	int64_t until;           /* end of the clearance */
	unsigned lock, sequence; /* as in op_landed */
	bool is_identified;
	bool by_person; /* as in op_vacated */
	/* The pad as measured. `refusal` is the reason of a report or a stop.
	 */
	struct pad_state state;
	int64_t time;                /* when a reported event was measured */
	int64_t occupied;            /* as in op_vacated */
	struct core_weather weather; /* alone, or before a `clear` */
};

/* The latest transaction about a reservation or a pad, and its retries. */
struct pending_submit {
	struct core_tx tx;
	bool is_sent;      /* and neither answered nor expired */
	uint64_t height;   /* the block of its certified receipt, or 0 */
	unsigned refusals; /* consecutive ones, also of renewed requests */
	int64_t retry_at;  /* earliest time to send the same one again */
};

#endif
