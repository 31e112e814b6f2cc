/* wallet/print/flight_log.h -- prints a flight log as CSV (RFC 4180). */
#ifndef PERCH_WALLET_PRINT_FLIGHT_LOG_H
#define PERCH_WALLET_PRINT_FLIGHT_LOG_H

#include "wallet/wallet.h"

/* Only one of the first three members is set. */
struct flight_log_request {
	const struct perch_key *wallet;
	const char *aircraft, *port;
	const char *from, *to; /* the first and the last date; NULL: no limit */
};

/* Print the log, and return the exit code. Exit if a date is malformed. */
int flight_log_print(
	struct wallet *wallet, const struct flight_log_request *request);

#endif
