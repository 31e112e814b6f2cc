/* consensus/pow/message.h -- receive and answer the engine's messages. */
#ifndef PERCH_CONSENSUS_POW_MESSAGE_H
#define PERCH_CONSENSUS_POW_MESSAGE_H

#include "consensus/pow/state.h"

void pow_receive(
	struct pow *pow, struct effects *out, const struct event *event);

#endif
