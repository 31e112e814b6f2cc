/* contract/state/record.h -- converts between stored structs and records.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_STATE_RECORD_H
#define PERCH_CONTRACT_STATE_RECORD_H

#include "contract/state/layout.h"

void record_of_reservation(const struct state *state,
	const struct reservation *reservation, struct record_reservation *out);
void record_of_port(const struct port *port, struct record_port *out);
void record_of_party(const struct party *party, struct record_party *out);
void record_of_node(const struct contract_node *node, struct record_node *out);
void record_of_executed_tx(const struct state *state,
	const struct executed_tx *executed, struct record_executed_tx *out);

#endif
