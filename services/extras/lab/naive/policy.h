/* lab/naive/policy.h -- the naive contract (naive.h): the rules,
 * prices and local times of ports.
 *
 * It follows run/docs/reference/policy.md. It shares only the languages of
 * expressions and of hours with the ledger. It evaluates a rule minute by
 * minute, takes the calendar from the C library, and keeps ended reservations
 * in a list.
 */
#ifndef PERCH_LAB_NAIVE_POLICY_H
#define PERCH_LAB_NAIVE_POLICY_H

#include "contract/contract.h"
#include "contract/policy/hours.h"
#include "contract/policy/policy.h"

/* Hours, a rule or a price. */
struct naive_clause {
	size_t port, pad_place; /* NAIVE_PADS: all pads */
	bool is_price, is_hours, by_authority;
	time_ms from, until; /* until 0: no end */
	time_ms planned;
	char name[33], pad[33], currency[9];
	char source[513], text[111], text_ja[151];
	struct expression expression; /* hours: their condition */
	struct opening_hours hours;
};

/* The local time and the weather of a port. */
struct naive_site {
	bool has_policy, has_local_time;
	uint64_t offset;
	size_t change_count;
	struct offset_change changes[16];
	struct weather weather, by_hand;
	uint64_t suspended; /* values of by_hand whose sensors have failed */
	uint64_t notice;
	uint64_t down_for; /* bit i: voter i of the genesis reports an outage */
	bool own_time, own_location; /* the controller has set them last */
	size_t holiday_count;
	struct naive_holiday {
		uint32_t date;
		bool by_authority;
	} holidays[2 * 128]; /* not sorted */
};

enum naive_span { NAIVE_HOUR, NAIVE_DAY, NAIVE_WEEK };

/* A reservation that has ended, and counts in one hour, day or week. */
struct naive_ended {
	size_t port, pad;
	struct key owner;
	enum naive_span span;
	time_ms begin; /* start of that hour, day or week */
	time_ms length;
};

/* The occasion on which rules decide. */
enum naive_occasion {
	NAIVE_RESERVE, /* also `reservation`, `amend` and the waiting list */
	NAIVE_JOIN,    /* a reservation joins the waiting list */

	NAIVE_EXTEND,
	NAIVE_MOVE,
	NAIVE_OFFER, /* a go-around that the port's own controller signs */
	NAIVE_CLEAR,
	NAIVE_INQUIRE,
	NAIVE_SPARE, /* `reassign` */
	NAIVE_SPARE_ALTERNATE,
};

/* The details that the receipt of the present operation must have. */
struct naive_verdict {
	size_t clause;       /* port_rule: position in naive.clauses */
	const char *unknown; /* port_rule */
	bool has_no_slots;   /* port_rule: the receipt offers no free slots */
	bool is_abort, may_start;        /* a granted abort_take_off */
	const struct naive_entry *shown; /* detail_granted; or NULL */
	uint64_t number; /* a stop's or closure's number, or 0 */
	bool has_nonce;  /* a request to land with a wrong nonce */
	uint64_t nonce;
	bool has_price;
	int64_t price;
	char currency[9];
	struct text_fault fault; /* bad_rule */
	size_t namesakes[3]; /* a new clause: their number for each effect */
};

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
	bool backed, interrupted;
	time_ms claimed, asked, overdue, gone;
	time_ms unbilled_until; /* `gone`, less the measured overstay */
};

#endif
