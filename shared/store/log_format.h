/* store/log_format.h -- the version of the log's files.
 *
 * A log of another version must not be taken for a damaged one, because a
 * repair would remove its blocks.
 */
#ifndef PERCH_STORE_LOG_FORMAT_H
#define PERCH_STORE_LOG_FORMAT_H

#include "base/err.h"

enum { LOG_FORMAT = 7 };

/* A segment, and each sector of the vote file, begins with three letters and
 * the digit of the version. These are little-endian numbers. */
#define LOG_MAGIC(a, b, c)                                                     \
	((uint32_t)((a) | (b) << 8 | (c) << 16 | ('0' + LOG_FORMAT) << 24))
#define VOTE_MAGIC LOG_MAGIC('V', 'O', 'T')
#define SEGMENT_MAGIC LOG_MAGIC('S', 'E', 'G')

/* Check the version of DIR/log, without a lock and without any change.
 * ERR_VERSION: another release has written it; `why` gets the cause and the
 * fix. A log that is missing or unreadable passes: opening it reports that. */
MUST_CHECK enum err log_format_check(const char *directory, char why[200]);

#endif
