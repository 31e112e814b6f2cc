/* wallet/ledger/selection.h -- select booked flights, and act on them: `delay`,
 * `cancel`, `reassign`, `repeat` and `rebook`. */
#ifndef PERCH_WALLET_LEDGER_SELECTION_H
#define PERCH_WALLET_LEDGER_SELECTION_H

#include "planning.h"

#define SETTINGS_SELECTION                                                     \
	{"select", "SCOPE",                                                    \
		"flights to select: flight (default) for this flight only; "   \
		"day for the rest of its aircraft's day, too; fleet for your " \
		"other aircraft in that period, too"},                         \
		{"later-days", NULL,                                           \
			"also select the same flights on later days"},         \
		{"hold-nights", NULL,                                          \
			"also reserve the pad for overnight turnarounds"},     \
		{"keep-pads", NULL,                                            \
			"never move a booked turnaround to another pad"},      \
		SETTING_CARRIED_AWAY, SETTING_ALLOW_GAPS, SETTING_DRY_RUN,     \
		{"max-price", "AMOUNT",                                        \
			"pay at most this much more, like 500JPY; the "        \
			"default currency is yen (default: ask if run on a "   \
			"terminal, otherwise pay nothing more)"},              \
	{                                                                      \
		"max-hourly", "AMOUNT",                                        \
			"pay at most this for an hour of overstay (default: "  \
			"your present rate at that port, or the rate of "      \
			"--max-price)"                                         \
	}

/* Add the settings above and the command's ID to a request. Then connect, plan,
 * show, sign, and disconnect. Return the exit code. */
int selection_run(struct wallet *wallet, struct plan_request request);

/* ---- unfinished.c ----
 *
 * After a part of a plan, the same command would select other flights, or delay
 * some flights twice. So the file KEY.ID.COMMAND lists the flights that are
 * left while the command runs, and the same command then selects only those. */

struct unfinished {
	char path[PERCH_PATH_MAX + 64];
	char heading[200]; /* the file's first line, which has the request */
	bool was_found;
	struct plan_selected left[2 * PLAN_FLIGHTS_MAX];
};

/* If the command has a file, replace the request's selection, which can become
 * empty. Exit if the file is for another request. */
void unfinished_load(struct unfinished *self, struct planning *planning);
/* Save the flights that are left before a transaction. Return 0, or an errno.
 */
int unfinished_save(const struct unfinished *self,
	const struct planning *planning, size_t tx);
/* True if a flight has a step in this transaction, or in a later one. */
bool unfinished_has(const struct plan *plan, size_t tx, size_t flight);

#endif
