/* wallet/policy.h -- shared by the commands about a port's own rules and
 * prices.
 */
#ifndef PERCH_WALLET_POLICY_H
#define PERCH_WALLET_POLICY_H

#include <perch/policy.h>

#include "client/schedule_port.h"
#include "contract/policy/policy.h"
#include "service/hours_spelling.h"
#include "lookup.h"

/* ---- policy.c: setting a rule or a price ---- */

/* The settings that `set-rule`, `set-price` and `set-hours` share, as far as
 * they are read. */
struct clause_change {
	enum expression_use use;
	const char *port, *name, *pad;
	const char *expression;  /* NULL: remove the clause */
	uint32_t fields;         /* the fields that it reads */
	int64_t from, until;     /* 0: not given */
	struct local_time clock; /* the port's; not set without an evaluator */
};

/* Check the expression, connect, and read --from and --until. Exit if a setting
 * is wrong, with the place in the expression marked. Warn of what may surprise.
 * `option`: the expression's setting. `needs`: as in wallet_open. Return
 * EXIT_GRANTED, or the exit code after printing the error. */
int policy_prepare(struct wallet *wallet, struct clause_change *change,
	const char *option, unsigned needs);
/* Return the expression of a setting as one line with single spaces, or NULL.
 */
const char *policy_expression(const struct wallet *wallet, const char *name);
/* Return the fields that an expression reads, or exit with its fault marked.
 * wholly false: it is a part of an expression, so only parse it. */
uint32_t policy_parse(const struct wallet *wallet, const char *option,
	const char *text, enum expression_use use, bool wholly);
/* Print what is wrong with a setting, mark the place in its text, and exit. */
_Noreturn void policy_refuse_at(const struct wallet *wallet, const char *option,
	const char *why, const char *text, struct text_span span);
/* Print the limits of the names and texts of a rule or of hours, and exit. */
_Noreturn void policy_refuse_names(const struct wallet *wallet);
/* Return the language of expressions, for --help. */
const char *policy_help(void);
/* Ask the evaluator for a port's policy, which is valid until the next request.
 * Return as above. */
int policy_ask(struct wallet *wallet, const char *port,
	const struct perch_policy_answer **out);
/* Wait for the evaluator's answer. `err`: the result of sending the query.
 * Return as above. */
int policy_await(struct wallet *wallet, enum perch_err err,
	const uint64_t *request, struct perch_event *event);

/* ---- port_settings.c ---- */

/* As wallet_submit, for one operation that sets a rule, a price or hours.
 * If the authority must first sign the port's location or local time,
 * print these and sign them in the same transaction. */
int policy_submit(struct wallet *wallet, const struct clause_change *change,
	struct perch_tx *tx);

/* ---- opening hours: hours.c, print/week.c ---- */

/* Set, try or remove hours by the settings of `set-hours`, which `set-rule`
 * has, too. Return the exit code. */
int hours_run(struct wallet *wallet);
/* Send a change of hours that policy_prepare has read. Return the exit code. */
int hours_submit(struct wallet *wallet, const struct clause_change *change);
/* Print the holidays of a port, and when it is open. */
void policy_print_week(const struct wallet *wallet,
	const struct perch_policy *policy, const struct perch_week *week);

/* ---- dry_run.c ---- */

/* List the reservations that a rule or hours would have refused. Return the
 * exit code. */
int policy_try(struct wallet *wallet, const struct clause_change *change);

/* ---- print/policy.c: the parts of a receipt about rules and prices ---- */

/* Return the offset of the port's clock at a moment. */
unsigned policy_offset_at(const struct perch_policy *policy, int64_t time);
/* Format a moment as the port's clock shows it: "2027-01-01 00:00 +09:00". */
const char *policy_format_time(
	char out[64], const struct perch_policy *policy, int64_t time);
/* Format an offset as "+09:00". */
const char *policy_format_offset(char out[16], unsigned offset);
/* Print the price in a receipt, if it has one. */
void policy_print_price(
	const struct wallet *wallet, const struct perch_outcome *outcome);
/* Print the settings that an operation has replaced, or that stay beside it. */
void policy_print_replaced(
	const struct wallet *wallet, const struct perch_outcome *outcome);
/* Return why a rule has refused, or an expression is wrong; NULL for any other
 * outcome. The text is valid until the next call. */
const char *policy_refusal_text(
	const struct wallet *wallet, const struct perch_outcome *outcome);

/* ---- approvals.c ---- */

/* Return the hash that the command's word HASH gives, or exit. */
struct perch_hash proposal_named(const struct wallet *wallet);

/* A setting of the commands that give or take a seat in the authority. */
#define SETTING_APPROVALS                                                      \
	{                                                                      \
		"approvals", "N",                                              \
			"for a key of the authority: also set how many keys "  \
			"must sign from now on, 1 to 8"                        \
	}
/* Add `set_approvals` with the number of this option, if it is given. */
void approvals_write(
	struct wallet *wallet, struct perch_tx *tx, const char *option);

/* ---- agree.c ---- */

/* As wallet_send, for a command with times or a height. If more keys must sign,
 * replace `tx` by the proposal that all keys get from this command, and send
 * that. */
struct result proposal_send(struct wallet *wallet, struct perch_tx *tx);
/* The same in place of wallet_submit. */
int proposal_submit(struct wallet *wallet, struct perch_tx *tx);
/* Withdraw this key's approval of a transaction. False: that has failed. */
bool proposal_withdraw(struct wallet *wallet, const struct perch_tx *own);
/* Write the transaction that agrees to a proposal. Return false if it needs a
 * command of its own, or if its operations do not have its hash: the evaluator
 * lacks some, or lies. */
bool proposal_copy(struct perch_tx *tx, const struct perch_proposal *proposal);

#endif
