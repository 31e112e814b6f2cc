/* notify/news.h -- decides what a company or a port's owner must be
 * reported.
 *
 * Pure: the ledger's state, its changes and the time go in, and a list of items
 * comes out. Times are the ledger's, in Unix ms.
 *
 * Each other party has a rate limit of its own, so it cannot bury the messages
 * about the rest. Closures, stops, controllers, waits and emergencies are found
 * by comparing the state with what was reported. So a rate limit only delays
 * what is still true afterwards. A company's own flights have no rate limit.
 */
#ifndef PERCH_NOTIFY_NEWS_H
#define PERCH_NOTIFY_NEWS_H

#include "base/token_bucket.h"
#include "contract/contract.h"
#include "contract/readiness/readiness.h"

enum {
	/* A closure can take several transactions. Its item waits until none
	 * has come for the first time, and for the second time at most. */
	NEWS_SETTLE_MS = 2000,
	NEWS_SETTLE_MS_MAX = 5000,
	NEWS_SURVEY_MS = 5000, /* between two searches for waiting aircraft */
	NEWS_NEAR_MS = 60 * 60 * 1000, /* a flight needs its port so early */
	NEWS_UNREADY_MS = 10000, /* a restart of a controller is no outage */
	NEWS_BURST = 30,         /* items of one other party at once */
	NEWS_PERIOD_MS = 2 * 60 * 1000, /* and then one in this time */
};
enum {
	NEWS_NAME_SIZE = 33,
	NEWS_PORTS_MAX = 1024,
	NEWS_PLANS_MAX = 16, /* planned closures of one port */
	NEWS_LEGS_MAX = 4096,
	NEWS_OPERATOR_LEGS_MAX = 32, /* an operator's share of them at a port */
	NEWS_OPERATORS_MAX = 1024,
	NEWS_HITS_MAX = 2048, /* further flights get an item each */
};

enum news_kind {
	NEWS_FLIGHT_LOST,
	NEWS_FLIGHT_DIVERTED,
	NEWS_SLOT_LOST,
	NEWS_WAITING,
	NEWS_EMERGENCY,
	NEWS_CLOSED,
	NEWS_OPENED,
	NEWS_CLOSURE_WITHDRAWN,
	NEWS_STOPPED,
	NEWS_RELEASED,
	NEWS_CONTROLLER_DOWN,
	NEWS_CONTROLLER_BACK,
	NEWS_MUTED,
	NEWS_LEDGER_LOST,
	NEWS_LEDGER_BACK,
	NEWS_STARTED,
	NEWS_GAP,
	NEWS_RESTORED,
	NEWS_KINDS,
};

/* A flight, by the reservation that something has happened to. */
struct news_flight {
	struct id reservation;
	char aircraft[NEWS_NAME_SIZE]; /* empty: not named yet */
	char port[NEWS_NAME_SIZE], pad[NEWS_NAME_SIZE];
	char left_port[NEWS_NAME_SIZE]; /* before a diversion, or empty */
	char from[NEWS_NAME_SIZE], to[NEWS_NAME_SIZE]; /* its route, or empty */
	time_ms start, end;
	uint32_t party;
	uint8_t state; /* enum reservation_state */
	uint8_t cause; /* as in struct transition */
	bool is_expired_hold;
};

struct news_item {
	enum news_kind kind;
	time_ms time;
	char name[NEWS_NAME_SIZE]; /* a port; if muted, also an operator */
	unsigned pads;             /* a bit for each pad, by its index */
	time_ms from, until;       /* 0: none */
	char reason[65];           /* as the port has written it */
	enum readiness_state readiness;
	struct news_flight *flights; /* owned */
	size_t flight_count;
	/* A closure's first flights are in the air, and keep their landings. */
	size_t airborne_count;
};

/* ---- the memory: it has no pointers, so it is stored as it is ---- */

struct news_limit {
	struct token_bucket bucket;
	bool is_muted; /* NEWS_MUTED was reported, and the bucket is not full
			  yet */
};

struct news_port {
	char name[NEWS_NAME_SIZE];
	struct news_limit limit;
	unsigned near;            /* the pads that matter within NEWS_NEAR_MS */
	unsigned closed, stopped; /* pads, as reported */
	struct news_plan {
		uint64_t number; /* 0: this entry is free */
		time_ms from, until;
		unsigned pads;
	} plans[NEWS_PLANS_MAX];
	uint64_t unreported; /* the lowest number of an unreported closure; 0:
				none */
	time_ms closing_since, closing_last; /* 0: no closure settles */
	time_ms unready_since;
	bool is_down;
};

/* A reservation that has had an open request or an emergency. */
struct news_leg {
	struct id id;
	uint32_t party;
	time_ms asked; /* the first unanswered request; 0: none */
	bool is_wait_reported, is_emergency_reported;
};

/* Emergencies have a limit apart, so that lost flights cannot mute them. */
struct news_operator {
	uint32_t party;
	struct news_limit usual, emergencies;
};

struct news_memory {
	struct news_head {
		size_t port_count, leg_count, operator_count, hit_count;
		bool is_ledger_lost;
	} head;
	struct news_port ports[NEWS_PORTS_MAX];
	struct news_leg legs[NEWS_LEGS_MAX];
	struct news_operator operators[NEWS_OPERATORS_MAX];
	struct news_flight hits[NEWS_HITS_MAX]; /* their closures settle */
};

/* Zero this struct, and set the first three members. */
struct news {
	char port[NEWS_NAME_SIZE]; /* the reader's port; empty: a company */
	uint32_t company;          /* the number of its party */
	time_ms waits_ms; /* a longer wait for a clearance is reported */

	struct news_memory memory;
	const struct state *state; /* borrowed during a call */
	time_ms now, surveyed_at;
	struct news_item *items; /* out, in order; see news_clear */
	size_t count;
};

/* Report the closures that are in force now, and forget the earlier ones. Call
 * this at the first start, and after blocks were missed. */
void news_begin(struct news *news, const struct state *state, time_ms now);
/* A block takes three calls: news_changes, news_closure for each of its granted
 * op_close_pad, and news_tick with its time. `state` is that after the block.
 * `signers` has the key of each of its transactions. */
void news_changes(struct news *news, const struct state *state,
	const struct transitions *transitions, const struct key *signers);
/* `is_new`: the operation has made the closure, and does not continue it. */
void news_closure(
	struct news *news, struct view port, uint64_t number, bool is_new);
/* Let time pass. Unless `is_current`, later blocks may exist,
 * so this only ends the wait for more of a closure. */
void news_tick(struct news *news, const struct state *state, time_ms now,
	bool is_current);
/* Take the voters' verdict about one of memory.ports. */
void news_readiness(struct news *news, struct view port,
	enum readiness_state readiness, time_ms now);
/* State whether the ledger is lost. A change is reported. */
void news_ledger(struct news *news, bool is_lost, time_ms now);
/* Add an item that has only a kind, and return it. */
struct news_item *news_add(struct news *news, enum news_kind kind, time_ms now);
/* Free the items. */
void news_clear(struct news *news);

#endif
