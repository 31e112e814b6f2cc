/* lab/naive/flight.h -- the naive contract (naive.h): links a take-off with its
 * landing.
 */
#ifndef PERCH_LAB_NAIVE_FLIGHT_H
#define PERCH_LAB_NAIVE_FLIGHT_H

#include "naive.h"

/* Return the id of the reservation that this one may overlap, or NULL. */
const struct id *naive_may_overlap(
	struct naive *naive, const struct naive_entry *entry);
/* Return the place in the list of the aircraft's next plan, if that can be a
 * landing, or else the list's length. */
size_t naive_next_landing(
	const struct naive *naive, const struct naive_entry *departure);
/* Return the reservation with which a take-off will land, or NULL. */
struct naive_entry *naive_landing(
	struct naive *naive, const struct naive_entry *departure);
/* True if this is no take-off, starts within three hours, and its aircraft has
 * left without a landing, or may have. */
bool naive_needs_landing(struct naive *naive, const struct naive_entry *entry);
/* True if its operator has a landing place for the aircraft in the air. */
bool naive_is_expected(
	const struct naive *naive, const struct naive_entry *self);
/* True if its operator has the aircraft, or this arrival brings it down. */
bool naive_may_book(struct naive *naive, const struct naive_entry *entry);
/* Mark the take-off that leads to a landing which is taken away. */
void naive_strand(struct naive *naive, const struct naive_entry *landing);
/* Let a new reservation be the landing that such a take-off needs. */
void naive_rebook(struct naive *naive, struct naive_entry *made);
/* Note that the aircraft of a take-off has left at `time`, unless it has a
 * landing. */
void naive_note_left(
	struct naive *naive, const struct naive_entry *departure, time_ms time);
/* True if such a note is after `time`, and not in the future. */
bool naive_has_left_since(
	struct naive *naive, const struct naive_entry *entry, time_ms time);
/* Remove that note. */
void naive_forget_left(struct naive *naive, const struct naive_entry *entry);
/* The aircraft of this reservation is not in the air, and has not left. */
void naive_ground(struct naive_entry *entry);
/* True if a flight is due, and its pilot has asked to land. */
bool naive_is_announced(struct naive *naive, const struct naive_entry *entry);
/* True if this can be the landing of an aircraft that has left a field. */
bool naive_is_from_field(
	const struct naive *naive, const struct naive_entry *entry);
/* Remove the note that an aircraft has left, and the protection that only it
 * has given. */
void naive_end_guesses(struct naive *naive, const struct naive_entry *self);
/* Let the aircraft's first plan be its landing, after a change of its plans. */
void naive_guess_again(struct naive *naive, struct naive_entry ended);
/* Mark a take-off that would have led to a landing which is lost already. */
void naive_strand_new(struct naive *naive, struct naive_entry *made);
/* True if only that note makes this the landing of an aircraft in the air. */
bool naive_is_guessed(struct naive *naive, const struct naive_entry *entry);
/* Give a new or just confirmed reservation to an unreported take-off that leads
 * to it. */
void naive_adopt(struct naive *naive, struct naive_entry *landing);
/* Return the aircraft's first plan after `self`, or NULL. */
struct naive_entry *naive_next_plan(
	struct naive *naive, const struct naive_entry *self);
/* True if the entry's aircraft has left, and has no landing place. */
bool naive_lacks_landing(struct naive *naive, const struct naive_entry *entry);
/* Make two reservations a pair. */
void naive_link(struct naive_entry *a, struct naive_entry *b);
/* End a clearance now. An aircraft that was cleared to land may be on its way.
 */
void naive_withdraw(const struct naive *naive, struct naive_entry *entry);
/* True if its aircraft has left without a landing in the last minute. */
bool naive_has_just_left(struct naive *naive, const struct naive_entry *entry);
/* Note that the operator moves a landing. False: its aircraft has left `most`
 * good pads in the last two minutes, and this would be another one. */
bool naive_try_move(struct naive *naive, const struct naive_entry *entry,
	const struct naive_window *to, size_t most);

#endif
