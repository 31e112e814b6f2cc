/* calls/booking.c -- the calls of perch/booking.h for single operations. */
#include "calls/booking.h"

#include <stdlib.h>
#include <string.h>

#include "client/call.h"
#include "client/convert.h"

bool booking_of(struct perch_reservation *out, const struct perch_key *signer,
	unsigned kind, struct view body, const struct perch_outcome *outcome)
{
	struct op_reserve op = {0};

	if ((kind != PERCH_OP_RESERVE && kind != PERCH_OP_RESERVATION) ||
		outcome->code != 0 || !outcome->has_slot)
		return false;
	if (kind == PERCH_OP_RESERVE && op_reserve_decode(&op, body) != ERR_OK)
		return false;

	*out = (struct perch_reservation){
		.id = outcome->reservation,
		.start = outcome->start,
		.end = outcome->end,
		.operator_key = *signer,
		.state = outcome->state,
		.version = outcome->version,
		.movement = (unsigned)op.movement,
		.until = outcome->until,
		.tier = (unsigned)op.tier,
	};
	memcpy(out->port, outcome->port, sizeof(out->port));
	memcpy(out->pad, outcome->pad, sizeof(out->pad));
	convert_text(out->aircraft, sizeof(out->aircraft), op.aircraft);
	if (outcome->has_price) {
		struct perch_rate *rate = &out->terms[0].rate[0];

		out->terms_count = out->terms[0].rate_count = 1;
		rate->price = outcome->price;
		memcpy(rate->currency, outcome->currency,
			sizeof(rate->currency));
	}
	return true;
}

static bool read_bookings(struct perch_call *call, const struct perch_tx *tx,
	const struct perch_tx_status *status, struct perch_reservation *out)
{
	for (size_t i = 0; i < tx->op_count; i++) {
		if (!booking_of(&out[i], &status->wallet, tx->ops[i].kind,
			    view_of(tx->ops[i].body, tx->ops[i].size),
			    &status->ops[i]))
			return call_fail(call, PERCH_UNPROVED, "encoding",
				"the receipt grants a reservation without its "
				"details");
		out[i].height = status->height;
	}
	return true;
}

/* Send a transaction of bookings. `err`: the result of writing them. */
static bool book(struct perch_call *call, struct perch_tx *tx,
	enum perch_err err, struct perch_reservation *out)
{
	if (err != PERCH_OK)
		return call_fail_with(call, err);

	struct perch_receipt *receipt = receipt_new();
	bool is_booked = perch_transact(call, tx, receipt) &&
			 read_bookings(call, tx, &receipt->status, out);
	free(receipt);
	return is_booked;
}

bool perch_book(struct perch_call *call, const struct perch_reserve *slot,
	struct perch_reservation *out)
{
	struct perch_tx tx;

	perch_tx_start(&tx, PERCH_ALL);
	return book(call, &tx, perch_tx_reserve(&tx, slot), out);
}

bool perch_book_flight(struct perch_call *call,
	const struct perch_reserve *departure,
	const struct perch_reserve *arrival, struct perch_reservation out[2])
{
	struct perch_tx tx;

	perch_tx_start(&tx, PERCH_ALL);
	if (!book(call, &tx, perch_tx_pair(&tx, departure, arrival), out))
		return false;

	for (size_t i = 0; i < 2; i++) {
		out[i].has_pair = true;
		out[i].pair = out[1 - i].id;
	}
	return true;
}

bool perch_cancel(struct perch_call *call, const struct perch_id *reservation)
{
	struct perch_tx tx;

	perch_tx_start(&tx, PERCH_ALL);
	enum perch_err err = perch_tx_cancel(&tx, reservation);
	return err == PERCH_OK ? perch_transact(call, &tx, NULL)
			       : call_fail_with(call, err);
}

static bool close_once(struct perch_call *call,
	const struct perch_close_pad *op, struct perch_receipt *out)
{
	struct perch_tx tx;

	perch_tx_start(&tx, PERCH_ALL);
	enum perch_err err = perch_tx_close_pad(&tx, op);
	if (err == PERCH_OK)
		return perch_transact(call, &tx, out);
	(void)call_fail_with(call, err);
	return false;
}

bool perch_close_pad_fully(struct perch_call *call,
	const struct perch_close_pad *closure, unsigned *number)
{
	struct perch_receipt *receipt = receipt_new();
	const struct perch_outcome *done = &receipt->status.ops[0];
	struct perch_close_pad op = *closure;
	bool is_closed;

	while ((is_closed = close_once(call, &op, receipt))) {
		/* A landing in the air stays, however often it is asked to go.
		 */
		bool is_stuck =
			op.number != 0 && done->ended + done->diverted == 0;

		*number = op.number = done->closure.number;
		if (done->left == 0 || is_stuck)
			break;
	}
	free(receipt);
	return is_closed;
}
