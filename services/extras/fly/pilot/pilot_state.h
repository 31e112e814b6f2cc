/* fly/pilot/pilot_state.h -- the state of a pilot.
 *
 * A member whose name ends in `call` has the ticket of an open call, or 0.
 * Zeroing it drops the answer.
 */
#ifndef PERCH_FLY_PILOT_PILOT_STATE_H
#define PERCH_FLY_PILOT_PILOT_STATE_H

#include "flight_state.h"

enum {
	PILOT_HALVES_MAX = 2 * MISSION_LEGS_MAX,
	PILOT_ENTRIES_MAX = 3 * PILOT_HALVES_MAX,
	PILOT_KEYS_MAX = 16,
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
	bool is_own;     /* a pilot has booked it, and not the desk */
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
	time_ms log_time; /* the block time of the flight log's first page */
	unsigned pages;
	uint8_t next[32];
	bool has_other_keys, has_read_party;
	bool has_ended;
	struct perch_id ended; /* the newest ended landing */
	size_t unused_count;
	size_t next_count; /* those of them that are held or confirmed */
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
	bool is_sent; /* the call sends a transaction; others only read */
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

	/* Only for a landing that is booked in the air. The transaction begins
	 * with the cancellations of pilot_write_cancels. */
	time_ms needed_until;
	size_t cancel_count;
	bool must_land;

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

/* The reading of the pads' positions and the ports' settings. */
struct pilot_ports {
	uint64_t list_call, proof_call;
	unsigned skip;            /* ports on the list's earlier pages */
	time_ms began, listed_at; /* the start of this list, and of the last
				     whole one */
	time_ms proof_began;
	uint64_t proof_for; /* the last clearance that has asked for a proof */
	time_ms list_after, proof_after; /* no call is made before then */
	bool has_failed;                 /* the last call */

	/* A mission is booked only by what was read since it came. */
	unsigned generation;
	time_ms needed_at;
	const struct site *doubted; /* the crew was warned of its elevation */

	/* The sites by a hash of their port's name, linked by `next`. */
	struct site *buckets[1024];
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
	struct pilot_ports ports;
	uint64_t head_call;
	uint64_t head_height; /* the nodes' final height */
	time_ms head_at;      /* the last call for it began or ended */
	time_ms head_ms;      /* duration of that call */
	uint64_t head_count;  /* answers to those calls */
	uint64_t shown_count; /* the lower one of the legs */
	time_ms current_at;   /* that count has last grown */
	uint64_t own_height;  /* block of the last change */
	time_ms own_at;
	/* The pilot has read no history that is older than this, so only a
	 * restore that was recorded later concerns the pilot. */
	time_ms read_since;
	time_ms restored_at; /* when the last such restore was recorded; or 0 */
	uint64_t closure_height; /* block of the last closure that was shown */
	uint64_t used_height;    /* block of the last clearance that was used */
	time_ms used_until;      /* its end */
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
	/* The expiry of the last unanswered booking from the air. It is 0 once
	 * a survey has read a later block: the clock proves nothing, because an
	 * earlier block can become final at any time. */
	time_ms air_booking_until;
	size_t next_leg;          /* after a stop on a pad, or 0 */
	unsigned stop_generation; /* the mission at that stop */
	/* The pad on which it has stood since its last flight and restart. */
	struct pilot_stand {
		const struct site *pad; /* or NULL */
		unsigned restarts;
	} stood;
	struct position origin; /* place of the first take-off */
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
