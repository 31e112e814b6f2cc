/* web/planning/decode.h -- read the body of POST /api/v1/plan.
 *
 * An unknown or repeated field is an error: a misspelt option must not give
 * another plan. The planner checks the meaning of the values.
 */
#ifndef PERCH_WEB_PLANNING_DECODE_H
#define PERCH_WEB_PLANNING_DECODE_H

#include "crypto/crypto.h"
#include "plan/request.h"

enum {
	PLAN_BODY_BYTES_MAX = 1
			      << 20, /* the longest names in each flight fit */
	PLAN_SELECTED_MAX = 2 * PLAN_FLIGHTS_MAX,
};

/* This struct is too large for the stack, and must not move. */
struct plan_body {
	struct key wallet;
	struct plan_request request; /* points into the arrays below */
	struct plan_wish flights[PLAN_FLIGHTS_MAX];
	struct plan_selected selected[PLAN_SELECTED_MAX];
	char mistake[200];
};

/* Decode any bytes. False: only out->mistake is valid, and names the field. */
MUST_CHECK bool plan_body_decode(struct plan_body *out, struct view bytes);

#endif
