/* consensus/pow/checkpoint.h -- the record and final blocks. */
#ifndef PERCH_CONSENSUS_POW_CHECKPOINT_H
#define PERCH_CONSENSUS_POW_CHECKPOINT_H

#include "consensus/pow/state.h"

/* Restore the state from the record. Return the final height in the record. The
 * log may be shorter, after a repair. */
uint64_t pow_read_record(struct pow *pow, struct view record);
/* Save the engine's record. Return the task of this EFFECT_SAVE. */
uint64_t pow_save_record(struct pow *pow, struct effects *out);
/* Make the certified block final, if it is on the chain and saved. */
void pow_finalise(struct pow *pow, struct effects *out);
/* Note that a peer's chain does not go through the root of this tree. */
void pow_note_deep_fork(struct pow *pow);
/* Remove the blocks above `height` from the log, and restart the node. */
void pow_replay(struct pow *pow, struct effects *out, uint64_t height);

#endif
