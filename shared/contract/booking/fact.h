/* contract/booking/fact.h -- facts reported by a controller: departed, landed,
 * vacated.
 *
 * A fact is never refused for its content. A movement without a valid clearance
 * is an incursion: it is counted, and the pad is blocked until it is measured
 * empty. The time of the movement counts, not that of the report, which may be
 * late after an outage.
 *
 * A movement belongs to the flight whose lock its report names (state/lock.h).
 * The ledger guesses no other flight for it.
 *
 * A report can be wrong: one controller must not take a landing place at
 * another port from an aircraft in the air. If a landing is reported elsewhere,
 * the landing place is marked as disputed, and people decide.
 */
#ifndef PERCH_CONTRACT_BOOKING_FACT_H
#define PERCH_CONTRACT_BOOKING_FACT_H

#include "contract/state/layout.h"

struct fact {
	struct window where; /* only `port` and `pad` are set */
	struct id id;        /* the reservation that the fact names */
	/* Index of the reservation that the fact names, if it is live and for
	 * this pad and aircraft, and its time has come; otherwise TABLE_NONE.
	 */
	uint32_t index;
	struct view aircraft;
	/* A copy of the lock that the fact names; its number is 0 if the pad
	 * has no such lock. */
	struct pad_lock lock;
	bool cleared; /* a valid clearance permits this movement */
	/* A clearance permitted it at its time, and has lapsed since. */
	bool was_cleared;
	/* The report is younger than the shortest flight, so the aircraft is
	 * where it says. */
	bool is_fresh;
	bool incursion;
};

/* Find the pad of a fact (such as `landed`), and check that the port's
 * controller signed. Refusals: UNKNOWN_PAD, NOT_CONTROLLER. */
enum refusal fact_find_pad(const struct op_context *context, struct view port,
	struct view pad, struct fact *out);
/* Find the reservation that a fact (such as `landed`) names, and check its
 * clearance for a movement at `time`. MALFORMED: `reservation` is neither empty
 * nor an id. */
enum refusal fact_find_reservation(const struct op_context *context,
	struct view reservation, struct view aircraft, uint64_t movement,
	uint64_t time, struct fact *out);
/* Count a report of the pad, after fact_find_lock. SEQUENCE: it is not the next
 * one. A person's report of the lock's movement takes the next number, so the
 * controller's own report of that movement cannot count again. */
enum refusal fact_count(
	struct state *state, const struct fact *fact, uint64_t sequence);
/* Find the lock that a report names, if that is for this aircraft and movement,
 * and the lock's reservation. An empty `aircraft` stands for the lock's. */
void fact_find_lock(const struct op_context *context, uint64_t number,
	struct view aircraft, uint64_t movement, uint64_t time,
	struct fact *out);
/* Find the reservations that show whose aircraft has moved: its next one if
 * that is at this port, and its stay on this pad. Each may be TABLE_NONE. A
 * port cannot tell an owner from a hirer, so both count. */
enum { FACT_OWNERS = 2 };
void fact_find_owners(const struct state *state, const struct fact *fact,
	uint32_t out[FACT_OWNERS]);
/* Mark the aircraft's landing places as disputed (it is on the ground), or not
 * any more (it has departed). Put one of those into the receipt. */
void fact_dispute(
	struct op_context *context, const struct fact *fact, bool landed);
/* Record an incursion and block the pad, unless the movement had a clearance.
 * `is_matched`: the named reservation records this movement. */
void fact_check_incursion(
	struct op_context *context, struct fact *fact, bool is_matched);
/* Write the details for the receipt. `state` is the reservation's new state, or
 * NONE if the fact changed no reservation. */
void fact_write_details(struct op_context *context, const struct fact *fact,
	enum reservation_state state);

#endif
