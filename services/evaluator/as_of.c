/* evaluator/as_of.c -- the block that every answer names. */
#include "evaluator.h"

struct as_of as_of_newest(const struct evaluator *evaluator)
{
	struct chain_tip tip = chain_tip(evaluator->newest->chain);
	return (struct as_of){
		.chain = evaluator->chain_number,
		.height = tip.height,
		.hash = tip.hash,
		.time = (uint64_t)tip.time,
		.state_root = state_root(evaluator->newest->state),
	};
}
