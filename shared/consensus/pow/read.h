/* consensus/pow/read.h -- reads that a quorum confirms. */
#ifndef PERCH_CONSENSUS_POW_READ_H
#define PERCH_CONSENSUS_POW_READ_H

#include "consensus/pow/state.h"

void pow_on_read(struct pow *pow, struct effects *out, int slot,
	const struct pow_message *message);
void pow_on_read_reply(struct pow *pow, struct effects *out, int slot,
	const struct pow_message *message);
/* Ask the voters, answer confirmed reads, and fail reads that took too long. */
void pow_update_reads(struct pow *pow, struct effects *out);

#endif
