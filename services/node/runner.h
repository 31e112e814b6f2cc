/* node/runner.h -- runs one chain: carries out what its core requests.
 *
 * The core decides without I/O (core/node_core.h). The runner owns the log, the
 * worker threads and the links to the other members. A transaction
 * passes these steps: frame, bounded decode, signature check (in batches),
 * mempool, engine, block, log (group commit), contract, and the answer to the
 * client.
 */
#ifndef PERCH_NODE_RUNNER_H
#define PERCH_NODE_RUNNER_H

#include "bus/bus.h"
#include "consensus/replica.h"
#include "etcd.h"
#include "gen/request.h"
#include "links.h"
#include "miner.h"
#include "store/block_log.h"

struct runner;

#define KEEP_DEFAULT UINT64_MAX

struct runner_config {
	const struct engine_ops *engine;
	const struct genesis *genesis; /* borrowed until runner_close */
	const struct keypair *self;    /* borrowed until runner_close */
	struct bus *bus;               /* borrowed until runner_close */
	const char *directory;
	/* Path of the genesis file. Member changes are read from
	 * GENESIS.members beside it. */
	const char *genesis_file;
	const char *peer_endpoint; /* address on which other nodes connect */
	/* Address book of the other members. The caller closes it after
	 * runner_close. Not needed for a second chain. */
	struct finder *finder;
	/* The runner of the first chain, if this process runs two chains. The
	 * second chain then uses the first one's sockets and links, and must be
	 * closed first. NULL: this is the only or the first chain. */
	struct runner *first;
	bool mesh;
	/* Settings of an engine that mines: */
	enum replica_mine mine;
	size_t miners; /* threads, at most MINER_THREADS_MAX */
	time_ms election_ms, heartbeat_ms, skew_ms;
	/* Access to etcd, if the engine needs it; borrowed until runner_close.
	 */
	const struct etcd_config *etcd;
	/* Blocks kept in the log: at least this many, at most twice as many. 0:
	 * see keep_bytes. */
	uint64_t keep_blocks;
	/* Delete the oldest blocks when the log has more bytes. 0: keep all;
	 * KEEP_DEFAULT: as many as suit the disk. */
	uint64_t keep_bytes;
	/* Refuse new transactions when this percentage of the disk is used; 0:
	 * never. */
	int disk_percent;
	/* Called in the main thread for the outputs (consensus/output.h)
	 * NEW_TIP, REVERTED, FINAL, READ_DONE, MEMBERS, CERTIFIED (without
	 * bytes: the certificate could not be gathered), EVIDENCE, HALT and
	 * REPLAY. This callback must not call functions of this header that
	 * change the runner. */
	void (*on_output)(void *context, const struct output *output);
	/* Called with the result of runner_submit for a transaction, and its
	 * token. token 0: no client waits for the result. ERR_OK: the
	 * transaction waits for its block. ERR_EXISTS: this node has it
	 * already. Any other error: it is refused. */
	void (*on_submit_result)(void *context, uint64_t token,
		const struct tx_view *tx, enum err result);
	/* Called when a transaction given to runner_keep_received is
	 * durable. */
	void (*on_received)(void *context, uint64_t token);
	void *context;
};

/* Open the store, replay the log, start the workers and accept peers. why: 300
 * bytes for the cause of an error. */
MUST_CHECK enum err runner_open(
	struct runner **out, const struct runner_config *config, char why[300]);
void runner_close(struct runner **runner);

/* Start to take part in the network. */
void runner_start(struct runner *runner);

/* Fill in the sockets to wait on and return how many there are. runner_timeout
 * returns how long to wait at most, in ms. */
enum { RUNNER_SOCKETS_MAX = 2 };
size_t runner_sockets(const struct runner *runner,
	struct bus_socket *sockets[RUNNER_SOCKETS_MAX]);
time_ms runner_timeout(const struct runner *runner);

/* Process finished jobs, due timers and some messages. True if more wait. */
bool runner_work(struct runner *runner);

/* Submit a transaction of a client, whose authenticated key is `client` (zeros:
 * it is not enrolled); on_submit_result is called with `token` and
 * the result. An error is returned at once, without on_submit_result, if the
 * bytes do not decode, the disk is nearly full (ERR_DISK) or the node is busy
 * or halted. */
MUST_CHECK enum err runner_submit(struct runner *runner,
	const struct key *client, struct view tx, uint64_t token);
/* Verify the queued transactions, build blocks and send messages. Call this
 * once after each round of runner_work and client requests. */
void runner_flush(struct runner *runner);

/* Store a waiting transaction, so that it survives a crash of this node.
 * on_received is called with `token` when the transaction is durable. */
void runner_keep_received(
	struct runner *runner, struct view tx, uint64_t token);

/* Confirm with the other voters that this node's final blocks are up to date.
 * OUTPUT_READ_DONE with this task has the result. */
void runner_confirm_current(struct runner *runner, uint64_t task);
/* Hand leadership over to another node, before this one stops. */
void runner_transfer(struct runner *runner);

/* Gather the certificate of a final block. OUTPUT_CERTIFIED has the result,
 * in a later round. ERR_BEHIND: the block is not final here yet, or
 * the node has halted. ERR_NOT_FOUND: the log no longer has it. ERR_BUSY: too
 * many were requested in this round. */
MUST_CHECK enum err runner_certify(struct runner *runner, uint64_t height);
/* Read a stored certificate. False if there is none, or if it lacks signatures
 * of today's voters and has to be gathered again. */
bool runner_certificate(struct runner *runner, uint64_t height,
	uint8_t out[CERTIFICATE_BYTES_MAX], size_t *size);
/* Encode a certificate together with its block, as struct certified. Errors:
 * those of runner_block. */
MUST_CHECK enum err runner_add_block(struct runner *runner, uint64_t height,
	struct view certificate, uint8_t out[CERTIFIED_BYTES_MAX],
	size_t *size);

/* True if this node's ledger lists it as a member, and the other members do not
 * refuse it. */
bool runner_is_member(const struct runner *runner);
/* True if the members have removed this node and the removal is final. */
bool runner_was_removed(const struct runner *runner);
/* True if this node has the proof of every member change since the genesis. */
bool runner_has_all_proofs(const struct runner *runner);

/* Allow or forbid mining. It is allowed at the start. */
void runner_let_mine(struct runner *runner, bool allowed);
/* Fill in the statistics of an engine that mines and return how many there are.
 * Their names never change. */
enum { RUNNER_STATS_MAX = 13 };
size_t runner_mining_stats(
	struct runner *runner, struct named_number out[RUNNER_STATS_MAX]);

/* Copy the bytes of a final or recent block to out[BLOCK_BYTES_MAX]. */
MUST_CHECK enum err runner_block(
	struct runner *runner, uint64_t height, uint8_t *out, size_t *size);
/* Copy a block to bytes, and decode its header. Errors: those of runner_block
 * and block_open. */
MUST_CHECK enum err runner_open_block(struct runner *runner, uint64_t height,
	uint8_t bytes[BLOCK_BYTES_MAX], struct block_ref *out);
uint64_t runner_first_height(const struct runner *runner);
/* Return the ledger's state after the newest block. */
const struct state *runner_ledger(const struct runner *runner);
/* Fill in the members, their addresses, and whether they are up. */
void runner_peers(struct runner *runner, struct peers *out);

#endif
