/* tests/support/fake/fake.h -- fake nodes and a fake evaluator, which answer
 * with real sockets, frames and signatures, and with lies if a test requests
 * them.
 *
 * The nodes share a chain. It grants every operation at once, because the tests
 * check the client only. Everything runs in the test's own thread: a test that
 * waits for a client must call fake_step meanwhile, so that the fakes answer.
 */
#ifndef PERCH_TESTS_SUPPORT_FAKE_FAKE_H
#define PERCH_TESTS_SUPPORT_FAKE_FAKE_H

#include "bus/bus.h"
#include "crypto/crypto.h"
#include "gen/request.h"
#include "ledger/block.h"

enum { FAKE_BLOCKS_MAX = 1024, FAKE_TYPES = 256 };

enum fake_lie {
	FAKE_TRUTH,
	FAKE_SIGNATURE, /* lie: blocks with an invalid signature */
	FAKE_PROPOSER,  /* lie: blocks proposed and signed by an unknown key */
	FAKE_PARENT,    /* lie: blocks with a wrong parent */
	FAKE_BODY,      /* lie: blocks whose body does not match the header */
	FAKE_RECEIPT,   /* lie: a transaction's result with a changed receipt */
	FAKE_OTHER_ID,  /* lie: a transaction's result with another id */
	FAKE_GARBAGE,   /* lie: answers that do not decode */
	FAKE_TYPE,      /* lie: answers with a wrong message type */
	FAKE_HEAD,      /* lie: a final height that no node has reached */
};

enum fake_hello {
	FAKE_HELLO_GOOD,
	FAKE_HELLO_NETWORK,
	FAKE_HELLO_VERSION,
	FAKE_HELLO_KEY,
	FAKE_HELLO_REFUSED, /* hello is refused with the code `network` */
	FAKE_HELLO_NONE,
};

struct fake_chain {
	struct hash network;
	uint64_t number; /* such as CHAIN_BFT */
	struct keypair proposer;
	struct keypair other_pair; /* key pair of no member, used for lies */
	size_t count;     /* number of blocks, and height of the last */
	size_t not_final; /* number of newest blocks that are not final yet */
	struct hash tip;
	struct {
		uint8_t *bytes;
		size_t size;
		struct hash hash;
	} blocks[FAKE_BLOCKS_MAX + 1]; /* index: height, from 1 on */
	uint64_t time;                 /* the newest block has this time */
	uint64_t later_ms;             /* added to the time of each new block */
	/* If not 0: each transaction's result says that this node's newest
	 * block has the time forced_time + 1. */
	int64_t forced_time;
	uint8_t code; /* refusal code of every operation; 0: granted */
	uint8_t details[512];
	size_t details_size;
};

/* The nodes of a `struct fake_network` have keys made from the seeds 1 to 3.
 * Nodes that join later have seeds above FAKE_JOINED. */
enum { FAKE_JOINED = 50 };
struct keypair fake_pair(uint8_t seed);

void fake_chain_start(struct fake_chain *chain, uint8_t seed);
void fake_chain_free(struct fake_chain *chain);
/* Add a block with this transaction or, if its size is 0, with none. */
void fake_chain_add(struct fake_chain *chain, struct view tx);
void fake_chain_add_all(
	struct fake_chain *chain, const struct view *txs, size_t count);
/* Add a block that makes the node with the seed FAKE_JOINED + `number` a
 * voter. */
void fake_chain_join(struct fake_chain *chain, uint8_t number);
/* Add a block that gives the node with this seed another role. With `role` 0,
 * the node leaves. */
void fake_chain_change(struct fake_chain *chain, uint8_t seed, uint64_t role);
/* Add a block that gives the vote of the node with this seed another weight. */
void fake_chain_weigh(struct fake_chain *chain, uint8_t seed, uint64_t weight);
/* Add a block that resets the network to the node with this seed. */
void fake_chain_reset(struct fake_chain *chain, uint8_t seed);
/* Remove the last block. */
void fake_chain_undo(struct fake_chain *chain);

struct fake {
	struct fake_chain *chain;
	struct keypair pair;
	struct bus *bus;
	struct bus_socket *request, *publish;
	char request_at[128], publish_at[128];
	enum fake_hello hello;
	enum fake_lie lie;
	uint64_t lie_from;      /* forge all blocks from this height */
	bool mute;              /* the node answers only `hello` requests */
	bool refuses_all;       /* admits no connection */
	bool signs_alone;       /* certifies blocks as after a reset */
	bool lists_unknown_key; /* claims that `other_pair` is a member */
	/* If not 0: the node shows the block at this height in place of any
	 * certified block, and its first transaction in place of any other. */
	uint64_t substitute;
	/* Each block up to this height changes the members. */
	uint64_t last_change;
	uint64_t hidden_change; /* the node hides the change at this height */
	const char *refusal;    /* code to refuse all but `hello`, or NULL */
	const char *text;       /* of its refusals; NULL: a short text */
	uint64_t retry_ms;      /* retry delay in its refusals; 0: none */
	bool busy_first;        /* sends a refusal `busy` before each answer */
	uint64_t last_id;       /* id of the last request */
	/* Another fake node, or NULL. Like an attacker, this node also answers
	 * the last request that the other one received. */
	const struct fake *impersonates;
	const struct fake *leader; /* node that its status names, or NULL */
	uint64_t role;             /* role in its status, such as 5: voter */
	struct view proof;         /* body of the answer to a proof query */
	/* Bodies of the answers to queries for a certificate and for
	 * evidence. */
	struct view certificate, evidence;
	struct view chunk, simulated, readiness;
	struct view flight_log, statement; /* bodies of these answers */
	struct evaluators evaluators;      /* those that the node names */
	size_t blocks_max;     /* block limit of an answer; 0: all that fit */
	uint64_t first_height; /* height of the oldest block on this node */
	/* The node has indexed all blocks after this time; 1: all. 0: it does
	 * not say. */
	uint64_t since;
	bool lacks_txs; /* the node finds no transaction */
	bool keeps_txs; /* the node has them on disk, and in no block */
	/* Each final status comes in `tx_proofs`; else as `tx_status`. */
	bool attaches_proofs;
	/* Number of blocks that this evaluator has not executed yet. It
	 * executes one after each history query. */
	uint64_t lag;
	uint64_t boot, counters[5];
	unsigned request_counts[FAKE_TYPES]; /* number of requests, by type */
	unsigned compact_count; /* number of requests that came in one frame */
	/* The answer to a heartbeat, or NULL: the node refuses the type. */
	const struct lease *lease;
	struct heartbeat beat; /* the last heartbeat; its views are invalid */
	/* The last query for a feed. If it may wait, only fake_send_feed
	 * answers it. */
	struct {
		struct bus_message to; /* without frames */
		uint64_t id, from, wait_ms;
	} feed;
	/* While the node serves a bundle: the answers so far, and their room.
	 */
	struct bundle *answers;
	uint8_t answer_bytes[BUNDLE_ITEMS_MAX][2048];
	bool drops_published; /* published messages are counted, not sent */
};

/* Start a fake node or evaluator on free local ports. Its key is made from
 * `seed`. The chain must outlive the fake. */
void fake_start(struct fake *fake, struct fake_chain *chain, uint8_t seed);
void fake_start_as(struct fake *fake, struct fake_chain *chain,
	const struct keypair *pair);
void fake_stop(struct fake *fake);
/* Answer all requests that have arrived. Wait up to timeout_ms for the
 * first. */
void fake_step(struct fake *fake, time_ms timeout_ms);
/* Answer the waiting query for a feed with the block at this height. */
void fake_send_feed(struct fake *fake, uint64_t height);
/* Publish the block at this height. */
void fake_publish_block(struct fake *fake, uint64_t height);
void fake_publish_status(struct fake *fake);
/* Publish that the block of a wallet's transaction was reverted. */
void fake_publish_reverted(
	struct fake *fake, const struct key *wallet, const struct id *id);
/* Publish that a block was connected (`event` 1), was disconnected (2), or
 * became final (3). */
void fake_publish_chain(struct fake *fake, uint64_t event, uint64_t height,
	const struct hash *hash);

#endif
