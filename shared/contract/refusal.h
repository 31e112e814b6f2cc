/* contract/refusal.h -- why an operation or a transaction has no effect.
 *
 * The table in refusals.def has the code in messages, the word for scripts, and
 * a sentence for people with the cause and the remedy. A test reproduces every
 * row.
 */
#ifndef PERCH_CONTRACT_REFUSAL_H
#define PERCH_CONTRACT_REFUSAL_H

enum refusal {
#define X(name, number, word, again, text) REFUSAL_##name = number,
#include "contract/refusals.def"
#undef X
};

/* Refusals are numbered without a gap, so the number of rows gives the highest
 * code. */
#define X(name, number, word, again, text) +1
enum {
	REFUSAL_LAST = -1
#include "contract/refusals.def"
};
#undef X

/* One rule in a list of rules: if the check refuses, the calling function
 * returns that refusal. The contract reverts what a refused operation has
 * changed, so an operation has nothing to clean up. */
#define RETURN_IF_REFUSED(check)                                               \
	do {                                                                   \
		enum refusal refusal_of_check = (check);                       \
		if (refusal_of_check != REFUSAL_GRANTED)                       \
			return refusal_of_check;                               \
	} while (0)

/* Return the word of a refusal, such as "slot_taken". It never changes. A code
 * of a later release gives "unknown". */
const char *refusal_name(enum refusal code);
/* Return the sentence for people. language: "en" or "ja". */
const char *refusal_text(enum refusal code, const char *language);

#endif
