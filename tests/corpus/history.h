/* corpus/history.h -- the lines that give a history its genesis.
 *
 * recorder.c writes them, and replay.c reads them.
 * run/docs/internals/testing.md has the format.
 */
#ifndef PERCH_TESTS_CORPUS_HISTORY_H
#define PERCH_TESTS_CORPUS_HISTORY_H

#include <inttypes.h>

/* Protocol version, time in ms, and max-faulty. */
#define GENESIS_FORMAT "%hhu %" PRId64 " %" PRIu32

/* The members of struct state_limits. `of` is `limits->` or `&limits.`. */
#define CAPACITIES_FORMAT "%u %u %u %u %u %u %u %u"
#define CAPACITIES(of)                                                         \
	of ports_max, of parties_max, of operators_max, of nodes_max,          \
		of reservations_max, of group_max, of port_max,                \
		of replay_cache_max

#endif
