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
	PERCH_UNKNOWN,  /* no node has reported the transaction */
	PERCH_RECEIVED, /* a node has the transaction on disk */
	PERCH_ORDERED,  /* recorded in a block, which can still be reverted */
	PERCH_FINAL,    /* recorded in a final block, which is never reverted */
};

/* Return the word of a status, such as "final". Never NULL. */
const char *perch_status_name(enum perch_status status);

/* Array sizes of perch_live and perch_proof. */
enum { PERCH_REKEYS_MAX = 16, PERCH_CUTS_MAX = 21, PERCH_SIBLINGS_MAX = 24 };

/* The digest with which a list of a port's reservations is verified. While
 * these bytes stay the same, so do the reservations. */
struct perch_live {
	struct perch_hash hash; /* hash of the port's live reservations */
	/* Operators' keys that were just replaced: the hash has `former`. */
	uint32_t rekeys_count;
	struct perch_rekey {
		struct perch_key former, key; /* the old key and the new key */
	} rekeys[PERCH_REKEYS_MAX];           /* the replaced keys */
};

/* A port's record, proved by the header of a final block that a quorum of the
 * voters has signed. */
struct perch_proof {
	uint64_t height;                    /* height of the proving block */
	int64_t time;                       /* time of that block, ms UTC */
	struct perch_hash hash, state_root; /* that block's hash and root */
	struct perch_port port;             /* the port's pads and settings */
	struct perch_live live;             /* digest of its reservations */
	/* After perch_prove_first: the proof covers so many reservations, and
	 * `cuts` stands for the later ones. Both counts are 0 if it covers all.
	 */
	size_t covered, cuts_count;
	struct perch_cut {
		unsigned shift, later_count; /* tree level; length of `later` */
		struct perch_hash later[3];  /* hashes of the omitted sets */
	} cuts[PERCH_CUTS_MAX];              /* input for perch_proof_check */
	/* The port's number in order of registration, and the number of ports.
	 */
	unsigned port_index, port_count;
	/* The Merkle path of live.hash, which covers all other ports. */
	struct perch_hash siblings[PERCH_SIBLINGS_MAX];
};

struct perch;
/* Like perch_prove_port, for the first `count` reservations by start, or a few
 * more: refuse a proof that covers fewer, unless it covers all. `known`: NULL,
 * or live.hash of a proof whose reservations you have. */
enum perch_err perch_prove_first(struct perch *client, const char *port,
	uint16_t count, const struct perch_hash *known, uint64_t *request);

/* The most reservations that perch_proof_check accepts. */
enum { PERCH_PROOF_MAX = 131072 };
/* Return PERCH_OK if the array has exactly the port's live reservations at the
 * proof's height, or the `covered` first ones by start. PERCH_ERR_ROOT: one is
 * missing, added or changed. PERCH_ERR_FULL: `count` is above PERCH_PROOF_MAX.
 */
enum perch_err perch_proof_check(const struct perch_proof *proof,
	const struct perch_reservation *reservations, size_t count);

/* Array sizes of perch_window. */
enum { PERCH_PARTS_MAX = 256, PERCH_WINDOW_MAX = 512 };

/* The proof of a window. It needs `shown` reservations, also some that are not
 * in the window. If `count` is less, read the others with perch_timetable, from
 * the start of the last one. None is verified before perch_window_check. */
struct perch_window {
	struct perch_proof proof; /* the port's record */
	/* Reservations needed, and the lengths of the three arrays. */
	size_t shown, count, parts_count, hashes_count;
	/* The first reservations that the proof needs, by start. */
	struct perch_reservation reservations[PERCH_WINDOW_MAX];
	uint32_t parts[PERCH_PARTS_MAX]; /* shape of the proof's tree */
	struct perch_hash hashes[PERCH_PARTS_MAX]; /* hashes of omitted sets */
};

/* Ask for the proof of a port's reservations in [start, end). */
enum perch_err perch_prove_window(struct perch *client, const char *port,
	int64_t start, int64_t end, uint64_t *request);
/* Return PERCH_OK if these are live reservations of this port, and none is
 * missing that overlaps [start, end) or its buffers. protocol.md, section 8,
 * names one exception, after clocks were a day ahead. Errors: see
 * perch_proof_check. */
enum perch_err perch_window_check(const struct perch_window *window,
	const char *port, int64_t start, int64_t end,
	const struct perch_reservation *reservations, size_t count);

enum {
	PERCH_SIGNERS_MAX = 16, /* maximum number of signers of a certificate */
	PERCH_CERTIFICATE_BYTES_MAX = 1729, /* largest encoded certificate */
	/* maximum bytes of a clearance file */
	PERCH_CLEARANCE_BYTES_MAX = 2953,
};

/* A certificate: the nodes that have signed a final block. A certificate from a
 * node is not verified yet: call perch_certificate_check. */
struct perch_certificate {
	unsigned chain;                     /* number of the chain */
	uint64_t height;                    /* height of the signed block */
	struct perch_hash hash, state_root; /* that block's hash and root */
	size_t signer_count;                /* length of `signers` */
	struct perch_key signers[PERCH_SIGNERS_MAX]; /* the nodes' keys */
	const uint8_t *bytes; /* the encoded certificate, to store or send */
	size_t size;          /* length of `bytes` */
};

/* Evidence that one key has signed two blocks of one height. The signatures
 * were verified. In round 0, they alone prove no fault: an honest voter forgets
 * its signatures with its disk, or when a backup is restored. */
struct perch_double_signing {
	struct perch_key signer;         /* the node that signed twice */
	unsigned chain;                  /* number of the chain */
	uint64_t height;                 /* height of both blocks */
	uint64_t round;                  /* voting round of `bft`, or 0 */
	struct perch_hash first, second; /* hashes of the two blocks */
};

/* The answer to perch_ask_evidence. */
struct perch_evidence {
	size_t total; /* number of double signings that the node has found */
	size_t count; /* length of `items` */
	struct perch_double_signing items[64]; /* one page of the evidence */
};

#ifdef __cplusplus
}
#endif

#endif
