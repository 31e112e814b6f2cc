/* calls/company.h -- the company for which a client's key signs.
 *
 * That key is the company's own one, or a device. Only the evaluator answers
 * which, and without a proof. So its answer selects among reservations, and can
 * refuse a take-off. It never clears an aircraft.
 */
#ifndef PERCH_CALLS_COMPANY_H
#define PERCH_CALLS_COMPANY_H

#include <perch/call.h>

/* Set `self`, and zero the rest. */
struct own_company {
	struct perch_key self;        /* the client's key */
	bool has_own_key;             /* that key is known to be no device */
	struct perch_party_info info; /* the last answer */
};

/* Renew company->info. Nothing is sent if the client's key is known to be a
 * party's own. If there is no answer, the last one stays. */
bool company_ask(struct perch_call *call, struct own_company *company);

/* The functions below send nothing. Before an answer, they take the client's
 * key for the company's own one. */

struct perch_key company_key(const struct own_company *company);
/* True if this is the company's own key, now or before it was replaced. */
bool company_has_key(
	const struct own_company *company, const struct perch_key *key);
/* Return the record of the client's key, or NULL for the company's own key. */
const struct perch_party_key *company_device(const struct own_company *company);

/* Return a party's record of a device or a former key, or NULL. */
const struct perch_party_key *devices_with_key(
	const struct perch_party_info *party, const struct perch_key *key);

#endif
