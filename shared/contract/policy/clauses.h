/* contract/policy/clauses.h -- the lists of a port's rules, prices and hours.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_POLICY_CLAUSES_H
#define PERCH_CONTRACT_POLICY_CLAUSES_H

#include "contract/policy/hours.h"
#include "contract/state/policy_layout.h"

/* The places of a list. The controller and the authority each have their own.
 */
struct clause_limits {
	uint8_t at_once;   /* clauses that apply at one time, for each */
	uint8_t stored[2]; /* present and planned ones, by `by_authority` */
};
extern const struct clause_limits clause_limits[CLAUSE_LISTS];

/* Return a port's policy, in order to change it: an empty one if it had none.
 * The caller saves what it changes with arena_touch. */
struct policy *policy_edit(struct state *state, uint32_t port);
/* Return the holidays of the port or of the authority, saved for a rollback, in
 * order to change them. */
struct holidays *policy_edit_holidays(
	struct state *state, struct policy *policy, bool by_authority);
/* Read all of a clause but its expression. Refusals: UNKNOWN_PAD, MALFORMED. */
enum refusal port_clause_read(const struct state *state, uint32_t port,
	const struct clause *record, struct port_clause *out);
/* Parse the source of a clause, with expression_check if `checks`. Hours are
 * written to `opening`. False: `fault` is set. */
bool port_clause_parse(struct port_clause *clause, enum expression_use use,
	struct opening_hours *opening, struct text_fault *fault, bool checks);
/* Compare by name, as strcmp does. The hours of the authority never have the
 * name of the controller's, so neither replaces the other. */
int clause_name_order(const struct port_clause *a, const struct port_clause *b);
/* Compare by name, pad and start, as strcmp does. */
int clause_order(const struct port_clause *a, const struct port_clause *b);
/* True if two clauses have one name and pad. */
bool clause_same_line(const struct port_clause *a, const struct port_clause *b);
/* Add a clause at its place in the order. False: the list is full. */
bool policy_put(struct state *state, struct policy *policy,
	enum expression_use use, const struct port_clause *clause);
void policy_drop(struct state *state, struct policy *policy,
	enum expression_use use, size_t place);
/* Give a clause another time, which keeps its place in the order. */
void policy_retime(struct state *state, struct policy *policy,
	enum expression_use use, size_t place, struct period time);

#endif
