/* monitor/ahead.h -- whether the ledger's time is far ahead of the clock.
 *
 * This happens if the nodes' clocks were wrong when they made a block: the
 * ledger's time does not go back by itself. Everything looks well then, but it
 * refuses every transaction as expired. All programs that report on a network
 * ask this file, so that they agree.
 */
#ifndef PERCH_MONITOR_AHEAD_H
#define PERCH_MONITOR_AHEAD_H

#include "monitor/model.h"

enum { AHEAD_TEXT_SIZE = 300 };

/* `times`: the time of each running node's newest block. Return by how many ms
 * the ledger is ahead of the clock (`now`), as half of the nodes report, or 0
 * if it is not so far ahead that transactions expire. */
int64_t ledger_ahead(const int64_t *times, size_t count, int64_t now);
int64_t model_ahead(const struct model *model, int64_t now);
/* Write the cause and the fix to `room`. Return `room`. */
const char *ahead_text(char room[AHEAD_TEXT_SIZE], int64_t ahead);

#endif
