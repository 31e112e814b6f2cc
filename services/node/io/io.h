/* node/io/io.h -- runs one chain: dispatches what its replica requests.
 *
 * The replica decides without I/O (replica/replica.h). The I/O loop owns the
 * log, the worker threads and the links to the other members. A transaction
 * passes these steps: frame, bounded decode, signature check (in batches),
 * mempool, engine, block, log (group commit), contract, and the answer to the
 * client.
 */
#ifndef PERCH_NODE_IO_IO_H
#define PERCH_NODE_IO_IO_H

#include "bus/bus.h"
#include "replica/replica.h"
#include "node/etcd/etcd.h"
#include "gen/request.h"
#include "node/peers/links.h"
#include "miner.h"
#include "store/block_log.h"

struct io;

#define KEEP_DEFAULT UINT64_MAX

struct io_config {
	const struct engine_ops *engine;
	const struct genesis *genesis; /* borrowed until io_close */
	const struct keypair *self;    /* borrowed until io_close */
	struct bus *bus;               /* borrowed until io_close */
	const char *directory;
	/* Path of the genesis file. Member changes are read from
	 * GENESIS.members beside it. */
	const char *genesis_file;
	const char *peer_endpoint; /* address on which other nodes connect */
	/* Address book of the other members. The caller closes it after
	 * io_close. Not needed for a second chain. */
	struct finder *finder;
	/* The I/O loop of the first chain, if this process runs two chains. The
	 * second chain then uses the first one's sockets and links, and must be
	 * closed first. NULL: this is the only or the first chain. */
	struct io *first;
	bool mesh;
	/* Settings of an engine that mines: */
	enum replica_mine mine;
	size_t miners;      /* threads, at most MINER_THREADS_MAX */
	uint64_t hash_rate; /* their limit, in hashes a second; 0: none */
	time_ms election_ms, heartbeat_ms, skew_ms;
	/* Access to etcd, if the engine needs it; borrowed until io_close.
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
	/* Called in the main thread for the effects (replica/effect.h)
	 * NEW_TIP, REVERTED, FINAL, READ_DONE, MEMBERS, CERTIFIED (without
	 * bytes: the certificate could not be gathered), EVIDENCE, HALT and
	 * REPLAY. This callback must not call functions of this header that
	 * change the I/O loop. */
	void (*on_effect)(void *context, const struct replica_effect *effect);
	/* Called with the result of io_submit for a transaction, and its
	 * token. token 0: no client waits for the result. ERR_OK: the
	 * transaction waits for its block. ERR_EXISTS: this node has it
	 * already. Any other error: it is refused. */
	void (*on_submit_result)(void *context, uint64_t token,
		const struct tx_view *tx, enum err result);
	/* Called when a transaction given to io_keep_received is
	 * durable. */
	void (*on_received)(void *context, uint64_t token);
	void *context;
};

/* Open the store, replay the log, start the workers and accept peers. why: 300
 * bytes for the cause of an error. */
MUST_CHECK enum err io_open(
	struct io **out, const struct io_config *config, char why[300]);
void io_close(struct io **io);

/* Start to take part in the network. */
void io_start(struct io *io);

/* Fill in the sockets to wait on and return how many there are. io_timeout
 * returns how long to wait at most, in ms. */
enum { IO_SOCKETS_MAX = 4 };
size_t io_sockets(
	const struct io *io, struct bus_socket *sockets[IO_SOCKETS_MAX]);
time_ms io_timeout(const struct io *io);

/* Process finished jobs, due timers and some messages. True if more wait. */
bool io_work(struct io *io);

/* Call this after each round. If a fetched snapshot is ready to replace the
 * state, load a part of it. True: the state is unusable. Then call this again,
 * and no other function of this header before it returns false. */
bool io_load(struct io *io);

/* Submit a transaction of a client, whose authenticated key is `client` (zeros:
 * it is not enrolled); on_submit_result is called with `token` and
 * the result. An error is returned at once, without on_submit_result, if the
 * bytes do not decode, the disk is nearly full (ERR_DISK) or the node is busy
 * or halted. */
MUST_CHECK enum err io_submit(struct io *io, const struct share *client,
	struct view tx, uint64_t token);
/* Verify the queued transactions, build blocks and send messages. Call this
 * once after each round of io_work and client requests. */
void io_flush(struct io *io);
/* True if no transaction waits at this node, and its newest block is final.
 * Transactions that other nodes have received count once a block has them. */
bool io_is_idle(const struct io *io);

/* Store a waiting transaction, so that it survives a crash of this node.
 * on_received is called with `token` when the transaction is durable. */
void io_keep_received(struct io *io, struct view tx, uint64_t token);

/* Confirm with the other voters that this node's final blocks are up to date.
 * REPLICA_EFFECT_READ_DONE with this task has the result. */
void io_confirm_current(struct io *io, uint64_t task);
/* Hand leadership over to another node, before this one stops. */
void io_transfer(struct io *io);

/* Gather the certificate of a final block. REPLICA_EFFECT_CERTIFIED has the
 * result, in a later round. ERR_BEHIND: the block is not final here yet, or the
 * node has halted. ERR_NOT_FOUND: the log no longer has it. ERR_BUSY: too many
 * were requested in this round. */
MUST_CHECK enum err io_certify(struct io *io, uint64_t height);
/* Read a certificate: that of a new block from memory, others from the index.
 * False if there is none. */
bool io_stored_certificate(struct io *io, uint64_t height,
	uint8_t out[CERTIFICATE_BYTES_MAX], size_t *size);
/* Likewise, but also false if a client with this `voter_set` (NULL: not known)
 * could not verify the certificate, so that it has to be gathered again. */
bool io_certificate(struct io *io, uint64_t height, const struct id *voter_set,
	uint8_t out[CERTIFICATE_BYTES_MAX], size_t *size);
/* Likewise, for a client that has followed all changes of the voters. Where
 * votes name no voter set, a client with only the genesis must be served, too.
 */
bool io_present_certificate(struct io *io, uint64_t height,
	uint8_t out[CERTIFICATE_BYTES_MAX], size_t *size);
/* Encode a certificate together with its block, as struct certified. Errors:
 * those of io_block. */
MUST_CHECK enum err io_add_block(struct io *io, uint64_t height,
	struct view certificate, uint8_t out[CERTIFIED_BYTES_MAX],
	size_t *size);

/* True if this node's ledger lists it as a member, and the other members do not
 * refuse it. */
bool io_is_member(const struct io *io);
/* True if at least one member has let this node in. */
bool io_is_connected(const struct io *io);
/* True if the members have removed this node, the removal is final, and nothing
 * shows that they have added it again. */
bool io_was_removed(const struct io *io);
/* True if this node has the proof of every member change since the genesis. */
bool io_has_all_proofs(const struct io *io);

/* Allow or forbid mining. It is allowed at the start. */
void io_let_mine(struct io *io, bool allowed);
/* Fill in the statistics of an engine that mines and return how many there are.
 * Their names never change. */
enum { IO_STATS_MAX = 13 };
size_t io_mining_stats(struct io *io, struct named_number out[IO_STATS_MAX]);

/* Copy the bytes of a final or recent block to out[BLOCK_BYTES_MAX]. */
MUST_CHECK enum err io_block(
	struct io *io, uint64_t height, uint8_t *out, size_t *size);
/* Copy a block to bytes, and decode its header. Errors: those of io_block
 * and block_open. */
MUST_CHECK enum err io_open_block(struct io *io, uint64_t height,
	uint8_t bytes[BLOCK_BYTES_MAX], struct block_ref *out);
uint64_t io_first_height(const struct io *io);
/* Return the ledger's state after the newest block. */
const struct state *io_ledger(const struct io *io);
/* Fill in the members, their addresses, and whether they are up. */
void io_peers(struct io *io, struct peers *out);

#endif
