/* perch/answer.h -- answers that signatures prove. Other answers are in
 * perch/records.h, as their sender wrote them.
 */
#ifndef PERCH_ANSWER_H
#define PERCH_ANSWER_H

#include <perch/block.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Progress of a transaction, as nodes have reported it. PERCH_UNKNOWN: no node
 * has reported any, so the outcome is open. */
enum perch_status {
	PERCH_UNKNOWN,
	PERCH_RECEIVED, /* a node has the transaction on disk */
	PERCH_ORDERED,  /* recorded in a block, which can still be reverted */
	PERCH_FINAL,    /* recorded in a final block, which is never reverted */
};

/* Return the word of a status, such as "final". Never NULL. */
const char *perch_status_name(enum perch_status status);

enum { PERCH_REKEYS_MAX = 16, PERCH_CUTS_MAX = 21 };

/* A list of the port's reservations is compared with this. While these bytes
 * stay the same, so do the reservations. */
struct perch_live {
	struct perch_hash hash;
	/* Operators' keys that were just replaced: the hash has `former`. */
	uint32_t rekeys_count;
	struct perch_rekey {
		struct perch_key former, key;
	} rekeys[PERCH_REKEYS_MAX];
};

/* A port's record, proved by the header of a final block that a quorum of the
 * voters has signed. */
struct perch_proof {
	uint64_t height;
	int64_t time;
	struct perch_hash hash, state_root;
	struct perch_port port;
	struct perch_live live;
	/* After perch_prove_first: the proof covers so many reservations, and
	 * `cuts` stands for the later ones. Both counts are 0 if it covers all.
	 */
	size_t covered, cuts_count;
	struct perch_cut {
		unsigned shift, later_count;
		struct perch_hash later[3];
	} cuts[PERCH_CUTS_MAX];
};

/* Like perch_prove_port, for the first `count` reservations by start, or a few
 * more: refuse a proof that covers fewer, unless it covers all. `known`: NULL,
 * or live.hash of a proof whose reservations you have. */
struct perch;
enum perch_err perch_prove_first(struct perch *client, const char *port,
	uint16_t count, const struct perch_hash *known, uint64_t *request);

enum { PERCH_PROOF_MAX = 131072 };
/* Return PERCH_OK if the array has exactly the port's live reservations at the
 * proof's height, or the `covered` first ones by start. PERCH_ERR_ROOT: one is
 * missing, added or changed. PERCH_ERR_FULL: `count` is above PERCH_PROOF_MAX.
 */
enum perch_err perch_proof_check(const struct perch_proof *proof,
	const struct perch_reservation *reservations, size_t count);

enum { PERCH_PARTS_MAX = 256, PERCH_WINDOW_MAX = 512 };

/* The proof of a window. It needs `shown` reservations, also some that are not
 * in the window. If `count` is less, read the others with perch_timetable, from
 * the start of the last one. None is verified before perch_window_check. */
struct perch_window {
	struct perch_proof proof;
	size_t shown, count, parts_count, hashes_count;
	struct perch_reservation reservations[PERCH_WINDOW_MAX];
	uint32_t parts[PERCH_PARTS_MAX];
	struct perch_hash hashes[PERCH_PARTS_MAX];
};

/* Ask for the proof of a port's reservations in [start, end). An evaluator of
 * release 1.0 refuses this with PERCH_ERR_TYPE: use perch_prove_first then. */
enum perch_err perch_prove_window(struct perch *client, const char *port,
	int64_t start, int64_t end, uint64_t *request);
/* Return PERCH_OK if these are live reservations of this port, and none is
 * missing that overlaps [start, end) or its buffers. protocol.md, section 8,
 * names one exception, after clocks were a day ahead. Errors: as above. */
enum perch_err perch_window_check(const struct perch_window *window,
	const char *port, int64_t start, int64_t end,
	const struct perch_reservation *reservations, size_t count);

enum {
	PERCH_SIGNERS_MAX = 16, /* maximum number of signers of a certificate */
	PERCH_CERTIFICATE_BYTES_MAX = 1710,
	/* maximum bytes of a clearance file */
	PERCH_CLEARANCE_BYTES_MAX = 2953,
};

/* A certificate: the nodes that have signed a final block. A certificate from a
 * node is not verified yet: call perch_certificate_check. */
struct perch_certificate {
	unsigned chain;
	uint64_t height;
	struct perch_hash hash, state_root;
	size_t signer_count;
	struct perch_key signers[PERCH_SIGNERS_MAX];
	const uint8_t *bytes; /* the encoded certificate, to store or send */
	size_t size;
};

/* Evidence that one key has signed two blocks of one height. The signatures
 * were verified. */
struct perch_double_signing {
	struct perch_key signer;
	unsigned chain;
	uint64_t height;
	struct perch_hash first, second; /* hashes of the two blocks */
};

struct perch_evidence {
	size_t total; /* number of double signings that the node has found */
	size_t count;
	struct perch_double_signing items[64];
};

#ifdef __cplusplus
}
#endif

#endif
