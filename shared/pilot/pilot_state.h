/* pilot/pilot_state.h -- the state of a pilot.
 *
 * A member whose name ends in `call` has the ticket of an open call, or 0.
 * Zeroing it drops the answer.
 */
#ifndef PERCH_PILOT_PILOT_STATE_H
#define PERCH_PILOT_PILOT_STATE_H

#include "goal.h"
#include "history.h"
#include "pilot.h"

enum {
	PILOT_HALVES_MAX = 2 * MISSION_LEGS_MAX,
	PILOT_ENTRIES_MAX = 3 * PILOT_HALVES_MAX,
	PILOT_KEYS_MAX = 16,
	PILOT_DIVERSIONS_MAX = 6, /* by the policy, in one flight */
};

struct pilot_pad {
	char port[PERCH_NAME_MAX + 1], pad[PERCH_NAME_MAX + 1];
};

/* The pilot's last go-around, until the history shows it. Any other go-around
 * is a colleague's. */
struct pilot_move {
	struct pilot_pad to;
	time_ms valid_until;
	bool is_unanswered;
	uint64_t height;    /* its block, from the receipt; or 0 */
	time_ms arrives_at; /* the estimate for a diversion; else 0 */
};

/* Half of the followed flight. Its source is the evaluator's history, which
 * permits no movement: only `proof` does. */
struct pilot_leg {
	bool exists;
	struct perch_reservation reservation; /* newest state that was read */
	struct history_cursor cursor;
	uint64_t read_height; /* the history is complete up to this block */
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

	uint64_t cleared_height; /* block of a clearance that lacks its proof */
	struct perch_clearance proof;
	bool is_cut_short; /* `proof` ends with the window, before the touchdown
			    */
	time_ms short_since; /* the window ends before the touchdown; or 0 */

	bool has_flags;     /* the timetable was read since the last change */
	time_ms changed_at; /* that change was read then */
	bool is_used;       /* that change reported a cleared movement */
	bool was_on_pad;
	bool is_left_over; /* see landing_is_left_over */
	bool is_emergency; /* contingent by its operator's declaration */
	/* The port has withdrawn the take-off's clearance, or a colleague has
	 * broken off or moved the landing. The next request must come from a
	 * person, and then has a nonce above `stop_nonce`. */
	bool awaits_person;
	uint64_t stop_nonce;
	struct pilot_pad sent_to; /* by that colleague, or empty */
	struct pilot_move move;
	time_ms sent_away_at; /* by a colleague, or by the policy */
	/* A change up to this version, from before `began`, was meant for an
	 * earlier run. */
	unsigned old_version;
};

/* The state of the next movement's pad, and the other aircraft at it. */
struct pilot_traffic {
	const struct site *site; /* NULL: nothing is known */
	uint64_t call;
	time_ms read_at;
	bool is_occupied;
	bool is_stopped;        /* by the staff: a person may be on it */
	struct perch_stop stop; /* the oldest one */
	/* The start of the pad's latest closure, or 0; and when the crew was
	 * warned. */
	time_ms closed_from, warned_at;
	struct perch_closure closure;     /* the present one that ends last */
	char fault[PILOT_TEXT_SIZE / 2];  /* of its device, or empty */
	char leaving[PERCH_NAME_MAX + 1]; /* stands there, or takes off next */
	char waiting[PERCH_NAME_MAX + 1]; /* is in the air, and needs the pad */
};

/* An aircraft in the air that cannot land, and its diversions. */
struct pilot_wait {
	time_ms since; /* 0: it does not wait */
	uint64_t call;
	time_ms read_at; /* the list of places, in this wait; or 0 */
	bool has_failed; /* that reading */
	bool has_listed, is_too_dear;
	struct pilot_pad advice; /* in the list that was shown */

	time_ms arrives_at; /* at the place of the last diversion, or 0 */
	size_t left_count;
	struct pilot_pad left[PILOT_DIVERSIONS_MAX];
};

/* The current flight. It is zeroed for the next one. */
struct pilot_flight {
	bool is_followed; /* `legs` are those of booked[0] */
	struct pilot_leg legs[2];
	bool has_dropped_later; /* the pilot itself may have cancelled the next
				 */
	struct position armed_on; /* its last place, if it was armed there */
	bool was_unheard;         /* a radio gap has followed that place */
	unsigned generation;      /* the mission for which `booked` was read */
	struct hop planned; /* the mission's hop, as last seen in the air */
	struct pilot_traffic traffic;
	struct site
		booked_site; /* without an autopilot: the pad of `traffic` */
	time_ms change_at;   /* no change is tried before then */
	unsigned paid_changes;

	/* Before the take-off. */
	const struct site *cleared_site; /* as the screen says, or NULL */
	bool is_unwanted; /* the mission has changed, and needs other flights */
	bool is_resting;  /* a planned stop needs no clearance yet */
	bool has_sent_abort, has_given_back, keeps_left_over;
	unsigned lost_state;   /* how its slot has ended */
	unsigned restarts;     /* the aircraft's, while it had its slot */
	time_ms differs_since; /* from the mission; 0: it does not */

	/* After it. */
	bool was_in_air;
	bool was_breaking_off;      /* its mission, when last seen in the air */
	bool is_down;               /* last seen disarmed on the ground */
	const struct site *down_on; /* the pad of its touchdown, or NULL */
	struct goal goal;
	struct pilot_wait wait;
	bool has_declared;
	bool is_insisting; /* the last emergency sent may open a closed pad */
	bool was_if_open;  /* the one in force may not */
	uint64_t emergency_call;
	time_ms declare_at;
	struct perch_reservation declared; /* the landing at that time */
	bool has_tried_cancels, has_tried_ending, has_ended_landing;
};

/* A flight on the ledger. A half in a field is all zero. */
struct booked_flight {
	struct perch_reservation halves[2];
};

/* A reservation of the aircraft, as the last survey has read it. */
struct pilot_entry {
	struct perch_reservation reservation;
	struct history_cursor cursor;
	enum { ENTRY_READ, ENTRY_HISTORY, ENTRY_TIMETABLE } needs;
	uint64_t call;
	bool is_own; /* a pilot has booked it, and not the desk */
	bool is_left_over;
	bool is_next;    /* one of the first unused reservations */
	bool is_listed;  /* the flight log shows it as live */
	bool is_new;     /* was booked, and no flight log has shown it yet */
	bool is_counted; /* towards the mission's price */
	uint64_t before; /* its price before it was counted */
};

struct pilot_survey {
	enum {
		SURVEY_IDLE,
		SURVEY_HEAD,
		SURVEY_LOG,
		SURVEY_PARTY,
		SURVEY_ENTRIES,
		SURVEY_ENDED, /* only during the step that has ended it */
	} stage;
	bool is_complete; /* the evaluator has answered all, and is current */
	uint64_t call;
	uint64_t height; /* the evaluator must have this block */
	time_ms began, behind_until;
	unsigned pages;
	uint8_t next[32];
	bool has_other_keys, has_read_party;
	size_t unused_count;
	struct pilot_entry *unused[PILOT_HALVES_MAX]; /* ordered by time */
	struct pilot_entry *stay; /* the landing that is on a pad, or NULL */
};

typedef void pilot_handler(struct pilot *, const struct pilot_answer *);

/* The change of the ledger that is under way. It can take several calls. */
struct pilot_change {
	uint64_t call;
	pilot_handler *on_answer, *on_end;
	time_ms called_at, began;
	unsigned tries;
	bool may_pay; /* pilot_try agrees to a price, within the limits */
	bool was_on_ground, had_declared; /* these three at its beginning */
	const struct site *site;

	/* A new window for the landing. */
	bool is_move, was_slow;
	struct perch_reservation old; /* or the stay before a booking */
	time_ms start;
	uint64_t bid, forfeit;
	char currency[PILOT_CURRENCY_SIZE];

	/* A booking of the hops from `first` on. */
	struct trip_route route;
	size_t first;
	time_ms depart, latest;

	struct pilot_window {
		const struct site *site; /* NULL: the stay */
		time_ms start;
	} windows[PILOT_BOOKING_OPS_MAX];
};

/* The company for which the key signs. */
struct pilot_company {
	uint64_t call;
	time_ms ask_at; /* 0: no call has ended yet */
	bool has_own_key;
	bool is_locked_out; /* the network refuses the key */
	bool is_removed;    /* the key's device */
	time_ms until;      /* the device's end; 0: none */
	size_t key_count;
	struct perch_key keys[PILOT_KEYS_MAX]; /* the present one is first */
};

/* The time between two missions. */
struct pilot_pause {
	bool is_on;
	unsigned generation, restarts; /* at its beginning */
	bool was_armed, was_manual;
	time_ms busy_at;
	struct perch_reservation
		stay;           /* the last landing, until it is extended */
	time_ms unanswered_end; /* its end before an unanswered extension */
};

struct pilot {
	struct pilot_settings settings;
	time_ms now;
	struct pilot_actions *out;
	uint64_t tickets;
	bool has_ended;
	enum pilot_outcome outcome; /* the last mission's */

	/* The aircraft. */
	struct aircraft_status aircraft;
	struct trip_route route; /* the rest of the mission */
	time_ms received_at, in_air_at, on_ground_at;

	/* The ledger. */
	struct pilot_company company;
	uint64_t head_call;
	uint64_t head_height; /* the nodes' final height */
	time_ms head_at;      /* the last call for it began or ended */
	time_ms head_ms;      /* duration of that call */
	uint64_t head_count;  /* answers to those calls */
	uint64_t shown_count; /* the lower one of the legs */
	time_ms current_at;   /* that count has last grown */
	uint64_t own_height;  /* block of the last change */
	time_ms own_at;
	uint64_t closure_height; /* block of the last closure that was shown */
	uint64_t used_height;    /* block of the last clearance that was used */
	time_ms latency_ms;      /* duration of the last transaction */
	time_ms move_extra_ms;   /* more time, after a move that has failed */
	struct pilot_survey survey;
	size_t entry_count;
	struct pilot_entry entries[PILOT_ENTRIES_MAX];

	/* The mission. */
	time_ms began;
	bool is_aborted, is_price_refused;
	struct pilot_flight flight;
	size_t booked_count;
	struct booked_flight booked[MISSION_LEGS_MAX]; /* from `flight` on */
	bool is_delayed; /* the take-off is booked later than `wanted_at` */
	time_ms wanted_at;
	time_ms pending_until; /* an unanswered booking is valid up to then */
	size_t next_leg;       /* after a stop on a pad, or 0 */
	unsigned stop_generation; /* the mission at that stop */
	struct position origin;   /* place of the first take-off */
	uint64_t settled; /* price of ended reservations and of moved windows */
	/* The last move without an answer. It counts once the landing has left
	 * this window. */
	struct unanswered_move {
		struct perch_id landing;
		time_ms start;
		uint64_t forfeit;
	} unanswered;
	struct pilot_pause pause;

	char status[PILOT_TEXT_SIZE]; /* the last text of pilot_status */
	time_ms repeat_at;

	struct pilot_change change;
	struct perch_tx change_tx, request_txs[2], emergency_tx;
};

#endif
