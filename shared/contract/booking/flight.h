/* contract/booking/flight.h -- links a take-off with its landing.
 *
 * For shared/contract only. An aircraft flies whether or not a report has
 * arrived. So its landing has FLAG_AIRBORNE from the take-off's clearance on,
 * and the take-off has FLAG_UNREPORTED until its port reports that it has left
 * or stayed. Nothing displaces a reservation with either flag.
 */
#ifndef PERCH_CONTRACT_BOOKING_FLIGHT_H
#define PERCH_CONTRACT_BOOKING_FLIGHT_H

#include "contract/policy/booking_request.h"

/* How long after a take-off without a landing its aircraft counts as flying. */
enum { ENDURANCE_MS = 3 * 3600 * 1000 };

/* Return flight_destination(), unless that is the landing of another take-off.
 */
uint32_t flight_landing(const struct state *state, uint32_t departure);
/* Make two reservations the halves of a flight. */
void flight_pair(struct state *state, uint32_t departure, uint32_t landing);
/* Protect the landing of an unreported take-off, if it has one. They are paired
 * until the report, unless they are a pair already. */
void flight_protect(
	struct state *state, uint32_t departure, const struct cause *cause);
/* The same for a reservation that has just become CONFIRMED, has moved, or got
 * its aircraft, if it is the landing that an unreported take-off lacks, or an
 * aircraft that has left. */
void flight_adopt(
	struct state *state, uint32_t landing, const struct cause *cause);
/* Mark a landing as that of an aircraft that may be in the air. A request to
 * land that was made before `since` is void. */
void flight_begin(struct state *state, uint32_t landing, time_ms since,
	const struct cause *cause);
/* Remember that the aircraft of this take-off has left, or may have, unless it
 * has a landing place, or has left again since `time`. */
void flight_note_departure(
	struct state *state, uint32_t departure, time_ms time);
/* True if the ledger has noted that this reservation's aircraft left after
 * `time`. A note from the future, which `set_time` can leave, does not count.
 */
bool flight_has_left_since(const struct state *state,
	const struct reservation *self, time_ms time);
/* True if this reservation's aircraft has left, and has no landing place. */
bool flight_lacks_landing(
	const struct state *state, const struct reservation *self);
/* True if this can be the landing of an aircraft that has none: it has left,
 * or its take-off is cleared and unreported. */
bool flight_needs_landing(
	const struct state *state, const struct booking_request *request);
/* True if the aircraft may be in the air, on its way here: its take-off was
 * cleared, or this landing was. */
bool flight_may_be_in_air(const struct reservation *self);
/* True if a flight is due, and its pilot has asked to land. No port need have
 * seen it leave: it comes from outside the network, or its port is down. */
bool flight_is_announced(
	const struct state *state, const struct reservation *self);
/* True if a port or the pilot has said that the aircraft flies, and nothing has
 * proved that it is down. Such a flight can declare an emergency. */
bool flight_is_under_way(
	const struct state *state, const struct reservation *self);
/* True if the flight is under way, was cleared to land, or may come from a
 * field. No suspension may keep such an aircraft from its landing. */
bool flight_may_need_to_land(
	const struct state *state, const struct reservation *self);
/* Note that a port has seen the aircraft of this landing leave. */
void flight_note_seen(struct state *state, uint32_t landing);
/* True if a landing is protected only because it was booked after its aircraft
 * had left. That may be on a field by now, so its operator can still say so. */
bool flight_is_guessed(
	const struct state *state, const struct reservation *landing);
/* Make such a landing an ordinary reservation again. */
void flight_drop_guess(struct state *state, uint32_t landing);
/* Forget that the aircraft of this reservation has left, and drop the guess: it
 * is measured on a pad, or the authority has ended its flight. */
void flight_end_guesses(struct state *state, uint32_t index);
/* Call this after a reservation was cancelled (with a copy) or has moved.
 * Another one may now be the first of an aircraft that has left. */
void flight_guess_again(struct state *state, const struct reservation *changed,
	const struct cause *cause);
/* The operator says that the aircraft flies, or it has arrived: its landing no
 * longer depends on the take-off. If that is unreported, it keeps its pad to
 * the end of its clearance, and waits for the report. Otherwise it ends. */
void flight_leave_departure(
	struct state *state, uint32_t landing, const struct cause *cause);
/* Call this before a landing that is no half of a flight is taken away. The
 * take-off before it then needs another landing, also if it is booked later. */
void flight_strand(struct state *state, uint32_t landing);
/* Call this when a reservation without a pair first has both a window and an
 * aircraft. If it can be the take-off for a lost landing, it needs another. */
void flight_strand_new(struct state *state, uint32_t departure);
/* Call this after a reservation was made. It can be the other landing that such
 * a take-off needs. An older one cannot: it may be that of the next leg. Or it
 * is the take-off for a landing that is lost. */
void flight_rebook(struct state *state, uint32_t made);
/* End a clearance now. An aircraft may have used it already, so a take-off
 * stays unreported. */
void flight_withdraw_clearance(
	struct state *state, uint32_t index, const struct cause *cause);
/* The same for a port that stops a movement. An aircraft that was cleared to
 * land may be on its way, so it counts as airborne: it keeps its landing, and
 * its operator can move that. */
void flight_stop_movement(
	struct state *state, uint32_t index, const struct cause *cause);
/* The operator gives up an unreported take-off. The aircraft may start all the
 * same, so the operator's word does not free the approach for others. */
void flight_give_up_take_off(struct state *state, uint32_t index);
/* Return the nonce for a new request. */
uint64_t flight_next_nonce(const struct reservation *self);

/* Return the booking request that lets the weather rules of a window's port
 * decide about a movement from now to `until`. */
struct booking_request flight_weather(const struct state *state, uint32_t index,
	const struct window *window, uint64_t movement, time_ms until);
/* True if the operator has a landing place for this aircraft in the air. */
bool flight_has_landing_place(
	const struct state *state, struct view aircraft, uint32_t party);

/* A client whose clock is behind a reservation's nonce counts on from that, and
 * some of its requests get lost. Return the highest nonce that it may reach. */
uint64_t flight_nonce_ahead_v2(const struct reservation *self);

/* Return the highest nonce that a request or an abort can give a reservation.
 * Without a limit, a stolen device could take the last one, and no colleague
 * could ask to land. */
uint64_t flight_nonce_max_v2(
	const struct state *state, const struct reservation *self);

#endif
