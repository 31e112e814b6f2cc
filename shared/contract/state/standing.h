/* contract/state/standing.h -- the aircraft that a port has reported on a pad,
 * and who has seen it.
 *
 * A stay is a reservation, so it cannot record an aircraft that was carried to
 * its pad, or has come without a lock. Nor does it say who has seen the
 * aircraft. The pad's record keeps both. So a sensor that misses an aircraft
 * cannot undo a person's report, and a new controller knows of an aircraft that
 * is switched off.
 */
#ifndef PERCH_CONTRACT_STATE_STANDING_H
#define PERCH_CONTRACT_STATE_STANDING_H

#include "contract/state/layout.h"

/* Record that an aircraft has stood on the pad since `time`. Its id may be
 * empty. A person's report counts from its block, and no device replaces it. */
void standing_set(struct state *state, const struct window *where,
	struct view aircraft, time_ms time, bool by_person);
/* Remove the pad's record, if it has one. Settle its bill first
 * (recalled_settle). */
void standing_end(struct state *state, const struct window *where);
/* True if the pad's record can be about this aircraft, whose id may be empty.
 * A nameless object is not the aircraft that a person has named: a sensor may
 * take a bird or a worker for a take-off. */
bool standing_could_be(const struct pad *pad, struct view aircraft);
/* True if the pad's record is newer than an observation at `time`, whose report
 * was then on its way. This holds only for TX_VALID_MS_MAX after the record.
 * Later, such a time can only come from a wrong clock, which must not keep the
 * pad occupied. False for the time 0. */
bool standing_is_newer(
	const struct state *state, const struct pad *pad, time_ms time);
/* True if a person has reported an aircraft on the pad that has booked no
 * take-off there before `time`. If it has a stay there, that decides instead.
 */
bool standing_outlasts(
	const struct state *state, uint32_t port, uint8_t pad, time_ms time);
/* Return the last `time` for which standing_outlasts is true. */
#define STANDING_NONE ((time_ms)-1)
#define STANDING_FOR_EVER INT64_MAX
time_ms standing_until(const struct state *state, uint32_t port, uint8_t pad);
/* Record that a person has seen the pad empty at `time`. */
void standing_note_empty(
	struct state *state, const struct window *where, time_ms time);

/* Return the pad's bill of a recalled landing (prices/recalled.h), or NULL. */
const struct pad_recalled *standing_bill(
	const struct state *state, const struct window *where);
/* Give the pad such a bill, or none, and return it for changes. */
struct pad_recalled *standing_edit_bill(
	struct state *state, const struct window *where, bool is_open);

/* Copy these facts to a pad's record, or from it. */
void standing_record(
	const struct port *port, uint8_t index, struct record_pad *out);
void standing_fill(
	struct port *port, uint8_t index, const struct record_pad *record);

#endif
