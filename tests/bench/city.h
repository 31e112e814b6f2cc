/* tests/bench/city.h -- all transactions of a city's drone traffic in a day.
 *
 * There are 100 ports of 4 pads each, with 30 movements an hour on each pad. A
 * flight takes 8 transactions: one reserves the departure and the landing. Each
 * of these two then takes a request, a clearance and the report that it
 * happened. The last transaction reports the empty pad. This makes 1.15 million
 * transactions in 24 hours.
 */
#ifndef PERCH_RUN_BENCH_CITY_H
#define PERCH_RUN_BENCH_CITY_H

#include "contract/state.h"
#include "ledger/mempool.h"

enum { CITY_PORTS = 100, CITY_PADS = 4, CITY_OPERATORS = 50, CITY_NODES = 2 };

/* The genesis and all keys, which are the same in every run. */
struct city {
	struct genesis genesis;
	struct keypair nodes[CITY_NODES]; /* keys of a voter and a learner */
	struct keypair operators[CITY_OPERATORS], controllers[CITY_PORTS];
};

/* Return the city. Its genesis exists in memory only, with network id 0. */
struct city *city_open(void);
time_ms city_time(int64_t second);
/* Put the signed transactions of one second into the mempool. Call this for
 * each second in order, from 1 on. */
void city_fill(struct mempool *pool, int64_t second);

/* Write the files of a network to `directory`: genesis.zpl (which is then
 * loaded), the keys, and in the folder the_leader_node the log that the voter
 * has after `seconds` seconds. The nodes listen on 127.0.0.1, at ports from
 * `first_port` on. Print a JSON line at the end. */
void city_write(struct city *city, const char *directory, unsigned first_port,
	int64_t seconds);

#endif
