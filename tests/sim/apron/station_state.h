/* sim/apron/station_state.h -- the inside of a station, for station*.c. */
#ifndef PERCH_SIM_APRON_STATION_STATE_H
#define PERCH_SIM_APRON_STATION_STATE_H

#include "controller/controller.h"
#include "station.h"

enum {
	STATION_MESSAGES_MAX = 128,
	STATION_COMPUTERS = 2,
	STATION_RECORDS_MAX = 128,
	STATION_FEEDS = 2, /* max_faulty + 1; the first one is honest */
	STATION_RECENT = 16,
	/* The voters of the two feeds. STATION_NARROWED leaves only these. */
	STATION_FIRST_VOTER = 0,
	STATION_LIAR = ARCHIVE_VOTERS - 1,
};

/* An answer on its way to the controller. */
struct station_message {
	time_ms due;
	enum port_event_type type;
	enum perch_err err;
	uint64_t height;
	enum port_read_result read;
	struct id tx;
	size_t op; /* 1 + index in archive.ops of the transaction; 0: none */
	struct port_lease_answer lease;
	time_ms read_at; /* when the voter reads its height; 0: unconfirmed */
	size_t pad;
	struct readiness_verdict verdict;
};

struct station_feed {
	uint64_t next; /* the first height that this node has not answered */
	time_ms due;
};

struct station_timetable {
	uint64_t height;
	bool is_outdated;
	struct perch_port port;
	size_t count;
	struct perch_reservation list[STATION_RECORDS_MAX];
};

/* The state of libperch and its peers for one process of the controller. */
struct station_link {
	/* Let the controller process an event, and carry out its actions. */
	void (*deliver)(struct station *station, struct port_event *event);
	bool is_down;
	bool is_unfed;
	bool is_deceived;    /* since STATION_CHEATED or a bad link */
	bool has_left_first; /* another voter serves the first feed */
	unsigned evaluator;  /* the one of two that it asks */
	size_t count;
	struct station_message messages[STATION_MESSAGES_MAX];
	size_t sent_count;
	struct id sent[STATION_RECENT]; /* the last transactions */
	uint64_t receipt_height;        /* the newest that was delivered */
	bool has_feed;
	time_ms feed_began;
	uint64_t feed_first; /* the nodes have no feed below this height */
	struct station_feed feeds[STATION_FEEDS];
	uint64_t recent[STATION_RECENT]; /* delivered blocks, by height */
};

struct station_process {
	struct station *station;
	bool is_running;
	bool must_leave; /* as in struct port_actions */
	bool is_struck;  /* by the last STATION_DEAD or STATION_PARTED */
	uint8_t boots;
	bool has_copied_key; /* a spare with the key of the first controller */
	time_ms unpacked_at; /* the last STATION_SPARE has begun */
	time_ms poll_at, settles_at;
	time_ms beat_at; /* the next heartbeat is due */
	struct controller controller;
	struct port_logic port;
	struct orders_saved disk;
	bool is_second, was_replaced; /* on disk, too */
	struct station_link link;
	struct station_timetable evaluator;
};

/* station_link.c */
void station_link_ask(
	struct station *station, const struct port_action *action);
void station_link_send(
	struct station *station, const struct core_action *action);
void station_link_on_block(struct station *station);
/* Bring the evaluator's timetable up to date, unless it lags. */
void station_link_evaluate(struct station *station);
/* Deliver what is due. */
void station_link_step(struct station *station);
time_ms station_link_due(const struct station *station);

/* station_voters.c */
bool station_voter_is_reached(const struct station *station, size_t node);
bool station_voter_lies(const struct station *station, size_t node);
/* Return from when a majority confirms that this voter is not behind. */
time_ms station_voter_confirmed_from(
	const struct station *station, size_t node);
/* Record a heartbeat. The answer is unconfirmed until station_voter_confirm. */
struct port_lease_answer station_voter_answer(
	struct station *station, size_t node, const struct heartbeat *beat);
/* Add what the voter has read at that time to its answer. */
void station_voter_confirm(struct station *station,
	struct port_lease_answer *answer, time_ms read_at);
/* Call this after `until` has changed. */
void station_voters_disturb(
	struct station *station, enum station_trouble trouble);
struct readiness_verdict station_voters_read(
	const struct station *station, const struct perch_id *take_off);

/* station_device.c */
extern const struct driver station_driver;
/* Return the station whose controller has this setup. */
struct station *station_of_setup(const struct driver_setup *setup);
/* Set a pad's order, and report it to the host. False: it has run out. */
bool station_give_order(
	struct station *station, size_t pad, const struct movement *movement);
void station_end_order(struct station *station, size_t pad);

#endif
