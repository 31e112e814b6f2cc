/* sim/apron/disturb.h -- the troubles of a port's link, nodes and evaluators,
 * for the table in trouble.c. */
#ifndef PERCH_SIM_APRON_DISTURB_H
#define PERCH_SIM_APRON_DISTURB_H

#include "apron.h"

/* Begin a trouble of the port's station, and add `text` to the story. Return
 * true. */
bool disturb_port(struct apron *apron, struct apron_port *port,
	enum station_trouble trouble, const char *text);

/* These return false if the trouble does not fit the moment. */
bool disturb_cut_link(struct apron *apron, struct apron_pad *pad);
bool disturb_spoil_link(struct apron *apron, struct apron_pad *pad);
bool disturb_delay_evaluator(struct apron *apron, struct apron_pad *pad);
bool disturb_move_evaluators(struct apron *apron, struct apron_pad *pad);
bool disturb_lie(struct apron *apron, struct apron_pad *pad);
bool disturb_restart_nodes(struct apron *apron, struct apron_pad *pad);
bool disturb_cheat(struct apron *apron, struct apron_pad *pad);
bool disturb_isolate_voter(struct apron *apron, struct apron_pad *pad);
bool disturb_narrow_link(struct apron *apron, struct apron_pad *pad);
bool disturb_slow_link(struct apron *apron, struct apron_pad *pad);

#endif
