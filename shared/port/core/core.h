/* port/core/core.h -- decides what a port's controller does next.
 *
 * The core has no socket and no clock, and asks the driver only whether the
 * device sees an aircraft. It takes events and returns a list of actions, so
 * tests and the simulator can replay any course of events. After each event the
 * core compares one proved timetable with the pads as they were last measured
 * (state.h), and acts on the differences. So a repeated event, a restart or a
 * lost disk does no harm.
 *
 * decision.h says what each pad may do. clear.h answers requests, guard.h
 * withdraws clearances, and facts.h reports what has happened. The core moves
 * no flight: only its operator chooses another place.
 *
 * Only a timetable changes the core's copy of the ledger: no receipt and no
 * operation does. The core orders a movement only while the pad's lock in that
 * timetable permits it. It never clears an aircraft on a measurement that is
 * missing, old or contradicts the movement. It never treats a pad as free
 * because time has passed. It gives no new order unless a majority of the nodes
 * has just confirmed that its timetable is the newest.
 */
#ifndef PERCH_PORT_CORE_CORE_H
#define PERCH_PORT_CORE_CORE_H

#include <perch/block.h>
#include <perch/client.h>

#include "state.h"

enum { CORE_ACTIONS_MAX = 64 };

enum core_action_type {
	ACTION_SUBMIT,          /* sign and send the transaction */
	ACTION_RESEND,          /* send the same transaction again */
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
	bool must_land; /* the obstacle keeps an emergency in the air */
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
	CORE_TIME,      /* only time has passed */
	CORE_PADS,      /* the pads were measured */
	CORE_SYNC,      /* the core has all blocks that were final at `as_of` */
	CORE_LEDGER,    /* the port and its reservations were read */
	CORE_OP,        /* a granted operation of a certified block (halt.h) */
	CORE_RESTORED,  /* the nodes have lost blocks: all heights are void */
	CORE_TX_STATUS, /* the result of a transaction */
	CORE_RULES,     /* the port's own rules were read, or have changed */
	CORE_DESTINATION, /* the answer to ACTION_ASK_DESTINATION */
};

struct core_event {
	enum core_event_type type;
	int64_t now;
	uint64_t height;   /* the event's final block; 0: none */
	bool is_certified; /* CORE_TX_STATUS: a quorum has signed that block */
	int64_t as_of;     /* CORE_SYNC: when the nodes were asked */
	const struct perch_op *op; /* CORE_OP */
	bool is_alone; /* CORE_OP: a restore may have lost its block */
	const struct pad_state *states; /* CORE_PADS: the state of each pad */
	const struct perch_port *port;  /* CORE_LEDGER: the port's record */
	const struct perch_reservation *reservations;
	size_t count;
	bool expects_landing; /* CORE_LEDGER: one is booked for soon */
	struct perch_id id;   /* CORE_TX_STATUS: the transaction's id */
	bool is_granted;
	unsigned code;   /* why the ledger has refused it (enum refusal) */
	bool is_expired; /* a node has refused it for its valid_until */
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
/* Call this once, with a timetable, before the first measurement. Any lock may
 * have an earlier controller's order, so the interlock gets one for each.
 * `was_replaced`: another controller has served since this one did. */
void core_enter_service(
	struct core *core, struct interlock *interlock, bool was_replaced);
/* Call this before each core_decide. It repeats that with the first timetable
 * that is known to be current, also after a restore. */
void core_confirm_locks(struct core *core, struct interlock *interlock);
/* Call this in place of core_decide before the service. It only keeps the
 * journal, and sends the stops that the journal still has. */
void core_wait(struct core *core, int64_t now, struct core_actions *out);

/* The port's clock was wrong, and is set ahead by `step` ms, or back. */
void core_correct_clock(struct core *core, int64_t step);

/* True if no reservation is near and all pads are in order. Then the passing of
 * time causes no action. */
bool core_may_rest(const struct core *core);
/* Return a name for JSON, such as "clear". */
const char *core_tx_name(enum core_tx_kind kind);

#endif
