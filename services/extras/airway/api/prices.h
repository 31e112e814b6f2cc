/* airway/api/prices.h -- the ledger's prices as the airways' rates.
 * set_prices.h changes them, and quotes.h signs them.
 */
#ifndef PERCH_AIRWAY_PRICES_H
#define PERCH_AIRWAY_PRICES_H

#include "airway/ledger/names.h"
#include "contract/policy/policy.h"

#define YEN "JPY"

enum { DAY_MINUTES = 24 * 60 }; /* the ledger's longest window */
enum {
	PER_SECOND = 1,
	PER_MINUTE,
	PER_HOUR,
	PER_DAY,
	PER_YEAR = 7
}; /* priceType */
/* A change needs up to four operations, and all must fit one transaction. */
enum { PRICE_CHANGES_MAX = 12 };

/* So many yen for each unit of so many minutes that has begun. */
struct rate {
	int64_t yen, minutes;
	struct period time; /* the rate applies then */
};

/* Return the priceInfos of a port, from now on. */
cJSON *prices_of(const struct airway_request *request,
	const struct named_pad *pad, const char *pad_id,
	const char *operator_id);

#endif
