/* sim/apron/facts.h -- notes what people and controllers have done, when the
 * block with it is final. */
#ifndef PERCH_SIM_APRON_FACTS_H
#define PERCH_SIM_APRON_FACTS_H

#include "apron.h"
#include "base/check.h"

/* The last operation of an executed transaction. */
struct apron_fact {
	const struct apron_letter *letter;
	const struct op *op;
	const struct op_receipt *receipt;
	struct apron_booking before; /* that it names; pad NULL: none */
};

#define FACT_DECODE(rule, out, fact)                                           \
	do {                                                                   \
		enum err err_ = rule##_decode(out, (fact)->op->body);          \
		CHECK(err_ == ERR_OK);                                         \
	} while (0)

void facts_on_op(struct apron *apron, const struct apron_fact *fact);
/* `ports`: bits of the ports that the block has changed. */
void facts_on_block(struct apron *apron, uint32_t ports);

#endif
