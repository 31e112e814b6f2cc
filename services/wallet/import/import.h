/* wallet/import/import.h -- the steps that the imports of CSV files share.
 *
 * An import checks all rows, and sends nothing if one has a mistake. Then it
 * sends a transaction for each new row, many at a time. It keeps no state of
 * its own: a second run asks the ledger which rows exist.
 */
#ifndef PERCH_WALLET_IMPORT_IMPORT_H
#define PERCH_WALLET_IMPORT_IMPORT_H

#include "sheet/sheet.h"
#include "wallet/wallet.h"

#define SETTING_IMPORT_DRY_RUN                                                 \
	{                                                                      \
		"dry-run", NULL,                                               \
			"send nothing; check the file, and show what the "     \
			"import would do"                                      \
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

enum { IMPORT_BATCH_MAX = 64 };
/* Transactions that are sent together. This is too large for the stack. */
struct import_batch {
	size_t count;
	struct perch_tx txs[IMPORT_BATCH_MAX];
};
/* Send a batch, and wait until it is final. `report` prints the result of each
 * granted transaction, and then those of the others while it returns
 * EXIT_GRANTED. Return its last exit code. */
int import_send(struct import *self, struct import_batch *batch,
	int (*report)(void *context, size_t index, const struct result *result),
	void *context);

/* Print a line about the row. `text` is translated, and `event` is for JSON. */
void import_print(
	const struct import *self, const char *event, const char *text);
void import_warn(const struct import *self, const char *text);
/* Warn of the ignored columns of a sheet that has been read to its end. */
void import_list_ignored(const struct import *self, const struct sheet *sheet);
/* Print the result of a row's transaction, and return its exit code. */
int import_report(struct import *self, const struct result *result);

#endif
