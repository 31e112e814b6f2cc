/* contract/dense.h -- the arrays of a state that are worth huge pages. */
#ifndef PERCH_CONTRACT_DENSE_H
#define PERCH_CONTRACT_DENSE_H

#include "contract/state.h"

enum { DENSE_PARTS_MAX = 48 };

/* Write the large arrays that fill from their start to `out`, and return their
 * number. They keep their addresses when a snapshot is loaded. */
size_t state_dense_parts(
	const struct state *state, struct view out[DENSE_PARTS_MAX]);

#endif
