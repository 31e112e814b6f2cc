/* contract/booking/restore.c -- see restore.h. */
#include "contract/booking/restore.h"

#include <string.h>

#include "contract/booking/stop.h"
#include "contract/governance/node_change.h"
#include "contract/restores.h"
#include "contract/rule_changes.h"
#include "contract/state/undo.h"

/* Honest voters report a restore within seconds of each other. A report that
 * stays alone for longer comes from a node that was restored by mistake. */
enum { REPORTS_APART_MS = 30 * 1000 };

static struct record_restores *edit(struct state *state)
{
	arena_touch(state->arena, &state->restores, sizeof(state->restores));
	return &state->restores;
}

static bool is_voter(const struct state *state, const struct key *key)
{
	struct record_node node;

	return state_node(state, key, &node) && node.role == NODE_VOTER;
}

static size_t count_voters(const struct state *state)
{
	size_t count = 0;

	for (uint32_t i = 0; i < state->node_count; i++)
		count += state->nodes[i].role == NODE_VOTER;
	return count;
}

/* A backup that contains the stored reports belongs to a later restore. */
static bool are_reports_older(const struct state *state, uint64_t height)
{
	return state->restores.height <= height;
}

static bool has_reported(
	const struct state *state, const struct key *node, uint64_t height)
{
	if (are_reports_older(state, height))
		return false;
	for (size_t i = 0; i < state->restores.reporters_count; i++) {
		if (key_equal(&state->restores.reporters[i], node))
			return true;
	}
	return false;
}

/* True if a block after this height has recorded a restore. */
static bool is_recorded(const struct state *state, uint64_t height)
{
	size_t count = state->restores.periods_count;

	return count > 0 && state->restores.periods[count - 1].height > height;
}

/* ---- recording ---- */

/* Return the reason for a restore's stop. The stop replaces the pad's common
 * stop, whose reason may name a person who is still on the pad. So that reason
 * is kept whole, and the restore is added if there is room. */
static struct view reason_after(
	uint8_t out[RECORD_STOP_REASON_BYTES_MAX], struct view earlier)
{
	const struct view added = view_text("; and the ledger was restored");

	if (earlier.size == 0)
		return view_text("the ledger was restored; check the pad");

	memcpy(out, earlier.data, earlier.size);
	if (earlier.size + added.size > RECORD_STOP_REASON_BYTES_MAX)
		return view_of(out, earlier.size);
	memcpy(out + earlier.size, added.data, added.size);
	return view_of(out, earlier.size + added.size);
}

static void stop_port(
	struct state *state, uint32_t port, const struct cause *cause)
{
	uint8_t reason[RECORD_STOP_REASON_BYTES_MAX];
	struct record_stop stop = {
		.number = restriction_take_number(state, port),
		.since = (uint64_t)state->time,
	};

	for (uint8_t pad = 0; pad < state->ports[port].pad_count; pad++) {
		stop.reason = reason_after(
			reason, stop_common_reason(&state->ports[port], pad));
		stop_pad_as(state, port, pad, stop, cause);
	}
}

void restore_step(struct state *state, const struct cause *cause)
{
	if (state->restores.ports_left == 0)
		return;

	struct record_restores *restores = edit(state);
	while (restores->ports_left > 0 && state->undo <= UNDO_TXS_MAX &&
		state->lines < DUES_MAX / 8)
		stop_port(state, (uint32_t)--restores->ports_left, cause);
}

/* If the list is full, the two oldest periods become one. */
static void add_period(
	struct record_restores *restores, struct record_lost_period period)
{
	struct record_lost_period *list = restores->periods;

	if (restores->periods_count == RECORD_RESTORES_PERIODS_MAX) {
		if (list[0].since < list[1].since)
			list[1].since = list[0].since;
		memmove(list, list + 1,
			--restores->periods_count * sizeof(*list));
	}
	list[restores->periods_count++] = period;
}

void restore_record(
	struct state *state, time_ms since, const struct cause *cause)
{
	if (!rule_active(state, RULE_RESTORES))
		return;

	struct record_restores *restores = edit(state);
	add_period(restores,
		(struct record_lost_period){
			.height = state->height,
			.since = (uint64_t)earlier_of(since, state->time),
			.until = (uint64_t)state->time,
		});
	restores->reporters_count = 0;
	restores->since = restores->reported = restores->height = 0;
	restores->ports_left = state->port_count;
	restore_step(state, cause);
}

void restore_report(struct state *state, const struct key *node,
	const struct op_report_restore *report, const struct cause *cause)
{
	if (!is_voter(state, node) || is_recorded(state, report->height) ||
		has_reported(state, node, report->height))
		return;

	struct record_restores *restores = edit(state);
	size_t count = 0;
	if (are_reports_older(state, report->height))
		restores->reporters_count = 0;
	for (size_t i = 0; i < restores->reporters_count; i++) {
		if (is_voter(state, &restores->reporters[i]))
			restores->reporters[count++] = restores->reporters[i];
	}
	if (count == 0 || report->since < restores->since)
		restores->since = report->since;

	/* After `reset_nodes`, there can be fewer voters than `max_faulty`. */
	if (count >= state->max_faulty || count + 1 == count_voters(state)) {
		restore_record(state, (time_ms)restores->since, cause);
		return;
	}
	restores->reporters[count] = *node;
	restores->reporters_count = count + 1;
	restores->reported = (uint64_t)state->time;
	restores->height = state->height;
}

/* ---- questions of a node ---- */

bool state_records_restores(const struct state *state)
{
	if (!rule_active(state, RULE_RESTORES))
		return false;
	return true;
}

bool state_lacks_restore_report(
	const struct state *state, const struct key *node, uint64_t height)
{
	return is_voter(state, node) && !is_recorded(state, height) &&
	       !has_reported(state, node, height);
}

bool state_awaits_restore(const struct state *state, const struct key *node,
	uint64_t height, time_ms now)
{
	return state_lacks_restore_report(state, node, height) ||
	       (has_reported(state, node, height) &&
		       now < (time_ms)state->restores.reported +
				       REPORTS_APART_MS);
}

const struct record_restores *state_restores(const struct state *state)
{
	return &state->restores;
}

/* ---- state root and snapshots ---- */

void record_of_restores(const struct state *state, struct record_restores *out)
{
	*out = state->restores;
}

enum err state_add_restores(
	struct state *state, const struct record_restores *record)
{
	if (record->ports_left > state->port_count ||
		record->reporters_count > state->max_faulty)
		return ERR_ENCODING;
	state->restores = *record;
	return ERR_OK;
}
