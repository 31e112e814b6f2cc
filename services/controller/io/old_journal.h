/* controller/io/old_journal.h -- reads the journal of release 1.2.
 *
 * Its unreported movements must still reach the ledger. Its stops were only in
 * the journal, so each becomes a press of the pad's button (core/button.h).
 */
#ifndef PERCH_CONTROLLER_IO_OLD_JOURNAL_H
#define PERCH_CONTROLLER_IO_OLD_JOURNAL_H

#include "controller/core/journal.h"

enum { OLD_JOURNAL_BYTES_MAX = 40000 };

/* Convert the content of a file with this magic. ERR_VERSION: it is no such
 * journal; ERR_DAMAGED: it has a wrong size. The caller checks the result as it
 * checks any journal. */
MUST_CHECK enum err old_journal_read(
	struct journal *out, const char *magic, struct view content);

#endif
