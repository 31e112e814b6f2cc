/* lab/naive/list.h -- the naive contract (naive.h): finds reservations, pads
 * and parties, and answers simple questions about them.
 */
#ifndef PERCH_LAB_NAIVE_LIST_H
#define PERCH_LAB_NAIVE_LIST_H

#include "ops.h"

struct record_party *naive_party(struct naive *naive, const struct key *key);
struct naive_entry *naive_find(struct naive *naive, const struct id *id);
/* Return the other reservation of a flight, or NULL. */
struct naive_entry *naive_pair(
	struct naive *naive, const struct naive_entry *entry);
bool naive_pad(const struct naive *naive, struct view port, struct view pad,
	struct naive_window *out);
bool naive_is_unusable(
	const struct naive *naive, const struct naive_entry *entry);
bool naive_is_stopped(
	const struct naive *naive, const struct naive_entry *entry);
bool naive_is_open(
	const struct naive *naive, const struct naive_window *window);
/* True if a reservation is for this aircraft, in any spelling. */
bool naive_names(const struct naive_entry *entry, struct view aircraft);
/* Return a copy of a reservation that has another window. */
struct naive_entry naive_moved(
	const struct naive_entry *entry, const struct naive_window *to);
/* True if a window's pad group and port can hold this reservation. */
bool naive_has_room(const struct naive *naive, const struct naive_entry *entry,
	const struct naive_window *to);
/* True if a party may book one more window in this pad group, or at its port.
 */
bool naive_port_takes(const struct naive *naive,
	const struct naive_window *window, const struct key *party);
bool naive_group_takes(const struct naive *naive,
	const struct naive_window *window, const struct key *party);
bool naive_same_group(
	const struct naive *naive, size_t port, size_t a, size_t b);
/* True if a reservation of the window's pad group has the same start. */
bool naive_start_is_taken(
	const struct naive *naive, const struct naive_window *to);
/* True if the aircraft is on the pad. */
bool naive_is_on_pad(const struct naive_entry *entry);
/* True if this landing remains after `end_flight`. */
bool naive_is_ended(const struct naive_entry *entry);
/* True if the signer is the port's controller. */
bool naive_controls(const struct naive *naive,
	const struct naive_context *context, size_t port);
/* Return how many pad-hours a window has. An hour that has begun counts. */
uint64_t naive_hours(time_ms start, time_ms end);
/* Return the pad-hours of all reservations of a party. */
uint64_t naive_used(const struct naive *naive, const struct key *party);
/* True if the quota of the reservation's owner permits a window of this length
 * in place of its present one. */
bool naive_may_last(
	struct naive *naive, const struct naive_entry *entry, time_ms length);
/* True if people may end the landing place of an aircraft in the air: another
 * port says that it has landed there, or its window ended an hour ago. */
bool naive_is_doubtful(struct naive *naive, const struct naive_entry *entry);
void naive_set(struct naive_entry *entry, enum reservation_state state);

/* Before protocol version 3: return a higher nonce than the entry's, or its
 * limit. */
uint64_t naive_limit_nonce(const struct naive *naive,
	const struct naive_entry *entry, uint64_t nonce);

#endif
