/* sim/island/run.h -- runs a seed of `perch-sim --missions`. */
#ifndef PERCH_SIM_ISLAND_RUN_H
#define PERCH_SIM_ISLAND_RUN_H

#include "sim/apron/tally.h"

struct apron_tally island_run(
	const struct apron_options *options, uint64_t seed);

#endif
