/* plan/places.h -- the places where an aircraft in the air can land.
 *
 * Pilot, dispatcher, wallet and a program's policy all choose from this list. A
 *program makes it in three steps:
 *
 *	places_begin	chooses the ports; fetch the facts of each
 *	places_find	finds each pad's first free slot
 *	places_next	while it has a go-around: make a dry run; places_take
 *
 * The ledger does not know where an aircraft is. The list assumes that it flies
 * straight and on time.
 */
#ifndef PERCH_PLAN_PLACES_H
#define PERCH_PLAN_PLACES_H

#include "contract/readiness/readiness.h"
#include "geo/position.h"
#include "plan/plan.h"
#include "text/json.h"

enum {
	PLACES_NEARBY_MAX = 5,
	PLACES_PORTS_MAX = 3 + PLACES_NEARBY_MAX,
	PLACES_MAX = PERCH_PADS_MAX + PLACES_PORTS_MAX - 1,
	PLACES_SLOT_MS_MIN = 2 * 60000,
	PLACES_LEAD_MS = 30000, /* time to choose and sign a slot */
};

/* The list has this order. */
enum place_kind {
	PLACE_SAME_PAD,
	PLACE_SAME_PORT,
	PLACE_ALTERNATE,
	PLACE_BACK, /* the port of departure */
	PLACE_NEARBY,
};

/* Each is worse than the one before it. */
enum place_status {
	PLACE_FREE,
	PLACE_REFUSED, /* by a rule of the port or of the ledger */
	PLACE_TAKEN,
	PLACE_LOCKED, /* plan/locked.h */
	PLACE_OCCUPIED,
	PLACE_UNUSABLE,
	PLACE_CLOSED,
	PLACE_STOPPED, /* by the staff: not even an emergency may land */
};

/* A text for people. Both parts can be empty. */
struct place_remark {
	const char *sentence; /* for po_text, or NULL */
	char detail[PLAN_DETAIL_SIZE];
};

struct landing_place {
	const struct place_port *port;
	char pad[PLAN_NAME_SIZE];
	enum place_kind kind;
	enum place_status status;   /* for a go-around */
	enum place_status now;      /* for an emergency, which ignores rules */
	struct place_remark remark; /* why it is not free, or a warning */

	/* A closed place has these. */
	time_ms closed_until; /* 0: the closure has no end */
	char closed_for[PLAN_DETAIL_SIZE];
	bool is_blocked; /* not even an emergency that insists can land */
	/* Nobody knows when the pad can take a landing: it has an obstacle now,
	 * or a withdrawn lock that waits for the port's report. */
	bool is_held_up;

	struct position position; /* not valid: the ledger has none */
	double elevation_m;
	/* From the landing's pad. Unless both have a position, this is the
	 * distance of their ports. Negative: unknown. */
	int64_t distance_m;

	/* A free place has these. */
	time_ms start, end;
	bool is_tried, has_price, has_bad_weather;
	struct plan_price price; /* an operator signs this limit */
	time_ms drawback_ms;     /* the wait, and a time for each risk */
};

struct place_port {
	char name[PLAN_NAME_SIZE];
	enum place_kind kind;
	int64_t distance_m; /* from the landing's port; negative: unknown */
	time_ms arrival;    /* an estimate */
	enum readiness_state readiness; /* the program sets this */
	unsigned bad_weather; /* the pads at which it may forbid a landing */
	char weather_rule[PLAN_DETAIL_SIZE];

	struct landing_place pads[PERCH_PADS_MAX];
	size_t pad_count;
};

/* The facts that only a landing's history has. All zeros: it is unknown. */
struct landing_past {
	time_ms due; /* its start before any go-around or emergency */
};

struct place_question {
	struct perch_reservation landing;
	struct landing_past past;
	/* The flight's take-off. The port is empty if that is not known. */
	char origin[PLAN_NAME_SIZE];
	time_ms left;
	/* NULL, or the one pad to list, which can be at any port. */
	const char *only_port, *only_pad;
	/* List only the pads of the landing's port, and the booked alternate.
	 */
	bool only_booked;
	/* A program signs the choice at once, so a slot begins as early as it
	 * can. A person's slots leave time to choose, and have round times. */
	bool is_immediate;
	bool is_japanese;
	time_ms now;
};

/* A list points into itself, so it cannot be copied. It is too large for the
 * stack. */
struct place_list {
	struct place_question question;
	struct place_port ports[PLACES_PORTS_MAX];
	size_t port_count;
	time_ms arrival;      /* the estimate for the landing's port */
	struct period period; /* for each port's PLAN_NEED_TIMETABLE */

	/* The result: each pad of the landing's port, and the best pad of each
	 * other port. It is final when places_next returns NULL. */
	struct landing_place *places[PLACES_MAX];
	size_t count;
	const struct landing_place *best; /* NULL: none is good advice */
};

/* Take a landing's next change: its operation, and the start after it. */
void places_follow(struct landing_past *past, unsigned cause, time_ms start);
/* Set a question's flight from its halves, in any order. `other` can be NULL.
 * False: the flight has ended. */
bool places_set_flight(struct place_question *question,
	const struct perch_reservation *half,
	const struct perch_reservation *other);
/* `locations`: those of all ports, in any order. */
void places_begin(struct place_list *list,
	const struct place_question *question,
	const struct perch_location *locations, size_t location_count);
/* Apply a port's rules about the weather to its last report. The ledger applies
 * them only to a clearance, so a dry run does not find them. */
void places_add_weather(const struct place_list *list, struct place_port *port,
	const struct perch_port *record, const struct perch_policy *policy);
/* The facts have each port with its timetable. A port that they lack is left
 * out. */
void places_find(struct place_list *list, const struct plan_facts *facts);

/* Return the next place that needs a dry run, or NULL. */
struct landing_place *places_next(struct place_list *list);
/* Append the go-around to a free place, with its price as the limit. */
enum perch_err places_write(struct perch_tx *tx, const struct place_list *list,
	const struct landing_place *place);
/* Take the outcome of that go-around. True: it is granted. A slot that is not
 * granted is tried once more, with the least length. */
bool places_take(struct place_list *list, struct landing_place *place,
	const struct perch_outcome *outcome);
/* Take its quote. Without one, the price is unknown. */
void places_set_price(
	struct landing_place *place, const struct perch_outcome *quote);

/* The limits of a policy's choice. All zeros: it has none. */
struct place_wishes {
	bool has_limits;
	uint64_t max_price, max_hourly;
	const char *currency; /* see plan_limit_applies; NULL: any */
	/* Bit i stands for places[i]: never take it; take it only if no other
	 * place will do. */
	unsigned barred, last;
};

/* Choose from a final list for an aircraft that has waited in vain: a pad of
 * the same port that is usable now, else the alternate, else the earliest slot.
 * NULL: there is none, or the landing has that slot already. */
const struct landing_place *places_choose(
	const struct place_list *list, const struct place_wishes *wishes);

/* True if the pad is closed now, or if a closure leaves it no slot. */
bool place_is_closed(const struct landing_place *place);
/* Write the places of a final list in the order for people, and return their
 * number. Usable places are first. One place stands for all closed pads of its
 * port. The desk's place_choice.js has the same order. */
size_t places_arrange(const struct landing_place *out[PLACES_MAX],
	const struct place_list *list);

/* Return a place's remark in the question's language. */
const char *place_remark_text(char out[PLAN_TEXT_SIZE],
	const struct place_list *list, const struct landing_place *place);
/* Add the fields `reservation`, `version` and `places` to an object. */
void places_put_json(struct json *json, const struct place_list *list);

#endif
