/* sim/study.h -- mining in networks that are too large for a ledger on each
 * node.
 *
 * Up to 10,000 nodes mine, receive blocks over slow links, and choose a chain
 * by the engine's own rules (consensus/pow: work, first seen, retarget). The
 * study measures how often chains fork, and whether the block interval recovers
 * after hash power changes.
 */
#ifndef PERCH_SIM_STUDY_H
#define PERCH_SIM_STUDY_H

#include "lab/world/world.h"

enum { STUDY_NODES_MAX = 10000 };

/* Print two tables. Return 0, or 129 if a figure is outside its bounds. */
int study_run(const struct sim_options *options);

#endif
