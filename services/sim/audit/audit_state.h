/* sim/audit/audit_state.h -- the audit's record of one process, and its parts.
 *
 * A time whose name ends in `_at` or `_since` is the world's true time in ms,
 * and 0 means "never". So a step of the port's clock must change no delay.
 */
#ifndef PERCH_SIM_AUDIT_AUDIT_STATE_H
#define PERCH_SIM_AUDIT_AUDIT_STATE_H

#include <string.h>

#include "audit.h"

enum {
	AUDIT_FLIGHTS_MAX = 256,
	AUDIT_HEADS_MAX = 4,
	SECONDS = 1000,
	MINUTES = 60 * SECONDS
};

/* The manual's answer to "may the controller do this now?". */
struct ruling {
	enum { FORBIDDEN, ALLOWED, DUE } is;
	const char *why; /* completes "although ..." */
};

#define FORBID(why) ((struct ruling){FORBIDDEN, why})
#define ALLOW ((struct ruling){ALLOWED, NULL})
#define DEMAND(why) ((struct ruling){DUE, why})

/* The last transaction about a reservation, a pad or the weather. */
struct audit_tx {
	struct core_tx tx;
	bool is_open;
	bool is_taken; /* an earlier process has used its id */
	bool is_refused;
	unsigned code, refusals;
	time_ms signed_at;
	time_ms again_at; /* open: the next repetition; else the next attempt */
};

/* The operations about a reservation. */
struct audit_history {
	uint64_t height;   /* the newest one's */
	bool is_emergency; /* its landing needs no clearance */
	uint64_t right_height;
	int pad;
	time_ms start;
	bool names_pad;
	time_ms cleared_until;  /* by the ledger's time */
	uint64_t stayed_height; /* its port of departure has reported that */
};

struct audit_flight {
	struct perch_id id;
	time_ms seen_at;
	struct audit_history history;

	/* The rest is zero while the timetable lacks the reservation. */
	const struct perch_reservation *r; /* the controller's copy */
	struct audit_pad *pad;
	struct audit_tx last;
	bool is_listed_cleared;
	time_ms booked_start, booked_end;
	uint64_t nonce, withdrawn_height;
	uint64_t permit_height, permit_nonce;
	time_ms absent_asked;
	time_ms prepared_at, refused_at, ruled_at, overstay_at;
	time_ms ordered_at; /* or the last time at which it was not cleared */
};

struct audit_pad {
	size_t index;
	const struct perch_pad *ledger; /* the controller's copy */
	const struct journal_pad *journal;
	struct journal_pad saved;
	uint64_t closed_height;
	uint64_t stopped_height;
	bool is_stopped;

	struct pad_state state; /* unknown: the rest is the last known state */
	bool was_measured, was_empty;
	time_ms stands_since, unknown_since, refused_since;
	char unheard[DRIVER_NAME_SIZE]; /* the last pad_state.unheard */
	time_ms unheard_at;
	bool is_undated; /* the clock has stepped while its aircraft came */
	struct audit_flight *occupant; /* on the ledger */

	struct movement
		open[2]; /* the interlock's, by is_arrival; until 0: none */
	time_ms broken_off_at;
	bool is_called_off;
	bool has_order, is_prepared, is_barred;
	bool is_crowded; /* another pad of its group has an order */
	struct movement order;
	time_ms ordered_at;

	/* The last query about a destination, and its answer. */
	struct core_tx asked;
	bool is_asking, may_start;
	time_ms answered_at;

	struct audit_tx report, outage, stop;
	bool has_reported; /* a movement, in this process */
	bool had_stay;     /* the ledger has had the pad's present aircraft */
	bool may_be_reported; /* for an object, until that report has ended */
	time_ms troubled_at, usable_at;
	unsigned relapses;
	char stayed[DRIVER_NAME_SIZE]; /* the last aircraft that did not leave
					*/
	struct perch_id stayed_landing, stayed_take_off;
	bool is_stay_contradicted;
};

struct audit_query {
	bool is_open;
	bool is_idle; /* the port has been idle since it was last asked or
			 answered */
	time_ms asked_at, answered_at;
};

struct audit_view {
	/* The newest block that is known: in any way, by a receipt, by the
	 * timetable, and with its time. */
	uint64_t newest, receipt_height, table_height, block_height;
	time_ms ledger_offset; /* the time that blocks prove, minus the true
				  time */

	struct audit_query head;
	struct audit_head {
		uint64_t height;
		time_ms asked_at;
	} heads[AUDIT_HEADS_MAX];
	size_t head_count;
	time_ms head_at, heads_since; /* without an outage */
	time_ms synced_at;

	bool has_feed, is_served, is_stalled, is_following;
	uint64_t covered_height; /* all operations up to it have come */
	uint64_t
		needed_height; /* and must have, after a restart or an outage */
	time_ms covered_at;

	struct audit_query table;
	size_t table_count;
	/* A timetable below these lacks a change, may lack one, and
	 * may lack a flight that is far ahead. */
	uint64_t owed_height, hinted_height, far_height;
	uint64_t lacking_height; /* the timetable's at `complete_at` */
	bool is_hinted, has_cause, has_failed, may_read_far, is_far_owed;
	bool has_had_slow_pages, has_restarted;
	/* `receipt_height` and `newest` when the timetable was last asked for.
	 */
	uint64_t asked_receipt, asked_newest;
	time_ms wanted_at, pages_at, complete_at;

	struct audit_query rules;
	uint64_t rules_height; /* an answer of this height is owed; 0: none */
	uint64_t rule_height;  /* the last change */
	time_ms rules_wanted_at;

	bool is_busy;
	time_ms calm_at;    /* the last time at which it was not */
	time_ms stirred_at; /* and at which it may have had work */
};

struct audit_weather {
	bool is_needed, is_read; /* a rule may read the weather; does so */
	bool has_policy, has_new_rules, expects_landing;
	time_ms since;
	time_ms bad_at[2]; /* gusts, fog */
	struct core_weather sent;
	time_ms sent_at;
	bool is_unconfirmed;
	struct audit_tx report;
};

struct audit {
	const struct station *station;
	const struct port_logic *port;
	const struct core *core;
	const struct port_event *event;
	const struct port_actions *actions;
	time_ms now;
	time_ms clock; /* the port's time */
	time_ms started_at, stepped_at, saved_at, probed_at;
	bool is_synced;
	bool has_bounds; /* a quorum has sent its clocks */
	time_ms bounded_at;
	/* The event is a timetable or an operation that counts, or a result. */
	bool has_new_table, op_counts;
	const struct audit_tx *answered;
	bool has_ops; /* since the last decision */
	bool owes_probe;
	uint64_t resume_height; /* as saved */

	struct audit_view view;
	struct audit_weather weather;
	size_t pad_count, flight_count, count;
	struct audit_pad pads[STATION_PADS_MAX];
	struct audit_flight flights[AUDIT_FLIGHTS_MAX];
	struct audit_flight *listed[AUDIT_FLIGHTS_MAX]; /* `count` of them */
};

static inline bool same_name(const char *a, const char *b)
{
	return a[0] == b[0] && strcmp(a, b) == 0;
}

static inline bool same_id(const struct perch_id *a, const struct perch_id *b)
{
	return memcmp(a, b, sizeof(*a)) == 0;
}

static inline time_ms later_time(time_ms a, time_ms b)
{
	return a > b ? a : b;
}

static inline void raise_height(uint64_t *height, uint64_t to)
{
	if (to > *height)
		*height = to;
}

/* ---- terms.c: breaches, and the manual's terms ---- */

/* Report a breach unless the condition holds. `pad` may be NULL, and `breach`
 * completes "the controller ...". */
void audit_require(const struct audit *audit, const struct audit_pad *pad,
	bool holds, const char *breach);
/* Report a forbidden action that is taken, or a due one that is not. */
void audit_compare(const struct audit *audit, const struct audit_pad *pad,
	const char *action, bool is_taken, struct ruling ruling);

bool audit_has_skipped(const struct audit *audit); /* blocks, in this step */
/* Return such an action of this step, or NULL. */
const struct port_action *audit_asked(
	const struct audit *audit, enum port_action_type type);
const struct core_action *audit_action(const struct audit *audit,
	const struct audit_pad *pad, enum core_action_type type);

struct audit_flight *audit_find(struct audit *audit, const struct perch_id *id);
/* NULL: the pad is at another port. */
struct audit_pad *audit_pad_named(
	struct audit *audit, const char *port, const char *pad);
bool audit_same_group(const struct audit_pad *a, const struct audit_pad *b);
/* True if the pad's state is this one, by a measurement of the last 4 s. */
bool audit_shows(
	const struct audit *audit, const struct audit_pad *pad, enum pad_is is);
bool audit_stands_on(const struct audit *audit, const struct audit_pad *pad,
	const char *aircraft);
/* True if the journal has such a movement. Aircraft NULL: any. */
bool audit_has_measured(
	const struct audit_pad *pad, bool is_arrival, const char *aircraft);
bool audit_has_landed(const struct audit *audit, const char *aircraft);
/* True if another aircraft has an open order in the group, or is above it. */
bool audit_is_moving(const struct audit *audit, const struct audit_pad *pad,
	const char *aircraft);
/* True if the pad is stopped, or closed to this flight, which may be NULL. */
bool audit_is_barred(const struct audit *audit, const struct audit_pad *pad,
	const struct audit_flight *flight);

bool audit_is_cleared(
	const struct audit *audit, const struct audit_flight *flight);
bool audit_is_landing(const struct audit_flight *flight);
bool audit_may_fly(
	const struct audit *audit, const struct audit_flight *flight);
/* True if this port has measured the aircraft on a pad. */
bool audit_is_down(
	const struct audit *audit, const struct audit_flight *flight);
/* True if the port of departure may have reported that it has stayed. */
bool audit_may_have_stayed(
	const struct audit *audit, const struct audit_flight *flight);
/* True if its window is its pilot's emergency. */
bool audit_is_emergency(
	const struct audit *audit, const struct audit_flight *flight);
/* True if that permits a landing now, as far as this port measures. */
bool audit_needs_no_clearance(
	const struct audit *audit, const struct audit_flight *flight);
bool audit_holds_two_groups(
	const struct audit *audit, const struct audit_flight *flight);
bool audit_group_is_cleared(
	const struct audit *audit, const struct audit_flight *flight);
bool audit_group_is_contingent(
	const struct audit *audit, const struct audit_flight *flight);
/* Return why the measurements end this movement, or NULL. */
const char *audit_danger(const struct audit *audit,
	const struct audit_flight *flight, bool is_arrival);
/* True if this aircraft's silence was the pad's only doubt within `span`. */
bool audit_was_unheard(const struct audit *audit, const struct audit_pad *pad,
	const char *aircraft, time_ms span);

/* ---- transactions.c ---- */

/* Return the transaction that this event has answered for good, or NULL. */
const struct audit_tx *audit_on_result(struct audit *audit);
void audit_check_repetitions(struct audit *audit);
/* Return this step's new transaction of a kind, or NULL. It must be about the
 * flight, or without one, about the pad. */
const struct core_tx *audit_submitted(const struct audit *audit,
	enum core_tx_kind kind, const struct audit_pad *pad,
	const struct audit_flight *flight);
/* Compare a new transaction, or its absence (NULL), with a ruling. */
void audit_check_tx(struct audit *audit, struct audit_tx *last,
	const struct audit_pad *pad, enum core_tx_kind kind,
	const struct core_tx *tx, struct ruling ruling);

/* ---- weather.c ---- */

void audit_weather(struct audit *audit);
void audit_weather_reports(struct audit *audit);
/* True if a rule's weather is measured for less than a report's span. */
bool audit_weather_is_new(const struct audit *audit);
/* True if a `clear` must have this weather now. */
bool audit_weather_is(
	const struct audit *audit, const struct core_weather *weather);
void audit_on_weather_sent(
	struct audit *audit, const struct core_weather *weather);

/* ---- orders.c ---- */

/* `is_first`: the step has brought the process its first timetable. */
void audit_interlock(struct audit *audit, struct audit_pad *pad, bool is_first);
void audit_orders(struct audit *audit, struct audit_pad *pad);
void audit_stops(struct audit *audit, struct audit_pad *pad);

/* ---- failures.c ---- */

void audit_failures(struct audit *audit, struct audit_pad *pad);
void audit_false_emergency(struct audit *audit, struct audit_flight *flight);

/* ---- each of these is in the file of its name ---- */

void audit_knowledge(struct audit *audit);
void audit_queries(struct audit *audit);
void audit_reports(struct audit *audit, struct audit_pad *pad);
void audit_clearances(struct audit *audit);

#endif
