/* consensus/pow/header.h -- check headers before they enter the tree. */
#ifndef PERCH_CONSENSUS_POW_HEADER_H
#define PERCH_CONSENSUS_POW_HEADER_H

#include "consensus/pow/state.h"

/* Check a header and add it to the tree. Return its entry, even if it was there
 * before; 0: refused, or too far ahead. `slot`: the peer that sent the header
 * and is blamed for a fault; -1: this node's own block. */
pow_index pow_accept_header(struct pow *pow, struct effects *out,
	const struct engine_block *block, int slot);

#endif
