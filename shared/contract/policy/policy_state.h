/* contract/policy/policy_state.h -- the policies of the ports, as a state keeps
 * them.
 *
 * For shared/contract only. Each port has room for a whole policy, so no port
 * can take the room of another. That memory is first used when a port sets a
 * part of its policy.
 */
#ifndef PERCH_CONTRACT_POLICY_POLICY_STATE_H
#define PERCH_CONTRACT_POLICY_POLICY_STATE_H

#include "contract/policy/holidays.h"
#include "contract/policy/hours.h"
#include "contract/policy/policy.h"
#include "contract/booking/reservation.h"

enum {
	CLAUSE_LISTS = 3, /* one for each enum expression_use */
	CLAUSE_LIST_MAX = POLICY_RECORD_RULES_MAX, /* the longest one */
	PORT_HOURS_MAX = POLICY_RECORD_HOURS_MAX,
	PORT_CLAUSES_MAX = POLICY_RECORD_RULES_MAX + POLICY_RECORD_PRICES_MAX +
			   PORT_HOURS_MAX,
	WEEK_USERS_MAX = RECORD_USAGE_IN_WEEK_MAX,
	PAD_ANY = UINT8_MAX,
};

/* Hours, a rule or a price, for one stretch of time. The clauses of one name
 * and pad are a time line: they do not overlap, so a decision needs only `time`
 * to find the one that applies. The members that it reads come first. */
struct port_clause {
	struct period time; /* when it applies */
	uint8_t pad;        /* index, or PAD_ANY */
	bool by_authority, is_hours;
	uint8_t opening; /* hours: their position in policy.openings */
	uint32_t reads;  /* the fields of `expression`, and hours_fields */
	struct expression expression; /* hours: their condition, if any */
	time_ms planned; /* the start that it was set for, if in the future */
	struct name name, currency;
	uint16_t source_size, text_size, text_ja_size;
	char source[EXPRESSION_BYTES_MAX], text[110], text_ja[150];
};

/* The rules of a port, or its prices. `slots` has positions in policy.clauses:
 * `count` used ones in the order of clause_order, then the free ones. */
struct clause_list {
	uint8_t count, max;
	uint8_t slots[CLAUSE_LIST_MAX];
};

/* The places of a list. The controller and the authority each have their own.
 */
struct clause_limits {
	uint8_t at_once;   /* clauses that apply at one time, for each */
	uint8_t stored[2]; /* present and planned ones, by `by_authority` */
};
extern const struct clause_limits clause_limits[CLAUSE_LISTS];

/* Reservations that have ended in an hour or a day, for each pad. */
struct pad_tally {
	time_ms from; /* start of that hour or day */
	uint32_t counts[PADS_MAX];
};

/* Ended reservations leave the state, but a limit for a day must still count
 * them. No new reservation starts in the past, so only the present hour, day
 * and week are kept. */
struct usage {
	struct pad_tally hour, day;
	time_ms week; /* start of the week */
	uint32_t user_count;
	struct week_user {
		uint32_t party;
		time_ms time;
	} users[WEEK_USERS_MAX];
};

struct policy {
	uint32_t fields; /* all fields that its clauses read */
	struct clause_list lists[CLAUSE_LISTS]; /* by enum expression_use */
	struct local_time local;
	struct weather weather;
	time_ms notice;
	bool own_time, own_location; /* the controller has set them last */
	struct holidays holidays[2]; /* by `by_authority` */
	struct port_clause clauses[PORT_CLAUSES_MAX];
	struct opening_hours openings[PORT_HOURS_MAX];
	struct usage usage;
};

static inline const struct port_clause *policy_clause(
	const struct policy *policy, enum expression_use use, size_t place)
{
	return &policy->clauses[policy->lists[use].slots[place]];
}

/* ---- policy.c: changing a policy ---- */

/* Return a port's policy, in order to change it: an empty one if it had none.
 * The caller saves what it changes with arena_touch. */
struct policy *policy_edit(struct state *state, uint32_t port);
/* Read all of a clause but its expression. Refusals: UNKNOWN_PAD, MALFORMED. */
enum refusal port_clause_read(const struct state *state, uint32_t port,
	const struct clause *record, struct port_clause *out);
/* Parse the source of a clause, with expression_check if `checks`. Hours are
 * written to `opening`. False: `fault` is set. */
bool port_clause_parse(struct port_clause *clause, enum expression_use use,
	struct opening_hours *opening, struct text_fault *fault, bool checks);
/* Compare by name, as strcmp does. The hours of the authority never have the
 * name of the controller's, so neither replaces the other. */
int clause_name_order(const struct port_clause *a, const struct port_clause *b);
/* Compare by name, pad and start, as strcmp does. */
int clause_order(const struct port_clause *a, const struct port_clause *b);
/* True if two clauses have one name and pad. */
bool clause_same_line(const struct port_clause *a, const struct port_clause *b);
/* Add a clause at its place in the order. False: the list is full. */
bool policy_put(struct state *state, struct policy *policy,
	enum expression_use use, const struct port_clause *clause);
void policy_drop(struct state *state, struct policy *policy,
	enum expression_use use, size_t place);
/* Give a clause another time, which keeps its place in the order. */
void policy_retime(struct state *state, struct policy *policy,
	enum expression_use use, size_t place, struct period time);

/* ---- set.c: the time line of a rule or price ---- */

/* Execute `set_port_rule`, `set_price` or `set_hours`. */
enum refusal policy_set_clause(struct op_context *context, struct view port,
	enum expression_use use, const struct clause *record);

/* ---- rights.c: the settings on which a clause depends ---- */

/* Find a port whose policy the signer may change. Refusals: UNKNOWN_PAD,
 * NOT_CONTROLLER. */
enum refusal policy_find_port(
	const struct op_context *context, struct view name, uint32_t *port);
bool is_by_authority(const struct op_context *context);
/* True if the authority has a clause that has not ended, and that reads one of
 * these fields (0: any clause). */
bool authority_reads(
	const struct state *state, const struct port *port, uint32_t fields);
/* Check that a port with a policy has the settings that a clause reads from
 * `start` on. Refusals: NO_LOCATION, NO_HOLIDAYS, PORT_SETTING (with details).
 */
enum refusal policy_check_settings(struct op_context *context,
	const struct port *port, const struct port_clause *clause,
	time_ms start);
/* Return the field `holiday` for a clause of the port or of the authority. */
int64_t policy_holiday(const struct policy *policy, bool for_authority,
	const struct local_date *date);

/* ---- usage.c: reservations that have ended ---- */

/* Count a reservation that has just ended, if the port's policy needs that. */
void usage_count(struct state *state, const struct reservation *self);
/* Return the ended reservations of a pad (or PAD_ANY) in an hour or a day. */
int64_t tally_of(
	const struct pad_tally *tally, struct period period, uint8_t pad);
/* Return how long the ended reservations of an operator lasted in a week. */
time_ms week_time_of(
	const struct usage *usage, struct period week, uint32_t party);

/* ---- record.c: state root and snapshots ---- */

/* Return the Merkle root over the ports' policies. A leaf is over policy_record
 * and record_usage, or zero for a port without a policy. */
struct hash policies_root(struct state *state);
void record_of_usage(const struct state *state, const struct usage *usage,
	struct record_usage *out);
/* Load the policy of a port whose rank is at least *rank, and set that to the
 * next one. ERR_ENCODING: the contract makes no such policy. */
MUST_CHECK enum err state_add_policy(struct state *state, size_t *rank,
	const struct policy_record *record, const struct record_usage *usage);

#endif
