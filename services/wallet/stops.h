/* wallet/stops.h -- find an aircraft's stops before and after a flight.
 *
 * A stop is the time on the ground between a landing and the next take-off. The
 * answers are the evaluator's word: they choose what to sign, and prove
 * nothing.
 */
#ifndef PERCH_WALLET_STOPS_H
#define PERCH_WALLET_STOPS_H

#include "pilot/history.h"
#include "wallet.h"

/* The length of a stop whose next leg is not booked yet. */
enum { STOP_ASSUMED_MS = 60 * 60 * 1000 };

struct stop {
	bool exists;
	/* The landing before the flight, or the take-off after it. It belongs
	 * to this wallet. */
	struct perch_reservation other;
	int64_t buffers_ms, slot_ms; /* settings of its port */
};

struct stops {
	struct stop before, after;
	bool is_busy; /* the aircraft has another leg during this flight */
};

/* Return true if an evaluator answers within seconds, after waiting until it
 * has the final blocks. Call this before the functions below. */
bool stops_can_ask(struct wallet *wallet);
/* Read a reservation, and print nothing. False: it is unknown. */
bool stops_reservation(struct wallet *wallet, const struct perch_id *id,
	struct perch_reservation *out);
/* Find the stops around a flight in [from, until). `own`: one of its halves,
 * or NULL if it is not booked yet. False: the evaluator has not answered. */
bool stops_find(struct wallet *wallet, struct stops *out, const char *aircraft,
	int64_t from, int64_t until, const struct perch_id *own);

/* Return the length in ms that the operator has chosen for a landing, without
 * the time that was added for `take_off`. `stop` has the port's settings. If
 * the history does not tell, this is the whole length. */
int64_t stops_own_length(struct wallet *wallet, const struct stop *stop,
	const struct perch_reservation *landing,
	const struct perch_id *take_off);

enum pad_use { PAD_USE_NONE, PAD_USE_LIKELY, PAD_USE_PRESENT };

/* Return whether another aircraft stands on a pad that is free at this time. */
enum pad_use stops_pad_use(const struct perch_timetable *timetable,
	const char *pad, const char *aircraft, int64_t time);
/* Find a pad that is free in [from, until), and has no other aircraft
 * on it now. Prefer one on which none has just landed by then. False: there is
 * none, or no answer. */
bool stops_free_pad(struct wallet *wallet, char out[PERCH_NAME_MAX + 1],
	const struct perch_reserve *wanted, int64_t from, int64_t until);

/* Return the first start of a take-off. An aircraft on its pad leaves after the
 * port's buffers, which begin when the window of its landing ends. That window
 * can end at `soonest`. */
int64_t stops_first_start(const struct stop *last, int64_t soonest);

#endif
