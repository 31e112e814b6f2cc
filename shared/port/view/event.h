/* port/view/event.h -- the events and the actions of a port's controller.
 *
 * port.h takes an event and returns actions. Both are plain data. Whoever makes
 * an event has checked its signatures and proofs. Pointers are borrowed until
 * the step's actions are carried out.
 */
#ifndef PERCH_PORT_VIEW_EVENT_H
#define PERCH_PORT_VIEW_EVENT_H

#include "client/port_reader.h"
#include "port/core/core.h"

/* Two readings in ms. `wall` is UTC and can step; `monotonic` never does. */
struct clocks {
	time_ms wall, monotonic;
};

/* A final block that a certificate confirms. */
struct port_block {
	uint64_t height;
	struct perch_hash hash;
	time_ms time; /* the ledger's time; 0: not known */
};

/* The first live reservations of the port, in order of start. */
struct port_timetable {
	const struct perch_port *port;
	const struct perch_reservation *list;
	size_t count;
	bool has_more; /* the port has later ones */
};

/* One voter's answer to a heartbeat. */
struct port_lease_answer {
	struct perch_key node;
	size_t weight;
	struct voters_quorum quorum;
	time_ms sent_at; /* the heartbeat's `sequence` */
	struct perch_lease lease;
	uint64_t connection; /* differs after each restart of the node */
};

/* Each comment names the members of port_event that are used. */
enum port_event_type {
	PORT_TIME, /* only time has passed */
	PORT_PADS, /* states: the pads were measured (controller_measure) */

	/* Answers. Each query gets one, unless a newer one has replaced it. */
	PORT_PROBE,        /* block.height: the evaluator's; or err */
	PORT_TIMETABLE,    /* read, evaluator; if proved: block, timetable */
	PORT_NO_TIMETABLE, /* err, text, lacks_block: the query has failed */
	PORT_RULES,        /* block.height, weather_fields, weather; or err */
	PORT_TX_STATUS,    /* tx_status; err and text, if the request failed */
	PORT_DESTINATION,  /* pad, verdict */
	PORT_LEASE,        /* lease: one from each voter that answers */

	/* A block of the feed is a PORT_OP for each operation, and then a
	 * PORT_BLOCK. */
	PORT_OP,         /* block, is_alone, signer, op, outcome */
	PORT_BLOCK,      /* block, is_alone */
	PORT_FEED_STATE, /* err: why it is not served; PERCH_OK: it is */
	/* A node or an evaluator has come or gone. err, evaluator: this one was
	 * dropped for a false proof. */
	PORT_LINK,
};

struct port_event {
	enum port_event_type type;
	struct clocks clocks; /* every event has them */
	struct port_block block;
	enum perch_err err;
	const char *text; /* explains `err` in the log; may be NULL */

	const struct pad_state *states;

	/* PORT_READ_PARTIAL is no answer yet: the proof has come, and its
	 * pages follow. */
	enum port_read_result read;
	struct port_timetable timetable;
	unsigned evaluator; /* index of the one that has answered */
	bool lacks_block;   /* no node has the block of the evaluator's proof */

	unsigned evaluator_count; /* PORT_LINK has it; 0: as before */
	bool is_evaluator;        /* PORT_LINK is about one */

	unsigned weather_fields; /* as in core_event */
	struct core_weather weather;

	const struct perch_tx_status *tx_status;
	const struct port_lease_answer *lease;
	size_t pad;
	struct readiness_verdict verdict;

	/* The block is older than the feed, and too few nodes have sent it. So
	 * it may have been lost in a restore. If enough do, it comes again. */
	bool is_alone;
	struct perch_key signer;
	const struct perch_op *op;
	const struct perch_outcome *outcome;
};

/* Each comment names the members of port_action that are used. */
enum port_action_type {
	/* For the nodes and the evaluator. */
	PORT_SEND_HEARTBEAT,  /* heartbeat: to every voter */
	PORT_PROBE_EVALUATOR, /* ask for its height, and nothing else */
	/* Read the first `count` reservations (0: all), and all that start by
	 * `time`. This replaces an open query. `expects_change`: the pages will
	 * be needed. */
	PORT_READ_TIMETABLE,
	PORT_READ_RULES,
	PORT_SWITCH_EVALUATOR,
	/* From block.height on, in place of an older feed. Blocks before `time`
	 * are older than the feed. */
	PORT_START_FEED,
	PORT_SKIP_FEED,      /* leave out all up to block.height */
	PORT_FORGET_HEIGHTS, /* no block that was final need exist any more */

	/* For controller_carry_out. */
	PORT_ADD_PADS,       /* timetable.port has the first pads, or more */
	PORT_TAKE_OVER,      /* another controller has served before */
	PORT_PASS_TIMETABLE, /* timetable: for the driver */
	PORT_PASS_VACATED,   /* pad, time: the staff's report, for the driver */

	PORT_LOG, /* note, and the members that it names */
};

enum port_note {
	NOTE_SYNCED,
	NOTE_CUT_OFF,
	NOTE_FAILOVER,       /* count: the index of the new evaluator */
	NOTE_OLD_ANSWER,     /* count: the evaluator's index */
	NOTE_FALSE_ANSWER,   /* the same */
	NOTE_OLD_NETWORK,    /* its protocol version is too old */
	NOTE_NO_PORT,        /* the ledger lacks the port */
	NOTE_NO_TIMETABLE,   /* text */
	NOTE_REFUSED,        /* text: a node has refused a transaction */
	NOTE_RESTORED,       /* the nodes have lost the block at block.height */
	NOTE_OTHER_PADS,     /* a pad has another name than before */
	NOTE_CLOCK,          /* time: how far the wall clock is ahead */
	NOTE_READINESS,      /* count: an enum readiness_state */
	NOTE_COMPANY,        /* count: an enum duty_company */
	NOTE_POSITION_OFF,   /* pad: the staff must look at it */
	NOTE_SILENT_AIRCRAFT /* pad: the staff must report it empty */
};

struct port_action {
	enum port_action_type type;
	enum port_note note;
	struct port_block block;
	size_t count, pad;
	time_ms time;
	bool expects_change;
	struct port_timetable timetable;
	const char *text;
	const struct heartbeat *heartbeat;
};

enum { PORT_ACTIONS_MAX = 29 + 2 * PERCH_PADS_MAX };

/* Carry out `items` in order, and then the core's actions in order. */
struct port_actions {
	size_t count;
	struct port_action items[PORT_ACTIONS_MAX];
	struct core_actions core;
	bool must_leave; /* then call controller_leave */
};

#endif
