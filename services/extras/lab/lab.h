/* lab/lab.h -- a run of the simulator in which a person chooses the faults.
 *
 * A run is a function of its link. There is no undo: an earlier moment is
 * reached by running again from the seed. The network is slow enough for the
 * eye, and the checkers of the simulator stay on.
 */
#ifndef PERCH_LAB_LAB_H
#define PERCH_LAB_LAB_H

#include "link.h"
#include "lab/world/world.h"

enum {
	LAB_REQUESTS_MAX = 1024, /* one a second, and two for each click */
	LAB_GROUPS = 4,          /* groups of pads */
	LAB_TIMES = 11,          /* times at which a reservation can begin */
	LAB_NEWS_MAX = 40,
	LAB_VIEW_BYTES = 128 << 10,
};

/* A request of an operator: to reserve a slot, or to cancel that. */
struct lab_request {
	struct sim_tx *tx;
	bool is_cancel, is_clash;
	uint32_t port, pad; /* indexes in the genesis */
	time_ms start, end;
	struct id reservation;
	int64_t sent_us;
	int64_t took_us; /* until a node had it final; 0: not yet */
};

struct lab_requests {
	/* The requests have their own random numbers, so that every engine gets
	 * the same ones. */
	struct random random;
	size_t count;
	struct lab_request items[LAB_REQUESTS_MAX];
	/* The request that got each slot if all ran in order, or NULL. */
	const struct lab_request *booked[LAB_GROUPS * LAB_TIMES];
};

/* A block that a node has saved or sent. */
struct lab_block {
	const struct sim_block *block;
	uint8_t signers; /* a bit for each node */
	bool is_forged;
	bool was_reverted; /* an honest node has replaced it */
};

struct lab_news {
	int64_t at_us;
	const char *kind, *word;
	uint32_t node;
	uint32_t other; /* a second node, or UINT32_MAX */
	uint64_t height, number;
};

/* A node after the last event. */
struct lab_node {
	bool up;
	int64_t down_us;
	uint64_t led_term; /* the last term in which it was seen to lead */
	const struct sim_block *tip;
	const struct sim_block *vote; /* the last block that it signed */
};

/* The story of a run so far. It never changes the run. */
struct lab_watch {
	uint64_t sequence; /* the first plan that was not looked at */
	uint64_t final;
	uint64_t messages; /* between nodes, and to and from etcd */
	bool is_step;      /* the present event can be seen */
	struct lab_node nodes[LAB_NODES_MAX];
	size_t block_count, block_room;
	struct lab_block *blocks; /* oldest first */
	size_t news_count;
	struct lab_news news[LAB_NEWS_MAX]; /* the newest ones, as a ring */
};

struct lab {
	struct sim_world world; /* must be first: see on_note */
	struct setup setup;
	struct sim_options options;
	struct lab_link link;
	size_t clicks_done;
	int32_t slowness; /* factor of all latencies */
	/* A step is a moment at which something can be seen to happen. */
	uint64_t steps;
	int64_t step_us, step_before_us; /* the last two steps */
	struct lab_requests requests;
	struct lab_watch watch;
};

/* Bring the run to the link's moment, or to the earlier one at which a checker
 * stops it. `lab` is zero before the first call. `trace`: print the events. */
void lab_go(struct lab *lab, const struct lab_link *link, bool trace);
/* After lab_go: run on to the next step, and return its moment. LAB_END_US:
 * there is none. */
int64_t lab_go_to_step(struct lab *lab);
/* Return the moment of the next event, which need not be a step. */
int64_t lab_next_event_us(const struct lab *lab);
/* After lab_go: write the view as JSON. */
void lab_write_view(char out[LAB_VIEW_BYTES], const struct lab *lab);

/* ---- click.c ---- */

void lab_click(struct lab *lab, const struct click *click);
/* Set the latency of all links. */
void lab_set_slowness(struct lab *lab, int32_t factor);

/* ---- requests.c ---- */

void lab_begin_requests(struct lab *lab);
/* Handle a PLAN_CLIENT: make the next request, or repeat one. */
void lab_request(struct lab *lab, const struct sim_plan *plan);
/* Let two operators ask for the same free slot. */
void lab_clash(struct lab *lab);
/* True if the request is not final, and its wallet has given up. */
bool lab_is_expired(const struct lab *lab, const struct lab_request *request);

/* ---- watch.c ---- */

void lab_begin_watch(struct lab *lab);
/* Record what the last event has changed. */
void lab_watch(struct lab *lab);

#endif
