/* contract/booking/outage.c -- times in which the ledger made no block.
 *
 * A gap between two blocks is a failure, an idle time, or a jump of the nodes'
 * clocks. The blocks alone do not show which, so each long gap is recorded as
 * an outage. While a deadline is near, a block is due every few seconds, even
 * if it is empty (state_block_due). So a gap near a deadline was no idle time:
 * nobody could use or confirm a reservation. That must not cost anybody a slot.
 * So a reservation whose deadline is in the outage, or soon after it, is kept
 * until OUTAGE_GRACE_MS after the outage (deadline.c).
 *
 * If the clocks were wrong, the authority can take the outage back
 * (`set_time`): the next block then has an earlier time. By the rule above, no
 * reservation has ended in the meantime.
 */
#include "contract/booking/outage.h"

#include "contract/booking/deadline.h"
#include "contract/governance/epoch.h"

enum {
	/* Less than WATCH_MS before a deadline, a block is due after PULSE_MS.
	 * A change of the leader takes less time than the difference to
	 * OUTAGE_MS.
	 */
	PULSE_MS = 10 * 1000,
	OUTAGE_MS = 15 * 1000,
	PLAN_PULSE_MS = 1000,
	/* After an idle time, the grace is over before the next deadline. */
	WATCH_MS = OUTAGE_GRACE_MS + 60 * 1000,
	/* Outages that follow each other count as one, but not for longer than
	 * this: otherwise the tables could fill with reservations. */
	SERIES_MS_MAX = 60 * 60 * 1000,
};

/* With `pow`, nobody knows how long the next block takes. */
static bool is_watched(const struct state *state)
{
	return epoch_of_block(state).engine != CHAIN_POW;
}

/* A planned protocol version or engine begins at a height, which an idle
 * network must reach, too. A version may then wait for flights to end. */
static time_ms due_for_plan(const struct state *state)
{
	if (state->height < state->protocol.height ||
		state->height < state->engine_plan.height)
		return state->time + PLAN_PULSE_MS;
	return state->protocol.next != 0 ? state->time + PULSE_MS : INT64_MAX;
}

static time_ms due_for_time(const struct state *state)
{
	time_ms first = state_deadline(state);
	time_ms pulse = state->time + PULSE_MS;

	if (state->outage.floor != 0)
		return INT64_MIN;
	/* Only blocks finish these changes (state/rekey.h, tolerance.h,
	 * booking/restore.h). */
	if ((state->rekeys.keys_count > 0 || state->tolerance.from != 0 ||
		    state->restores.ports_left > 0) &&
		first > state->time)
		return state->time + 1;
	if (first == INT64_MAX || !is_watched(state))
		return first;
	if (pulse < first - WATCH_MS)
		pulse = first - WATCH_MS;
	return pulse < first ? pulse : first;
}

time_ms state_block_due(const struct state *state)
{
	return earlier_of(due_for_time(state), due_for_plan(state));
}

time_ms state_time_floor(const struct state *state)
{
	return state->outage.floor != 0 ? state->outage.floor : state->time;
}

/* True if the last long outage can be taken back at this time. */
static bool is_open(const struct ledger_outage *outage, time_ms now)
{
	return outage->long_end != 0 &&
	       now < outage->long_end + OUTAGE_GRACE_MS;
}

/* Return the outage that ends with this block. One that follows another one
 * soon is a part of it. After the last one was taken back, only the time from
 * `floor` on counts: the clocks may be ahead again. */
static struct ledger_outage next_outage(
	const struct state *state, time_ms before)
{
	struct ledger_outage next = state->outage;
	bool was_open = is_open(&next, before);
	time_ms from = next.floor != 0 ? next.floor : before;

	if (next.floor != 0)
		next.since = next.long_from;
	else if (!was_open && (before >= next.end + OUTAGE_GRACE_MS ||
				      before - next.since > SERIES_MS_MAX))
		next.since = before;
	if (state->time - from > TX_VALID_MS_MAX) {
		if (!was_open || next.long_from == next.long_end)
			next.long_from = before;
		next.long_end = state->time;
	} else if (next.floor != 0) {
		next.long_from = next.long_end = 0;
	}
	next.end = state->time;
	next.height = state->height;
	next.floor = 0;
	return next;
}

void outage_begin(struct state *state, time_ms before)
{
	bool is_taken_back = state->outage.floor != 0;

	if (!is_watched(state) ||
		(state->time - before <= OUTAGE_MS && !is_taken_back))
		return;

	time_ms first = state_deadline(state);
	arena_touch(state->arena, &state->outage, sizeof(state->outage));
	state->outage = next_outage(state, before);
	deadline_after_outage(state);

	/* An idle time spares nobody. Otherwise an operator could shorten its
	 * window into the grace, and let it expire instead of paying. */
	if (!is_taken_back && first >= state->time + OUTAGE_GRACE_MS)
		state->outage.height = 0;
}

bool outage_may_waive_fee(
	const struct state *state, const struct reservation *self, time_ms end)
{
	/* The block at the end of the grace can be OUTAGE_MS late. */
	return self->height < state->outage.height &&
	       end < state->outage.end + OUTAGE_GRACE_MS + OUTAGE_MS;
}

/* ---- taking back an outage ---- */

/* Only an outage that is longer than any transaction is valid can be taken
 * back: those that were executed before it have then expired. */
bool outage_take_back(struct state *state, time_ms time)
{
	time_ms safe = state->outage.long_from + TX_VALID_MS_MAX;
	time_ms floor = time > safe ? time : safe;

	if (!is_open(&state->outage, state->time) || floor >= state->time)
		return false;
	arena_touch(state->arena, &state->outage, sizeof(state->outage));
	state->outage.floor = floor;
	return true;
}

bool outage_keeps_executed(struct state *state)
{
	if (!is_open(&state->outage, state->time) ||
		state->outage.long_from == state->outage.long_end)
		return false;
	if (state->replay_cache.count < state->limits.replay_cache_max / 2)
		return true;
	arena_touch(state->arena, &state->outage, sizeof(state->outage));
	state->outage.long_from = state->outage.long_end;
	return false;
}

/* ---- state root and snapshots ---- */

void record_of_pause(const struct state *state, struct record_pause *out)
{
	out->since = (uint64_t)state->outage.since;
	out->end = (uint64_t)state->outage.end;
	out->height = state->outage.height;
	out->long_from = (uint64_t)state->outage.long_from;
	out->long_end = (uint64_t)state->outage.long_end;
	out->floor = (uint64_t)state->outage.floor;
}

void state_add_outage(struct state *state, const struct record_pause *record)
{
	state->outage = (struct ledger_outage){
		.since = (time_ms)record->since,
		.end = (time_ms)record->end,
		.height = record->height,
		.long_from = (time_ms)record->long_from,
		.long_end = (time_ms)record->long_end,
		.floor = (time_ms)record->floor,
	};
}
