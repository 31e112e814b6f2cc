/* perch/plan.h -- check a plan from perch-web before signing it (perch/call.h).
 *
 * libperch speaks no HTTP. The program posts its request to /api/v1/plan, and
 * copies the answer's fields into a struct perch_plan:
 *
 *	perch_read_height	first; ask again until as_of.height reaches it
 *	perch_check_plan	compare the plan with proved reservations
 *	perch_transact		sign and send the checked transaction
 *
 * A plan may do exactly what its request asks for. Of the company's other
 * reservations, it may change only the end of the landing before one of its
 * flights. A faulty planner can still refuse, choose a poor pad where the
 * request names none, leave a turnaround unheld, or hide the fee for a late
 * change.
 */
#ifndef PERCH_PLAN_H
#define PERCH_PLAN_H

#include <perch/call.h>

#ifdef __cplusplus
extern "C" {
#endif

enum {
	PERCH_PLAN_LIMITS_MAX = 64, /* price limits of one request */
	PERCH_SIGN_IN_SIZE = 700,   /* bytes of a proof, with its NUL */
};

/* What a request does with its flights. */
enum perch_plan_action {
	PERCH_PLAN_BOOK,     /* book `legs` */
	PERCH_PLAN_DELAY,    /* move `flights` by `by_ms` */
	PERCH_PLAN_CANCEL,   /* cancel `flights` */
	PERCH_PLAN_REASSIGN, /* give `flights` to `aircraft` */
};

/* A time on a pad. */
struct perch_plan_slot {
	char port[PERCH_NAME_MAX + 1]; /* name of the port */
	char pad[PERCH_NAME_MAX + 1];  /* name of the pad; empty: any */
	int64_t start;                 /* start of the window, in Unix ms */
	int64_t end; /* end of the window, without a turnaround */
};

/* A flight to book. */
struct perch_plan_leg {
	char aircraft[PERCH_NAME_MAX + 1]; /* as perch_aircraft_id writes it */
	struct perch_plan_slot halves[2];  /* the take-off and the landing */
};

/* An amount that a plan may add to the agreed prices, or that it adds. */
struct perch_plan_price {
	char currency[9]; /* currency of the two amounts */
	int64_t amount;   /* for all operations together */
	int64_t hourly;   /* for an hour of overstay */
	int64_t notice;   /* the longest cancellation notice, in ms */
};

/* What the program has asked the planner for, and its price limits. */
struct perch_plan_request {
	enum perch_plan_action action;     /* selects the fields below */
	const struct perch_plan_leg *legs; /* the flights to book */
	size_t leg_count;                  /* length of `legs` */
	const struct perch_id *flights; /* either half of each booked flight */
	size_t flight_count;            /* length of `flights` */
	int64_t by_ms;                  /* the delay; negative: earlier */
	char aircraft[PERCH_NAME_MAX + 1]; /* as perch_aircraft_id writes it */
	/* Limits in the same currency count together. Without one, the plan
	 * must cost nothing more. */
	const struct perch_plan_price *limits;
	size_t limit_count; /* length of `limits` */
};

/* An item of `steps` in the planner's answer. */
struct perch_plan_step {
	unsigned kind;           /* the operation's number, PERCH_OP_NAME */
	struct perch_bytes body; /* the encoded operation */
	/* `before` and `after`, which say where proofs are needed. A missing
	 * one has no port. The pads are ignored. */
	struct perch_plan_slot windows[2];
};

/* The planner's answer, if none of its notes is an obstacle. No field is
 * trusted, but each text must end with a NUL. */
struct perch_plan {
	size_t transaction_count; /* length of `transactions` in the answer */
	/* Those of the transaction that `refusal` names, or else the first. */
	const struct perch_plan_step *steps;
	size_t step_count; /* length of `steps` */
	/* The items of `cost`, with `more` as the amount. */
	const struct perch_plan_price *costs;
	size_t cost_count;          /* length of `costs` */
	struct perch_bytes receipt; /* of `refusal`; empty: there is none */
	size_t refused_step;        /* `step` of `refusal` */
};

/* Check a plan, and write its transaction to `out`, unsigned.
 *
 * PERCH_UNPROVED with the code "excess": the plan differs from the request. A
 * block between the plan and the proofs can cause that, so ask for one more
 * plan. PERCH_REFUSED with "price": call->error.outcome has the quote for the
 * whole plan. With "too_large": the plan has several transactions. Any other
 * refusal is the ledger's, according to the planner. */
bool perch_check_plan(struct perch_call *call,
	const struct perch_plan_request *request, const struct perch_plan *plan,
	struct perch_tx *out);

/* Read the transaction in call->file, for perch_transact. Call this in place of
 * the planner if the file exists: a new plan would differ once that transaction
 * has taken effect. PERCH_INVALID with the code "exists": the file has another
 * action, or other flights or aircraft. `by_ms` is not compared, because the
 * transaction has only the new times. */
bool perch_recall_plan(struct perch_call *call,
	const struct perch_plan_request *request, struct perch_tx *out);

/* Write the header X-Perch-Proof for /api/v1/session of a closed network.
 * `challenge`: the answer of /api/v1/challenge. `host`: the host and port of
 * the address to which the proof goes, such as "perch.example.com". */
bool perch_sign_in(struct perch_call *call, const char *challenge,
	const char *host, char proof[PERCH_SIGN_IN_SIZE]);

#ifdef __cplusplus
}
#endif

#endif
