/* lab/naive/terms.h -- the naive contract (naive.h): the terms on which an
 * operator and a port agree. It follows "Prices" in
 * run/docs/reference/prices.md.
 */
#ifndef PERCH_LAB_NAIVE_TERMS_H
#define PERCH_LAB_NAIVE_TERMS_H

#include "naive.h"

/* Give a new reservation its terms. Refusals: PORT_RULE; PRICE, unless
 * `is_needed`. */
enum refusal naive_agree(struct naive *naive, struct naive_entry *entry,
	const struct naive_bid bids[2], bool is_needed);
/* Change the terms for `amend`, which moves the reservation next. */
enum refusal naive_agree_again(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *to, const struct naive_bid bids[2]);
/* Check the price of a reservation that had the aircraft `old`. Refusals:
 * PORT_RULE, PRICE. */
enum refusal naive_price_spare(struct naive *naive, struct naive_entry entry,
	const char old[33], const struct naive_rate *agreed);
/* Pay for the time up to `end`. False: the bid is too low, and nothing changed;
 * with `is_needed`, the bid or the signed hourly rate is paid then. */
bool naive_pay_longer(struct naive *naive, struct naive_entry *entry,
	time_ms end, struct naive_bid bid, bool is_needed);
/* True if `to` begins over an hour before `planned`, at a time that costs more
 * than that of the reservation's rate. */
bool naive_is_early_and_dearer(struct naive *naive,
	const struct naive_entry *entry, const struct naive_window *to,
	time_ms planned);
/* Change the terms for a go-around, a diversion or an emergency. */
void naive_pay_move(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *to);

#endif
