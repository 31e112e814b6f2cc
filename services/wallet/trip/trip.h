/* wallet/trip/trip.h -- `fly --mavlink`: keep the ledger in step with a
 * mission.
 *
 * A trip is one run of a mission, and has one or more flights. Each flight is
 * looked up on the ledger before it is followed, also one that was just booked.
 * So a restart, or a booking from the desk, needs no other code.
 */
#ifndef PERCH_WALLET_TRIP_TRIP_H
#define PERCH_WALLET_TRIP_TRIP_H

#include "pilot/goal.h"
#include "wallet/flight.h"
#include "wallet/fly/autopilot.h"

enum {
	TRIP_GOES_ON = -1, /* no exit code yet */
	TRIP_TEXT_SIZE = 512,
	TRIP_REPEAT_MS = 20000, /* a radio link loses texts */
	TRIP_GAP_MS = 3600000,  /* a longer gap separates two trips */
	TRIP_SOON_MS = 2000,    /* time for a transaction to get into a block */
	TRIP_ASK_AHEAD_MS = 20000, /* from a request to the end of a stop */
	TRIP_OWN_MAX = 32,
	TRIP_EXPENSES_MAX = 2 * QUOTES_MAX,
};

/* A flight on the ledger. A half in a field is all zero. */
struct booked_flight {
	struct perch_reservation halves[2];
};

/* The state of the current flight. It is zeroed for the next one. */
struct trip_stage {
	bool is_followed; /* `flight` has the reservations of booked[0] */
	bool is_unwanted; /* the mission has changed, and needs others */
	bool was_in_air, was_off;
	bool was_breaking_off; /* its mission, when last seen in the air */
	bool is_resting;       /* a planned stop needs no clearance yet */
	bool has_declared;     /* an emergency, in this flight */
	bool is_down;  /* last seen disarmed on the ground, after its flight */
	bool is_stale; /* the evaluator is silent, or behind the nodes */
	unsigned generation; /* the mission for which `booked` was read */
	struct perch_clearance proofs[2];
	time_ms waits_since[2]; /* when each clearance was first needed */
	struct goal goal;
	struct hop planned;    /* the mission's hop, as last seen in the air */
	time_ms differs_since; /* from the mission; 0: it does not */
	time_ms change_at;     /* no booking or change is tried before then */
	const struct site *occupied_pad; /* see trip_watch_pad */
	time_ms watch_at;                /* its next query */
};

/* The mission's price so far. All zero when it begins. */
struct trip_budget {
	uint64_t settled; /* ended reservations, and moved windows */
	size_t count;
	struct expense {
		struct perch_id id;
		uint64_t price;  /* as it was last read */
		uint64_t before; /* signed by the desk or an earlier mission */
	} open[TRIP_EXPENSES_MAX];
	/* The last move without an answer. It counts once the landing has left
	 * this window. */
	struct unanswered_move {
		struct perch_id landing;
		time_ms start;
		uint64_t forfeit;
	} unanswered;
};

struct trip {
	struct wallet *wallet;
	struct autopilot *autopilot;
	struct sites sites;
	struct aircraft_status aircraft;
	struct trip_route route; /* the rest of the mission */

	struct flight flight;
	struct trip_stage stage;
	struct booked_flight booked[MISSION_LEGS_MAX]; /* from `flight` on */
	size_t booked_count;
	struct perch_id own[TRIP_OWN_MAX]; /* transactions, newest first */
	bool is_last_own_void;             /* the next one replaces own[0] */
	bool has_new_booking;        /* the evaluator has not shown it yet */
	struct perch_id new_booking; /* its last reservation */
	struct quotes limits; /* for a booking while nobody can be asked */
	struct trip_budget budget;
	bool is_delayed; /* the take-off is booked later than it was wanted */
	time_ms wanted_at;
	bool is_version_1;
	time_ms pending_until; /* a booking without an answer is valid up to
				  then */
	time_ms current_at;    /* the evaluator was last level with the nodes */
	time_ms compare_at;    /* the next check of that */
	time_ms compare_ms;    /* duration of the last check that has passed */
	uint64_t used_height;  /* block of the last clearance of earlier flights
				*/

	size_t next_leg;          /* after a stop on a pad, or 0 */
	unsigned stop_generation; /* the mission at that stop */
	struct position origin;   /* place of the first take-off */
	time_ms received_at, in_air_at;
	struct perch_reservation stay; /* the last landing, if it is on a pad */
	time_ms unanswered_end; /* its end before an unanswered extension */
	time_ms latency_ms;     /* duration of the last transaction */
	time_ms move_extra_ms;  /* more time, after a move that has failed */

	char status[TRIP_TEXT_SIZE];  /* the last text of trip_status */
	time_ms repeat_at, remind_at; /* next status, and next question */
};

/* Run the command on an open wallet. Return the exit code. */
int trip_run(struct wallet *wallet);

/* ---- sites.c ---- */

/* Read --mavlink-pads, and add the ledger's ports. Exit if the list is wrong.
 * Return an exit code. The caller frees out->all. */
int sites_load(struct wallet *wallet, struct sites *out);

/* ---- texts.c: for the ground station, the terminal and --json ---- */

/* Show an event. `code` is a word for scripts; `format` is marked with N_. */
__attribute__((format(printf, 3, 4))) void trip_report(
	struct trip *trip, const char *code, const char *format, ...);
/* Show a state if it is new. The ground station also gets repetitions. */
__attribute__((format(printf, 3, 4))) void trip_status(
	struct trip *trip, const char *code, const char *format, ...);
/* Return the end of the flight's clearance for a movement on `site`, or 0. */
time_ms trip_cleared_until(
	const struct trip *trip, enum leg_end end, const struct site *site);
/* Show whether a movement on this pad is cleared, or why not. */
void trip_show_clearance(
	struct trip *trip, enum leg_end end, const struct site *site);
/* Show why the wallet's key cannot be used for the flight. */
void trip_show_device(struct trip *trip);
void trip_show_mismatch(struct trip *trip, enum leg_end end,
	const struct site *site, const struct perch_reservation *booked);
/* Show why the mission cannot be booked. Return false if it can. */
bool trip_show_fault(struct trip *trip);
/* Show the booked flights, and warn of stops that are too short. */
void trip_show_plan(struct trip *trip);
void trip_show_stay(struct trip *trip);
void trip_print_notes(struct trip *trip);

/* ---- own.c: the reservations that this command has booked ---- */

void trip_load_own(struct trip *trip);
/* Write the file. Return 0, or an errno. */
int trip_save_own(const struct trip *trip);
/* Record a transaction that is about to be sent. Most get only a quote or
 * another refusal, so the next one replaces it, unless trip_keep_own is called.
 */
void trip_add_own(struct trip *trip, const struct perch_id *tx);
void trip_keep_own(struct trip *trip);
bool trip_is_own(const struct trip *trip, const struct perch_id *reservation);

/* ---- budget.c: amounts are in the units of --max-price ---- */

/* Return the price of a reservation's present window. */
uint64_t trip_price_of(const struct perch_reservation *r);
/* Count a reservation's price towards the mission, from now on. */
void trip_count(struct trip *trip, const struct perch_reservation *r);
/* The same for all of `booked`. */
void trip_count_booked(struct trip *trip);
/* Count the amount that stays due for a landing's window after a move or an
 * emergency. `code` is that transaction's exit code. */
void trip_count_forfeit(struct trip *trip,
	const struct perch_reservation *landing, int code, uint64_t forfeit);
/* Ask the evaluator for the mission's price. False: it has not answered. */
bool trip_spent(struct trip *trip, uint64_t *out);
/* The same for the rest of --max-price, which is 0 without that option. */
bool trip_price_left(struct trip *trip, uint64_t *out);
/* True if --max-price permits this much more, or is not given. While the
 * evaluator is silent or behind, the mission's price is unknown. */
bool trip_can_afford(struct trip *trip, uint64_t price);
/* Return the most that `leave_early` adds to a flight's price. That operation
 * signs no limit, and the ledger has no quote for it. PERCH_PRICE_ANY: the
 * price has another currency than the limit. */
uint64_t trip_early_price(const struct trip *trip,
	const struct booked_flight *flight, time_ms ahead);

/* ---- book.c ---- */

/* Find the flights of the route on the ledger, and follow the first. On the
 * ground, book the missing ones. Return TRIP_GOES_ON, or a refusal's exit code.
 */
int trip_book(struct trip *trip);
/* Read the later flights again, in the air. */
void trip_find_later(struct trip *trip);
/* Book a landing for an aircraft in the air that has none. */
void trip_book_landing(struct trip *trip);
/* Extend `stay` once, shortly before its end. */
void trip_extend_stay(struct trip *trip);
/* Return the number of booked flights that agree with the route. */
size_t trip_matches(const struct trip *trip);
/* Add a `cancel` for each live flight from booked[first] on. Those of the desk
 * stay unless they begin before `needed_until`. If one after booked[0] does,
 * all that follow it are cancelled, too. */
void trip_write_cancels(struct trip *trip, struct perch_tx *tx, size_t first,
	time_ms needed_until);
/* Cancel these flights. Return true if none is left. */
bool trip_give_back(struct trip *trip, size_t first, time_ms needed_until);
/* Cancel all flights that this command has booked, except the followed one. */
bool trip_give_rest_back(struct trip *trip);
/* Stop following the flight. */
void trip_forget(struct trip *trip);
/* The same after a stop, from which the mission goes on. */
void trip_advance(struct trip *trip);
/* True, at most every 3 s, if a change may be tried. */
bool trip_may_change(struct trip *trip);
/* Send a transaction. Return an exit code. */
int trip_send(struct trip *trip, struct perch_tx *tx);
/* The same, unless a dry run refuses it. */
int trip_send_checked(struct trip *trip, struct perch_tx *tx);
/* True if trip_send_checked gets the transaction granted. */
bool trip_try(struct trip *trip, struct perch_tx *tx);

/* ---- air.c ---- */

/* Do what the landing of a flight under way needs now. */
void trip_serve_landing(struct trip *trip);
/* While the aircraft is near a pad without a clearance, set `occupied_pad` if
 * the ledger has another aircraft there. Without an answer, the last one stays.
 */
void trip_watch_pad(struct trip *trip);

#endif
