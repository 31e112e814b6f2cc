/* wallet/import/import.h -- the steps that the imports of CSV files share.
 *
 * An import checks all rows, and sends nothing if one has a mistake. Then it
 * sends a transaction for each new row. It keeps no state of its own: a second
 * run asks the ledger which rows exist.
 */
#ifndef PERCH_WALLET_IMPORT_IMPORT_H
#define PERCH_WALLET_IMPORT_IMPORT_H

#include "sheet/sheet.h"
#include "wallet/wallet.h"

#define SETTING_IMPORT_DRY_RUN                                                 \
	{                                                                      \
		"dry-run", NULL,                                               \
			"send nothing; check the file, and show what it "      \
			"would do"                                             \
	}

struct import {
	struct wallet *wallet;
	/* Its context is this struct. Messages are about sheet.row. */
	struct sheet sheet;
	struct view bytes;
	size_t changed; /* these of the planned rows change a booked flight */
	size_t existing, planned, imported; /* numbers of rows */
};

/* Read the command's FILE, and connect. Exit if either fails. */
void import_open(struct import *self, struct wallet *wallet, size_t bytes_max);
/* Print the summary and disconnect. Return `code`, or EXIT_REFUSED in place of
 * EXIT_GRANTED if there was a mistake. */
int import_close(struct import *self, int code);

/* True if a text is empty, or can be the name of a port or a pad. */
bool import_is_name(const char *text);

/* Exit with EXIT_UNKNOWN unless a query was answered. */
void import_require(struct import *self, bool is_answered);
/* Wait until the evaluator has all final blocks, or exit: an older answer
 * could lack a row that was just imported. */
void import_catch_up(struct import *self);
/* Wait for a query that has returned `err`. Return false if the thing does not
 * exist, and exit without an answer. */
bool import_await(struct import *self, enum perch_err err,
	const uint64_t *request, struct perch_event *event);
/* Ask what a transaction would get, or exit. The result has a receipt. */
struct result import_simulate(struct import *self, struct perch_tx *tx);

/* Print a line about the row. `text` is translated, and `event` is for JSON. */
void import_print(
	const struct import *self, const char *event, const char *text);
void import_warn(const struct import *self, const char *text);
/* Print the result of a row's transaction, and return its exit code. */
int import_report(struct import *self, const struct result *result);

#endif
