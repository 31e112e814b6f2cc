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
	PERCH_NAME_MAX = 32, /* maximum bytes of a name, without its NUL */
	PERCH_ENDPOINT_MAX = 128,
	PERCH_OPS_MAX = 64,  /* maximum number of operations in a transaction */
	PERCH_PADS_MAX = 16, /* maximum number of pads of a port */
	PERCH_NODES_MAX = 64,
	PERCH_CHANGES_MAX = 64, /* maximum number of stored voter changes */
	PERCH_PATH_MAX = 1000,  /* bytes of a genesis file's path, with NUL */
	PERCH_WHY_MAX = 300,    /* bytes of an error's explanation, with NUL */
};

struct perch_hash {
	uint8_t bytes[32]; /* BLAKE2b-256 */
};
struct perch_key {
	uint8_t bytes[32]; /* Ed25519 public key: an identity */
};
struct perch_id {
	uint8_t bytes[16]; /* id of a transaction or a reservation */
};
/* Bytes that this struct does not own: do not free them. */
struct perch_bytes {
	const uint8_t *data;
	size_t size;
};

/* Errors. Each has a name that never changes, and a sentence to explain it. */
enum perch_err {
	PERCH_OK,
	PERCH_ERR_ENCODING,
	PERCH_ERR_LENGTH,
	PERCH_ERR_TYPE,
	PERCH_ERR_VERSION,
	PERCH_ERR_NETWORK,
	PERCH_ERR_KEY,
	PERCH_ERR_SIGNATURE,
	PERCH_ERR_ROLE,
	PERCH_ERR_REPLAY,
	PERCH_ERR_EXPIRED,
	PERCH_ERR_BUSY,
	PERCH_ERR_FULL,
	PERCH_ERR_NOT_FOUND,
	PERCH_ERR_EXISTS,
	PERCH_ERR_PARENT,
	PERCH_ERR_ROOT,
	PERCH_ERR_TIME,
	PERCH_ERR_DAMAGED,
	PERCH_ERR_IO,
	PERCH_ERR_CONFIG,
	PERCH_ERR_PASSPHRASE,
	PERCH_ERR_MODE,
	PERCH_ERR_IN_USE,
	PERCH_ERR_TIMEOUT,
	PERCH_ERR_UNREACHABLE,
	PERCH_ERR_BEHIND,
	PERCH_ERR_SIGNERS,
	PERCH_ERR_DISK,
	PERCH_ERR_CHAIN,
	PERCH_ERR_TEXT,
	PERCH_ERR_RESET,
	PERCH_ERR_WAITS,
	PERCH_ERR_RESTORED,
};

/* Return the name of an error, such as "timeout". Never NULL. */
const char *perch_err_name(enum perch_err err);
/* Return an English sentence with an error's cause and fix. Never NULL. */
const char *perch_err_text(enum perch_err err);

/* The states of a reservation; live ones are 1 to 6. HELD: must be confirmed in
 * time. CLEARED: has a valid clearance. OCCUPIED: the aircraft is on the pad.
 * OVERSTAY: it is still there after the end. CONTINGENT: something did not go
 * as planned, for example an emergency, and people must decide. */
enum perch_reservation_state {
	PERCH_NONE,
	PERCH_HELD,
	PERCH_CONFIRMED,
	PERCH_CLEARED,
	PERCH_OCCUPIED,
	PERCH_OVERSTAY,
	PERCH_CONTINGENT,
	PERCH_WAITLISTED,
	PERCH_RELEASED,
	PERCH_CANCELLED,
	PERCH_EXPIRED,
	PERCH_NO_SHOW,
	PERCH_PREEMPTED,
	PERCH_REVOKED,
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
	PERCH_UNREPORTED = 64, /* cleared: `departed` or `stayed` is due */
	PERCH_SPARED = 128, /* a pad was unusable: kept to the window's end */
};

struct perch_pad;

/* Return the first closure of the pad that overlaps [from, until), or NULL. Of
 * several that have begun at `from`, return the one that ends last. */
const struct perch_closure *perch_pad_closure(
	const struct perch_pad *pad, int64_t from, int64_t until);
/* Return why the pad cannot be used at this time, or NULL. The port has written
 * the text: it can have any characters. */
const char *perch_pad_unusable(const struct perch_pad *pad, int64_t now);

/* A node, or an evaluator, and its addresses. */
struct perch_node {
	char name[PERCH_NAME_MAX + 1];
	struct perch_key key;
	char request[PERCH_ENDPOINT_MAX + 1]; /* tcp://host:port */
	char publish[PERCH_ENDPOINT_MAX + 1]; /* empty: publishes nothing */
};

/* A node became a voter, stopped being one, or got another weight. */
struct perch_voter_change {
	uint64_t height; /* height of the block that made the change */
	int64_t time;
	struct perch_key key;
	unsigned weight; /* weight of its vote before; 0: it had none */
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
