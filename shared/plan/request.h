/* plan/request.h -- a dispatcher's request: book flights, or select booked
 * flights and change them.
 *
 * Times are Unix ms. A field that an action does not name is ignored, and zero
 * is each field's default.
 */
#ifndef PERCH_PLAN_REQUEST_H
#define PERCH_PLAN_REQUEST_H

#include <perch/client.h>

#include "contract/policy/local_time.h"

enum {
	PLAN_NAME_SIZE = PERCH_NAME_MAX + 1,
	PLAN_FLIGHTS_MAX = 2000, /* that one request books or changes */
};

enum plan_action {
	PLAN_BOOK,   /* `flights` */
	PLAN_IMPORT, /* those `flights` that are not booked yet; `changes` */
	/* The other actions apply to the selection. */
	PLAN_REPEAT, /* copy it to `weekdays`, up to `last_date` */
	PLAN_REBOOK, /* book ended flights again, at the first free times */
	PLAN_DELAY,  /* move it `by_ms`; a single flight also to `pads` */
	/* Move a reservation without its other half: `by_ms`, to `pads[0]`, and
	 * with `length_ms`. */
	PLAN_AMEND,
	PLAN_CANCEL,
	PLAN_REASSIGN, /* give it to `aircraft`; see `swaps` */
};

enum plan_scope {
	PLAN_FLIGHT, /* the flights of `selected` */
	PLAN_DAY,    /* also the rest of their aircraft's working day */
	PLAN_FLEET,  /* also that time of the company's other aircraft */
};

/* How an import treats a row that differs from its booked flight. */
enum plan_changes {
	/* Like PLAN_KEEP, but a row is an obstacle if it may as well be a
	 * further flight: it has another departure, port or aircraft. */
	PLAN_ASK,
	PLAN_KEEP,  /* the booked flight stays, and the row is left out */
	PLAN_APPLY, /* the booked flight is changed */
	PLAN_ADD,   /* such a row is a further flight */
};

/* A flight to book. Without a second port, it is a single slot. */
struct plan_wish {
	char aircraft[PLAN_NAME_SIZE]; /* the ledger's form, or empty */
	struct plan_slot {
		char port[PLAN_NAME_SIZE];
		char pad[PLAN_NAME_SIZE]; /* empty: any */
		time_ms start;
		/* 0: the port's own, but a round trip's take-off ends halfway
		 * to its landing. */
		time_ms length_ms;
	} halves[2];       /* take-off and landing */
	bool prefers_pads; /* other pads will do if these are taken */
	char alternate_port[PLAN_NAME_SIZE];
	char alternate_pad[PLAN_NAME_SIZE]; /* empty: the planner chooses */
	unsigned tier;
	size_t row; /* a file's row, or 0 */
};

struct plan_selected {
	struct perch_id id; /* either half of a flight, or a single slot */
	/* To finish an interrupted delay, list its reservations with their old
	 * starts. Each moves alone, and only if it still has that start. */
	time_ms start;
	/* To finish an interrupted swap, list its flights, each with the
	 * aircraft that it is to get. */
	char aircraft[PLAN_NAME_SIZE];
};

struct plan_request {
	enum plan_action action;

	const struct plan_wish *flights;
	size_t flight_count;
	enum plan_changes changes;
	/* PLAN_BOOK: take the first free times from the wished ones on. No
	 * flight or stop gets shorter. A past departure means "the soonest". */
	bool searches;
	time_ms step_ms; /* between the times that it tries; 0: a minute */

	const struct plan_selected *selected;
	size_t selected_count;
	enum plan_scope scope;
	/* Also select each flight on later days: with the same aircraft, ports
	 * and local time, now or when it was booked. */
	bool is_series;

	time_ms by_ms;                /* negative: earlier */
	char pads[2][PLAN_NAME_SIZE]; /* empty: the same pad */
	time_ms length_ms;            /* 0: the same length */
	char aircraft[PLAN_NAME_SIZE];
	/* PLAN_REASSIGN: the selection's aircraft gets the flights that
	 * `aircraft` has in the same time. The ledger never lets an aircraft
	 * have two flights at once, so some flights pass through `stand_in`.
	 * Empty: an id that no aircraft has, and so without class and mass. */
	bool swaps;
	char stand_in[PLAN_NAME_SIZE];
	unsigned weekdays; /* bit 0: Monday */
	time_ms last_date; /* a local date, as its midnight in UTC */
	/* PLAN_REPEAT: leave out an aircraft's day that has an obstacle. */
	bool skips_days;

	/* The stops between an aircraft's legs; stop.h has the rule. */
	bool holds_nights; /* false: the aircraft is off the pad at night */
	bool changes_pads; /* a booked stop may move to a free pad */
	bool allows_jumps; /* people carry the aircraft where legs do not meet
			    */
	bool is_carried;   /* they always do: allow any pad, and hold none */

	bool is_one_by_one; /* a transaction for each flight, where possible */
	/* The first of equally good pads. Programs that book at the same moment
	 * can avoid each other with a random number. */
	unsigned first_pad;
};

#endif
