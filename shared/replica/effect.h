/* replica/effect.h -- the orders that a replica returns to its node.
 *
 * A replica does no I/O itself. The node, or the simulator, carries out each
 * list of effects in order. SEND, SAVE, TIMER, FETCH, READ_DONE, REPLAY and
 * FAULT pass on an effect of the engine (effect.h).
 */
#ifndef PERCH_REPLICA_EFFECT_H
#define PERCH_REPLICA_EFFECT_H

#include "consensus/engine.h"
#include "contract/contract.h"

/* Bytes that an effect points to are valid until the next call of a replica
 * function that takes a `struct tick`. */
enum replica_effect_type {
	REPLICA_SEND,    /* send an engine's message to one member */
	REPLICA_FORWARD, /* send a transaction to one member */
	REPLICA_SAVE,    /* write to the log, then send EVENT_SAVED */
	/* Remove the blocks above `height` from the log: they are invalid, or
	 * need a newer release. None of them was acknowledged. */
	REPLICA_TRUNCATE,
	REPLICA_TIMER,
	REPLICA_FETCH,     /* get a snapshot, then call replica_fetched */
	REPLICA_NEW_TIP,   /* a block is the new tip */
	REPLICA_REVERTED,  /* the blocks above `height` are reverted */
	REPLICA_FINAL,     /* a block is final: report it to clients */
	REPLICA_SNAPSHOT,  /* store a snapshot: the state after `height` */
	REPLICA_READ_DONE, /* a read is confirmed, or has failed: see `ok` */
	REPLICA_MEMBERS,   /* the members changed: see replica_status */
	REPLICA_PRECOMMIT, /* send message `precommit` to one member */
	REPLICA_PRECOMMIT_QUERY, /* ask one member for missing signatures */
	REPLICA_CERTIFIED,       /* store a quorum's signatures of a block */
	/* A quorum has signed a block, but this node has another final block at
	 * that height. Store the certificate as evidence. The replica takes no
	 * further step. */
	REPLICA_CONTRADICTION,
	/* Store the proof that a node signed two blocks at one height, and
	 * raise an alarm. */
	REPLICA_EVIDENCE,
	/* Stop this node: a block or state that it needs is invalid here, or
	 * needs a newer release. */
	REPLICA_HALT,
	/* Restart the replica with a log that ends at `height`. */
	REPLICA_REPLAY,
	/* Search for a nonce, then call replica_mined. `bytes` is the header,
	 * with the engine's data at offset `field`. Empty `bytes`: stop
	 * searching. This replaces the previous search. */
	REPLICA_MINE,
	REPLICA_PREVOTE, /* send message `prevote` to one member */
	/* Store this certificate of prevotes in place of the previous one,
	 * then call replica_justified. */
	REPLICA_JUSTIFIED,
	REPLICA_RECOVERED, /* persist that this node has recovered */
	REPLICA_SIGN,      /* sign this block, then call replica_signed */
	REPLICA_FAULT,     /* log a fault of a peer */
	/* Send a request to etcd, then call replica_etcd_answer. This replaces
	 * the previous request, unless that one adds a block. */
	REPLICA_ETCD,

	/* The core adds these (replica/node_core.h). */
	REPLICA_VERIFY, /* verify all signatures in the blocks of a SAVE */
	REPLICA_SIGNED, /* if blocks are mined, store this node's signature */
	/* Remove all blocks from the log, which continues after `height`. */
	REPLICA_RESET,
	/* A member has this node's signature under a later block than the disk
	 * shows. Begin again, and recover. */
	REPLICA_ROLLED_BACK,
};

struct replica_effect {
	enum replica_effect_type type;
	/* Height of a block. Not used by SEND, FORWARD, SAVE, TIMER, MEMBERS
	 * and PREVOTE. */
	uint64_t height;
	uint64_t task; /* number of a SAVE, VERIFY, FETCH, READ_DONE or MINE */
	/* SEND, FORWARD, PRECOMMIT, PRECOMMIT_QUERY, PREVOTE: the
	 * receiver; FETCH: the source; FAULT, EVIDENCE: the culprit;
	 * ROLLED_BACK: the member */
	struct key to;
	struct view message;  /* SEND: a message; SAVE: the engine's state */
	uint64_t blocks_from; /* SEND: height of the first attached block */
	uint32_t block_count;
	bool headers;  /* SEND: attach headers without bodies */
	size_t field;  /* MINE: offset of the engine's data in `bytes` */
	uint32_t bits; /* MINE: the target, in compact form */
	enum engine_fault fault;
	/* Block of a SIGN, SIGNED or FAULT. SEND: if not zero, attach this
	 * block of the body store. */
	struct hash hash;
	struct hash state_root;
	time_ms at; /* time of a TIMER */
	bool ok;    /* READ_DONE: confirmed; CERTIFIED: changes the members */
	/* Reason of a HALT; ERR_BUSY: no room to gather a CERTIFIED. */
	enum err err;
	struct block_ref block; /* block of NEW_TIP, FINAL, SNAPSHOT, HALT */
	const struct engine_block *blocks; /* SAVE, VERIFY */
	/* SNAPSHOT: the state; FORWARD: one transaction; PRECOMMIT,
	 * PREVOTE, SIGNED: the message; CERTIFIED, CONTRADICTION: the
	 * certificate of block.hash; JUSTIFIED: the certificate; EVIDENCE: the
	 * proof; MINE: the header; ETCD: the block to add */
	struct view bytes;
	/* FINAL: changed reservations, or NULL. */
	const struct transitions *transitions;
	struct etcd_request etcd;
};

enum { REPLICA_EFFECTS_MAX = 512 };
struct replica_effects {
	size_t count;
	struct replica_effect items[REPLICA_EFFECTS_MAX];
};

/* Add an effect whose other members are zero. */
struct replica_effect *replica_effects_add(
	struct replica_effects *out, enum replica_effect_type type);
/* The same, before all others. */
struct replica_effect *replica_effects_add_first(
	struct replica_effects *out, enum replica_effect_type type);

#endif
