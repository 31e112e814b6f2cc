/* fly/pilot/internal.h -- the parts of the pilot.
 *
 * Each step updates what the pilot knows, and then decides from that alone.
 * Requests and emergencies leave at once. All other transactions are changes:
 * one at a time, each directly after a survey of the aircraft's reservations.
 * The next survey shows what is left to do. So a restart, a lost answer or a
 * booking from the desk needs no code of its own.
 */
#ifndef PERCH_FLY_PILOT_INTERNAL_H
#define PERCH_FLY_PILOT_INTERNAL_H

#include "calls.h"
#include "pilot_state.h"
#include "po/po.h"

enum {
	PILOT_AGAIN_MS = 3000,    /* between two requests, or two changes */
	PILOT_REFUSED_MS = 10000, /* pause after a refused booking */
	PILOT_REPEAT_MS = 20000,  /* a radio link loses texts */
	PILOT_GAP_MS = 3600000,   /* a longer gap separates two missions */
	PILOT_SOON_MS = 2000, /* time for a transaction to get into a block */
	PILOT_ASK_AHEAD_MS = 20000, /* from a request to the end of a stop */
	PILOT_NOISE_MS =
		3000, /* a shorter state of the aircraft means nothing */
	/* A port needs up to 110 s to report that an aircraft has stayed. */
	PILOT_UNREPORTED_MS = 120000,
};

/* ---- facts.c ---- */

/* NULL: no survey has found it. */
struct pilot_entry *pilot_entry(struct pilot *pilot, const struct perch_id *id);
bool pilot_is_own(struct pilot *pilot, const struct perch_id *id);
/* Return when a mission that is booked now is meant to leave. */
time_ms pilot_departure(const struct pilot *pilot);
bool pilot_is_breaking_off(const struct pilot *pilot);
/* True if the reservation has ended in blocks that the evaluator lacks. */
bool leg_is_unknown(const struct pilot_leg *leg);
bool leg_is_over(const struct pilot_leg *leg);

/* ---- company.c ---- */

void pilot_on_party(struct pilot *pilot, const struct pilot_answer *answer);
bool pilot_has_key(const struct pilot *pilot, const struct perch_key *key);
/* Show once if an answer says that the network refuses the key. The flight goes
 * on: a colleague can land it. */
void pilot_check_key(struct pilot *pilot, const struct pilot_answer *answer);
/* Decide whether the key can serve a flight whose last window ends then. This
 * asks the evaluator, so call it only before a take-off. */
enum pilot_outcome pilot_check_device(struct pilot *pilot, time_ms end);

/* ---- leg.c: the followed flight ---- */

void pilot_poll_legs(struct pilot *pilot);
/* Take an answer if it is about a leg. True if it was, and has no news. */
bool pilot_on_legs(struct pilot *pilot, const struct pilot_answer *answer);
/* True if the evaluator is silent, or behind the nodes. */
bool pilot_is_stale(const struct pilot *pilot);
/* True if the legs show the pilot's last change, or will not soon. */
bool pilot_has_caught_up(const struct pilot *pilot);
/* True if the landing's window is used up, and only telemetry or a person may
 * ask for another one. */
bool pilot_is_missing(const struct pilot *pilot);
/* Request a clearance, unless a request is open or was just sent, or a person
 * has said stop. Renew an open request where that helps. */
void pilot_request(struct pilot *pilot, enum leg_end end);
/* Submit the go-around in `change_tx`, and record it as the pilot's own. Its
 * handler must call pilot_end_move. */
struct pilot_action *pilot_send_move(struct pilot *pilot, const char *port,
	const char *pad, pilot_handler *on_answer);
void pilot_end_move(struct pilot *pilot, const struct pilot_answer *answer);
/* Record the outcome of the emergency that was sent. */
void pilot_end_declaring(struct pilot *pilot, enum pilot_outcome outcome);
/* Return the end of the clearance for a movement on `site`, or 0. */
time_ms pilot_cleared_until(
	const struct pilot *pilot, enum leg_end end, const struct site *site);
/* True if the aircraft has taken off, or must be taken to have: its take-off
 * was cleared, and its port has reported nothing for too long. */
bool pilot_has_left(const struct pilot *pilot);
/* True if an abort has kept the aircraft on its pad. */
bool pilot_has_stayed(const struct pilot *pilot);
time_ms pilot_touchdown_at(const struct pilot *pilot); /* if cleared now */
/* True if the aircraft's status can be older than the leg's last change. */
bool pilot_awaits_telemetry(const struct pilot *pilot, enum leg_end end);
bool pilot_is_above_pad(const struct pilot *pilot); /* the booked one */
/* True if the aircraft comes down on its booked pad. Late telemetry shows that
 * after the touchdown, too. */
bool pilot_is_descending(const struct pilot *pilot);
/* True if the port has reported an unidentified landing, and telemetry from
 * after that report shows the aircraft in the air. */
bool pilot_must_recall(const struct pilot *pilot);

/* ---- survey.c: all reservations of the aircraft ---- */

void pilot_start_survey(struct pilot *pilot);
void pilot_poll_survey(struct pilot *pilot);
void pilot_on_survey(struct pilot *pilot, const struct pilot_answer *answer);
/* Count a new booking. No survey is complete that lacks it. */
void pilot_expect(struct pilot *pilot, const struct perch_id *id);

/* ---- change.c ---- */

/* True if a change may begin, because a survey has just ended, with or without
 * success. Otherwise start one if it is due. */
bool pilot_may_change(struct pilot *pilot);
/* True if a transaction's receipt shows a newer version of its reservation. */
bool pilot_is_refused_for_version(const struct pilot_answer *answer);
/* Submit `change_tx`, unless a dry run refuses it. `on_end` may be NULL. */
void pilot_try(struct pilot *pilot, pilot_handler *on_end);
/* True if the aircraft no longer does what the change was meant for. */
bool pilot_is_outdated(const struct pilot *pilot);
void pilot_on_change(struct pilot *pilot, const struct pilot_answer *answer);

/* ---- traffic.c: other aircraft ---- */

/* True if not even an emergency may land on the pad. */
bool traffic_bars_landing(const struct pilot_traffic *traffic);
/* Keep `flight.traffic` current for this pad, or for none. Without an answer,
 * the last one stays. */
void pilot_watch(struct pilot *pilot, const struct site *site);
void pilot_on_traffic(struct pilot *pilot, const struct pilot_answer *answer);
/* A pad can be free in the timetable, and yet have an aircraft on it. */
bool traffic_is_pad_ready(const struct perch_timetable *timetable,
	const struct site *site, time_ms now);

/* ---- divert.c: an aircraft that cannot land ---- */

/* Call this in each step of a flight in the air. `wants_to_land`: the aircraft
 * is at its booked pad. */
void pilot_serve_wait(struct pilot *pilot, bool wants_to_land);
/* Send a go-around again that a restore of the ledger has lost. */
void pilot_repeat_go_around(struct pilot *pilot);
void pilot_on_places(struct pilot *pilot, const struct pilot_answer *answer);

/* ---- budget.c: amounts are in the units of max_price ---- */

/* Keep the rate of the followed landing, which may end while it is needed. */
void budget_note_landing(struct pilot *pilot);
/* Return what that rate permits for a window of this length, or zeros. */
struct pilot_signed budget_of_landing(
	const struct pilot *pilot, time_ms length);

/* Return the price of a reservation's present window. */
uint64_t budget_price_of(const struct perch_reservation *r);
void budget_reset(struct pilot *pilot);
/* Count a reservation towards the mission, from now on; or all of `booked`. */
void budget_count(struct pilot *pilot, const struct perch_id *id);
void budget_count_booked(struct pilot *pilot);
/* Count the amount that stays due for a landing's window after a move. */
void budget_count_forfeit(struct pilot *pilot,
	const struct perch_reservation *landing, enum pilot_outcome outcome,
	uint64_t forfeit);
/* Count an unanswered move if this reservation shows it. */
void budget_settle(struct pilot *pilot, const struct perch_reservation *r);
uint64_t budget_spent_on(const struct pilot_entry *entry);
uint64_t budget_spent(const struct pilot *pilot);
/* Without a limit or a complete survey, nothing is left. */
uint64_t budget_left(const struct pilot *pilot);
bool budget_permits(const struct pilot *pilot, uint64_t price);
/* Limit the price of a diversion to what the flight has left. */
struct place_wishes;
void budget_limit_places(const struct pilot *pilot, struct place_wishes *out);
/* Return the most that `leave_early` adds to a flight's price. That operation
 * signs no limit, and the ledger has no quote for it. PERCH_PRICE_ANY: the
 * price has another currency than the limit. */
uint64_t budget_early_price(const struct pilot *pilot,
	const struct booked_flight *flight, time_ms ahead);

/* ---- flights.c: the mission's flights on the ledger ---- */

void pilot_follow_first(struct pilot *pilot);
/* End the mission, and pause or end the pilot. */
struct pilot_ending *pilot_end(
	struct pilot *pilot, enum pilot_outcome outcome, const char *word);
/* Stop following the flight. */
void pilot_forget(struct pilot *pilot);
/* The same after a stop, from which the mission goes on. */
void pilot_advance(struct pilot *pilot);
/* Begin `change_tx` with a `cancel` for each live flight from booked[first] on.
 * Those of the desk stay unless they begin before `needed_until`. If one after
 * booked[0] does, all that follow it are cancelled, too. */
void pilot_write_cancels(
	struct pilot *pilot, size_t first, time_ms needed_until);
/* Add the same for flights that do not fit the mission, as after an unseen
 * stop. */
void pilot_add_other_cancels(struct pilot *pilot, time_ms needed_until);
/* Record the result of a transaction that cancels `count` flights. */
void pilot_note_cancels(
	struct pilot *pilot, const struct pilot_answer *answer, size_t count);
/* Return true if none of these flights is left. Otherwise cancel them. */
bool pilot_give_back(struct pilot *pilot, size_t first, time_ms needed_until);
/* The same for all own flights that are no longer needed. */
bool pilot_give_rest_back(struct pilot *pilot, bool goes_on);
bool pilot_end_left_over(struct pilot *pilot);

/* ---- book.c ---- */

/* Book the hops after the last of `booked`. */
void pilot_book_rest(struct pilot *pilot);
/* Book a landing at the goal of an aircraft in the air. The same transaction
 * cancels the flights that it replaces, so a refusal leaves them booked. */
void pilot_book_landing(struct pilot *pilot);

/* ---- find.c ---- */

/* Find the flights of the route, and follow the first. On the ground, book the
 * missing ones. */
void pilot_find(struct pilot *pilot);
/* Find the later flights again, in the air. */
void pilot_find_later(struct pilot *pilot);
bool pilot_fits_mission(const struct pilot *pilot);

/* ---- the phases: take_off.c, air.c, arrival.c, pause.c, timed.c ---- */

void pilot_serve_take_off(struct pilot *pilot);
void pilot_serve_landing(struct pilot *pilot);
void pilot_serve_unheard(struct pilot *pilot);
/* Declare an emergency for a pad (NULL: the booked one), unless one was just
 * sent. */
void pilot_declare(struct pilot *pilot, const struct site *site);
void pilot_on_emergency(struct pilot *pilot, const struct pilot_answer *answer);
/* These two return true if the landing of a flight from a field must move: to
 * begin in `in_ms`; as its aircraft needs it near the pad. */
bool pilot_advance_inbound(
	struct pilot *pilot, const struct site *site, time_ms in_ms);
bool pilot_serve_inbound(struct pilot *pilot);
void pilot_serve_arrival(struct pilot *pilot);
void pilot_serve_pause(struct pilot *pilot);
void pilot_serve_timed(struct pilot *pilot);

/* ---- texts.c ---- */

/* Show whether a movement on this pad is cleared, or why not. */
void pilot_show_clearance(
	struct pilot *pilot, enum leg_end end, const struct site *site);
/* Show why a movement on this pad has no clearance. */
void pilot_show_wait(struct pilot *pilot, enum leg_end end, const char *pad);
/* Replace "CLEARED to land" after an unidentified landing. `is_other`: what is
 * on the pad can hardly be this aircraft. */
void pilot_show_unidentified(struct pilot *pilot, bool is_other);
/* Replace a "CLEARED take-off" that is no longer true. */
void pilot_withdraw_take_off(struct pilot *pilot);
void pilot_show_missing(struct pilot *pilot);
void pilot_show_device(struct pilot *pilot);
void pilot_show_mismatch(struct pilot *pilot, enum leg_end end,
	const struct site *site, const struct perch_reservation *booked);
/* Show why the mission cannot be flown. Return false if it can. */
bool pilot_show_fault(struct pilot *pilot);
/* Show the booked flights, and warn of stops that are too short. */
void pilot_show_plan(struct pilot *pilot);
void pilot_show_stay(struct pilot *pilot, const struct perch_reservation *stay);

static inline bool pilot_is_on_ground(const struct pilot *pilot)
{
	return pilot->aircraft.landed == ON_GROUND;
}

static inline const struct perch_reservation *first_half(
	const struct booked_flight *flight)
{
	return &flight->halves[flight->halves[LEG_TAKE_OFF].state == 0];
}

#endif
