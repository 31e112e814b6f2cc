/* wallet/ledger/planning.h -- the options, questions and results of the
 * commands that use calls/planning.h. */
#ifndef PERCH_WALLET_LEDGER_PLANNING_H
#define PERCH_WALLET_LEDGER_PLANNING_H

#include "calls/planning.h"
#include "wallet/quote.h"

#define SETTING_CARRIED_AWAY                                                   \
	{                                                                      \
		"carried-away", NULL,                                          \
			"the aircraft is carried to and from each flight: "    \
			"allow any pad, and reserve no turnaround"             \
	}
#define SETTING_ALLOW_GAPS                                                     \
	{                                                                      \
		"allow-gaps", NULL,                                            \
			"the aircraft is carried only where a leg starts on "  \
			"a different pad from the last landing; reserve all "  \
			"other turnarounds"                                    \
	}
/* The settings that planning_read_stops reads. */
#define SETTINGS_STOPS                                                         \
	SETTING_CARRIED_AWAY, SETTING_ALLOW_GAPS,                              \
		{"free-nights", NULL,                                          \
			"do not reserve a pad for overnight turnarounds"},     \
	{                                                                      \
		"change-pads", NULL,                                           \
			"move a booked turnaround to another pad if its pad "  \
			"is taken"                                             \
	}

/* The context of each struct planning is the wallet. */
static inline struct wallet *planning_wallet(const struct planning *self)
{
	return self->context;
}

/* ---- planning.c ---- */

void planning_read_stops(struct planning *self);
/* Copy a setting that is a name, if it is given. Exit if it is too long. */
void planning_read_name(const struct wallet *wallet, char out[PLAN_NAME_SIZE],
	const char *name);

/* Call planning_open with the wallet's client. An evaluator has answered. */
void planning_begin(struct planning *self);
/* Exit if the last step has failed because the plan has an invalid value. */
void planning_check_values(const struct planning *self);
/* Print why there is no plan, and return the exit code. */
int planning_fail(const struct planning *self);

/* Make a transaction's dry run, and return its result. */
struct result planning_dry_run(struct planning *self, size_t tx);
/* Compare the cost with self->limits, or ask the user. Return why the plan must
 * not be signed, or NULL. */
const char *planning_agree(struct planning *self);
/* Call planning_prepare. EXIT_GRANTED: the transactions may be signed. */
struct result planning_check(struct planning *self, size_t tx, size_t *count);
/* Write such a transaction. Exit if it has an invalid value. */
void planning_write_checked(
	struct planning *self, struct perch_tx *out, size_t tx);
/* Check a transaction again, send it, and wait until it is final. */
struct result planning_send(struct planning *self, size_t tx);

/* ---- plan_output.c ---- */

enum { PLANNING_TEXT_SIZE = 2 * PLAN_TEXT_SIZE };

/* Write a note, with the options that help, and return `out`. */
const char *planning_note_text(const struct planning *self,
	char out[PLANNING_TEXT_SIZE], const struct plan_note *note);
/* The same for a flight's aircraft, pads and times. */
const char *planning_route_text(struct planning *self,
	char out[PLANNING_TEXT_SIZE], const struct plan_window halves[2]);
/* Print a line like "450 JPY more". */
void planning_print_cost(const struct planning *self, FILE *out);
/* Print the cost if it is known, the flights, and the notes. */
void planning_print(struct planning *self, bool has_cost);

#endif
