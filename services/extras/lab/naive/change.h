/* lab/naive/change.h -- the naive contract (naive.h): ends and moves
 * reservations, which frees their windows for others.
 */
#ifndef PERCH_LAB_NAIVE_CHANGE_H
#define PERCH_LAB_NAIVE_CHANGE_H

#include "naive.h"

void naive_end(struct naive *naive, struct naive_entry *entry);
/* End a reservation as `released`. */
void naive_release(struct naive *naive, struct naive_entry *entry);
/* End the landing place of an aircraft that is not coming. */
void naive_give_up(struct naive *naive, struct naive_entry *entry);
/* Bill a landing as cancelled, and keep it without a window. */
void naive_keep_ended(struct naive *naive, struct naive_entry *entry);
/* End a reservation, and the other one of its flight. */
void naive_end_flight(struct naive *naive, struct naive_entry *entry);
/* Part a landing from its take-off. Return its new place in the list. */
struct naive_entry *naive_fly_on(
	struct naive *naive, struct naive_entry *landing);
void naive_move(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *to, enum reservation_state state);
/* End the window of a contingent reservation now. Return false if it is over.
 */
bool naive_stop_blocking(struct naive *naive, struct naive_entry *entry);
/* Move a reservation to its alternate pad. Return false if it has none, or if
 * that pad is not free. `taken` is NULL or a window that must stay free. */
bool naive_divert(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *taken);
/* Move a reservation to its alternate pad. If that fails, end it, and the other
 * reservation of its flight. */
void naive_displace(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *taken);
void naive_shorten(struct naive *naive, struct naive_entry *entry, time_ms end);
/* End an emergency with its request, its clearance and its window. */
void naive_end_emergency(struct naive *naive, struct naive_entry *entry);
/* True if the operator can still say that a reported landing was none. */
bool naive_can_recall(
	const struct naive *naive, const struct naive_entry *entry);
/* True if the aircraft may be in the air, so it lands despite a suspension. */
bool naive_must_come_down(struct naive *naive, const struct naive_entry *entry);
/* Put the aircraft of a reported landing into the air again. */
void naive_recall(struct naive *naive, struct naive_entry *entry);

#endif
