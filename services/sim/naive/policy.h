/* sim/naive/policy.h -- the naive contract (naive.h): the rules,
 * prices and local times of ports.
 *
 * It follows run/docs/integrating/policy.md. It shares only the languages of
 * expressions and of hours with the ledger. It evaluates a rule minute by
 * minute, takes the calendar from the C library, and keeps ended reservations
 * in a list. Include naive.h.
 */
#ifndef PERCH_SIM_NAIVE_POLICY_H
#define PERCH_SIM_NAIVE_POLICY_H

#include "contract/contract.h"
#include "contract/policy/hours.h"
#include "contract/policy/policy.h"

struct naive;
struct naive_entry;
struct naive_window;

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
	struct weather weather;
	uint64_t notice;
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
};

/* The details that the receipt of the present operation must have. */
struct naive_verdict {
	size_t clause;       /* port_rule: position in naive.clauses */
	const char *unknown; /* port_rule */
	bool has_no_slots;   /* port_rule: the receipt offers no free slots */
	bool has_price;
	int64_t price;
	char currency[9];
	struct text_fault fault; /* bad_rule */
	size_t namesakes[3]; /* a new clause: their number for each effect */
};

/* ---- calendar.c ---- */

/* Set `minute`, `weekday`, `day` and `month` to those of a moment. */
void naive_calendar(
	const struct naive_site *site, time_ms at, int64_t values[FIELD_COUNT]);
/* Return when the local hour, day or week of a moment begins. */
time_ms naive_span_begin(
	const struct naive_site *site, enum naive_span span, time_ms at);
/* True if `b` is in the hour, day or week of `a`. */
bool naive_same_span(const struct naive_site *site, enum naive_span span,
	time_ms a, time_ms b);
/* Return the first whole minute after a moment. */
time_ms naive_next_minute(time_ms at);

/* Return the local date of a moment, like 20270101, so many days later. */
uint32_t naive_date(const struct naive_site *site, time_ms at, int days);

/* ---- hours.c ---- */

/* Return the fields on which a clause depends. */
uint32_t naive_reads(const struct naive_clause *clause);
/* Return the field `holiday` of a date for a clause. */
int64_t naive_holiday(const struct naive *naive,
	const struct naive_clause *clause, uint32_t date);
/* Set the fields of the calendar that a clause reads to those of a moment. */
void naive_moment(const struct naive *naive, const struct naive_clause *clause,
	time_ms at, int64_t values[FIELD_COUNT]);
/* Return 1 if hours are closed at a moment, 0 if they are open, and NO_VALUE if
 * unknown holidays decide that. */
int64_t naive_closed(const struct naive *naive,
	const struct naive_clause *clause, time_ms at);
/* Check the settings on which a new clause depends, and the other hours. */
enum refusal naive_check_needs(
	const struct naive *naive, const struct naive_clause *new);
/* True if the authority has a clause at the port that has not ended, and that
 * reads one of these fields (0: any clause). */
bool naive_authority_reads(
	const struct naive *naive, size_t port, uint32_t fields);
/* Add and remove holidays. False: a date is wrong, and nothing has changed. */
bool naive_change_holidays(struct naive *naive, size_t port, bool by_authority,
	const struct op_set_holidays *op);
bool naive_holidays_differ(
	struct naive *naive, size_t port, const struct policy_record *got);

/* ---- time_line.c ---- */

/* Return when a clause ends; INT64_MAX: never. */
time_ms naive_clause_end(const struct naive_clause *clause);
/* Set a valid clause for its time, or remove for that time if it has no source.
 * A refusal changes nothing. */
enum refusal naive_change_line(struct naive *naive, struct naive_clause *new);
/* Compare the details of a granted operation with the verdict. */
bool naive_namesakes_differ(struct naive *naive, struct view details);

/* ---- decide.c ---- */

/* True if a rule or price of the port reads one of these fields. */
bool naive_port_reads(const struct naive *naive, size_t port, uint32_t fields);

/* True if a clause is for this port and pad. */
bool naive_clause_covers(const struct naive *naive,
	const struct naive_clause *clause, const struct naive_entry *entry);
/* Compute the fields of a reservation, as it would be if it were granted. */
void naive_fields(struct naive *naive, const struct naive_entry *entry,
	int64_t values[FIELD_COUNT]);
/* Evaluate a rule for each minute of [from, until). Return its first value that
 * is not 0, or else 0. `only_true`: skip minutes without a value, unless
 * they lack holidays. `unknown` gets the reason for no value, or is NULL. */
int64_t naive_rule_value(const struct naive *naive,
	const struct naive_clause *rule, const int64_t values[FIELD_COUNT],
	struct period time, bool only_true, const char **unknown);
/* True if no rule refuses a reservation in the minutes [from, until). Otherwise
 * `verdict` has the rule, unless it is NULL. */
bool naive_permits(struct naive *naive, const struct naive_entry *entry,
	enum naive_occasion occasion, time_ms from, time_ms until,
	struct naive_verdict *verdict);
/* Record a request for the comparison of free slots. */
void naive_request(struct naive *naive, const struct naive_entry *entry,
	enum naive_occasion occasion);
/* Let the rules decide about a reservation, from this
 * moment of its window on. Return GRANTED or PORT_RULE, and set the verdict. */
enum refusal naive_decide(struct naive *naive, const struct naive_entry *entry,
	enum naive_occasion occasion, time_ms from);
/* True if the rules of the port let a reservation move to this window. */
bool naive_may_move(struct naive *naive, const struct naive_entry *entry,
	const struct naive_window *to);
/* Note how a reservation ends now. Count it if that is `released` or `no_show`.
 */
void naive_count_end(struct naive *naive, struct naive_entry *entry,
	enum reservation_state end);

/* ---- policy_check.c: comparisons, which set `why` ---- */

bool naive_policies_differ(struct naive *naive, const struct state *state);
/* Compare the details of a receipt with the verdict. */
bool naive_price_differs(struct naive *naive, const struct detail_priced *got);
bool naive_rule_differs(
	struct naive *naive, const struct detail_port_rule *got);
bool naive_fault_differs(struct naive *naive, struct view details);
/* Compare the free slots for naive.wanted and naive.request. */
bool naive_slots_differ(
	struct naive *naive, const struct slot *slots, size_t count);
/* Compare contract_free_slots, state_forbidden and state_try_rule. The pad of a
 * window is NAIVE_PADS for all pads. */
bool naive_inquiry_differs(struct naive *naive, const struct state *state,
	const struct naive_window *window);
bool naive_forbidden_differs(struct naive *naive, const struct state *state,
	const struct naive_window *range);
bool naive_trial_differs(struct naive *naive, const struct state *state,
	const struct naive_window *range, struct view when);

#endif
