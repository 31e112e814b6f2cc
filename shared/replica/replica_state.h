/* replica/replica_state.h -- the parts of a replica.
 *
 * Each part belongs to the module of its name, and only that module changes it,
 * once open.c has set it up. Other modules may read it. README.md has the order
 * in which the modules call each other.
 */
#ifndef PERCH_REPLICA_REPLICA_STATE_H
#define PERCH_REPLICA_REPLICA_STATE_H

#include "replica/catchup.h"
#include "replica/epoch.h"
#include "replica/gather.h"
#include "replica/host.h"
#include "replica/ledger.h"
#include "replica/mining.h"
#include "replica/pool.h"
#include "replica/propose.h"
#include "replica/receive.h"
#include "replica/recovery.h"
#include "replica/reset.h"
#include "replica/rollback.h"
#include "replica/saves.h"
#include "replica/signer.h"
#include "replica/snapshots.h"
#include "replica/tally.h"

struct replica {
	struct replica_config config;
	struct tick tick;   /* time of the current event */
	bool must_continue; /* the last list of effects had `more` set */
	bool halted;        /* any module may set this, and none clears it */
	struct block body;  /* any module may decode one block at a time here */

	struct saves saves;           /* writes to the log that are not done */
	struct replica_epoch epoch;   /* the engine in charge, and its record */
	struct replica_pool pool;     /* transactions that wait for a block */
	struct recovery recovery;     /* the return after a lost disk */
	struct snapshots snapshots;   /* the one that is being written */
	struct replica_ledger ledger; /* state, chain and recent blocks */
	struct rollback rollback;     /* how far this node may have signed */
	struct vote_tally tally;      /* signatures under blocks */
	struct engine_host host;      /* the engine, and its open requests */
	struct catchup catchup;       /* a missed change of the engine */
	struct voter_reset reset;     /* leading alone */
	struct convoy convoy;         /* the next block waits for it */
	struct mining_template mining; /* the block that is being mined */
	struct receiver receive;       /* blocks of other nodes */
	struct signer signer;          /* blocks that wait for a signature */
	struct gather gather;          /* certificates that clients wait for */
};

#endif
