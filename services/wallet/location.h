/* wallet/location.h -- a port's location, and whether it fits the port's clock.
 *
 * A longitude that has lost its minus turns day into night for the port's
 * hours. The ledger accepts any location, so the wallet warns before it signs.
 */
#ifndef PERCH_WALLET_LOCATION_H
#define PERCH_WALLET_LOCATION_H

#include "wallet.h"

/* If --at is given, add the operation that sets the location of the port
 * --name. Return false if it is not given. Exit if it is malformed. */
bool location_add(const struct wallet *wallet, struct perch_tx *tx);

/* `longitude`: degrees east. `offset`: minutes east, plus PERCH_OFFSET_UTC. */
bool location_fits_offset(double longitude, unsigned offset);
/* Return the sentence for a misfit, valid until the next call. */
const char *location_misfit_text(
	const struct wallet *wallet, double longitude, unsigned offset);

enum location_answer {
	LOCATION_UNKNOWN, /* no evaluator answers, or it has no such port */
	LOCATION_NONE,
	LOCATION_FOUND,
};
enum location_answer location_ask(
	struct wallet *wallet, const char *port, struct perch_location *out);
/* False: the port has no local time, or no evaluator answers. */
bool location_ask_offset(
	struct wallet *wallet, const char *port, unsigned *offset);

/* Warn if --at does not fit the port's clock, or a new offset its location.
 * Both check nothing unless an evaluator answers within seconds. */
void location_check_at(struct wallet *wallet, const char *port);
void location_check_offset(
	struct wallet *wallet, const char *port, unsigned offset);

/* Return the location of the first port of an answer, or NULL. */
const struct perch_location *location_of_first(const struct perch_ports *ports);

#endif
