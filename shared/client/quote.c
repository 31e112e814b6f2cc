/* client/quote.c -- make a quote the highest price of an operation. */
#include <perch/policy.h>
#include <string.h>

#include "client/write.h"

#define SET_WINDOW(op, quote)                                                  \
	((op).price_max = (quote)->price, (op).hourly_max = (quote)->hourly,   \
		(op).currency = view_text((quote)->currency))
#define SET_ALTERNATE(op, quote)                                               \
	((op).alternate_price_max = (quote)->alternate_price,                  \
		(op).alternate_hourly_max = (quote)->alternate_hourly,         \
		(op).alternate_currency =                                      \
			view_text((quote)->alternate_currency))

/* Encode an operation again, with a quote's amounts. Return its size, or 0 if
 * it has no price. */
static size_t write_agreed(uint8_t out[PERCH_OP_BYTES_MAX], uint8_t kind,
	struct view body, const struct perch_outcome *quote)
{
	struct op_reserve reserve;
	struct op_amend amend;
	struct op_reservation any;
	struct op_go_around around;
	struct op_extend extend;

	if (kind == OP_RESERVE && op_reserve_decode(&reserve, body) == ERR_OK) {
		SET_WINDOW(reserve, quote);
		SET_ALTERNATE(reserve, quote);
		reserve.notice_max = (uint64_t)quote->notice;
		return op_reserve_encode(out, PERCH_OP_BYTES_MAX, &reserve);
	}
	if (kind == OP_AMEND && op_amend_decode(&amend, body) == ERR_OK) {
		SET_WINDOW(amend, quote);
		SET_ALTERNATE(amend, quote);
		amend.notice_max = (uint64_t)quote->notice;
		return op_amend_encode(out, PERCH_OP_BYTES_MAX, &amend);
	}

	if (kind == OP_RESERVATION &&
		op_reservation_decode(&any, body) == ERR_OK) {
		SET_WINDOW(any, quote);
		any.notice_max = (uint64_t)quote->notice;
		return op_reservation_encode(out, PERCH_OP_BYTES_MAX, &any);
	}
	if (kind == OP_GO_AROUND &&
		op_go_around_decode(&around, body) == ERR_OK) {
		SET_WINDOW(around, quote);
		return op_go_around_encode(out, PERCH_OP_BYTES_MAX, &around);
	}

	if (kind != OP_EXTEND || op_extend_decode(&extend, body) != ERR_OK)
		return 0;
	extend.price_max = quote->price;
	extend.currency = view_text(quote->currency);
	return op_extend_encode(out, PERCH_OP_BYTES_MAX, &extend);
}

enum perch_err perch_tx_agree(
	struct perch_tx *tx, size_t index, const struct perch_outcome *quote)
{
	uint8_t body[PERCH_OP_BYTES_MAX];

	if (index >= tx->op_count || !quote->has_quote)
		return PERCH_ERR_NOT_FOUND;
	size_t size = write_agreed(body, tx->ops[index].kind,
		view_of(tx->ops[index].body, tx->ops[index].size), quote);
	if (size == 0)
		return PERCH_ERR_TYPE;

	memcpy(tx->ops[index].body, body, size);
	tx->ops[index].size = (uint16_t)size;

	/* A program that repeats its steps after a crash gets the same id. */
	struct hash next = hash_bytes(view_of(&tx->id, sizeof(tx->id)));
	memcpy(&tx->id, &next, sizeof(tx->id));
	tx->valid_until = 0;
	return PERCH_OK;
}
