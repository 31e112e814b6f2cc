/* contract/cause.h -- chooses the message that names the cause of a refusal.
 *
 * A receipt has only a code, which can have several causes. A client collects
 * the facts that it knows, and gets the row of causes.def that fits them:
 *
 *	op             the refused operation, like "confirm"
 *	signers        the roles that may sign it, like "controller+authority"
 *	port, pad ...  its fields, and those of the receipt's details
 *	other_port, other_pad  the port or the pad that is in the way
 *	state, paired  the reservation's state then; 1 in a flight
 *	validity       "past" or "ahead": valid_until by a node's clock
 *
 * A refusal of the whole transaction has no facts about an operation.
 */
#ifndef PERCH_CONTRACT_CAUSE_H
#define PERCH_CONTRACT_CAUSE_H

#include <stdbool.h>

#include "contract/refusal.h"

enum { CAUSE_TEXT_SIZE = 512 };

/* Write the message to `out`, and return `out`. `facts` has lines of the form
 * "name=value\n"; the first line with a name counts. */
const char *cause_text(char out[CAUSE_TEXT_SIZE], enum refusal code,
	const char *facts, bool is_japanese);

/* Return a shell command that helps with this refusal, or NULL. */
const char *cause_command(enum refusal code);

#endif
