/* wallet/ledger/diversion.h -- the places where an aircraft can land, with the
 * facts and dry runs of an evaluator. */
#ifndef PERCH_WALLET_LEDGER_DIVERSION_H
#define PERCH_WALLET_LEDGER_DIVERSION_H

#include "plan/places.h"
#include "wallet/wallet.h"

/* Make the list for either half of a flight. `only`: NULL, or the one place to
 * list. Return EXIT_GRANTED, or the exit code after printing the error. */
int diversion_list(struct wallet *wallet, struct place_list *out,
	const struct perch_id *id, const struct wallet_place *only);
/* The same for a landing that was just read. This takes the first list, even if
 * that has no free place, and prints nothing. False: no evaluator answers, or
 * the flight has ended. */
bool diversion_read(struct wallet *wallet, struct place_list *out,
	const struct perch_reservation *landing);

/* print/place.c: print a place with its slot, price and warnings. */
void diversion_print(const struct wallet *wallet, const struct place_list *list,
	const struct landing_place *place);
/* Print a whole list: usable places first, and a closed port once. */
void diversion_print_list(
	const struct wallet *wallet, const struct place_list *list);
/* Print the command that takes a free place. */
void diversion_print_command(const struct wallet *wallet,
	const struct place_list *list, const struct landing_place *place);

#endif
