/* sim/apron/station.h -- one port's real controller, with a simulated device at
 * its pads and a simulated link to the ledger.
 *
 * The host owns the world. It gives the station final blocks (archive.h) and
 * what is on each pad, and gets transactions and orders. The station stands in
 * for loop.c, libperch and a pad driver; all else is the controller's own code.
 * Times are the world's true time, unless a comment says otherwise.
 */
#ifndef PERCH_SIM_APRON_STATION_H
#define PERCH_SIM_APRON_STATION_H

#include "archive.h"
#include "base/random.h"

enum {
	STATION_PADS_MAX = 4,
	STATION_NAME_SIZE = 33,
	STATION_CLEARANCE_MS = 60000, /* the controller's --clearance */
	STATION_SETTLE_MS = 2000,     /* until a new state of a pad counts */
	STATION_PREPARE_MS = 4000,    /* until a dock is ready */
	STATION_WEATHER_MS = 120000,  /* the controller's --weather-span */
	STATION_VIEW_MS = 4000,       /* the greatest age of a current view */
	STATION_OPS_MAX =
		6, /* a stay and two flights, or their cancellations */
	STATION_BODY_MAX = 256,
};

/* The condition of a port's rule that STATION_STORM fulfils. */
#define STATION_STORM_RULE "gust > 12 or visibility < 500"

/* The reason of a device that refuses. */
#define STATION_REFUSAL "the lid is stuck"

/* A transaction without a signature. */
struct station_tx {
	struct key wallet;
	struct id id;
	time_ms valid_until;
	uint64_t mode;
	size_t count;
	struct station_op {
		enum op_number kind;
		size_t size;
		uint8_t body[STATION_BODY_MAX];
	} ops[STATION_OPS_MAX];
};

/* The last `land` or `depart` that a pad's device got. Like the program of the
 * line protocol, the device counts the seconds itself, also without its
 * controller. */
struct station_order {
	char aircraft[STATION_NAME_SIZE];
	bool is_arrival;
	time_ms since; /* a renewal keeps this */
	time_ms until; /* `stop` sets this to its own time */
};

enum station_change { STATION_ORDERED, STATION_RENEWED, STATION_STOPPED };

struct station_pad {
	bool is_occupied;
	char aircraft[STATION_NAME_SIZE]; /* "": an object without a name */
	bool by_air;                      /* the device has seen it fly */
	bool is_unidentified;             /* its name is a guess, or missing */
	bool is_home;                     /* its aircraft rests in a dock */
	time_ms changed_at;
	uint32_t broken_off;
	time_ms blind_until;   /* the sensor has failed */
	time_ms refuses_until; /* the device refuses movements */
	time_ms pressed_until; /* the stop button shows as pressed */
	struct station_order order;
	time_ms master_since; /* when the order's sender has connected */
	time_ms vouched_at;   /* the staff's `vacated` has come */
	struct station_order prepared;    /* the last `prepare`, at a dock */
	char overhead[STATION_NAME_SIZE]; /* is seen to descend */
};

enum station_trouble {
	STATION_OFF,     /* each controller is killed; a spare starts at once */
	STATION_CUT,     /* the link is down */
	STATION_FLAKY,   /* its messages come late, twice or never */
	STATION_LAGGING, /* the evaluator answers with an old timetable */
	STATION_LIED_TO, /* a voter lies in its leases and in its feed */
	STATION_SKEWED,  /* its wall clock is wrong by `skew` */
	STATION_UNFED,   /* its nodes restart, and lose their feeds' index */
	STATION_CHEATED, /* the evaluator `cheat` sends no true timetable */
	STATION_MOVED,   /* libperch has not found the moved evaluators yet */
	STATION_STORM,   /* gusts or fog, with lulls */
	STATION_SPARE,   /* a second controller runs in the workshop */
	/* With a standby: the computer in service dies, or loses its link. */
	STATION_DEAD,
	STATION_PARTED,
	STATION_ISOLATED, /* a voter of its feed is cut off from the others */
	STATION_NARROWED, /* only max_faulty + 1 voters are in reach */
	STATION_SLOW,     /* each round trip takes `round_trip_ms` longer */
	/* station_disturb derives this: the voters that the port reaches are
	 * too few for a standby's lease, or one of the only two is faulty or
	 * restarts. */
	STATION_STARVED,
	STATION_TROUBLES
};

/* The liar's `height` and `changed`. */
enum station_lie {
	LIE_HIDES,       /* no new change, and no block in its feed */
	LIE_INVENTS,     /* a change in a block that does not exist */
	LIE_NAMES_ALL,   /* a change in every block */
	LIE_STALE,       /* its ledger ends where the lie began */
	LIE_UNCONFIRMED, /* no height, as without a majority */
	LIE_MIXED,       /* any of these in each answer */
	STATION_LIES
};

/* A voter, as this port sees it. */
struct station_voter {
	uint64_t connection; /* counts its restarts */
	uint64_t started;    /* its height at the last restart */
	time_ms restart_at;  /* 0: no restart is planned */
};

struct driver;
struct perch_tx;
struct station;

struct station_host {
	void *self;
	/* The transaction reaches the nodes at `due`. */
	void (*on_tx)(void *self, const struct station *station,
		const struct station_tx *tx, time_ms due);
	void (*on_order)(void *self, const struct station *station, size_t pad,
		enum station_change change);
	/* A line of the controller's log. May be NULL. */
	void (*on_log)(
		void *self, const struct station *station, const char *text);
};

struct station_config {
	const char *port;
	uint32_t number; /* the port's, in order of registration */
	struct key key;
	struct sim_archive *archive;
	struct station_host host;
	uint64_t seed;
	const struct driver *driver; /* NULL: a device with a sensor */
};

struct station {
	struct station_config config;
	struct random random;
	time_ms now;
	time_ms next_at; /* when station_step is due */
	struct station_pad pads[STATION_PADS_MAX];
	time_ms until[STATION_TROUBLES]; /* when each trouble ends, or ended */
	time_ms unfed_at; /* the last block that the feed lacks became final */
	time_ms skew, skewed_at;
	unsigned cheat;
	time_ms deceived_at; /* a controller has first asked it for a timetable
			      */
	time_ms round_trip_ms;
	enum station_lie lie;
	bool is_liar_fast;  /* its lease comes before all others */
	uint64_t lied_from; /* the final height when the lie began */
	struct station_voter voters[ARCHIVE_VOTERS];
	bool has_standby; /* two computers are wired to the pads */
	bool has_docks;   /* a pad must be ready for each movement */
	bool has_weather; /* the device measures it */
	/* The first and the last measurement of the last storm. */
	time_ms storm_began, storm_seen;

	uint64_t queries; /* sent so far */
	/* Two parts of those. A read is idle if the controller's timetable
	 * already has the port's last change, and the block of each receipt. */
	uint64_t heartbeats, idle_reads;
	/* A block that a view has lacked, although it was final before the time
	 * at which the controller calls the view current; 0: none. */
	uint64_t missed;
	/* Two computers, and the one that takes a step (station_state.h). */
	struct station_process *processes, *process;
};

/* The station must stay at its address until station_close. */
void station_open(struct station *station, const struct station_config *config,
	time_ms now);
void station_close(struct station *station);

/* Deliver the messages that are due, and measure the pads if that is due. */
void station_step(struct station *station, time_ms now);
/* Call this after each archive_end_block. */
void station_on_block(struct station *station, time_ms now);
/* Call this after changing a member of `pads`. */
void station_on_pads(struct station *station, time_ms now);
/* Begin a trouble, or let it last longer. Set its members of `station` first,
 * such as `skew` for STATION_SKEWED. */
void station_disturb(struct station *station, enum station_trouble trouble,
	time_ms now, time_ms until);

/* Give each computer but a spare an empty disk. Call this during STATION_OFF.
 */
void station_wipe(struct station *station);

/* Count the controllers that are in service, with a current view. */
unsigned station_count_serving(const struct station *station);
/* True if the controller in the workshop has opened its driver. */
bool station_spare_serves(const struct station *station);

/* True if the controller shows its staff that a pad's state is unknown. */
bool station_is_unknown(const struct station *station, size_t pad);

/* Copy the mode and the operations. */
void station_tx_copy(struct station_tx *out, const struct perch_tx *tx);
/* Write a transaction as the contract takes it. `out` borrows from `tx`. */
void station_tx_open(struct tx_view *out, const struct station_tx *tx);

#endif
