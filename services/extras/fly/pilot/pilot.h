/* fly/pilot/pilot.h -- keeps the ledger in step with one aircraft: events in,
 * actions out.
 *
 * The pilot books the flights of a mission, requests their clearances, and
 * moves a landing to where the aircraft is seen to go. Without an autopilot, it
 * follows one booked flight, and requests each clearance when its window
 * begins. An aircraft that cannot land waits, unless `divert_ms` is set.
 *
 * It has no I/O and no clock, and never waits: an answer and a timeout are
 * events. So a silent evaluator delays neither a request to land nor an
 * emergency. Its host is `perch-wallet fly`, the simulator, or a test. The host
 * also runs autopilot/tracker.h, which holds the aircraft on its own if the
 * pilot permits nothing. All times are Unix ms.
 */
#ifndef PERCH_FLY_PILOT_PILOT_H
#define PERCH_FLY_PILOT_PILOT_H

#include <perch/clearance.h>

#include "route.h"

enum {
	PILOT_TICK_MS = 250, /* the wallet's; up to 1 s works */
	PILOT_TEXT_SIZE = 256,
	PILOT_ACTIONS_MAX = 256,
	PILOT_BOOKINGS_MAX = 32,
	PILOT_BOOKING_OPS_MAX = 2 * MISSION_LEGS_MAX + 1, /* with a stay */
	PILOT_CURRENCY_SIZE = 9,
};

/* Words for scripts. */
#define PILOT_LOCKED_OUT "locked_out"
#define PILOT_DEVICE_ENDS "device_ends"

/* The transactions with which this aircraft's pilots have booked, newest first.
 * The desk has the same key, so only this list tells their bookings apart. The
 * host saves an id here before it sends a PILOT_BOOK. Unused entries are 0. */
struct pilot_bookings {
	struct perch_id ids[PILOT_BOOKINGS_MAX];
};

struct pilot_settings {
	char aircraft[PERCH_NAME_MAX + 1];
	struct perch_key key; /* signs the transactions */
	time_ms began;        /* an older abort was meant for an earlier run */
	time_ms timeout_ms;   /* for a query */
	bool is_japanese;
	time_ms (*utc_offset)(time_ms at); /* for texts; NULL: UTC */
	/* The user's policy: divert when the aircraft has been unable to land
	 * for so long. 0: only a person chooses another place. */
	time_ms divert_ms;

	/* Without an autopilot: the take-off and the landing. */
	struct perch_id flight[2];
	bool declares_emergency; /* once, in the landing's window */
	bool wants_proofs;

	/* With an autopilot. Both pointers must outlive the pilot. */
	bool has_autopilot;
	struct sites sites;
	const struct pilot_bookings *bookings;
	bool flies_again, is_carried_away;
	unsigned tier;
	time_ms window_ms; /* length of a take-off's window */
	/* A mission leaves at `depart_at`, or if that is 0, `depart_in_ms`
	 * after its booking. `has_departure`: the user has chosen that. */
	time_ms depart_at, depart_in_ms;
	bool has_departure;
	bool has_max_price;
	uint64_t max_price, max_hourly; /* for a mission; for a moved landing */
	char currency[PILOT_CURRENCY_SIZE]; /* see plan_limit_applies */
};

/* ---- actions ---- */

enum pilot_action_kind {
	/* Calls. Each gets one PILOT_ANSWER, at the latest after `timeout_ms`
	 * if that is not 0. Arguments -> the member of pilot_answer. */
	PILOT_READ_HEAD,      /* -> number: the nodes' final height */
	PILOT_READ_PARTY,     /* -> party; NULL: the key is no device */
	PILOT_READ_LOG,       /* from, until, next -> log of the aircraft */
	PILOT_READ_HISTORY,   /* id, number: `after` -> history, evaluator */
	PILOT_READ_TIMETABLE, /* port, from -> timetable */
	PILOT_READ_PORTS,     /* number: how many to skip -> ports */
	PILOT_PROVE_PORT,     /* port -> record, if verified */
	PILOT_READ_QUOTE,     /* tx -> quote of its first operation, or NULL */
	/* id, end, number: a height -> that block's clearance, if verified */
	PILOT_READ_PROOF,
	/* reservation, end, number: the height of its request -> number: the
	 * refusal that keeps it waiting, or 0. The host shows the details. */
	PILOT_READ_REASON,
	/* reservation: the landing -> places, after the current evaluator's dry
	 * runs; number: the count of evaluators */
	PILOT_READ_PLACES,
	PILOT_DRY_RUN, /* tx -> status */
	PILOT_SUBMIT,  /* tx -> status, when it is final */
	/* tx, booking -> the same, after agreeing to prices; number: the amount
	 * that stays due for the windows that it leaves */
	PILOT_BOOK,

	/* These get no answer. */
	PILOT_SWITCH_EVALUATOR,
	PILOT_PERMIT,        /* permits; at least after each tick */
	PILOT_SHOW_TEXT,     /* text */
	PILOT_SHOW_STATE,    /* reservation, end */
	PILOT_SHOW_REQUEST,  /* the same, when the ledger has a new request */
	PILOT_SHOW_STOP,     /* the same: a person must make the next request */
	PILOT_SHOW_CLOSURE,  /* reservation, number: the closure's height */
	PILOT_SHOW_PLACES,   /* places */
	PILOT_SHOW_LOCKOUT,  /* reservation: the landing. The key is refused */
	PILOT_SHOW_OBSTACLE, /* reservation: another flight of the aircraft */
	PILOT_SHOW_TURNAROUND, /* reservation, until: a booking extends it */
	PILOT_SHOW_REFUSAL, /* the result in this step's answer is the last word
			     */
	PILOT_END,          /* ending, id: the take-off */
};

enum pilot_outcome { PILOT_UNKNOWN, PILOT_GRANTED, PILOT_REFUSED };

/* The arguments of tracker_clear, for each leg. */
struct pilot_permits {
	unsigned generation;
	size_t leg_count;
	time_ms until[MISSION_LEGS_MAX][2]; /* by enum leg_end */
	struct next_pad pad;
};

struct pilot_text {
	const char *code; /* a word for scripts */
	enum mav_severity severity;
	char station[PILOT_TEXT_SIZE];  /* English; "": nobody would get it */
	char terminal[PILOT_TEXT_SIZE]; /* translated; "": a repetition */
};

struct pilot_booking {
	uint64_t spent;     /* the mission has used this much of max_price */
	bool is_retry;      /* prices of the last try were agreed already */
	bool is_unattended; /* nobody can be asked about a price */
	bool is_in_air;
	bool must_land; /* an emergency: no price limit applies */
	/* What the operator has signed for the landing that this replaces. */
	struct pilot_signed {
		uint64_t price, hourly;
		char currency[PILOT_CURRENCY_SIZE];
	} replaced;
};

/* The list of this step's answer, and the place that a policy would take. */
struct pilot_places {
	const struct place_list *list;      /* plan/places.h */
	const struct landing_place *choice; /* NULL: none */
};

/* The end of a mission, or of the flight. */
struct pilot_ending {
	enum pilot_outcome outcome;
	const char *word; /* for scripts; NULL: no mission was under way */
	bool is_final;    /* the pilot takes no more events */
	bool may_repeat;  /* nobody has said stop */
	bool must_abort;  /* the host must abort the take-off */
};

/* Pointers are valid until the next step. */
struct pilot_action {
	enum pilot_action_kind kind;
	uint64_t ticket; /* for the answer */
	time_ms timeout_ms;
	struct perch_id id;
	enum leg_end end;
	uint64_t number;
	time_ms from, until;
	char port[PERCH_NAME_MAX + 1];
	struct perch_bytes next;
	const struct perch_tx *tx; /* the host copies it, with a new id */
	union {
		struct perch_reservation reservation;
		struct pilot_permits permits;
		struct pilot_text text;
		struct pilot_booking booking;
		struct pilot_places places;
		struct pilot_ending ending;
	};
};

struct pilot_actions {
	size_t count;
	struct pilot_action all[PILOT_ACTIONS_MAX];
};

/* ---- events ---- */

struct pilot_answer {
	uint64_t ticket;
	/* For a query, PILOT_GRANTED means that it was answered. A transaction
	 * is granted if all its operations are. */
	enum pilot_outcome outcome;
	const char *reason; /* name of the refusal or error, or NULL */
	uint64_t number;
	unsigned evaluator;
	time_ms valid_until;   /* a block can take the transaction until then */
	bool is_price_refused; /* by the user or the limits */
	union {
		const struct perch_party_info *party;
		const struct perch_flight_log *log;
		const struct perch_history *history;
		const struct perch_timetable *timetable;
		const struct perch_ports *ports;
		const struct perch_proof *record;
		const struct perch_outcome *quote;
		const struct place_list *places;
		const struct perch_clearance *clearance;
		const struct perch_tx_status *status; /* NULL: no receipt */
	};
};

struct pilot_event {
	enum { PILOT_TICK, PILOT_ANSWER, PILOT_SIGNAL } kind;
	time_ms now;
	const struct aircraft_status *aircraft; /* a tick, with an autopilot */
	struct pilot_answer answer;
};

struct pilot;

struct pilot *pilot_open(const struct pilot_settings *settings);
void pilot_close(struct pilot **pilot);
/* Take an event, and replace `out` with what the host must do, in order. */
void pilot_step(struct pilot *pilot, struct pilot_actions *out,
	const struct pilot_event *event);

/* True if a device that ends at `until` (0: never) may begin a flight whose
 * last window ends at `landing_end`. */
bool pilot_device_lasts(time_ms until, time_ms landing_end);

#endif
