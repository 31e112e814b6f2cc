/* airway/ledger/names.h -- the airways' names for the ledger's things. */
#ifndef PERCH_AIRWAY_NAMES_H
#define PERCH_AIRWAY_NAMES_H

#include "airway/airway.h"

/* A "drone port" of the airways takes one aircraft at a time, so it is a pad.
 * Without an alias, a port's first pad has the port's name, and the others
 * PORT.PAD. */
struct named_pad {
	size_t index; /* the port's position in the state */
	struct perch_port port;
	size_t pad;
};
bool pad_find(
	const struct airway *airway, const char *id, struct named_pad *out);
bool pad_find_of(const struct airway *airway,
	const struct record_reservation *reservation, struct named_pad *out);
char *pad_name(char out[PAD_ID_MAX + 1], const struct airway *airway,
	const struct record_port *port, struct view pad);
/* Write the dronePortId of a reservation. */
char *pad_name_of(char out[PAD_ID_MAX + 1], const struct airway *airway,
	const struct record_reservation *reservation);
/* Write the ledger's serial number for an aircraftId, which may be NULL. */
char *aircraft_serial(char out[PERCH_NAME_MAX + 1], const struct airway *airway,
	const char *uuid);
/* Write the aircraftId of a serial number. NULL: it has none. */
char *aircraft_uuid(
	char out[UUID_SIZE], const struct airway *airway, struct view serial);
/* Convert an enum perch_movement to a usageType, and back. */
int usage_of(uint64_t movement);
unsigned movement_of(int64_t usage);
/* Return the company whose party has or had this key, or NULL. */
const struct company *company_of(
	const struct airway *airway, const struct key *key);
/* Call this when the state has changed. True: a company is another party now.
 */
bool companies_find_parties(struct airway *airway);

/* Write a UUID that depends only on these two texts. */
char *uuid_derive(char out[UUID_SIZE], const char *kind, const char *name);
/* Write a company's id as a UUID: the caller accepts no other operatorId. */
char *company_uuid(char out[UUID_SIZE], const char *id);
/* Write a port's operatorId. A port belongs to the company that has described
 * it. Without one (NULL), the id is made from its name on the ledger. */
char *pad_operator_uuid(
	char out[UUID_SIZE], const char *company, const struct named_pad *pad);

#endif
