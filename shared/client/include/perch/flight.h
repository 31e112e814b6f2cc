/* perch/flight.h -- complete calls for the steps of a flight (perch/call.h).
 *
 *	struct perch_request request = {.seen = &landing};
 *	struct perch_waiting *waiting;
 *	struct perch_news news = {0};
 *
 *	if (perch_waiting_open(&call, &request, NULL, &waiting)) {
 *		while (perch_waiting_next(&call, waiting, &news) &&
 *			news.kind != PERCH_NEWS_CLEARED)
 *			puts(news.status.text);
 *		perch_waiting_close(&waiting);
 *	}
 *
 * A call takes the reservation as its caller has seen it, and undoes no
 * decision that the caller has not seen. A reservation that has only its id
 * stands for the present state, so only a person may repeat such a call.
 *
 * Errors are those of perch/booking.h, and call->file is not used. The time
 * limit applies to each transaction and query of a call. A result may be
 * written to the argument `seen`. It has the place, the state and the version
 * of the receipt; perch_read_reservation returns the other fields.
 */
#ifndef PERCH_FLIGHT_H
#define PERCH_FLIGHT_H

#include <perch/call.h>

#ifdef __cplusplus
extern "C" {
#endif

/* ---- clearances ---- */

/* A request for a clearance to take off or land. */
struct perch_request {
	const struct perch_reservation *seen; /* the take-off or the landing */
	enum perch_movement movement; /* needed if the slot permits either */
	/* An aircraft that has landed on the pad leaves before its window. */
	bool leaves_early;
	const char *aircraft; /* needed if the reservation has none, or NULL */
	/* It expires unless a block has it in this time. Raise this only for a
	 * landing. 0: 10 s for a take-off, and a minute for a landing. */
	int64_t valid_ms;
};

/* Ask the port once. Refused with "moved" if the reservation is on another pad
 * now, and with "landed" if it has landed. Refused with "version" if a take-off
 * was aborted, stopped or changed, or if a landing has a go-around or a report
 * that `seen` lacks. After an unknown outcome, the aircraft may start. */
bool perch_ask_clearance(struct perch_call *call,
	const struct perch_request *request, struct perch_reservation *out);

/* Stop a take-off, before or after its clearance, and keep its slot. Give
 * either half of the flight. Stay clear of the aircraft unless `may_start` is
 * false. It is true after an error, and until the port has measured that a
 * cleared aircraft stays. */
bool perch_abort(
	struct perch_call *call, const struct perch_id *id, bool *may_start);

/* Whether the last request for a clearance waits for its answer. */
enum perch_request_state {
	PERCH_REQUEST_NONE,   /* no clearance was requested */
	PERCH_REQUEST_OPEN,   /* it waits for the port */
	PERCH_REQUEST_CLOSED, /* it was answered, or has ended */
};

/* Return the word of such a state, such as "open". */
const char *perch_request_state_name(enum perch_request_state state);

/* What became of a request. This explains a wait, and permits no movement. */
struct perch_request_status {
	enum perch_request_state state; /* of the last request */
	/* Open: "waiting", "stopped", "locked", or a refusal of the port's
	 * `clear`. Closed: "cleared", "stopped", "aborted", "reassigned",
	 * "moved", "movement", "contingent" or "ended". Otherwise "none". */
	char code[PERCH_NAME_MAX + 1];
	char text[PERCH_ERROR_TEXT_SIZE]; /* explains `code`, in English */
	/* With "stopped", the pad's present stops. With "locked", the name and
	 * the lock of the pad that holds the group. Other fields are 0. */
	struct perch_pad pad;
};

/* An open request and its refusal are proved. The rest comes from an evaluator
 * without a proof. */
bool perch_read_request(struct perch_call *call, const struct perch_id *id,
	struct perch_request_status *out);

/* ---- an aircraft in the air ---- */

/* A pad to land on. */
struct perch_place {
	const char *port, *pad; /* their names */
	int64_t start, end;     /* the window; only perch_break_off uses it */
};

/* The most that a move may add to the bill. */
struct perch_price_limit {
	uint64_t price;   /* for the new window */
	uint64_t hourly;  /* for an hour of overstay at another port */
	char currency[9]; /* of both amounts, as the port spells it */
};

/* Go around: end a landing's clearance, its request and its emergency. The
 * landing keeps its slot unless `to` is free; NULL: in any case. A price above
 * `limit` (NULL: 0) causes no refusal, but counts as an emergency. Refused with
 * "version" if the landing has moved, has landed, or has a new emergency. */
bool perch_break_off(struct perch_call *call,
	const struct perch_reservation *seen, const struct perch_place *to,
	const struct perch_price_limit *limit, struct perch_reservation *out);

/* Move a landing to the first free window of `to`. With NULL, take another pad
 * of its port that is free now, or else its alternate, or else the earliest
 * window at its port. Refused as perch_break_off is, and with "no_place" if no
 * place is usable and within `limit` (NULL: 0). This needs an evaluator. */
bool perch_divert(struct perch_call *call, const struct perch_reservation *seen,
	const struct perch_place *to, const struct perch_price_limit *limit,
	struct perch_reservation *out);

/* Declare an emergency at `to`; NULL: at the reserved pad. `out` gets the
 * landing, with a window of 15 minutes and a request that goes first. With
 * `insists`, the port also clears `to` if that is closed already. If no port
 * has reported the take-off of a flight that is due, give its landing.
 *
 * PERCH_NOT_AS_DECLARED: the emergency stands and `out` has it, but it has got
 * another pad (the code "other_pad"), or a new closure holds ("pad_closed"). */
bool perch_mayday(struct perch_call *call, const struct perch_reservation *seen,
	const struct perch_place *to, bool insists,
	struct perch_reservation *out);

/* Say that the aircraft is still in the air, although a sensor has reported its
 * landing. Call this only if its telemetry or its pilot says so. Refused with
 * "state" if the port has identified the aircraft. */
bool perch_recall_landing(struct perch_call *call, const struct perch_id *id,
	struct perch_reservation *out);

/* Give up the landing of an aircraft that is on the ground elsewhere. Refused
 * with "version" if the landing has moved, has gone around, was recalled, or
 * has a new emergency. */
bool perch_end_flight(
	struct perch_call *call, const struct perch_reservation *seen);

/* ---- waiting for a clearance ---- */

/* How long to wait, and whether a landing may move meanwhile. */
struct perch_patience {
	bool has_timeout;   /* false: wait without a limit */
	int64_t timeout_ms; /* then fail; the request may still be open */
	/* Divert as perch_divert does: at most six times, and never in an
	 * emergency. False: the landing waits for its own pad. */
	bool may_divert;
	int64_t divert_after_ms; /* time without a clearance, at each pad */
	struct perch_price_limit limit; /* for all diversions together */
};

/* The kinds of news of a wait. */
enum perch_news_kind {
	PERCH_NEWS_STATUS,   /* `status` is a new reason for the wait */
	PERCH_NEWS_DIVERTED, /* fly to `reservation`, and then call again */
	PERCH_NEWS_CLEARED,  /* a proof shows the clearance of `reservation` */
};

/* One piece of news. */
struct perch_news {
	enum perch_news_kind kind;            /* what has happened */
	struct perch_reservation reservation; /* as it was last seen */
	/* The last status. During an outage, its code is "no_answer". */
	struct perch_request_status status;
};

struct perch_waiting; /* a wait for one clearance */

/* Begin a wait. This requests nothing yet, and ignores request->valid_ms.
 * `patience` NULL: no limit, and no diversion. */
bool perch_waiting_open(struct perch_call *call,
	const struct perch_request *request,
	const struct perch_patience *patience, struct perch_waiting **out);
/* Send and renew the request until there is news. The wait lasts through a stop
 * and an outage, but it makes progress only during this call, so call it again
 * soon. This needs an evaluator.
 *
 * An error ends the wait. A decision of somebody else is refused with
 * "aborted", "reassigned", "moved", "withdrawn", "landed" or "ended", and for a
 * take-off "emergency". After other errors the request may be open: see
 * perch_abort. */
bool perch_waiting_next(struct perch_call *call, struct perch_waiting *waiting,
	struct perch_news *out);
/* Free a wait, and set *waiting to NULL. This does not withdraw its request. */
void perch_waiting_close(struct perch_waiting **waiting);

#ifdef __cplusplus
}
#endif

#endif
