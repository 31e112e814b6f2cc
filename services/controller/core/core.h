/* controller/core/core.h -- decides what a port's controller does next.
 *
 * The core has no socket and no clock, and asks the driver only whether the
 * device sees an aircraft. core_step() takes an event and returns a list of
 * actions, so tests and the simulator can replay any course of events. After
 * each event the core compares the port as the ledger last showed it with the
 * pads as they were last measured (state.h), and acts on the differences. So a
 * repeated event or a restart does no harm.
 *
 * decision.h says what each pad may do. clear.h answers requests, guard.h
 * withdraws clearances, and facts.h reports what has happened. The core moves
 * no flight: only its operator chooses another place.
 *
 * The core never acts on data that is not final. It never clears an aircraft on
 * a measurement that is missing, old or contradicts the movement. It orders a
 * movement only on a clearance that it signed itself, or in an emergency, and
 * only after a certificate proves the block that permits it. It never treats a
 * pad as free because time has passed. It gives no new order unless a majority
 * of the nodes has just confirmed that its view of the ledger is the newest.
 */
#ifndef PERCH_CONTROLLER_CORE_CORE_H
#define PERCH_CONTROLLER_CORE_CORE_H

#include <perch/block.h>
#include <perch/client.h>

#include "state.h"

enum { CORE_ACTIONS_MAX = 64 };

enum core_action_type {
	ACTION_SUBMIT,          /* sign and send the transaction */
	ACTION_RESEND,          /* send the same transaction again */
	ACTION_ASK,             /* ask for the transaction's result */
	ACTION_ASK_DESTINATION, /* about tx.reservation: CORE_DESTINATION */
	ACTION_SAVE,            /* write the journal to disk */
	ACTION_PREPARE, /* this and the next four: call the pad driver */
	ACTION_MOVE,
	ACTION_ABORT,
	ACTION_CLOSE,
	ACTION_BAR, /* `code` 1: the pad is stopped or closed; 0: no longer */
	ACTION_OBSTACLE,   /* report why this reservation is not cleared now */
	ACTION_UNMEASURED, /* report that rules read weather that is missing */
	ACTION_REFUSED,    /* report that the ledger refused the transaction */
	ACTION_DONE, /* report that the transaction is final and granted */
};

struct core_action {
	enum core_action_type type;
	size_t pad;
	struct core_tx tx;
	struct movement movement;
	enum core_obstacle obstacle;
	/* A refusal. ACTION_UNMEASURED: bits of the kinds.
	 * OBSTACLE_DESTINATION: an enum readiness_state. */
	unsigned code;
	/* ACTION_REFUSED: the receipt, borrowed from the event, or NULL */
	const struct perch_outcome *outcome;
};

struct core_actions {
	size_t count;
	struct core_action items[CORE_ACTIONS_MAX];
};

enum core_event_type {
	CORE_TIME,   /* only time has passed */
	CORE_PADS,   /* the pads were measured */
	CORE_SYNC,   /* the core has all blocks that were final at `as_of` */
	CORE_LEDGER, /* the port and its reservations were read */
	/* A granted operation of a certified block that concerns this port. It
	 * can come twice, and after those of later blocks. */
	CORE_OP,
	/* No operation that concerns this port is missing up to `height`, or
	 * the missing ones can no longer be read. */
	CORE_COVERED,
	CORE_RESTORED,    /* the nodes have lost blocks: all heights are void */
	CORE_TX_STATUS,   /* the result of a transaction */
	CORE_RULES,       /* the port's own rules were read, or have changed */
	CORE_DESTINATION, /* the answer to ACTION_ASK_DESTINATION */
};

enum core_tx_status { TX_STATUS_UNKNOWN, TX_STATUS_REFUSED, TX_STATUS_GRANTED };

struct core_event {
	enum core_event_type type;
	int64_t now;
	/* Height of the event's final block. TX_STATUS_UNKNOWN: height up to
	 * which the transaction is in no block. 0: none. */
	uint64_t height;
	int64_t since;     /* TX_STATUS_UNKNOWN: as in struct perch_tx_status */
	bool is_certified; /* CORE_TX_STATUS: a quorum has signed that block */
	/* CORE_SYNC: when the nodes were asked. CORE_OP and TX_STATUS_UNKNOWN:
	 * the time of the block at `height`. */
	int64_t as_of;
	const struct perch_op *op;      /* CORE_OP */
	struct perch_key signer;        /* CORE_OP */
	const struct pad_state *states; /* CORE_PADS: the state of each pad */
	const struct perch_port *port;  /* CORE_LEDGER: the port's record */
	const struct perch_reservation *reservations;
	size_t count;
	bool expects_landing; /* CORE_LEDGER: one is booked for soon */
	struct perch_id id;   /* CORE_TX_STATUS: the transaction's id */
	enum core_tx_status tx_status;
	unsigned code;    /* TX_STATUS_REFUSED: reason (enum refusal) */
	bool id_was_used; /* TX_STATUS_REFUSED: another tx has used the id */
	bool is_expired;  /* TX_STATUS_REFUSED: past valid_until */
	const struct perch_outcome *outcome; /* operation's receipt, or NULL */
	bool needs_weather;      /* CORE_RULES: a rule may read the weather */
	unsigned weather_fields; /* as in struct weather_watch; 0: not known */
	struct core_weather weather; /* CORE_RULES: the last report */
	size_t pad;                  /* this and the next: CORE_DESTINATION */
	struct readiness_verdict verdict;
};

void core_start(struct core *core, const struct core_config *config);
void core_end(struct core *core);
/* Process an event, but decide nothing yet. Append reports to `out`. */
void core_update(struct core *core, const struct core_event *event,
	struct core_actions *out);
/* Append the actions that are due now. Carry them out before the next call. */
void core_decide(struct core *core, int64_t now, struct core_actions *out);
/* Call this once, with a timetable, before the first measurement. The core goes
 * on with the interlock's open orders. */
void core_enter_service(struct core *core);
/* Call this in place of core_decide until then. It only keeps the journal, and
 * sends the stops that the journal still has. */
void core_wait(struct core *core, int64_t now, struct core_actions *out);
/* Update, enter service with the first timetable, and decide. The actions
 * replace the previous content of `out`. */
void core_step(struct core *core, const struct core_event *event,
	struct core_actions *out);

/* The port's clock was wrong, and is set ahead by `step` ms, or back. */
void core_correct_clock(struct core *core, int64_t step);

/* True if no reservation is near and all pads are in order. Then the passing of
 * time causes no action. */
bool core_may_rest(const struct core *core);
/* Return a name for JSON, such as "clear". */
const char *core_tx_name(enum core_tx_kind kind);

#endif
