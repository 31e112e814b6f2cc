/* perch/call.h -- complete calls, which do a whole step and return its verified
 * result.
 *
 *	struct perch_call call = {0};
 *	struct perch_reservation made;
 *
 *	if (perch_connect(&call, "genesis.zpl", "alice.key", NULL) &&
 *		perch_book(&call, &slot, &made))
 *		printf("%s\n", perch_state_name(made.state));
 *	else
 *		printf("%s: %s\n", call.error.code, call.error.text);
 *	perch_close(&call.client);
 *
 * A complete call blocks until it has a result, or until its time limit. It
 * returns true, or false with the cause in call->error. It retries, fails over
 * and verifies, and it never prints or ends the program.
 *
 * Several threads can make complete calls with one client, if each has its own
 * struct perch_call. Their requests then share connections and signatures. A
 * complete call drops the events of perch_next that it has not caused, so do
 * not make one while you wait for such an event. A call can need 400 KiB of
 *stack.
 */
#ifndef PERCH_CALL_H
#define PERCH_CALL_H

#include <perch/client.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Why a call has failed, and so what its caller can do. */
enum perch_error_kind {
	PERCH_NO_ERROR, /* no call has failed */
	PERCH_INVALID,  /* an argument or a setting is wrong */
	PERCH_FILE,     /* a file cannot be read or written: see `system` */
	PERCH_REFUSED,  /* refused; a transaction has had no effect */
	PERCH_PRUNED,   /* the nodes have deleted a block: see `first_height` */
	PERCH_NO_ANSWER, /* no answer was proved in time */
	/* The transaction may have taken effect, or may still do so. Do not
	 * book again: pass the same transaction, or its file, to another call.
	 */
	PERCH_OUTCOME_UNKNOWN,
	PERCH_NOT_SENT, /* the call has reached no node, and can be repeated */
	PERCH_UNPROVED, /* an answer is malformed, or contradicts its proof */
	/* The nodes have certified a block in place of one that was read: they
	 * were restored from a backup, or reset. */
	PERCH_OTHER_HISTORY,
	/* An emergency stands, but not with the pad that was asked for. */
	PERCH_NOT_AS_DECLARED,
	/* By perch_interrupt or perch_wake_on. A transaction that was sent can
	 * still take effect. */
	PERCH_INTERRUPTED,
};

enum {
	PERCH_ERROR_TEXT_SIZE = 800,   /* bytes of a text, with its NUL */
	PERCH_DETAILS_BYTES_MAX = 512, /* encoded details of one operation */
};

/* The error of a call. */
struct perch_error {
	enum perch_error_kind kind; /* what the caller can do */
	/* A word for programs, such as "slot_taken" or "timeout". */
	char code[PERCH_NAME_MAX + 1];
	char text[PERCH_ERROR_TEXT_SIZE]; /* the cause and the fix, in English
					   */
	/* The same in Japanese, or `text` if it has no translation. */
	char text_ja[PERCH_ERROR_TEXT_SIZE];
	/* The index of the operation that the ledger has refused, or -1. */
	int operation;
	/* The result of that operation, with its quote, its conflicts and the
	 * next free slots. All zeros if `operation` is -1. */
	struct perch_outcome outcome;
	uint8_t details[PERCH_DETAILS_BYTES_MAX]; /* `outcome` points here */
	enum perch_err err;    /* of the request that has failed, or PERCH_OK */
	int system;            /* with PERCH_FILE: the value of errno */
	uint64_t first_height; /* with PERCH_PRUNED: the oldest proved block */
};

/* The settings and the last error of one thread's calls. Zero it first. */
struct perch_call {
	struct perch *client; /* from perch_connect or perch_open */
	int64_t timeout_ms;   /* the time limit of each call; 0: a minute */
	/* NULL, or a path for the calls of perch/booking.h. They store their
	 * transaction there before they send it. If the file exists, they send
	 * its transaction again, which takes effect only once. */
	const char *file;
	struct perch_error error; /* valid after a call has returned false */
	/* NULL, or PERCH_TX_BYTES_MAX bytes. With PERCH_OUTCOME_UNKNOWN and
	 * PERCH_NOT_SENT, they get the signed transaction, for perch_resume. */
	uint8_t *transaction;
	size_t transaction_size; /* number of bytes that were written there */
	struct perch_turn *turn; /* for libperch: the running call */
	int64_t deadline;        /* for libperch: the end of its time limit */
	bool is_interrupted;     /* for libperch: see perch_interrupt */
};

/* Read a genesis file and a key file, and set call->client to a new client,
 * which perch_close frees. `key`: a file without a passphrase; NULL: the client
 * can only read. `evaluators`: KEY@tcp://host:port, or several with commas;
 * NULL: those that the nodes name. For other settings, use perch_open. */
bool perch_connect(struct perch_call *call, const char *genesis,
	const char *key, const char *evaluators);

/* End the running call with PERCH_INTERRUPTED, and all later calls with this
 * struct. Any thread may do this, and so may a signal handler. The client must
 * stay open until this function has returned. */
void perch_interrupt(struct perch_call *call);

#ifdef __cplusplus
}
#endif

#endif
