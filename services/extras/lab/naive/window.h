/* lab/naive/window.h -- the naive contract (naive.h): whether a window is free,
 * and whom a higher tier may displace.
 */
#ifndef PERCH_LAB_NAIVE_WINDOW_H
#define PERCH_LAB_NAIVE_WINDOW_H

#include "naive.h"

enum refusal naive_window_check(
	const struct naive *naive, const struct naive_window *window);
/* True if the reservation collides with the window. A waitlisted reservation
 * never does. */
bool naive_collides(const struct naive *naive,
	const struct naive_window *window, const struct naive_entry *entry);
/* Return the first reservation (by start) that collides with the window, or
 * NULL. Ignore the reservation `without`. */
struct naive_entry *naive_conflict(struct naive *naive,
	const struct naive_window *window, const struct naive_entry *without);
/* True if `entry` is a take-off, and its new window collides only with landings
 * that wait for its pad, and with one at least. */
bool naive_leaves_first(const struct naive *naive,
	const struct naive_entry *entry, const struct naive_window *window);
/* True if nothing is in the way of a move, but unseen emergencies in the way of
 * an aircraft in the air. */
bool naive_is_free_for(const struct naive *naive,
	const struct naive_entry *entry, const struct naive_window *window);
/* Let the window start behind the starts of such emergencies. */
void naive_skip_starts(const struct naive *naive,
	const struct naive_entry *entry, struct naive_window *window);
/* True if the operator that shares the aircraft needs it in this window, or
 * between that and `half`, which may be NULL. */
bool naive_partner_is_busy(struct naive *naive, const char *aircraft,
	const struct key *owner, const struct naive_window *window,
	const struct naive_entry *half);
/* True if this reservation, or its flight, needs the aircraft during another
 * leg. */
bool naive_in_other_leg(struct naive *naive, const struct naive_entry *entry);
/* True if the operator has another reservation for the entry's aircraft, except
 * `pair`, at the time of the window. */
bool naive_busy(struct naive *naive, const struct naive_entry *entry,
	const struct naive_window *window, const struct id *pair);
/* True if a reservation can move to the window `to`. `taken` is NULL or a
 * window that must stay free. */
bool naive_can_move(struct naive *naive, const struct naive_entry *entry,
	const struct naive_window *to, const struct naive_window *taken);
/* True if a new reservation of this priority tier may displace an old one. */
bool naive_can_displace(
	struct naive *naive, const struct naive_entry *entry, uint64_t tier);
/* True if this tier may take the time after `end` from an unseen flight. */
bool naive_can_shorten(struct naive *naive, const struct naive_entry *entry,
	uint64_t tier, time_ms end);
/* Return when an earlier window must end. */
time_ms naive_end_before(
	const struct naive *naive, const struct naive_window *window);
/* True if `at` collides with a new window, and this tier may not overlap it. */
bool naive_is_in_way(const struct naive *naive,
	const struct naive_window *window, uint64_t tier,
	const struct naive_entry *at);
/* True if a new reservation of this tier may displace all reservations that
 * collide with its window, and these are eight at most. */
bool naive_can_displace_all(
	struct naive *naive, const struct naive_window *window, uint64_t tier);

#endif
