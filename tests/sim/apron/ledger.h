/* sim/apron/ledger.h -- carries transactions, and makes the final blocks. */
#ifndef PERCH_SIM_APRON_LEDGER_H
#define PERCH_SIM_APRON_LEDGER_H

#include "apron.h"

/* Append an operation, as in LEDGER_OP(&letter, OP_CANCEL, op_cancel, &op). */
#define LEDGER_OP(letter, number, rule, in)                                    \
	do {                                                                   \
		struct station_op *op_ =                                       \
			&(letter)->tx.ops[(letter)->tx.count++];               \
		op_->kind = (number);                                          \
		op_->size = rule##_encode(op_->body, STATION_BODY_MAX, in);    \
	} while (0)
/* Send a letter with one operation. */
#define LEDGER_SEND(apron, letter, number, rule, in)                           \
	do {                                                                   \
		struct apron_letter letter_ = (letter);                        \
		LEDGER_OP(&letter_, number, rule, in);                         \
		ledger_send(apron, &letter_);                                  \
	} while (0)

/* Make the genesis from the world's ports and aircraft. */
void ledger_open(struct apron *apron);
/* The same with a given one, which has its ports in order of name. */
void ledger_open_with(struct apron *apron, const struct genesis *genesis,
	const struct state_limits *limits);
void ledger_close(struct apron *apron);

/* Return a letter without operations. */
struct apron_letter ledger_by_pilot(
	struct apron *apron, struct apron_aircraft *aircraft);
struct apron_letter ledger_by_staff(
	struct apron *apron, const struct apron_port *port);
struct apron_letter ledger_by_authority(struct apron *apron);
struct apron_letter ledger_by_other(struct apron *apron, const struct key *key);
/* Send a person's letter. It may come late, twice or never: the result is false
 * then. */
bool ledger_send(struct apron *apron, const struct apron_letter *letter);
/* Let a letter arrive at its time `due`. */
void ledger_post(struct apron *apron, const struct apron_letter *letter);

/* Begin a block for dry runs. The caller rolls the arena back to the result. */
arena_mark ledger_begin_trial(struct apron *apron);
/* Execute a transaction in a block that is then undone. The receipt is valid
 * until the next call. */
void ledger_dry_run(
	struct apron *apron, struct receipt *out, const struct station_tx *tx);

/* Let no block become final until then. */
void ledger_stall(struct apron *apron, time_ms until, bool goes_on_ordering);
/* Make the blocks that are due. */
void ledger_step(struct apron *apron);

/* The parts of ledger_step, for a host that makes the blocks. */
/* Set `block_at`, and return whether that time has come. */
bool ledger_is_due(struct apron *apron);
/* Take the first letter that has arrived by then. False: there is none. */
bool ledger_take(struct apron *apron, struct apron_letter *out, time_ms time);
void ledger_begin_block(struct apron *apron, time_ms time);
/* Execute the transaction of a letter. The receipt is valid until the next
 * call. False: a builder leaves it out, because it has expired or was executed.
 */
bool ledger_execute(struct apron *apron, struct receipt *out,
	const struct apron_letter *letter, const struct tx_view *tx);
void ledger_end_block(struct apron *apron);

/* Return the live reservation with this id, or NULL. Only those of the world's
 * aircraft at its ports count. */
const struct apron_booking *ledger_find(
	const struct apron *apron, const struct id *id);
/* Return the live reservation as the state has it in the middle of a block.
 * Its pad is NULL if there is none. */
struct apron_booking ledger_read(struct apron *apron, const struct id *id);

#endif
