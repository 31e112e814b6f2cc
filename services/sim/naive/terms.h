/* sim/naive/terms.h -- the naive contract (naive.h): what a
 * reservation costs. It follows "Prices" in run/docs/integrating/policy.md.
 * Include naive.h.
 */
#ifndef PERCH_SIM_NAIVE_TERMS_H
#define PERCH_SIM_NAIVE_TERMS_H

#include "policy.h"

/* The highest prices that an operation names for one port. */
struct naive_bid {
	uint64_t price, hourly;
	struct view currency;
	uint64_t notice;
};

/* The sum of a port's prices. */
struct naive_sum {
	bool applies, reads_traffic;
	uint64_t amount;
	char currency[9];
	struct hash formulas;
};

struct naive_rate {
	struct naive_sum agreed; /* for `minutes` */
	uint64_t least, hourly, price_max, hourly_max;
	int64_t minutes;
	time_ms notice, time, start;
	size_t port, pad;
};

struct naive_terms {
	struct naive_rate rate, alternate, booking;
	bool has_moved;
	time_ms carried;
	/* The booked part of the window, and the time that was added to it. */
	struct naive_part {
		time_ms until;
		uint64_t amount;
	} parts[2];
	bool was_priced; /* the ledger keeps terms for it */
	bool backed;
	time_ms claimed, asked, overdue, gone;
};

/* ---- decide.c ---- */

/* Add up the prices for a reservation that is requested at `time`, as if it had
 * this `length`. False: one has no value, and `verdict` names it. */
bool naive_add_prices(struct naive *naive, const struct naive_entry *entry,
	time_ms time, int64_t minutes, struct naive_sum *out,
	struct naive_verdict *verdict);

/* ---- terms.c: agreeing ---- */

/* Return what the time from `from` to `until` of a reservation costs, after the
 * time before it. */
uint64_t naive_cost(struct naive *naive, const struct naive_entry *entry,
	time_ms from, time_ms until);
/* Give a new reservation its terms. Refusals: PORT_RULE; PRICE, unless
 * `is_needed`. */
enum refusal naive_agree(struct naive *naive, struct naive_entry *entry,
	const struct naive_bid bids[2], bool is_needed);
/* Change the terms for `amend`, which moves the reservation next. */
enum refusal naive_agree_again(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *to, const struct naive_bid bids[2]);
/* Pay for the time up to `end`. False: the bid is too low, and nothing changed;
 * with `is_needed`, the bid or the signed hourly rate is paid then. */
bool naive_pay_longer(struct naive *naive, struct naive_entry *entry,
	time_ms end, struct naive_bid bid, bool is_needed);
/* Change the terms for a go-around, a diversion or an emergency. */
void naive_pay_move(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *to);

/* ---- bill.c: settling ---- */

void naive_cut(struct naive *naive, struct naive_entry *entry, time_ms until);
/* Bill a window that is left for `next`, or for none. False: it is free. */
bool naive_bill_window(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *next);
/* Bill a reservation that ends. */
void naive_bill_end(struct naive *naive, struct naive_entry *entry);
void naive_note_request(struct naive *naive, struct naive_entry *entry);
/* The open request excuses nothing, unless the port has failed already. */
void naive_note_void(const struct naive *naive, struct naive_entry *entry);
/* The port has kept the flight from its window. */
void naive_note_hindrance(struct naive *naive, struct naive_entry *entry);
void naive_note_claim(const struct naive *naive, struct naive_entry *entry);
/* The reservation's aircraft was not on its pad after `time`. */
void naive_note_gone(
	const struct naive *naive, struct naive_entry *entry, time_ms time);
bool naive_terms_differ(struct naive *naive, const struct naive_entry *entry,
	const struct record_reservation *record);
/* Compare the sum of the lines that the present block has settled. */
bool naive_dues_differ(
	struct naive *naive, const struct transitions *transitions);

#endif
