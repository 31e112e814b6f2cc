/* perch/types.h -- plain values of libperch: keys, ids, errors, and the states
 * of a reservation.
 *
 * No struct owns memory. Text ends with a NUL. Every time is an int64_t:
 * milliseconds UTC since 1970.
 */
#ifndef PERCH_TYPES_H
#define PERCH_TYPES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

enum {
	PERCH_NAME_MAX = 32,      /* maximum bytes of a name, without its NUL */
	PERCH_ENDPOINT_MAX = 128, /* maximum bytes of tcp://host:port */
	PERCH_OPS_MAX = 64,  /* maximum number of operations in a transaction */
	PERCH_PADS_MAX = 16, /* maximum number of pads of a port */
	PERCH_NODES_MAX = 64,   /* size of the arrays of nodes */
	PERCH_CHANGES_MAX = 64, /* maximum number of stored voter changes */
	PERCH_PATH_MAX = 1000,  /* bytes of a genesis file's path, with NUL */
	PERCH_WHY_MAX = 300,    /* bytes of an error's explanation, with NUL */
};

/* A hash, for example of a block or a genesis. */
struct perch_hash {
	uint8_t bytes[32]; /* BLAKE2b-256 */
};
/* The public key of a party, a device or a node. */
struct perch_key {
	uint8_t bytes[32]; /* Ed25519 public key: an identity */
};
/* An id. Programs print it as 32 hex digits. */
struct perch_id {
	uint8_t bytes[16]; /* id of a transaction or a reservation */
};
/* Bytes that this struct does not own: do not free them. */
struct perch_bytes {
	const uint8_t *data; /* the first byte */
	size_t size;         /* number of bytes */
};

/* Errors. Each has a name that never changes, and a sentence to explain it. */
enum perch_err {
	PERCH_OK,              /* success */
	PERCH_ERR_ENCODING,    /* a message or value is malformed */
	PERCH_ERR_LENGTH,      /* a value is too long or too short */
	PERCH_ERR_TYPE,        /* unknown or unexpected message type */
	PERCH_ERR_VERSION,     /* the peer uses another wire version */
	PERCH_ERR_NETWORK,     /* the peer has another genesis */
	PERCH_ERR_KEY,         /* a key is invalid, or not the expected key */
	PERCH_ERR_SIGNATURE,   /* a signature does not verify */
	PERCH_ERR_ROLE,        /* the key is not enrolled, or not permitted */
	PERCH_ERR_REPLAY,      /* another transaction has used this id */
	PERCH_ERR_EXPIRED,     /* valid_until is past, or over 5 min ahead */
	PERCH_ERR_BUSY,        /* overload or rate limit; retry later */
	PERCH_ERR_FULL,        /* a queue or table is full */
	PERCH_ERR_NOT_FOUND,   /* no such name, id or block */
	PERCH_ERR_EXISTS,      /* the name or file exists already */
	PERCH_ERR_PARENT,      /* a block does not follow its predecessor */
	PERCH_ERR_ROOT,        /* data does not match its hash or proof */
	PERCH_ERR_TIME,        /* a time is out of range */
	PERCH_ERR_DAMAGED,     /* data does not match its checksum */
	PERCH_ERR_IO,          /* the operating system reported an error */
	PERCH_ERR_CONFIG,      /* a setting is missing or invalid */
	PERCH_ERR_PASSPHRASE,  /* the passphrase is missing or wrong */
	PERCH_ERR_MODE,        /* other users can read the key file */
	PERCH_ERR_IN_USE,      /* an address, database or client is in use */
	PERCH_ERR_TIMEOUT,     /* no answer in time; the outcome is unknown */
	PERCH_ERR_UNREACHABLE, /* no connection to the server */
	PERCH_ERR_BEHIND,      /* the server is cut off or behind */
	PERCH_ERR_SIGNERS,     /* too few signatures for a quorum */
	PERCH_ERR_DISK,        /* the node's disk is nearly full */
	PERCH_ERR_CHAIN,       /* the network has no such chain */
	PERCH_ERR_TEXT,        /* a text has invisible characters */
	PERCH_ERR_RESET,       /* nodes were reset; get GENESIS.members */
	PERCH_ERR_WAITS,       /* another query waits for the next block */
	PERCH_ERR_RESTORED,    /* a quorum has replaced a final block */
	PERCH_ERR_AHEAD,       /* the stream is above the end of the chain */
	PERCH_ERR_FORKED,      /* the client belongs to the parent process */
};

/* Return the name of an error, such as "timeout". Never NULL. */
const char *perch_err_name(enum perch_err err);
/* Return an English sentence with an error's cause and fix. Never NULL. */
const char *perch_err_text(enum perch_err err);

/* The states of a reservation; the live states are 1 to 6. */
enum perch_reservation_state {
	PERCH_NONE,       /* no reservation */
	PERCH_HELD,       /* expires unless it is confirmed in time */
	PERCH_CONFIRMED,  /* has its slot, but no clearance */
	PERCH_CLEARED,    /* has a valid clearance */
	PERCH_OCCUPIED,   /* the aircraft is on the pad */
	PERCH_OVERSTAY,   /* the aircraft is on the pad after the end */
	PERCH_CONTINGENT, /* not as planned; people must decide */
	PERCH_WAITLISTED, /* on the waiting list, without a slot */
	PERCH_RELEASED,   /* ended after use */
	PERCH_CANCELLED,  /* ended by a cancellation */
	PERCH_EXPIRED,    /* ended before it was confirmed or got a slot */
	PERCH_NO_SHOW,    /* ended without a take-off or landing */
	PERCH_PREEMPTED,  /* displaced by a higher priority */
	PERCH_REVOKED,    /* ended by the port or the authority */
};

/* Return the word of a state, such as "confirmed", or "unknown". */
const char *perch_state_name(unsigned state);

/* Flags of a reservation, in perch_reservation.flags. */
enum {
	PERCH_AIRBORNE = 1,  /* an arrival whose aircraft may be in the air */
	PERCH_ON_PAD = 2,    /* a contingent one whose aircraft is on the pad */
	PERCH_DISPUTED = 4,  /* airborne, but a port reports it on the ground */
	PERCH_PRESUMED = 8,  /* a take-off, paired only while unreported */
	PERCH_DELAYED = 16,  /* the weather refuses this landing no more */
	PERCH_STRANDED = 32, /* a take-off whose landing was taken away */
	PERCH_UNREPORTED = 64, /* cleared: its port's report is due */
	PERCH_SPARED = 128, /* a pad was unusable: kept to the window's end */
	/* A take-off in the window of a landing that waits for its pad. */
	PERCH_OVERLAPS = 256,
	PERCH_SEEN = 512,       /* a port has reported this flight's take-off */
	PERCH_EMERGENCY = 1024, /* an emergency whose window is not over */
	PERCH_INSISTS = 2048,   /* the emergency opens a closed pad */
	/* The object on the pad may not be this landing's aircraft. */
	PERCH_UNIDENTIFIED = 4096,
	PERCH_WENT_AROUND = 8192, /* a request needs the present version */
	PERCH_UNBOOKED = 16384,   /* an emergency has moved it to another pad */
};

struct perch_pad;

/* Return the first closure of the pad that overlaps [from, until), or NULL. Of
 * several that have begun at `from`, return the one that ends last. */
const struct perch_closure *perch_pad_closure(
	const struct perch_pad *pad, int64_t from, int64_t until);
/* Return the fault of the pad's device at this time, or NULL. The port has
 * written the text: it can have any characters. Stops are in pad->stops. */
const char *perch_pad_unusable(const struct perch_pad *pad, int64_t now);

/* A node, or an evaluator, and its addresses. */
struct perch_node {
	char name[PERCH_NAME_MAX + 1]; /* the server's name in messages */
	struct perch_key key;          /* the server's public key */
	char request[PERCH_ENDPOINT_MAX + 1]; /* tcp://host:port */
	char publish[PERCH_ENDPOINT_MAX + 1]; /* empty: publishes nothing */
};

/* A node became a voter, stopped being one, or got another weight. */
struct perch_voter_change {
	uint64_t height;      /* height of the block that made the change */
	int64_t time;         /* time of that block, ms UTC */
	struct perch_key key; /* the node's public key */
	unsigned weight;      /* weight of its vote before; 0: it had none */
};

/* ---- keys, hashes and ids as text ---- */

/* Write lower-case hexadecimal with a NUL to out[2 * size + 1]. Return out. */
char *perch_hex(char *out, const void *bytes, size_t size);
/* Read exactly size bytes from 2 * size digits; else PERCH_ERR_ENCODING. */
enum perch_err perch_unhex(void *out, size_t size, const char *text);

/* Convert an aircraft's id to the form that the ledger and its answers have:
 * "ja.ju1234567890" to "JU1234567890". PERCH_ERR_ENCODING: it has other
 * characters than letters, digits and separators. PERCH_ERR_LENGTH: it has more
 * than 32 letters and digits. */
enum perch_err perch_aircraft_id(
	char out[PERCH_NAME_MAX + 1], const char *text);

#ifdef __cplusplus
}
#endif

#endif
