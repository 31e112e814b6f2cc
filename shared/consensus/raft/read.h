/* consensus/raft/read.h -- reads that a quorum confirms. */
#ifndef PERCH_CONSENSUS_RAFT_READ_H
#define PERCH_CONSENSUS_RAFT_READ_H

#include "consensus/raft/raft.h"

void raft_on_read(struct raft *r, struct effects *out, const struct key *from,
	const struct raft_message *message);
/* Send queries to the voters, and answer the reads that they confirm. */
void raft_update_reads(struct raft *r, struct effects *out);

#endif
