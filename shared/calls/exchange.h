/* calls/exchange.h -- the steps of a flight, for a program that sends their
 * transactions itself.
 *
 * A step can take several transactions. The calls of perch/flight.h send each
 * until its outcome is proved. The wallet sends them in its own way, because
 * its user may wait for less than a final block. All decisions are the same.
 *
 * No step needs an evaluator: the ledger shows a reservation when it refuses an
 * operation. Call these functions outside a scope.
 */
#ifndef PERCH_CALLS_EXCHANGE_H
#define PERCH_CALLS_EXCHANGE_H

#include <perch/flight.h>

#include "calls/sighting.h"
#include "client/call.h"

enum {
	EXCHANGE_SENDS_MAX = 6,  /* transactions of one step */
	EXCHANGE_READ_MS = 2000, /* a silent evaluator delays a step so long */
};

/* Set `call`, and zero the rest or set `send` and `context`. */
struct exchange {
	struct perch_call *call;
	/* Send a transaction, and return its proved or unproved receipt if that
	 * grants it. Otherwise set the error as perch_transact does, and return
	 * NULL. `needs_receipt`: the step cannot go on without one. NULL: use
	 * perch_transact. */
	const struct perch_tx_status *(*send)(
		struct exchange *self, struct perch_tx *tx, bool needs_receipt);
	void *context;
	bool skips_evaluator; /* it has been silent, so exchange_read fails */

	unsigned sent; /* number of transactions before the present one */
	/* The transaction whose outcome is the step's result, from 1 on. 0: the
	 * step has failed for a cause of its own. */
	unsigned decisive;
	/* The last operation of the last granted transaction. */
	struct perch_outcome granted;
	bool is_final;
	time_ms ledger_time; /* before the last read; 0: unknown */
};

/* ---- the steps ---- */

/* Learn what a request needs and `seen` lacks: the place, the version and the
 * movement. PERCH_INVALID with the code "movement": the slot permits either. */
bool exchange_prepare_request(struct exchange *self, struct sighting *seen,
	const struct perch_request *request);
/* Send that request, and update `seen`. request->seen is not used. This recalls
 * a landing that `seen` shows as unidentified. */
bool exchange_request(struct exchange *self, struct sighting *seen,
	const struct perch_request *request);
bool exchange_abort(
	struct exchange *self, const struct perch_id *id, bool *may_start);

/* As perch_break_off, but a place without a port is the alternate. These two
 * read nothing first: call exchange_look. `began`: the time of the decision. */
bool exchange_go_around(struct exchange *self, struct sighting *seen,
	const struct perch_place *to, const struct perch_price_limit *limit,
	time_ms began);
bool exchange_end_flight(
	struct exchange *self, struct sighting *seen, time_ms began);
/* As perch_mayday. `landing` is the argument and the result. */
bool exchange_emergency(struct exchange *self,
	struct perch_reservation *landing, const struct perch_place *to,
	bool insists);

/* ---- their parts (exchange.c) ---- */

/* Read the reservation if nothing is known about it, and an evaluator answers
 * in time. False: the call was interrupted. */
bool exchange_look(struct exchange *self, struct sighting *seen);
/* Read and prove a reservation with reservation_ask_quickly. False: it is
 * unknown. */
bool exchange_read(struct exchange *self, const struct perch_id *id,
	time_ms limit_ms, struct perch_reservation *out);
/* Allocate an empty transaction, which is too large for a small stack. */
struct perch_tx *exchange_new_tx(void);
/* Send and free it. `err`: the result of writing it. True: it is granted. */
bool exchange_send(struct exchange *self, struct perch_tx **tx,
	enum perch_err err, bool needs_receipt);
/* Return the refusal of the first operation if the last transaction has got
 * this one, or else NULL. It is valid until the next error. */
const struct perch_outcome *exchange_refusal(
	const struct exchange *self, unsigned code);
/* Learn a reservation's place, state and version from a refusal. */
bool exchange_probe(struct exchange *self, struct perch_reservation *shown);

#endif
