/* consensus/bft/bft.h -- the engine `bft`, and the kinds of its messages.
 *
 * engine.c receives each event, and then calls bft_advance, which applies the
 * rules of the algorithm until none changes anything. Calls go one way:
 *
 *	engine
 *	sync
 *	decide
 *	log, send
 *	votes, behind
 *	members
 */
#ifndef PERCH_CONSENSUS_BFT_BFT_H
#define PERCH_CONSENSUS_BFT_BFT_H

#include "consensus/bft/state.h"
#include "gen/peer.h"

enum bft_kind {
	BFT_STATE = 1,
	BFT_PROPOSAL,
	BFT_WANT,
	BFT_BODY,
	BFT_GET,
	BFT_BLOCKS,
	BFT_SNAPSHOT,
	BFT_READ,
	BFT_READ_REPLY,
};

extern const struct engine_ops engine_bft;

#endif
