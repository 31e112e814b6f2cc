/* wallet/company.h -- the company for which the wallet's key signs.
 *
 * That key is the company's own one, or a device. Only the evaluator answers
 * which, and without a proof. So its answer selects among reservations, and can
 * refuse a take-off. It never clears an aircraft.
 */
#ifndef PERCH_WALLET_COMPANY_H
#define PERCH_WALLET_COMPANY_H

#include "wallet.h"

/* Renew wallet->company. Nothing is sent if the wallet's key is known to be a
 * party's own. Return false if there is no answer; the last one then stays. */
bool company_ask(struct wallet *wallet);

/* The functions below send nothing. Before an answer, they take the wallet's
 * key for the company's own one. */

struct perch_key company_key(const struct wallet *wallet);
/* True if this is the company's own key, now or before a `replace-key`. */
bool company_has_key(const struct wallet *wallet, const struct perch_key *key);
/* Return the record of the wallet's key, or NULL for the company's own key. */
const struct perch_party_key *company_device(const struct wallet *wallet);

#endif
