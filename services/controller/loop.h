/* controller/loop.h -- the main loop of a port's controller.
 *
 * It passes events from libperch and from the pad driver to core.h, and carries
 * out the actions that core.h returns.
 */
#ifndef PERCH_CONTROLLER_LOOP_H
#define PERCH_CONTROLLER_LOOP_H

#include "client/port_reader.h"
#include "controller.h"
#include "controller/core/core.h"
#include "controller/io/former_key.h"
#include "controller/io/key_watch.h"
#include "controller/view/lag.h"
#include "controller/io/other_half.h"
#include "controller/view/pace.h"
#include "controller/io/rule_reader.h"

/* The reports that one pad is empty. Staff sign with the controller's key, so
 * only the time tells their reports from its own. */
struct vacating {
	int64_t own_at;   /* no report of a controller has a later time */
	int64_t staff_at; /* a report that the driver still lacks; 0: none */
	uint64_t height;  /* the block with that report */
	bool is_marked;   /* core_pad.is_unvacated, as it is on disk */
	bool has_asked;   /* the log has asked the staff for a report */
};

struct loop {
	struct controller *controller;
	struct perch *client;
	struct core core;
	bool has_driver; /* the pad driver is open */
	bool reported_synced;
	enum perch_err last_failure; /* last error of a timetable request */
	unsigned evaluator;          /* index of the last one to answer */
	const char *evaluator_fault; /* last fault reported; NULL: none */
	/* queries to the nodes and the evaluator, and their times */
	uint64_t head_request;
	int64_t head_asked, next_head, next_timetable;
	bool timetable_outdated;
	uint64_t changed_height; /* a timetable below it is outdated */
	struct lag lag;
	time_ms pages_at;      /* when the last proof came; 0: not yet */
	time_ms read_extra_ms; /* more time for its pages, on a slow link */
	/* progress in reading the final blocks */
	bool follows;             /* false: begin after the next timetable */
	uint64_t followed_height; /* no event up to it is missing */
	struct perch_hash followed_hash;
	int64_t feed_since;    /* when the feed began, by the wall clock */
	uint64_t feed_height;  /* the newest block from the feed */
	uint64_t rules_height; /* the newest block that has set a rule */
	uint64_t head_floor;   /* followed_height when the head was asked for */
	struct pace pace;
	enum perch_err stall;    /* last stall reported since the last block */
	unsigned foreign_blocks; /* blocks in a row that have left it at rest */
	bool is_dozing;          /* proofs are read in place of blocks */
	bool may_lack_rules;  /* the rules are read because blocks were skipped
			       */
	int64_t rules_at;     /* when they were last read for that reason */
	uint64_t sync_height; /* final height that a majority confirmed */
	int64_t sync_asked;
	int64_t poll_at;
	int rest_fd;   /* readable on a signal or news of the device; 0: none */
	int health_fd; /* the setting health-file; -1: none */
	time_ms health_at;              /* when to renew its time next */
	time_ms heartbeat_at;           /* when to send the next heartbeat */
	struct port_reader port_reader; /* the timetable and its proof */
	struct rule_reader rule_reader;
	struct key_watch key_watch;
	bool is_unadmitted;       /* the nodes refuse the key */
	enum key_fault key_fault; /* as last reported */
	struct former_key former_key;
	struct other_halves other_halves;
	struct vacating vacating[PERCH_PADS_MAX];
};

/* Run until a signal arrives. Return the exit code. */
int loop_run(struct loop *loop);

#endif
