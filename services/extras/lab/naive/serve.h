/* lab/naive/serve.h -- the naive contract (naive.h): gives windows that have
 * become free to the waiting list.
 */
#ifndef PERCH_LAB_NAIVE_SERVE_H
#define PERCH_LAB_NAIVE_SERVE_H

#include "naive.h"

/* Serve the lists of the pads that have become free. */
void naive_serve(struct naive *naive);
/* Serve the lists of the pads that a transaction asks for. */
void naive_serve_before(struct naive *naive, const struct tx *tx);

#endif
