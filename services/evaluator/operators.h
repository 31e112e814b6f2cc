/* evaluator/operators.h -- how the archive names an operator.
 *
 * In protocol version 1, a replaced key can be given to another party, even
 * within one block. So statements and flight logs are listed under the party's
 * number, which never changes.
 */
#ifndef PERCH_EVALUATOR_OPERATORS_H
#define PERCH_EVALUATOR_OPERATORS_H

#include "contract/keys.h"
#include "evaluator.h"

/* A party's number, as the subject of a list. */
struct operator_number {
	uint8_t bytes[4];
};
struct view operators_subject(struct operator_number *room, uint32_t party);
/* Return the number of a party whose key comes from this state. */
uint32_t operators_number(const struct state *state, const struct key *key);
struct record_party operators_record(const struct state *state, uint32_t party);

/* Write the own key of the party that has or had `key`, and those that it has
 * replaced. If the state has no such party, write `key`. Return the count. */
enum { OWN_KEYS_MAX = 1 + REPLACED_KEYS_MAX };
size_t operators_own_keys(const struct state *state, const struct key *key,
	struct key out[OWN_KEYS_MAX]);

/* Archive that the party had this key in the block of this height. */
void operators_add_key(struct archive *archive, const struct key *key,
	uint32_t party, uint64_t height);
/* Archive the key that a granted replacement has taken from its party. `body`
 * is the block that led to `state`. Call this in the order of the block. */
void operators_add_replacement(struct archive *archive,
	const struct state *state, const struct block *body, size_t tx_index,
	size_t op_index, const struct op *op);
/* Return the subject for the party or device that has the key `wallet`, or else
 * for the last one that had it. If there is none, all lists of the subject are
 * empty.
 */
struct view operators_find(struct operator_number *room,
	const struct archive *archive, const struct state *state,
	struct view wallet);

#endif
