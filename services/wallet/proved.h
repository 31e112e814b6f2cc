/* wallet/proved.h -- read reservations with a proof from the ledger. A record
 * that decides what the wallet signs needs one. */
#ifndef PERCH_WALLET_PROVED_H
#define PERCH_WALLET_PROVED_H

#include "client/port_reader.h"
#include "contract/policy/local_time.h"
#include "wallet.h"

enum { PROVED_TRIES_MAX = 8 };

enum proved_age {
	/* The proof must be from the block that wallet_check_evaluator has
	 * seen, or from a later block. */
	PROVED_CURRENT,
	/* A proof from any block suffices. This is for the staff's reports,
	 * which must not wait for a slow evaluator. They use only the pad and
	 * the aircraft of a movement that has begun. */
	PROVED_ANY_AGE,
};

/* The tries to read an evaluator's lists, and to prove them. Zero it first. */
struct proved_tries {
	/* `failures` counts the tries whose answer was false, not just
	 * outdated. */
	unsigned count, failures;
	struct proved_source {
		bool is_known;
		uint64_t height;
		unsigned evaluator;
	} list, proof; /* this try's first list, and its last proof */
};

/* Prove a window of the reader's port. Wait up to --timeout for a block of at
 * least this height. The reader's list then has at least the window's
 * reservations. After a false answer, ask the next evaluator.
 * PORT_READ_UNPROVED: `event` has no answer of that height, and its `err` is
 * set if the query is invalid. */
enum port_read_result proved_window(struct wallet *wallet,
	struct port_reader *reader, struct period time, uint64_t least_height,
	struct perch_event *event);
/* Like proved_window, with a reader that is valid until the next call. */
enum port_read_result proved_read(struct wallet *wallet,
	struct proved_tries *tries, const struct port_reader **out,
	const char *port, struct period time, enum proved_age age);

/* Call this for each answer that lists records without a proof. */
void proved_note_list(struct proved_tries *tries,
	const struct perch_event *event, const struct perch_as_of *as_of);
/* Call this after each try. PORT_READ_FALSE becomes PORT_READ_OUTDATED if a
 * block has come between list and proof. True: read everything again, from the
 * next evaluator. Each evaluator may fail once. */
bool proved_may_retry(struct wallet *wallet, struct proved_tries *tries,
	enum port_read_result *result);

/* Like lookup_reservation, but a live reservation has a proof. Any other has
 * none, so its version and flags are 0: the ledger refuses to change it. */
int proved_reservation(struct wallet *wallet, const struct perch_id *id,
	struct perch_reservation *out, enum proved_age age);
/* Connect, and read the reservation that an argument names. Exit unless its
 * aircraft is on the pad. Returns as proved_reservation does. */
int proved_stay(struct wallet *wallet, const char *argument,
	struct perch_reservation *out);

/* Return the code and the text of the error for a result. Any result but
 * PORT_READ_FALSE and PORT_READ_OUTDATED means that no answer came. */
const char *proved_word(enum port_read_result result);
const char *proved_text(
	const struct wallet *wallet, enum port_read_result result);

#endif
