/* contract/prices/due.h -- the lines of statements, and quotes.
 *
 * run/docs/reference/prices.md has the rules. The ledger
 * computes each amount. A reader takes the lines of a block from `struct
 * moves`, and only lists them.
 */
#ifndef PERCH_CONTRACT_PRICES_DUE_H
#define PERCH_CONTRACT_PRICES_DUE_H

#include "contract/refusal.h"
#include "contract/state.h"

/* As a highest price: any price, in any currency. */
#define PRICE_ANY UINT64_C(1000000000000)

enum {
	OVERSTAY_MS_MAX = 4 * 60 * 60 * 1000, /* is paid for at most */
	/* The time between two measurements counts as measured up to this
	 * length. */
	MEASURED_GAP_MS = 60 * 1000,
};

/* The first three are the values of record_terms.kind. */
enum due_kind {
	DUE_BOOKED,    /* the window of `reserve`, `reservation` or `amend` */
	DUE_GO_AROUND, /* a window after a go-around, diversion or emergency */
	DUE_ALTERNATE, /* the same at the port of the alternate */
	DUE_EXTENSION, /* all time that was added to one of these */
	DUE_OVERSTAY,
	DUE_RECALLED, /* the time on the pad after a recall (recalled.h) */
};

enum due_reason {
	DUE_OPEN, /* the amount is that of a no-show; a later line settles it */
	DUE_USED,
	DUE_NO_SHOW,
	DUE_GIVEN_BACK, /* too late: the blocked time is paid */
	/* Only a port says that the aircraft has moved. The amount is that of a
	 * cancellation at the time of its report, and can be 0. */
	DUE_PORT_ALONE,
	/* The port has not answered a request that came late in the window. The
	 * time before the request is paid. */
	DUE_ASKED_LATE,
	/* With the following reasons, the line is free. */
	DUE_IN_TIME,    /* given back with the port's notice, or never held */
	DUE_TAKEN_AWAY, /* by a port, the authority or, before version 3, a tier
			 */
	DUE_NOT_CLEARED, /* a clearance came late, or was withdrawn */
	DUE_EXPIRED,     /* an outage, an unusable pad, or a missing report */
	/* With the following reasons, the line is disputed. Its `from` is the
	 * time of the event, and its `until` that of the settlement. */
	DUE_UNANSWERED,  /* the port has not answered a request */
	DUE_WITHDRAWN,   /* the port has withdrawn a clearance */
	DUE_NO_TAKE_OFF, /* one of these two, at this landing's take-off */
	DUE_UNCONFIRMED, /* only a port reports the movement */
	/* An outage, an unusable pad, a missing report, a closure at the
	 * flight's other port, or another operator's higher tier. */
	DUE_INTERRUPTED,
};

static inline bool due_is_disputed(enum due_reason reason)
{
	return reason >= DUE_UNANSWERED;
}

static inline bool due_is_free(enum due_reason reason)
{
	return reason >= DUE_IN_TIME && !due_is_disputed(reason);
}

/* A delay is billed at once, but is free if others end its flight later. The
 * state keeps no settled lines, so a later line says so. */
enum due_waiver {
	DUE_FINAL,
	DUE_WAIVABLE, /* a delay has left this window */
	/* The reservation's waivable lines with the same `agreed` and a lower
	 * `window` become DUE_TAKEN_AWAY. */
	DUE_WAIVING,
	DUE_DISPUTING, /* the same lines become DUE_INTERRUPTED */
};

/* One line of a statement. A line replaces an earlier one with the same
 * `reservation`, `height`, `window` and `kind`. Only an open line is replaced,
 * and each open line is. Texts end with a NUL. */
struct due {
	struct id reservation;
	uint64_t height; /* the block that made the reservation */
	uint64_t window; /* number of windows that it had left before */
	enum due_kind kind;
	enum due_reason reason;
	enum due_waiver waiver;
	time_ms agreed; /* block time at which the rate was agreed */

	time_ms start, end;  /* the whole window, as it was reserved */
	time_ms from, until; /* the time that this line has blocked the pad */
	uint64_t amount;
	uint64_t limit; /* the most that the operator has signed for it */

	uint32_t party;          /* the operator's number */
	struct key operator_key; /* its key at this moment */
	char port[33], pad[33], aircraft[33], currency[9];
	uint8_t state; /* the reservation's, after this change */
	uint8_t cause; /* causing operation; 0: time */
	uint16_t tx_index;
};

/*
 * Compute what an operation of this operator would cost at the time `now`,
 * which is not before the state's: `reserve`, `reservation`, `amend`, `extend`
 * or `go_around`. The operation's highest prices and version are ignored, and
 * so are the rules and other reservations. A quote of 0 needs no signature.
 * Texts borrow from the state. Refusals: MALFORMED, UNKNOWN_PAD,
 * UNKNOWN_RESERVATION, BAD_WINDOW; PORT_RULE: a price has no value.
 */
struct detail_quote;
enum refusal state_quote(const struct state *state, const struct key *wallet,
	const struct op *op, time_ms now, struct detail_quote *out);

#endif
