/* check/plan_case.h -- a request, its plan and the company's flights, as
 * web/page/desk/plan/check.js passes them. */
#ifndef PERCH_CHECK_PLAN_CASE_H
#define PERCH_CHECK_PLAN_CASE_H

#include "plan/bounds.h"

/* This struct must not move. */
struct plan_case {
	struct bounds_input input;
	struct plan_request request;
	struct plan_cost cost;
};

/* Read the lines of a text, which must outlive *out. False: they are malformed.
 * Call plan_case_free in either case. */
MUST_CHECK bool plan_case_read(struct plan_case *out, char *text);
void plan_case_free(struct plan_case *self);

#endif
