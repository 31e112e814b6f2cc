/* airway/prices.h -- the ledger's prices as the airways' rates: prices.c reads
 * them, set_prices.c changes them, and quotes.c signs them.
 */
#ifndef PERCH_AIRWAY_PRICES_H
#define PERCH_AIRWAY_PRICES_H

#include "airway.h"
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

/* ports.c: write a port's operatorId. False: the database has failed. */
bool pad_operator(
	char out[UUID_SIZE], const char *id, const struct named_pad *pad);

/* Return the priceInfos of a port, from now on. */
cJSON *prices_of(const struct api_call *call, const struct named_pad *pad,
	const char *pad_id, const char *operator_id);
/* Write the priceId of the rate that this API has set for a pad at this time.
 * False: there is none. */
bool price_id_at(char out[UUID_SIZE], const struct state *state,
	const struct named_pad *pad, time_ms at);
/* Add the operations that make the call's priceInfos the pad's prices on the
 * ledger. False: the call is refused. */
bool prices_write(struct perch_tx *tx, struct api_call *call,
	const struct named_pad *pad);

/* True if a price is in yen. One without a currency counts as that. */
bool is_yen(struct view currency);

/* Note the most that the company was told for a window, and the most that an
 * hour more could cost then. False: the database has failed. */
bool quotes_note(const struct api_call *call, const struct named_pad *pad,
	struct period window, uint64_t price, uint64_t hourly);
/* Make the present prices the highest ones of a transaction. An operation that
 * costs more than the company was told gets none, so the ledger refuses it.
 * may_amend: the caller has asked for another window of a reservation. */
void quotes_sign(
	const struct api_call *call, struct perch_tx *tx, bool may_amend);

#endif
