/* sim/flights/sky.h -- the real world beside the ledger: where each aircraft
 * is.
 *
 * Honest operators fly between honest ports, which run the real controller
 * (sky_station.h). Other parties act at random and in bad faith. All of them
 * read a copy of the ledger, which executes the final blocks with the real
 * contract. The checks compare that copy and the pads' orders with the truth,
 * and never trust the ledger's flags.
 *
 * A flight takes longer than a cluster runs. So each run has two skies: one
 * whose transactions go through the cluster, and a day of some hours in which
 * the sky makes the blocks itself. The day ends with an evening
 * (sky_evening.h). Controllers speak only the newest protocol version, so a day
 * begins with the upgrade, and beside a cluster nobody flies before it.
 */
#ifndef PERCH_SIM_FLIGHTS_SKY_H
#define PERCH_SIM_FLIGHTS_SKY_H

#include "base/random.h"
#include "contract/contract.h"
#include "gen/policy.h"
#include "gen/table.h"
#include "sim/apron/station.h"
#include "sim/setup.h"
#include "sky_event.h"

enum {
	SKY_AIRCRAFT = 6,
	SKY_PADS = 3, /* pads of an honest port */
	SKY_STATIONS = ALL_PORTS - SIM_PORTS,
	SKY_PERMITS_MAX = 8, /* permits of one pad */
	SKY_EXCEPTIONS_MAX = 256,
	SKY_LETTERS_MAX = 256,
	SKY_RECORDS_MAX = 1024,
	SKY_BODY_MAX = STATION_BODY_MAX,
	SKY_VALID_MS = 60 * 1000, /* how long a transaction is valid */
	SKY_MINUTE_MS = 60 * 1000,
	SKY_HOUR_MS = 60 * SKY_MINUTE_MS,
	SKY_DAY_MS = 24 * SKY_HOUR_MS,
	SKY_SIGNED_MASS = 25000, /* grams; see SKY_WEIGHED */
};

/* The authority signs the mass of this aircraft, which a rogue owns. */
#define SKY_WEIGHED "JU7777777777"

enum { SKY_PAD_EMPTY = 1, SKY_PAD_OCCUPIED = 2 }; /* op_clear.pad_state */

struct sim_world;

enum sky_phase {
	SKY_HANGAR, /* without a plan; it may still stand on a pad */
	SKY_BOOKING,
	SKY_READY, /* take-off and landing were granted */
	SKY_FLYING,
	SKY_LANDED,
	SKY_LOST, /* down, but at no port */
};

/* The truth about an aircraft, and what its honest operator plans. */
struct sky_aircraft {
	const char *name;
	const struct keypair *owner;
	enum sky_phase phase;
	size_t port, pad; /* its place, or its last one */
	bool is_on_pad;
	time_ms next_at; /* when its operator acts next */
	/* The requests for the take-off and the landing, and their ids. */
	struct op_reserve plan[2];
	struct id take_off, landing;
	unsigned calls, grants; /* halves that were requested, and granted */
	size_t first_call;      /* index in `plan` */
	time_ms answer_by; /* when the open call expires; 0: none is open */
	/* The end of its pad's order, and when it moves (0: it does not). */
	time_ms ordered_until, moves_at;
	size_t to_port, to_pad;
	time_ms arrives_at, fuel_until;
	/* The leg after this one, if that is booked ahead to be flown. */
	struct op_reserve next_plan[2];
	struct id next_ids[2];
	struct id stay;  /* the landing of its last flight */
	bool has_landed; /* nobody has moved it since its landing */
	/* When it left without a clearance; 0: the ledger must know that it
	 * flies. */
	time_ms unseen_since;
	bool is_reported; /* its port has reported that take-off in time */
	/* The last request before the last granted abort of `aborted`. */
	struct id aborted;
	uint64_t aborted_nonce;
};

/* A transaction on its way to the ledger. */
struct sky_letter {
	const struct keypair *signer;
	time_ms due;
	size_t count;
	struct sky_op {
		enum op_number kind;
		size_t size;
		uint8_t body[SKY_BODY_MAX];
	} ops[3];
	/* A controller chooses these itself. */
	bool is_of_station;
	struct id id;
	time_ms valid_until;
	uint64_t mode;
};

/* A final clearance, on which a pad may get an order. */
struct sky_permit {
	struct id reservation;
	size_t port, pad;
	char aircraft[STATION_NAME_SIZE];
	bool is_arrival;
	time_ms until;
	time_ms lost_at; /* INT64_MAX: it holds */
};

/* The checks of orders remember this of the final blocks. */
struct sky_orders {
	struct sky_permit permits[ALL_PORTS][SKY_PADS][SKY_PERMITS_MAX];
	struct sky_closure {
		uint64_t height;
		time_ms since, until;
	} closures[ALL_PORTS][SKY_PADS];
	/* The last emergencies. */
	size_t exception_count;
	struct sky_exception {
		struct id reservation;
		uint64_t height;
		size_t port, pad; /* on which the pilot insists, or 0 */
	} exceptions[SKY_EXCEPTIONS_MAX];
};

struct sky_tariff {
	uint64_t base, per_minute;
	time_ms notice;
};

struct sky_price_change {
	struct sky_letter letter;
	size_t port;
	struct sky_tariff tariff;
};

/* The amounts that the operator of a live reservation has signed. */
struct sky_account {
	struct id id;
	struct key owner;
	struct sky_tariff tariff; /* at the booking */
	time_ms start, end;       /* as booked */
	uint64_t left;            /* signed, and not charged yet */
	uint64_t price, hourly;   /* the higher ones of booking and alternate */
	uint64_t alternate; /* the highest price signed for the alternate */
	char port[33];      /* named in its last line */
	bool is_changed, is_open;
};

struct sky_prices {
	bool is_on; /* only in a day without a planted bug */
	struct random random;
	struct sky_tariff tariffs[ALL_PORTS];
	size_t count;
	struct sky_account accounts[SKY_RECORDS_MAX];
};

struct sky {
	struct sim_world *world;
	const struct setup *setup;
	struct random random;
	bool is_day;      /* no cluster makes the blocks */
	const char *step; /* the evening's step, for messages, or NULL */
	time_ms now;      /* the true time */
	/* People wait for multiples of this time: a minute, or less in a
	 * cluster. */
	time_ms pace_ms;
	uint64_t serial; /* counts unsigned transactions */
	struct arena arena;
	struct state *state;
	/* The live reservations after the last block. */
	size_t record_count;
	struct record_reservation records[SKY_RECORDS_MAX];
	size_t letter_count;
	struct sky_letter letters[SKY_LETTERS_MAX];
	struct sky_aircraft aircraft[SKY_AIRCRAFT];
	time_ms port_at[ALL_PORTS], rogue_at, authority_at; /* next actions */
	bool has_stations; /* false in the evening */
	struct station stations[SKY_STATIONS];
	time_ms awake_until[SKY_STATIONS]; /* see sky_station.c */
	struct sim_archive archive;
	struct sky_orders orders;
	struct receipt receipt; /* the last transaction's outcome */
	struct sky_prices prices;
};

/* Let the day of the run's seed pass. A failed check ends the run. */
void sky_run_day(struct sim_world *world);
/* Begin the sky whose transactions go through the cluster. */
void sky_begin(struct sim_world *world);
/* Execute and check the blocks that have become final. */
void sky_follow(struct sim_world *world);
/* Call this after each event of the cluster. Follow, let everybody act, and
 * submit the transactions that are due. */
void sky_step(struct sim_world *world);
void sky_free(struct sky *sky);

#endif
