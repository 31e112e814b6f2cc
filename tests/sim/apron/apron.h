/* sim/apron/apron.h -- the closed loop: the real contract and the real
 * controllers, with simulated aircraft, pads and people.
 *
 * There is no consensus: ledger.c makes the blocks itself, unless a host does
 * that (flights/sky.h). Each party has the time of its next step, and a run
 * jumps from one to the next. The checks (rules.h) read only this world: the
 * orders at the pads, the true places, and what people did and when that became
 * final. All times are the true time in ms, and 0 means "never" or "not now".
 */
#ifndef PERCH_SIM_APRON_APRON_H
#define PERCH_SIM_APRON_APRON_H

#include "station.h"
#include "tally.h"

enum {
	APRON_PORTS = 3,
	APRON_REAL_AIRCRAFT = 6,
	APRON_AIRCRAFT = APRON_REAL_AIRCRAFT + 2, /* with those of phantom.h */
	APRON_COMPANIES = 3,
	APRON_WORKERS = 3, /* at each port */
	/* A pad has a stop for each worker, and one for its button. */
	APRON_BUTTON = APRON_WORKERS,
	APRON_STOPS = APRON_WORKERS + 1,
	APRON_CLOSURES_MAX = 8,
	APRON_BOOKINGS_MAX = 128,
	APRON_LETTERS_MAX = 512,
	APRON_MOVEMENTS_MAX = 32, /* for each pad */
	APRON_REQUESTS_MAX = 8,
	APRON_LINES_MAX = 512,
	APRON_DUTIES_MAX = 16,
	APRON_LINE_SIZE = 160,
	SECOND_MS = 1000,
	MINUTE_MS = 60 * SECOND_MS,
};
#define APRON_NEVER INT64_MAX
#define APRON_CURRENCY view_text("JPY")
/* The fields `port` and `pad` of an operation. */
#define APRON_NAMES(of)                                                        \
	view_text((of)->port->name), view_text(apron_pad_name(of))

struct apron_aircraft;
struct apron_port;

/* A true arrival on a pad, or a true departure from it. */
struct apron_movement {
	struct apron_aircraft *aircraft; /* NULL: a crate or a passer-by */
	time_ms at;                      /* 0: the entry is unused */
	bool is_arrival;
	bool by_air;            /* the device saw it fly */
	bool is_unidentified;   /* the device has read no name */
	bool has_lock;          /* the pad had one for this movement */
	bool was_cleared;       /* by the final ledger at that time */
	bool was_on_time;       /* a block had shown the right time */
	bool is_checked;        /* some seconds later */
	enum excuse unmeasured; /* why the port could not measure it */
	bool is_reported;
};

/* A pad's lock on the final ledger. */
struct apron_lock {
	struct apron_aircraft *aircraft; /* NULL: the pad has none */
	struct id reservation;
	uint64_t number;
	bool is_arrival, is_unseen;
	time_ms until, withdrawn;
	bool is_made_up; /* for a phantom's emergency, whatever the ledger says
			  */
};

/* Since when a pad has no lock in force for an aircraft's movement. */
struct apron_basis {
	time_ms lost_at;    /* 0: it has one */
	time_ms cleared_at; /* its clearance became final; 0: it has none */
	time_ms cleared_until;
	bool has_moved_away; /* the landing is at another pad */
};

/* One person's word that nothing may move on a pad. */
struct apron_stop {
	/* When the stop became final, or the button was pressed; 0: none. */
	time_ms since;
	time_ms renewed_at; /* the last repetition */
	time_ms leaves_at;  /* its person is on the pad until then */
	time_ms release_at; /* when somebody next signs its release */
	uint64_t number;    /* 0: the ledger does not show it */
	bool is_forgotten;  /* its person goes home without a release */
};

/* A closure that the staff have signed, and not opened. */
struct apron_closure {
	uint64_t number, step;
	time_ms final_at;
	time_ms from, until; /* from 0: it was not planned */
	time_ms open_at;     /* when somebody next signs its opening */
};

struct apron_pad {
	struct apron_port *port;
	size_t index;
	struct station_pad *device;
	struct apron_aircraft *aircraft; /* the aircraft that stands here */
	struct apron_aircraft *mover;    /* descends or spins up on an order */
	time_ms crate_until; /* when a crate or a passer-by is gone */
	struct apron_stop stops[APRON_STOPS];
	time_ms stopped_at; /* since then it has had a stop; 0: it has none */
	struct apron_closure closures[APRON_CLOSURES_MAX];

	/* The final ledger. A `step` counts the executed operations. */
	char group;
	bool is_blocked;
	time_ms misreported_at; /* the staff's false `landed`; 0: it is over */
	time_ms unusable_until;
	bool is_shown_stopped, is_shown_closed;
	struct apron_lock lock;
	uint64_t released_step;
	uint64_t named_step[APRON_AIRCRAFT]; /* an emergency for this pad */
	struct apron_basis bases[APRON_AIRCRAFT][2]; /* by is_arrival */

	/* For the checks. */
	time_ms troubled_at;   /* the last time with a reason to say stop */
	uint64_t started_lock; /* the lock of the last new `depart` */
	time_ms released_at;   /* the end of the last stop */
	time_ms held_until[APRON_AIRCRAFT]; /* an old order may be obeyed */
	time_ms owed_until[APRON_AIRCRAFT]; /* the end of its order, without
					       `stop` */
	time_ms done_at[APRON_DUTIES_MAX]; /* the last time without this duty */
	time_ms stayed_at, denied_at; /* the last `stayed`; false `vacated` */
	time_ms unlock_at;    /* the staff send no `unused` before this */
	time_ms correct_at;   /* nor a `vacated` after a false `landed` */
	time_ms unlocked_at;  /* the staff have last ended a lock */
	time_ms reported_at;  /* the last report about its lock or its device */
	time_ms overflown_at; /* its sensor has last seen an aircraft above */
	time_ms crowded_at;   /* missions: two aircraft were last above it */
	time_ms shown_unusable_at, misreported_until; /* the last such times */
	time_ms faulty_at;     /* the last time with a reason to report it */
	time_ms broken_off_at; /* the device saw a cleared landing go around */
	time_ms seen_empty_at; /* its sensor has last shown it empty */
	bool was_seen_empty;   /* when its sensor last worked */
	time_ms fit_at;   /* the last time with nothing that a pilot must see */
	time_ms free_at;  /* the last time at which it was not wrongly held */
	time_ms known_at; /* a new pad: when its controller has read of it */
	time_ms overruled_at; /* people have last closed it */
	time_ms noticed_at; /* without a sensor: its aircraft was first heard */
	time_ms changed_before; /* the change before the last one */
	size_t movement_count, movements_checked;
	struct apron_movement movements[APRON_MOVEMENTS_MAX];
};

struct apron_port {
	const char *name;
	size_t index;
	uint32_t number; /* on the ledger, which may have further ports */
	struct key key, workers[APRON_WORKERS];
	struct station station;
	bool sees_flights; /* its sensors know a flight without an order, too */
	/* The name that its sensors give to a newcomer under `land`. */
	enum {
		SENSOR_IDENTIFIES,
		SENSOR_GUESSES,  /* the order's aircraft, as with the driver
				    iso5491 */
		SENSOR_NAMELESS, /* no name, as with the driver program */
	} sensor;
	time_ms buffers;
	bool has_price;
	time_ms ruled_at; /* its rule about storms became final; 0: none */
	size_t pad_count;
	struct apron_pad pads[STATION_PADS_MAX];
	time_ms awake_at; /* its controller has started and read the ledger */
	time_ms cut_at, cut_until;   /* its last loss of the link */
	time_ms down_at, down_until; /* its last time without a controller that
					reaches the nodes */
	time_ms struck_at; /* its computer in service has failed, and nothing
			      else since */
	time_ms left_at;   /* the beginning of the time before `awake_at` */
	time_ms regrouped_at;
	bool is_suspended;
	time_ms suspended_until; /* the end so far; may be in the future */
	time_ms readmit_at;      /* when the authority next signs the end */
	time_ms wiped_at;        /* its controllers last got empty disks */
	unsigned wipe_in;    /* they get them after so many steps; 0: never */
	time_ms cheated_at;  /* an evaluator has last begun to lie */
	time_ms majority_at; /* the nodes have last had a majority */
	time_ms slowed_at;   /* its link has last become slow */
	time_ms serving_at;  /* the last time in service, or excused */
	/* The station's counts when rules_view.c began to count anew. */
	time_ms counted_at;
	uint64_t heartbeats, idle_reads;
};

/* A live reservation on the final ledger. */
struct apron_booking {
	struct id id;
	struct apron_aircraft *aircraft;
	struct apron_pad *pad, *alternate;
	enum reservation_state state;
	uint64_t flags, movement, nonce, version;
	time_ms start, end, until, asked;
	bool has_price;
};

struct apron_flight {
	enum apron_flight_kind {
		FLIGHT_NONE,
		FLIGHT_PAIR,
		FLIGHT_SINGLES, /* two slots that are no pair */
		FLIGHT_INBOUND, /* from a field to a slot for any movement */
	} kind;
	struct id take_off, landing;
	struct apron_pad *from, *to;
	time_ms booked_at, starts_at, ends_at; /* the take-off's window */
	time_ms lands_at;                      /* the landing's start */
};

/* A granted request for a clearance, and the truth about it. */
struct apron_request {
	uint64_t nonce, step;
	time_ms made_at, block_time;
	bool is_to_land;
	struct id reservation;
};

/* The final operations about an aircraft's present flight. */
struct apron_record {
	size_t request_count;
	struct apron_request requests[APRON_REQUESTS_MAX];
	struct apron_request answered; /* by the last clearance to take off */
	time_ms answered_time;         /* the block time of that clearance */
	time_ms aborted_at, last_abort_at; /* final and not lifted; final */
	time_ms gone_around_at, last_around_at; /* the same for a go-around */
	struct id sent_around;               /* the landing of the last one */
	time_ms declared_at, declared_start; /* its last emergency and window */
	bool has_emergency;
	time_ms departed_at;   /* the report of its take-off, if that was prompt
				*/
	bool has_left_cleared; /* that report has ended a lock */
	bool is_belied;        /* a third port has reported its landing */
	time_ms excused_at; /* the ledger refused its take-off for a reason */
};

enum apron_phase {
	PHASE_IDLE,     /* on the ground, without a flight */
	PHASE_READY,    /* on the ground, with a flight */
	PHASE_STARTING, /* spinning up on an order */
	PHASE_CRUISING,
	PHASE_WAITING, /* hovering near `port` */
	PHASE_DESCENDING,
};

struct apron_aircraft {
	char name[STATION_NAME_SIZE];
	size_t index;
	struct key company;
	bool is_phantom;
	enum apron_phase phase;
	time_ms next_at;  /* its next step */
	time_ms phase_at; /* when the phase began */
	time_ms done_at;  /* when the start, the cruise or the descent ends */
	struct apron_port *port;    /* its place, or its destination */
	struct apron_pad *pad;      /* the pad under it, or NULL */
	struct apron_pad *target;   /* the pad of its start or descent */
	struct apron_pad *test_pad; /* the pad of its test hover */
	time_ms stands_since, stays_until;
	struct apron_flight flight, next;

	/* The pilot. */
	time_ms ask_at;     /* no request before this */
	time_ms resumes_at; /* no order is obeyed before this */
	time_ms tidy_at;    /* left-over reservations stay until then */
	time_ms choose_at;  /* the next look at the list of places */
	/* A program flies to `flight.to`, and repeats its request for that pad.
	 * A person takes over at this time. 0: a person flies. */
	time_ms fixed_until;
	uint64_t fixed_version; /* the program has read no later one */
	bool is_by_hand;        /* the descent has no order */
	bool has_given_up;      /* switched off after an emergency */
	bool is_in_emergency;   /* the pilot has declared one in this flight */
	bool was_cleared_off;   /* this flight began with an order */
	unsigned emergency_moves; /* more pads that the phone will name */
	time_ms declare_at;
	time_ms waited_ms;

	struct apron_record record;
	time_ms troubled_at; /* as in struct apron_pad */
	/* The last time at which its landing needed the take-off's report. */
	time_ms unreported_at;
	time_ms served_at; /* the last time at which it did not wait */
	/* Its landing after the last block, if the ledger had it in the air. */
	struct apron_booking last_landing;
	bool has_moved; /* its operator has moved a landing in this block */
	time_ms overruled_at; /* people have last changed its flight */
};

/* A transaction on its way to the ledger. */
struct apron_letter {
	struct station_tx tx;
	time_ms made_at, due;
	enum {
		BY_CONTROLLER,
		BY_STAFF,
		BY_PILOT,
		BY_AUTHORITY,
		BY_OTHER, /* the world notes no fact of it */
	} by;
	struct apron_aircraft *aircraft; /* BY_PILOT */
	bool is_in_air;                  /* its aircraft, at `made_at` */
	size_t worker; /* BY_STAFF: who signs; APRON_BUTTON: the port's key */
};

struct apron_line {
	time_ms at;
	const struct apron_port *port;
	const struct apron_pad *pad;
	const struct apron_aircraft *aircraft;
	char text[APRON_LINE_SIZE];
};

struct apron_fact;

struct apron {
	const struct apron_options *options;
	uint64_t seed;
	struct random random;
	time_ms began_at, now;
	time_ms haste; /* people and troubles are so many times as fast */
	struct apron_port ports[APRON_PORTS];
	struct apron_aircraft aircraft[APRON_AIRCRAFT];
	struct key authority;

	/* ledger.c */
	struct arena arena;
	struct hash network;
	struct state *state;
	struct sim_archive *archive;
	const struct transitions *transitions; /* the last block's */
	time_ms block_at;                      /* when the next block is due */
	time_ms stalled_until; /* no block becomes final before this */
	bool orders_in_stall;  /* but blocks are made meanwhile */
	uint64_t serial, step;
	size_t letter_count, booking_count;
	struct apron_letter letters[APRON_LETTERS_MAX];
	struct apron_booking bookings[APRON_BOOKINGS_MAX];

	/* trouble.c */
	uint64_t troubles; /* bit n: the trouble with index n is on */
	time_ms trouble_at, trouble_every, staff_at;
	struct apron_pad *trouble_pad; /* NULL: any */
	bool has_late_mail;
	bool is_quiet; /* a day without any trouble */

	time_ms check_at;
	/* The ledger passes on what has become final (facts.h). */
	void (*on_op)(struct apron *apron, const struct apron_fact *fact);
	void (*on_block)(struct apron *apron, uint32_t ports);
	/* If not NULL, this gets a broken rule in place of the tally. */
	void (*on_broken)(struct apron *apron, unsigned rule, const char *text);

	struct apron_tally tally;
	/* The last use of each excuse, by rule and aircraft. */
	time_ms excused_at[EXCUSES][APRON_RULES][APRON_AIRCRAFT + 1];
	size_t line_count;
	struct apron_line lines[APRON_LINES_MAX];
};

/* Return a number from `low` to `high`. */
time_ms apron_draw(struct apron *apron, time_ms low, time_ms high);
/* Return a time from `low` to `high` seconds from now, or sooner in haste. */
time_ms apron_later(struct apron *apron, time_ms low, time_ms high);
/* Return the end of a trouble. Most are short, and some last for minutes. */
time_ms apron_some_time_later(struct apron *apron);
bool apron_chance(struct apron *apron, unsigned percent);
struct apron_pad *apron_any_pad(struct apron *apron, struct apron_port *port);
/* These return NULL for a name that the world does not have. */
struct apron_port *apron_port_named(struct apron *apron, struct view name);
struct apron_pad *apron_pad_named(
	struct apron *apron, struct view port, struct view pad);
struct apron_aircraft *apron_aircraft_named(
	struct apron *apron, struct view name);
const char *apron_pad_name(const struct apron_pad *pad);
/* Return the aircraft for which the pad has an order now, or NULL. */
struct apron_aircraft *apron_ordered(
	struct apron *apron, const struct apron_pad *pad);
bool apron_is_in_air(const struct apron_aircraft *aircraft);
/* With this chance, let the next trouble come to this pad within seconds. */
void apron_invite_trouble(
	struct apron *apron, struct apron_pad *pad, unsigned percent);

static inline time_ms latest(time_ms a, time_ms b)
{
	return a > b ? a : b;
}

#endif
