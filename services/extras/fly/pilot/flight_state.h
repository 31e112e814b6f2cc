/* fly/pilot/flight_state.h -- the part of a pilot's state that begins anew with
 * each flight. pilot_state.h has the rest, and explains the members `call`.
 */
#ifndef PERCH_FLY_PILOT_FLIGHT_STATE_H
#define PERCH_FLY_PILOT_FLIGHT_STATE_H

#include "goal.h"
#include "client/history.h"
#include "pilot.h"

/* A pad that never clears must not make a flight pay again and again. */
enum { PILOT_DIVERSIONS_MAX = 6 };
/* The windows of a pad rarely overlap, so it has one or two occupants. */
enum { PILOT_OCCUPANTS_MAX = 8 };

struct pilot_pad {
	char port[PERCH_NAME_MAX + 1], pad[PERCH_NAME_MAX + 1];
};

/* The pilot's last go-around, until the history shows it. Any other go-around
 * is a colleague's. */
struct pilot_move {
	struct pilot_pad to;
	time_ms valid_until;
	bool is_unanswered;
	uint64_t height;          /* its block, from the receipt; or 0 */
	time_ms arrives_at;       /* the estimate for a diversion; else 0 */
	struct position position; /* that of a diversion's pad, by the list */
};

/* A go-around that the policy has chosen. */
struct pilot_diversion {
	struct pilot_pad to;
	time_ms start, end, arrives_at;
	struct position position;
	uint64_t price, hourly;
	char currency[PILOT_CURRENCY_SIZE];
};

/* Half of the followed flight. Its source is the evaluator's history, which
 * permits no movement: only `proof` does. */
struct pilot_leg {
	bool exists;
	struct perch_reservation reservation; /* newest state that was read */
	struct history_cursor cursor;
	uint64_t read_height; /* the history is complete up to this block */
	bool may_be_lost;     /* it was not read since a restore */
	uint64_t history_call, proof_call;
	uint64_t request_call, timetable_call, reason_call;
	/* The pilot's `head_height` and `head_count` at the last history call,
	 * and the last count whose height the evaluator has shown. */
	uint64_t asked_height, asked_count, shown_count;

	bool has_requested;  /* a request was ever signed */
	bool is_requested;   /* one is open */
	bool is_unconfirmed; /* the ledger has not taken the last one */
	uint64_t request_height, renewal_height;
	unsigned request_refusal; /* why it has not, or 0 */
	bool is_renewal;
	unsigned refusal; /* why the open request waits, or 0 */
	time_ms ask_at, renew_at, explain_at;
	time_ms waits_since; /* the clearance was first needed */

	/* The block since which it is cleared. An older proof is of a clearance
	 * that was withdrawn, even if an emergency has kept its nonce. */
	uint64_t cleared_since;
	uint64_t cleared_height; /* block of a clearance that lacks its proof */
	struct perch_clearance proof;
	/* The clearance that `proof` renews. It counts until the port is proved
	 * again. */
	struct perch_clearance renewed;
	/* `proof` ends with the window, before the estimated touchdown. */
	bool is_cut_short;
	time_ms short_since; /* the window ends before the touchdown; or 0 */
	/* The first request for a new window since the last telemetry or
	 * go-around; or 0. */
	time_ms late_since;

	bool has_flags;     /* the timetable was read since the last change */
	time_ms changed_at; /* that change was read then */
	bool is_used;       /* that change reported a cleared movement */
	/* The landing was reported, and has not been recalled since. */
	bool was_on_pad;
	/* The crew was warned that something else is on the pad. */
	bool is_doubted;
	bool is_emergency; /* by its flag, or by a receipt that is newer */
	/* The port has withdrawn the take-off's clearance, or a colleague has
	 * broken off or moved the landing. The next request must come from a
	 * person. */
	bool awaits_person;
	/* That stop's block time, and the nonce of the last request before it.
	 * A restore can lose the stop, and bring that request back. */
	time_ms stopped_at;
	uint64_t stopped_nonce;
	/* From the receipt of the pilot's last go-around. The next request
	 * needs that version, and must not wait for the history. */
	unsigned own_version;
	struct pilot_pad sent_to; /* by that colleague, or empty */
	struct pilot_move move;
	struct pilot_diversion diversion; /* the last one that was sent */
	/* A restore may have lost that diversion. Until this time, the pilot
	 * sends it again, and uses no other pad. Then it reports the loss, and
	 * sets 0. */
	time_ms repeat_until;
	time_ms repeat_at;    /* no go-around is sent again before then */
	time_ms sent_away_at; /* by a colleague, or by the policy */
	/* A change up to this version, from before `began`, was meant for an
	 * earlier run. */
	unsigned old_version;
	time_ms old_time; /* the last change that was read before a restore */
};

/* The signs of other aircraft on a pad, in one timetable. */
struct pilot_occupants {
	unsigned count; /* aircraft or objects that bar a landing */
	struct perch_id ids[PILOT_OCCUPANTS_MAX]; /* their reservations */
	size_t ids_count;
	bool has_report; /* a person or a device has reported one of them */
	struct perch_standing report;
	uint64_t incursions; /* the count of a blocked pad; else 0 */
};

/* The state of the next movement's pad, and the other aircraft at it. */
struct pilot_traffic {
	const struct site *site; /* NULL: nothing is known */
	uint64_t call;
	time_ms read_at;
	uint64_t height;     /* the last timetable that was answered */
	time_ms answered_at; /* that timetable */
	struct pilot_occupants occupants;
	bool has_own_lock; /* the port has yet to report on this movement */
	/* The aircraft of a lock that is in the way, or empty. */
	char locked_by[PERCH_NAME_MAX + 1];
	bool is_lock_overdue;
	bool exceeds_share;     /* see locked_share */
	bool is_stopped;        /* by the staff: a person may be on it */
	struct perch_stop stop; /* the oldest one */
	unsigned newest_stop;   /* the highest number of a stop so far */
	unsigned hazards;       /* as in struct next_pad */
	time_ms closed_from;    /* the start of its latest closure, or 0 */
	struct perch_closure closure;     /* the present one that ends last */
	char fault[PILOT_TEXT_SIZE / 2];  /* the device's report, or empty */
	bool had_fault;                   /* at any time of this wait */
	bool is_reported;                 /* the staff see another aircraft */
	char leaving[PERCH_NAME_MAX + 1]; /* stands there, or takes off next */
	char waiting[PERCH_NAME_MAX + 1]; /* is in the air, and needs the pad */
};

/* An aircraft in the air that cannot land, and its diversions. */
struct pilot_wait {
	time_ms since; /* 0: it does not wait */
	uint64_t call;
	time_ms read_at; /* the list of places, in this wait; or 0 */
	bool has_failed; /* that reading */
	unsigned tries;  /* evaluators that have just offered no usable place */
	bool has_listed, is_too_dear;
	bool awaits_person;      /* as the landing did when this wait began */
	struct pilot_pad advice; /* the last list has named this pad */

	time_ms arrives_at; /* at the place of the last diversion, or 0 */
	size_t left_count;
	struct pilot_pad left[PILOT_DIVERSIONS_MAX];
};

/* The current flight. It is zeroed for the next one. */
struct pilot_flight {
	bool is_followed; /* `legs` are those of booked[0] */
	struct pilot_leg legs[2];
	/* The pilot itself may have cancelled the mission's next flight. */
	bool has_dropped_later;
	struct position armed_on; /* its last place, if it was armed there */
	bool was_unheard;         /* a radio gap has followed that place */
	unsigned generation;      /* the mission for which `booked` was read */
	struct hop planned; /* the mission's hop, as last seen in the air */
	struct pilot_traffic traffic;
	/* The landing pad if its last timetable had no closure, or NULL. */
	const struct site *open_site;
	struct site booked_site; /* stands in for an autopilot's site */
	time_ms change_at;       /* no change is tried before then */
	unsigned paid_changes;

	/* Before the take-off. */
	const struct site *cleared_site; /* as the screen says, or NULL */
	bool is_unwanted; /* the mission has changed, and needs other flights */
	bool is_resting;  /* a planned stop needs no clearance yet */
	bool has_sent_abort, has_given_back, has_tried_left_over;
	unsigned lost_state;   /* how its slot has ended */
	unsigned restarts;     /* the aircraft's, while it had its slot */
	time_ms differs_since; /* from the mission; 0: it does not */

	/* After it. */
	bool was_in_air;
	bool was_breaking_off;      /* its mission, when last seen in the air */
	bool is_down;               /* last seen disarmed on the ground */
	const struct site *down_on; /* the pad of its touchdown, or NULL */
	bool has_touched_down; /* the aircraft was seen on its booked pad */
	struct perch_rate landing_rate; /* of its last landing with a price */
	bool awaits_desk; /* its last booking was refused for the price */
	struct goal goal;
	struct pilot_wait wait;
	bool has_declared;
	uint64_t emergency_call;
	time_ms declare_at;
	time_ms unanswered_until; /* a block can take such an emergency */
	struct perch_reservation declared; /* the landing at that time */
	bool has_tried_cancels, has_tried_ending, has_ended_landing;
};

#endif
