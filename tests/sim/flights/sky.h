/* sim/flights/sky.h -- the closed loop among rogues, and beside a cluster.
 *
 * The aircraft, the honest ports and the checks of their orders are those of
 * apron/apron.h. A sky adds parties in bad faith, prices, and checks that
 * compare the ledger with the truth. For these, it makes the blocks itself.
 *
 * A flight takes longer than a cluster runs. So each run has two skies: a day
 * without nodes, which ends with an evening (sky_evening.h), and one in haste,
 * whose transactions go through the cluster. Controllers speak only the newest
 * protocol version, so a day begins with the upgrade, and beside a cluster
 * nobody flies before it.
 */
#ifndef PERCH_SIM_FLIGHTS_SKY_H
#define PERCH_SIM_FLIGHTS_SKY_H

#include "gen/policy.h"
#include "sim/apron/apron.h"
#include "lab/world/setup.h"
#include "lab/world/sky_event.h"

enum {
	SKY_RECORDS_MAX = 1024,
	SKY_HOUR_MS = 60 * MINUTE_MS,
	SKY_DAY_MS = 24 * SKY_HOUR_MS,
	SKY_SIGNED_MASS = 25000, /* grams; see SKY_WEIGHED */
};

/* The authority signs the mass of this aircraft, which a rogue owns. */
#define SKY_WEIGHED "JU7777777777"

struct sim_tx;
struct sim_world;

/* The history of an aircraft's flights. Each member is the id of the landing of
 * the last flight with that event, so it means nothing for a later flight. */
struct sky_flight {
	struct id cleared;  /* the take-off was cleared */
	struct id replaced; /* a slot was booked after the landing was gone */
	struct id claimed;  /* becomes `reported` if the ledger grants that */
	struct id reported; /* the port has reported an uncleared take-off */
	struct id asked;    /* the pilot has asked to land after that report */
	struct id lost; /* the aircraft is down, and its operator is silent */
	struct id extended; /* the flight follows a turnaround */
	struct id aborted;  /* the take-off was aborted, after this request: */
	uint64_t aborted_nonce;
	bool has_landed; /* nobody has moved the aircraft since its landing */
};

/* The part of the block's `struct transitions` that time or one transaction has
 * added. */
struct sky_changes {
	const struct transition *items;
	const struct due *dues;
	size_t count, due_count;
};

struct sky_tariff {
	uint64_t base, per_minute;
	time_ms notice;
};

struct sky_price_change {
	struct apron_letter letter;
	size_t port;
	struct sky_tariff tariff;
};

/* The amounts that the operator of a live reservation has signed. */
struct sky_account {
	struct id id;
	struct key owner;
	struct sky_tariff tariff; /* at the booking */
	time_ms start, end;       /* as booked */
	time_ms signed_length;    /* that the alternate's price covers */
	uint64_t left;            /* signed, and not charged yet */
	uint64_t price, hourly;   /* the higher ones of booking and alternate */
	uint64_t alternate; /* the highest price signed for the alternate */
	char port[33];      /* named in its last line */
	bool is_changed, is_open, has_landed;
	bool is_altered; /* by anything but an amend */
};

struct sky_prices {
	bool is_on; /* only in a day without a planted bug */
	struct random random;
	struct sky_tariff tariffs[ALL_PORTS];
	size_t count;
	struct sky_account accounts[SKY_RECORDS_MAX];
};

struct sky {
	struct apron apron; /* first, for its callbacks */
	struct apron_options options;
	struct sim_world *world;
	const struct setup *setup;
	bool is_day;      /* no cluster makes the blocks */
	const char *step; /* the evening's step, for messages, or NULL */
	/* The live reservations after the last block, at all ports. */
	size_t record_count;
	struct record_reservation records[SKY_RECORDS_MAX];
	struct receipt receipt; /* the last transaction's outcome */
	struct sky_flight flights[APRON_REAL_AIRCRAFT];
	size_t movements_seen[APRON_PORTS][STATION_PADS_MAX];
	time_ms people_at, rogue_at, authority_at; /* next actions */
	struct sky_prices prices;
	/* The letters that have gone to the cluster. */
	size_t sent_count, sent_room;
	struct sky_sent {
		const struct sim_tx *tx;
		struct apron_letter letter;
	} * sent;
};

/* Let the day of the run's seed pass. A failed check ends the run. */
void sky_run_day(struct sim_world *world);
/* Call this after each event of the cluster. Follow, let everybody act, and
 * submit the transactions that are due. */
void sky_step(struct sim_world *world);
/* Execute and check the cluster's blocks that have become final. */
void sky_follow(struct sim_world *world);
/* End the world's sky, if it has one. */
void sky_end(struct sim_world *world);

#endif
