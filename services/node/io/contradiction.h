/* node/io/contradiction.h -- stop when two histories are final. */
#ifndef PERCH_NODE_IO_CONTRADICTION_H
#define PERCH_NODE_IO_CONTRADICTION_H

#include "io.h"

/* Handle a REPLICA_EFFECT_CONTRADICTION: store both certificates. */
void io_on_contradiction(struct io *io, const struct replica_effect *effect);
/* True if a contradiction was found before the restart. */
bool io_has_contradiction(struct io *io);

#endif
