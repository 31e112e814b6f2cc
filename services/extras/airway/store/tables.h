/* airway/store/tables.h -- the ledger's state as tables of SQLite. */
#ifndef PERCH_AIRWAY_TABLES_H
#define PERCH_AIRWAY_TABLES_H

#include <sqlite3.h>

#include "airway/airway.h"

/* Offer the ledger's state to SQL, without a copy. pads(KEY) has the
 * pad with this dronePortId, or all for NULL. live(KEY) has the live
 * reservations of a dronePortId, of AIRCRAFT_KEY and an aircraftId, or the one
 * with this UUID; NULL gives none. live(KEY, AFTER, BEFORE) may leave out
 * those that are not between these times. FIRST_KEY and a number N give the
 * first N live rows of the list of all reservations. Return a code of SQLite.
 */
#define FIRST_KEY "first "
#define AIRCRAFT_KEY "aircraft "
int tables_add(sqlite3 *db, struct airway *airway);

#endif
