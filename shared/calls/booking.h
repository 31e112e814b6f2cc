/* calls/booking.h -- the receipt of a transaction, and the reservations that it
 * has made. */
#ifndef PERCH_CALLS_BOOKING_H
#define PERCH_CALLS_BOOKING_H

#include <perch/booking.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/view.h"

/* Allocate a receipt, which is too large for a small stack. */
static inline struct perch_receipt *receipt_new(void)
{
	struct perch_receipt *receipt = malloc(sizeof(*receipt));

	CHECK(receipt != NULL);
	return receipt;
}

/* Write the reservation that an operation of this signer has made, with the
 * fields that its receipt has. False: it has made none. */
bool booking_of(struct perch_reservation *out, const struct perch_key *signer,
	unsigned kind, struct view body, const struct perch_outcome *outcome);

#endif
