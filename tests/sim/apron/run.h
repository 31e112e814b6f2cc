/* sim/apron/run.h -- the parts of a run that flights, missions and skies share.
 */
#ifndef PERCH_SIM_APRON_RUN_H
#define PERCH_SIM_APRON_RUN_H

#include "apron.h"

/* Run one seed of flights, and return its counts. */
struct apron_tally apron_run(
	const struct apron_options *options, uint64_t seed);

/* Build the world from its options and its seed. `driver`: as in struct
 * station_config. */
void apron_build(struct apron *apron, const struct driver *driver);
/* Its parts before and after ledger_open, for a host with its own genesis. */
void apron_draw_world(struct apron *apron, time_ms now, time_ms haste);
void apron_open_ports(struct apron *apron, const struct driver *driver);

/* Return when a block or apron_step_flights is due. */
time_ms apron_flights_due(const struct apron *apron);
/* Take all steps that are due, and check the rules. This makes no block. */
void apron_step_flights(struct apron *apron);

/* Return when one of the next two functions is due. */
time_ms apron_next_time(const struct apron *apron);
/* Make the blocks and troubles, and take the staff's steps, that are due. */
void apron_step_ledger(struct apron *apron);
void apron_step_stations(struct apron *apron);
/* `flown`: the flights or missions so far. */
bool apron_goes_on(const struct apron *apron, uint64_t flown);
/* Close the stations and the ledger, and return the counts. */
struct apron_tally apron_finish(struct apron *apron);

#endif
