/* sim/with_model.h -- connects the simulated cluster with tests/model.
 *
 * The laboratory runs the same cluster, and cannot include a file of the tests.
 */
#ifndef PERCH_SIM_WITH_MODEL_H
#define PERCH_SIM_WITH_MODEL_H

#include "lab/world/world.h"

/* Let the model check each final block of this world, and write the policy
 * operations of its clients. A process can do this for one world. */
void sim_use_model(struct sim_world *world);

#endif
