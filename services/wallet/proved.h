/* wallet/proved.h -- read reservations with a proof from the ledger. A record
 * that decides what the wallet signs needs one. */
#ifndef PERCH_WALLET_PROVED_H
#define PERCH_WALLET_PROVED_H

#include <perch/reading.h>

#include "client/port_reader.h"
#include "contract/policy/local_time.h"
#include "wallet.h"

enum { PROVED_TRIES_MAX = 8 };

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

/* Prove a window at the height that wallet_await_evaluator has seen. The
 * schedule is valid until the next call. */
enum port_read_result proved_read(struct wallet *wallet,
	struct proved_tries *tries, const struct perch_schedule **out,
	const char *port, struct period time);

/* Call this for each answer that lists records without a proof. */
void proved_note_list(struct proved_tries *tries,
	const struct perch_event *event, const struct perch_as_of *as_of);
/* Call this after each try. PORT_READ_FALSE becomes PORT_READ_OUTDATED if a
 * block has come between list and proof. True: read everything again, from the
 * next evaluator. Each evaluator may fail once. */
bool proved_may_retry(struct wallet *wallet, struct proved_tries *tries,
	enum port_read_result *result);

/* Return the code and the text of the error for a result. Any result but
 * PORT_READ_FALSE and PORT_READ_OUTDATED means that no answer came. */
const char *proved_word(enum port_read_result result);
const char *proved_text(
	const struct wallet *wallet, enum port_read_result result);

#endif
