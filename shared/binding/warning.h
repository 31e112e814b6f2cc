/* binding/warning.h -- decides when a stream that makes no progress says why.
 */
#ifndef PERCH_BINDING_WARNING_H
#define PERCH_BINDING_WARNING_H

#include "binding/job.h"

/* The time limit of a stream's calls, and the time between two warnings. */
enum { WARNING_FIRST_MS = 5000, WARNING_AGAIN_MS = 60000 };
#define HEIGHT_MAX ((UINT64_C(1) << 53) - 1)

/* Zero this at the start, and after each item. */
struct warning {
	time_ms due_at;
};

/* Call this after PERCH_NO_ANSWER. If a warning is due, write it as the job's
 * result, and return true. */
bool warning_put(struct perch_job *job, struct warning *self);

#endif
