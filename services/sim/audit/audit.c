/* sim/audit/audit.c -- see audit.h. */
#include "audit.h"

#include <stdlib.h>

#include "audit_state.h"
#include "base/check.h"

struct audit *audit_new(
	const struct station *station, const struct port_logic *port)
{
	const struct journal *journal = port->config.core.journal;
	struct audit *audit = calloc(1, sizeof(*audit));

	CHECK(audit != NULL);
	audit->station = station;
	audit->port = port;
	audit->core = &port->core;
	audit->now = audit->view.stirred_at = station->now;
	audit->clock = port->clock.now;
	audit->resume_height = journal->resume_height;
	audit->view.newest = port->view.newest;

	for (size_t i = 0; i < STATION_PADS_MAX; i++)
		audit->pads[i] =
			(struct audit_pad){i, &port->core.pads[i].ledger,
				&journal->pads[i], journal->pads[i]};
	return audit;
}

/* The port follows a step of the wall clock only towards the ledger's time, and
 * stays within 2 s of the nodes' clocks. */
static void check_clock(struct audit *audit)
{
	time_ms before = audit->clock - audit->now;
	time_ms ledger = audit->view.ledger_offset;

	audit->now = audit->station->now;
	audit->clock = audit->port->clock.now;

	time_ms after = audit->clock - audit->now;
	time_ms wall = audit->event->clocks.wall - audit->now;
	if (after != before)
		audit->stepped_at = audit->now;
	if (audit->weather.sent_at != 0 && after < before)
		audit->weather.sent.measured += after - before;

	/* The last bounds are true unless their answers were late. */
	const time_ms *until = audit->station->until;
	bool is_near = llabs(after) <= 2100;
	if (audit->has_bounds &&
		audit->bounded_at > until[STATION_FLAKY] + 20 * SECONDS)
		audit_require(audit, NULL, is_near,
			"keeps a time that the nodes contradict");
	else if (!audit->has_bounds)
		audit_require(audit, NULL,
			audit->view.block_height == 0
				? after == wall
				: llabs(after - ledger) <=
					  earlier_of(llabs(before - ledger),
						  llabs(wall - ledger)),
			"follows the wrong clock");
	audit->has_bounds = audit->port->clock.is_bounded;
	/* One of fewer answers may be the liar's. */
	if (audit->event->type == PORT_LEASE)
		audit->bounded_at =
			audit->port->duty.tenure.count == ARCHIVE_VOTERS
				? audit->now
				: 0;
}

/* ---- "Restarts" ---- */

static bool is_saved(const struct audit_pad *pad)
{
	size_t at = offsetof(struct journal_pad, press);

	return memcmp((const char *)pad->journal + at,
		       (const char *)&pad->saved + at,
		       sizeof(pad->saved) - at) == 0;
}

/* A restart reads an emergency again, but no operation that is long past. */
static void check_heights(struct audit *audit, const struct journal *journal)
{
	const struct sim_archive *archive = audit->station->config.archive;
	uint64_t covered = audit->view.covered_height;

	if (audit->view.synced_at == 0) {
		audit_require(audit, NULL,
			journal->resume_height == audit->resume_height,
			"forgets blocks that it has not read");
		return;
	}

	audit->saved_at = audit->now;
	audit_require(audit, NULL,
		journal->seen_height == covered &&
			journal->resume_height != 0 &&
			(journal->resume_height == covered + 1 ||
				(journal->resume_height <= covered &&
					archive->blocks[journal->resume_height]
							.time >
						earlier_of(audit->now,
							audit->clock) -
							120 * MINUTES)),
		"saves a wrong height");
	for (size_t i = 0; i < audit->count; i++) {
		const struct audit_flight *flight = audit->listed[i];

		if (audit_is_emergency(audit, flight))
			audit_require(audit, flight->pad,
				journal->resume_height <=
					flight->history.right_height,
				"would lose an emergency in a restart");
	}
}

/* The disk of a port's computer is slow, and wears out. */
static void check_journal(struct audit *audit)
{
	const struct journal *journal = audit->port->config.core.journal;
	const struct core_action *save = audit_action(audit, NULL, ACTION_SAVE);
	const struct core_action *submit =
		audit_action(audit, NULL, ACTION_SUBMIT);
	bool was_synced = audit->view.synced_at != 0;
	struct ruling ruling = FORBID("its journal has not changed");

	if (audit->has_ops || audit->event->type == PORT_FEED_COVERED ||
		submit != NULL || audit->answered != NULL ||
		(was_synced && audit->now >= audit->saved_at + 5 * MINUTES))
		ruling = ALLOW;
	/* A step of the clock changes when the journal's blocks were read. */
	if (audit->stepped_at == audit->now && journal->blocks[0].height != 0)
		ruling = ALLOW;
	if (was_synced && audit->saved_at == 0)
		ruling = DEMAND("its saved heights are old");
	for (size_t i = 0; i < audit->pad_count; i++) {
		if (!is_saved(&audit->pads[i]))
			ruling = DEMAND("its journal has changed");
	}
	audit_compare(audit, NULL, "save", save != NULL, ruling);
	audit->has_ops = false;
	if (save == NULL)
		return;

	audit_require(audit, NULL, submit == NULL || save < submit,
		"sends a transaction before it saves");
	check_heights(audit, journal);
	audit->resume_height = journal->resume_height;
	for (size_t i = 0; i < audit->pad_count; i++)
		memcpy(&audit->pads[i].saved, &journal->pads[i],
			sizeof(journal->pads[i]));
}

/* ---- a step ---- */

/* Each part sees the transactions that the parts before it have found. */
static void check_decisions(struct audit *audit)
{
	audit_check_repetitions(audit);
	for (size_t i = 0; i < audit->pad_count; i++) {
		audit_reports(audit, &audit->pads[i]);
		audit_failures(audit, &audit->pads[i]);
	}
	for (size_t i = 0; i < audit->pad_count; i++)
		audit_orders(audit, &audit->pads[i]);
	audit_clearances(audit);
	for (size_t i = 0; i < audit->count; i++)
		audit_false_emergency(audit, audit->listed[i]);
	for (size_t i = 0; i < audit->pad_count; i++)
		audit_stops(audit, &audit->pads[i]);
	audit_weather_reports(audit);
	check_journal(audit);
}

void audit_step(struct audit *audit, const struct port_event *event,
	const struct port_actions *actions)
{
	bool has_device = audit->pad_count > 0;

	audit->event = event;
	audit->actions = actions;
	check_clock(audit);
	/* audit_queries checks this claim. */
	audit->is_synced = !audit->core->lacks_lease &&
			   audit->core->synced_at != 0 &&
			   audit->clock - audit->core->synced_at <= 4 * SECONDS;
	if (!has_device)
		audit->started_at = audit->now;

	audit_knowledge(audit);
	audit_weather(audit);
	audit_queries(audit);
	for (size_t i = 0; i < audit->pad_count; i++)
		audit_interlock(audit, &audit->pads[i], !has_device);

	audit->has_ops |= audit->op_counts;
	if (has_device && event->type != PORT_OP)
		check_decisions(audit);
	else
		audit_require(audit, NULL, actions->core.count == 0,
			"decides without its device, or within a block");
}
