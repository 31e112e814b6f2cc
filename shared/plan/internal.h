/* plan/internal.h -- the draft on which the planner's stages work.
 *
 * Each action only says which windows it wants. All later stages are the same
 * for every action; plan.c lists them. A stage that lacks a fact lists the
 * need and goes on, so that one round finds many needs. The draft is then
 * thrown away.
 */
#ifndef PERCH_PLAN_INTERNAL_H
#define PERCH_PLAN_INTERNAL_H

#include "plan/copy.h"
#include "plan/facts_state.h"
#include "plan/stop.h"

enum { PLAN_SIGNING_MS = 20000 }; /* time to read and sign a plan */

#define PLAN_WAIT_MS                                                           \
	(23 * LOCAL_HOUR_MS) /* a search can make a leg so late                \
			      */

struct pad_time {
	int pad;
	time_ms start, end;
};

/* A take-off, a landing or a single slot. */
struct half {
	const struct known_row *row; /* NULL: it is new */
	const struct known_port *port;
	const char *aircraft; /* after the plan */
	unsigned movement, tier;
	struct half *pair; /* the flight's other half, even an ended one */
	struct pad_time old, want;
	size_t flight; /* the position of the plan_flight that it serves */

	bool is_open;   /* the plan may change it: it is in draft.open */
	bool is_edited; /* the request books, moves or reassigns it */
	bool is_gone;   /* the plan cancels it */
	bool is_marked; /* selected, or matched with a wish */
	bool has_asked_history;
	bool is_relied; /* a stage has asked for its record */
	bool has_fixed_pad, has_fixed_end;
	bool is_stranded;  /* the lost legs that lead to it are left out */
	const char *taker; /* the aircraft that a resumed swap names */
	int usual_pad;     /* people expect the aircraft there */

	/* connect.c: the halves of the aircraft's flights before and after. */
	struct half *old_neighbour, *neighbour;
	bool is_visited[2];   /* marks its aircraft before and after the plan */
	struct half *partner; /* the neighbour, if both need one pad */

	bool is_held;       /* a landing lasts until its partner's start */
	time_ms own_end;    /* a landing's turnaround begins then */
	time_ms waits_from; /* its aircraft has no slot from then on; or 0 */

	/* A placed half keeps other halves from this pad and time. */
	bool is_placed;
	struct pad_time kept;

	/* order.c: the window after the steps so far, and after the present
	 * transaction. */
	struct pad_time at, goal;
	unsigned version;
	bool is_booked, is_reassigned, is_split, is_in_tx;
	const char *stand_in; /* has the flight until it is reassigned */
	struct half *twin;    /* replaces it, with another route */
};

/* An owned array of halves. */
struct halves {
	struct half **items;
	size_t count;
};

/* The halves of each aircraft, in a hash table. All arrays are owned. */
struct aircraft_index {
	struct half **halves; /* bucket by bucket */
	size_t *starts;       /* bucket_count + 1 positions in `halves` */
	size_t bucket_count;
};

struct plan_draft {
	struct plan *plan;
	const struct plan_facts *facts;
	const struct plan_request *request;
	time_ms now;
	size_t work_max;

	/* The first halves are the facts' rows, in their order. */
	struct half *halves;
	size_t half_count;
	struct halves open;
	struct halves noted; /* the subject and the other half of each note */
	struct aircraft_index by_aircraft;
	struct port_halves *by_port; /* as in the facts; NULL: no index yet */
	/* The company's flights are known up to this time; 0: not asked for. */
	time_ms fleet_until;
	bool is_too_large;
	bool is_malformed; /* a port, a pad or a value is wrong */
	bool is_reordered; /* a flight gets another neighbour */

	/* A swap gives the flights of the request's aircraft to `giver`. */
	const char *giver;
	char stand_in[PLAN_NAME_SIZE];

	struct flight_copy
		*copies; /* one for each flight; outlasts the draft */
};

/* ---- draft.c ---- */

void draft_open(struct plan_draft *draft);
void draft_close(struct plan_draft *draft);

/* Count work. False: there was too much, so the caller should stop. */
static inline bool draft_spend(struct plan_draft *draft, size_t work)
{
	draft->plan->work += work;
	draft->is_too_large |= draft->plan->work > draft->work_max;
	return !draft->is_too_large;
}

/* True if no further stage can run. */
bool draft_is_stuck(const struct plan_draft *draft);

/* These return true if the facts have the answer, and else list the need. */
bool need_timetable(struct plan_draft *draft, const struct known_port *port,
	time_ms from, time_ms until);
bool need_flights(struct plan_draft *draft, enum plan_need_kind kind,
	const char *aircraft, time_ms from);
/* The same for the company's flights that start before `until`. */
bool need_fleet(struct plan_draft *draft, time_ms from, time_ms until);
/* The same for the company's log of a period. */
bool need_log(struct plan_draft *draft, struct period time);
bool need_history(struct plan_draft *draft, const struct half *half);
/* The same for a half's port, version and flags. */
bool need_record(struct plan_draft *draft, const struct half *half);
/* These return NULL also if there is no such thing. For a port, that is an
 * obstacle. */
const struct known_port *need_port(struct plan_draft *draft, const char *name);
struct half *need_half(struct plan_draft *draft, const struct perch_id *id);

/* Add a note, valid until the next one. Each half can be NULL. */
struct plan_note *draft_note(struct plan_draft *draft, enum plan_level level,
	enum plan_note_kind kind, const struct half *subject,
	const struct half *other);
/* The same for a flight that has only its wish. */
struct plan_note *draft_note_wish(struct plan_draft *draft,
	enum plan_level level, enum plan_note_kind kind, size_t flight,
	const struct half *other);

struct half *draft_find(
	const struct plan_draft *draft, const struct perch_id *id);
struct half *draft_add(struct plan_draft *draft, const struct half *half);
void draft_touch(struct plan_draft *draft, struct half *half, size_t flight);
/* List an aircraft's live halves in the order of their flights: as booked, or
 * as wanted. */
struct halves draft_day(
	struct plan_draft *draft, const char *aircraft, bool is_old);

/* ---- index.c ---- */

/* Build an index again, after halves have got other aircraft or other times. */
void index_aircraft(struct plan_draft *draft);
void index_ports(struct plan_draft *draft);
void index_free(struct plan_draft *draft);
/* These return a borrowed list, which can have further halves, and count it as
 * work. The first has the halves that have an aircraft before or after the
 * plan. The second has the open halves of a port that overlap a period, as
 * booked, as wanted, or between the two. */
struct halves index_of_aircraft(struct plan_draft *draft, const char *aircraft);
struct halves index_near(struct plan_draft *draft,
	const struct known_port *port, time_ms from, time_ms until);

/* ---- half.c ---- */

void halves_add(struct halves *list, struct half *half);
void halves_sort(
	struct halves *list, int (*compare)(const void *, const void *));
/* Compare by wanted start. Ties do not depend on the order of the facts. */
int halves_by_start(const void *a, const void *b);

struct plan_window half_window(const struct half *half, struct pad_time time);
/* Return the take-off of a flight, or the half itself if there is none. */
struct half *half_first(struct half *half);
/* Return the other half if both are live, or NULL. */
struct half *half_live_pair(const struct half *half);
bool half_is_live(const struct half *half);    /* new, or has its window */
bool half_is_planned(const struct half *half); /* and is not under way */
bool half_can_change(const struct half *half); /* nor is its other half */
bool half_is_dropped(const struct half *half); /* has ended unused */
bool half_is_on_pad(const struct half *half);
bool half_changes_aircraft(const struct half *half);
/* True if the ledger would let a half take another pad. */
bool half_can_change_pad(const struct half *half, time_ms now);
bool half_has_fixed_pad(
	const struct half *half, const struct plan_draft *draft);
/* True if the aircraft spends a night off the pad between two halves. */
bool half_rests_off_pad(const struct half *landing, const struct half *take_off,
	const struct plan_request *request);
/* True if a wish names another alternate than a booked landing has. */
bool half_lacks_alternate(
	const struct half *landing, const struct plan_wish *wish);
enum stop_limit half_limit(
	const struct half *landing, time_ms end, time_ms now);
/* Return the earliest end to which a half can be cut for the take-off after it.
 */
time_ms half_first_end(
	const struct half *half, time_ms take_off_ms, time_ms now);

/* True if there is a half, and it leaves its aircraft on the pad. */
static inline bool half_is_landing(const struct half *half)
{
	return half != NULL &&
	       (half->movement == PERCH_ARRIVAL || half_is_on_pad(half));
}

static inline bool half_is_take_off(const struct half *half)
{
	return half != NULL && half->movement == PERCH_DEPARTURE &&
	       !half_is_on_pad(half);
}

time_ms port_buffers(const struct known_port *port);
/* Return the local date of a moment, as its midnight in UTC, and the local time
 * of day. */
time_ms port_date(const struct known_port *port, time_ms at);
time_ms port_time_of_day(const struct known_port *port, time_ms at);
/* True if a working day ends between a landing and a take-off at this port. */
bool port_is_night(
	const struct known_port *port, time_ms lands, time_ms leaves);

/* ---- past.c ---- */

/* Return a booked landing's length without any turnaround; 0: unknown. */
time_ms past_own_length(struct plan_draft *draft, const struct half *landing);
/* Return a half as it was booked, before any go-around or diversion. */
struct plan_slot past_booked_slot(const struct half *half);
/* Return the start with which a half was first booked, as far as that is known.
 */
time_ms past_first_start(struct plan_draft *draft, const struct half *half);
/* The same for its start just before a block. */
time_ms past_start_at(
	struct plan_draft *draft, const struct half *half, uint64_t height);
/* Return the block that has ended a half; 0: unknown. */
uint64_t past_end_height(struct plan_draft *draft, const struct half *half);
/* True for two booked flights of one aircraft between the same ports. */
bool past_is_same_route(const struct half *first, const struct half *other);
/* Return the take-off that was last booked in place of a dropped one, or NULL.
 */
struct half *past_successor(
	struct plan_draft *draft, const struct half *dropped);
/* Return the landing of an aircraft's last flown flight, or NULL. */
const struct half *past_last_landing(
	struct plan_draft *draft, const char *aircraft);

/* ---- the stages ---- */

/* select.c: list the first half of each selected flight, in order of start. */
struct halves select_flights(struct plan_draft *draft);
/* True if the request names each of its flights. */
bool select_is_explicit(const struct plan_request *request);
/* match.c: give each of the plan's flights its status, and write the take-off
 * that is booked for it, or NULL. */
void match_flights(struct plan_draft *draft, struct half **booked);

void edit_flights(struct plan_draft *draft);
void search_times(struct plan_draft *draft);
/* Set the `old_neighbour` of an aircraft's halves. */
void connect_booked(struct plan_draft *draft, const char *aircraft);
void connect_flights(struct plan_draft *draft);
void choose_pads(struct plan_draft *draft);
void order_steps(struct plan_draft *draft);

/* proof.c: write plan.unproved. */
void proof_list_unproved(struct plan_draft *draft);

/* causes.c: mark the notes of a finished plan that repeat a cause. */
void causes_merge(struct plan *plan, const struct plan_request *request);

#endif
