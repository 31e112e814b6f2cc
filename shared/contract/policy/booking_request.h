/* contract/policy/booking_request.h -- a request for a window, and the state of
 * its check.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_POLICY_BOOKING_REQUEST_H
#define PERCH_CONTRACT_POLICY_BOOKING_REQUEST_H

#include "contract/state/policy_layout.h"

/*
 * Ports write their rules themselves, so their cost must have a limit. Work is
 * counted in steps of about 5 ns, in state.rules_work. Each operation checks
 * its own window once. All other work of a transaction ends at TX_WORK_MAX:
 * free slots, waiting lists and alternates. The limit is for one transaction,
 * so no party can use up that of another.
 */
enum { TX_WORK_MAX = 1 << 17 };

/* A request for a window, as a port's policy sees it. */
struct booking_request {
	struct window window;
	/* The part of the window that the rules check; {0, 0}: all of it. */
	struct period part;
	uint32_t party; /* the operator; TABLE_NONE: anybody */
	uint32_t self;  /* the reservation that it changes, or TABLE_NONE */
	struct view aircraft;
	uint8_t movement, tier;
	const struct id *pair; /* the flight's other half, or NULL */
	/* The window that this transaction gives that half; {0, 0}: none. */
	struct period pair_time;
	/* Sets of fields. A rule is left out if it reads one of `skipped`, or
	 * none of `needed` (0: any). Rules about the weather are left out
	 * unless that is needed. */
	uint32_t skipped, needed;
	bool only_authority; /* leave out the rules that the port has set */
};

/* A booking request, and the fields that were computed for it so far. */
struct policy_check {
	const struct state *state;
	const struct port *port;
	const struct policy *policy; /* an empty one if the port has none */
	struct booking_request request;
	uint32_t known; /* set of the fields in `values` */
	int64_t values[FIELD_COUNT];
	time_ms calendar_at; /* moment of the fields of the calendar */
	bool for_authority;  /* `holiday` is by the list of the authority */
	bool lacks_holidays; /* the last hours had no value */
	/* The last search of the sun: `daylight` has one value in this time. */
	struct period sun_time;
	bool is_day, sun_changes; /* the latter: at the end of that time */
	time_ms gap;
	struct period week; /* the week in which the operator has week_time */
	time_ms week_time;
	size_t work; /* steps and reservations so far; the same on all nodes */
};

#endif
