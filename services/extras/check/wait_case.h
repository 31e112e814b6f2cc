/* check/wait_case.h -- a flight that waits for its clearance, and its ports, as
 * web/page/desk/no_clearance.js passes them. */
#ifndef PERCH_CHECK_WAIT_CASE_H
#define PERCH_CHECK_WAIT_CASE_H

#include "plan/uncleared.h"

/* `question` points into this struct, so it must not move. */
struct wait_case {
	struct uncleared_question question;
	struct perch_reservation halves[2]; /* the waiting one, and the other */
	struct perch_port ports[2];
	struct perch_port_verdict destination;
	struct perch_outcome refusal;
};

/* Read the lines of a text. False: they are malformed. */
MUST_CHECK bool wait_case_read(struct wait_case *out, char *text);

#endif
