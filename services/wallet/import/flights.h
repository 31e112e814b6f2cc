/* wallet/import/flights.h -- report the plan of a schedule, row by row. */
#ifndef PERCH_WALLET_IMPORT_FLIGHTS_H
#define PERCH_WALLET_IMPORT_FLIGHTS_H

#include "import.h"
#include "sheet/schedule.h"
#include "wallet/ledger/planning.h"

struct flight_import {
	struct import import; /* first, because it is the sheet's context */
	struct planning planning;
	enum sheet_date_order date_order;
};

/* Let the next messages be about the row of a flight, if it has a row. Return
 * true if that row is new or changed. */
bool flights_select_row(struct flight_import *self, size_t flight);
/* Print and count the rows and their mistakes. Without a mistake, also print
 * the total price. */
void flights_report(struct flight_import *self);

#endif
