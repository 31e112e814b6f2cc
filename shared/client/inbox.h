/* client/inbox.h -- the answers of one message, which perch_next reports one
 * after the other: a bundle, `tx_proofs`, or a block that proves several
 * transactions.
 */
#ifndef PERCH_CLIENT_INBOX_H
#define PERCH_CLIENT_INBOX_H

#include "bus/bus.h"
#include "gen/vote.h"

enum { INBOX_ANSWERS_MAX = 64 };

struct inbox_answer {
	uint64_t request; /* its id */
	/* A part of the inbox's bytes; with has_proofs, a bare tx_status. */
	struct view envelope;
};

struct inbox {
	struct key sender;
	size_t count, taken;
	struct inbox_answer answers[INBOX_ANSWERS_MAX];
	struct view whole_block; /* a part of `bytes` that passed block_check */
	bool has_proofs;         /* the answers are those of `proofs` */
	struct tx_proofs proofs;
	uint8_t bytes[BUS_FRAME_MAX];
};

/* Empty the inbox, and return a copy of `bytes` for the next answers. */
struct view inbox_start(
	struct inbox *inbox, const struct key *sender, struct view bytes);
void inbox_add(struct inbox *inbox, uint64_t request, struct view envelope);
/* Replace the inbox's answers with those of a `bundle`. Errors: those of its
 * decoder. */
MUST_CHECK enum err inbox_open_bundle(
	struct inbox *inbox, const struct key *sender, struct view body);
/* The same for `tx_proofs`. */
MUST_CHECK enum err inbox_open_proofs(
	struct inbox *inbox, const struct key *sender, struct view body);
/* Return the proof that came with this tx_status, or NULL. */
const struct proved_status *inbox_proof_of(
	const struct inbox *inbox, struct view status);

static inline bool inbox_has_more(const struct inbox *inbox)
{
	return inbox->taken < inbox->count;
}

#endif
