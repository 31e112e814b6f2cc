/* node/peers/fetch.h -- download a state snapshot from a peer, chunk by chunk.
 *
 * The requests use the peer's client port, so a long download never delays the
 * engine's messages. The peer must first send a certificate of the block at
 * that height, signed by a quorum of the members that this node has on record.
 * If the peer has none, the certificate of a later block will do, with the
 * headers that lead to it: the voters may be unable to sign an old block.
 * Two nodes' snapshots can differ in their bytes, so all come from this peer.
 * The caller must check that the state matches the block's state root.
 */
#ifndef PERCH_NODE_PEERS_FETCH_H
#define PERCH_NODE_PEERS_FETCH_H

#include "bus/bus.h"
#include "ledger/vote.h"

enum {
	FETCH_TIMEOUT_MS = 5000, /* time until a request is sent again */
	FETCH_SILENT_MS = 3 * FETCH_TIMEOUT_MS, /* longest wait for a peer */
	FETCH_HEADERS = 128, /* maximum of headers in one answer */
	FETCH_WINDOW = 16,   /* maximum of requests without an answer */
};
/* More than the snapshot of any state has. */
#define FETCH_BYTES_MAX (UINT64_C(4) << 30)

struct fetch {
	uint8_t chain;
	uint64_t height;
	struct bus_socket *socket;
	struct signers signers; /* members that may sign the certificate */
	bool is_certified;
	bool needs_headers; /* the peer has no certificate at proof_height */
	/* The block whose certificate is requested. If it is above `height`,
	 * its headers lead from `hash` to proof_hash. */
	uint64_t proof_height;
	struct hash proof_hash;
	struct hash hash;   /* hash of the snapshot's block */
	uint64_t request;   /* number of the last request */
	time_ms deadline;   /* when to send the next request; 0: at once */
	time_ms give_up_at; /* when to stop if the peer sends nothing new */
	time_ms began_at, pace_ms;
	/* Bytes: of the snapshot, of each chunk but the last, that were
	 * requested, and that have arrived. */
	uint64_t total, chunk, asked, got;
	size_t header_size;
	uint8_t header[BLOCK_HEADER_BYTES_MAX];
	struct signature signature;
};

/* Connect to the peer; fetch_work then requests the certificate. If another
 * download is still running, stop it. The peer must keep a pace at which all
 * bytes take pace_ms, which is below 2^31. */
MUST_CHECK enum err fetch_start(struct fetch *fetch, struct bus *bus,
	const char *endpoint, const struct key *peer,
	const struct signers *signers, uint8_t chain, uint64_t height,
	time_ms pace_ms, time_ms now);

/* Process answers up to the next chunk, and send requests. `bytes` is that
 * chunk until the next call, or empty; with the first one, header and total are
 * filled. ERR_OK: that was the last chunk. ERR_BUSY: more are to come.
 * ERR_SIGNERS: too few signers have signed the snapshot's block. ERR_ROOT: the
 * header is of another block. ERR_UNREACHABLE: the peer has sent nothing new
 * for FETCH_SILENT_MS. ERR_TIMEOUT: it is too slow (download_pace.h). After
 * any error but ERR_BUSY, call fetch_stop. */
MUST_CHECK enum err fetch_work(struct fetch *fetch, struct view *bytes,
	const struct keypair *self, const struct hash *network, time_ms now);
void fetch_stop(struct fetch *fetch, struct bus *bus);

#endif
