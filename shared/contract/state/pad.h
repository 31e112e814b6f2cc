/* contract/state/pad.h -- when a pad can be used: its closures, its stops, and
 * the port's report that it is unusable now.
 */
#ifndef PERCH_CONTRACT_STATE_PAD_H
#define PERCH_CONTRACT_STATE_PAD_H

#include "contract/state/layout.h"

/* The end of a closure that lasts until `open_pad`: the year 2100. */
#define CLOSED_FOR_EVER INT64_C(4102444800000)

/* Return the end of a closure that overlaps [from, until), or 0. */
time_ms pad_closed_until(const struct pad *pad, time_ms from, time_ms until);
/* True if the pad is open, with no closure, in the whole of [from, until). */
bool pad_is_open(const struct pad *pad, time_ms from, time_ms until);
/* True if the port reports that the pad cannot be used at this time. */
bool pad_is_unusable(const struct pad *pad, time_ms now);
/* True if the port's staff have stopped the pad. */
bool pad_is_stopped(const struct pad *pad);
/* True if the port can give a clearance on the pad now: it is not unusable,
 * stopped or blocked, and its controller is not suspended. */
bool pad_is_in_service(const struct state *state, uint32_t port, uint8_t pad);
/* Note that something is on the pad. Only a measurement frees it again. */
void pad_block(struct state *state, uint32_t port, uint8_t pad);

/* Keep the approach of a pad for a take-off whose reservation has moved away,
 * or that was aborted. `until`: the end of its clearance, or 0 when the
 * take-off is reported. */
void pad_set_departing_v2(
	struct state *state, uint32_t port, uint8_t pad, time_ms until);
/* True if such a take-off can happen in this pad group, on another pad than
 * `except`, which may be NULL. */
bool group_has_departing_v2(const struct port *port, uint8_t group, time_ms now,
	const struct pad *except);

#endif
